/** DER codecs: one description yields both the encoder and the decoder, so that they cannot disagree. */

import { concat } from './bytes.js';
import * as der from './der.js';
import { DerError, DerReader, Tag } from './der.js';

/** Encodes a value as one DER element or several consecutive ones, and decodes it. */
export interface DerCodec<T> {
  readonly write: (value: T) => Uint8Array;
  /** @throws DerError */
  readonly read: (reader: DerReader) => T;
}

export const text: DerCodec<string> = { write: der.utf8String, read: (reader) => reader.utf8() };
export const objectId: DerCodec<string> = { write: der.oid, read: (reader) => reader.oid() };
export const octets: DerCodec<Uint8Array> = {
  write: der.octetString,
  read: (reader) => reader.octets().slice(),
};
export const flag: DerCodec<boolean> = { write: der.boolean, read: (reader) => reader.boolean() };
/** An integer between 0 and 2^53 − 1. */
export const count: DerCodec<number> = { write: der.integer, read: (reader) => reader.count() };

/** @param as converts the integer to its branded type */
export const int64 = <T extends bigint | number>(as: (value: bigint) => T): DerCodec<T> => ({
  write: der.integer,
  read: (reader) => {
    const value = reader.integer();
    if (BigInt.asIntN(64, value) !== value) throw new DerError('an integer exceeds 64 bits');
    return as(value);
  },
});

/** An ENUMERATED whose number is the value's index in the list. */
export const oneOf = <T>(values: readonly T[]): DerCodec<T> => ({
  write: (value) => der.enumerated(values.indexOf(value)),
  read: (reader) => reader.oneOf(values),
});

type Forms<T> = { readonly [K in keyof T]: DerCodec<T[K]> };

/** The fields one after the other, in the order of `forms`. */
export function fields<T>(forms: Forms<T>): DerCodec<T> {
  const list = Object.entries(forms) as [keyof T, DerCodec<T[keyof T]>][];
  return {
    write: (value) => concat(list.map(([name, form]) => form.write(value[name]))),
    read: (reader) => Object.fromEntries(list.map(([name, form]) => [name, form.read(reader)])) as T,
  };
}

/** Wraps a codec in a SEQUENCE. */
export const enclosed = <T>({ write, read }: DerCodec<T>): DerCodec<T> => ({
  write: (value) => der.sequence(write(value)),
  read: (reader) => {
    const inner = reader.into(Tag.sequence);
    const value = read(inner);
    inner.end();
    return value;
  },
});

/**
 * Decodes a value that must fill `bytes` exactly.
 * @throws DerError
 */
export function decodeWhole<T>({ read }: DerCodec<T>, bytes: Uint8Array): T {
  const reader = new DerReader(bytes);
  const value = read(reader);
  reader.end();
  return value;
}

export const record = <T>(forms: Forms<T>): DerCodec<T> => enclosed(fields(forms));
