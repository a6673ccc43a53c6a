/** Recognises a file's kind, such as genesis or token, without verifying it. A file that only contains evidence among other data is not evidence. */

import { latin1Of } from '#base/bytes.js';
import { exceedsBudget } from '#base/cbor/budget.js';
import { pemContents, withoutArmour } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import {
  evidenceKinds,
  isSignedData,
  looksLikeCborMap,
  looksLikeToken,
  recogniseEvidence,
  type EvidenceKind,
} from '#evidence/file-kinds.js';
import { decodeSignedGenesis, GenesisError } from '#evidence/genesis.js';
import { readAnchorsFile } from '#evidence/moment/anchors.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { crlsBeside } from '#evidence/validity/containers.js';
import { exceedsHexLimit } from '../documents/limits.js';

export type FileKind = EvidenceKind | 'genesis' | 'anchors' | 'roots' | 'certificate' | 'token' | 'unknown';

export interface Recognised {
  readonly kind: FileKind;
  /** Of evidence in PEM or Base64, the decoded bytes. */
  readonly bytes: Uint8Array;
}

/** Nobody copies more as text, and a text takes twice its length in memory. */
const MAX_TEXT_BYTES = 10_000_000;
const ONE_PEM_BLOCK = /^-----BEGIN [A-Z\d #]+-----[\w+/=\s]+-----END [A-Z\d #]+-----$/;

/**
 * The bytes of a file that is PEM or Base64, and any other file as it is.
 * @param isMeantAsEvidence by its name, or by the reader's word. Only then may text surround the block, because a forger can put a block
 *   into a comment of any document
 */
export function unarmoured(file: Uint8Array, isMeantAsEvidence: boolean): Uint8Array {
  if (looksLikeCborMap(file) || file.length > MAX_TEXT_BYTES) return file;
  const text = textOf(file).trim();
  const isWhole = !text.includes('-----BEGIN') || ONE_PEM_BLOCK.test(text);
  return isWhole || isMeantAsEvidence ? withoutArmour(file) : file;
}

/** Whether a file that begins like this may be evidence or a genesis, in any form. */
export function mayBeEvidence(head: Uint8Array): boolean {
  if (looksLikeCborMap(head)) return true;
  const text = textOf(head).trimStart();
  return (
    text.startsWith('-----BEGIN') ||
    looksLikeCborMap(withoutArmour(new TextEncoder().encode(text.slice(0, 4))))
  );
}

/** For a file among the documents. It tries no other kind, because a text of many PEM blocks takes long to decode. */
export function recogniseEvidenceOrGenesis(file: Uint8Array): Recognised | null {
  if (isGenesis(file)) return { kind: 'genesis', bytes: file };
  const bytes = unarmoured(file, false);
  const kind = recogniseEvidence(bytes);
  return kind === null ? null : { kind, bytes };
}

export function recognise(file: Uint8Array, isMeantAsEvidence = false): Recognised {
  if (isGenesis(file)) return { kind: 'genesis', bytes: file };
  const isPdf = latin1Of(file.subarray(0, 5)) === '%PDF-';
  const bytes = isPdf ? file : unarmoured(file, isMeantAsEvidence);
  const kind = recogniseEvidence(bytes);
  if (kind !== null) return { kind, bytes };
  if (readAnchorsFile(bytes) !== null) return { kind: 'anchors', bytes };
  if (looksLikeCborMap(bytes) || bytes.length > MAX_TEXT_BYTES) return { kind: 'unknown', bytes };
  if (!isPdf && certificatesIn(file).length > 0) return { kind: 'roots', bytes: file };
  if (!exceedsHexLimit(file) && looksLikeToken(file)) return { kind: 'token', bytes: file };
  return { kind: isSignedData(bytes) ? 'certificate' : 'unknown', bytes };
}

/**
 * For a file that can only support an answer, because it is named like evidence or was merely found. A certificate, a token or a genesis in
 * it would change the question, so such contents are of no known kind, and the file is set aside.
 */
export function recogniseSupporting(file: Uint8Array): Recognised {
  const found = recognise(file, true);
  return evidenceKinds.some((kind) => kind === found.kind) ? found : { ...found, kind: 'unknown' };
}

/** The X.509 certificates of a PEM file, or the one of a DER file. */
function certificatesIn(file: Uint8Array): readonly Uint8Array[] {
  const blocks = pemContents(textOf(file), 'CERTIFICATE');
  const all = blocks.length > 0 ? blocks : [file];
  return all.filter((der) => readUnitCertificate(der) !== null);
}

/** What a file of roots for outside dates gives: its certificates, and the CRLs beside them. */
export const rootsIn = (file: Uint8Array): readonly Uint8Array[] => [
  ...certificatesIn(file),
  ...crlsBeside(file),
];

function isGenesis(bytes: Uint8Array): boolean {
  try {
    // The decoder of a genesis is sealed, and so has no budget of its own.
    return (
      looksLikeCborMap(bytes) && !exceedsBudget(bytes) && !exceedsBudget(decodeSignedGenesis(bytes).document)
    );
  } catch (error) {
    if (error instanceof GenesisError) return false;
    throw error;
  }
}
