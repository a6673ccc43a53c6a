import { MAX_COVERED_DEVICES } from '#evidence/coverage/tree.js';
import { oneOf, orderFormat, reason } from '#evidence/order-fields.js';
import { accept, refuse } from '../refusals.js';
import { hasOptedIn, optIn, optOut } from '../subscribers/coverage.js';
import { device } from './fields.js';
import { orderKind } from './kind.js';

/** Begins or ends the coverage statements of a device. */
export const setCoverage = orderKind(
  orderFormat('setCoverage', { device, choice: oneOf(['public', 'private']), reason }),
  {
    since: 8,
    notes: { choice: '`public` or `private`' },
    roles: ['admin', 'operator'],
    // What has been published cannot be taken back, and the TSA's customers come to rely on it.
    approval: 'permits',
    record: 'coverageChoice',
    recordFields: (order) => ({ device: order.device, choice: order.choice, reason: order.reason }),
    apply: (context, order, { record }) => {
      const { state } = context;
      const isPublic = order.choice === 'public';
      if (!state.devices.has(order.device)) return refuse('DEVICE_UNKNOWN');
      if (hasOptedIn(state, order.device) === isPublic) return refuse('COVERAGE_UNCHANGED');
      if (isPublic && state.coverage?.devices.length === MAX_COVERED_DEVICES) return refuse('COVERAGE_FULL');
      const leaf = record();
      if (isPublic) optIn(context, order.device);
      else optOut(state, order.device);
      return accept(leaf);
    },
  },
);
