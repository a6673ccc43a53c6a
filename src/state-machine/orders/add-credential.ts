import { equalBytes } from '#base/bytes.js';
import { orderFormat, spki } from '#evidence/order-fields.js';
import { changeDevice } from '../audits/sessions.js';
import { accept, refuse } from '../refusals.js';
import { MAX_CREDENTIALS } from '../state.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Registers an additional key for a device. */
export const addCredential = orderKind(orderFormat('addCredential', { device, spki }), {
  roles: ['admin', 'security-officer'],
  approval: 'permits',
  record: 'credential',
  recordFields: (order) => ({ device: order.device, spki: order.spki, change: 'added' }),
  introducedKeys: ({ spki }) => [spki],
  apply: (context, order, { record }) => {
    const entry = context.state.devices.get(order.device);
    if (entry === undefined) return refuse('DEVICE_UNKNOWN');
    if (entry.device.tokenAudit !== undefined) return refuse('WRONG_AUDIT_METHOD');
    const { credentials } = entry.device;
    if (credentials.some((known) => equalBytes(known.spki, order.spki))) return refuse('CREDENTIAL_EXISTS');
    if (credentials.length >= MAX_CREDENTIALS) return refuse('TOO_MANY_CREDENTIALS');
    const leaf = record();
    changeDevice(context, entry, { credentials: [...credentials, { spki: order.spki, suspended: false }] });
    return accept(leaf);
  },
});
