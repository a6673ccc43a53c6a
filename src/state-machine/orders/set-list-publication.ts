import { oneOf, orderFormat, reason } from '#evidence/order-fields.js';
import { changeDevice } from '../audits/sessions.js';
import { accept, refuse } from '../refusals.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Records whether the subscriber agrees that a device's token lists are published. They show its volume, which coverage statements do not. */
export const setListPublication = orderKind(
  orderFormat('setListPublication', { device, choice: oneOf(['public', 'private']), reason }),
  {
    since: 9,
    notes: { choice: '`public` or `private`' },
    roles: ['admin', 'operator'],
    approval: 'permits',
    record: 'listPublication',
    recordFields: (order) => ({ device: order.device, choice: order.choice, reason: order.reason }),
    apply: (context, order, { record }) => {
      const entry = context.state.devices.get(order.device);
      if (entry === undefined) return refuse('DEVICE_UNKNOWN');
      const { tokenLog } = entry.device;
      if (tokenLog === undefined) return refuse('NO_RECORDING_UNIT');
      const isPublic = order.choice === 'public';
      if (tokenLog.isPublic === isPublic) return refuse('COVERAGE_UNCHANGED');
      const leaf = record();
      changeDevice(context, entry, { tokenLog: { ...tokenLog, isPublic } });
      return accept(leaf);
    },
  },
);
