/**
 * The format of a list file: `tokenList` records of one device with their proofs, either the records that hold one token or all records of one hour. The
 * lists have a file of their own, because older verifiers would refuse a bracket with a `tokenList` record. ./recording.ts judges the lists.
 */

import { equalBytes } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { encode } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { HOUR, NS_PER_S, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { toBundleRefusal, type BundleRefusal, type BundleTrust } from '../certificate/bundle.js';
import { recordOf } from '../log/audit-records.js';
import { HASH_BYTES } from '../log/merkle.js';
import { MAX_NOTE_BYTES } from '../log/note.js';
import { isProven, provenLeafBody, readProvenLeaf, verifyLeaves, type ProvenLeaf } from '../log/receipt.js';
import { readSteps, stepBody } from '../members/membership-chain.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import { includesHash, MAX_LIST_DELAY, tokenListIn, type TokenListRecord } from '../token-lists.js';
import type { LogExcerpt } from './bracket.js';
import { signedAtOf, type EvidenceRefusal } from './evidence.js';

/** An hour of about 500 tokens a second. */
export const MAX_TOKEN_LISTS_BYTES = 1 << 26;

export interface TokenListsFile extends Omit<LogExcerpt, 'receipts'> {
  readonly device: string;
  /** The hash of a token, or the hour, for which the maker of the file searched the whole log. Nothing proves that, so it gives no No. */
  readonly token?: Uint8Array | undefined;
  readonly hour?: number | undefined;
}

export const encodeTokenListsFile = (file: TokenListsFile): Uint8Array =>
  encode({
    v: 1,
    type: 'tokenLists',
    device: file.device,
    token: file.token,
    hour: file.hour,
    checkpoint: file.checkpoint,
    members: file.members?.map(stepBody),
    records: file.records.map(provenLeafBody),
  });

/** Does not verify it. @throws CborError */
export const decodeTokenListsFile = (bytes: Uint8Array): TokenListsFile =>
  decodeFile(
    bytes,
    'tokenLists',
    (reader) => {
      reader.version(1);
      reader.oneOf('type', ['tokenLists']);
      return {
        device: reader.text('device', { min: 1, max: 64 }),
        token: reader.optionalBytes('token', { length: HASH_BYTES }),
        hour: reader.has('hour') ? reader.uint('hour') : undefined,
        checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
        members: reader.has('members') ? readSteps(reader, 'members') : undefined,
        records: reader.array('records', readProvenLeaf),
      };
    },
    { maxBytes: MAX_TOKEN_LISTS_BYTES, maxDepth: 6 },
  );

export interface VerifiedTokenLists extends TokenListsFile {
  readonly ok: true;
  readonly lists: readonly (TokenListRecord & { readonly proof: ProvenLeaf })[];
  /** When its checkpoint was cosigned. */
  readonly signedAt: TaiNs;
  /** The number of recoveries before its checkpoint. */
  readonly recoveries: number;
}

export function verifyTokenLists(
  file: TokenListsFile,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): VerifiedTokenLists | BundleRefusal | EvidenceRefusal {
  const { checkpoint, members, records } = file;
  const proven = verifyLeaves({ checkpoint, ...(members && { members }) }, records, { ...trust, verifier });
  if (!proven.ok) return toBundleRefusal(proven.reasons, proven.detail);
  return readProvenLists(file, signedAtOf(proven.lines), proven.recoveries.length);
}

/** A run sees a new checkpoint only when it catches up with the log, or reads another proof file. */
const MAX_CHECKPOINTS = 8;

/** Makes a `verifyTokenLists` for many files. It verifies each checkpoint once, and the proofs in every file. */
export function tokenListsVerifier(
  trust: BundleTrust,
  verifier: SignatureVerifier,
): (file: TokenListsFile) => ReturnType<typeof verifyTokenLists> {
  const verifyCheckpointOf = remembering(
    ({ checkpoint, members }: TokenListsFile) =>
      verifyLeaves({ checkpoint, ...(members && { members }) }, [], { ...trust, verifier }),
    ({ checkpoint, members }) => contentKey(encode([checkpoint, members?.map(stepBody) ?? null])),
    MAX_CHECKPOINTS,
  );
  return (file) => {
    const signed = verifyCheckpointOf(file);
    if (signed.ok && file.records.every((record) => isProven(record, signed.checkpoint)))
      return readProvenLists(file, signedAtOf(signed.lines), signed.recoveries.length);
    // The full verification names everything that is wrong.
    return verifyTokenLists(file, trust, verifier);
  };
}

/** The last step of `verifyTokenLists`, for a caller that has verified the file's checkpoint and proofs itself. */
export function readProvenLists(
  file: TokenListsFile,
  signedAt: TaiNs,
  recoveries = 0,
): VerifiedTokenLists | EvidenceRefusal {
  const lists = file.records.flatMap((proof) => {
    const list = tokenListIn(recordOf(proof.leaf, 'tokenList'));
    return list?.device === file.device ? { ...list, proof } : [];
  });
  if (lists.length === file.records.length) return { ...file, ok: true, lists, signedAt, recoveries };
  const message = 'the list file holds a record that is not a token list of its device';
  return { ok: false, codes: ['OTHER_RECORDS'], message };
}

/** Whether the file is meant to hold every list of its device in which this token is. */
export const isSearchFor = (file: TokenListsFile, token: TimeStampToken): boolean =>
  file.hour === hourOf(token) || (file.token !== undefined && equalBytes(file.token, tokenHash(token)));

export function filesHolding(
  files: readonly VerifiedTokenLists[],
  token: TimeStampToken,
): readonly VerifiedTokenLists[] {
  const hash = tokenHash(token);
  return files.filter(({ lists }) => lists.some((list) => includesHash(list, hash)));
}

// ---- hourly files --------------------------------------------------------------------------------------------------

const HOUR_S = 3_600;
/** Covers leap seconds that the publishing program does not know. */
const MARGIN = 5n * NS_PER_S;

/** The hour of UTC in which `genTime` lies, counted from 1970. */
export const hourOf = ({ seconds }: TimeStampToken): number => Math.floor(seconds / HOUR_S);

export const listFileName = (device: string, hour: number): string =>
  `${device}.${posixLabel(hour * HOUR_S).slice(0, 13)}.tokens`;

/** The file of an hour holds each list with tokens of this period. */
export const periodOfHour = (hour: number): TaiInterval => ({
  earliest: taiNs(taiFromPosixNs(BigInt(hour) * HOUR, builtinLeapTable) - MARGIN),
  latest: taiNs(taiFromPosixNs(BigInt(hour + 1) * HOUR, builtinLeapTable) + MARGIN),
});

/**
 * Whether the file of the hour is due: two days have passed, and no later list can count for one of its tokens.
 * @param windowStart of a list that is recorded `now`
 */
export function isHourSettled(hour: number, now: bigint, windowStart: bigint): boolean {
  const { latest } = periodOfHour(hour);
  return latest + MAX_LIST_DELAY < now && latest < windowStart;
}
