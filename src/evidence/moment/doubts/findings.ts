/** Evaluates doubts files for a certificate or a moment, and checks that those files are recent enough. */

import type { SignatureVerifier } from '#base/crypto.js';
import { DAY, type TaiNs } from '#base/time/types.js';
import type { BundleTrust } from '../../certificate/bundle.js';
import type { TimeAuditStatement } from '../../certificate/statement.js';
import type { Closing } from '../../doubts/closing.js';
import { isSameDoubt } from '../../doubts/known-doubts.js';
import {
  doubtsAbout,
  isAboutKey,
  liftedDoubtsAbout,
  type Doubt,
  type DoubtQuery,
} from '../../doubts/doubt.js';
import { verifyDoubts, type DoubtsRefusal, type VerifiedDoubts } from '../../doubts/file.js';
import { mergeDoubts, type Contradiction, type MergedDoubts } from '../../doubts/histories.js';

/** With a list of doubts that is older at the reader's present time, a yes is only provisional, unless the list is final. */
export const MAX_DOUBTS_AGE = 7n * DAY;

/** What a doubts file says about a certificate or a moment, and whether the file is recent enough to say it. */
export interface Findings {
  readonly state:
    /** The file lists every doubt that was known at a time after the moment. */
    | 'current'
    /** No doubts file was given. */
    | 'missing'
    /** The file is older than the moment, or than a compromise or recovery that the evidence shows. */
    | 'outdated'
    /** The cluster has not yet entered its doubts from before state machine version 7, or not yet reviewed a recovery. */
    | 'unknown';
  /** The date of the file; null without one. */
  readonly asOf: TaiNs | null;
  /** The doubts that apply, whatever `state` is. Proposed doubts come last. */
  readonly inForce: readonly Doubt[];
  /** Those of `inForce` that the caller read from the log, and that no doubts file proves. */
  readonly unproven: readonly Doubt[];
  /** Doubts that applied until people withdrew them or corrected their period. */
  readonly lifted: readonly Doubt[];
  /** Present if the key that signed the token was reported stolen. */
  readonly isSignerStolen?: true;
  /** Present if the state is `unknown` because of a recovery. */
  readonly awaitsReview?: true;
  /** Present if all doubts that apply are only proposed, so that people have yet to decide. */
  readonly awaitsDecision?: true;
  /** Present if the state is `outdated` only because the file is more than seven days old. */
  readonly isStale?: true;
  /** Present if the evidence shows that the TAA has closed. */
  readonly closed?: Closing;
  /** Present if the TAA has closed, and no record shows the age of the token: nobody can report the theft of its key any more. */
  readonly isTheftUnreportable?: true;
  /** Present if two of the doubts files contradict each other. The doubts of both then count. */
  readonly contradiction?: Contradiction;
}

export interface OtherDeviceRefusal {
  readonly ok: false;
  readonly codes: readonly 'DOUBTS_OF_ANOTHER_DEVICE'[];
  readonly message: string;
}

/**
 * Verifies all files and returns the newest, because doubts can be withdrawn as well as added. A recovery or a rewritten log can lose a
 * doubt that nobody withdrew, so such doubts of the other files are merged in. Null if no file is given.
 */
export function newestDoubts(
  files: readonly Uint8Array[],
  device: string,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): MergedDoubts | DoubtsRefusal | OtherDeviceRefusal | null {
  const verified: VerifiedDoubts[] = [];
  for (const file of files) {
    const doubts = verifyDoubts(file, trust, verifier);
    if (!doubts.ok) return { ...doubts, message: `the doubts file does not verify: ${doubts.message}` };
    if (doubts.device !== device) {
      const message = `the doubts file is of device ${doubts.device}, but the evidence is of ${device}`;
      return { ok: false, codes: ['DOUBTS_OF_ANOTHER_DEVICE'], message };
    }
    verified.push(doubts);
  }
  return mergeDoubts(verified);
}

