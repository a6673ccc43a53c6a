/** The types of record fields. A field knows its CBOR type, its meaning for the reference page, and how to read its value. */

import { isMap } from '../../base/cbor-reader.js';
import { CborError, type CborMap, type CborValue } from '../../base/cbor.js';

export interface RecordField<Written = unknown> {
  readonly cbor: string;
  readonly meaning: string;
  readonly isOptional?: true;
  /** The state machine version that first wrote the field, if it is later than that of the record. */
  readonly since?: number | undefined;
  /** The values that this program writes. Readers accept any text, because a later version may add values. */
  readonly values?: readonly string[];
  /** The fields of a map, or of the maps in an array. */
  readonly fields?: FieldTable;
  /** Returns undefined for a value of another type. @param path for the errors of a strict reader; null for a tolerant one */
  readonly read: (value: CborValue, path: string | null) => unknown;
  /** Never present: it only carries the writer's type. */
  readonly written?: [Written];
}

export type FieldTable = Readonly<Record<string, RecordField>>;

type ValueOf<F extends RecordField> = NonNullable<F['written']>[0];
type OptionalKeys<T> = { [K in keyof T]: T[K] extends { readonly isOptional: true } ? K : never }[keyof T];

/** The object that a writer hands in for these fields. */
export type Written<T extends FieldTable> = {
  readonly [K in Exclude<keyof T, OptionalKeys<T>>]: ValueOf<T[K]>;
} & { readonly [K in OptionalKeys<T>]?: ValueOf<T[K]> | undefined };

type Scalar = number | bigint | boolean | Uint8Array | null | undefined;

/** `Actual`, with each key that `Declared` lacks made unusable. TypeScript's own check misses spreads and return values. */
export type Exact<Actual, Declared> = Actual extends Scalar | string
  ? Actual
  : Actual extends readonly (infer Item)[]
    ? readonly Exact<Item, Extract<Declared, readonly unknown[]>[number]>[]
    : {
        readonly [K in keyof Actual]: K extends keyof NonNullable<Declared>
          ? Exact<Actual[K], NonNullable<Declared>[K]>
          : undefined;
      };

type ReadValue<Value, Malformed> = Value extends string
  ? string
  : Value extends Scalar
    ? Value
    : Value extends readonly (infer Item)[]
      ? readonly (ReadValue<Item, Malformed> | Malformed)[]
      : FieldReader<Value, Malformed>;

/** A decoded map with one getter for each field. `Malformed` is undefined for a tolerant reader and never for a strict one. */
export type FieldReader<Fields, Malformed> = {
  readonly [K in keyof Fields & string]: ReadValue<Fields[K], Malformed> | Malformed;
} & {
  /** Whether the key is present, whatever the type of its value. */
  has(key: keyof Fields): boolean;
  /** The value as it was decoded, without a check of its type. */
  raw(key: keyof Fields): CborValue | undefined;
};

const scalar =
  <Value>(cbor: string, read: RecordField['read']) =>
  (meaning: string): RecordField<Value> => ({ cbor, meaning, read });

export const text = scalar<string>('text', (value) => (typeof value === 'string' ? value : undefined));
export const bool = scalar<boolean>('boolean', (value) => (typeof value === 'boolean' ? value : undefined));
export const bytes = scalar<Uint8Array>('bytes', (value) =>
  value instanceof Uint8Array ? value : undefined,
);
export const int = scalar<number>('int', (value) => (typeof value === 'number' ? value : undefined));
export const uint = scalar<number>('uint', (value, path) =>
  typeof value === 'number' && (value >= 0 || path === null) ? value : undefined,
);
export const int64 = scalar<bigint>('int64', (value) =>
  typeof value === 'number' || typeof value === 'bigint' ? BigInt(value) : undefined,
);

export const oneOf = <const Value extends string>(
  values: readonly Value[],
  meaning: string,
): RecordField<Value> => ({
  cbor: 'text',
  meaning,
  values,
  read: text(meaning).read,
});

export const optional = <Value>(
  field: RecordField<Value>,
  since?: number,
): RecordField<Value> & { readonly isOptional: true } => ({ ...field, isOptional: true, since });

export const nullable = <Value>(field: RecordField<Value>): RecordField<Value | null> => ({
  ...field,
  cbor: `${field.cbor} or null`,
  read: (value, path) => (value === null ? null : field.read(value, path)),
});

export const array = <Item>(item: RecordField<Item>): RecordField<readonly Item[]> => ({
  ...(item as RecordField<never>),
  cbor: `array of ${item.cbor}`,
  read: (value, path) =>
    Array.isArray(value) ? value.map((one: CborValue) => readValue(item, one, path)) : undefined,
});

export function map<T extends FieldTable>(meaning: string, fields: T): RecordField<Written<T>> {
  const readerOf = readerFactory(fields);
  return {
    cbor: 'map',
    meaning,
    fields,
    read: (value, path) => (isMap(value) ? readerOf(value, path) : undefined),
  };
}

function readValue(field: RecordField, value: CborValue | undefined, path: string | null): unknown {
  const read = value === undefined ? undefined : field.read(value, path);
  if (read !== undefined || path === null || (value === undefined && field.isOptional)) return read;
  throw new CborError(value === undefined ? 'missingKey' : 'wrongType', path, `${field.cbor} is expected`);
}

class MapReader {
  readonly #map: CborMap;
  readonly #path: string | null;

  constructor(decoded: CborMap, path: string | null) {
    this.#map = decoded;
    this.#path = path;
  }

  has(key: string): boolean {
    return this.#map.has(key);
  }

  raw(key: string): CborValue | undefined {
    return this.#map.get(key);
  }

  /** The getters are on the prototype, so a reader copies nothing and checks only the fields that are used. */
  static withGetters(fields: FieldTable): typeof MapReader {
    class Reader extends MapReader {}
    for (const [key, field] of Object.entries(fields)) {
      Object.defineProperty(Reader.prototype, key, {
        get(this: MapReader): unknown {
          return readValue(field, this.#map.get(key), this.#path === null ? null : `${this.#path}.${key}`);
        },
      });
    }
    return Reader;
  }
}

/** Makes readers for maps with these fields. The class is made at the first use, which keeps the start of a program short. */
export function readerFactory(fields: FieldTable): (decoded: CborMap, path: string | null) => unknown {
  let Reader: typeof MapReader | undefined;
  return (decoded, path) => new (Reader ??= MapReader.withGetters(fields))(decoded, path);
}
