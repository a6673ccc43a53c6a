/** Selects the audits that answer for a moment, and finds what lies between them. */

import { equalBytes } from '#base/bytes.js';
import type { TaiInterval } from '#base/time/types.js';
import type { MeasurementRecord } from '../log/audit-records.js';
import type { Evidence, FailedAudit, PassedAudit } from './evidence.js';

/** Two audits by token vouch for the time between them only if they are at most this many intervals apart. */
export const MAX_INTERVALS_APART = 3n;

/** What the selection needs of a certified audit. Whoever fetches evidence selects by the same rules. */
export type DatedAudit = Pick<
  PassedAudit,
  'sequence' | 'number' | 'measured' | 'recorded' | 'issued' | 'tokenAudit'
>;

/**
 * Until when an audit speaks for the time before it. Its record says nothing of later records, however far its node dated the measurement
 * ahead. Brackets from before version 8 were chosen by the measurement alone.
 */
export const endOf = ({ number, measured, recorded }: DatedAudit): bigint =>
  number !== null && recorded < measured.latest ? recorded : measured.latest;

/** How long after an audit by token the next one may come, in ns. */
export const reachOf = ({ tokenAudit }: Pick<DatedAudit, 'tokenAudit'>): bigint =>
  MAX_INTERVALS_APART * (tokenAudit?.interval ?? 0n);

export const beginningOf = ({ earliest }: TaiInterval): TaiInterval => ({ earliest, latest: earliest });

export interface AuditsAround<A = PassedAudit> {
  /** The last passed audit before the moment, and the next one after it. */
  readonly before: A | null;
  readonly after: A | null;
  /** The last audit certified before the moment. It may be older than `before`, and it alone gave permission at that time. */
  readonly inForce: A | null;
  /** The two audits by token measured different units, because the TSA changed `to` the token's unit, or `from` it to a new one. */
  readonly rollOver?: 'to' | 'from';
}

/** @param passes sorted by audit number */
export function auditsAround<A extends DatedAudit>(
  passes: readonly A[],
  { earliest, latest }: TaiInterval,
): AuditsAround<A> {
  const before = passes.findLast(({ measured }) => measured.earliest <= earliest) ?? null;
  const isNext = (audit: A): boolean => audit.sequence > (before?.sequence ?? 0) && endOf(audit) >= latest;
  return {
    before,
    after: passes.find(isNext) ?? null,
    inForce: passes.findLast(({ issued }) => issued <= earliest) ?? null,
  };
}

/**
 * The pairs of audits by token that can answer for a token, best first. Units behind one URL may have clocks of their own, so both must have
 * measured the token's unit. A roll-over is the exception: no audit can measure a unit before it is put into service, or after it is retired.
 * @param isSigner whether a key is the one that signed the token
 */
export function auditsOfUnit<A extends DatedAudit>(
  passes: readonly A[],
  moment: TaiInterval,
  isSigner: (key: Uint8Array) => boolean,
): readonly AuditsAround<A>[] {
  const withKey = (matches: typeof isSigner): readonly A[] =>
    passes.filter(({ tokenAudit }) => tokenAudit?.unitKey != null && matches(tokenAudit.unitKey));
  const ofUnit = withKey(isSigner);
  const own = auditsAround(ofUnit, moment);
  const choices = [own];
  if (own.before === null && ofUnit[0]?.tokenAudit?.isNewUnit === true)
    choices.push({ ...auditsAround(passes, moment), after: own.after, rollOver: 'to' });
  const successor = passes.find(
    (pass) =>
      pass.tokenAudit?.isNewUnit === true &&
      !ofUnit.includes(pass) &&
      pass.measured.earliest > moment.earliest,
  )?.tokenAudit?.unitKey;
  if (successor != null) {
    const { after } = auditsAround(
      withKey((key) => equalBytes(key, successor)),
      moment,
    );
    choices.push({ ...own, after, rollOver: 'from' });
  }
  return choices.filter(
    ({ before, after }) => before !== null && after !== null && before.sequence < after.sequence,
  );
}

/** The passes in the evidence from one to another, both included. Null leaves that end open. */
export const passesBetween = (
  { passes }: Evidence,
  from: PassedAudit | null,
  to: PassedAudit | null,
): readonly PassedAudit[] =>
  passes.filter(
    ({ sequence }) => (from?.sequence ?? 0) <= sequence && sequence <= (to?.sequence ?? Infinity),
  );

