import { orderFormat, reason, spki } from '#evidence/order-fields.js';
import { setCredentialStatus } from '../audits/device-keys.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Suspends a key of a device until it is restored. Uncertified audits that the key signed are voided. */
export const suspendCredential = orderKind(orderFormat('suspendCredential', { device, spki, reason }), {
  roles: ['admin', 'security-officer'],
  approval: 'atOnce',
  supersedes: ({ device, spki }) => ({ command: 'restoreCredential', device, spki }),
  record: 'credential',
  recordFields: (order) => ({
    device: order.device,
    spki: order.spki,
    reason: order.reason,
    change: 'suspended',
  }),
  apply: (context, order, { record }) => setCredentialStatus(context, order, 'suspended', record),
});
