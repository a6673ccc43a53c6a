/** Writes PDFs revision by revision, without the product's PDF code. Text is Latin-1, so that it can hold any byte. */

import { createHash } from 'node:crypto';
import { deflateSync } from 'node:zlib';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';

/** By object number. Null frees the object. */
export type Objects = Record<number, string | null>;

export const xrefFormats = ['table', 'stream', 'objectStream'] as const;

export interface RevisionOptions {
  readonly format?: (typeof xrefFormats)[number];
  /** In place of `/Root 1 0 R`. */
  readonly trailer?: string;
  readonly protection?: Protection | undefined;
}

export interface Protection {
  /** The `/Encrypt` and `/ID` of the trailer. */
  readonly entries: string;
  /** Encrypts the strings and the data of an object. */
  encrypt(number: number, body: string): string;
}

export const pdfText = (pdf: Uint8Array): string => Buffer.from(pdf).toString('latin1');
export const pdfBytes = (text: string): Buffer => Buffer.from(text, 'latin1');

export const stream = (data: string, entries = ''): string =>
  `<< ${entries} /Length ${data.length} >>\nstream\n${data}\nendstream`;

export const deflatedStream = (data: string, entries = ''): string =>
  stream(pdfText(deflateSync(pdfBytes(data))), `${entries} /Filter /FlateDecode`);

export const withEntries = (dictionary: string, entries: string): string =>
  dictionary.replace(/>>$/, `${entries} >>`);

const lastMatch = (text: string, pattern: RegExp): string | undefined =>
  [...text.matchAll(pattern)].at(-1)?.[1];
const sizeOf = (text: string): number => Number(lastMatch(text, /\/Size (\d+)/g) ?? 1);
export const objectIn = (text: string, number: number): string =>
  lastMatch(text, new RegExp(`\\n${number} 0 obj\\n(.*?)\\nendobj`, 'gs')) ?? '';

export const newPdf = (objects: Objects, options: RevisionOptions = {}): Buffer =>
  appendRevision(pdfBytes('%PDF-1.7\n'), objects, options);

/** Streams that the format needs get numbers from 1000 on. */
export function appendRevision(
  pdf: Uint8Array,
  objects: Objects,
  { format = 'table', trailer = '/Root 1 0 R', protection }: RevisionOptions = {},
): Buffer {
  let text = pdfText(pdf);
  const previous = lastMatch(text, /startxref\n(\d+)/g);
  let size = Object.keys(objects).reduce(
    (most, number) => Math.max(most, Number(number) + 1),
    Math.max(sizeOf(text), format === 'table' ? 1 : 1_000),
  );
  const entries: Record<number, readonly [type: number, number, number]> = { 0: [0, 0, 65_535] };
  const write = (number: number, body: string): void => {
    entries[number] = [1, text.length, 0];
    text += `${number} 0 obj\n${body}\nendobj\n`;
  };
  const writeProtected = (number: number, body: string): void =>
    write(number, protection?.encrypt(number, body) ?? body);
  const packed = { count: 0, index: '', data: '' };
  for (const [number, body] of Object.entries(objects))
    if (body === null) entries[Number(number)] = [0, 0, 1];
    else if (format !== 'objectStream' || body.endsWith('endstream') || body.includes('/DocTimeStamp'))
      writeProtected(Number(number), body);
    else {
      entries[Number(number)] = [2, size, packed.count++];
      packed.index += `${number} ${packed.data.length} `;
      packed.data += `${body}\n`;
    }
  if (packed.count > 0)
    writeProtected(
      size++,
      deflatedStream(
        packed.index + packed.data,
        `/Type /ObjStm /N ${packed.count} /First ${packed.index.length}`,
      ),
    );
  const start = text.length;
  if (format !== 'table') entries[size++] = [1, start, 0];
  const keys = `/Size ${size} ${trailer}${protection?.entries ?? ''}${previous === undefined ? '' : ` /Prev ${previous}`}`;
  const padded = (value: number, width: number, radix = 10): string =>
    value.toString(radix).padStart(width, '0');
  if (format === 'table') {
    const lines = Object.entries(entries).map(
      ([number, [type, offset, generation]]) =>
        `${number} 1\n${padded(offset, 10)} ${padded(generation, 5)} ${'fn'[type]} \n`,
    );
    text += `xref\n${lines.join('')}trailer\n<< ${keys} >>\n`;
  } else {
    const rows = Object.values(entries).map(
      ([a, b, c]) => padded(a, 2, 16) + padded(b, 8, 16) + padded(c, 4, 16),
    );
    const index = `/Index [${Object.keys(entries).join(' 1 ')} 1]`;
    write(
      size - 1,
      deflatedStream(pdfText(Buffer.from(rows.join(''), 'hex')), `/Type /XRef /W [1 4 2] ${index} ${keys}`),
    );
  }
  return pdfBytes(`${text}startxref\n${start}\n%%EOF\n`);
}

