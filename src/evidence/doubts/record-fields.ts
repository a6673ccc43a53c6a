/** Reads fields of records for the rules about doubts. A malformed field counts as absent, so that the rules never throw. */

import type { CborMap, CborValue } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import { clamp, taiNs, type TaiNs } from '#base/time/types.js';
import { integerOf } from '../log/audit-records.js';
import { OPEN_END } from './doubt.js';

/** A wrong clock may be centuries off, and instants are stored as positive 64-bit integers. */
export const storable = (time: bigint): TaiNs => taiNs(clamp<bigint>(time, 1n, OPEN_END));

export function instantIn(map: CborMap | null, key: string): TaiNs | null {
  const value = integerOf(map?.get(key));
  return value === null ? null : taiNs(value);
}

export function mapIn(map: CborMap, key: string): CborMap | null {
  const value = map.get(key);
  return value !== undefined && isMap(value) ? value : null;
}

export const listOf = (value: CborValue | undefined): readonly CborValue[] =>
  Array.isArray(value) ? (value as readonly CborValue[]) : [];

export const later = (a: TaiNs, b: TaiNs): TaiNs => (a > b ? a : b);
