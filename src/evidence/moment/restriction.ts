/**
 * Reads the records that restrict a device's permission to issue, or give it back: stops, releases and refused keys. A failed audit by token
 * or a wrong signer that was recorded late is numbered among them, so that evidence cannot leave it out.
 */

import { NS_PER_S } from '#base/time/types.js';
import { integerOf, recordOf } from '../log/audit-records.js';
import { isMap } from '#base/cbor-reader.js';
import type { CborMap } from '#base/cbor.js';

/**
 * A stop that a node carried out without being able to record it is recorded at most a day after its order expired, and an order is valid
 * for at most a day.
 */
export const STOPS_SETTLE_AFTER = 2n * 86_400n * NS_PER_S;

/** A recorded stop or release of a device, or the refusal of one of its keys. */
export interface Restriction {
  readonly device: string;
  readonly kind: 'stopped' | 'released' | 'keySuspended' | 'keyCompromised';
  /** Its sequence number among the device's restrictions, from 1; null in records from before state machine version 6. */
  readonly number: number | null;
  /** When it took effect at the earliest, TAI ns: a node that cannot record a stop carries it out at once. */
  readonly from: bigint;
  /** When it took effect at the latest, unless it is `undated`; present only if that is after `from`. */
  readonly by?: bigint;
  /** Present if cluster time may have stood still, so that it may have taken effect later than its record says. */
  readonly undated?: {
    /** When it took effect at the latest, by a later record or a checkpoint. */
    readonly latest: bigint;
    /** For a release: the same for the stop that it lifts, if the evidence has that stop. Otherwise null. */
    readonly stoppedBy: bigint | null;
  };
  /** The key, where one was refused. */
  readonly spki: Uint8Array | null;
  readonly reason: string;
  readonly leaf: number;
  /** Leaf of an earlier record of the same stop, which this one backdates; null for a new stop. */
  readonly extends: number | null;
}

const kinds: Readonly<Record<string, Restriction['kind']>> = {
  stopOrder: 'stopped',
  stopRelease: 'released',
  'credential suspended': 'keySuspended',
  'credential compromised': 'keyCompromised',
};

/** The number of a restriction, and its device. Null for any other record. Never throws. */
export function readRestrictionNumber(leaf: Uint8Array): Pick<Restriction, 'device' | 'number'> | null {
  const map = recordOf(leaf);
  const [device, number] = [map?.get('device'), map?.get('restriction')];
  if (map === null || typeof device !== 'string') return null;
  if (typeof number === 'number') return { device, number };
  return restrictionKindOf(map) === undefined ? null : { device, number: null };
}

/** Null for any other record, including a failure that was recorded late. Never throws. */
export function readRestriction(leaf: Uint8Array, index: number): Restriction | null {
  const map = recordOf(leaf);
  const kind = map === null ? undefined : restrictionKindOf(map);
  const device = map?.get('device');
  const number = map?.get('restriction');
  const reason = map?.get('reason');
  const spki = map?.get('spki');
  const time = integerOf(map?.get('time'));
  if (map === null || kind === undefined || time === null) return null;
  if (typeof device !== 'string') return null;
  const earlierRecord = map.get('extends');
  return {
    device,
    kind,
    number: typeof number === 'number' ? number : null,
    ...effectOf(map, time),
    spki: spki instanceof Uint8Array ? spki : null,
    reason: typeof reason === 'string' ? reason : '',
    leaf: index,
    extends: typeof earlierRecord === 'number' ? earlierRecord : null,
  };
}

function effectOf(record: CborMap, time: bigint): Pick<Restriction, 'from' | 'by'> {
  const happened = record.get('happened') ?? null;
  const [earliest = null, latest = null] = isMap(happened)
    ? ['earliest', 'latest'].map((key) => integerOf(happened.get(key)))
    : [];
  // A node that never knew the time may have carried out the stop at any time while the order was valid.
  const from = earliest === null ? time : earliest > 0n ? earliest : time - STOPS_SETTLE_AFTER;
  const by = latest !== null && latest < time ? latest : time;
  return by > from ? { from, by } : { from };
}

export function restrictionKindOf(map: CborMap): Restriction['kind'] | undefined {
  const [type, change] = [map.get('type'), map.get('change')];
  if (typeof type !== 'string') return undefined;
  const name = type === 'credential' ? `credential ${typeof change === 'string' ? change : ''}` : type;
  return Object.hasOwn(kinds, name) ? kinds[name] : undefined;
}
