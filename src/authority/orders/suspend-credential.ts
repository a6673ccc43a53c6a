import { orderFormat, reason, spki } from '../../verify/order-fields.js';
import { judgeCredential } from '../audits/device-keys.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** A key of a device counts no more, until it is restored. What it signed and is not certified yet is void. */
export const suspendCredential = orderKind(orderFormat('suspendCredential', { device, spki, reason }), {
  roles: ['admin', 'security-officer'],
  approval: 'atOnce',
  ends: ({ device, spki }) => ({ command: 'restoreCredential', device, spki }),
  record: 'credential',
  repeats: (order) => ({
    device: order.device,
    spki: order.spki,
    reason: order.reason,
    change: 'suspended',
  }),
  obey: (turn, order, { record }) => judgeCredential(turn, order, 'suspended', record),
});
