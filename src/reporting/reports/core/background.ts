/**
 * Collects the *background* of a monthly report: the facts that its pages need from the log, because the report's recorded data (./format.ts) lacks
 * them. For example, that data shows the same month without audits for a spare TSA that was never started and for a TSA that broke down last year.
 *
 * Only the records from which the report was derived count, so a report shows the same figures whenever it is rendered.
 */

import type { CborMap } from '#base/cbor.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { commonOf, strictFieldsOf } from '#state-machine/records/index.js';
import { ClockOutages, outageRecordTypes, type ClockOutage } from '../../history/clock-outages.js';
import { DevicesOnRecord } from './devices-on-record.js';
import { reportVersionFor } from './format.js';
import { drillRecordTypes, StopDrills } from './stop-drills.js';

export interface Period {
  readonly from: TaiNs;
  /** Null if the period had not ended when the report was derived. */
  readonly to: TaiNs | null;
}

/**
 * A period in which the device's own termination was ordered, and all its keys were suspended. The period ends when the termination is
 * cancelled, or the device gets a usable key.
 */
export interface RetiredPeriod extends Period {
  readonly device: string;
}

export interface DeviceBackground {
  readonly device: string;
  /** When the device's first audit was recorded, whether it passed or not; null if the log has no audit of the device. */
  readonly firstAudit: TaiNs | null;
  /** The periods in which every key of the device was suspended or reported as stolen. */
  readonly keyless: readonly Period[];
  /** When the device first passed an audit after each suspension of a key. */
  readonly passesAfterSuspensions?: readonly TaiNs[];
}

export interface ReportBackground {
  /** The format by whose rules the report was derived. Under the rules of format 4, a report of format 2 or 3 means a faultless month. */
  readonly rules: number;
  readonly retirements: readonly RetiredPeriod[];
  /** Nothing is known about a device that is missing here. */
  readonly devices?: readonly DeviceBackground[];
  /** The leaves of the stops and incidents that belong to drills. */
  readonly drillRecords?: readonly number[];
  readonly clockOutages?: readonly ClockOutage[];
}

const deviceRecordTypes = [
  'genesis',
  'versionRaised',
  'registration',
  'credential',
  'serviceTerminated',
  'serviceResumed',
] as const;

export const backgroundRecordTypes = [
  ...deviceRecordTypes,
  ...drillRecordTypes,
  ...outageRecordTypes,
] as const;

type Moment = Readonly<{ leaf: number; time: TaiNs }>;

interface KeySuspension {
  readonly leaf: number;
  /** Null until a later pass has been found. */
  firstPass: Moment | null;
}

/** For each device, the periods in which some condition held. */
class DevicePeriods {
  readonly #byDevice = new Map<string, { readonly from: Moment; to: Moment | null }[]>();

  /** Notes whether the condition holds from now on. */
  set(device: string, holds: boolean, now: Moment): void {
    const periods = this.#byDevice.get(device) ?? [];
    const last = periods.at(-1);
    if (last?.to === null) last.to = holds ? null : now;
    else if (holds) this.#byDevice.set(device, [...periods, { from: now, to: null }]);
  }

  /** The periods as the first `size` leaves show them. */
  of(device: string, size: number): readonly Period[] {
    return (this.#byDevice.get(device) ?? [])
      .filter(({ from }) => from.leaf < size)
      .map(({ from, to }) => ({ from: from.time, to: to !== null && to.leaf < size ? to.time : null }));
  }
}

export class BackgroundLog {
  readonly clockOutages = new ClockOutages();
  readonly #versions: { readonly leaf: number; readonly version: number }[] = [];
  readonly #devices = new DevicesOnRecord();
  /** By device: the leaf of its registration. */
  readonly #registrations = new Map<string, number>();
  /** The device that each termination names, by the leaf of the order. */
  readonly #terminated = new Map<number, string>();
  /** By device: how many of its own terminations are not cancelled. */
  readonly #terminations = new Map<string, number>();
  readonly #retirements = new DevicePeriods();
  readonly #keyless = new DevicePeriods();
  /** By device: the first audits that have been found so far. */
  readonly #firstAudits = new Map<string, Moment>();
  /** By device. */
  readonly #suspensions = new Map<string, KeySuspension[]>();
  readonly #drills = new StopDrills();

