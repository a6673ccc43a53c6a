/** Renders a monthly report as one HTML file: no external resources, no scripts, and all text escaped. */

import { colours, toneColours } from './colours.js';
import type { Drawing, ShapeStyle, Shape } from './drawing.js';
import { withoutDirections, type Block, type ReportColumn, type Page, type ResultBox } from './page.js';
import { escapeHtml } from '#base/safe-text.js';

const style = `
@page { size: A4; margin: 18mm 12mm; }
* { box-sizing: border-box; }
body { font-family: "BIZ UDPGothic", "Noto Sans JP", "Noto Sans CJK JP", "Yu Gothic", "Hiragino Sans", Meiryo, Arial, sans-serif;
  font-size: 10pt; line-height: 1.55; color: ${colours.text}; background: #fff; max-width: 200mm; margin: 0 auto; padding: 8mm 4mm; }
@media print { body { padding: 0; max-width: none; } }
.head { display: flex; justify-content: space-between; align-items: flex-end; gap: 8mm; }
.head p { margin: 0; }
.to { font-size: 12pt; }
.of { text-align: right; font-size: 9pt; color: ${colours.quiet}; }
h1 { font-size: 19pt; letter-spacing: .04em; text-align: center; margin: 9mm 0 7mm; color: ${colours.accent};
  border-top: 2px solid ${colours.accent}; border-bottom: 1px solid ${colours.accent}; padding: 4mm 0; }
h2 { font-size: 12.5pt; margin: 8mm 0 2.5mm; color: ${colours.accent}; break-after: avoid; }
h2.section { break-before: page; border-bottom: 1px solid ${colours.accent}; padding-bottom: 1.5mm; }
h2.section ~ h2.section { break-before: auto; }
h3 { font-size: 10.5pt; margin: 5mm 0 1.5mm; break-after: avoid; }
h2, h3, p, td, dd { overflow-wrap: anywhere; }
p { margin: 0 0 2.5mm; white-space: pre-line; }
.result { border: 1px solid; border-left-width: 5px; padding: 3mm 4mm; margin-bottom: 3mm; overflow-wrap: anywhere; }
.result p { font-size: 13pt; font-weight: bold; margin: 0; }
.result h3 { font-size: 10pt; margin: 2.5mm 0 0; }
.result ul { margin: 0; padding-left: 5mm; }
dl { break-inside: avoid; display: grid; grid-template-columns: max-content 1fr; margin: 0 0 3mm; border-top: 1px solid ${colours.rule}; }
dt, dd { margin: 0; padding: 1.1mm 3mm 1.1mm 0; border-bottom: 1px solid ${colours.rule}; }
dd { white-space: pre-line; }
dt { color: ${colours.quiet}; padding-right: 7mm; }
table { border-collapse: collapse; width: 100%; table-layout: fixed; font-size: 8.5pt; font-variant-numeric: tabular-nums; margin-bottom: 3mm; }
thead { display: table-header-group; }
th { white-space: pre-line; text-align: left; font-weight: normal; color: ${colours.quiet}; background: ${colours.shade}; vertical-align: bottom; line-height: 1.3; }
th, td { padding: 1.2mm 1.5mm; border-bottom: 1px solid ${colours.rule}; }
td { vertical-align: top; white-space: pre-line; }
tr { break-inside: avoid; }
.right { text-align: right; }
figure { margin: 3mm 0 4mm; break-inside: avoid; }
figcaption { font-size: 9pt; color: ${colours.quiet}; }
svg { width: 100%; height: auto; display: block; }
footer { margin-top: 8mm; padding-top: 2mm; border-top: 1px solid ${colours.rule}; font-size: 8pt; color: ${colours.quiet}; overflow-wrap: anywhere; }
@media screen and (max-width: 600px) {
  dl { grid-template-columns: 2fr 3fr; }
  dt { padding-right: 3mm; }
  table { display: block; overflow-x: auto; }
  th, td { min-width: 7em; overflow-wrap: normal; }
}
`;

