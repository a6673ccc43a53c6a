import type { LeafIndex } from '#audit/types.js';
import { hasFeature } from '#evidence/features.js';
import { orderFormat, reason } from '#evidence/order-fields.js';
import { voidForStop } from '../audits/apply.js';
import type { Happened } from '../commands/commands.js';
import { interlockFact } from '../subscribers/notice-kinds.js';
import { notify } from '../subscribers/outbox.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { isOrderedStop } from '../recovery/hold.js';
import { accept, refuse } from '../refusals.js';
import { markReportsAffected } from '../subscribers/reports.js';
import { openIncident } from '../entries/register.js';
import { withRestriction, restrictionFields } from '../audits/device-state.js';
import type { DeviceState } from '../state.js';
import type { ApplyContext } from '../apply-context.js';
import { device } from './fields.js';
import { orderKind, type GivenFor } from './kind.js';

/**
 * Stops a device. This also affects audits that are under way: nothing that was measured before the stop is certified after it. A node that
 * cannot commit the order executes it anyway and has it recorded later.
 */
export const stopClient = orderKind(orderFormat('stopClient', { device, reason }), {
  roles: ['admin', 'operator', 'security-officer'],
  approval: 'atOnce',
  supersedes: ({ device }) => ({ command: 'releaseClient', device }),
  record: 'stopOrder',
  recordFields: (order) => ({ device: order.device, reason: order.reason }),
  apply: (context, order, given) => {
    const entry = context.state.devices.get(order.device);
    if (entry === undefined) return refuse('DEVICE_UNKNOWN');
    const { stop } = entry.device;
    // A stop that only comes from an interruption or a hold is replaced, because the device would issue again when that ends.
    if (stop !== null && isOrderedStop(stop)) {
      return hasFeature(context.state.version, 'datedStops') && isDated(context.happened)
        ? accept(recordStop(context, entry, given, stop.leaf))
        : refuse('ALREADY_STOPPED');
    }
    const lastAuditPassed = entry.recent.at(-1)?.outcome?.kind === 'certified';
    const leaf = recordStop(context, entry, given);
    entry.device = { ...entry.device, stop: { leaf, reason: order.reason, acknowledgedLeaf: null } };
    context.events.push({ kind: 'stopOrdered', device: entry.device });
    voidForStop(context, new Set([order.device]));
    const subscribers = [entry.device.subscriber];
    const facts = { device: order.device, ...interlockFact(entry.device) };
    notify(context, { kind: 'deviceStopped', leaf, subscribers, facts });
    // A device that was passing its audits is stopped without notice, so its subscriber is due an explanation.
    if (lastAuditPassed && stop === null)
      openIncident(context, { cause: 'emergencyStop', leaf, subscribers });
    return accept(leaf);
  },
});

/** Whether the time of a delayed stop is known. A node that never knew the time can only report that it executed the stop. */
export const isDated = (happened: Happened | undefined): happened is Happened =>
  happened !== undefined && happened.earliest > 0n;

/**
 * Records that a node had executed a stop order earlier than the existing record of the stop says. Evidence about that period depends on
 * this; the stop in force does not change.
 * @param known the leaf of the existing record
 */
export function backdateStop(
  context: ApplyContext,
  id: string,
  given: GivenFor<'stopOrder'>,
  known: LeafIndex,
): void {
  const entry = context.state.devices.get(id);
  if (entry !== undefined) recordStop(context, entry, given, known);
}

function recordStop(
  context: ApplyContext,
  entry: DeviceState,
  { record }: GivenFor<'stopOrder'>,
  known?: LeafIndex,
): LeafIndex {
  const leaf = record({
    extends: known,
    ...restrictionFields(context.state, entry.device),
    ...context.delay,
  });
  entry.device = withRestriction(context.state, entry.device);
  if (isDated(context.happened)) {
    // Existing reports may assume that the device was not stopped in this period.
    const seconds = (time: TaiNs): bigint => time / NS_PER_S;
    const { subscriber } = entry.device;
    markReportsAffected(context, leaf, {
      ...{ subscriber, from: seconds(context.happened.latest), to: seconds(context.time) },
    });
  }
  return leaf;
}