/** What a doubts file must be newer than. */
export interface FreshnessBound {
  readonly time: TaiNs;
  /** The number of recoveries that the evidence shows. */
  readonly recoveries: number;
  /** The leaf of the newest compromise that the evidence shows; -1 without one. */
  readonly leaf: number;
}

export interface DoubtSources {
  readonly file: MergedDoubts | null;
  /** Doubts read from the log of a cluster that has no complete doubts file. They can only make an answer worse. */
  readonly inLog: readonly Doubt[];
  /** The reader's present time; the file must be at most `MAX_DOUBTS_AGE` older. Absent for the answer of a running cluster. */
  readonly now?: TaiNs | undefined;
  /** The closing that the files of other devices show. */
  readonly closed?: Closing | null;
  /** The most recoveries that any other file shows. */
  readonly recoveries?: number;
  /** A contradiction among the files of another device of the group. */
  readonly contradiction?: Contradiction | undefined;
}

const onlyInLog = ({ file, inLog }: DoubtSources): readonly Doubt[] =>
  inLog.filter((doubt) => !file?.doubts.some((one) => isSameDoubt(one, doubt)));

export const knownDoubts = (sources: DoubtSources): readonly Doubt[] => [
  ...(sources.file?.doubts ?? []),
  ...onlyInLog(sources),
];

const proposedLast = (doubts: readonly Doubt[]): readonly Doubt[] =>
  doubts.toSorted((a, b) => Number(a.proposed === true) - Number(b.proposed === true));

export function findingsOf(sources: DoubtSources, query: DoubtQuery, bound: FreshnessBound): Findings {
  const { file, now } = sources;
  const proven = file?.doubts ?? [];
  const unproven = doubtsAbout(onlyInLog(sources), query);
  const inForce = proposedLast([...doubtsAbout(proven, query), ...unproven]);
  const { tokenKey } = query;
  const closed = file?.closed ?? sources.closed;
  const contradiction = file?.contradiction ?? sources.contradiction;
  return {
    ...(file === null ? { state: 'missing' } : stateOf(file, bound, now)),
    asOf: file?.asOf ?? null,
    inForce,
    unproven,
    lifted: liftedDoubtsAbout(proven, query),
    ...(tokenKey && inForce.some((doubt) => isAboutKey(doubt, tokenKey)) && { isSignerStolen: true }),
    ...(file?.awaitsReview && { awaitsReview: true }),
    ...(inForce[0]?.proposed && { awaitsDecision: true }),
    ...(contradiction && { contradiction }),
    ...(closed && { closed }),
    ...(closed && tokenKey && tokenKey.length > 0 && { isTheftUnreportable: true }),
  };
}

function stateOf(
  { complete, asOf, leaf, recoveries, closed }: VerifiedDoubts,
  bound: FreshnessBound,
  now: TaiNs = asOf,
): Pick<Findings, 'state' | 'isStale'> {
  if (!complete) return { state: 'unknown' };
  const further = recoveries.length - bound.recoveries;
  if (asOf < bound.time || further < 0 || (further === 0 && leaf < bound.leaf)) return { state: 'outdated' };
  return closed === undefined && now - asOf > MAX_DOUBTS_AGE
    ? { state: 'outdated', isStale: true }
    : { state: 'current' };
}

export const certificateOf = ({
  auditor,
  measuredAt,
  tokenAudit,
}: TimeAuditStatement): DoubtQuery['certificates'][number] => ({
  node: auditor.node,
  measured: measuredAt,
  byToken: tokenAudit !== undefined,
  unitKey: tokenAudit?.unit,
});

/** @param recoveries the number of recoveries that the certificate's receipt shows */
export const findingsOfCertificate = (
  sources: DoubtSources,
  statement: TimeAuditStatement,
  recoveries: number,
): Findings =>
  findingsOf(
    sources,
    { device: statement.audited.device, certificates: [certificateOf(statement)] },
    { time: statement.measuredAt.latest, recoveries, leaf: -1 },
  );
