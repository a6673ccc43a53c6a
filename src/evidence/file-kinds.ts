/** Recognises which kind of evidence a file holds, without verifying it. */

import { equalBytes } from '#base/bytes.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import { exceedsBudget } from '#base/cbor/budget.js';
import { MAJOR_MAP } from '#base/cbor/value.js';
import { orNull } from '#base/cbor-reader.js';
import { oid, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { decodeReceipt } from './log/receipt.js';
import { decodeBracket } from './moment/bracket.js';
import { decodeSupplement } from './moment/supplement.js';
import { openEnvelope } from './token/envelope.js';
import { tokenFaults, type TokenFault } from './token/faults.js';

/** Maximum bytes of the tag and length of the outer sequence. */
const MAX_HEAD = 8;

/**
 * Looks only at the first bytes, so that a damaged time-audit certificate is reported as damaged, and an X.509 certificate as the wrong
 * file.
 */
export function isSignedData(bytes: Uint8Array): boolean {
  const type = oid(oids.signedData);
  const starts = Array.from({ length: MAX_HEAD + 1 }, (_, at) => bytes.subarray(at, at + type.length));
  return bytes[0] === Tag.sequence && starts.some((start) => equalBytes(start, type));
}

/** Whether the file is a bracket, which answers for a moment and holds no single certificate. */
export const isBracket = (bytes: Uint8Array): boolean => orNull(() => decodeBracket(bytes)) !== null;

export const isSupplement = (bytes: Uint8Array): boolean => orNull(() => decodeSupplement(bytes)) !== null;

/** Every file of evidence is a map whose first key is `v`. Three bytes tell that, so a large document need not be read. */
export const looksLikeCborMap = ([first = 0, second, third]: Uint8Array): boolean =>
  first >>> 5 === MAJOR_MAP && second === 0x61 && third === 0x76;

const kindsByType = { coverage: 'evidence', proof: 'proof', tokenLists: 'lists', doubts: 'doubts' } as const;

const typePicker = new CborKeyPicker(['type']);

/** The kind of a file that states its type, and holds no single audits at its top; null for any other. */
export function kindOfEvidence(bytes: Uint8Array): 'evidence' | 'proof' | 'lists' | 'doubts' | null {
  // The picker decodes whatever stands in the place of the type.
  if (exceedsBudget(bytes)) return null;
  const type = orNull(() => typePicker.pick(bytes).get('type'));
  return Object.entries(kindsByType).find(([name]) => name === type)?.[1] ?? null;
}

/** The kinds of files that an evidence pool takes. */
export const evidenceKinds = [
  'proof',
  'evidence',
  'lists',
  'doubts',
  'bracket',
  'supplement',
  'receipt',
] as const;
export type EvidenceKind = (typeof evidenceKinds)[number];

export function recogniseEvidence(bytes: Uint8Array): EvidenceKind | null {
  const kind = kindOfEvidence(bytes);
  if (kind !== null) return kind;
  if (isBracket(bytes)) return 'bracket';
  if (isSupplement(bytes)) return 'supplement';
  return orNull(() => decodeReceipt(bytes)) === null ? null : 'receipt';
}

const notMeantAsToken: readonly TokenFault[] = [
  tokenFaults.unknown,
  tokenFaults.empty,
  tokenFaults.tooLarge,
  tokenFaults.certificate,
  tokenFaults.statement,
];

/** Whether somebody may have meant the file as a time-stamp token: also a damaged one, a PDF, a signature, a request or a rejection. */
export function looksLikeToken(bytes: Uint8Array): boolean {
  const opened = openEnvelope(bytes);
  return !('fault' in opened && notMeantAsToken.includes(opened));
}
