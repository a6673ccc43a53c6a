/** Changes a file of evidence in one field at a time. The fields are found by walking the decoded file, and the files within it. */

import { decode, encode, type CborInput } from '#base/cbor.js';

type Path = readonly (string | number)[];

export interface Changed {
  readonly how: string;
  readonly file: Uint8Array;
}

/** The map that these bytes encode, if any. A file lies within another as a byte string. */
function fileIn(value: unknown): Map<string, unknown> | null {
  if (!(value instanceof Uint8Array)) return null;
  try {
    const decoded = decode(value, { maxBytes: value.length, maxDepth: 16 });
    return decoded instanceof Map ? (decoded as Map<string, unknown>) : null;
  } catch {
    return null;
  }
}

function childrenOf(value: unknown): readonly (readonly [string | number, unknown])[] {
  const inner = fileIn(value) ?? value;
  if (inner instanceof Map) return [...(inner as Map<string, unknown>)];
  return Array.isArray(inner) ? [...inner.entries()] : [];
}

/** The hashes of a proof are all alike, so the first and the last element stand for an array. */
function* pathsIn(value: unknown, path: Path = []): Generator<Path> {
  const children = childrenOf(value);
  for (const [i, [key, child]] of children.entries()) {
    if (typeof key === 'number' && i > 0 && i < children.length - 1) continue;
    yield [...path, key];
    // Any change within a leaf of the log breaks the same hash.
    if (key !== 'leaf') yield* pathsIn(child, [...path, key]);
  }
}

const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce((parent, key) => childrenOf(parent).find(([one]) => one === key)?.[1], value);

/** @param change gives the values that take the place of the old one */
function changedAt(
  value: unknown,
  [key, ...rest]: Path,
  change: (old: unknown) => readonly unknown[],
): unknown {
  const entries = childrenOf(value).flatMap(([one, child]) => {
    if (one !== key) return [[one, child] as const];
    const values = rest.length === 0 ? change(child) : [changedAt(child, rest, change)];
    return values.map((each) => [one, each] as const);
  });
  if (Array.isArray(value)) return entries.map(([, child]) => child);
  const map = new Map(entries);
  return value instanceof Uint8Array ? encode(map as CborInput) : map;
}

function doubled(old: unknown, isElement: boolean): readonly unknown[] {
  if (isElement) return [old, old];
  if (old instanceof Uint8Array) return [Buffer.concat([old, old])];
  if (Array.isArray(old)) return [[...(old as unknown[]), ...(old as unknown[])]];
  return [typeof old === 'number' ? 2 * old + 1 : old];
}

/** Each field removed, doubled, replaced by that of each donor, and in an array joined by that of each donor. */
export function* withEachFieldChanged(file: Uint8Array, donors: readonly Uint8Array[]): Generator<Changed> {
  for (const path of pathsIn(file)) {
    const isElement = typeof path.at(-1) === 'number';
    const changed = (how: string, change: (old: unknown) => readonly unknown[]): Changed => ({
      how: `${path.join('.')} ${how}`,
      file: changedAt(file, path, change) as Uint8Array,
    });
    yield changed('removed', () => []);
    yield changed('doubled', (old) => doubled(old, isElement));
    for (const [i, donor] of donors.entries()) {
      const other = valueAt(donor, path);
      if (other === undefined) continue;
      yield changed(`replaced from donor ${i}`, () => [other]);
      if (isElement) yield changed(`preceded from donor ${i}`, (old) => [other, old]);
    }
  }
}
