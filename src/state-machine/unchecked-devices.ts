/** What the state tells src/verify/doubts/lease-runs.ts about a device from which tokens could leave unchecked. */

import { NS_PER_S } from '../time/types.js';
import { hasFeature } from '../verify/features.js';
import type { InterlockReport } from '../verify/interlock-report.js';
import type { ApplyContext } from './apply-context.js';
import { leasesOf } from './audits/leases.js';
import { memberInForce } from './members/members.js';
import type { Audit, Judgement } from './model.js';
import type { RecordFields } from './records.js';
import { policyFor, type DeviceState } from './state.js';

export const checksEachToken = (report: InterlockReport | null | undefined): boolean =>
  report?.checks === 'token' || report?.checks === 'clock';

/**
 * The field `unchecked` of a measurement. The device's statement at its previous audit counts too, because it may have been restarted
 * with other settings under the same lease.
 * @param entry as it was before this audit
 */
export function uncheckedField(
  { state, node }: ApplyContext,
  { device, recent }: DeviceState,
  { verdict }: Judgement,
  interlock: InterlockReport | null | undefined,
): Pick<RecordFields<'measurement'>, 'unchecked'> {
  const { until } = leasesOf(device);
  if (verdict !== 'fail' || !hasFeature(state.version, 'lastingDoubts')) return {};
  if (device.tokenAudit !== undefined || until === 0n || [interlock, device.interlock].every(checksEachToken))
    return {};
  const last = recent.findLast(({ outcome }) => outcome?.kind === 'certified');
  const byLease = until - (last?.policy ?? policyFor(state.policy, device)).lease;
  // An earlier, longer lease may outlast that of the last certificate, whose measurement preceded its record.
  const byRecord = last === undefined ? byLease : last.deadline - last.policy.voidAfter - NS_PER_S;
  const site = memberInForce(state, node)?.site ?? '';
  return { unchecked: { since: byLease < byRecord ? byLease : byRecord, until, site } };
}

/** Spares the audits of a sound device with a lease, which are nearly all, from decoding their records again. */
export const mayChangeRun = ({ device }: DeviceState, { judgement }: Audit): boolean =>
  device.tokenAudit !== undefined || judgement.verdict === 'fail' || (device.unitClocks ?? []).length > 0;
