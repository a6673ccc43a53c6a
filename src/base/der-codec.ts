/** DER codecs: one description yields both the encoder and the decoder, so that they cannot disagree. */

import * as der from './der.js';
import { DerError, DerReader, Tag, writeDer, type DerWriter } from './der.js';

/** Encodes a value as one DER element or several consecutive ones, and decodes it. */
export interface DerCodec<T> {
  readonly write: (value: T) => Uint8Array;
  /** @throws DerError */
  readonly read: (reader: DerReader) => T;
  /** Appends what `write` would return, without allocating it. The codecs of this file have it. */
  readonly append?: (out: DerWriter, value: T) => void;
}

const appending = <T>(
  append: NonNullable<DerCodec<T>['append']>,
  read: DerCodec<T>['read'],
): DerCodec<T> => ({
  write: (value) => writeDer((out) => append(out, value)),
  read,
  append,
});

const appenderOf = <T>({ append, write }: DerCodec<T>): NonNullable<DerCodec<T>['append']> =>
  append ?? ((out, value) => out.raw(write(value)));

export const text = appending<string>(
  (out, value) => out.utf8(value),
  (reader) => reader.utf8(),
);
export const objectId = appending<string>(
  (out, value) => out.oid(value),
  (reader) => reader.oid(),
);
export const octets = appending<Uint8Array>(
  (out, value) => out.element(Tag.octetString, value),
  (reader) => reader.octets().slice(),
);
export const flag: DerCodec<boolean> = { write: der.boolean, read: (reader) => reader.boolean() };
/** An integer between 0 and 2^53 − 1. */
export const count = appending<number>(
  (out, value) => out.integer(value),
  (reader) => reader.count(),
);

/** @param as converts the integer to its branded type */
export const int64 = <T extends bigint | number>(as: (value: bigint) => T): DerCodec<T> =>
  appending(
    (out, value) => out.integer(value),
    (reader) => {
      const value = reader.integer();
      if (BigInt.asIntN(64, value) !== value) throw new DerError('an integer exceeds 64 bits');
      return as(value);
    },
  );

/** An ENUMERATED whose number is the value's index in the list. */
export const oneOf = <T>(values: readonly T[]): DerCodec<T> =>
  appending(
    (out, value) => out.integer(values.indexOf(value), Tag.enumerated),
    (reader) => reader.oneOf(values),
  );

type Forms<T> = { readonly [K in keyof T]: DerCodec<T[K]> };

/** The fields one after the other, in the order of `forms`. */
export function fields<T>(forms: Forms<T>): DerCodec<T> {
  const entries = Object.entries(forms) as [keyof T, DerCodec<T[keyof T]>][];
  const list = entries.map(([name, form]) => ({ name, read: form.read, append: appenderOf(form) }));
  return appending(
    (out, value) => {
      for (const { name, append } of list) append(out, value[name]);
    },
    (reader) => {
      const value = {} as T;
      for (const { name, read } of list) value[name] = read(reader);
      return value;
    },
  );
}

/** Wraps a codec in a SEQUENCE. */
export function enclosed<T>(codec: DerCodec<T>): DerCodec<T> {
  const append = appenderOf(codec);
  return appending(
    (out, value) => {
      const from = out.begin(Tag.sequence);
      append(out, value);
      out.end(from);
    },
    (reader) => {
      const inner = reader.into(Tag.sequence);
      const value = codec.read(inner);
      inner.end();
      return value;
    },
  );
}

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
