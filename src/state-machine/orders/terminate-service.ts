import { orderFormat, reason } from '#evidence/order-fields.js';
import { notify } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import { checkScope, noticeScopeOf, planInterruption, subscribersIn } from '../subscribers/interruptions.js';
import { instant, serviceScope } from './fields.js';
import { orderKind } from './kind.js';
import { policyValue } from '../policy.js';

/** Ends the service permanently, after a notice period in which subscribers can move to another one. */
export const terminateService = orderKind(
  orderFormat('terminateService', { scope: serviceScope, from: instant, reason }),
  {
    since: 6,
    roles: ['admin'],
    approval: 'permits',
    record: 'serviceTerminated',
    recordFields: ({ scope, from, reason }) => ({ scope: { ...scope }, from, reason }),
    apply: (context, { scope, from, reason }, { record }) => {
      const { state, time } = context;
      if (from < time + policyValue(state.policy, 'terminationNotice')) return refuse('NOTICE_TOO_SHORT');
      if (scope.of === 'site')
        return refuse(
          'SCOPE_NOT_ALLOWED',
          'a site cannot be terminated; remove its nodes with taactl node remove',
        );
      const fault = checkScope(state, scope);
      if (fault !== null) return fault;
      const leaf = record();
      planInterruption(state, { leaf, scope, from, until: null, isFinal: true, reason });
      const subscribers = subscribersIn(state, scope);
      notify(context, {
        kind: 'serviceTerminated',
        leaf,
        subscribers,
        facts: { ...noticeScopeOf(scope), from },
      });
      return accept(leaf);
    },
  },
);
