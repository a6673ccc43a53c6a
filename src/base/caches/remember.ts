/** Lets a program that asks many similar questions, such as `taactl check` on a folder, do the work for each distinct input once. */

import { sha256 } from '../crypto.js';

/** A key for bytes that is the same only for the same contents. */
export const contentKey = (bytes: Uint8Array): string => String.fromCharCode(...sha256(bytes));

/**
 * Wraps a function whose result depends only on its arguments. The wrapper keeps the results that were used last. Callers share those
 * results, and must not change them. A call that throws is not remembered.
 * @param keyOf must give different keys for arguments with different results
 * @param capacity the number of results that are kept
 */
export function remembering<Args extends readonly unknown[], T>(
  work: (...args: Args) => T,
  keyOf: (...args: Args) => unknown,
  capacity: number,
): (...args: Args) => T {
  // A Map iterates in the order of insertion, so the result that was used longest ago comes first.
  const results = new Map<unknown, T>();
  return (...args) => {
    const key = keyOf(...args);
    const result = results.has(key) ? (results.get(key) as T) : work(...args);
    results.delete(key);
    if (results.size >= capacity) results.delete(results.keys().next().value);
    results.set(key, result);
    return result;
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
