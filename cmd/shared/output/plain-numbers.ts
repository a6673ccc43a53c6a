/**
 * Adds a JSON number beside each 64-bit integer in the output, such as `termNumber` beside `term`. The integer itself is a decimal string,
 * which JSON readers cannot round. Such fields are recognised by their key, because a string of digits may also be a subscriber's name.
 */

import type { Json } from './output.js';

const counts = new Set([
  ...['leaf', 'index', 'size', 'term', 'epoch', 'sequence', 'version', 'order', 'notice', 'entry', 'number'],
  ...['sessions', 'lag', 'accepted', 'rejected', 'answered', 'unanswered', 'missed', 'count', 'waiting'],
  ...[
    'records',
    'certificates',
    'checkpoints',
    'devices',
    'opened',
    'changed',
    'replayedAfter',
    'replayedTo',
  ],
]);
const countEndings = /(Index|Size|Leaf|Term|Sequence|Version|Order|Samples|Rounds|Left|Ppb|PosixS|Seconds)$/;

/** A null duration gets a null companion, so that the set of keys does not depend on the values. */
function companionFields(key: string, value: Json): readonly (readonly [string, Json])[] {
  const isNs = key.endsWith('Ns');
  if (isNs && value === null) return [[key.replace(/Ns$/, 'Seconds'), null]];
  if (typeof value !== 'bigint' && !(typeof value === 'string' && /^-?\d{1,20}$/.test(value))) return [];
  if (isNs) return [[key.replace(/Ns$/, 'Seconds'), Number(`${value}e-9`)]];
  return counts.has(key) || countEndings.test(key) ? [[`${key}Number`, Number(value)]] : [];
}

export function withPlainNumbers(value: Json): Json {
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return value.map(withPlainNumbers);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, item]) => [
      [key, withPlainNumbers(item)],
      ...companionFields(key, item).filter(([added]) => !Object.hasOwn(value, added)),
    ]),
  );
}
