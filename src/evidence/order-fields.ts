/** Declares the fields of an order. One declaration yields the order's type, its reader and its writer. */

import type { CborInput, CborObject } from '#base/cbor.js';
import type { CborReader, LengthBounds } from '#base/cbor-reader.js';

export interface Field<T> {
  /**
   * Checks only type and length. Applying the order decides whether the value is allowed.
   * @throws CborError
   */
  readonly read: (reader: CborReader, key: string) => T;
  /** Undefined leaves the key out. */
  readonly write: (value: T) => CborInput | undefined;
}

export type Fields<V> = { readonly [K in keyof Required<V>]: Field<V[K]> };

/** The encoding of one kind of order, identified by its name on the wire. */
export interface OrderFormat<N extends string, V> {
  readonly command: N;
  /** The keys of its body. */
  readonly keys: readonly string[];
  /** @throws CborError */
  readonly read: (body: CborReader) => { readonly command: N } & V;
  readonly write: (order: V) => CborObject;
}

/** The order type of a format, or the union of order types for a union of formats. */
export type OrderOf<F> = F extends OrderFormat<infer N, infer V> ? { readonly command: N } & V : never;

export function orderFormat<const N extends string, V extends object>(
  command: N,
  fields: Fields<V>,
): OrderFormat<N, V> {
  const keys = Object.keys(fields) as (keyof V & string)[];
  return {
    command,
    keys,
    read: (body) => ({
      command,
      // The cast is needed because `fromEntries` loses the type of each key.
      ...(Object.fromEntries(
        keys
          .map((key) => [key, fields[key].read(body, key)] as const)
          .filter(([, value]) => value !== undefined),
      ) as V),
    }),
    write: (order) => Object.fromEntries(keys.map((key) => [key, fields[key].write(order[key])])),
  };
}

// ---- fields that many orders have ----------------------------------------------------------------------------------

const unchanged = (value: CborInput): CborInput => value;

export const text = (bounds: LengthBounds): Field<string> => ({
  read: (reader, key) => reader.text(key, bounds),
  write: unchanged,
});

export const bytes = (bounds: LengthBounds): Field<Uint8Array> => ({
  read: (reader, key) => reader.bytes(key, bounds),
  write: unchanged,
});

export const uint = (max?: number): Field<number> => ({
  read: (reader, key) => reader.uint(key, max),
  write: unchanged,
});

export const oneOf = <const T extends string>(values: readonly T[]): Field<T> => ({
  read: (reader, key) => reader.oneOf(key, values),
  write: unchanged,
});

export const orNull = <T>({ read, write }: Field<T>): Field<T | null> => ({
  read: (reader, key) => (reader.value(key) === null ? null : read(reader, key)),
  write: (value) => (value === null ? null : write(value)),
});

/** For a field that a later state machine version adds to an order: without it, the statement is the same as before. */
export const optional = <T>({ read, write }: Field<T>): Field<T | undefined> => ({
  read: (reader, key) => (reader.has(key) ? read(reader, key) : undefined),
  write: (value) => (value === undefined ? undefined : write(value)),
});

/** DER SubjectPublicKeyInfo. */
export const spki = bytes({ min: 1, max: 1024 });
/** Why it was ordered, for whoever reads the log. */
export const reason = text({ max: 256 });
