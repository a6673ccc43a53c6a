/**
 * Answers, offline, what a court asks about one *moment*, usually the time in a time-stamp token: do audits
 * vouch for this TSA's clock at that time, and was the TSA allowed to issue? This file verifies the given
 * evidence files and sorts them by device. ./device.ts judges one device, and ../answer/answer.ts joins the
 * parts into one answer.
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
 * and its yes is "without interlock".
 *
 * What was found out later about keys, clocks and lost records comes from a *doubts file*.
 *
 * A moment is an interval: for a token, it is as wide as the token's accuracy. A yes must hold for the whole
 * interval, and so must a no.
 */

import { sha256, type SignatureVerifier } from '#base/crypto.js';
import type { TaiInterval, TaiNs } from '#base/time/types.js';
import type { Answer, Judged } from '../answer/answer.js';
import { knownDoubts, type DoubtSources, type OtherDeviceRefusal } from '../answer/findings.js';
import { isLeapSecondRefuted, taiOf, utcMomentOf, type UtcMoment } from '../answer/leap-seconds.js';
import type { BundleRefusal, BundleTrust, VerifiedBundle } from '../certificate/bundle.js';
import type { Doubt } from '../doubts/doubt.js';
import type { DoubtsRefusal } from '../doubts/file.js';
import type { MergedDoubts } from '../doubts/histories.js';
import { readToken, type TimeStampToken, type UnitCertificate } from '../time-stamp-token.js';
import { withProvenAccuracy, type AuditedOffset, type DisprovedAccuracy } from './accuracy.js';
import type { Basis } from './basis.js';
import type { ClockAnswer } from './clock.js';
import { caseOf, judgeDevice, sinceGateOpened, type DeviceCase } from './device.js';
import type { EvidenceRefusal, FailedAudit } from './evidence.js';
import type { MomentFile } from './files.js';
import { devicesLinkedTo, judgeGroup, type GroupMember } from './group.js';
import type { IssuingAnswer } from './issuing.js';
import type { VerifiedTokenLists } from './list-file.js';
import { isConfirmed, judgeRecord, type RecordAnswer } from './recording.js';
import { sharedChecks, type SharedChecks } from './shared-checks.js';
import type { SignerAnswer } from './signer.js';
import { isRecordingKey } from './device-state.js';

export { isDoubtsFile } from './files.js';
export type { GroupMember } from './group.js';
export type { ClockAnswer } from './clock.js';
export type { FailedAudit } from './evidence.js';
export type { IssuingAnswer } from './issuing.js';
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

/** The answer of `judgeMoment`, with the audits and findings that it rests on. */
export interface JudgedMoment extends Judged, MomentParts {
  /**
   * A reason for doubt that the evidence itself shows, when no current doubts file says which period is
   * affected. The answer is then `notShown`.
   */
  readonly unexplained: 'deviceKey' | 'recovery' | null;
  /** Present if the answer would be no, but the evidence may lack a later release or pass. The moment's own bracket with this date or a later one can decide. */
  readonly askAgainAt?: TaiNs | undefined;
  /** Only with `askAgainAt`: the evidence is new enough, but it was fetched for another moment. */
  readonly isOfAnotherMoment?: true | undefined;
  /** Only with a no: the no is right if the bracket was fetched for this moment, which the bracket's contents neither prove nor rule out. */
  readonly assumesOwnBracket?: true | undefined;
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
}

/** The question cannot be answered, whatever the evidence. */
export interface MomentQueryRefusal {
  readonly ok: false;
  readonly codes: readonly ('TOKEN_UNREADABLE' | 'TOKEN_ALTERED' | 'NO_SUCH_SECOND')[];
  readonly message: string;
  /** `message` in Japanese. */
  readonly messageJa: string;
}

/** Why `judgeMoment` could not answer from the given evidence. */
export type MomentRefusal =
  | BundleRefusal
  | EvidenceRefusal
  | DoubtsRefusal
  | OtherDeviceRefusal
  | MomentQueryRefusal;

/**
 * Verifies evidence, and says whether a TSA's clock was vouched for at a moment and whether the TSA was
 * permitted to issue.
 * @param files in any order: the receipts of one device, or its bracket and supplement, and its doubts file.
 *   For a token, also pass these files for the other devices of its group, and the list files. Of several
 *   doubts files, the newest counts
 * @param trust leave out its `at`, because the evidence is judged for its own moment
 * @param inLog doubts that the caller has read from the log of a cluster that has no complete doubts file
 * @returns the answer, or why the evidence does not hold; never throws, whatever the bytes
 */
export function judgeMoment(
  files: readonly Uint8Array[],
  asked: Asked,
  trust: BundleTrust,
  verifier: SignatureVerifier,
  inLog: readonly Doubt[] = [],
): JudgedMoment | MomentRefusal {
  const query = readMomentQuery(asked);
  return 'ok' in query ? query : momentJudge(trust, verifier)(files, query, inLog);
}

