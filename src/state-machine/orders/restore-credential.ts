import { orderFormat, reason, spki } from '#evidence/order-fields.js';
import { setCredentialStatus } from '../audits/device-keys.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Restores a suspended key of a device. */
export const restoreCredential = orderKind(orderFormat('restoreCredential', { device, spki, reason }), {
  roles: ['admin', 'security-officer'],
  approval: 'permits',
  record: 'credential',
  recordFields: (order) => ({
    device: order.device,
    spki: order.spki,
    reason: order.reason,
    change: 'restored',
  }),
  introducedKeys: ({ spki }) => [spki],
  apply: (context, order, { record }) => setCredentialStatus(context, order, 'restored', record),
});
