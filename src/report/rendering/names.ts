/** What a rendering may show beside the report: names and texts that are kept apart from it, and can be erased. */

import { hexOf } from '../../base/bytes.js';
import { safeLines, safeText } from '../../base/safe-text.js';
import type { MonthlyReport } from '../core/format.js';
import { formatMonth } from '../../time/month.js';

export interface DeviceNames {
  readonly name: string;
  /** Distinguished names of its time-stamping units. */
  readonly units: readonly string[];
}

export interface ReportNames {
  /** Of the Time Assessment Authority. */
  readonly issuer: string;
  readonly subscriber: string;
  /** By device id. A device without a name appears by its id. */
  readonly devices: ReadonlyMap<string, DeviceNames>;
  /** Special notes by the hash that the report holds, hexadecimal. */
  readonly notes: ReadonlyMap<string, string>;
}

/** Where nothing but the report is known. */
export const withoutNames = ({ cluster, subscriber }: MonthlyReport): ReportNames => ({
  issuer: cluster,
  subscriber,
  devices: new Map(),
  notes: new Map(),
});

/** Each name as one line, and every text in the order in which it is stored. */
export const safeNames = ({ issuer, subscriber, devices, notes }: ReportNames): ReportNames => ({
  issuer: safeText(issuer),
  subscriber: safeText(subscriber),
  devices: new Map(
    Array.from(devices, ([id, { name, units }]) => [
      id,
      { name: safeText(name), units: units.map(safeText) },
    ]),
  ),
  notes: new Map(Array.from(notes, ([hash, text]) => [hash, safeLines(text)])),
});

export const nameOf = ({ devices }: ReportNames, device: string): string =>
  devices.get(device)?.name ?? device;

export const noteOf = ({ notes }: ReportNames, details: Uint8Array): string | null =>
  notes.get(hexOf(details)) ?? null;

/** By which people call it; with the cluster it is unique. */
export const documentNumber = ({ month, subscriber, number }: MonthlyReport): string =>
  `${formatMonth(month)}/${subscriber}/${number}`;
