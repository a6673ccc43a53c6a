/**
 * Answers, offline, what a court asks about one *moment*, usually the time in a time-stamp token: do audits
 * vouch for this TSA's clock at that time, and was the TSA allowed to issue? ./cases/read-cases.ts verifies the
 * given evidence files, and the rules that ./rules/index.ts lists decide the answer.
 *
 * The clock:
 * - One passed audit vouches for the clock during its lease.
 * - Two passed audits vouch for the time between them, if their records say the same about failures and
 *   restrictions. Such a pair is a *bracket*. A bracket needs no records of other devices, and inconclusive
 *   audits between the two do not break it. For example, passes at 10:00 and 10:02 vouch for 10:01:30, even
 *   if the audit at 10:01 was inconclusive.
 *
 * The permission to issue comes only from a lease. The permission stays provisional for as long as a stop
 * order could still be recorded late.
 *
 * A TSA that is audited by token has no lease. Only two passes that lie close together vouch for its clock,
 * and its yes is "by spot checks".
 *
 * What was found out later about keys, clocks and lost records comes from a *doubts file*.
 *
 * A moment is an interval: for a token, it is as wide as the token's accuracy. A yes must hold for the whole
 * interval, and so must a no.
 */

import { rememberingEach } from '#base/caches/remember.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { min } from '#base/time/arithmetic.js';
import type { TaiInterval, TaiNs } from '#base/time/types.js';
import { ageOf, overdueLast } from '../age/overdue.js';
import { decidingDeviceFirst, type Judged } from './rules/answer.js';
import type { OtherDeviceRefusal } from './doubts/findings.js';
import { utcMomentOf, type UtcMoment } from './question/leap-seconds.js';
import type { BundleRefusal, BundleTrust, VerifiedBundle } from '../certificate/bundle.js';
import type { Doubt } from '../doubts/doubt.js';
import type { DoubtsRefusal } from '../doubts/file.js';
import { explain, type Explanation } from '../explanation/index.js';
import { readToken, type TimeStampToken, type UnitCertificate } from '../time-stamp-token.js';
import { withProvenAccuracy, type AuditedOffset, type DisprovedAccuracy } from './accuracy.js';
import type { Basis } from './basis.js';
import type { ClockAnswer } from './clock.js';
import { judgeDevice } from './device.js';
import type { EvidenceRefusal, FailedAudit } from './evidence.js';
import type { MomentFile } from './files.js';
import { judgeGroup, type GroupMember } from './group.js';
import type { IssuingAnswer } from './issuing.js';
import type { VerifiedTokenLists } from './list-file.js';
import type { FromLog } from './cases/key-holder.js';
import { readMakerFacts, readOneCase, type MomentContext } from './cases/read-cases.js';
import { refuseToken, type MomentQueryRefusal } from './question/query-refusals.js';
import { isConfirmed, type RecordAnswer } from './recording.js';
import { makerRules } from './rules/index.js';
import type { Candidate } from './rules/makers.js';
import { applyRules } from './rules/rule.js';
import { settlementTime } from '../age/settlement.js';
import { sharedChecks } from './shared-checks.js';
import type { SignerAnswer } from './signer.js';

export { isDoubtsFile } from './files.js';
export type { FromLog } from './cases/key-holder.js';
export type { GroupMember } from './group.js';
export type { ClockAnswer } from './clock.js';
export type { IssuingAnswer } from './issuing.js';
export type { MomentQueryRefusal };
export type { SignerAnswer } from './signer.js';

/** The moment that the caller asks about. */
export type Asked =
  /** An interval in TAI. */
  | { readonly at: TaiInterval }
  /**
   * An interval that was converted from UTC with the leap seconds that this program knows. The audits may
   * know a newer leap second, and the interval is then corrected. `isLeapSecond` asks about a 23:59:60 that
   * this program does not know; the interval is then one second after 23:59:59.
   */
  | { readonly atUtc: TaiInterval; readonly isLeapSecond?: boolean }
  /** The moment at which this time-stamp token was made. */
  | { readonly token: Uint8Array };

