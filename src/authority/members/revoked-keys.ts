/**
 * Retired keys, which are never accepted again in any role: keys reported as compromised, and issuing keys that were replaced. They are
 * identified by the SHA-256 of their DER SubjectPublicKeyInfo, so that even a key that the cluster has never seen can be reported.
 *
 * A node destroys its copy of a retired key and reports that. Until then the key is marked as `heldBy` that node.
 */

import { equalBytes, hexOf } from '../../base/bytes.js';
import type { CborObject, CborValue } from '../../base/cbor.js';
import { readMap } from '../../base/cbor-reader.js';
import { sha256 } from '../../base/crypto.js';
import { asMap } from '../image-reading.js';
import { accept, refuse, type CommandOutcome, type CommandRefusal } from '../refusals.js';
import type { State } from '../state.js';
import type { Testimony } from '../commands/node-commands.js';
import type { Turn } from '../apply-context.js';

export interface SpentKey {
  readonly why: 'compromised' | 'replaced';
  /** The node that has a copy; absent if none has. */
  readonly heldBy?: string | undefined;
}

/** By hexadecimal SHA-256. */
export type SpentKeys = ReadonlyMap<string, SpentKey>;

/** Unknown keys can be reported too, so this limit keeps one person's stolen key from being used to fill the state. */
export const MAX_SPENT_KEYS = 4_096;

export const keyDigest = (spki: Uint8Array): string => hexOf(sha256(spki));

/** The reason why no order may introduce this key, or null. */
export function refusalOfKey(state: State, spki: Uint8Array): CommandRefusal | null {
  const spent = state.spentKeys.size === 0 ? undefined : state.spentKeys.get(keyDigest(spki));
  if (spent?.why === 'compromised' || isLostByDevice(state, spki)) return refuse('KEY_COMPROMISED');
  return spent === undefined ? null : refuse('KEY_USED');
}

function isLostByDevice({ devices }: State, spki: Uint8Array): boolean {
  for (const { device } of devices.values())
    if (device.credentials.some((key) => key.compromised && equalBytes(key.spki, spki))) return true;
  return false;
}

/** Whether the key is retired. Its signatures then no longer count, even while it is still registered. */
export const isSpent = ({ spentKeys }: Pick<State, 'spentKeys'>, spki: Uint8Array): boolean =>
  spentKeys.size > 0 && spentKeys.has(keyDigest(spki));

/** A key that was replaced can still be reported as compromised. */
export function spendKey(state: State, digest: string, spent: SpentKey): void {
  state.spentKeys = new Map([...state.spentKeys, [digest, spent]]);
}

/** Records that a node has destroyed its copy of a key. */
export function keyDestroyed(
  turn: Turn,
  { key }: Extract<Testimony, { kind: 'keyDestroyed' }>,
): CommandOutcome {
  const digest = hexOf(key);
  const spent = turn.state.spentKeys.get(digest);
  // The report is a duplicate, or is about a key that this node did not have to destroy.
  if (spent === undefined || spent.heldBy !== turn.node) return accept(null);
  const leaf = turn.record('keyDestroyed', { key, why: spent.why });
  spendKey(turn.state, digest, { why: spent.why });
  turn.events.push({ kind: 'membershipChanged' });
  return accept(leaf);
}

// ---- encoding ------------------------------------------------------------------------------------------------------

/** Undefined while the map is empty. */
export const spentKeysBody = (keys: SpentKeys): Map<string, CborObject> | undefined =>
  keys.size === 0 ? undefined : new Map([...keys].map(([digest, key]) => [digest, { ...key }]));

export const readSpentKeys = (value: CborValue): SpentKeys =>
  new Map(
    [...asMap(value, 'spentKeys')].map(([digest, item]) => [
      digest,
      readMap(item, `spentKeys.${digest}`, (reader): SpentKey => {
        const why = reader.oneOf('why', ['compromised', 'replaced']);
        const heldBy = reader.optionalText('heldBy');
        return heldBy === undefined ? { why } : { why, heldBy };
      }),
    ]),
  );
