/**
 * The anchors file: outside time-stamps on checkpoints, each with proof that the checkpoint contains the certificates of some audits. The
 * anchors have a file of their own, because they exist only a day after the audits, and fit any receipt or bracket of those audits.
 *
 * A time-stamp counts only under roots that the verifier chose. Leaving a time-stamp out can only make an audit look younger, so the cluster
 * does not sign the file. The file changes no answer: it shows since when nobody, not even the TAA, could have rewritten the audits.
 */

import { equalBytes } from '#base/bytes.js';
import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { encode, type CborLimits } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, orNull, type CborReader } from '#base/cbor-reader.js';
import { tokenDigest } from '#base/crypto.js';
import { DAY_S } from '#base/time/types.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import { readCheckpoint, type Checkpoint } from '../log/checkpoint.js';
import { inclusionRoot, leafHash } from '../log/merkle.js';
import { MAX_NOTE_BYTES } from '../log/note.js';
import type { ProvenLeaf } from '../log/receipt.js';
import { readOutsideToken, verifyOutsideToken } from '../renewal/outside-token.js';
import type { MomentParts } from './index.js';

/** A rewritten log can be stamped again, but only with the date of the rewriting. */
export const ANCHOR_LATE_AFTER_S = 2 * DAY_S;
/** Far more than the clock of a working service is off. */
const EARLY_BEFORE_S = 3_600;

/** The most services of a policy, for each of the three audits of a bracket. */
export const MAX_ANCHORS_IN_FILE = 24;
const MAX_PROOFS = 3;
const MAX_PATH_HASHES = 64;
const MAX_TOKEN_BYTES = 1 << 16;
const LIMITS: CborLimits = { maxBytes: 1 << 22, maxDepth: 7 };

export interface StampedCheckpoint {
  /** The signed note. Its hash is the token's imprint. */
  readonly checkpoint: Uint8Array;
  readonly token: Uint8Array;
}

/** A checkpoint that an outside service has time-stamped, with proofs that certificates are in its tree. */
export interface ProvingAnchor extends StampedCheckpoint {
  /** The paths of `certificate` records in the checkpoint's tree. The receipts have the records themselves. */
  readonly proofs: readonly Omit<ProvenLeaf, 'leaf'>[];
}

export const encodeAnchorsFile = (anchors: readonly ProvingAnchor[]): Uint8Array =>
  encode({
    v: 1,
    type: 'anchors',
    anchors: anchors.map(({ checkpoint, token, proofs }) => ({
      checkpoint,
      token,
      proofs: proofs.map(({ index, path }) => ({ index, path })),
    })),
  });

/** Decodes an anchors file without verifying it; null for any other bytes. */
export const readAnchorsFile = (bytes: Uint8Array): readonly ProvingAnchor[] | null =>
  orNull(() =>
    decodeFile(
      bytes,
      'anchors',
      (reader) => {
        reader.version(1);
        reader.oneOf('type', ['anchors']);
        return reader.maps('anchors', readAnchor, MAX_ANCHORS_IN_FILE);
      },
      LIMITS,
    ),
  );

const readAnchor = (reader: CborReader): ProvingAnchor => ({
  checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
  token: reader.bytes('token', { max: MAX_TOKEN_BYTES }),
  proofs: reader.maps('proofs', readProof, MAX_PROOFS),
});

const readProof = (reader: CborReader): Omit<ProvenLeaf, 'leaf'> => ({
  index: reader.uint('index'),
  path: reader.array('path', (value, path) => asBytes(value, { length: 32 }, path), MAX_PATH_HASHES),
});

/** What a verified outside time-stamp says: this tree existed at this time. */
export interface AnchoredTree {
  readonly tree: Checkpoint;
  readonly time: PosixSeconds;
  /** The common name in the signer's certificate. It is the service's own text. */
  readonly signer: string;
}

/** @param roots DER certificates @returns what the token says, or a clause that says why it does not count; never throws */
export function verifyAnchor(anchor: StampedCheckpoint, roots: readonly Uint8Array[]): AnchoredTree | string {
  const token = readOutsideToken(anchor.token);
  const tree = readCheckpoint(anchor.checkpoint)?.checkpoint;
  if (typeof token === 'string') return token;
  if (tree === undefined || tree.size === 0) return 'it names no checkpoint';
  if (token.hash === null || !equalBytes(token.digest, tokenDigest(token.hash, anchor.checkpoint)))
    return 'its imprint is not that of its checkpoint';
  const issuer = verifyOutsideToken(token, roots);
  return 'cause' in issuer ? issuer.reason : { tree, time: token.seconds, signer: issuer.name };
}

/** The outside time-stamp that shows by when an audit, or the record of a token, existed. */
export interface AuditAnchor extends Pick<AnchoredTree, 'time' | 'signer'> {
  /** `late`: more than two days after the audit or the token. `early`: before it, so the clock of the service or of the TAA was wrong. */
  readonly timing: 'inTime' | 'late' | 'early';
}

/** The result of `judgeAnchors`: the outside time-stamp of each audit, and why others were refused. */
export interface JudgedAnchors {
  /** The audits on which the answer rests, oldest first, each with the earliest time-stamp that covers it. */
  readonly audits: readonly { readonly sequence: number; readonly anchor: AuditAnchor | null }[];
  /** For each time-stamp that does not count, a clause that says why. */
  readonly refused: readonly string[];
}

/**
 * Finds out from outside time-stamps since when the audits behind an answer have existed.
 * @param roots DER root certificates of the outside services that the caller trusts
 */
export function judgeAnchors(
  { inForce, before, after }: Pick<MomentParts, 'inForce' | 'before' | 'after'>,
  anchors: readonly ProvingAnchor[],
  roots: readonly Uint8Array[],
): JudgedAnchors {
  const audits = [...new Set([inForce, before, after])].filter((audit) => audit !== null);
  const refused: string[] = [];
  const earliest = new Map<VerifiedBundle, AnchoredTree>();
  for (const anchor of anchors) {
    const verified = verifyAnchor(anchor, roots);
    if (typeof verified === 'string') {
      refused.push(verified);
      continue;
    }
    for (const audit of audits) {
      const { index, leaf } = audit.receipt.issuance;
      const proof = anchor.proofs.find((each) => each.index === index);
      if (proof === undefined) continue;
      const root = inclusionRoot(index, verified.tree.size, leafHash(leaf), proof.path);
      if (root === null || !equalBytes(root, verified.tree.root))
        refused.push(
          `its tree does not hold audit ${audit.statement.sequence}: the file was altered, or the log was rewritten`,
        );
      else if (verified.time < (earliest.get(audit)?.time ?? Infinity)) earliest.set(audit, verified);
    }
  }
  return {
    audits: audits.map((audit) => {
      const found = earliest.get(audit);
      const { sequence, measuredAt } = audit.statement;
      const measured = posixSeconds(measuredAt.latest, measuredAt.taiMinusUtc);
      return { sequence, anchor: found ? anchorOf(measured, found) : null };
    }),
    refused,
  };
}

/** @param claimed the time that the audit or the token states */
export function anchorOf(claimed: PosixSeconds, { time, signer }: AnchoredTree): AuditAnchor {
  const delay = time - claimed;
  return {
    time,
    signer,
    timing: delay > ANCHOR_LATE_AFTER_S ? 'late' : delay < -EARLY_BEFORE_S ? 'early' : 'inTime',
  };
}
