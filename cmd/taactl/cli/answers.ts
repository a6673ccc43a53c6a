/**
 * Converts a node's responses to JSON: enum values as the manual spells them (`leader`, not `RAFT_ROLE_LEADER`), bytes as hex, and 64-bit
 * integers as decimal strings.
 */

import type { Json } from '../../shared/output/output.js';
import { enumLabel } from '#operations/cluster-client/answers.js';

/** Fields that hold enum values; what a person wrote is never rewritten. */
const enumFields = ['role', 'state', 'clockState', 'leap', 'lastVerdict'];

/** @param value a message as the protobuf loader gives it */
export function jsonOf(value: unknown, field = ''): Json {
  if (value === null || value === undefined) return null;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) return value.map((item) => jsonOf(item));
  if (typeof value === 'object') {
    return Object.fromEntries(
      Object.entries(value)
        // The loader adds these keys for oneof fields.
        .filter(([key]) => !key.startsWith('_'))
        .map(([key, item]) => [key, jsonOf(item, key)]),
    );
  }
  if (typeof value === 'bigint') return value.toString();
  if (typeof value === 'string') return enumFields.includes(field) ? enumLabel(value) : value;
  return typeof value === 'number' || typeof value === 'boolean' ? value : null;
}

export const yesNo = (value: boolean): string => (value ? 'yes' : 'no');