  /** Takes the records in the order of the log, and ignores those of other types. @throws CborError for one that cannot be read */
  add(leaf: number, record: CborMap): void {
    this.#drills.add(leaf, record);
    this.clockOutages.add(leaf, record);
    const stated = commonOf(record).type;
    const type = deviceRecordTypes.find((known) => known === stated);
    if (type === undefined) return;
    const changed = this.#apply(type, leaf, record);
    if (changed !== null) this.#review(changed, { leaf, time: taiNs(commonOf(record).time ?? 0n) });
  }

  /** The subscriber's devices for which `addFirstAudit` has not been called. */
  withoutFirstAudit(subscriber: string): readonly string[] {
    return this.#devices
      .of(subscriber)
      .map(({ device }) => device)
      .filter((device) => !this.#firstAudits.has(device));
  }

  /** @param record the first `measurement` of a device */
  addFirstAudit(leaf: number, record: CborMap): void {
    const { device, time } = strictFieldsOf('measurement', record, leaf);
    this.#firstAudits.set(device, { leaf, time: taiNs(time) });
  }

  /** Where to search for the passes that `addPass` takes. */
  suspensionsWithoutPass(subscriber: string): readonly { readonly device: string; readonly start: number }[] {
    return this.#devices.of(subscriber).flatMap(({ device }) =>
      this.#suspensionsOf(device)
        .filter(({ firstPass }) => firstPass === null)
        .map(({ leaf }) => ({ device, start: leaf })),
    );
  }

  /** @param record the first `certificate` of a device after a suspension. Add those of one device in the order of the log */
  addPass(leaf: number, record: CborMap): void {
    const { device, time } = strictFieldsOf('certificate', record, leaf);
    for (const suspension of this.#suspensionsOf(device))
      if (suspension.leaf < leaf) suspension.firstPass ??= { leaf, time: taiNs(time) };
  }

  #suspensionsOf(device: string): readonly KeySuspension[] {
    return this.#suspensions.get(device) ?? [];
  }

  /**
   * Call this through `findBackground`, because a device without an added first audit counts as never audited.
   * @param size the number of leaves from which the report was derived
   */
  of(subscriber: string, size: number): ReportBackground {
    const ids = this.#devices
      .of(subscriber)
      .map(({ device }) => device)
      .filter((device) => (this.#registrations.get(device) ?? size) < size);
    const devices = ids.map((device) => {
      const first = this.#firstAudits.get(device);
      const firstAudit = first !== undefined && first.leaf < size ? first.time : null;
      const passesAfterSuspensions = this.#suspensionsOf(device).flatMap(({ firstPass }) =>
        firstPass !== null && firstPass.leaf < size ? [firstPass.time] : [],
      );
      return { device, firstAudit, keyless: this.#keyless.of(device, size), passesAfterSuspensions };
    });
    const retirements = ids.flatMap((device) =>
      this.#retirements.of(device, size).map(({ from, to }) => ({ device, from, to })),
    );
    const version = this.#versions.findLast(({ leaf }) => leaf < size)?.version ?? 0;
    return {
      rules: reportVersionFor(version),
      retirements,
      devices,
      drillRecords: this.#drills.of(ids, size),
      clockOutages: this.clockOutages.upTo(size),
    };
  }

  /** @returns the device whose keys or terminations the record changes */
  #apply(type: (typeof deviceRecordTypes)[number], leaf: number, record: CborMap): string | null {
    switch (type) {
      case 'genesis':
        this.#versions.push({ leaf, version: strictFieldsOf(type, record, leaf).stateMachineVersion });
        return null;
      case 'versionRaised':
        this.#versions.push({ leaf, version: strictFieldsOf(type, record, leaf).version });
        return null;
      case 'registration':
      case 'credential': {
        const { device } = strictFieldsOf(type, record, leaf);
        this.#devices.add(leaf, record);
        if (type === 'registration') this.#registrations.set(device, leaf);
        else if (strictFieldsOf(type, record, leaf).change === 'suspended')
          this.#suspensions.set(device, [...this.#suspensionsOf(device), { leaf, firstPass: null }]);
        return device;
      }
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
    const isKeyless = device !== undefined && !device.byToken && device.keys.size === 0;
    this.#keyless.set(id, isKeyless, now);
    this.#retirements.set(id, isKeyless && (this.#terminations.get(id) ?? 0) > 0, now);
  }
}
