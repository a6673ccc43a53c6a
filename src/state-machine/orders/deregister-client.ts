import { orderFormat, reason } from '#evidence/order-fields.js';
import { recordHeldKeys } from '../doubts.js';
import { accept, refuse } from '../refusals.js';
import { optOut } from '../subscribers/coverage.js';
import { removeSubscriberIfUnused } from '../subscribers/subscribers.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/**
 * Takes back the registration of a device that was never measured. One that was measured stays, because its audit numbers,
 * stop orders and suspended keys must not be forgotten.
 */
export const deregisterClient = orderKind(orderFormat('deregisterClient', { device, reason }), {
  notes: { device: 'never measured' },
  roles: ['admin'],
  approval: 'routine',
  record: 'deregistration',
  recordFields: (order) => ({ device: order.device, reason: order.reason }),
  apply: (context, order, { record }) => {
    const { devices, identities } = context.state;
    const known = devices.get(order.device)?.device;
    if (known === undefined) return refuse('DEVICE_UNKNOWN');
    if (known.lastSequence > 0) return refuse('DEVICE_MEASURED');
    if (known.units?.group !== undefined) return refuse('DEVICE_IN_GROUP');
    // Otherwise the device could be registered again, and would then work without a release.
    if (known.held === true) return refuse('DEVICE_HELD');
    if (known.credentials.some(({ compromised }) => compromised))
      return refuse('KEY_COMPROMISED', 'a device with a revoked key cannot be deregistered');
    const leaf = record();
    optOut(context.state, known.id);
    devices.delete(known.id);
    identities.delete(known.identity);
    context.state.certificates.delete(known.id);
    removeSubscriberIfUnused(context.state, known.subscriber);
    if (known.standing?.units != null)
      recordHeldKeys(context, [{ id: known.id, subscriber: known.subscriber }]);
    context.events.push({ kind: 'deviceRemoved', device: known });
    return accept(leaf);
  },
});
