/**
 * Converts a log record to JSON, for people and scripts. Every integer becomes a decimal string, whatever its size, so that the type of a field never
 * changes. Bytes become lower-case hex.
 */

import { orNull } from '#base/cbor-reader.js';
import { decode, type CborValue } from '#base/cbor.js';

export type RecordJson =
  | string
  | boolean
  | null
  | readonly RecordJson[]
  | { readonly [key: string]: RecordJson };
export type RecordView = Readonly<Record<string, RecordJson>>;

export { bodyFields } from '#state-machine/records/declaration.js';

/** Null if the leaf is not a map in the project's CBOR profile. */
export function viewRecord(leaf: Uint8Array): RecordView | null {
  const view = orNull(() => viewOf(decode(leaf)));
  return typeof view === 'object' && !Array.isArray(view) ? (view as RecordView | null) : null;
}

function viewOf(value: CborValue): RecordJson {
  if (typeof value === 'number' || typeof value === 'bigint') return value.toString();
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  if (isList(value)) return value.map(viewOf);
  return Object.fromEntries([...value].map(([key, item]) => [key, viewOf(item)]));
}

const isList = (value: CborValue): value is readonly CborValue[] => Array.isArray(value);

/** A short summary of the fields that are specific to this record. */
export function summaryOf(view: RecordView): string {
  const common = ['v', 'type', 'ret', 'time', 'index', 'node', 'rnd'];
  // An order's signature fields would crowd out its content.
  if ('signer' in view) common.push('statement', 'algorithm', 'signature');
  return Object.entries(view)
    .filter(([key]) => !common.includes(key))
    .map(([key, value]) => `${key}=${short(value)}`)
    .join(' ');
}

function short(value: RecordJson): string {
  if (typeof value === 'string') return value.length > 40 ? `${value.slice(0, 16)}…(${value.length})` : value;
  return typeof value === 'object' && value !== null
    ? Array.isArray(value)
      ? `[${value.length}]`
      : '{…}'
    : String(value);
}
