/**
 * Takes the doubts files out of evidence files and proof files. A TSA publishes the former and hands out the latter, so these are the
 * current doubts that the holder of an old certificate or bracket can get. A token's own proof file also has later records than an early
 * bracket. Nothing is verified here: each file proves itself.
 */

import { hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { decodeEvidenceFile } from '../coverage/file.js';
import { kindOfEvidence } from '../file-kinds.js';
import { openMomentFile } from '../moment/files.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import { decodeProofFile } from './file.js';

/** Whether the file is an evidence file or a proof file. */
export function carriesDoubts(file: Uint8Array): boolean {
  const kind = kindOfEvidence(file);
  return kind === 'evidence' || kind === 'proof';
}

/** The doubts files of these devices in an evidence file or a proof file. */
export const carriedDoubts = (file: Uint8Array, devices: readonly string[]): readonly Uint8Array[] =>
  allDoubtsIn(file).filter((doubts) => devices.includes(openMomentFile(doubts).device ?? ''));

/**
 * Replaces each evidence file and proof file by its doubts files of these devices. A file without any gives one of another device, or
 * itself if it has none at all, so that the reader is told about the wrong file.
 */
export const withCarriedDoubts = (
  files: readonly Uint8Array[],
  devices: readonly string[],
): readonly Uint8Array[] =>
  files.flatMap((file) => {
    if (!carriesDoubts(file)) return [file];
    const own = carriedDoubts(file, devices);
    return own.length > 0 ? own : [allDoubtsIn(file)[0] ?? file];
  });

/** The brackets, supplements and list files that the proof files among these hold for the token. */
export function carriedRecords(files: readonly Uint8Array[], token: TimeStampToken): readonly Uint8Array[] {
  const parts = files
    .filter((file) => kindOfEvidence(file) === 'proof')
    .flatMap((proof) => orNull(() => decodeProofFile(proof))?.stamps.get(hexOf(tokenHash(token))) ?? []);
  return parts.filter((part) => {
    const { excerpt, lists } = openMomentFile(part);
    return excerpt !== null || lists !== undefined;
  });
}

function allDoubtsIn(file: Uint8Array): readonly Uint8Array[] {
  const parts = kindOfEvidence(file) === 'proof' ? (orNull(() => decodeProofFile(file).files) ?? []) : [file];
  return parts.flatMap(doubtsInPart);
}

function doubtsInPart(part: Uint8Array): readonly Uint8Array[] {
  if (kindOfEvidence(part) === 'evidence') return orNull(() => decodeEvidenceFile(part).doubts) ?? [];
  const { doubts } = openMomentFile(part);
  return doubts === null ? [] : [doubts];
}
