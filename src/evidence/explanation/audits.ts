/**
 * Lists the audits of one device from the last pass before a moment to the first pass after it, whatever their verdicts. The audits of a
 * device are numbered without gaps, except at a recovery, so the list also says which audits the evidence lacks.
 *
 *   log       2 pass ── 3 fail ── 4 fail ── 5 fail ── moment ── 6 fail ── 7 pass
 *   listed    2 pass,   3 fail,   4 absent, 5 fail,             6 absent but known to have failed,   7 pass
 */

import { taiNs, type TaiNs } from '#base/time/types.js';
import { midpoint } from '../certificate/statement.js';
import { isUnbroken } from '../moment/audits.js';
import type { Evidence, MeasurementInLog, PassedAudit } from '../moment/evidence.js';
import type { MomentParts } from '../moment/index.js';

export type AuditOutcome =
  | 'pass'
  | 'fail'
  | 'inconclusive'
  /** An audit by token was answered with a key that is not registered. */
  | 'wrongSigner'
  /** The measurement passed, but the evidence has no certificate for it. */
  | 'uncertified';

/** An audit whose record is in the evidence. */
export interface RecordedAudit {
  readonly kind: 'recorded';
  readonly sequence: number;
  readonly outcome: AuditOutcome;
  /** Of the measurement if the audit is certified, and otherwise of its record; null if the record has no time. */
  readonly time: TaiNs | null;
  /** Present if other audits have overtaken this one, so that its record is late: when it began. */
  readonly began?: TaiNs;
  readonly node: string;
  /** TSA − UTC; null unless the audit was passed or has failed. */
  readonly offset: { readonly low: bigint; readonly high: bigint } | null;
  /** Of the offset, in ns; null if the record does not say it. */
  readonly limit: bigint | null;
}

/** Audits with consecutive numbers whose records are not in the evidence. */
export interface AbsentAudits {
  readonly kind: 'absent';
  readonly sequence: number;
  readonly last: number;
  /** What other records show: that this one audit has failed or found a wrong signer, that none of them was certified, or that a recovery may have skipped the numbers. */
  readonly known: 'failed' | 'wrongSigner' | 'uncertified' | 'recovery' | null;
}

/** The middle of a long run of audits with one outcome, whose first and last audits are listed. */
export interface FoldedAudits {
  readonly kind: 'folded';
  readonly sequence: number;
  readonly last: number;
  readonly outcome: AuditOutcome;
}

export type ListedAudits = RecordedAudit | AbsentAudits | FoldedAudits;

/** Folding fewer audits would hide their offsets, and save hardly a line. */
const MIN_FOLDED = 3;

export function listAudits(evidence: Evidence, parts: MomentParts): readonly ListedAudits[] {
  const { before, after, inForce, failure } = parts;
  const named = [inForce, before, after].flatMap((audit) => audit?.statement.sequence ?? []);
  if (failure !== null) named.push(failure.sequence);
  const all = recordedAuditsIn(evidence);
  const end = after?.statement.sequence ?? lastNumberUntil(parts.moment.latest, all, named);
  const start = Math.min(...named, end);
  const recorded = all.filter(
    ({ sequence }) => (start <= sequence && sequence <= end) || named.includes(sequence),
  );
  const absent = absentAudits(start, end, recorded, evidence);
  const byNumber = [...foldRuns(recorded, named), ...absent].sort((a, b) => a.sequence - b.sequence);
  return withLateRecordsInPlace(byNumber);
}

/** Without a pass after the moment, the list ends with the last audit that the answer names, or that came before the moment's end. */
const lastNumberUntil = (end: TaiNs, all: readonly RecordedAudit[], named: readonly number[]): number =>
  Math.max(
    0,
    ...named,
    ...all.filter(({ time }) => time !== null && time <= end).map(({ sequence }) => sequence),
  );

function recordedAuditsIn({ passes, measurements = [] }: Evidence): readonly RecordedAudit[] {
  const certified = new Set(passes.map(({ sequence }) => sequence));
  const others = measurements.filter(({ sequence }) => !certified.has(sequence));
  return [...passes.map(certifiedAudit), ...others.map(uncertifiedAudit)].sort(
    (a, b) => a.sequence - b.sequence,
  );
}

const certifiedAudit = ({ sequence, bundle: { statement } }: PassedAudit): RecordedAudit => ({
  kind: 'recorded',
  sequence,
  outcome: 'pass',
  time: midpoint(statement.measuredAt),
  node: statement.auditor.node,
  offset: statement.result,
  limit: statement.limits.offset,
});

