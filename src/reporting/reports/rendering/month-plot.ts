/**
 * Plots a clock's offset for each day of a month: the range as a bar and the mean as a dot. The plot also marks times without service, gaps
 * between audits, stops and failed audits.
 */

import type { Extent, Span } from '../core/format.js';
import { colours } from './colours.js';
import type { Drawing, ShapeStyle, Point, Shape } from './drawing.js';
import { msText } from './figures.js';

export interface DayValue {
  /** 1 … 31 */
  readonly day: number;
  readonly offset: Extent | null;
  readonly failed: boolean;
}

export interface MonthPlot {
  readonly title: string;
  readonly days: number;
  readonly period: Span;
  readonly values: readonly DayValue[];
  readonly unserved: readonly Span[];
  readonly gaps: readonly Span[];
  readonly stops: readonly Span[];
  readonly dayName: string;
  readonly legend: readonly (readonly [shape: 'unserved' | 'gap' | 'stop' | 'failed', text: string])[];
}

const WIDTH = 500;
/** Without the legend. */
const HEIGHT = 167;
const LEGEND = 14;
const LEFT = 46;
/** Above and below the plot there is room for the values that lie beyond its axis. */
const TOP = 22;
const BELOW = 10;
const PLOT_WIDTH = WIDTH - LEFT - 6;
const PLOT_HEIGHT = 104;
/** The times without service are a strip at the foot of the plot, because gaps and stops cover the same times. */
const STRIP = 5;
const SMALL = 7.5;

/** Steps of 1, 2 or 5 times a power of ten. */
function stepFor(range: number): number {
  const raw = range / 4;
  const power = 10 ** Math.floor(Math.log10(raw));
  return ([1, 2, 5, 10].find((factor) => factor * power >= raw) ?? 10) * power;
}

interface Scale {
  readonly low: number;
  readonly high: number;
  readonly step: number;
}

/**
 * The scale always includes zero and at least ± 1 µs. Days with failed audits are left out and labelled at the edge instead, because their
 * values would flatten all the others.
 */
function scaleOf(values: readonly DayValue[]): Scale {
  let low = -0.001;
  let high = 0.001;
  const usual = values.filter(({ failed }) => !failed);
  for (const { offset } of usual.length > 0 ? usual : values) {
    if (offset === null) continue;
    low = Math.min(low, Number(offset.lowest) / 1e6);
    high = Math.max(high, Number(offset.highest) / 1e6);
  }
  const step = stepFor(high - low);
  return { low: Math.floor(low / step) * step, high: Math.ceil(high / step) * step, step };
}

const yOf = (ms: number, { low, high }: Scale): number =>
  TOP + PLOT_HEIGHT - Math.min(1, Math.max(0, (ms - low) / (high - low))) * PLOT_HEIGHT;

const text = (at: Point, content: string, anchor: 'start' | 'middle' | 'end' = 'middle'): Shape => ({
  kind: 'text',
  at,
  text: content,
  size: SMALL,
  anchor,
  colour: colours.quiet,
});
const line = (from: Point, to: Point, style: ShapeStyle): Shape => ({ kind: 'line', from, to, style });
const box = (at: Point, width: number, height: number, style: ShapeStyle): Shape => ({
  kind: 'box',
  at,
  width,
  height,
  style,
});

export function monthPlot(plot: MonthPlot): Drawing {
  const scale = scaleOf(plot.values);
  return {
    width: WIDTH,
    height: HEIGHT + (plot.legend.length === 0 ? 0 : LEGEND),
    title: plot.title,
    shapes: [
      ...spans(plot.gaps, plot.period, colours.gap),
      ...spans(plot.stops, plot.period, colours.stop),
      ...valueAxis(scale),
      ...spans(plot.unserved, plot.period, colours.unserved, TOP + PLOT_HEIGHT - STRIP),
      ...dayAxis(plot),
      ...plot.values.flatMap((value) => dayShapes(value, plot.days, scale)),
      ...beyondAxis(plot, scale, 'highest'),
      ...beyondAxis(plot, scale, 'lowest'),
      ...legendShapes(plot.legend),
    ],
  };
}

function spans(of: readonly Span[], period: Span, fill: string, top = TOP): readonly Shape[] {
  const whole = Number(period.to - period.from);
  const xOf = (at: bigint): number => LEFT + (Number(at - period.from) / whole) * PLOT_WIDTH;
  // A minimum width keeps short spans visible.
  return of.map(({ from, to }) =>
    box([xOf(from), top], Math.max(0.8, xOf(to) - xOf(from)), TOP + PLOT_HEIGHT - top, { fill }),
  );
}

