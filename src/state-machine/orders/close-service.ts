import { bytes, optional, orderFormat, reason } from '#evidence/order-fields.js';
import { recordRoot } from '../doubts.js';
import { accept, refuse } from '../refusals.js';
import { obstaclesToClosing } from '../subscribers/closing.js';
import { notify } from '../subscribers/outbox.js';
import { orderKind } from './kind.js';

/** Closes the cluster for good, and writes the final root of the doubts (src/evidence/doubts/closing.ts). */
export const closeService = orderKind(
  orderFormat<'closeService', { readonly successor?: Uint8Array | undefined; readonly reason: string }>(
    'closeService',
    { successor: optional(bytes({ length: 32 })), reason },
  ),
  {
    since: 11,
    notes: { successor: 'optional: the fingerprint of the genesis of another TAA' },
    roles: ['admin'],
    approval: 'permits',
    record: 'serviceClosed',
    recordFields: ({ successor, reason }) => ({ successor, reason }),
    apply: (context, { successor }, { record }) => {
      const { state, time } = context;
      const obstacles = obstaclesToClosing(state, time);
      if (obstacles.length > 0) return refuse('NOT_READY_TO_CLOSE', obstacles.join('; '));
      const leaf = record();
      state.closed = { at: time, ...(successor && { successor }) };
      // Each outside service is asked again at once, so that the closing need not wait a day for its anchor.
      state.anchors = [];
      notify(context, { kind: 'serviceClosed', leaf, subscribers: 'all', facts: { from: time } });
      recordRoot(context);
      return accept(leaf);
    },
  },
);
