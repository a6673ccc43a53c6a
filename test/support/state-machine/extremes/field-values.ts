/**
 * Finds the fields of a format and their extreme values by probing the format's declared decoder: which keys the decoder asks for, and at
 * which values it begins to refuse. A new field or a changed limit therefore needs no change here.
 */

import { isMap, parse } from '#base/cbor-reader.js';
import type { CborError, CborMap, CborValue } from '#base/cbor.js';

/** @throws CborError */
export type Reader = (map: CborMap) => void;
type Path = readonly (string | number)[];

export interface Edit {
  readonly path: Path;
  /** Undefined leaves the field out. */
  readonly value: CborValue | undefined;
}

const isList = (value: CborValue | undefined): value is readonly CborValue[] => Array.isArray(value);

export function valueAt(value: CborValue | undefined, [key, ...rest]: Path): CborValue | undefined {
  if (key === undefined || value === undefined) return value;
  return valueAt(
    isList(value) ? value[Number(key)] : isMap(value) ? value.get(String(key)) : undefined,
    rest,
  );
}

function replaced(
  old: CborValue | undefined,
  [key, ...rest]: Path,
  value: Edit['value'],
): CborValue | undefined {
  if (key === undefined) return value;
  if (isList(old)) return old.map((item, i) => (i === key ? (replaced(item, rest, value) ?? null) : item));
  if (old === undefined || !isMap(old)) return old;
  const map = new Map(old);
  const inner = replaced(old.get(String(key)), rest, value);
  if (inner === undefined) map.delete(String(key));
  else map.set(String(key), inner);
  return map;
}

export const edited = (map: CborMap, { path, value }: Edit): CborMap => replaced(map, path, value) as CborMap;

function refusalOf(map: CborMap, read: Reader): CborError | null {
  const parsed = parse(() => read(map));
  return parsed.ok ? null : parsed.error;
}

/** The keys for which the reader asks, in its order, whether the map has them or not. */
function askedPaths(map: CborMap, read: Reader): readonly Path[] {
  const asked: Path[] = [];
  const watched = (value: CborValue, path: Path): CborValue => {
    if (isList(value)) return value.map((item, i) => (i === 0 ? watched(item, [...path, 0]) : item));
    if (!isMap(value)) return value;
    const inner = new Map([...value].map(([key, item]) => [key, watched(item, [...path, key])]));
    const get = (key: string): CborValue | undefined => {
      asked.push([...path, key]);
      return inner.get(key);
    };
    return Object.assign(new Map(inner), { get, has: (key: string) => get(key) !== undefined });
  };
  refusalOf(watched(map, []) as CborMap, read);
  return asked;
}

const scalars = [
  true,
  1,
  8,
  86_400e9,
  'A',
  '1.2.3',
  'https://tsa.example/',
  new Uint8Array(16),
  new Uint8Array(32),
];
/** One value of every type, to find out the type of a field. */
const probes: readonly CborValue[] = [
  new Map(),
  [new Map()],
  ...scalars,
  ...scalars.map((one) => [one]),
  ['admin'],
  [],
];

/** The refusal of a closed list names its members. */
const choicesAt = (map: CborMap, read: Reader, path: Path): readonly string[] =>
  /^one of (.*) is expected/
    .exec(refusalOf(edited(map, { path, value: '?' }), read)?.detail ?? '')?.[1]
    ?.split(', ') ?? [];

/** Gives the field a plain value, and so all fields that this value requires. Null if the reader accepts none. */
function withField(map: CborMap, read: Reader, path: Path): CborMap | null {
  for (const value of [...choicesAt(map, read, path), ...probes]) {
    const next = edited(map, { path, value });
    const refusal = refusalOf(next, read);
    if (refusal === null) return next;
    if (refusal.code === 'missingKey') return withField(next, read, askedPaths(next, read).at(-1) ?? []);
  }
  return null;
}