const EMPTY_CONTENTS = `<${'0'.repeat(8_192)}>`;
const EMPTY_RANGE = `[${' '.repeat(40)}]`;

export const emptyStamp = `<< /Type /DocTimeStamp /Filter /Adobe.PPKLite /SubFilter /ETSI.RFC3161 /Contents ${EMPTY_CONTENTS} /ByteRange ${EMPTY_RANGE} >>`;

type AskTsa = (request: Uint8Array) => Promise<Uint8Array> | Uint8Array;

/** Writes range and token into the last `emptyStamp`. */
export async function fillStamp(pdf: Uint8Array, askTsa: AskTsa): Promise<Buffer> {
  const prepared = Buffer.from(pdf);
  const start = prepared.lastIndexOf(EMPTY_CONTENTS);
  const end = start + EMPTY_CONTENTS.length;
  prepared.write(`[0 ${start} ${end} ${prepared.length - end}`, prepared.lastIndexOf(EMPTY_RANGE));
  const digest = createHash('sha256')
    .update(prepared.subarray(0, start))
    .update(prepared.subarray(end))
    .digest();
  const response = readTimeStampResponse(
    await askTsa(encodeTimeStampRequest({ digest, nonce: 1n, wantsCertificate: true })),
  );
  if (response?.status !== 'granted') throw new Error('the TSA refused');
  prepared.write(Buffer.from(response.token).toString('hex'), start + 1);
  return prepared;
}

// The following extend the laboratory's `stampedPdf`, whose catalog, page and contents are the objects 1, 3 and 4.

/** @param items what stands for certificates and revocation lists */
export function withValidationData(pdf: Uint8Array, items: readonly string[] = ['a certificate']): Buffer {
  const text = pdfText(pdf);
  const store = sizeOf(text);
  return appendRevision(pdf, {
    1: withEntries(objectIn(text, 1).replace(/\/DSS \d+ 0 R/, ''), `/DSS ${store} 0 R`),
    [store]: `<< /Certs [${items.map((_, i) => `${store + 1 + i} 0 R`).join(' ')}] >>`,
    ...Object.fromEntries(items.map((item, i) => [store + 1 + i, stream(item)])),
  });
}

export const withAmountChanged = (pdf: Uint8Array): Buffer =>
  appendRevision(pdf, { 4: objectIn(pdfText(pdf), 4).replace('10000', '90000') });

/** @param rect such as `[72 700 300 740]`, which makes the stamp visible */
export function withStamp(
  pdf: Uint8Array,
  askTsa: AskTsa,
  { rect = [0, 0, 0, 0] }: { readonly rect?: readonly number[] } = {},
): Promise<Buffer> {
  const text = pdfText(pdf);
  const field = sizeOf(text);
  const listing = (number: number): string =>
    objectIn(text, number).replace(/\/(Fields|Annots) \[[^\]]*/, `$& ${field} 0 R`);
  const prepared = appendRevision(pdf, {
    1: listing(1),
    3: listing(3),
    [field]: `<< /Subtype /Widget /FT /Sig /T (Stamp ${field}) /F 132 /Rect [${rect.join(' ')}] /P 3 0 R /V ${field + 1} 0 R >>`,
    [field + 1]: emptyStamp,
  });
  return fillStamp(prepared, askTsa);
}
