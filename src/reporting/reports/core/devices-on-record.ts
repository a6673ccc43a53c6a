/** Tracks each device's subscriber, audit policy, stops and keys from the log. */

import { hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { CborReader, isMap } from '#base/cbor-reader.js';
import type { AuditPolicy } from '#state-machine/model.js';
import { readAuditOverrides } from '#state-machine/policy.js';
import { stopEffectiveTime } from '../../history/concerns/devices.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { commonOf, strictFieldsOf, type StrictRecord } from '#state-machine/records/index.js';

export interface Stop {
  readonly kind: 'stop' | 'hold' | 'interruption';
  readonly order: number;
  readonly reason: string;
  from: TaiNs;
  /** Null while the stop is in force. */
  to: TaiNs | null;
}

export interface OverrideSince {
  readonly since: TaiNs;
  readonly policy: Partial<AuditPolicy>;
}

export interface DeviceOnRecord {
  readonly device: string;
  readonly subscriber: string;
  readonly byToken: boolean;
  readonly registered: TaiNs;
  removed: TaiNs | null;
  readonly overrides: OverrideSince[];
  readonly stops: Stop[];
  /** The keys that are neither suspended nor reported as stolen, in hexadecimal. */
  readonly keys: Set<string>;
  /** The periods without such a key. */
  readonly keyless: { readonly from: TaiNs; to: TaiNs | null }[];
}

export class DevicesOnRecord {
  readonly #devices = new Map<string, DeviceOnRecord>();

  add(leaf: number, record: CborMap): void {
    const reader = strictFieldsOf('registration', record, leaf);
    const since = taiNs(reader.time);
    const device = reader.device;
    if (reader.type === 'registration') {
      this.#devices.set(device, {
        device,
        subscriber: reader.subscriber,
        byToken: reader.method === 'token',
        registered: since,
        removed: null,
        overrides: [{ since, policy: overridesIn(reader) }],
        stops: [],
        keys: new Set(reader.spki === undefined ? [] : [hexOf(reader.spki)]),
        keyless: [],
      });
      return;
    }
    const known = this.#devices.get(device);
    if (known !== undefined) change(known, leaf, since, record);
  }

  get(device: string): DeviceOnRecord | undefined {
    return this.#devices.get(device);
  }

  /** Of one subscriber, in the order of their registration. */
  of(subscriber: string): readonly DeviceOnRecord[] {
    return [...this.#devices.values()].filter((device) => device.subscriber === subscriber);
  }
}

function change(known: DeviceOnRecord, leaf: number, since: TaiNs, record: CborMap): void {
  const { type } = commonOf(record);
  if (type === 'deregistration') known.removed = since;
  if (type === 'devicePolicy')
    known.overrides.push({ since, policy: overridesIn(strictFieldsOf(type, record, leaf)) });
  if (type === 'stopOrder')
    stop(known, leaf, stopEffectiveTime(record) ?? since, strictFieldsOf(type, record, leaf));
  if (type === 'credential') changeKey(known, since, strictFieldsOf(type, record, leaf));
  // Only one stop can be in force, so a release ends all open stops, even though it names only the latest.
  if (type === 'stopRelease') for (const one of known.stops) one.to ??= since;
}

/** Adds a stop. A record that extends a known stop backdates it, because some node carried out the order earlier. */
function stop({ stops }: DeviceOnRecord, leaf: number, from: TaiNs, reader: StrictRecord<'stopOrder'>): void {
  const extended = reader.extends;
  const known = stops.find(({ order }) => order === extended);
  const kind = reader.has('recovery') ? 'hold' : reader.has('service') ? 'interruption' : 'stop';
  if (known === undefined) stops.push({ kind, order: leaf, reason: reader.reason, from, to: null });
  else if (from < known.from) known.from = from;
}

function changeKey(
  { keys, keyless }: DeviceOnRecord,
  since: TaiNs,
  reader: StrictRecord<'credential'>,
): void {
  const key = hexOf(reader.spki);
  if (reader.change === 'added' || reader.change === 'restored') {
    keys.add(key);
    for (const period of keyless) period.to ??= since;
  } else if (keys.delete(key) && keys.size === 0) keyless.push({ from: since, to: null });
}

function overridesIn(reader: StrictRecord<'devicePolicy' | 'registration'>): Partial<AuditPolicy> {
  const policy = reader.raw('policy') ?? null;
  return isMap(policy) ? readAuditOverrides(new CborReader(policy, 'policy')) : {};
}
