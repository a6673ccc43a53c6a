/** Renders a report or a certificate as an A4 PDF with an embedded subset of a Japanese font. The same page always gives the same file. */

import PDFDocument from 'pdfkit';
import { colours, toneColours } from './colours.js';
import type { Drawing, ShapeStyle, Shape } from './drawing.js';
import { FONT, missingInFont, printable } from './font.js';
import {
  textOf,
  withoutDirections,
  type Block,
  type ReportColumn,
  type Page,
  type ResultBox,
} from './page.js';

const MARGIN = 46;
const WIDTH = 595.28 - 2 * MARGIN;
const BOTTOM = 841.89 - 62;
const BODY = 9;
const SMALL = 7.5;
const CELL = { size: 8 };
const PADDING = 4;
/** The width of the names in a list of facts. */
const FACT_NAMES = 132;
/** The least number of a table's rows on one sheet. */
const MIN_ROWS = 3;
/** The most that moves to the next sheet to stay with its heading. */
const MAX_KEPT = (BOTTOM - MARGIN) * 0.6;
/** More blocks than these never fit into `MAX_KEPT`. */
const MAX_KEPT_BLOCKS = 6;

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

type Paragraph = Extract<Block, { kind: 'text' }>;

const paragraphStyle = ({ isSmall }: Paragraph): TextStyle => ({ size: isSmall ? SMALL : BODY });

/** In small type a SHA-256 fits on one line, so that it can be compared and copied whole. */
const factStyle = (value: string): TextStyle => ({ size: /[\da-f]{64}/.test(value) ? SMALL : BODY });

function widthsOf(columns: readonly ReportColumn[]): readonly number[] {
  const total = columns.reduce((sum, { width }) => sum + width, 0);
  return columns.map(({ width }) => (width / total) * WIDTH);
}

