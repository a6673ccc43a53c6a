/**
 * Retired keys, which are never accepted again in any role: keys reported as compromised, and issuing keys that were replaced. They are
 * identified by the SHA-256 of their DER SubjectPublicKeyInfo, so that even a key that the cluster has never seen can be reported.
 *
 * A node destroys its copy of a retired key and reports that. Until then, or until people record its loss, the key is marked as
 * `heldBy` that node.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import type { CborObject, CborValue } from '#base/cbor.js';
import { readMap } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { asMap } from '../snapshot-readers.js';
import { accept, refuse, type CommandOutcome, type CommandRefusal } from '../refusals.js';
import type { State } from '../state.js';
import type { NodeCommand } from '../commands/node-commands.js';
import type { ApplyContext } from '../apply-context.js';

export interface RetiredKey {
  readonly why: 'compromised' | 'replaced';
  /** The node that has a copy; absent if none has. */
  readonly heldBy?: string | undefined;
}

/** By hexadecimal SHA-256. */
export type RetiredKeys = ReadonlyMap<string, RetiredKey>;

/** Unknown keys can be reported too, so this limit keeps one person's stolen key from being used to fill the state. */
export const MAX_RETIRED_KEYS = 4_096;

export const keyDigest = (spki: Uint8Array): string => hexOf(sha256(spki));

/** The reason why no order may introduce this key, or null. */
export function refusalOfKey(state: State, spki: Uint8Array): CommandRefusal | null {
  const retired = state.spentKeys.size === 0 ? undefined : state.spentKeys.get(keyDigest(spki));
  if (retired?.why === 'compromised' || isCompromisedDeviceKey(state, spki)) return refuse('KEY_COMPROMISED');
  return retired === undefined ? null : refuse('KEY_USED');
}

function isCompromisedDeviceKey({ devices }: State, spki: Uint8Array): boolean {
  for (const { device } of devices.values())
    if (device.credentials.some((key) => key.compromised && equalBytes(key.spki, spki))) return true;
  return false;
}

/** Whether the key is retired. Its signatures then no longer count, even while it is still registered. */
export const isKeyRetired = ({ spentKeys }: Pick<State, 'spentKeys'>, spki: Uint8Array): boolean =>
  spentKeys.size > 0 && spentKeys.has(keyDigest(spki));

/** A key that was replaced can still be reported as compromised. */
export function retireKey(state: State, digest: string, retired: RetiredKey): void {
  state.spentKeys = new Map(state.spentKeys).set(digest, retired);
}

/** Records that a node has destroyed its copy of a key. */
export function keyDestroyed(
  context: ApplyContext,
  command: Extract<NodeCommand, { kind: 'keyDestroyed' }>,
): CommandOutcome {
  const digest = hexOf(command.key);
  const retired = context.state.spentKeys.get(digest);
  // The report is a duplicate, or is about a key that this node did not have to destroy.
  if (retired === undefined || retired.heldBy !== context.node) return accept(null);
  const leaf = context.record('keyDestroyed', { ...command, kind: undefined, why: retired.why });
  retireKey(context.state, digest, { why: retired.why });
  context.events.push({ kind: 'membershipChanged' });
  return accept(leaf);
}

// ---- encoding ------------------------------------------------------------------------------------------------------

/** Undefined while the map is empty. */
export const retiredKeysBody = (keys: RetiredKeys): Map<string, CborObject> | undefined =>
  keys.size === 0 ? undefined : new Map([...keys].map(([digest, key]) => [digest, { ...key }]));

export const readRetiredKeys = (value: CborValue): RetiredKeys =>
  new Map(
    [...asMap(value, 'spentKeys')].map(([digest, item]) => [
      digest,
      readMap(item, `spentKeys.${digest}`, (reader): RetiredKey => {
        const why = reader.oneOf('why', ['compromised', 'replaced']);
        const heldBy = reader.optionalText('heldBy');
        return heldBy === undefined ? { why } : { why, heldBy };
      }),
    ]),
  );
