import { orderFormat, reason } from '#evidence/order-fields.js';
import { notify } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import { stopIfInterrupted } from '../subscribers/interruptions.js';
import { withRestriction, restrictionFields } from '../audits/device-state.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Lifts the stop order against a device. */
export const releaseClient = orderKind(orderFormat('releaseClient', { device, reason }), {
  roles: ['admin'],
  approval: 'permits',
  record: 'stopRelease',
  recordFields: (order) => ({ device: order.device, reason: order.reason }),
  apply: (context, order, { record }) => {
    const entry = context.state.devices.get(order.device);
    if (entry === undefined) return refuse('DEVICE_UNKNOWN');
    if (entry.device.stop === null) return refuse('NOT_STOPPED');
    if (entry.device.held === true) return refuse('DEVICE_HELD');
    if (entry.device.stop.service !== undefined)
      return refuse('NOT_STOPPED', 'its service is interrupted: taactl service list shows until when');
    const stop = entry.device.stop.leaf;
    const leaf = record({ order: stop, ...restrictionFields(context.state, entry.device) });
    entry.device = { ...withRestriction(context.state, entry.device), stop: null };
    context.events.push({ kind: 'stopReleased', device: entry.device, order: stop });
    const subscribers = [entry.device.subscriber];
    notify(context, { kind: 'deviceReleased', leaf, subscribers, facts: { device: order.device } });
    // The service may have been interrupted while the device was stopped for a reason of its own.
    stopIfInterrupted(context, entry);
    return accept(leaf);
  },
});