/** A file that is embedded in the PDF, byte for byte. */
export interface Attachment {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** @param made the PDF's creation date, in milliseconds since 1970 */
export async function pdfOf(
  page: Page,
  made: number,
  attachments: readonly Attachment[] = [],
): Promise<Uint8Array> {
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
  const { blocks } = page;
  const fontNote =
    missingInFont(textOf(page)).length === 0 ? [] : [{ kind: 'text', text: page.fontNote } as const];
  const all = [...blocks.slice(0, 1), ...fontNote, ...blocks.slice(1)];
  all.forEach((block, i) => sheets.add(block, all.slice(i + 1, i + 1 + MAX_KEPT_BLOCKS)));
  sheets.foot(page);
  for (const { name, bytes } of attachments)
    document.file(Buffer.from(bytes), { name, creationDate: new Date(made), modifiedDate: new Date(made) });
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
      size: 18,
      colour: colours.accent,
      align: 'center',
      bold: true,
    });
    this.#y += 47;
    this.#rule(this.#y, colours.accent, 0.7);
    this.#y += 10;
  }

  add(block: Block, next: readonly Block[]): void {
    switch (block.kind) {
      case 'heading':
        this.#heading(block, next);
        return;
      case 'text':
        this.#paragraph(block);
        return;
      case 'result':
        this.#result(block);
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

  /** Keeps a heading on one sheet with the blocks below it, as far as they fit into `MAX_KEPT`. */
  #heading({ text, begins }: Extract<Block, { kind: 'heading' }>, next: readonly Block[]): void {
    if (begins === 'section' && this.#document.bufferedPageRange().count === 1) this.#newSheet();
    const style = { size: begins === 'list' ? 9.5 : 11.5, colour: colours.accent, bold: true };
    const height = this.#heightOf(text, WIDTH, style);
    const above = { list: 8, part: 12, section: 20 }[begins];
    this.#ensureSpace(above + height + 8 + this.#heightKept(next));
    this.#y += this.#y === MARGIN ? 0 : above;
    this.#text(text, MARGIN, this.#y, WIDTH, style);
    this.#y += height + 3;
    if (begins !== 'section') return;
    this.#rule(this.#y, colours.accent, 0.7);
    this.#y += 5;
  }

  #heightKept(blocks: readonly Block[]): number {
    let kept = 0;
    for (const block of blocks) {
      if (block.kind === 'heading' || block.kind === 'result') break;
      const height = this.#leastHeightOf(block);
      if (kept + height > MAX_KEPT) return Math.max(kept, 4 * BODY);
      kept += height;
      if (block.kind === 'table' || block.kind === 'drawing') break;
    }
    return kept;
  }

  /** The height of the block, or of a table's beginning. */
  #leastHeightOf(block: Exclude<Block, { kind: 'heading' | 'result' }>): number {
    switch (block.kind) {
      case 'text':
        return this.#heightOf(block.text, WIDTH, paragraphStyle(block)) + 5;
      case 'facts':
        return block.rows.reduce((sum, row) => sum + this.#factHeight(row), 6);
      case 'drawing':
        return block.drawing.height + 22;
      case 'table': {
        const { columns, rows } = block;
        const first = rows.length < 2 * MIN_ROWS ? rows : rows.slice(0, MIN_ROWS);
        return [columns.map(({ title }) => title), ...first].reduce(
          (sum, row) => sum + this.#rowHeight(row, widthsOf(columns)),
          0,
        );
      }
    }
  }

  #paragraph(block: Paragraph): void {
    const { text } = block;
    const style = paragraphStyle(block);
    const height = this.#heightOf(text, WIDTH, style);
    this.#ensureSpace(Math.min(height, BOTTOM - MARGIN));
    this.#text(text, MARGIN, this.#y, WIDTH, style);
    this.#y = this.#document.y + 5;
  }

  /** The box has one line for each kind of fault, so it fits on the first sheet. */
  #result({ tone, sentence, lists }: ResultBox): void {
    const top = this.#y;
    const write = (text: string, indent: number, style: TextStyle = {}): void => {
      const width = WIDTH - 24 - indent;
      this.#text(text, MARGIN + 14 + indent, this.#y, width, style);
      this.#y += this.#heightOf(text, width, style);
    };
    this.#y += 10;
    write(sentence, 0, { size: 12.5, bold: true });
    for (const { title, lines } of lists) {
      this.#y += 5;
      write(title, 0, { bold: true });
      for (const line of lines) {
        this.#document.circle(MARGIN + 17, this.#y + BODY / 2, 1.2).fill(colours.text);
        write(line, 10);
      }
    }
    const height = this.#y + 6 - top;
    this.#document.rect(MARGIN, top, WIDTH, height).lineWidth(0.7).stroke(toneColours[tone]);
    this.#document.rect(MARGIN, top, 4, height).fill(toneColours[tone]);
    this.#y = top + height + 6;
  }

  #factHeight([name, value]: readonly [string, string]): number {
    const valueHeight = this.#heightOf(value, WIDTH - FACT_NAMES, factStyle(value));
    return Math.max(this.#heightOf(name, FACT_NAMES - 8), valueHeight) + 5;
  }

  #facts(rows: readonly (readonly [string, string])[]): void {
    this.#rule(this.#y);
    for (const [name, value] of rows) {
      const height = this.#factHeight([name, value]);
      if (this.#ensureSpace(height)) this.#rule(this.#y);
      this.#text(name, MARGIN, this.#y + 4, FACT_NAMES - 8, { colour: colours.quiet });
      this.#text(value, MARGIN + FACT_NAMES, this.#y + 4, WIDTH - FACT_NAMES, factStyle(value));
      this.#y += height;
      this.#rule(this.#y);
    }
    this.#y += 6;
  }

  #rowHeight(cells: readonly string[], widths: readonly number[]): number {
    const heights = cells.map((cell, i) => this.#heightOf(cell, (widths[i] ?? 0) - 2 * PADDING, CELL));
    return Math.max(0, ...heights) + 6;
  }

  #table(columns: readonly ReportColumn[], rows: readonly (readonly string[])[]): void {
    const widths = widthsOf(columns);
    const titles = columns.map(({ title }) => title);
    const line = (cells: readonly string[], height: number, colour: string): void => {
      let x = MARGIN;
      cells.forEach((cell, i) => {
        const width = widths[i] ?? 0;
        const align = columns[i]?.right === true ? 'right' : 'left';
        this.#text(cell, x + PADDING, this.#y + 4, width - 2 * PADDING, { ...CELL, colour, align });
        x += width;
      });
      this.#y += height;
      this.#rule(this.#y);
    };
    const heading = (): void => {
      const height = this.#rowHeight(titles, widths);
      this.#document.rect(MARGIN, this.#y, WIDTH, height).fill(colours.shade);
      line(titles, height, colours.quiet);
    };
    const heights = rows.map((row) => this.#rowHeight(row, widths));
    this.#ensureSpace(this.#rowHeight(titles, widths) + (heights[0] ?? 0));
    heading();
    rows.forEach((row, i) => {
      // The last rows move to the next sheet together.
      const kept = i > 0 && i === rows.length - MIN_ROWS ? heights.slice(i) : heights.slice(i, i + 1);
      if (this.#ensureSpace(kept.reduce((sum, height) => sum + height))) heading();
      line(row, heights[i] ?? 0, colours.text);
    });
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
