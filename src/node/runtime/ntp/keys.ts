/**
 * The AES-CMAC keys that this node shares with devices. They are random and stay in one file of this node, so a stolen node or a
 * stolen device reveals no key of any other pair.
 */

import { randomBytes, randomInt } from 'node:crypto';
import { encode } from '#base/cbor.js';
import { decodeMap } from '#base/cbor-reader.js';
import type { NtpKey } from '#clock/mac.js';
import { MAX_NTP_KEY_ID } from '#state-machine/records/nodes.js';

export interface DeviceKey extends NtpKey {
  readonly device: string;
}

/** RFC 8573 specifies AES-128. */
const KEY_BYTES = 16;
/** A device's host may use the small ids for keys of its own. */
const MIN_KEY_ID = 1_000;

/** The id is random, because a device keeps the keys of all nodes in one file, and the nodes do not know each other's ids. */
export function generateDeviceKey(device: string, existing: readonly DeviceKey[]): DeviceKey {
  const taken = new Set(existing.map(({ id }) => id));
  for (;;) {
    const id = randomInt(MIN_KEY_ID, MAX_NTP_KEY_ID + 1);
    if (!taken.has(id)) return { device, id, secret: new Uint8Array(randomBytes(KEY_BYTES)) };
  }
}

export const encodeDeviceKeys = (keys: readonly DeviceKey[]): Uint8Array =>
  encode({ v: 1, keys: keys.map((key) => ({ ...key })) });

/** @throws CborError */
export const decodeDeviceKeys = (bytes: Uint8Array): readonly DeviceKey[] =>
  decodeMap(bytes, 'keys', (reader) => {
    reader.version(1);
    return reader.maps('keys', (key) => ({
      device: key.text('device'),
      id: key.uint('id', MAX_NTP_KEY_ID),
      secret: key.bytes('secret', { length: KEY_BYTES }),
    }));
  });
