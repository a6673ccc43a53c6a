/**
 * Derives the answer about a token from the coverage statements in an evidence file. The answer is never No, because a statement does not say
 * why a time is not covered.
 */

import { min } from '#base/time/arithmetic.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { builtinLeapTable, taiMinusUtcAtPosix } from '#base/time/leap-table.js';
import { beginningOf, monthAt } from '#base/time/month.js';
import { DAY, NS_PER_MS, NS_PER_S, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { ageOf, isOld } from '../age/overdue.js';
import { conclude, recordAnswer } from '../moment/rules/answer.js';
import { coveredReasons } from '../answer/covered-reason.js';
import { doubtReasons } from '../answer/doubt-reasons.js';
import { findingsOf, type Findings } from '../moment/doubts/findings.js';
import { groundReasons } from '../answer/moment-reasons.js';
import { recordReasons } from '../answer/parts.js';
import { theftAmong } from '../moment/doubts/theft.js';
import {
  certificatesOfKey,
  noFacts,
  objection,
  objectionsOfDoubts,
  type TokenFacts,
} from '../answer/token-facts.js';
import {
  bareOutcome,
  forgedToken,
  summariseGrounds,
  withReasons,
  type Outcome,
  type SourceOutcome,
} from '../answer/outcome.js';
import { unitName } from '../answer/tsa-name.js';
import type { Closing } from '../doubts/closing.js';
import { doubtsAbout } from '../doubts/doubt.js';
import type { VerifiedDoubts } from '../doubts/file.js';
import { weakestBasis, type Basis, wrongClockBeside } from '../moment/basis.js';
import { hourOf, listFileName, type VerifiedTokenLists } from '../moment/list-file.js';
import { isConfirmed, judgeRecord, keyAtRisk, type RecordAnswer } from '../moment/recording.js';
import { matchUnit, type UnitMatch } from '../moment/unit-match.js';
import { distinctReasons, type Reason } from '../reasons/reason.js';
import { checkSignature, type TimeStampToken, type UnitCertificate } from '../time-stamp-token.js';
import { isAnnounced } from './announced.js';
import { judgeAccuracy } from './error-class.js';
import type { VerifiedEvidence } from './file.js';
import {
  dayOf,
  dueAt,
  hasRecordingUnit,
  MAX_MOMENT,
  windowOf,
  type CoverageStatement,
  type UnitCoverage,
} from './statement.js';

/** What a verified evidence file is about. */
export interface EvidenceSummary {
  readonly device: string;
  /** The name in the last certificate of the file. */
  readonly tsa: string | null;
  /** From the beginning of the first statement to the end of the last; null if there is none yet. */
  readonly span: TaiInterval | null;
  /** The date of the doubts. */
  readonly knownAt: TaiNs;
  /** Whether some of its tokens also need a list file. */
  readonly hasRecordingUnits: boolean;
  /** Present if the file is final, because its TAA has closed. */
  readonly closed?: Closing;
}

export const summariseEvidence = (evidence: VerifiedEvidence): EvidenceSummary => ({
  device: evidence.device,
  tsa: unitName([...evidence.certificates.values()].at(-1)),
  span: publishedSpan(evidence),
  knownAt: oldestDoubtsDate(evidence),
  hasRecordingUnits: [...evidence.statements.values()].some(hasRecordingUnit),
  ...(evidence.doubts[0]?.closed && { closed: evidence.doubts[0].closed }),
});

const oldestDoubtsDate = ({ doubts }: VerifiedEvidence): TaiNs => doubts.map(({ asOf }) => asOf).reduce(min);

function publishedSpan({ statements }: VerifiedEvidence): TaiInterval | null {
  const days = [...statements.keys()];
  return days.length === 0
    ? null
    : { earliest: windowOf(Math.min(...days)).earliest, latest: windowOf(Math.max(...days)).latest };
}

/** Whether the file would cover the token if it got a final yes. */
const hasStatementFor = ({ statements }: VerifiedEvidence, { made }: TimeStampToken): boolean =>
  statements.has(dayOf(made.latest)) && !isTooLong(made);

interface CoverageContext {
  readonly verifier: SignatureVerifier;
  /** Absent for the answer of a running cluster. */
  readonly now?: TaiNs | undefined;
  readonly cluster: string;
  readonly lists: readonly VerifiedTokenLists[];
  /** The closing that the files of other devices show. */
  readonly closed?: Closing | null;
  /** The caller has a bracket that says more exactly whether the token's accuracy is disproved. */
  readonly isAccuracyJudged?: boolean;
}

/** @returns null if no unit that a statement names signed the token */
export function judgeByCoverage(
  evidence: VerifiedEvidence,
  token: TimeStampToken,
  context: CoverageContext,
): SourceOutcome | null {
  const units = [...evidence.certificates.values()];
  const match = matchUnit(token.signer, token.seconds, units, context.verifier);
  const signature = match?.isNamed === true ? 'sound' : checkSignature(token, units);
  if (signature === 'wrong') return forgedToken;
  if (match === null || typeof signature === 'object') return null;
  const query = { ...context, evidence, token, match };
  const cover = findCover(query);
  const unit = cover?.certificate ?? match.unit;
  const outcome =
    cover === null
      ? { ...answerInGap(query), facts: factsInGap(query) }
      : withAccuracy(answerWithin(cover, query), cover, query);
  return {
    ...outcome,
    ...(outcome.facts && { facts: { ...outcome.facts, certificates: certificatesOfKey(unit, units) } }),
    ...theftAmong(
      evidence.doubts.flatMap(({ doubts }) => doubts),
      sha256(unit.spki),
    ),
    tsa: unitName(unit),
    device: evidence.device,
    knownAt: oldestDoubtsDate(evidence),
    certificateEnds: unit.notAfter,
  };
}

/**
 * The advice for a token of a unit that the file carries, and that no statement names. Nothing proves that unit, so the verdict has no facts
 * and names no TSA. Unless the first statement is still to come, the file is no evidence about the token. Null for any other token.
 */
export function adviceForAnnouncedUnit(
  evidence: VerifiedEvidence,
  token: TimeStampToken,
  context: CoverageContext,
): SourceOutcome | null {
  if (!isAnnounced(evidence.announced, token)) return null;
  const { reasons, askAgainAt, closed } = answerInGap({ ...context, evidence, token });
  const outcome: SourceOutcome = { ...bareOutcome('notShown', reasons), isOfOtherDevice: true };
  if (askAgainAt !== undefined) return { ...outcome, askAgainAt };
  const lacksFinalEvidence = closed !== undefined && !hasStatementFor(evidence, token);
  return { ...outcome, isSignerUnknown: true, ...(lacksFinalEvidence && { mayBecomeKnown: true }) };
}

interface Query extends CoverageContext {
  readonly evidence: VerifiedEvidence;
  readonly token: TimeStampToken;
  /** Among all certificates of the file. */
  readonly match: UnitMatch<UnitCertificate>;
}

/** Where a statement covers a token. */
interface Cover {
  readonly day: number;
  readonly unit: UnitCoverage;
  readonly certificate: UnitCertificate;
  readonly moment: TaiInterval;
  readonly distance: bigint;
}

const isTooLong = ({ earliest, latest }: TaiInterval): boolean => latest - earliest > MAX_MOMENT;

function findCover(query: Query): Cover | null {
  const { evidence, token } = query;
  const nominal = dayOf(token.made.latest);
  // A leap second that this program does not know can move the moment into a neighbouring day.
  for (const statement of [nominal, nominal + 1, nominal - 1].flatMap(
    (day) => evidence.statements.get(day) ?? [],
  )) {
    const moment = momentInStatement(token, statement);
    if (moment === null || isTooLong(moment)) continue;
    for (const unit of statement.units) {
      const period = unit.periods.find(
        ({ earliest, latest }) => earliest <= moment.earliest && moment.latest <= latest,
      );
      if (period === undefined) continue;
      const certificate = validCertificate(query, unit, moment);
      if (certificate !== null)
        return { day: statement.day, unit, certificate, moment, distance: period.distance };
    }
  }
  return null;
}

/** If the audits disagree about TAI − UTC in the token's month, the moment covers every value. Null if they state none. */
function momentInStatement(
  { made, seconds }: TimeStampToken,
  { offsets }: CoverageStatement,
): TaiInterval | null {
  const month = Number(beginningOf(monthAt(BigInt(seconds))));
  const builtIn = taiMinusUtcAtPosix(BigInt(seconds), builtinLeapTable);
  const shifts = offsets
    .filter((offset) => offset.month === month)
    .map(({ taiMinusUtc }) => taiMinusUtc - builtIn);
  if (shifts.length === 0) return null;
  return {
    earliest: taiNs(made.earliest + BigInt(Math.min(...shifts)) * NS_PER_S),
    latest: taiNs(made.latest + BigInt(Math.max(...shifts)) * NS_PER_S),
  };
}

/** As with a bracket, the token must count under every list of units that was in force during its moment. */
function validCertificate(
  { evidence, token, match, verifier }: Query,
  { registrations }: UnitCoverage,
  moment: TaiInterval,
): UnitCertificate | null {
  const matches = registrations
    .filter(({ earliest, latest }) => earliest <= moment.latest && moment.earliest <= latest)
    .map(({ certificates }) => {
      const ofKey = certificates
        .flatMap((hash) => evidence.certificates.get(hexOf(hash)) ?? [])
        .filter(({ spki }) => equalBytes(spki, match.unit.spki));
      // The usual token is spared a second verification.
      return match.isNamed && ofKey.includes(match.unit)
        ? match
        : matchUnit(token.signer, token.seconds, ofKey, verifier);
    });
  return matches.every((one) => one?.isValid === true) ? (matches.at(-1)?.unit ?? null) : null;
}

/** A statement does not say which node audited when, so every node counts as having audited throughout the distance. */
function findingsWithin(
  { day, unit, certificate, moment, distance }: Cover,
  { evidence: { recoveries }, now, closed = null }: Query,
  file: VerifiedDoubts,
  record: RecordAnswer | null,
): Findings {
  // A confirmed token rests on no later audit.
  const latest = isConfirmed(record) ? moment.latest : taiNs(moment.latest + distance);
  const measured = { earliest: taiNs(moment.earliest - distance), latest };
  const tokenKey = keyAtRisk(sha256(certificate.spki), record);
  const nodes = new Set(file.doubts.map(({ node }) => node ?? ''));
  const certificates = [...nodes].map((node) => ({ node, measured, byToken: unit.withoutInterlock }));
  const query = { device: file.device, moment, tokenKey, certificates, isConfirmed: isConfirmed(record) };
  return findingsOf({ file, inLog: [], now, closed }, query, { time: dueAt(day), recoveries, leaf: -1 });
}

/** @param files the doubts of each device that may have made the token */
function recordAndFindings(
  cover: Cover,
  query: Query,
  files: readonly VerifiedDoubts[],
): { readonly record: RecordAnswer | null; readonly doubts: Findings } {
  const recordAmong = (some: readonly VerifiedDoubts[]): RecordAnswer | null =>
    cover.unit.recording
      ? judgeRecord(
          query.token,
          cover.moment,
          new Map(some.map((one) => [one.device, one.doubts])),
          query.lists,
        )
      : null;
  const judge = (file: VerifiedDoubts, record: RecordAnswer | null) => ({
    record,
    doubts: findingsWithin(cover, query, file, record),
  });
  const holders = files.flatMap((file) => {
    const own = recordAmong([file]);
    return own?.recorded === true ? judge(file, own) : [];
  });
  // As with brackets, a confirmed list comes first among equal answers.
  const rankHolder = ({ doubts, record }: (typeof holders)[number]): number =>
    2 * weighFindings(doubts, query) + Number(!isConfirmed(record));
  if (holders.length > 0) return holders.reduce((a, b) => (rankHolder(b) < rankHolder(a) ? b : a));
  const record = recordAmong(files);
  return files
    .map((file) => judge(file, record))
    .reduce((a, b) => (weighFindings(b.doubts, query) > weighFindings(a.doubts, query) ? b : a));
}

/** A doubt that stands even against such a record stands whatever the missing list holds, so the reader is not sent for that list. */
const BEST_RECORD: RecordAnswer = { recorded: true, confirmed: true, since: taiNs(0n), leaf: 0, device: '' };

function answerWithin(cover: Cover, query: Query): Outcome {
  const { unit, moment } = cover;
  const { evidence, token, lists } = query;
  const files = evidence.doubts.filter(
    ({ device }) => device === evidence.device || unit.group.includes(device),
  );
  const group = new Map(files.map(({ device, doubts }) => [device, doubts]));
  const { record, doubts } = recordAndFindings(cover, query, files);
  const conclusion = conclude([recordAnswer({ record })], [], doubts, moment.latest, unit.withoutInterlock);
  const judged = { ...conclusion, ...ageOf(conclusion, query.now) };
  const basis = judged.covered ? basisWithin(cover) : null;
  const [doubt] = doubts.inForce;
  const leapTable = builtinLeapTable;
  const beside = wrongClockBeside(basis, [...group.values()].flat());
  const isListInVain =
    record?.recorded === false &&
    record.because === 'LIST_NOT_GIVEN' &&
    files.every((file) => findingsWithin(cover, query, file, BEST_RECORD).inForce.length > 0);
  const grounds = { ...judged, basis, record: isListInVain ? null : record, leapTable, ...beside };
  const outcome = (reasons: readonly Reason[]): Outcome => {
    const causes = doubt ? doubtReasons(doubt, leapTable) : reasons;
    return {
      ...summariseGrounds(grounds, distinctReasons([...causes, ...groundReasons(grounds)])),
      facts: factsWithin(cover, record, doubts),
    };
  };
  if (record?.recorded !== false || isListInVain) {
    const found = outcome(coveredReasons({ ...judged, record }));
    if (!mayBeSparedByGapProof(doubts)) return found;
    return { ...found, reasons: [{ code: 'GET_GAP_PROOF' }, ...found.reasons] };
  }
  const missingLists = [...group.keys()]
    .filter((id) => !lists.some(({ device, hour }) => device === id && hour === hourOf(token)))
    .map((id) => listFileName(id, hourOf(token)));
  return { ...outcome(recordReasons(record, leapTable)), ...(missingLists.length > 0 && { missingLists }) };
}

function factsWithin({ certificate }: Cover, record: RecordAnswer | null, doubts: Findings): TokenFacts {
  const key = sha256(certificate.spki);
  const ofDoubts = objectionsOfDoubts(doubts.inForce, key, 'ifServed', builtinLeapTable);
  return {
    ...noFacts,
    key,
    service: 'proven',
    objections: [
      ...ofDoubts,
      ...(record?.recorded === false ? [objection('missingRecord', 'ifServed')] : []),
    ],
    isRecorded: record?.recorded === true,
    isClockVouched: !ofDoubts.some(({ kind }) => kind === 'doubt'),
    isSettled: true,
    doubtsAsOf: doubts.asOf,
  };
}

/** A bracket shows which node audited when, and so may show that a doubt about certificates does not concern the token. */
const mayBeSparedByGapProof = ({ closed, inForce }: Findings): boolean =>
  closed !== undefined &&
  inForce.length > 0 &&
  inForce.every(({ cause }) => cause !== 'wrongTime' && cause !== 'unitKey');

function withAccuracy(outcome: Outcome, { unit }: Cover, { token, isAccuracyJudged }: Query): Outcome {
  const finding = judgeAccuracy(token.accuracy, unit.errorClass);
  if (finding === null || outcome.basis === undefined || isAccuracyJudged === true) return outcome;
  if (finding === 'unchecked') return withReasons(outcome, [{ code: 'ACCURACY_UNCHECKED' }]);
  return { ...withReasons(outcome, [{ code: 'ACCURACY_DISPROVED_THAT_DAY' }]), isAccuracyDisproved: true };
}

/** How strongly the findings speak against a yes. */
function weighFindings(findings: Findings, { now }: Query): number {
  if (findings.inForce.length > 0) return findings.awaitsDecision ? 3 : 4;
  if (now !== undefined && isOld(findings, now)) return 2;
  return Number(findings.state !== 'current');
}

function basisWithin({ unit: { recording, withoutInterlock, group, bases }, moment }: Cover): Basis {
  if (recording) return 'recorded';
  if (withoutInterlock && group.length === 0) return 'sampled';
  // A change is stored up to a millisecond early.
  const first = bases.findLastIndex(({ since }) => since + NS_PER_MS <= moment.earliest);
  if (first < 0) return 'unknown';
  return weakestBasis(
    bases.slice(first).flatMap(({ since, basis }) => (since <= moment.latest ? basis : [])),
  );
}

/** Covered periods on both sides of a gap prove the service. Only those of the token's day count, because a proof file keeps no other day. */
function factsInGap({ evidence, token, match, lists }: Query): TokenFacts {
  const { made } = token;
  const key = sha256(match.unit.spki);
  const isOfKey = (hash: Uint8Array): boolean =>
    equalBytes(evidence.certificates.get(hexOf(hash))?.spki ?? hash, match.unit.spki);
  const units = (evidence.statements.get(dayOf(made.latest))?.units ?? []).filter(({ registrations }) =>
    registrations.some(({ certificates }) => certificates.some(isOfKey)),
  );
  const periods = units.flatMap((unit) => unit.periods);
  // The doubts of a device that had given the key away before that day say nothing about the token.
  const holders = units.flatMap(({ group }) => [evidence.device, ...group]);
  const files = evidence.doubts.filter(({ device }) => holders.includes(device));
  const record = units.some(({ recording }) => recording)
    ? judgeRecord(token, made, new Map(files.map((file) => [file.device, file.doubts])), lists)
    : null;
  const asked = { moment: made, tokenKey: key, certificates: [], isConfirmed: isConfirmed(record) };
  const doubts = files.flatMap((file) => doubtsAbout(file.doubts, { ...asked, device: file.device }));
  const isBetweenPeriods =
    periods.some(({ earliest }) => earliest <= made.latest) &&
    periods.some(({ latest }) => latest >= made.earliest);
  return {
    ...noFacts,
    key,
    service: isBetweenPeriods ? 'betweenPeriods' : 'notShown',
    objections: [
      ...objectionsOfDoubts(doubts, key, 'ifServed', builtinLeapTable).filter(({ kind }) => kind === 'doubt'),
      ...(record?.recorded === false ? [objection('missingRecord', 'ifServed')] : []),
    ],
    isRecorded: record?.recorded === true,
    isSettled: hasStatementFor(evidence, token),
    doubtsAsOf: oldestDoubtsDate(evidence),
  };
}

/** Three days after the end of the day of a token's time. That leaves the publisher some hours after `dueAt`. */
export const publishedBy = (time: TaiNs): TaiNs => taiNs(windowOf(dayOf(time)).latest + 3n * DAY);

function isAfterLastStatement({ token: { made }, evidence }: Omit<Query, 'match'>): boolean {
  const span = publishedSpan(evidence);
  return !isTooLong(made) && (span === null || made.latest > span.latest);
}

function answerInGap(query: Omit<Query, 'match'>): Outcome {
  const { token, evidence, cluster: taa } = query;
  const closed = evidence.doubts[0]?.closed ?? query.closed ?? null;
  const gap: Reason = { code: isTooLong(token.made) ? 'ACCURACY_TOO_WIDE' : 'NOT_COVERED' };
  if (closed !== null) {
    const advice = hasStatementFor(evidence, token) ? 'GET_GAP_PROOF' : 'ADD_FINAL_EVIDENCE';
    return { answer: 'notShown', reasons: [{ code: advice }, gap], closed };
  }
  const askForProof: Reason = { code: 'ASK_FOR_PROOF', taa };
  if (!isAfterLastStatement(query)) return { answer: 'notShown', reasons: [gap, askForProof] };
  const notPublished: Reason = { code: 'NOT_PUBLISHED_YET' };
  const askAgainAt = publishedBy(token.made.latest);
  // A file from after that date would hold the statement, so waiting for the next file promises nothing.
  if (oldestDoubtsDate(evidence) >= askAgainAt)
    return { answer: 'notShown', reasons: [notPublished, askForProof] };
  const advice: Reason = { code: 'CHECK_AGAIN_OR_ASK', at: askAgainAt, taa };
  return { answer: 'notShown', reasons: [notPublished, advice], askAgainAt };
}
