/** Renders a report as an A4 PDF with an embedded subset of a Japanese font. The same page always gives the same file. */

import PDFDocument from 'pdfkit';
import { colours } from './colours.js';
import type { Drawing, ShapeStyle, Shape } from './drawing.js';
import { FONT, missingInFont, printable } from './font.js';
import { textOf, withoutDirections, type Block, type ReportColumn, type Page } from './page.js';

const MARGIN = 46;
const WIDTH = 595.28 - 2 * MARGIN;
const BOTTOM = 841.89 - 62;
const BODY = 9;
const SMALL = 7.5;

/** Line breaks are the only control characters that mean something on a sheet. */
const plain = (text: string): string =>
  withoutDirections(text).replace(/[^\P{Cc}\n]|[\ufffe\uffff]|\p{Surrogate}/gu, ' ');

const printed = (text: string): string => printable(plain(text));

interface TextStyle {
  readonly size?: number;
  readonly colour?: string;
  readonly align?: 'left' | 'right' | 'center';
  readonly bold?: boolean;
}

/** @param made the PDF's creation date, in milliseconds since 1970 */
export async function pdfOf(page: Page, made: number): Promise<Uint8Array> {
  const document = new PDFDocument({
    size: 'A4',
    margin: MARGIN,
    bufferPages: true,
    font: FONT,
    lang: page.language,
    displayTitle: true,
    info: {
      Title: plain(`${page.title} ${page.head[0]?.[1] ?? ''}`),
      Author: plain(page.issuer),
      CreationDate: new Date(made),
      ModDate: new Date(made),
    },
  });
  const pieces: Buffer[] = [];
  const written = new Promise<void>((resolve, reject) => {
    document.on('data', (piece: Buffer) => pieces.push(piece));
    document.on('end', resolve);
    document.on('error', reject);
  });
  const sheets = new Sheets(document);
  sheets.head(page);
  if (missingInFont(textOf(page)).length > 0) sheets.add({ kind: 'text', text: page.fontNote }, undefined);
  page.blocks.forEach((block, i) => sheets.add(block, page.blocks[i + 1]));
  sheets.foot(page);
  document.end();
  await written;
  return new Uint8Array(Buffer.concat(pieces));
}

class Sheets {
  readonly #document: PDFKit.PDFDocument;
  #y = MARGIN;

  constructor(document: PDFKit.PDFDocument) {
    this.#document = document;
  }

