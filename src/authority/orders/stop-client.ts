import type { LeafIndex } from '../../audit/types.js';
import { orderFormat, reason } from '../../verify/order-fields.js';
import { voidForStop } from '../audits/apply.js';
import type { Happened } from '../commands/commands.js';
import { tell } from '../subscribers/outbox.js';
import { NS_PER_S, type TaiNs } from '../../time/types.js';
import { isOrderedStop } from '../recovery/hold.js';
import { accept, refuse } from '../refusals.js';
import { bearsOnReports } from '../subscribers/reports.js';
import { openIncident } from '../entries/register.js';
import { restricted, restrictionFields } from '../audits/standing.js';
import type { DeviceState } from '../state.js';
import type { Turn } from '../apply-context.js';
import { device } from './fields.js';
import { orderKind, type GivenFor } from './kind.js';

/**
 * Stops a device. This also affects audits that are under way: nothing that was measured before the stop is certified after it.
 * A node that cannot commit the order carries it out all the same and has it recorded later.
 */
export const stopClient = orderKind(orderFormat('stopClient', { device, reason }), {
  roles: ['admin', 'operator', 'security-officer'],
  approval: 'atOnce',
  ends: ({ device }) => ({ command: 'releaseClient', device }),
  record: 'stopOrder',
  repeats: (order) => ({ device: order.device, reason: order.reason }),
  obey: (turn, order, given) => {
    const entry = turn.state.devices.get(order.device);
    if (entry === undefined) return refuse('DEVICE_UNKNOWN');
    const { stop } = entry.device;
    // One that only an interruption of the service or a hold stopped would issue again when that ends.
    if (stop !== null && isOrderedStop(stop)) {
      return turn.state.version >= 6 && isDated(turn.happened)
        ? accept(recordStop(turn, entry, given, stop.leaf))
        : refuse('ALREADY_STOPPED');
    }
    const wasWell = entry.recent.at(-1)?.outcome?.kind === 'certified';
    const leaf = recordStop(turn, entry, given);
    entry.device = { ...entry.device, stop: { leaf, reason: order.reason, acknowledgedLeaf: null } };
    turn.events.push({ kind: 'stopOrdered', device: entry.device });
    voidForStop(turn, new Set([order.device]));
    const subscribers = [entry.device.subscriber];
    tell(turn, { kind: 'deviceStopped', leaf, subscribers, facts: { device: order.device } });
    // Who was stopped without a fault of its own, and without notice, is owed an explanation.
    if (wasWell && stop === null) openIncident(turn, { cause: 'emergencyStop', leaf, subscribers });
    return accept(leaf);
  },
});

/** A node that never knew the time can say that it carried out a stop, but not when. */
export const isDated = (happened: Happened | undefined): happened is Happened =>
  happened !== undefined && happened.earliest > 0n;

/**
 * Puts on record that a node had carried out a stop order before the record that is known of the stop. Evidence about that time rests
 * on it; what stands against the device stays as it is.
 * @param known leaf of that record
 */
export function dateBackStop(turn: Turn, id: string, given: GivenFor<'stopOrder'>, known: LeafIndex): void {
  const entry = turn.state.devices.get(id);
  if (entry !== undefined) recordStop(turn, entry, given, known);
}

function recordStop(
  turn: Turn,
  entry: DeviceState,
  { record }: GivenFor<'stopOrder'>,
  known?: LeafIndex,
): LeafIndex {
  const leaf = record({ extends: known, ...restrictionFields(turn.state, entry.device), ...turn.delay });
  entry.device = restricted(turn.state, entry.device);
  if (isDated(turn.happened)) {
    // Reports may have been made that count on the device until then.
    const seconds = (time: TaiNs): bigint => time / NS_PER_S;
    const { subscriber } = entry.device;
    bearsOnReports(turn, leaf, {
      ...{ subscriber, from: seconds(turn.happened.latest), to: seconds(turn.time) },
    });
  }
  return leaf;
}
