import { orderFormat, reason, uint } from '../../verify/order-fields.js';
import { tell } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import { end, narrowed, subscribersIn, withdraw } from '../subscribers/interruptions.js';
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
    repeats: ({ service, reason }) => ({ service, reason }),
    obey: (turn, { service }, { record }) => {
      const { state, time } = turn;
      const interruption = state.interruptions.find(({ leaf }) => leaf === service);
      if (interruption === undefined) return refuse('NOT_INTERRUPTED');
      const { scope, hasBegun, isFinal } = interruption;
      if (isFinal && hasBegun) return refuse('SERVICE_TERMINATED');
      const leaf = record();
      if (hasBegun) end(turn, interruption);
      else withdraw(state, interruption);
      const facts = { ...narrowed(scope), from: time };
      tell(turn, { kind: 'serviceResumed', leaf, subscribers: subscribersIn(state, scope), facts });
      return accept(leaf);
    },
  },
);
