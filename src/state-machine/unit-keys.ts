/**
 * The keys that devices have had as units, by their SHA-256. Whether a key's tokens must be recorded is decided at its first registration,
 * and never changes. Otherwise a thief would date his token into a period in which it needed no record.
 */

import { concat } from '#base/bytes.js';
import type { CborReader } from '#base/cbor-reader.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { includesHash } from '#evidence/token-lists.js';

/** The hashes are concatenated, in the order of their registration, so that a snapshot only copies them. */
export type UnitKeys = Readonly<{ recording: Uint8Array; ordinary: Uint8Array }>;

/** A yearly key for 16 years at the limit of devices. Beyond it ordinary units can still be registered, but no new recording ones. */
const MAX_UNIT_KEYS = 65_536;

export const NO_UNIT_KEYS: UnitKeys = { recording: new Uint8Array(0), ordinary: new Uint8Array(0) };

export const kindOfKey = (keys: UnitKeys, key: Uint8Array): keyof UnitKeys | undefined =>
  (['recording', 'ordinary'] as const).find((kind) => includesHash({ hashes: keys[kind] }, key));

export const hasRoomForKeys = ({ recording, ordinary }: UnitKeys): boolean =>
  recording.length + ordinary.length < MAX_UNIT_KEYS * HASH_BYTES;

/** A key that is known keeps its kind. */
export function withUnitKeys(keys: UnitKeys, kind: keyof UnitKeys, added: readonly Uint8Array[]): UnitKeys {
  if (!hasRoomForKeys(keys)) return keys;
  return added.reduce(
    (known, key) =>
      kindOfKey(known, key) === undefined ? { ...known, [kind]: concat([known[kind], key]) } : known,
    keys,
  );
}

/** @throws CborError */
export const readUnitKeys = (reader: CborReader): UnitKeys => ({
  recording: reader.bytes('recording'),
  ordinary: reader.bytes('ordinary'),
});
