import { firstVersionWith } from '#evidence/features.js';
import { optional, orderFormat } from '#evidence/order-fields.js';
import { changeDevice } from '../audits/sessions.js';
import { accept, refuse } from '../refusals.js';
import { policyFor } from '../state.js';
import { notifyDevicePolicyChange } from '../subscribers/policy-change-notices.js';
import { auditPolicy, device, maxTokens } from './fields.js';
import { orderKind } from './kind.js';
import type { AuditPolicy } from '../model.js';

export interface DevicePolicy {
  readonly device: string;
  readonly policy: Partial<AuditPolicy>;
  readonly maxTokens?: number | undefined;
}

/** Replaces the device's overrides of the audit policy as a whole. */
export const setDevicePolicy = orderKind(
  orderFormat<'setDevicePolicy', DevicePolicy>('setDevicePolicy', {
    device,
    policy: auditPolicy,
    maxTokens: optional(maxTokens),
  }),
  {
    requiredVersion: (order) => (order.maxTokens === undefined ? 0 : firstVersionWith.tokenAudits),
    notes: {
      policy: 'replaces all overrides',
      maxTokens: 'optional, from version 7: the budget of an audit by token',
    },
    roles: ['admin', 'operator'],
    approval: 'permits',
    record: 'devicePolicy',
    recordFields: (order) => ({
      device: order.device,
      policy: order.policy,
      maxTokens: order.maxTokens,
    }),
    apply: (context, order, { record }) => {
      const entry = context.state.devices.get(order.device);
      if (entry === undefined) return refuse('DEVICE_UNKNOWN');
      const { tokenAudit } = entry.device;
      if (tokenAudit === undefined && order.maxTokens !== undefined) return refuse('WRONG_AUDIT_METHOD');
      const leaf = record();
      const before = policyFor(context.state.policy, entry.device);
      changeDevice(context, entry, {
        policy: order.policy,
        ...(tokenAudit && { tokenAudit: { ...tokenAudit, maxTokens: order.maxTokens } }),
      });
      notifyDevicePolicyChange(
        context,
        leaf,
        entry.device,
        before,
        policyFor(context.state.policy, entry.device),
      );
      return accept(leaf);
    },
  },
);
