import { orNull, orderFormat, reason } from '#evidence/order-fields.js';
import { allSubscribers } from '../subscribers/entry-notices.js';
import { openIncident } from '../entries/register.js';
import { accept, refuse } from '../refusals.js';
import {
  beginInterruption,
  checkScope,
  noticeScopeOf,
  planInterruption,
  subscribersIn,
} from '../subscribers/interruptions.js';
import { notify } from '../subscribers/outbox.js';
import { instant, serviceScope } from './fields.js';
import { orderKind } from './kind.js';
import { policyValue } from '../policy.js';

/**
 * Interrupts the service. Subscribers are notified of a planned interruption at once, and it begins after the notice period of the policy.
 * An emergency needs no notice period, begins at once, and opens an incident.
 */
export const suspendService = orderKind(
  orderFormat('suspendService', {
    scope: serviceScope,
    /** Null for an emergency. */
    from: orNull(instant),
    /** When the service resumes automatically; null if it resumes only by an order. */
    until: orNull(instant),
    reason,
  }),
  {
    since: 6,
    notes: {
      scope: '`{of, name}`: `all`, or a `site`, `subscriber`, `device`',
      from: 'TAI ns; `null`: an emergency, at once',
      until: 'TAI ns; `null`: until it is ordered',
    },
    roles: ['admin', 'operator', 'security-officer'],
    approval: 'atOnce',
    needsFullApproval: ({ from }) => from !== null,
    record: 'serviceSuspended',
    recordFields: ({ scope, from, until, reason }) => ({
      scope: { ...scope },
      from: from ?? undefined,
      until: until ?? undefined,
      reason,
    }),
    apply: (context, { scope, from, until, reason }, { record }) => {
      const { state, time } = context;
      const suspension = policyValue(state.policy, 'suspensionNotice');
      if (from !== null && from < time + suspension) return refuse('NOTICE_TOO_SHORT');
      if (until !== null && until <= (from ?? time))
        return refuse('SCOPE_NOT_ALLOWED', 'it would end before it begins');
      const fault = checkScope(state, scope);
      if (fault !== null) return fault;
      const leaf = record();
      const subscribers = subscribersIn(state, scope);
      const planned = planInterruption(state, {
        leaf,
        scope,
        from: from ?? time,
        until,
        isFinal: false,
        reason,
      });
      if (from === null) {
        beginInterruption(context, planned);
        openIncident(context, {
          cause: 'emergencyStop',
          leaf,
          sites: scope.of === 'site' ? [scope.name] : [],
          subscribers: subscribers === 'all' ? allSubscribers(state) : subscribers,
        });
      }
      notify(context, {
        kind: 'serviceSuspended',
        leaf,
        subscribers,
        facts: {
          ...noticeScopeOf(scope),
          from: planned.from,
          until: until ?? undefined,
          emergency: from === null,
        },
      });
      return accept(leaf);
    },
  },
);
