import { orderFormat } from '../../verify/order-fields.js';
import { changeDevice } from '../audits/sessions.js';
import { encodeAuditPolicy } from '../policy.js';
import { accept, refuse } from '../refusals.js';
import { policyFor } from '../state.js';
import { notifyDevicePolicyChange } from '../subscribers/policy-change-notices.js';
import { auditPolicy, device } from './fields.js';
import { orderKind } from './kind.js';

/** Replaces the device's overrides of the audit policy as a whole. */
export const setDevicePolicy = orderKind(orderFormat('setDevicePolicy', { device, policy: auditPolicy }), {
  notes: { policy: 'replaces all overrides' },
  roles: ['admin', 'operator'],
  approval: 'permits',
  record: 'devicePolicy',
  recordFields: (order) => ({ device: order.device, policy: encodeAuditPolicy(order.policy) }),
  apply: (context, order, { record }) => {
    const entry = context.state.devices.get(order.device);
    if (entry === undefined) return refuse('DEVICE_UNKNOWN');
    const leaf = record();
    const before = policyFor(context.state.policy, entry.device);
    changeDevice(context, entry, { policy: order.policy });
    notifyDevicePolicyChange(
      context,
      leaf,
      entry.device,
      before,
      policyFor(context.state.policy, entry.device),
    );
    return accept(leaf);
  },
});
