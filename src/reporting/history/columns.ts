/**
 * Encodes tables of 64-bit integers as bytes that compress well: column after column, and within a column the lowest byte of every value
 * first. Values that hardly change then leave long runs of equal bytes.
 */

/** A column of signed 64-bit integers. */
export type IntegerColumn = BigInt64Array;

/** The number of bytes that the widest value of a column needs, sign included; 0 if all are zero. */
function widthOf(column: IntegerColumn): number {
  let least = 0n;
  let most = 0n;
  for (const value of column) {
    if (value < least) least = value;
    else if (value > most) most = value;
  }
  if (least === 0n && most === 0n) return 0;
  let width = 1;
  while (width < 8 && (BigInt.asIntN(8 * width, least) !== least || BigInt.asIntN(8 * width, most) !== most))
    width += 1;
  return width;
}

/** Columns of equal length. */
export type IntegerTable = readonly IntegerColumn[];

/** Writes the number of rows, then each column preceded by its width. */
export function encodeTable(columns: IntegerTable): Uint8Array {
  const rows = columns[0]?.length ?? 0;
  const widths = columns.map(widthOf);
  const bytes = new Uint8Array(4 + columns.length + rows * widths.reduce((sum, width) => sum + width, 0));
  const scratch = new DataView(new ArrayBuffer(8));
  new DataView(bytes.buffer).setUint32(0, rows);
  let at = 4;
  for (const [c, column] of columns.entries()) {
    const width = widths[c] ?? 0;
    bytes[at++] = width;
    if (width === 0) continue;
    column.forEach((value, row) => {
      scratch.setBigInt64(0, value, true);
      for (let plane = 0; plane < width; plane++) bytes[at + plane * rows + row] = scratch.getUint8(plane);
    });
    at += width * rows;
  }
  return bytes;
}

/** Far more than a log segment has records. */
const MAX_ROWS = 1 << 20;

/** Reads tables that follow each other. */
export class TableReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** The next table. @throws RangeError if the bytes hold no table of so many columns */
  table(count: number): IntegerTable {
    const bytes = this.#bytes;
    if (this.#at + 4 > bytes.length) throw new RangeError('a table is missing');
    const rows = new DataView(bytes.buffer, bytes.byteOffset + this.#at).getUint32(0);
    this.#at += 4;
    if (rows > MAX_ROWS) throw new RangeError('a table is too long');
    // One buffer serves all columns, because allocating takes longer than filling.
    const values = new BigInt64Array(count * rows);
    return Array.from({ length: count }, (_, column) => {
      const width = bytes[this.#at] ?? 9;
      const start = this.#at + 1;
      this.#at = start + width * rows;
      if (width > 8 || this.#at > bytes.length) throw new RangeError('a table is incomplete');
      return fillColumn(values.subarray(column * rows, (column + 1) * rows), bytes, start, width);
    });
  }
}

function fillColumn(column: IntegerColumn, bytes: Uint8Array, at: number, width: number): IntegerColumn {
  const rows = column.length;
  if (width === 0) return column;
  // Writes 32-bit halves directly into the column's memory: a BigInt for every byte would take ten times as long.
  const halves = halvesOf(column);
  const top = at + (width - 1) * rows;
  for (let row = 0; row < rows; row++) {
    let low = ((bytes[top + row] as number) << 24) >> 24;
    let high = low >> 31;
    for (let from = top + row - rows; from >= at; from -= rows) {
      high = (high << 8) | (low >>> 24);
      low = (low << 8) | (bytes[from] as number);
    }
    halves[2 * row + LOW] = low;
    halves[2 * row + HIGH] = high;
  }
  return column;
}

/** Converts a column of safe integers to numbers. It uses their 32-bit halves, because converting through BigInt is slow. */
export function numbersIn(column: IntegerColumn): readonly number[] {
  const halves = halvesOf(column);
  const numbers: number[] = [];
  for (let at = 0; at < halves.length; at += 2) {
    const high = halves[at + HIGH] as number;
    const low = halves[at + LOW] as number;
    numbers.push(high === low >> 31 ? low : high * 2 ** 32 + (low >>> 0));
  }
  return numbers;
}

const halvesOf = (column: IntegerColumn): Int32Array =>
  new Int32Array(column.buffer, column.byteOffset, 2 * column.length);

/** The positions of the halves of a 64-bit integer in this machine's byte order. */
const LOW = new Int32Array(BigInt64Array.of(1n).buffer).indexOf(1);
const HIGH = 1 - LOW;