  #style({ size = BODY, colour = colours.text, bold = false }: TextStyle): PDFKit.Mixins.TextOptions {
    this.#document
      .fontSize(size)
      .fillColor(colour)
      .strokeColor(colour)
      .lineWidth(size / 36);
    // Bold is simulated by stroking the glyphs, so one font weight suffices.
    return { lineGap: size * 0.28, ...(bold ? { stroke: true, fill: true } : {}) };
  }

  #heightOf(text: string, width: number, style: TextStyle = {}): number {
    return this.#document.heightOfString(printed(text) || ' ', { width, ...this.#style(style) });
  }

  #text(text: string, x: number, y: number, width: number, style: TextStyle = {}): void {
    const options = { width, align: style.align ?? 'left', ...this.#style(style) };
    this.#document.text(printed(text), x, y, options);
  }

  #rule(y: number, colour: string = colours.rule, width = 0.5): void {
    this.#document
      .moveTo(MARGIN, y)
      .lineTo(MARGIN + WIDTH, y)
      .lineWidth(width)
      .strokeColor(colour)
      .stroke();
  }

  #newSheet(): void {
    this.#document.addPage();
    this.#y = MARGIN;
  }

  /**
   * Starts a new sheet unless `height` fits on this one.
   * @returns whether it did
   */
  #ensureSpace(height: number): boolean {
    if (this.#y + height <= BOTTOM || this.#y === MARGIN) return false;
    this.#newSheet();
    return true;
  }

  head({ title, addressee, issuer, head }: Page): void {
    const side = WIDTH * 0.46;
    const lines = [...head.map(([name, value]) => `${name}: ${value}`), issuer];
    let right = MARGIN;
    for (const line of lines) {
      const style = { size: 8, colour: colours.quiet, align: 'right' } as const;
      this.#text(line, MARGIN + WIDTH - side, right, side, style);
      right += this.#heightOf(line, side, style);
    }
    const style = { size: 12 };
    this.#text(addressee, MARGIN, MARGIN + 16, WIDTH - side - 12, style);
    this.#y = Math.max(right, MARGIN + 16 + this.#heightOf(addressee, WIDTH - side - 12, style)) + 20;
    this.#rule(this.#y, colours.accent, 1.5);
    this.#text(title, MARGIN, this.#y + 13, WIDTH, {
      ...{ size: 18, colour: colours.accent, align: 'center', bold: true },
    });
    this.#y += 47;
    this.#rule(this.#y, colours.accent, 0.7);
    this.#y += 10;
  }

  add(block: Block, next: Block | undefined): void {
    switch (block.kind) {
      case 'heading':
        this.#heading(block, next);
        return;
      case 'text':
        this.#paragraph(block.text);
        return;
      case 'notice':
        this.#notice(block.text);
        return;
      case 'facts':
        this.#facts(block.rows);
        return;
      case 'table':
        this.#table(block.columns, block.rows);
        return;
      case 'drawing':
        this.#drawing(block.drawing);
    }
  }

  /** Keeps a heading on the same sheet as the start of the next block. */
  #heading({ text, begins }: Extract<Block, { kind: 'heading' }>, next: Block | undefined): void {
    if (begins === 'device' && this.#y > MARGIN) this.#newSheet();
    const style = { size: begins === 'list' ? 9.5 : 11.5, colour: colours.accent, bold: true };
    const height = this.#heightOf(text, WIDTH, style);
    const follows = next?.kind === 'drawing' ? next.drawing.height + 24 : 52;
    this.#ensureSpace(14 + height + follows);
    this.#y += this.#y === MARGIN ? 0 : begins === 'list' ? 8 : 14;
    this.#text(text, MARGIN, this.#y, WIDTH, style);
    this.#y += height + 3;
    if (begins !== 'device') return;
    this.#rule(this.#y, colours.accent, 0.7);
    this.#y += 5;
  }

  #paragraph(text: string): void {
    const height = this.#heightOf(text, WIDTH);
    this.#ensureSpace(Math.min(height, BOTTOM - MARGIN));
    this.#text(text, MARGIN, this.#y, WIDTH);
    this.#y = this.#document.y + 5;
  }

  #notice(text: string): void {
    const height = this.#heightOf(text, WIDTH - 22) + 12;
    this.#ensureSpace(height);
    this.#document.rect(MARGIN, this.#y, WIDTH, height).lineWidth(0.7).stroke(colours.failed);
    this.#document.rect(MARGIN, this.#y, 4, height).fill(colours.failed);
    this.#text(text, MARGIN + 13, this.#y + 7, WIDTH - 22);
    this.#y += height + 6;
  }

  #facts(rows: readonly (readonly [string, string])[]): void {
    const left = 132;
    this.#rule(this.#y);
    for (const [name, value] of rows) {
      const height = Math.max(this.#heightOf(name, left - 8), this.#heightOf(value, WIDTH - left)) + 5;
      if (this.#ensureSpace(height)) this.#rule(this.#y);
      this.#text(name, MARGIN, this.#y + 4, left - 8, { colour: colours.quiet });
      this.#text(value, MARGIN + left, this.#y + 4, WIDTH - left);
      this.#y += height;
      this.#rule(this.#y);
    }
    this.#y += 6;
  }

  #table(columns: readonly ReportColumn[], rows: readonly (readonly string[])[]): void {
    const total = columns.reduce((sum, { width }) => sum + width, 0);
    const widths = columns.map(({ width }) => (width / total) * WIDTH);
    const titles = columns.map(({ title }) => title);
    const style = { size: 8 };
    const heightOf = (cells: readonly string[]): number =>
      cells.reduce((most, cell, i) => Math.max(most, this.#heightOf(cell, (widths[i] ?? 0) - 10, style)), 0) +
      6;
    const line = (cells: readonly string[], height: number, colour: string): void => {
      let x = MARGIN;
      cells.forEach((cell, i) => {
        const width = widths[i] ?? 0;
        const align = columns[i]?.right === true ? 'right' : 'left';
        this.#text(cell, x + 5, this.#y + 4, width - 10, { ...style, colour, align });
        x += width;
      });
      this.#y += height;
      this.#rule(this.#y);
    };
    const heading = (): void => {
      const height = heightOf(titles);
      this.#document.rect(MARGIN, this.#y, WIDTH, height).fill(colours.shade);
      line(titles, height, colours.quiet);
    };
    this.#ensureSpace(heightOf(titles) + heightOf(rows[0] ?? []));
    heading();
    for (const row of rows) {
      const height = heightOf(row);
      if (this.#ensureSpace(height)) heading();
      line(row, height, colours.text);
    }
    this.#y += 7;
  }

  #drawing({ width, height, title, shapes }: Drawing): void {
    this.#ensureSpace(height + 22);
    this.#text(title, MARGIN, this.#y, WIDTH, { size: SMALL + 0.5, colour: colours.quiet });
    this.#y += 14;
    this.#document.save();
    this.#document.translate(MARGIN, this.#y).scale(WIDTH / width);
    for (const shape of shapes) this.#shape(shape);
    this.#document.restore();
    this.#y += (height * WIDTH) / width + 6;
  }

  #shape(shape: Shape): void {
    const document = this.#document;
    switch (shape.kind) {
      case 'line':
        this.#paint(document.moveTo(...shape.from).lineTo(...shape.to), shape.style);
        return;
      case 'box':
        this.#paint(document.rect(...shape.at, shape.width, shape.height), shape.style);
        return;
      case 'dot':
        this.#paint(document.circle(...shape.at, shape.radius), shape.style);
        return;
      case 'text': {
        document.fontSize(shape.size).fillColor(shape.colour);
        const text = printed(shape.text);
        const width = document.widthOfString(text);
        const back = shape.anchor === 'start' ? 0 : shape.anchor === 'end' ? width : width / 2;
        const [x, y] = shape.at;
        document.text(text, x - back, y, { lineBreak: false, baseline: 'alphabetic' });
      }
    }
  }

  #paint(path: PDFKit.PDFDocument, { fill, stroke, width = 1 }: ShapeStyle): void {
    if (fill !== undefined) path.fill(fill);
    else path.lineWidth(width).stroke(stroke ?? colours.text);
  }

  /** Adds the footer to every sheet. Call it last, when the number of sheets is known. */
  foot({ foot, pageNumber }: Page): void {
    const { start, count } = this.#document.bufferedPageRange();
    for (let i = 0; i < count; i++) {
      this.#document.switchToPage(start + i);
      // The footer lies below the margin, where text would otherwise start a new sheet.
      this.#document.page.margins.bottom = 0;
      this.#rule(BOTTOM + 14);
      const style = { size: 6.5, colour: colours.quiet };
      this.#text(foot, MARGIN, BOTTOM + 19, WIDTH - 80, style);
      this.#text(pageNumber(i + 1, count), MARGIN + WIDTH - 80, BOTTOM + 19, 80, {
        ...style,
        align: 'right',
      });
    }
  }
}
