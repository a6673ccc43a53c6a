import { equalBytes } from '../../base/bytes.js';
import { orderFormat, reason, spki } from '../../verify/order-fields.js';
import { judgeCredential, refuseElsewhere } from '../credentials.js';
import { tell } from '../outbox.js';
import type { Turn } from '../turn.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Somebody else may have the key: it is refused for ever, for every device that has it. */
export const revokeCredential = orderKind(orderFormat('revokeCredential', { device, spki, reason }), {
  since: 6,
  notes: { spki: 'refused for ever: somebody else may have it' },
  roles: ['admin', 'security-officer'],
  approval: 'atOnce',
  record: 'credential',
  repeats: (order) => ({
    device: order.device,
    spki: order.spki,
    reason: order.reason,
    change: 'compromised',
  }),
  obey: (turn, order, { record }) => {
    const outcome = judgeCredential(turn, order, 'compromised', record);
    if (outcome.ok && outcome.leaf !== null) {
      refuseElsewhere(turn, order, outcome.leaf);
      const subscribers = holdersOf(turn, order.spki);
      tell(turn, {
        kind: 'keyCompromised',
        leaf: outcome.leaf,
        subscribers,
        facts: { device: order.device },
      });
    }
    return outcome;
  },
});

/** Subscribers whose devices had the key. */
const holdersOf = ({ state }: Turn, spki: Uint8Array): readonly string[] =>
  [...state.devices.values()]
    .filter(({ device }) => device.credentials.some((key) => equalBytes(key.spki, spki)))
    .map(({ device }) => device.subscriber);
