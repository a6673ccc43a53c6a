/**
 * A record for people and scripts. Every integer of a record becomes a decimal string, whatever its size, and bytes
 * become lower-case hex, so that the type of a field never changes.
 */

import { orNull } from '../base/cbor-reader.js';
import { decode, type CborValue } from '../base/cbor.js';

export type RecordJson =
  string | boolean | null | readonly RecordJson[] | { readonly [key: string]: RecordJson };
export type RecordView = Readonly<Record<string, RecordJson>>;

/** Fields of records that name a detached body by its hash; a registration may have the first two, `forkEvidence` and `doubtRoot` have one of the others. */
export const bodyFields = ['details', 'statementHash', 'evidence', 'lists'] as const;

/** Null when the leaf is no map of the CBOR profile. */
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

/** The fields that not every record has, in short. */
export function summaryOf(view: RecordView): string {
  const common = ['v', 'type', 'ret', 'time', 'index', 'node', 'rnd'];
  // The proof of an order would push aside what it says.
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
