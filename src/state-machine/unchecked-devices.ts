/** What the state tells src/evidence/doubts/open-lease-runs.ts about a device from which tokens could leave unchecked. */

import { durNs, NS_PER_S, type DurNs } from '#base/time/types.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';
import { hasFeature } from '#evidence/features.js';
import { earliestBoot, hostReportOfReadings, type HostReport } from '#evidence/host-report.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { REPORT_MARGIN } from '#evidence/doubts/measured-error.js';
import { PROPOSAL_REACH } from '#evidence/doubts/proposals.js';
import { max, min } from '#evidence/doubts/written-times.js';
import type { ApplyContext } from './apply-context.js';
import { leasesOf } from './audits/leases.js';
import { bestSample, decide, measuredAt } from './audits/verdict.js';
import { memberInForce } from './members/members.js';
import type { Audit, Device, Judgement } from './model.js';
import type { RecordFields } from './records.js';
import { policyFor, type DeviceState, type State } from './state.js';
import { hasUnitThatDoesNotRecord } from './units.js';

export const checksEachToken = (report: InterlockReport | null | undefined): boolean =>
  report?.checks === 'token' || report?.checks === 'clock';

/**
 * Whether a token of a wrong clock could leave this device, and look like a right one. That each token is checked is only the
 * device's own statement, so from version 10 on it counts only where a token needs its record.
 * @param statements of the device about its checks
 */
function isUnchecked(version: number, device: Device, statements: readonly Device['interlock'][]): boolean {
  if (device.tokenAudit !== undefined) return false;
  // Without a lease of its own, a device can only pass its tokens off as those of a partner with the same key.
  if (leasesOf(device).until === 0n)
    return hasFeature(version, 'clockFindings') && hasUnitThatDoesNotRecord(device);
  return (
    !statements.every(checksEachToken) ||
    (hasFeature(version, 'openLeaseRuns') && hasUnitThatDoesNotRecord(device))
  );
}

/**
 * The field `unchecked` of a measurement. The device's statement at its previous audit counts too, because it may have been restarted
 * with other settings under the same lease.
 *
 * From version 11 on, a finding begins at the latest of the last pass, the registration and the host's boot. The start of the device's
 * program would not do, because restarting the program would then shorten the doubt.
 *
 *   true time      ─ pass ── host is off ───────── boot ── fail ── pass ──
 *   may be wrong                                     [───────────────]
 *
 * @param entry as it was before this audit
 */
export function uncheckedField(
  { state, node, genesis }: ApplyContext,
  entry: DeviceState,
  { facts, judgement }: Pick<Audit, 'facts' | 'judgement'>,
  interlock: Device['interlock'],
): Pick<RecordFields<'measurement'>, 'unchecked'> {
  const [{ device }, best] = [entry, bestSample(facts.samples)];
  const isWrong = judgement.verdict === 'fail' || interlock?.wrongProbe !== undefined;
  if (!isWrong || !hasFeature(state.version, 'lastingDoubts')) return {};
  if (!isUnchecked(state.version, device, [interlock, device.interlock])) return {};
  const { until } = leasesOf(device);
  const site = memberInForce(state, node)?.site ?? '';
  // Cluster time is zero until a node of a new cluster knows the time.
  const passed = until === 0n ? max(device.registeredAt ?? 0n, genesis.createdAt) : lastPassOf(state, entry);
  if (!hasFeature(state.version, 'clockFindings') || best === null)
    return { unchecked: { since: passed, until, site } };
  const [host, measured] = [hostReportOfReadings(facts.clientStatement), measuredAt(facts, best).earliest];
  const since = max(passed, earliestBoot(measured, host?.uptime));
  // A node may have held the readings back until the clock had passed again.
  const isAdmitted =
    measured >= passed && admitsFinding(judgement, policyFor(state.policy, device).limit, host, interlock);
  return { unchecked: { since, until, site, admitted: isAdmitted ? true : undefined } };
}

