/** Finds certificates, CRLs and OCSP responses in the files and structures that hold them. */

import { berElementAt, MAX_BER_DEPTH, type BerElement } from '#base/ber.js';
import { context, Tag } from '#base/der.js';
import { decodePem, pemContents, withoutArmour } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import { unlessMalformed } from '../token/tst-info.js';
import { readValidationData, type ValidationData } from './validation-data.js';

const CONSTRUCTED = 0x20;
const SEGMENTED_OCTETS = Tag.octetString | CONSTRUCTED;
/** Its signature alone is longer. Most elements of a token are shorter, and need no search. */
const MIN_ITEM_BYTES = 64;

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
 */
export function itemsInCms(bytes: Uint8Array): readonly Uint8Array[] {
  const items: Uint8Array[] = [];
  const search = (elements: Uint8Array, depth: number): void => {
    for (let at = 0; at < elements.length;) {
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

/** Reads a file as CAs publish them: one item or a PKCS #7 bundle, in DER or Base64, or any number of them in PEM. Never throws. */
export function readValidationFile(file: Uint8Array): ValidationData {
  const isBinary = file[0] === Tag.sequence && (file[1] ?? 0) >= 0x80;
  const blocks = isBinary ? [] : decodePem(textOf(file)).map(({ der }) => der);
  if (blocks.length > 0) return readValidationData(blocks.flatMap(itemsInCms));
  const isSwitchedOff = !isBinary && textOf(file).includes('-----BEGIN');
  return readValidationData(isSwitchedOff ? [] : itemsInCms(isBinary ? file : withoutArmour(file)));
}

/** The CRLs that a PEM file has beside its certificates. */
export const crlsBeside = (file: Uint8Array): readonly Uint8Array[] => pemContents(textOf(file), 'X509 CRL');