/** What the audits say about a moment, before doubts are considered. */
export interface MomentParts {
  readonly moment: TaiInterval;
  readonly clock: ClockAnswer;
  readonly issuing: IssuingAnswer;
  /** Null if no token was given. */
  readonly signer: SignerAnswer | null;
  /** Null unless a token was given whose unit records its tokens. */
  readonly record: RecordAnswer | null;
  /** The verified audit before the moment. The answer rests on this audit and on `after`. */
  readonly before: VerifiedBundle | null;
  readonly after: VerifiedBundle | null;
  /**
   * The last audit that was certified before the moment. That is usually `before`. It is an earlier audit if
   * `before` was measured before the moment, but certified only after it.
   */
  readonly inForce: VerifiedBundle | null;
  readonly failure: FailedAudit | null;
}

/** The answer about a moment, with the audits and findings that it rests on. */
export interface JudgedMoment extends Judged, MomentParts {
  /**
   * A reason for doubt that the evidence itself shows, when no current doubts file says which period is
   * affected. The answer is then `notShown`.
   */
  readonly unexplained: 'deviceKey' | 'recovery' | null;
  /** The evidence is of a device that is not shown to have had the token's key, so its parts say nothing about the token. */
  readonly isOfOtherDevice?: true;
  /** Present if the answer would be no, but the evidence may lack a later release, pass or move of the key. */
  readonly mayBeForbidden?: true | undefined;
  /** Only with `mayBeForbidden`: the moment's own bracket with this date or a later one would show such a record. */
  readonly askAgainAt?: TaiNs | undefined;
  /** Only with `askAgainAt`: the evidence is new enough, but it was fetched for another moment. */
  readonly isOfAnotherMoment?: true | undefined;
  /** The time-stamping units of the device at that time, if a bracket is given. Their subjects name the TSA. */
  readonly units: readonly UnitCertificate[];
  /**
   * All devices that share the token's unit. The answer then holds for all of them, and its parts are those
   * of the device that decides the answer. Empty if the unit serves one device, or if a token list of
   * `device` holds the token.
   */
  readonly group: readonly GroupMember[];
  /** What ties a token to the audited clock, such as the gate; null unless the answer is `covered`. */
  readonly basis: Basis | null;
  /** The newest doubt in force about a wrong clock with this key. Present only if the basis is `sampled`, `hostClock` or `unknown`. */
  readonly wrongClock?: Doubt | undefined;
  /**
   * Whether audits prove that this TAA served the device at the moment. If not, the TSA may have been with
   * another TAA.
   */
  readonly isServed: boolean;
  /**
   * The other devices with which this device shared units. An answer about a time, without a token, says
   * nothing about them.
   */
  readonly partners: readonly string[];
  /**
   * Reported thefts of units that do not change this answer. For a time, these are the thefts that were
   * reported as of a later date. For a token, it is the theft against which the token's record protects it.
   */
  readonly stolenUnits: readonly Doubt[];
  /** The errors that the agent's probes had found before the audits that vouch for the clock; absent if they found none. */
  readonly probedOffsets?: readonly AuditedOffset[];
  /** Present if an audit contradicts the accuracy of the token. `moment` is then widened by the limit of the audits. */
  readonly disprovedAccuracy?: DisprovedAccuracy;
  /** What `describeMoment` adds for people. Absent in the answer of a member of a group. */
  readonly explanation?: Explanation;
}

/** Why the given evidence has no answer about a moment. */
export type MomentRefusal =
  | BundleRefusal
  | EvidenceRefusal
  | DoubtsRefusal
  | OtherDeviceRefusal
  | MomentQueryRefusal;

export type MomentJudge = (
  files: readonly Uint8Array[],
  query: MomentQuery,
  inLog?: readonly Doubt[],
) => JudgedMoment | MomentRefusal;