function valueAxis(scale: Scale): readonly Shape[] {
  const shapes: Shape[] = [text([0, TOP + PLOT_HEIGHT / 2 + 2.6], 'ms', 'start')];
  const decimals = Math.max(0, -Math.floor(Math.log10(scale.step) + 1e-9));
  const count = Math.round((scale.high - scale.low) / scale.step);
  for (let i = 0; i <= count; i++) {
    const value = scale.low + i * scale.step;
    const isZero = Math.abs(value) < scale.step / 2;
    const y = yOf(value, scale);
    const style = { stroke: isZero ? colours.quiet : colours.rule, width: isZero ? 0.9 : 0.5 };
    const sign = isZero ? '' : value > 0 ? '+' : '-';
    shapes.push(
      line([LEFT, y], [LEFT + PLOT_WIDTH, y], style),
      text([LEFT - 6, y + 2.6], `${sign}${Math.abs(isZero ? 0 : value).toFixed(decimals)}`, 'end'),
    );
  }
  return shapes;
}

const middleOf = (day: number, days: number): number => LEFT + ((day - 0.5) / days) * PLOT_WIDTH;

function dayAxis({ days, dayName }: MonthPlot): readonly Shape[] {
  const shown = [1, 5, 10, 15, 20, 25, days];
  const y = TOP + PLOT_HEIGHT + BELOW + 12;
  return [
    ...shown.map((day) => text([middleOf(day, days), y], day.toString())),
    text([LEFT + PLOT_WIDTH / 2, y + 11], dayName),
  ];
}

function dayShapes({ day, offset, failed }: DayValue, days: number, scale: Scale): readonly Shape[] {
  const x = middleOf(day, days);
  const width = Math.min(6, (PLOT_WIDTH / days) * 0.45);
  const mark: Shape[] = failed
    ? [{ kind: 'dot', at: [x, TOP - 6], radius: 2.6, style: { fill: colours.failed } }]
    : [];
  if (offset === null) return mark;
  const top = yOf(Number(offset.highest) / 1e6, scale);
  const bottom = yOf(Number(offset.lowest) / 1e6, scale);
  const mean = Number(offset.mean) / 1e6;
  const dot: Shape = { kind: 'dot', at: [x, yOf(mean, scale)], radius: 1.5, style: { fill: colours.accent } };
  return [
    box([x - width / 2, top], width, Math.max(0.8, bottom - top), { fill: colours.range }),
    // A mean beyond the axis gets no dot, which would suggest a wrong value at the edge.
    ...(mean < scale.low || mean > scale.high ? [] : [dot]),
    ...mark,
  ];
}

/** Width of a label such as "↑ +2002.000 ms". */
const LABEL = 70;

/** Each day beyond one end of the axis gets an arrow. Of days too close together for a label each, the furthest has its value written. */
function beyondAxis({ values, days }: MonthPlot, scale: Scale, end: 'highest' | 'lowest'): readonly Shape[] {
  const sign = end === 'highest' ? 1 : -1;
  const [limit, edge] = sign > 0 ? [scale.high, TOP] : [scale.low, TOP + PLOT_HEIGHT];
  const beyond = values
    .flatMap(({ day, offset }) => (offset === null ? [] : [{ x: middleOf(day, days), ns: offset[end] }]))
    .filter(({ ns }) => sign * (Number(ns) / 1e6 - limit) > scale.step / 1e6)
    .sort((a, b) => sign * Number(b.ns - a.ns));
  const style = { stroke: colours.failed, width: 1.1 };
  const labelled: number[] = [];
  return beyond.flatMap(({ x, ns }): readonly Shape[] => {
    const arrow = [-4, 4].map((side) => line([x + side, edge + sign * 4], [x, edge - sign], style));
    const middle = Math.min(x, WIDTH - LABEL / 2);
    if (labelled.some((other) => Math.abs(other - middle) < LABEL)) return arrow;
    labelled.push(middle);
    const label = `${sign > 0 ? '↑' : '↓'} ${msText(ns)} ms`;
    const at: Point = [middle, sign > 0 ? edge - 12 : edge + BELOW];
    return [
      ...arrow,
      { kind: 'text', at, text: label, size: SMALL, anchor: 'middle', colour: colours.failed },
    ];
  });
}

function legendShapes(legend: MonthPlot['legend']): readonly Shape[] {
  const y = HEIGHT + LEGEND - 6;
  const apart = PLOT_WIDTH / legend.length;
  return legend.flatMap(([shape, content], i): readonly Shape[] => {
    const x = LEFT + i * apart;
    const sign: Shape =
      shape === 'failed'
        ? { kind: 'dot', at: [x + 4, y - 2.6], radius: 2.6, style: { fill: colours.failed } }
        : box([x, y - 6], 8, 7, { fill: colours[shape] });
    return [sign, text([x + 12, y], content, 'start')];
  });
}
