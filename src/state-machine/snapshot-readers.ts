/** Helpers shared by the code that decodes the parts of a snapshot. */

import { CborError, type CborMap, type CborValue } from '#base/cbor.js';
import { isMap, readMap, type CborReader } from '#base/cbor-reader.js';

export function readMapOf<T>(
  reader: CborReader,
  key: string,
  read: (reader: CborReader, key: string) => T,
): Map<string, T> {
  const map: CborMap = asMap(reader.value(key), key);
  return new Map(
    [...map].map(([name, value]) => [name, readMap(value, `${key}.${name}`, (inner) => read(inner, name))]),
  );
}

export function asMap(value: CborValue, path: string): CborMap {
  if (!isMap(value)) throw new CborError('wrongType', path, 'a map is expected');
  return value;
}

export function orNull<T>(reader: CborReader, key: string, read: (reader: CborReader) => T): T | null {
  return reader.value(key) === null ? null : reader.map(key, read);
}

export const leafOrNull = (reader: CborReader, key: string): number | null =>
  reader.value(key) === null ? null : reader.uint(key);