/**
 * Makes a judge for the files that a program fetches from a log, for many questions. It verifies the files that they share once, and judges
 * each question in full. Files that anybody has sent go through a pool (../proof/pool.ts).
 */
export function momentJudge(trust: BundleTrust, verifier: SignatureVerifier, now?: TaiNs): MomentJudge {
  const shared = sharedChecks(trust, verifier);
  // The program gives the same arrays for many questions, and never changes them.
  const checks = { ...shared, open: rememberingEach(shared.open) };
  return (files, query, inLog = []) => {
    const opened = files.map(checks.open);
    const lists: VerifiedTokenLists[] = [];
    for (const file of opened.flatMap((one) => one.lists ?? [])) {
      const verified = checks.lists(file);
      if (!verified.ok) return verified;
      lists.push(verified);
    }
    const others = opened.filter((file) => file.lists === undefined);
    return judgeFiles(others, query, { checks, verifier, inLog, lists, now });
  };
}

export function judgeFiles(
  opened: readonly MomentFile[],
  query: MomentQuery,
  context: MomentContext,
): JudgedMoment | MomentRefusal {
  const { token } = query;
  // A question about a time is about one device, and about no key.
  if (token === null) {
    const asked = readOneCase(opened, query, context);
    return 'ok' in asked ? asked : judgeCandidate({ kind: 'device', asked }, context.now);
  }
  const facts = readMakerFacts(opened, { ...query, token }, context);
  if ('ok' in facts) return facts;
  const candidates = applyRules(makerRules, facts);
  return withProvenAccuracy(chooseBest(candidates.map((one) => judgeCandidate(one, context.now))), token);
}

function judgeCandidate(candidate: Candidate, now: TaiNs | undefined): JudgedMoment {
  const judged =
    candidate.kind === 'device'
      ? judgeDevice(candidate.asked)
      : judgeGroup(candidate.devices, candidate.cases);
  const cases = candidate.kind === 'device' ? [candidate.asked] : candidate.cases;
  const dates = {
    settlement: settlementTime(judged),
    signedAt: cases.map(({ evidence }) => evidence.signedAt).reduce(min),
    groupDoubts: judged.group.flatMap((member) => member.judged?.doubts ?? []),
  };
  const deciding = cases.find(({ evidence }) => evidence.device === judged.device);
  return {
    ...judged,
    ...ageOf(judged, now, dates),
    ...(deciding && { explanation: explain(deciding, judged) }),
  };
}

/** Of two equal answers, one that is not overdue is better, and then one for a confirmed token. */
const bestFirst = (a: JudgedMoment, b: JudgedMoment): number =>
  decidingDeviceFirst(a.answer, b.answer) ||
  overdueLast(a, b) ||
  Number(isConfirmed(b.record)) - Number(isConfirmed(a.record));

/** @param answers at least one answer. Each must hold without the evidence behind the others */
const chooseBest = (answers: readonly JudgedMoment[]): JudgedMoment =>
  answers.reduce((a, b) => (bestFirst(b, a) < 0 ? b : a));

export interface MomentQuery {
  readonly when: TaiInterval | UtcMoment;
  readonly token: TimeStampToken | null;
  /** Present if the program itself has just searched the log for this moment. */
  readonly fromLog?: FromLog | undefined;
}

export function readMomentQuery(asked: Asked): MomentQuery | MomentQueryRefusal {
  if ('at' in asked) return { when: asked.at, token: null };
  if ('atUtc' in asked) return { when: utcMomentOf(asked.atUtc, asked.isLeapSecond), token: null };
  const token = readToken(asked.token);
  return 'fault' in token ? refuseToken(token) : queryOfToken(token);
}

export const queryOfToken = (token: TimeStampToken): MomentQuery => ({
  when: { read: token.made, posixSeconds: BigInt(token.seconds), isLeapSecond: false },
  token,
});
