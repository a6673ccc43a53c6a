import { equalBytes } from '../../base/bytes.js';
import { orderFormat, orNull } from '../../verify/order-fields.js';
import { decodeUnits, unitCertificatesIn } from '../../verify/moment/units.js';
import { accept, refuse } from '../refusals.js';
import { standingOf } from '../audits/device-standing.js';
import { changeUnits, refusalOfUnits } from '../units.js';
import { details, device } from './fields.js';
import { orderKind } from './kind.js';

/**
 * Replaces the certificates of the device's time-stamping units. They name the TSA, so they are kept as a detached body, and the state
 * holds only the salted hash of the list (src/verify/moment/units.ts), the keys if the device is audited by token, and what ../units.ts needs.
 */
export const registerUnits = orderKind(
  orderFormat('registerUnits', {
    device,
    /** The hash that the signer saw; the order is refused if it has changed since. */
    replaces: orNull(details),
    /** Null removes all units. */
    details: orNull(details),
  }),
  {
    since: 6,
    notes: {
      replaces: 'the `details` seen, or `null`',
      details: '[certificates](formats.md#time-stamping-units)',
    },
    roles: ['admin', 'operator'],
    approval: 'routine',
    record: 'units',
    recordFields: (order) => ({
      device: order.device,
      replaces: order.replaces ?? undefined,
      details: order.details ?? undefined,
    }),
    details: (order) => order.details,
    introducedKeys: (_order, body) => keysIn(body),
    apply: (context, order, { body, record }) => {
      const entry = context.state.devices.get(order.device);
      if (entry === undefined) return refuse('DEVICE_UNKNOWN');
      const standing = standingOf(entry.device);
      if (!isSame(order.replaces, standing.units)) return refuse('UNITS_CHANGED');
      if (order.details !== null && decodeUnits(body) === null) return refuse('UNITS_INVALID');
      const list = order.details === null ? new Uint8Array(0) : body;
      const refusal = refusalOfUnits(context.state, entry.device, list);
      if (refusal !== null) return refusal;
      const leaf = record();
      entry.device = { ...entry.device, standing: { ...standing, units: order.details } };
      changeUnits(context, entry, list);
      const { tokenAudit } = entry.device;
      if (tokenAudit !== undefined)
        entry.device = {
          ...entry.device,
          tokenAudit: { ...tokenAudit, keys: keysIn(list) },
        };
      context.events.push({ kind: 'deviceChanged', device: entry.device });
      return accept(leaf);
    },
  },
);

const keysIn = (body: Uint8Array): readonly Uint8Array[] =>
  unitCertificatesIn(body).map(({ spki }) => spki.slice());

const isSame = (a: Uint8Array | null, b: Uint8Array | null): boolean =>
  a === null || b === null ? a === b : equalBytes(a, b);
