/**
 * Checks the rules for recoveries, which apply from state machine version 7 on: a recovery puts every device on hold, a hold ends only by an
 * order that names the device, and the audit numbers, which jump ahead so that no lost number is reused, stay within a bound that follows from
 * the time of the recovery. The signatures of a recovery are checked in ./members.ts, those of a release in ./orders.ts.
 */

import type { LeafIndex } from '#audit/types.js';
import { firstAuditAt, nextAudit } from '#state-machine/recovery/numbers.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

/** Whether this record is the stop that begins a hold, or the release that ends one. Such records are not signed. */
export const isHoldRecord = (type: string, record: CborMap): boolean =>
  (type === 'stopOrder' || type === 'stopRelease') && fieldsOf(type, record).has('recovery');

type Field = CborValue | undefined;

export class RecoveriesInLog {
  private readonly createdAt: bigint;
  private version: number;
  private readonly recoveries: { readonly leaf: LeafIndex; readonly firstAudit: number }[] = [];
  private readonly devices = new Set<Field>();
  private readonly held = new Set<Field>();
  /** For each stopped device, whether its stop is a hold. */
  private readonly stops = new Map<Field, boolean>();
  /** The devices whose hold the last order ended, and its log entry. */
  private released: { readonly entry: Field; readonly devices: ReadonlySet<Field> } | null = null;
  /** Index of the log entry that put devices on hold, until all its records have been seen. */
  private holding: Field = undefined;
  /** No hold has been released since the newest recovery, so new devices are held as well. */
  private isUnconfirmed = false;

  constructor({ createdAt, stateMachineVersion = 1 }: Genesis) {
    this.createdAt = createdAt;
    this.version = stateMachineVersion;
  }

  /** The number that the audit after `last` must have. */
  nextAudit(last: number): number {
    return nextAudit(this.recoveries, last);
  }

  /** Call this only for a log without missing leaves. @returns what is wrong with this record, or null */
  inspect(leaf: LeafIndex, type: string, record: CborMap): string | null {
    const incomplete = this.#faultOfHolding(record);
    return this.#follow(leaf, type, record) ?? incomplete;
  }

  #follow(leaf: LeafIndex, type: string, record: CborMap): string | null {
    const device = commonOf(record).raw('device');
    switch (type) {
      case 'versionRaised':
        this.version = Number(fieldsOf(type, record).raw('version'));
        return null;
      case 'registration':
        this.devices.add(device);
        if (this.isUnconfirmed) this.#hold([device], record);
        return null;
      case 'deregistration':
        this.devices.delete(device);
        this.stops.delete(device);
        return this.held.delete(device)
          ? 'a device was deregistered while it was held after a recovery'
          : null;
      case 'recovery':
        return hasFeature(this.version, 'recoveryHolds') ? this.#recovery(leaf, record) : null;
      case 'holdRelease':
        return this.#holdRelease(record);
      case 'stopOrder':
        return this.#stop(device, record);
      case 'stopRelease':
        return this.#stopRelease(device, record);
      case 'certificate':
        return this.held.has(device) ? 'a device was certified while it was held after a recovery' : null;
      default:
        return null;
    }
  }

  #recovery(leaf: LeafIndex, record: CborMap): string | null {
    const { at, firstAudit } = fieldsOf('recovery', record);
    if (at === undefined || firstAudit === undefined)
      return 'the recovery does not say how audits are numbered after it';
    const before = this.recoveries.at(-1)?.firstAudit ?? 0;
    this.recoveries.push({ leaf, firstAudit });
    this.#hold(this.devices, record);
    this.isUnconfirmed = true;
    const isAllowed =
      firstAudit >= before && firstAudit <= Math.max(before, firstAuditAt(at - this.createdAt));
    return isAllowed ? null : 'the numbers of audits do not jump as the time of the recovery says';
  }

  #hold(devices: Iterable<Field>, record: CborMap): void {
    for (const device of devices) this.held.add(device);
    this.holding = commonOf(record).raw('index');
  }

  /** Checks, at the first record after the entry that held devices, that all of them were stopped. */
  #faultOfHolding(record: CborMap): string | null {
    if (this.holding === undefined || commonOf(record).raw('index') === this.holding) return null;
    this.holding = undefined;
    const isComplete = [...this.held].every((device) => this.stops.has(device));
    return isComplete ? null : 'the recovery before this record did not stop every device';
  }

  #holdRelease(record: CborMap): string | null {
    const devices = fieldsOf('holdRelease', record).devices;
    if (devices === undefined) return 'the release of a hold names no devices';
    const named = new Set<Field>(devices);
    for (const device of named) this.held.delete(device);
    this.isUnconfirmed = false;
    this.released = { entry: commonOf(record).raw('index'), devices: named };
    return null;
  }

  #stop(device: Field, record: CborMap): string | null {
    // A record that only backdates a stop does not change the device's state.
    if (fieldsOf('stopOrder', record).has('extends')) return null;
    const isHold = fieldsOf('stopOrder', record).has('recovery');
    this.stops.set(device, isHold);
    const newest = this.recoveries.at(-1);
    const isDue =
      newest?.leaf === fieldsOf('stopOrder', record).raw('recovery') &&
      this.holding === commonOf(record).raw('index');
    return !isHold || isDue ? null : 'a device was held without a recovery';
  }

  #stopRelease(device: Field, record: CborMap): string | null {
    const wasHold = this.stops.get(device) === true;
    this.stops.delete(device);
    if (this.held.has(device)) return 'a device was released while it was held after a recovery';
    if (!fieldsOf('stopRelease', record).has('recovery')) return null;
    const order = this.released;
    return wasHold && order?.entry === commonOf(record).raw('index') && order?.devices.has(device) === true
      ? null
      : 'a stop was ended as a hold, but it was none, or no order released the device';
  }
}