/** Bisects between an accepted and a wanted value. */
function farthest(accepted: bigint, wanted: bigint, accepts: (value: bigint) => boolean): bigint {
  if (accepts(wanted)) return wanted;
  for (let good = accepted, bad = wanted; ;) {
    const middle = (good + bad) / 2n;
    if (middle === good || middle === bad) return good;
    if (accepts(middle)) good = middle;
    else bad = middle;
  }
}

/** As the decoder gives it. */
const integer = (value: bigint): CborValue => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

export const AWKWARD_TEXT = '=1+1,"<b>{device}$&\u202e\u0000\r\n𠮷';
/** Apply may refuse the outermost integers, so these lie further in. */
const LANDMARKS = [0n, 1n, -1n, 1n << 32n, 1n << 59n, -(1n << 59n), 1n << 62n];

function extremesLike(value: CborValue, accepts: (value: CborValue) => boolean): readonly CborValue[] {
  const longest = (known: number, most: number, make: (length: number) => CborValue): CborValue =>
    make(Number(farthest(BigInt(known), BigInt(most), (length) => accepts(make(Number(length))))));
  if (typeof value === 'boolean') return [!value];
  if (typeof value === 'number' || typeof value === 'bigint') {
    const ends = [-(1n << 63n), (1n << 63n) - 1n].map((end) =>
      farthest(BigInt(value), end, (one) => accepts(integer(one))),
    );
    return [...ends, ...LANDMARKS].map(integer);
  }
  if (typeof value === 'string') {
    if (/^\d{4}-\d\d$/.test(value)) return ['0000-01', '1970-01', '2000-01', '2099-12', '9999-12'];
    const padded = [value.at(-1) ?? 'A', '監'].map((pad) =>
      longest(value.length, 4_000, (length) => value.padEnd(length, pad)),
    );
    return ['', '__proto__', 'constructor', AWKWARD_TEXT, ...padded];
  }
  if (value instanceof Uint8Array) {
    const filled = (times: number): Uint8Array => new Uint8Array(times * (value.length || 1)).fill(0xff);
    return [new Uint8Array(0), longest(1, Math.ceil(65_536 / (value.length || 1)), filled)];
  }
  return isList(value)
    ? [[], longest(value.length, 256, (length) => Array.from({ length }, () => value[0] ?? null))]
    : [];
}

/** For each field, the ways to give it an extreme value that the reader accepts. An absent field takes a first edit that adds it. */
export function extremeEdits(map: CborMap, read: Reader, path: Path = []): (readonly Edit[])[] {
  const value = valueAt(map, path);
  const accepts = (one: Edit['value']): boolean =>
    refusalOf(edited(map, { path, value: one }), read) === null;
  if (value == null || (isList(value) && value.length === 0)) {
    const added = { path, value: valueAt(withField(map, read, path), path) };
    if (added.value == null || (isList(added.value) && added.value.length === 0)) return [];
    return [[], ...extremeEdits(edited(map, added), read, path)].map((edits) => [added, ...edits]);
  }
  const others =
    path.length === 0
      ? []
      : [undefined, null, ...choicesAt(map, read, path), ...extremesLike(value, accepts)];
  const own = [...new Set(others)]
    .filter((one) => one !== value && accepts(one))
    .map((one) => [{ path, value: one }]);
  return [...own, ...keysBelow(map, read, path).flatMap((key) => extremeEdits(map, read, [...path, key]))];
}

function keysBelow(map: CborMap, read: Reader, path: Path): Path {
  const value = valueAt(map, path) ?? null;
  // A short list of integers is a tuple, such as the four instants of a sample.
  if (isList(value)) return typeof value[0] === 'bigint' && value.length <= 4 ? [...value.keys()] : [0];
  if (!isMap(value)) return [];
  const below = askedPaths(map, read).filter((asked) => asked.slice(0, -1).join() === path.join());
  return [...new Set(below.flatMap((asked) => asked.slice(-1)))];
}