/** Whether the numbers of these audits, or those of their certificates, show that no certified audit between them is left out. */
export function isUnbroken(passes: readonly PassedAudit[]): boolean {
  const areConsecutive = (numbers: readonly number[]): boolean =>
    Math.max(...numbers) - Math.min(...numbers) < numbers.length;
  const certificates = passes.flatMap(({ number }) => number ?? []);
  return (
    areConsecutive(passes.map(({ sequence }) => sequence)) ||
    (certificates.length === passes.length && areConsecutive(certificates))
  );
}

export const isSameSession = (a: PassedAudit, b: PassedAudit): boolean =>
  a.session !== null && b.session !== null && equalBytes(a.session, b.session);

/** The end of the lease of the first of these audits. Each later one extends it if it was certified before the lease ended. */
export const leaseEndOf = ([first, ...later]: readonly PassedAudit[]): bigint =>
  later.reduce(
    (end, { issued, leaseEnd }) => (issued <= end && leaseEnd > end ? leaseEnd : end),
    first?.leaseEnd ?? 0n,
  );

/**
 * Whether a record shows that the lease which covers the moment ran out, without a certificate beside those that are given. A renewal that is
 * left out would make the lease seem to end before a failure that came within it.
 */
export function endsInLapse(
  evidence: Evidence,
  { before, after }: AuditsAround,
  { latest }: TaiInterval,
): boolean {
  const audits = passesBetween(evidence, before, after).filter((audit) => audit !== after);
  const last = Math.max(...audits.map(({ number }) => number ?? 0));
  return (
    isUnbroken(audits) &&
    evidence.lapses.some(({ since, certificates }) => since >= latest && certificates === last)
  );
}

/** Whether an audit that came after a failure or a restriction may have been passed before the end of the moment. */
export function mayHavePassedSince(
  isLater: (audit: PassedAudit) => boolean,
  evidence: Evidence,
  { before, after }: AuditsAround,
  { earliest, latest }: TaiInterval,
): boolean {
  const isInTime = (audit: PassedAudit): boolean =>
    audit.measured.earliest <= latest || endOf(audit) <= latest;
  if (evidence.passes.some((audit) => isLater(audit) && isInTime(audit))) return true;
  if (
    after === null ||
    (before === null ? after.number === 1 : isUnbroken(passesBetween(evidence, before, after)))
  )
    return false;
  if ((before ?? after).number !== null) return true;
  // Without numbered certificates, a bracket may lack the audits inside the moment. An instant has none, nor has a run of failures.
  return earliest < latest && after.standing?.lastFailure !== after.sequence - 1;
}

/** Whether this failure came before the moment, and was the last word on the clock until the moment's end. */
export function isFailedThroughout(
  { sequence, time }: FailedAudit,
  evidence: Evidence,
  around: AuditsAround,
  moment: TaiInterval,
): boolean {
  const record = evidence.failures.find((failure) => failure.sequence === sequence);
  // The instant of the measurement itself precedes its record. For a token only cluster time counts, which no single node can misstate.
  const isMeasured =
    moment.earliest === moment.latest && record?.began != null && record.began <= moment.earliest;
  if (time === null || (time > moment.earliest && !isMeasured)) return false;
  // A failure that was recorded late may have been measured before passes with lower numbers.
  const known = record?.tokenAudit?.begunAfter ?? sequence;
  return !mayHavePassedSince((audit) => audit.sequence > known, evidence, around, moment);
}

/**
 * Whether an audit may have been measured between the audits with these numbers. An audit by token is numbered when it is recorded, and
 * its node may have been cut off while other nodes audited.
 */
export const mayLieBetween = (
  { sequence, tokenAudit }: MeasurementRecord,
  from: number,
  to: number,
): boolean => sequence > from && (sequence < to || (tokenAudit !== null && tokenAudit.begunAfter < to));

/**
 * The first failed audit between two passes, or null. Each measurement names the last failure before it, so a failure whose record was
 * omitted is still found, only without its time.
 */
export function failureBetween(
  { failures, standings }: Evidence,
  from: PassedAudit | null,
  to: PassedAudit | null,
): FailedAudit | null {
  const [low, high] = [from?.sequence ?? 0, to?.sequence ?? Infinity];
  const recorded = failures.filter((failure) => mayLieBetween(failure, low, high));
  const named = standings.map(({ lastFailure }) => lastFailure).filter((one) => low < one && one < high);
  const first = Math.min(...recorded.map(({ sequence }) => sequence), ...named);
  if (first === Infinity) return null;
  return { sequence: first, time: recorded.find(({ sequence }) => sequence === first)?.time ?? null };
}
