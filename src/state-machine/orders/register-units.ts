import { equalBytes } from '#base/bytes.js';
import { orderFormat, orNull, optional } from '#evidence/order-fields.js';
import { decodeUnits, unitCertificatesIn } from '#evidence/moment/units.js';
import { recordFailingUnits, recordHeldKeys } from '../doubts.js';
import { accept, refuse } from '../refusals.js';
import { recordedHistoryOf } from '../audits/device-state.js';
import { changeUnits, refusalOfUnits, readKeyHashes, refusalOfRecording, unitsAtVersion } from '../units.js';
import { details, device } from './fields.js';
import { orderKind } from './kind.js';
import { firstVersionWith } from '#evidence/features.js';

export interface UnitsChange {
  readonly device: string;
  /** The hash that the signer saw; the order is refused if it has changed since. */
  readonly replaces: Uint8Array | null;
  /** Null removes all units. */
  readonly details: Uint8Array | null;
  /** The SHA-256 of new keys in the list whose tokens must be recorded, for ever. */
  readonly recording?: readonly Uint8Array[] | undefined;
}

/**
 * Replaces the certificates of the device's time-stamping units. They name the TSA, so they are kept as a detached body, and the state
 * holds only the salted hash of the list (src/evidence/moment/units.ts), the keys if the device is audited by token, and what ../units.ts needs.
 */
export const registerUnits = orderKind(
  orderFormat<'registerUnits', UnitsChange>('registerUnits', {
    device,
    replaces: orNull(details),
    details: orNull(details),
    recording: optional({ read: readKeyHashes, write: (keys) => keys }),
  }),
  {
    since: 6,
    requiredVersion: (order) => (order.recording === undefined ? 0 : firstVersionWith.tokenLog),
    notes: {
      replaces: 'the `details` seen, or `null`',
      details: '[certificates](formats.md#time-stamping-units)',
      recording: 'optional, from version 9: SHA-256 of new keys whose tokens must be recorded',
    },
    roles: ['admin', 'operator'],
    approval: 'routine',
    record: 'units',
    recordFields: (order) => ({
      device: order.device,
      replaces: order.replaces ?? undefined,
      details: order.details ?? undefined,
      recording: order.recording,
    }),
    details: (order) => order.details,
    introducedKeys: (_order, body, version) => (isList(body, version) ? keysIn(body) : []),
    apply: (context, order, { body, record }) => {
      const entry = context.state.devices.get(order.device);
      if (entry === undefined) return refuse('DEVICE_UNKNOWN');
      const history = recordedHistoryOf(entry.device);
      if (!isSame(order.replaces, history.units)) return refuse('UNITS_CHANGED');
      if (order.details !== null && !isList(body, context.state.version)) return refuse('UNITS_INVALID');
      const list = order.details === null ? new Uint8Array(0) : body;
      const refusal =
        refusalOfUnits(context.state, entry.device, list) ??
        refusalOfRecording(context.state, entry.device, list, order.recording);
      if (refusal !== null) return refusal;
      const leaf = record();
      entry.device = { ...entry.device, standing: { ...history, units: order.details } };
      changeUnits(context, entry, list, order.recording);
      const { tokenAudit } = entry.device;
      if (tokenAudit !== undefined)
        entry.device = {
          ...entry.device,
          tokenAudit: { ...tokenAudit, keys: keysIn(list) },
        };
      recordHeldKeys(context, [entry.device]);
      recordFailingUnits(context, entry);
      context.events.push({ kind: 'deviceChanged', device: entry.device });
      return accept(leaf);
    },
  },
);

const isList = (body: Uint8Array, version: number): boolean =>
  unitsAtVersion(decodeUnits(body), version) !== null;

const keysIn = (body: Uint8Array): readonly Uint8Array[] =>
  unitCertificatesIn(body).map(({ spki }) => spki.slice());

const isSame = (a: Uint8Array | null, b: Uint8Array | null): boolean =>
  a === null || b === null ? a === b : equalBytes(a, b);
