import { orderFormat, reason } from '../../verify/order-fields.js';
import { tell } from '../subscribers/outbox.js';
import { noticePeriods } from '../policy.js';
import { accept, refuse } from '../refusals.js';
import { faultOfScope, narrowed, plan, subscribersIn } from '../subscribers/interruptions.js';
import { instant, serviceScope } from './fields.js';
import { orderKind } from './kind.js';

/** Ends the service permanently, after a notice period in which subscribers can move to another one. */
export const terminateService = orderKind(
  orderFormat('terminateService', { scope: serviceScope, from: instant, reason }),
  {
    since: 6,
    roles: ['admin'],
    approval: 'permits',
    record: 'serviceTerminated',
    repeats: ({ scope, from, reason }) => ({ scope: { ...scope }, from, reason }),
    obey: (turn, { scope, from, reason }, { record }) => {
      const { state, time } = turn;
      if (from < time + noticePeriods(state.policy).termination) return refuse('NOTICE_TOO_SHORT');
      if (scope.of === 'site')
        return refuse('SCOPE_NOT_ALLOWED', 'a site ends with its nodes: take them out of the cluster');
      const fault = faultOfScope(state, scope);
      if (fault !== null) return fault;
      const leaf = record();
      plan(state, { leaf, scope, from, until: null, isFinal: true, reason });
      const subscribers = subscribersIn(state, scope);
      tell(turn, { kind: 'serviceTerminated', leaf, subscribers, facts: { ...narrowed(scope), from } });
      return accept(leaf);
    },
  },
);
