/** Implements the cache that ./builds.ts puts around pure functions. Bytes are compared by their contents, and other objects by identity. */

import { hash } from 'node:crypto';

let ids = new WeakMap<object, number>();
const idsOfContents = new Map<string, number>();
const caches: Map<unknown, unknown>[] = [];
let lastId = 0;

/** @param arity the further arguments must be the same throughout a world */
export function memoise<A extends unknown[], R>(
  compute: (...args: A) => R,
  arity: number,
): (...args: A) => R {
  const cache = new Map<unknown, R>();
  caches.push(cache);
  return (...args) => {
    const key = keyOf(arity === 1 ? args[0] : args.slice(0, arity));
    if (!cache.has(key)) cache.set(key, compute(...args));
    return cache.get(key) as R;
  };
}

export function clearCaches(): void {
  ids = new WeakMap();
  for (const cache of [idsOfContents, ...caches]) cache.clear();
}

function keyOf(value: unknown): number | string {
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`;
  if (typeof value !== 'object' || value === null) return `=${String(value)}`;
  const known = ids.get(value);
  if (known !== undefined) return known;
  const contents = value instanceof Uint8Array ? hash('sha256', value, 'binary') : null;
  const id = (contents === null ? undefined : idsOfContents.get(contents)) ?? ++lastId;
  if (contents !== null) idsOfContents.set(contents, id);
  ids.set(value, id);
  return id;
}
