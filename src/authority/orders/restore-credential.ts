import { orderFormat, reason, spki } from '../../verify/order-fields.js';
import { judgeCredential } from '../audits/device-keys.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Restores a suspended key of a device. */
export const restoreCredential = orderKind(orderFormat('restoreCredential', { device, spki, reason }), {
  roles: ['admin', 'security-officer'],
  approval: 'permits',
  record: 'credential',
  repeats: (order) => ({ device: order.device, spki: order.spki, reason: order.reason, change: 'restored' }),
  brings: ({ spki }) => [spki],
  obey: (turn, order, { record }) => judgeCredential(turn, order, 'restored', record),
});
