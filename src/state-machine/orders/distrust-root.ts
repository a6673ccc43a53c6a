import { hexOf } from '#base/bytes.js';
import { EVERYBODY } from '../register/entry.js';
import { bytes, orderFormat, reason } from '#evidence/order-fields.js';
import { openIncident } from '../entries/register.js';
import { trustedGenesis } from '../members/distrusted-roots.js';
import { currentMembership, memberInForce, targetMembership } from '../members/members.js';
import { accept, refuse } from '../refusals.js';
import { notify } from '../subscribers/outbox.js';
import { orderKind } from './kind.js';

/**
 * Distrusts a root of the genesis for good: no new connection, member or issuing certificate may rest on it. The order restricts, yet its
 * class is `permits`, because it cannot be undone and no root can be added. What was certified before stays valid.
 */
export const distrustRoot = orderKind(orderFormat('distrustRoot', { key: bytes({ length: 32 }), reason }), {
  since: 7,
  notes: { key: 'SHA-256 of the public key of a root in the genesis' },
  roles: ['admin'],
  approval: 'permits',
  record: 'rootDistrusted',
  recordFields: (order) => ({ key: order.key, reason: order.reason }),
  apply: (context, { key }, { record }) => {
    const { state, deps } = context;
    const remaining = trustedGenesis(context, [...state.distrustedRoots, { key }]);
    if (remaining.trustAnchors.length === trustedGenesis(context).trustAnchors.length)
      return refuse('ROOT_UNKNOWN');
    if (remaining.trustAnchors.length === 0)
      return refuse('ROOT_NEEDED', 'it is the last root that the cluster trusts, and no root can be added');
    // Includes a member that is ordered in: its certificate was checked when the order was applied, and is not checked again.
    const needing = [...currentMembership(state.members).members, ...targetMembership(state.members).members]
      .map((member) => memberInForce(state, member.id) ?? member)
      .filter((member) => deps.statements.memberFault(member, remaining, null, deps.verifier) !== null);
    if (needing.length > 0) {
      const names = [...new Set(needing.map(({ id }) => id))].join(', ');
      return refuse(
        'ROOT_NEEDED',
        `the issuing certificates of ${names} need this root; renew them under another root first (taactl ca renew-issuing, taactl node renew-issuing)`,
      );
    }
    const leaf = record();
    state.distrustedRoots = [...state.distrustedRoots, { key, leaf }];
    openIncident(context, { cause: 'keyCompromised', leaf, subscribers: [EVERYBODY] });
    notify(context, { kind: 'rootDistrusted', leaf, subscribers: 'all', facts: { root: hexOf(key) } });
    return accept(leaf);
  },
});
