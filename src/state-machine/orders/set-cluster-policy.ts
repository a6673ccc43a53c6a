import { orderFormat, uint, type Field } from '#evidence/order-fields.js';
import { canApprove } from '../approval/approvals.js';
import { changePolicy, newestKeyOf, policyFault, readChange, type PolicyChange } from '../policy.js';
import { accept, refuse } from '../refusals.js';
import { notifyClusterPolicyChange } from '../subscribers/policy-change-notices.js';
import { orderKind } from './kind.js';

const change: Field<PolicyChange> = {
  read: (reader, key) => reader.map(key, readChange),
  write: (value) => value,
};

/** Changes the cluster's policy, for audits that are measured from then on. */
export const setClusterPolicy = orderKind(
  orderFormat('setClusterPolicy', {
    /** The policy version that the person saw. The change is refused if another one is in force by now. */
    basedOn: uint(),
    change,
  }),
  {
    notes: { basedOn: 'version seen' },
    roles: ['admin'],
    requiredVersion: ({ change }) => newestKeyOf(change)?.version ?? 0,
    approval: 'permits',
    record: 'clusterPolicy',
    // The record holds the whole new policy instead; auditors check it by applying the change to the previous one
    // (src/operations/auditor/checks/orders.ts).
    recordFields: () => ({}),
    apply: (context, order, { record }) => {
      const { state, genesis } = context;
      if (order.basedOn !== state.policy.version) return refuse('POLICY_CHANGED');
      const policy = changePolicy(state.policy, order.change);
      const fault = policyFault(policy, genesis.lab);
      if (fault !== null) return refuse('POLICY_NOT_ALLOWED', fault);
      if (order.change.approvals !== undefined && !canApprove(state.people.known, policy.approvals ?? {}))
        return refuse(
          'POLICY_NOT_ALLOWED',
          'the policy asks for more signatures than there are people who can sign; appoint more people first',
        );
      const leaf = record({ policy });
      const before = state.policy;
      state.policy = policy;
      context.events.push({ kind: 'policyChanged', policy });
      notifyClusterPolicyChange(context, leaf, before.audit, policy.audit);
      return accept(leaf);
    },
  },
);
