/**
 * The types of record fields. A field knows its CBOR type, its meaning for the reference page, how to read its value from the log, and within
 * which limits a command, an order or a snapshot may state it.
 */

import {
  asBool,
  asBytes,
  asInt,
  asInt64,
  asOneOf,
  asText,
  asUint,
  isMap,
  readMap,
  type CborReader,
  type LengthBounds,
} from '#base/cbor-reader.js';
import { type DurNs, type TaiNs } from '#base/time/types.js';
import { asInstant, asLength } from '../commands/values.js';
import { CborError, type CborMap, type CborValue } from '#base/cbor.js';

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
  /**
   * Reads a value that apply is to accept. The limits are part of the state machine's behaviour, so they change only with its version.
   * @throws CborError
   */
  readonly parse: (value: CborValue, path: string, version: number) => Written;
}

export type FieldTable = Readonly<Record<string, RecordField>>;

type ValueOf<F extends RecordField> = ReturnType<F['parse']>;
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

const readInteger: RecordField['read'] = (value) =>
  typeof value === 'number' || typeof value === 'bigint' ? BigInt(value) : undefined;

export const text = (meaning: string, bounds: LengthBounds = {}): RecordField<string> => ({
  cbor: 'text',
  meaning,
  read: (value) => (typeof value === 'string' ? value : undefined),
  parse: (value, path) => asText(value, bounds, path),
});

export const bool = (meaning: string): RecordField<boolean> => ({
  cbor: 'boolean',
  meaning,
  read: (value) => (typeof value === 'boolean' ? value : undefined),
  parse: (value, path) => asBool(value, undefined, path),
});

export const bytes = (meaning: string, bounds: LengthBounds = {}): RecordField<Uint8Array> => ({
  cbor: 'bytes',
  meaning,
  read: (value) => (value instanceof Uint8Array ? value : undefined),
  parse: (value, path) => asBytes(value, bounds, path),
});

export const int = (meaning: string): RecordField<number> => ({
  cbor: 'int',
  meaning,
  read: (value) => (typeof value === 'number' ? value : undefined),
  parse: (value, path) => asInt(value, undefined, path),
});

export const uint = (meaning: string, max: number = Number.MAX_SAFE_INTEGER): RecordField<number> => ({
  cbor: 'uint',
  meaning,
  read: (value, path) => (typeof value === 'number' && (value >= 0 || path === null) ? value : undefined),
  parse: (value, path) => asUint(value, max, path),
});

export const int64 = (meaning: string): RecordField<bigint> => ({
  cbor: 'int64',
  meaning,
  read: readInteger,
  parse: (value, path) => asInt64(value, undefined, path),
});

/** An `int64` in TAI ns, and one in ns. Their limits keep every later sum within 64 bits. */
export const instant = (meaning: string): RecordField<TaiNs> => ({ ...int64(meaning), parse: asInstant });
export const duration = (meaning: string): RecordField<DurNs> => ({ ...int64(meaning), parse: asLength });

/** Narrows what `parse` accepts. @param advice the message of a refusal */
export const checked = <Value>(
  field: RecordField<Value>,
  isAllowed: (value: Value, version: number) => boolean,
  advice: string,
): RecordField<Value> => ({
  ...field,
  parse: (value, path, version) => {
    const parsed = field.parse(value, path, version);
    if (isAllowed(parsed, version)) return parsed;
    throw new CborError('outOfRange', path, advice);
  },
});

export const oneOf = <const Value extends string>(
  values: readonly Value[],
  meaning: string,
): RecordField<Value> => ({
  ...text(meaning),
  values,
  parse: (value, path) => asOneOf(value, values, path),
});

export const optional = <Value>(
  field: RecordField<Value>,
  since?: number,
): RecordField<Value> & { readonly isOptional: true } => ({ ...field, isOptional: true, since });

export const nullable = <Value>(field: RecordField<Value>): RecordField<Value | null> => ({
  ...field,
  cbor: `${field.cbor} or null`,
  read: (value, path) => (value === null ? null : field.read(value, path)),
  parse: (value, path, version) => (value === null ? null : field.parse(value, path, version)),
});

export const array = <Item>(item: RecordField<Item>, max = Infinity): RecordField<readonly Item[]> => ({
  ...item,
  cbor: `array of ${item.cbor}`,
  read: (value, path) =>
    Array.isArray(value) ? value.map((one: CborValue) => readValue(item, one, path)) : undefined,
  parse: (value, path, version) => {
    if (!Array.isArray(value)) throw new CborError('wrongType', path, 'an array is expected');
    if (value.length > max) throw new CborError('outOfRange', path, `more than ${max} items`);
    return value.map((one: CborValue, at) => item.parse(one, `${path}[${at}]`, version));
  },
});

export function map<T extends FieldTable>(meaning: string, fields: T): RecordField<Written<T>> {
  const readerOf = readerFactory(fields);
  return {
    cbor: 'map',
    meaning,
    fields,
    read: (value, path) => (isMap(value) ? readerOf(value, path) : undefined),
    parse: (value, path, version) => readMap(value, path, (reader) => parseFields(fields, reader, version)),
  };
}

/**
 * Parses the fields that this state machine version knows. The reader then refuses any other key, as the programs of that version do.
 * @throws CborError
 */
export function parseFields<T extends FieldTable>(
  fields: T,
  reader: CborReader,
  version = Infinity,
): Written<T> {
  const parsed: Record<string, unknown> = {};
  for (const key in fields) {
    const { isOptional, since = 0, parse } = fields[key] as RecordField;
    if (isOptional && (since > version || !reader.has(key))) continue;
    parsed[key] = parse(reader.value(key), reader.pathOf(key), version);
  }
  return parsed as Written<T>;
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
