/** Reads the concerns (./concern.ts) that restrict a single device from the log: stop orders, holds after a recovery, and suspended keys. */

import { hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import {
  beginConcern,
  endConcern,
  type ConcernReader,
  type LogRecord,
  type TrackedConcern,
} from './concern.js';
import { fieldsOf, strictFieldsOf } from '#state-machine/records/index.js';

/** The time from which a delayed stop was certainly in force; null if it was recorded at once or the time is unknown. */
export function stopEffectiveTime(stop: CborMap): TaiNs | null {
  const { happened } = fieldsOf('stopOrder', stop);
  const earliest = happened?.earliest;
  const latest = happened?.latest;
  return earliest === undefined || latest === undefined || earliest <= 0n ? null : taiNs(latest);
}

/** Stops and holds are both recorded as `stopOrder`. A stop caused by a service interruption counts as part of that interruption. */
export class Stops implements ConcernReader {
  readonly #wanted: 'stop' | 'hold';
  readonly #byLeaf = new Map<number, TrackedConcern>();
  readonly #open = new Map<string, TrackedConcern>();

  constructor(wanted: 'stop' | 'hold') {
    this.#wanted = wanted;
  }

  add(record: LogRecord): void {
    const { type, time, leaf, map } = record;
    if (type === 'stopOrder') {
      this.#ordered(record);
      return;
    }
    const devices =
      type === 'holdRelease'
        ? strictFieldsOf(type, map, leaf).devices
        : [strictFieldsOf('stopRelease', map, leaf).device];
    for (const device of devices) endConcern(this.#open.get(device), time);
  }

  #ordered(record: LogRecord): void {
    const { leaf, time, map } = record;
    const fields = strictFieldsOf('stopOrder', map, leaf);
    const kind = fields.has('recovery') ? 'hold' : fields.has('service') ? null : 'stop';
    if (kind !== this.#wanted) return;
    const since = stopEffectiveTime(map) ?? time;
    const known = this.#byLeaf.get(fields.extends ?? -1);
    if (known !== undefined) {
      // Some node had carried out the order before it could be recorded.
      if (since < (known.since ?? since)) {
        known.since = since;
        known.revised = leaf;
      }
      return;
    }
    const device = fields.device;
    // A second recovery may hold a device that is still held by the first.
    endConcern(this.#open.get(device), since);
    const stop = beginConcern(record, { device, since, reason: kind === 'stop' ? fields.reason : '' });
    this.#byLeaf.set(leaf, stop);
    this.#open.set(device, stop);
  }

  all(): Iterable<TrackedConcern> {
    return this.#byLeaf.values();
  }
}

/** A suspension ends when the key is restored, or reported as stolen. */
export class SuspendedKeys implements ConcernReader {
  readonly #all: TrackedConcern[] = [];
  /** By device, then by key. */
  readonly #open = new Map<string, Map<string, TrackedConcern>>();

  add(record: LogRecord): void {
    const { type, time, leaf, map } = record;
    const fields = strictFieldsOf('credential', map, leaf);
    const { device } = fields;
    const keys = this.#open.get(device) ?? new Map<string, TrackedConcern>();
    if (type === 'deregistration') {
      for (const suspension of keys.values()) endConcern(suspension, time);
      return;
    }
    const key = hexOf(fields.spki);
    if (fields.change !== 'suspended') {
      endConcern(keys.get(key), time);
      return;
    }
    const suspension = beginConcern(record, { device, reason: fields.reason ?? '' });
    this.#all.push(suspension);
    this.#open.set(device, keys.set(key, suspension));
  }

  all(): Iterable<TrackedConcern> {
    return this.#all;
  }
}
