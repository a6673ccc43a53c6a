import { orderFormat, uint } from '#evidence/order-fields.js';
import { MAX_TOKEN_QUOTA } from '../audits/token-log.js';
import { changeDevice } from '../audits/sessions.js';
import { accept, refuse } from '../refusals.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Sets how many tokens a device may record. The whole of the new quota is available at once. */
export const setTokenQuota = orderKind(
  orderFormat('setTokenQuota', { device, rate: uint(), burst: uint() }),
  {
    since: 9,
    notes: { rate: 'tokens a second', burst: 'tokens at once' },
    roles: ['admin', 'operator'],
    approval: 'permits',
    record: 'tokenQuota',
    recordFields: (order) => ({ device: order.device, rate: order.rate, burst: order.burst }),
    apply: (context, order, { record }) => {
      const entry = context.state.devices.get(order.device);
      if (entry === undefined) return refuse('DEVICE_UNKNOWN');
      const { tokenLog } = entry.device;
      if (tokenLog === undefined) return refuse('NO_RECORDING_UNIT');
      const { rate, burst } = order;
      if (rate < 1 || rate > MAX_TOKEN_QUOTA.rate || burst < 1 || burst > MAX_TOKEN_QUOTA.burst)
        return refuse('TOKEN_QUOTA_NOT_ALLOWED');
      const leaf = record();
      changeDevice(context, entry, { tokenLog: { ...tokenLog, rate, burst, refilledAt: 0n } });
      return accept(leaf);
    },
  },
);
