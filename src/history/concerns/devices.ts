/** Restrictions of single devices: stop orders, holds after a recovery, and suspended keys. */

import { hexOf } from '../../base/bytes.js';
import type { CborValue } from '../../base/cbor.js';
import { asText, isMap } from '../../base/cbor-reader.js';
import { taiNs, type TaiNs } from '../../time/types.js';
import { integerOf } from '../../verify/log/audit-records.js';
import { begunBy, end, type ConcernReader, type LogRecord, type Tracked } from './concern.js';

/** Since when a delayed stop certainly was in force; null if it was recorded at once, or nobody knows. */
export function carriedOut(happened: CborValue | undefined): TaiNs | null {
  if (happened === undefined || !isMap(happened)) return null;
  const [earliest, latest] = [integerOf(happened.get('earliest')), integerOf(happened.get('latest'))];
  return earliest === null || latest === null || earliest <= 0n ? null : taiNs(latest);
}

/** Stops and holds are both recorded as `stopOrder`. One that only carries out an interruption of the service is part of that. */
export class Stops implements ConcernReader {
  readonly #wanted: 'stop' | 'hold';
  readonly #byLeaf = new Map<number, Tracked>();
  readonly #standing = new Map<string, Tracked>();

  constructor(wanted: 'stop' | 'hold') {
    this.#wanted = wanted;
  }

  add(record: LogRecord): void {
    const { type, time, fields } = record;
    if (type === 'stopOrder') {
      this.#ordered(record);
      return;
    }
    const devices = fields.has('devices')
      ? fields.array('devices', (value, path) => asText(value, {}, path))
      : [fields.text('device')];
    for (const device of devices) end(this.#standing.get(device), time);
  }

  #ordered(record: LogRecord): void {
    const { leaf, time, map, fields } = record;
    const kind = fields.has('recovery') ? 'hold' : fields.has('service') ? null : 'stop';
    if (kind !== this.#wanted) return;
    const since = carriedOut(map.get('happened')) ?? time;
    const known = this.#byLeaf.get(fields.optionalUint('extends') ?? -1);
    if (known !== undefined) {
      // Some node had carried out the order before it could be recorded.
      if (since < (known.since ?? since)) [known.since, known.revised] = [since, leaf];
      return;
    }
    const device = fields.text('device');
    // A second recovery holds a device again that the first one still holds.
    end(this.#standing.get(device), since);
    const stop = begunBy(record, { device, since, reason: kind === 'stop' ? fields.text('reason') : '' });
    this.#byLeaf.set(leaf, stop);
    this.#standing.set(device, stop);
  }

  all(): Iterable<Tracked> {
    return this.#byLeaf.values();
  }
}

/** A suspension ends when the key is restored, or reported as stolen. */
export class SuspendedKeys implements ConcernReader {
  readonly #all: Tracked[] = [];
  /** By device, then by key. */
  readonly #standing = new Map<string, Map<string, Tracked>>();

  add(record: LogRecord): void {
    const { type, time, fields } = record;
    const device = fields.text('device');
    const keys = this.#standing.get(device) ?? new Map<string, Tracked>();
    if (type === 'deregistration') {
      for (const suspension of keys.values()) end(suspension, time);
      return;
    }
    const key = hexOf(fields.bytes('spki'));
    if (fields.text('change') !== 'suspended') {
      end(keys.get(key), time);
      return;
    }
    const suspension = begunBy(record, { device, reason: fields.text('reason') });
    this.#all.push(suspension);
    this.#standing.set(device, keys.set(key, suspension));
  }

  all(): Iterable<Tracked> {
    return this.#all;
  }
}