function lastPassOf(state: State, { device, recent }: DeviceState): bigint {
  const last = recent.findLast(({ outcome }) => outcome?.kind === 'certified');
  const byLease = leasesOf(device).until - (last?.policy ?? policyFor(state.policy, device)).lease;
  // An earlier, longer lease may outlast that of the last certificate, whose measurement preceded its record.
  return last === undefined ? byLease : min(byLease, last.deadline - last.policy.voidAfter - NS_PER_S);
}

/**
 * Whether the device has signed the very error that this audit records. The node alone dates the readings, so it could otherwise turn a
 * small admitted error into a large one.
 */
export function admitsFinding(
  { verdict, low, high }: Pick<Judgement, 'verdict' | 'low' | 'high'>,
  limit: DurNs,
  host: HostReport | null,
  interlock: InterlockReport | null | undefined,
): boolean {
  if (verdict !== 'fail') return interlock?.wrongProbe !== undefined && decide(low, high, limit) === 'pass';
  const stated = host?.wrongClock;
  return (
    stated !== undefined &&
    decide(durNs(stated.low), durNs(stated.high), limit) === 'fail' &&
    stated.low - REPORT_MARGIN <= low &&
    high <= stated.high + REPORT_MARGIN
  );
}

const hasOpenRuns = ({ state }: ApplyContext, device: Device): boolean =>
  hasFeature(state.version, 'openLeaseRuns') && isUnchecked(state.version, device, [device.interlock]);

/** The field `unchecked` of a `tokenFault`. */
export const uncheckedFieldOfReport = (
  context: ApplyContext,
  device: Device,
  report: TokenFault,
): Pick<RecordFields<'tokenFault'>, 'unchecked'> =>
  hasOpenRuns(context, device) ? wrongClockOfFault(report, context.time, device.interlock) : {};

/** The field `unchecked` of a `wrongTokens`. */
export const uncheckedFieldOfWrongTokens = (
  context: ApplyContext,
  device: Device,
  report: WrongTokens,
): Pick<RecordFields<'wrongTokens'>, 'unchecked'> =>
  hasOpenRuns(context, device) ? wrongClockOfWithheld(report, context.time, device.wrongTokens?.at) : {};

/**
 * A program may also report a fault that ended long ago, which says nothing about its clock now. An agent without the gate reports the times
 * that the clock wrote, and any other device the true times at which it was wrong.
 * @param time of the report's record
 * @param interlock what the device stated in its last audit
 */
export function wrongClockOfFault(
  { at, from, until, offset }: TokenFault,
  time: bigint,
  interlock: InterlockReport | null | undefined,
): Pick<RecordFields<'tokenFault'>, 'unchecked'> {
  if (until < at + min(offset, 0n)) return {};
  const since = interlock?.checks === 'hostClock' ? from - (offset - REPORT_MARGIN) : from;
  return { unchecked: { since: max(0n, min(since, min(at, time))), at: min(at, time) } };
}

/**
 * An agent of release 0.5 does not say when it last saw the clock right, and nothing else bounds that time. Its report therefore reaches
 * back to its previous report, or as far as any proposal counts before people decide.
 * @param time of the report's record
 * @param previous the date of the device's previous report of withheld tokens
 */
export function wrongClockOfWithheld(
  report: WrongTokens,
  time: bigint,
  previous = 0n,
): Pick<RecordFields<'wrongTokens'>, 'unchecked'> {
  const { from, low, high } = report.clock ?? {
    from: max(previous, report.from - PROPOSAL_REACH),
    low: report.offset,
    high: report.offset,
  };
  const at = min(report.at, time);
  return { unchecked: { since: max(0n, min(min(from, report.from), at)), at, low, high } };
}

/** Spares the audits of a sound device with a lease, which are nearly all, from decoding their records again. */
export const mayChangeRun = ({ device }: DeviceState, { judgement }: Audit): boolean =>
  device.tokenAudit !== undefined ||
  judgement.verdict === 'fail' ||
  device.interlock?.wrongProbe !== undefined ||
  (device.unitClocks ?? []).length > 0;
