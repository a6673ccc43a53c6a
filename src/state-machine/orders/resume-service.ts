import { orderFormat, reason, uint } from '#evidence/order-fields.js';
import { notify } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import {
  endInterruption,
  noticeScopeOf,
  subscribersIn,
  removeInterruption,
} from '../subscribers/interruptions.js';
import { orderKind } from './kind.js';

/** Ends an interruption, or cancels one that has not begun. */
export const resumeService = orderKind(
  orderFormat('resumeService', {
    /** Leaf of the order that interrupts the service. */
    service: uint(),
    reason,
  }),
  {
    since: 6,
    notes: { service: 'leaf of the order' },
    roles: ['admin'],
    approval: 'permits',
    record: 'serviceResumed',
    recordFields: ({ service, reason }) => ({ service, reason }),
    apply: (context, { service }, { record }) => {
      const { state, time } = context;
      const interruption = state.interruptions.find(({ leaf }) => leaf === service);
      if (interruption === undefined) return refuse('NOT_INTERRUPTED');
      const { scope, hasBegun, isFinal } = interruption;
      if (isFinal && hasBegun) return refuse('SERVICE_TERMINATED');
      const leaf = record();
      if (hasBegun) endInterruption(context, interruption);
      else removeInterruption(state, interruption);
      const facts = { ...noticeScopeOf(scope), from: time };
      notify(context, { kind: 'serviceResumed', leaf, subscribers: subscribersIn(state, scope), facts });
      return accept(leaf);
    },
  },
);
