/** Finds certificates, CRLs and OCSP responses in the files and structures that hold them. */

import { berElementAt, MAX_BER_DEPTH, type BerElement } from '#base/ber.js';
import { context, Tag } from '#base/der.js';
import { decodeCopiedBase64, decodePem, pemContents } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import type { Reason } from '../reasons/reason.js';
import { unlessMalformed } from '../token/tst-info.js';
import { countItems, joinData, NO_DATA, readValidationData, type ValidationData } from './validation-data.js';

/** Of one file that the reader has not named. An item takes kilobytes once it is read, however short it is. */
export const MAX_ITEMS = 1_000;

/** Of all such files in one ZIP file, which a few kilobytes can unpack to. */
export const MAX_OF_ZIP = { items: 5_000, bytes: 10_000_000 } as const;

const CONSTRUCTED = 0x20;
const SEGMENTED_OCTETS = Tag.octetString | CONSTRUCTED;
/** Its signature alone is longer. Most elements of a token are shorter, and need no search. */
const MIN_ITEM_BYTES = 64;
const SPACE = 0x20;

/** The first tags of a certificate, a CRL or a basic OCSP response, and those of a whole OCSP response. */
const shapes = [
  [Tag.sequence, Tag.sequence, Tag.bitString],
  [Tag.enumerated, context(0, true)],
];

const mayHoldItems = ({ tag, content }: BerElement): boolean =>
  (tag & CONSTRUCTED) !== 0 && tag !== SEGMENTED_OCTETS && content.length >= MIN_ITEM_BYTES;

/** @throws DerError */
function isItem({ tag, content }: BerElement): boolean {
  const tags: number[] = [];
  for (let at = 0; tag === Tag.sequence && at < content.length && tags.length < 3;) {
    const child = berElementAt(content, at);
    tags.push(child.tag);
    at = child.end;
  }
  return shapes.some((shape) => shape.every((expected, i) => tags[i] === expected));
}

/**
 * The items anywhere in a CMS structure, up to any damage. CMS, CAdES and Adobe have a dozen places for them between them. An item counts by
 * its own signature and never by its place, so this searches by shape. Octet strings, such as a signed document, are not entered.
 * @param most the search ends after so many items
 */
export function itemsInCms(bytes: Uint8Array, most = MAX_ITEMS): readonly Uint8Array[] {
  const items: Uint8Array[] = [];
  const search = (elements: Uint8Array, depth: number): void => {
    for (let at = 0; at < elements.length && items.length < most;) {
      const element = berElementAt(elements, at);
      if (mayHoldItems(element)) {
        if (isItem(element)) items.push(elements.subarray(at, element.end));
        else if (depth < MAX_BER_DEPTH) search(element.content, depth + 1);
      }
      at = element.end;
    }
  };
  unlessMalformed(() => search(bytes.subarray(0, berElementAt(bytes, 0).end), 0));
  return items;
}

export interface ValidationFile {
  /** What can be read. */
  readonly data: ValidationData;
  /** Why that is not the whole file, so that a revocation may be missing; null if it is. */
  readonly fault: Reason | null;
  /** How many blocks or items were tried. */
  readonly count: number;
}

/** The labels of the PEM blocks that hold such items. Other blocks, such as private keys, are passed over. */
const ITEM_LABELS = '(TRUSTED |X509 )?CERTIFICATE|(X509 )?CRL|PKCS7|CMS|OCSP RESPONSE';
const ITEM_LABEL = new RegExp(`^(${ITEM_LABELS})$`);
const ITEM_BEGIN = new RegExp(`-----BEGIN (${ITEM_LABELS})-----`);
/** A `#` before it on its line switches a block off. */
const BEGIN_OR_COMMENT = /-----BEGIN|#.*/g;
/** What a text shows if DER or UTF-16 was appended to UTF-8, or the dashes of UTF-8 to UTF-16. */
// oxlint-disable-next-line no-control-regex -- control characters are what it looks for
const OTHER_ENCODING = /[\0-\x08]|\u2d2d/;

export const isBinary = (file: Uint8Array): boolean => file[0] === Tag.sequence && (file[1] ?? 0) >= 0x80;

/** The DER of each block or element of a file. A damaged part is empty, and nothing follows it. */
function splitFile(file: Uint8Array, most: number): readonly Uint8Array[] | 'tooMany' {
  if (isBinary(file)) return splitDer(file, most);
  const text = textOf(file);
  if (!text.includes('-----BEGIN')) {
    const der = decodeCopiedBase64(text);
    return der !== null && isBinary(der) ? splitDer(der, most) : [];
  }
  if (!ITEM_BEGIN.test(text)) return [];
  let begun = 0;
  for (const [found] of text.matchAll(BEGIN_OR_COMMENT))
    if (!found.startsWith('#') && ++begun > most) return 'tooMany';
  const blocks = decodePem(text);
  const parts = blocks.filter(({ label }) => ITEM_LABEL.test(label)).map(({ der }) => der);
  const isWhole = blocks.length === begun && !OTHER_ENCODING.test(text);
  return isWhole ? parts : [...parts, new Uint8Array(0)];
}

function splitDer(bytes: Uint8Array, most: number): readonly Uint8Array[] | 'tooMany' {
  const parts: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) {
    // Transfers add line ends, and some servers pad with zeros.
    if ((bytes[at] ?? 0) <= SPACE) {
      at++;
      continue;
    }
    const end = unlessMalformed(() => berElementAt(bytes, at).end);
    if (end === null) return [...parts, new Uint8Array(0)];
    if (parts.push(bytes.subarray(at, end)) > most) return 'tooMany';
    at = end;
  }
  return parts;
}

export const tooMuch: ValidationFile = {
  data: NO_DATA,
  fault: { code: 'TOO_MUCH_VALIDATION_DATA' },
  count: 0,
};

/**
 * Reads a file as CAs publish them and as people join them: any number of items or PKCS #7 bundles, in DER,
 * Base64 or PEM. Never throws.
 * @param most nothing is read of a file with more items
 */
export function examineValidationFile(file: Uint8Array, most = Infinity): ValidationFile {
  const parts = splitFile(file, most);
  if (parts === 'tooMany') return tooMuch;
  const items: Uint8Array[] = [];
  let hasEmptyPart = false;
  for (const part of parts) {
    const found = itemsInCms(part, most + 1 - items.length);
    hasEmptyPart ||= found.length === 0;
    for (const item of found) items.push(item);
    if (items.length > most) return tooMuch;
  }
  const read = readValidationData(items);
  const data = joinData(read);
  const count = Math.max(parts.length, items.length);
  if (count === 0) return { data, count, fault: { code: 'NO_VALIDATION_DATA' } };
  const isWhole = !hasEmptyPart && countItems(read) === items.length;
  return {
    data,
    count,
    fault: isWhole ? null : { code: 'VALIDATION_FILE_DAMAGED', count: countItems(read) },
  };
}

/** What `examineValidationFile` can read, for a caller that notices by itself if something is missing. */
export const readValidationFile = (file: Uint8Array, most = Infinity): ValidationData =>
  examineValidationFile(file, most).data;

/** The CRLs that a PEM file has beside its certificates. */
export const crlsBeside = (file: Uint8Array): readonly Uint8Array[] => pemContents(textOf(file), 'X509 CRL');
