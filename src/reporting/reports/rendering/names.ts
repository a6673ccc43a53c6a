/** The names and notes that the pages of a monthly report show. They are stored apart from the report, so that they can be erased. */

import { hexOf } from '#base/bytes.js';
import { safeLines, safeText } from '#base/safe-text.js';
import type { ReportBackground } from '../core/background.js';
import type { MonthlyReport, ReportedConcern } from '../core/format.js';
import { formatMonth } from '#base/time/month.js';

export interface DeviceNames {
  readonly name: string;
  /** Distinguished names of its time-stamping units. */
  readonly units: readonly string[];
}

export interface ReportNames {
  /** The name of the Time Assessment Authority. */
  readonly issuer: string;
  readonly subscriber: string;
  /** By device id. A device without a name appears by its id. */
  readonly devices: ReadonlyMap<string, DeviceNames>;
  /** Special notes by the hash that the report holds, hexadecimal. */
  readonly notes: ReadonlyMap<string, string>;
  /** The names of stolen time-stamping units, by the leaf of each theft's report. */
  readonly stolenUnits?: ReadonlyMap<number, string> | undefined;
  /** Absent without the log. The pages then count a retired TSA until its service ends, and state no availability below format 4. */
  readonly background?: ReportBackground | undefined;
}

/** Sanitises the texts: each name becomes one line, and nothing can change the display order of characters. */
export const safeNames = ({
  issuer,
  subscriber,
  devices,
  notes,
  stolenUnits = new Map(),
  background,
}: ReportNames): ReportNames => ({
  background,
  stolenUnits: new Map(Array.from(stolenUnits, ([leaf, name]) => [leaf, safeText(name)])),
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

/** The devices among whose earlier units `stolenUnits` must be sought. */
export const devicesWithStolenUnits = (concerns: readonly ReportedConcern[]): readonly string[] => [
  ...new Set(concerns.filter(({ cause }) => cause === 'unitKey').map(({ device }) => device)),
];

export const nameOf = ({ devices }: ReportNames, device: string): string =>
  devices.get(device)?.name ?? device;

export const clockName = ({ site, node }: { readonly site: string; readonly node: string }): string =>
  site === node ? site : `${site} / ${node}`;

export const noteOf = ({ notes }: ReportNames, details: Uint8Array): string | null =>
  notes.get(hexOf(details)) ?? null;

/** The report's number for people; it is unique within a cluster. */
export const documentNumber = ({ month, subscriber, number }: MonthlyReport): string =>
  `${formatMonth(month)}/${subscriber}/${number}`;
