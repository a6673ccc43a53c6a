/**
 * Converts BER to DER without a schema. RFC 4998 hashes time-stamps and chains in DER, whichever encoding a service or a file has, so only
 * hashes of the DER form agree with those of other verifiers.
 */

import { berElementAt, MAX_BER_DEPTH } from '#base/ber.js';
import { concat } from '#base/bytes.js';
import { DerError, DerReader, encode, Tag } from '#base/der.js';

const CONSTRUCTED = 0x20;

/** Binary ascending order, in which DER sorts the members of a set and RFC 4998 sorts hashes. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, i) => byte !== b[i]);
  return at === -1 ? a.length - b.length : (a[at] ?? 0) - (b[at] ?? -1);
}

/** @param bytes exactly one element @throws DerError */
export function toDer(bytes: Uint8Array): Uint8Array {
  const [element, ...others] = convertAll(bytes, 0);
  if (element === undefined || others.length > 0) throw new DerError('it is not exactly one element');
  return element;
}

function convertAll(bytes: Uint8Array, depth: number): Uint8Array[] {
  if (depth > MAX_BER_DEPTH) throw new DerError(`elements are nested more than ${MAX_BER_DEPTH} deep`);
  const converted: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) {
    const { tag, content, end } = berElementAt(bytes, at);
    converted.push(
      (tag & CONSTRUCTED) === 0 ? encode(tag, content) : join(tag, convertAll(content, depth + 1)),
    );
    at = end;
  }
  return converted;
}

function join(tag: number, members: Uint8Array[]): Uint8Array {
  if (tag === (Tag.octetString | CONSTRUCTED))
    return encode(Tag.octetString, concat(members.map((segment) => new DerReader(segment).octets())));
  return encode(tag, concat(tag === Tag.set ? members.sort(compareBytes) : members));
}
