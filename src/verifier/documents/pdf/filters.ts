/** Decodes cross-reference streams, object streams and the attachments of a printed certificate (ISO 32000-2 §7.4.4). No other stream is decoded. */

import { inflate } from '#base/inflate.js';
import { ambiguous, malformed, requireWithin } from './errors.js';
import { countOf, isDictionary, isList, type Dictionary, type Entry } from './objects.js';

const soleElement = (value: Entry): Entry => (isList(value) && value.length <= 1 ? value[0] : value);

/** @throws PdfError */
export function decodeStream(dictionary: Dictionary, data: Uint8Array, maxBytes: number): Uint8Array {
  const filter = soleElement(dictionary.get('Filter'));
  // Some viewers take /F and /DP for the abbreviations of inline images.
  if ((filter ?? 'FlateDecode') !== 'FlateDecode' || dictionary.has('F') || dictionary.has('DP'))
    throw ambiguous('a filter other than FlateDecode');
  if (filter == null) return data;
  const inflated = inflateZlib(data, maxBytes);
  const parameters = soleElement(dictionary.get('DecodeParms'));
  if (parameters == null) return inflated;
  if (!isDictionary(parameters)) throw malformed('/DecodeParms is not a dictionary');
  const parameter = (key: string, usual: number): number => countOf(parameters.get(key) ?? usual, key);
  const predictor = parameter('Predictor', 1);
  if (predictor === 1) return inflated;
  if (
    predictor < 10 ||
    predictor > 15 ||
    parameter('Colors', 1) !== 1 ||
    parameter('BitsPerComponent', 8) !== 8
  )
    throw ambiguous('an unusual predictor');
  return undoPngPrediction(inflated, parameter('Columns', 1));
}

/** RFC 1950. Some writers count the line end after the checksum as data. */
function inflateZlib(data: Uint8Array, maxBytes: number): Uint8Array {
  const [method = 0, flags = 0] = data;
  const hasHeader = (method & 0x8f) === 8 && (flags & 0x20) === 0 && (method * 256 + flags) % 31 === 0;
  const inflated = hasHeader && data.length >= 8 ? inflate(data.subarray(2), maxBytes) : 'damaged';
  if (inflated === 'tooLarge') requireWithin('inflated bytes', Infinity);
  if (typeof inflated !== 'string') {
    const view = new DataView(data.buffer, data.byteOffset, data.length);
    const checksum = adler32(inflated);
    if ([4, 5, 6].some((back) => view.getInt32(data.length - back) === checksum)) return inflated;
  }
  throw malformed('damaged compressed data');
}

function adler32(bytes: Uint8Array): number {
  let low = 1;
  let high = 0;
  for (let at = 0; at < bytes.length; at++) {
    low = (low + (bytes[at] as number)) % 65_521;
    high = (high + low) % 65_521;
  }
  return (high << 16) | low;
}

/** By the first byte of a row: none, sub, up, average and Paeth. */
const predictors: readonly ((left: number, above: number, corner: number) => number)[] = [
  () => 0,
  (left) => left,
  (_, above) => above,
  (left, above) => (left + above) >> 1,
  (left, above, corner) => {
    const distance = (value: number): number => Math.abs(left + above - corner - value);
    const nearer = distance(left) <= distance(above) ? left : above;
    return distance(nearer) <= distance(corner) ? nearer : corner;
  },
];

function undoPngPrediction(data: Uint8Array, columns: number): Uint8Array {
  if (columns === 0 || data.length % (columns + 1) !== 0) throw malformed('an incomplete row');
  const rows = new Uint8Array((data.length / (columns + 1)) * columns);
  for (let from = 0, to = 0; from < data.length;) {
    const predict = predictors[data[from++] as number];
    if (predict === undefined) throw malformed('an unknown predictor');
    for (let column = 0, left = 0, corner = 0; column < columns; column++) {
      const above = to < columns ? 0 : (rows[to - columns] as number);
      rows[to++] = left = ((data[from++] as number) + predict(left, above, corner)) & 0xff;
      corner = above;
    }
  }
  return rows;
}
