import { countOf } from '#evidence/doubts/caps.js';
import {
  clockHistoryBody,
  readClockHistory,
  type ClockHistory,
} from '#evidence/doubts/earlier-versions/clock-history.js';
import { doubtBody, readDoubt, type Doubt } from '#evidence/doubts/doubt.js';
import { MAX_DOUBTS } from '#evidence/doubts/lists.js';
import { firstVersionWith } from '#evidence/features.js';
import { optional, orderFormat, orNull, uint, type Field } from '#evidence/order-fields.js';
import { updateDoubts } from '../doubts.js';
import { accept, refuse } from '../refusals.js';
import type { ApplyContext } from '../apply-context.js';
import { orderKind } from './kind.js';

/** The most doubts in one order, whose statement is limited to 16 KiB. */
export const MAX_ENTERED = 128;

const doubts: Field<readonly Doubt[]> = {
  read: (reader, key) => reader.maps(key, readDoubt, MAX_ENTERED),
  write: (list) => list.map(doubtBody),
};

const history: Field<ClockHistory> = {
  read: (reader, key) => reader.map(key, readClockHistory),
  write: clockHistoryBody,
};

export interface EnteredDoubts {
  readonly doubts: readonly Doubt[];
  readonly history?: ClockHistory | undefined;
  readonly logSize: number | null;
}

/**
 * Enters doubts whose causes are in the log but not in the state: those from before version 7, and those of a key that was reported without
 * its uses. From version 10 on it also enters the earlier history of keys and wrong clocks.
 * Apply cannot read the log, so the signers vouch for the list, and `taactl audit verify` compares it with the log.
 */
export const enterDoubts = orderKind(
  orderFormat<'enterDoubts', EnteredDoubts>('enterDoubts', {
    doubts,
    history: optional(history),
    logSize: orNull(uint()),
  }),
  {
    since: 7,
    requiredVersion: (order) => (order.history === undefined ? 0 : firstVersionWith.keyDoubts),
    notes: {
      doubts: 'what the log shows and the state lacks',
      history:
        'optional, from version 10: the earlier keys of devices, and the errors of earlier wrong clocks',
      logSize: 'with these, none is missing in so many leaves; `null` if more orders follow',
    },
    roles: ['admin', 'security-officer'],
    approval: 'permits',
    outlivesClosing: () => true,
    record: 'doubtsEntered',
    recordFields: (order) => ({
      doubts: order.doubts.map(doubtBody),
      history: order.history && clockHistoryBody(order.history),
      logSize: order.logSize ?? undefined,
    }),
    apply: (context, order, { record }) => {
      const known = context.state.doubts.doubts;
      const fault = order.doubts.map((doubt) => faultOf(context, doubt)).find((one) => one !== null);
      if (fault !== undefined) return refuse('DOUBT_NOT_ALLOWED', fault);
      if (order.logSize !== null && order.logSize > context.nextLeaf)
        return refuse('DOUBT_NOT_ALLOWED', `the log has fewer than ${order.logSize} leaves`);
      if (countOf(known) + countOf(order.doubts) > MAX_DOUBTS)
        return refuse('DOUBT_NOT_ALLOWED', `a cluster keeps at most ${MAX_DOUBTS} doubts`);
      const leaf = record();
      updateDoubts(context, leaf);
      return accept(leaf);
    },
  },
);

/** Why no record can have caused this doubt, or null. */
function faultOf(
  { nextLeaf }: ApplyContext,
  { id, cause, devices, node, key, amendment }: Doubt,
): string | null {
  if (id >= nextLeaf) return `the log has no record ${id}`;
  if (amendment !== null) return `doubt ${id} is entered as it was reported, and can then be corrected`;
  const isOfDevices = cause === 'deviceKey' || cause === 'unitKey';
  const isOfNode = cause === 'nodeKey' || cause === 'clockFault';
  const isOfKey = isOfDevices || cause === 'nodeKey';
  const isSorted = devices.every((device, i) => i === 0 || (devices[i - 1] as string) < device);
  return isOfDevices === devices.length > 0 &&
    isOfNode === (node !== null) &&
    isOfKey === (key !== null) &&
    isSorted
    ? null
    : `the devices, the node or the key of doubt ${id} do not fit its cause`;
}
