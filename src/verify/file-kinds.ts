/** Which kind of evidence a file is. That says nothing about whether it holds. */

import { equalBytes } from '../base/bytes.js';
import { orNull } from '../base/cbor-reader.js';
import { oid, Tag } from '../base/der.js';
import { oids } from '../base/oids.js';
import { decodeBracket } from './bracket.js';

/** Identifier and length of the outer sequence take no more. */
const MAX_HEAD = 8;

/** By the first bytes, so that a damaged time-audit certificate is refused as one, but an X.509 certificate as a wrong file. */
export function isSignedData(bytes: Uint8Array): boolean {
  const type = oid(oids.signedData);
  const starts = Array.from({ length: MAX_HEAD + 1 }, (_, at) => bytes.subarray(at, at + type.length));
  return bytes[0] === Tag.sequence && starts.some((start) => equalBytes(start, type));
}

/** Whether the file is a bracket, which answers for a moment and holds no single certificate. */
export const isBracket = (bytes: Uint8Array): boolean => orNull(() => decodeBracket(bytes)) !== null;
