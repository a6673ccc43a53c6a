/** Converts a node's decoded RPC response, or any other plain value, to JSON: bytes as hex, and 64-bit integers as decimal strings. */

import type { Json } from '../../shared/output/output.js';

export function jsonOf(value: unknown): Json {
  if (value === null || value === undefined) return null;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) return value.map((item) => jsonOf(item));
  if (typeof value === 'object')
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, jsonOf(item)]));
  if (typeof value === 'bigint') return value.toString();
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? value : null;
}

export const yesNo = (value: boolean): string => (value ? 'yes' : 'no');