function uncertifiedAudit(record: MeasurementInLog): RecordedAudit {
  const { sequence, time, began = null, node, limit = null, judgement, tokenAudit } = record;
  const outcome = outcomeOf(record);
  const isLate = tokenAudit !== null && tokenAudit.begunAfter < sequence - 1;
  const isMeasured = outcome === 'fail' || outcome === 'uncertified';
  return {
    kind: 'recorded',
    sequence,
    outcome,
    time: time === null ? null : taiNs(time),
    ...(isLate && began !== null && { began: taiNs(began) }),
    node,
    offset: isMeasured ? { low: judgement.low, high: judgement.high } : null,
    limit,
  };
}

function outcomeOf({ judgement: { verdict }, tokenAudit }: MeasurementInLog): AuditOutcome {
  if (verdict === 'fail') return 'fail';
  if (tokenAudit?.isWrongSigner === true) return 'wrongSigner';
  return verdict === 'pass' ? 'uncertified' : 'inconclusive';
}

/** Each record names the last failure and the last wrong signer before it, so these can be known by their numbers alone. */
const outcomesByNumber = ({
  passes,
  standings: deviceStates,
}: Evidence): ReadonlyMap<number, AbsentAudits['known']> =>
  new Map<number, AbsentAudits['known']>([
    ...passes.map(({ tokenAudit }) => [tokenAudit?.lastWrongSigner ?? 0, 'wrongSigner'] as const),
    ...deviceStates.map(({ lastFailure }) => [lastFailure, 'failed'] as const),
  ]);

function absentAudits(
  start: number,
  end: number,
  recorded: readonly RecordedAudit[],
  evidence: Evidence,
): readonly AbsentAudits[] {
  const given = new Set(recorded.map(({ sequence }) => sequence));
  const absent = [...outcomesByNumber(evidence)]
    .filter(([number]) => number > 0 && start <= number && number <= end && !given.has(number))
    .map(([number, known]): AbsentAudits => ({ kind: 'absent', sequence: number, last: number, known }));
  const listed = [...given, ...absent.map(({ sequence }) => sequence)]
    .filter((number) => number <= end)
    .sort((a, b) => a - b);
  for (const [i, next] of listed.entries()) {
    const previous = listed[i - 1] ?? next;
    if (next - previous <= 1) continue;
    const known = knownAboutGap(previous, next, evidence);
    absent.push({ kind: 'absent', sequence: previous + 1, last: next - 1, known });
  }
  return absent;
}

/** What the passes on both sides show about the audits between these two numbers. */
function knownAboutGap(
  previous: number,
  next: number,
  { passes, recoveries }: Evidence,
): AbsentAudits['known'] {
  const earlier = passes.findLast(({ sequence }) => sequence <= previous);
  const later = passes.find(({ sequence }) => sequence >= next);
  if ((earlier?.recoveries ?? 0) !== (later?.recoveries ?? recoveries.length)) return 'recovery';
  return earlier !== undefined && later !== undefined && isUnbroken([earlier, later]) ? 'uncertified' : null;
}

/** @param named the numbers of the audits that the answer names, which are never folded */
function foldRuns(audits: readonly RecordedAudit[], named: readonly number[]): readonly ListedAudits[] {
  const continues = (a: RecordedAudit | undefined, b: RecordedAudit | undefined): boolean =>
    a !== undefined && b?.sequence === a.sequence + 1 && b.outcome === a.outcome;
  const listed: ListedAudits[] = [];
  let middle: RecordedAudit[] = [];
  for (const [i, audit] of audits.entries()) {
    const isInside = continues(audits[i - 1], audit) && continues(audit, audits[i + 1]);
    if (isInside && !named.includes(audit.sequence) && audit.began === undefined) {
      middle.push(audit);
      continue;
    }
    const [first] = middle;
    if (first === undefined || middle.length < MIN_FOLDED) listed.push(...middle);
    else
      listed.push({
        kind: 'folded',
        sequence: first.sequence,
        last: audit.sequence - 1,
        outcome: first.outcome,
      });
    listed.push(audit);
    middle = [];
  }
  return listed;
}

/** An audit by token is numbered when it is recorded, which may be long after it was made. */
function withLateRecordsInPlace(byNumber: readonly ListedAudits[]): readonly ListedAudits[] {
  let time = 0n;
  const dated = byNumber.map((listed) => {
    if (listed.kind === 'recorded' && listed.began !== undefined) return { listed, time: listed.began };
    if (listed.kind === 'recorded' && listed.time !== null && listed.time > time) time = listed.time;
    return { listed, time };
  });
  return dated.sort((a, b) => Number(a.time - b.time)).map(({ listed }) => listed);
}
