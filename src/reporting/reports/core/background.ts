/**
 * What the pages of a report need from the log, although the report's bytes do not hold it. Only records before the report's last leaf
 * count, so a report shows the same figures whenever it is rendered.
 */

import type { CborMap } from '#base/cbor.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { commonOf, strictFieldsOf } from '#state-machine/records/index.js';
import { DevicesOnRecord } from './devices-on-record.js';
import { reportVersionFor } from './format.js';

/** A period in which the device's own termination was ordered, and all its keys were suspended. */
export interface RetiredPeriod {
  readonly device: string;
  readonly from: TaiNs;
  /** When the termination was cancelled or the device got a usable key; null if neither happened. */
  readonly to: TaiNs | null;
}

export interface ReportBackground {
  /** The format by whose rules the report was derived. Under the rules of format 4, a report of format 2 or 3 means a faultless month. */
  readonly rules: number;
  readonly retirements: readonly RetiredPeriod[];
}

export const backgroundRecordTypes = [
  'genesis',
  'versionRaised',
  'registration',
  'credential',
  'serviceTerminated',
  'serviceResumed',
] as const;

type Moment = Readonly<{ leaf: number; time: TaiNs }>;

export class BackgroundLog {
  readonly #versions: { readonly leaf: number; readonly version: number }[] = [];
  readonly #devices = new DevicesOnRecord();
  /** The device that each termination names, by the leaf of the order. */
  readonly #terminated = new Map<number, string>();
  /** By device: how many of its own terminations are not cancelled. */
  readonly #terminations = new Map<string, number>();
  /** By device. */
  readonly #retirements = new Map<string, { readonly from: Moment; to: Moment | null }[]>();

  /** Takes the records in the order of the log, and ignores those of other types. @throws CborError for one that cannot be read */
  add(leaf: number, record: CborMap): void {
    const stated = commonOf(record).type;
    const type = backgroundRecordTypes.find((known) => known === stated);
    if (type === undefined) return;
    const changed = this.#apply(type, leaf, record);
    if (changed !== null) this.#review(changed, { leaf, time: taiNs(commonOf(record).time ?? 0n) });
  }

  /** @param size the number of leaves from which the report was derived */
  of(subscriber: string, size: number): ReportBackground {
    const retirements = this.#devices.of(subscriber).flatMap(({ device }) =>
      (this.#retirements.get(device) ?? [])
        .filter(({ from }) => from.leaf < size)
        .map(({ from, to }) => ({
          device,
          from: from.time,
          to: to !== null && to.leaf < size ? to.time : null,
        })),
    );
    const version = this.#versions.findLast(({ leaf }) => leaf < size)?.version ?? 0;
    return { rules: reportVersionFor(version), retirements };
  }

  /** @returns the device whose keys or terminations the record changes */
  #apply(type: (typeof backgroundRecordTypes)[number], leaf: number, record: CborMap): string | null {
    switch (type) {
      case 'genesis':
        this.#versions.push({ leaf, version: strictFieldsOf(type, record, leaf).stateMachineVersion });
        return null;
      case 'versionRaised':
        this.#versions.push({ leaf, version: strictFieldsOf(type, record, leaf).version });
        return null;
      case 'registration':
      case 'credential':
        this.#devices.add(leaf, record);
        return strictFieldsOf(type, record, leaf).device;
      case 'serviceTerminated': {
        const { of, name } = strictFieldsOf(type, record, leaf).scope;
        if (of !== 'device') return null;
        this.#terminated.set(leaf, name);
        return this.#countTermination(name, 1);
      }
      case 'serviceResumed': {
        const device = this.#terminated.get(strictFieldsOf(type, record, leaf).service);
        return device === undefined ? null : this.#countTermination(device, -1);
      }
    }
  }

  #countTermination(device: string, change: 1 | -1): string {
    this.#terminations.set(device, (this.#terminations.get(device) ?? 0) + change);
    return device;
  }

  #review(id: string, now: Moment): void {
    const device = this.#devices.get(id);
    // A device that is audited by token has no keys, and is audited until its service ends.
    const isShutOut = device !== undefined && !device.byToken && device.keys.size === 0;
    const isRetired = isShutOut && (this.#terminations.get(id) ?? 0) > 0;
    const periods = this.#retirements.get(id) ?? [];
    const last = periods.at(-1);
    if (last?.to === null) last.to = isRetired ? null : now;
    else if (isRetired) this.#retirements.set(id, [...periods, { from: now, to: null }]);
  }
}