export type MomentJudge = (
  files: readonly Uint8Array[],
  query: MomentQuery,
  inLog?: readonly Doubt[],
) => JudgedMoment | MomentRefusal;

/** Makes a `judgeMoment` for many questions. It verifies the files that they share once, and judges each question in full. */
export function momentJudge(trust: BundleTrust, verifier: SignatureVerifier): MomentJudge {
  const checks = sharedChecks(trust, verifier);
  return (files, query, inLog = []) => {
    const opened = files.map(checks.open);
    const lists: VerifiedTokenLists[] = [];
    for (const file of opened.flatMap((one) => one.lists ?? [])) {
      const verified = checks.lists(file);
      if (!verified.ok) return verified;
      lists.push(verified);
    }
    const others = opened.filter((file) => file.lists === undefined);
    return judgeFiles(others, query, { checks, verifier, inLog, lists });
  };
}

/** What the judgement needs besides the files of each device. */
interface MomentContext extends Omit<DoubtSources, 'file'> {
  readonly checks: SharedChecks;
  readonly verifier: SignatureVerifier;
  readonly lists: readonly VerifiedTokenLists[];
  /** Replaces the doubts in the files, for a caller that has merged them with others. */
  readonly doubtsOf?: (device: string) => MergedDoubts | null;
}

export function judgeFiles(
  opened: readonly MomentFile[],
  query: MomentQuery,
  context: MomentContext,
): JudgedMoment | MomentRefusal {
  const judged = judgeClaimedMoment(opened, query, context);
  return judged.ok && query.token !== null ? withProvenAccuracy(judged, query.token) : judged;
}

/** Judges the moment as it was asked, which for a token means with the accuracy that the token claims. */
function judgeClaimedMoment(
  opened: readonly MomentFile[],
  query: MomentQuery,
  context: MomentContext,
): JudgedMoment | MomentRefusal {
  const read = (parts: readonly (readonly MomentFile[])[]) => readCases(parts, query, context);
  const named = [...new Set(opened.flatMap(({ device }) => device ?? []))];
  const cases = read(query.token === null ? [opened] : byDevice(opened, named));
  if ('ok' in cases) return cases;
  const judged = query.token && judgeToken(query.token, cases, named, context);
  if (judged !== null) return judged;
  // Judge all files as those of one device. If they belong to several devices that are not one group, reading
  // them together refuses them.
  const alone = named.length > 1 ? read([opened]) : cases;
  return 'ok' in alone ? alone : judgeDevice(alone[0] as DeviceCase);
}

/**
 * Judges a token that several devices may have made, or that is on record. If a device's token list holds the
 * token, that device answers. Otherwise the *group* of devices that share the token's unit answers together
 * (./group.ts).
 * @returns null if no list holds the token and the named devices have never shared units
 */
function judgeToken(
  token: TimeStampToken,
  cases: readonly DeviceCase[],
  named: readonly string[],
  { lists, verifier }: MomentContext,
): JudgedMoment | null {
  // A device may have used a unit that is registered only for its partner. The device's list then says
  // nothing about the signer, so the group answers instead. But the evidence must prove that the device
  // lacked the unit. Otherwise somebody who dislikes the device's answer could leave out a record, and get
  // the group's answer.
  const mayHaveUnit = ({ signer, standings }: DeviceCase): boolean =>
    signer?.registered !== false ||
    !standings.isProven ||
    signer.because === 'UNITS_NOT_GIVEN' ||
    signer.because === 'NO_AUDIT_BEFORE';
  const holders = cases
    .filter((one) => one.record?.recorded === true)
    .map((one) => ({ ...one, record: judgeRecord(token, one.moment, doubtsByDevice([one]), lists) }))
    .filter(({ record }) => record.recorded)
    .filter(mayHaveUnit)
    .flatMap((one) => [one, ...sinceGateOpened(one, token, verifier)]);
  if (holders.length > 0) return bestOf(holders.map(judgeDevice));
  const isWhole = (devices: readonly string[]): boolean =>
    devices.length > 1 && named.every((id) => devices.includes(id));
  const groups = cases.map(({ evidence }) => devicesLinkedTo(evidence.device, cases));
  const group = groups.find(isWhole);
  if (group !== undefined) return judgeGroup(group, cases);
  // The devices are not one group at the moment, but may have been one shortly before. If a device's audits
  // do not know of a leap second, they may name a partner that had left just before the true moment.
  const formerPartnersOf = ({ evidence }: DeviceCase) => evidence.standings.flatMap((one) => one.group);
  const werePartners = cases.some(({ evidence }) =>
    isWhole(devicesLinkedTo(evidence.device, cases, formerPartnersOf)),
  );
  if (named.length === 1 || !werePartners) return null;
  return bestOf(
    groups.map((devices) => {
      // Count only the lists of the group's members. The list of a device that was not in the group at that
      // moment says nothing about a token of the group.
      const members = cases.filter(({ evidence }) => devices.includes(evidence.device));
      const own = members.map((one) => ({
        ...one,
        record: one.record && judgeRecord(token, one.moment, doubtsByDevice(members), lists),
      }));
      return devices.length > 1 ? judgeGroup(devices, own) : judgeDevice(own[0] as DeviceCase);
    }),
  );
}

