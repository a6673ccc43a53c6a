/** Memoises results, so that a program with many similar questions, such as `taactl check` on a folder, does the work for each distinct input once. */

import { latin1Of } from '../bytes.js';
import { sha256 } from '../crypto.js';

/** A key for bytes that is the same only for the same contents. */
export const contentKey = (bytes: Uint8Array): string => latin1Of(sha256(bytes));

/** `contentKey` for an array that nobody changes, such as one that this program has fetched. The array is hashed only once. */
export const constantContentKey = rememberingEach(contentKey);

/**
 * Wraps a function whose result depends only on its arguments. The wrapper keeps the results that were used last. Callers share those
 * results, and must not change them. A call that throws is not remembered.
 * @param keyOf must give different keys for arguments with different results
 * @param capacity the number of results that are kept
 * @param weightOf as how many results this one counts
 */
export function remembering<Args extends readonly unknown[], T>(
  work: (...args: Args) => T,
  keyOf: (...args: Args) => unknown,
  capacity: number,
  weightOf: (...args: Args) => number = () => 1,
): (...args: Args) => T {
  // A Map iterates in the order of insertion, so the result that was used longest ago comes first.
  const kept = new Map<unknown, { readonly result: T; readonly weight: number }>();
  let total = 0;
  const forget = (key: unknown): void => {
    total -= kept.get(key)?.weight ?? 0;
    kept.delete(key);
  };
  return (...args) => {
    const key = keyOf(...args);
    const entry = kept.get(key) ?? { result: work(...args), weight: weightOf(...args) };
    forget(key);
    while (kept.size > 0 && total + entry.weight > capacity) forget(kept.keys().next().value);
    kept.set(key, entry);
    total += entry.weight;
    return entry.result;
  };
}

/** Wraps a function of one object that never changes. Each result is kept as long as its object. */
export function rememberingEach<Key extends object, T>(work: (key: Key) => T): (key: Key) => T {
  const results = new WeakMap<Key, T>();
  return (key) => {
    if (!results.has(key)) results.set(key, work(key));
    return results.get(key) as T;
  };
}
