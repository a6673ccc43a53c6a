/**
 * Builds SVG as text. Nothing depends on the time or the machine, so the same data give the same file. Only black, grey and hatching are
 * used, because the drawings are printed and photocopied.
 */

import { escapeHtml } from '#base/safe-text.js';

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** One element with its children, already rendered. */
export type Svg = string;

const numberOf = (value: number): string => (Math.round(value * 10) / 10).toString();

export function element(name: string, attributes: Attributes, ...children: readonly Svg[]): Svg {
  const rendered = Object.entries(attributes)
    .filter((entry): entry is [string, string | number] => entry[1] !== undefined)
    .map(([key, value]) => ` ${key}="${typeof value === 'number' ? numberOf(value) : escapeHtml(value)}"`)
    .join('');
  return children.length === 0
    ? `<${name}${rendered}/>`
    : `<${name}${rendered}>${children.join('')}</${name}>`;
}

export interface TextStyle {
  readonly size?: number;
  readonly anchor?: 'start' | 'middle' | 'end';
  readonly bold?: boolean;
  readonly grey?: boolean;
  /** Turned by 90° counter-clockwise. */
  readonly upright?: boolean;
}

export function text(x: number, y: number, content: string, style: TextStyle = {}): Svg {
  const { size = 12, anchor = 'start', bold = false, grey = false, upright = false } = style;
  return element(
    'text',
    {
      x,
      y,
      'font-size': size,
      'text-anchor': anchor === 'start' ? undefined : anchor,
      'font-weight': bold ? 'bold' : undefined,
      fill: grey ? '#555' : undefined,
      transform: upright ? `rotate(-90 ${numberOf(x)} ${numberOf(y)})` : undefined,
    },
    escapeHtml(content),
  );
}

export interface LineStyle {
  readonly width?: number;
  readonly dash?: string;
  readonly grey?: boolean;
  readonly arrow?: boolean;
}

export function line(x1: number, y1: number, x2: number, y2: number, style: LineStyle = {}): Svg {
  const { width = 1, dash, grey = false, arrow = false } = style;
  return element('line', {
    x1,
    y1,
    x2,
    y2,
    stroke: grey ? '#999' : '#000',
    'stroke-width': width,
    'stroke-dasharray': dash,
    'marker-end': arrow ? 'url(#arrow)' : undefined,
  });
}

export function box(
  x: number,
  y: number,
  width: number,
  height: number,
  style: {
    readonly fill?: string;
    readonly dash?: string;
    readonly round?: number;
    readonly stroke?: string;
  } = {},
): Svg {
  const { fill = '#fff', dash, round, stroke = '#000' } = style;
  return element('rect', { x, y, width, height, fill, stroke, 'stroke-dasharray': dash, rx: round });
}

/** A square hatching pattern, which can be told from others without colour. */
export function hatch(id: string, gap: number, ...strokes: readonly string[]): Svg {
  return element(
    'pattern',
    { id, width: gap, height: gap, patternUnits: 'userSpaceOnUse' },
    element('rect', { width: gap, height: gap, fill: '#fff' }),
    ...strokes.map((d) => element('path', { d, stroke: '#000', 'stroke-width': 0.8, fill: 'none' })),
  );
}

/** Japanese characters, full-width forms and emoji. */
const WIDE = /[\u2e80-\ud7ff\uf900-\uff60\u{10000}-\u{10ffff}]/u;

/** Truncates a text to a width, estimated from the average width of a character. A wide character counts as two. */
export function truncateToFit(content: string, width: number, size: number): string {
  const most = Math.max(1, Math.floor(width / (size * 0.56)));
  let used = 0;
  let beginning = '';
  for (const character of content) {
    used += WIDE.test(character) ? 2 : 1;
    if (used > most) return `${beginning}…`;
    if (used < most) beginning += character;
  }
  return content;
}

const arrow = element(
  'marker',
  {
    id: 'arrow',
    viewBox: '0 0 10 10',
    refX: 9,
    refY: 5,
    markerWidth: 7,
    markerHeight: 7,
    orient: 'auto-start-reverse',
  },
  element('path', { d: 'M0 0 L10 5 L0 10 z' }),
);

const FONTS = 'DejaVu Sans, Noto Sans CJK JP, Helvetica, Arial, sans-serif';

/** Whether a file that begins with this text was made by `document`. */
export const isOwnDrawing = (head: string): boolean => head.includes(` font-family="${FONTS}">\n<title>`);

/** A complete SVG file. @param title read out by screen readers and shown by viewers */
export function document(
  width: number,
  height: number,
  title: string,
  definitions: readonly Svg[],
  content: readonly Svg[],
): string {
  const root = element(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      viewBox: `0 0 ${numberOf(width)} ${numberOf(height)}`,
      width,
      height,
      'font-family': FONTS,
    },
    // Joined into one string, because a month's drawing has more parts than a call can take as arguments.
    [
      '',
      element('title', {}, escapeHtml(title)),
      element('defs', {}, arrow, ...definitions),
      element('rect', { width, height, fill: '#fff' }),
      ...content,
      '',
    ].join('\n'),
  );
  return `<?xml version="1.0" encoding="UTF-8"?>\n${root}\n`;
}