/**
 * The order in which the answers of several devices are preferred. A no comes last, because a no for one
 * device says nothing against a token that another device made.
 */
const bestFirst: readonly Answer[] = [
  'altered',
  'yes',
  'yesWithoutInterlock',
  'provisional',
  'inDoubt',
  'notShown',
  'no',
];

/** The rank of an answer; lower is better. Of two equal answers, the one for a confirmed token is better. */
const rankOf = ({ answer, record }: JudgedMoment): number =>
  2 * bestFirst.indexOf(answer) + Number(!isConfirmed(record));

/** @param answers at least one answer. Each must hold without the evidence behind the others */
const bestOf = (answers: readonly JudgedMoment[]): JudgedMoment =>
  answers.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a));

/**
 * Sorts the files by device, and leaves out a device that has only a doubts file. A file whose device cannot
 * be read is given to every device, so that it is refused and not ignored.
 */
function byDevice(
  files: readonly MomentFile[],
  devices: readonly string[],
): readonly (readonly MomentFile[])[] {
  const isEmpty = ({ excerpt, receipts, doubts }: MomentFile): boolean =>
    excerpt?.records.length === 0 && excerpt.units.length === 0 && receipts.length === 0 && doubts === null;
  const parts = devices
    .map((id) => files.filter((file) => (file.device ?? id) === id && !isEmpty(file)))
    .filter((own) =>
      own.some(({ excerpt, receipts }) => receipts.length + (excerpt?.records.length ?? 0) > 0),
    );
  return parts.length === 0 ? [files] : parts;
}

/** Verifies the files of each device. */
function readCases(
  parts: readonly (readonly MomentFile[])[],
  { when, token }: MomentQuery,
  { checks, verifier, lists, doubtsOf, ...sources }: MomentContext,
): readonly DeviceCase[] | MomentRefusal {
  const devices: Pick<DeviceCase, 'evidence' | 'doubts'>[] = [];
  for (const files of parts) {
    const evidence = checks.evidence(files);
    if (!evidence.ok) return evidence;
    const file =
      doubtsOf?.(evidence.device) ??
      checks.doubts(
        files.flatMap(({ doubts }) => doubts ?? []),
        evidence.device,
      );
    if (file?.ok === false) return file;
    devices.push({ evidence, doubts: { file, ...sources } });
  }
  const statements = devices.flatMap(({ evidence }) => evidence.passes.map(({ bundle }) => bundle.statement));
  if ('read' in when && when.isLeapSecond && isLeapSecondRefuted(when, statements)) return noSuchSecond;
  const moment = 'read' in when ? taiOf(when, statements) : when;
  const [contradiction] = devices.flatMap(({ doubts }) => doubts.file?.contradiction ?? []);
  const cases = devices.map(({ evidence, doubts }) =>
    caseOf({ evidence, doubts: { ...doubts, contradiction }, moment }, token, verifier),
  );
  if (token === null || !cases.some(isOfRecordingUnit)) return cases;
  const record = judgeRecord(token, moment, doubtsByDevice(cases), lists);
  return cases.map((one) => ({ ...one, record }));
}

const doubtsByDevice = (cases: readonly DeviceCase[]): ReadonlyMap<string, readonly Doubt[]> =>
  new Map(cases.map(({ evidence, doubts }) => [evidence.device, knownDoubts(doubts)]));

const isOfRecordingUnit = ({ evidence, tokenKey }: DeviceCase): boolean =>
  tokenKey !== null && isRecordingKey(evidence.standings, sha256(tokenKey));

export interface MomentQuery {
  readonly when: TaiInterval | UtcMoment;
  readonly token: TimeStampToken | null;
}

export function readMomentQuery(asked: Asked): MomentQuery | MomentQueryRefusal {
  if ('at' in asked) return { when: asked.at, token: null };
  if ('atUtc' in asked) return { when: utcMomentOf(asked.atUtc, asked.isLeapSecond), token: null };
  const token = readToken(asked.token);
  if ('fault' in token) {
    const code = token.fault === 'altered' ? 'TOKEN_ALTERED' : 'TOKEN_UNREADABLE';
    return { ok: false, codes: [code], message: token.en, messageJa: token.ja };
  }
  return queryOfToken(token);
}

export const queryOfToken = (token: TimeStampToken): MomentQuery => ({
  when: { read: token.made, posixSeconds: BigInt(token.seconds), isLeapSecond: false },
  token,
});

const noSuchSecond: MomentQueryRefusal = {
  ok: false,
  codes: ['NO_SUCH_SECOND'],
  message:
    'the time names a second that does not exist: the audits show that no leap second was inserted then',
  messageJa: '存在しない秒が指定されています。監査によれば、そのときうるう秒は挿入されていません',
};
