/** Readers for values that several node commands share. The limits on instants and durations keep every later sum within 64 bits. */

import { CborError, type CborValue } from '#base/cbor.js';
import { type CborReader, asInt64 } from '#base/cbor-reader.js';
import { parseMonth, type Month } from '#base/time/month.js';
import { durNs, taiNs, type DurNs, type TaiNs } from '#base/time/types.js';

const MAX_INSTANT = 1n << 62n;
export const MAX_LENGTH = 1n << 60n;

export const readInstant = (reader: CborReader, key: string): TaiNs => asInstant(reader.value(key), key);

export const isInstant = (value: bigint): boolean => -MAX_INSTANT <= value && value <= MAX_INSTANT;

export function asInstant(value: CborValue, path: string): TaiNs {
  if (typeof value !== 'number' && typeof value !== 'bigint') {
    throw new CborError('wrongType', path, 'an instant is expected');
  }
  const instant = BigInt(value);
  if (!isInstant(instant)) {
    throw new CborError('outOfRange', path, 'an instant between the years 1824 and 2116 is expected');
  }
  return taiNs(instant);
}

export const readLength = (reader: CborReader, key: string): DurNs => asLength(reader.value(key), key);

export function asLength(value: CborValue, path: string): DurNs {
  const length = asInt64(value, undefined, path);
  if (length > MAX_LENGTH || length < -MAX_LENGTH) {
    throw new CborError('outOfRange', path, 'a length of at most 36 years is expected');
  }
  return durNs(length);
}

/** @throws CborError */
export function readMonth(reader: CborReader, key: string): Month {
  const month = parseMonth(reader.text(key, { max: 7 }));
  if (month === null) throw new CborError('outOfRange', key, 'a month like 2026-11 is expected');
  return month;
}

export const readDevice = (reader: CborReader): string => reader.text('device', { min: 1, max: 64 });