export function htmlOf(page: Page): string {
  const { language, title, addressee, issuer, head, blocks, foot } = page;
  const heading = `${title} ${head[0]?.[1] ?? ''}`;
  return [
    '<!DOCTYPE html>',
    `<html lang="${language}">`,
    '<head>',
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${escapeHtml(withoutDirections(heading))}</title>`,
    `<style>${style}</style>`,
    '</head>',
    '<body>',
    `<div class="head"><p class="to">${escapeHtml(addressee)}</p><div class="of">`,
    ...head.map(([name, value]) => `<p>${escapeHtml(`${name}: ${value}`)}</p>`),
    `<p>${escapeHtml(issuer)}</p></div></div>`,
    `<h1>${escapeHtml(title)}</h1>`,
    ...blocks.map(blockHtml),
    `<footer>${escapeHtml(foot)}</footer>`,
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

function blockHtml(block: Block): string {
  switch (block.kind) {
    case 'heading': {
      const name = block.begins === 'list' ? 'h3' : 'h2';
      return `<${name}${block.begins === 'section' ? ' class="section"' : ''}>${escapeHtml(block.text)}</${name}>`;
    }
    case 'text':
      return `<p>${escapeHtml(block.text)}</p>`;
    case 'result':
      return resultHtml(block);
    case 'facts':
      return `<dl>${block.rows.map(([name, value]) => `<dt>${escapeHtml(name)}</dt><dd>${escapeHtml(value)}</dd>`).join('')}</dl>`;
    case 'table':
      return tableHtml(block.columns, block.rows);
    case 'drawing':
      return `<figure><figcaption>${escapeHtml(block.drawing.title)}</figcaption>${svgOf(block.drawing)}</figure>`;
  }
}

function resultHtml({ tone, sentence, lists }: ResultBox): string {
  const listed = lists.map(
    ({ title, lines }) =>
      `<h3>${escapeHtml(title)}</h3><ul>${lines.map((line) => `<li>${escapeHtml(line)}</li>`).join('')}</ul>`,
  );
  return `<div class="result" style="border-color:${toneColours[tone]}"><p>${escapeHtml(sentence)}</p>${listed.join('')}</div>`;
}

function tableHtml(columns: readonly ReportColumn[], rows: readonly (readonly string[])[]): string {
  const side = (i: number): string => (columns[i]?.right === true ? ' class="right"' : '');
  const total = columns.reduce((sum, { width }) => sum + width, 0);
  const cells = (name: 'th' | 'td', texts: readonly string[]): string =>
    `<tr>${texts.map((text, i) => `<${name}${side(i)}>${escapeHtml(text)}</${name}>`).join('')}</tr>`;
  return [
    '<table><colgroup>',
    ...columns.map(({ width }) => `<col style="width:${((100 * width) / total).toFixed(1)}%">`),
    `</colgroup><thead>${cells(
      'th',
      columns.map(({ title }) => title),
    )}</thead><tbody>`,
    ...rows.map((row) => cells('td', row)),
    '</tbody></table>',
  ].join('');
}

// ---- drawings ------------------------------------------------------------------------------------------------------

const figure = (value: number): string => (Math.round(value * 100) / 100).toString();

const styleAttributes = ({ stroke, width, dash, fill }: ShapeStyle): string =>
  [
    `fill="${fill ?? 'none'}"`,
    ...(stroke === undefined ? [] : [`stroke="${stroke}" stroke-width="${figure(width ?? 1)}"`]),
    ...(dash === undefined ? [] : [`stroke-dasharray="${figure(dash)}"`]),
  ].join(' ');

export function svgOf({ width, height, title, shapes }: Drawing): string {
  const root = `xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" role="img"`;
  return `<svg ${root}><title>${escapeHtml(title)}</title>${shapes.map(shapeSvg).join('')}</svg>`;
}

function shapeSvg(shape: Shape): string {
  switch (shape.kind) {
    case 'line': {
      const [x1, y1] = shape.from;
      const [x2, y2] = shape.to;
      return `<line x1="${figure(x1)}" y1="${figure(y1)}" x2="${figure(x2)}" y2="${figure(y2)}" ${styleAttributes(shape.style)}/>`;
    }
    case 'box': {
      const [x, y] = shape.at;
      return `<rect x="${figure(x)}" y="${figure(y)}" width="${figure(shape.width)}" height="${figure(shape.height)}" ${styleAttributes(shape.style)}/>`;
    }
    case 'dot': {
      const [x, y] = shape.at;
      return `<circle cx="${figure(x)}" cy="${figure(y)}" r="${figure(shape.radius)}" ${styleAttributes(shape.style)}/>`;
    }
    case 'text': {
      const [x, y] = shape.at;
      return `<text x="${figure(x)}" y="${figure(y)}" font-size="${shape.size}" text-anchor="${shape.anchor}" fill="${shape.colour}">${escapeHtml(shape.text)}</text>`;
    }
  }
}
