import { oneOf, orderFormat, reason } from '#evidence/order-fields.js';
import { memberInForce } from '../members/members.js';
import { clockReleases } from '../model.js';
import { accept, refuse } from '../refusals.js';
import { node } from './fields.js';
import { orderKind } from './kind.js';

/** Releases one node's clock: the node does it when it applies this entry, once. */
export const releaseClock = orderKind(
  orderFormat('releaseClock', { clock: node, what: oneOf(clockReleases), reason }),
  {
    notes: { clock: 'node', what: '`latch`, `highWater`, `leap`' },
    roles: ['admin'],
    approval: 'permits',
    // Other waiting releases end, because they must not clear a latch that the clock sets after this release.
    supersedes: ({ clock, what }) => ({ command: 'releaseClock', clock, what }),
    record: 'clockRelease',
    recordFields: (order) => ({ clock: order.clock, what: order.what, reason: order.reason }),
    apply: (context, { clock, what }, { record }) => {
      const { state } = context;
      if (memberInForce(state, clock) === undefined) return refuse('NODE_UNKNOWN');
      const leaf = record();
      const earlier = state.releases.get(clock) ?? [];
      state.releases.set(clock, [...earlier.filter((release) => release.what !== what), { what, leaf }]);
      context.events.push({ kind: 'clockReleased', node: clock, what, leaf });
      return accept(leaf);
    },
  },
);
