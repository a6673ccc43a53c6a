/**
 * Separate TLS keys of people who sign with a card, which cannot serve TLS (../orders/set-person-tls-key.ts). They are kept apart from
 * `Person`, which released verifiers derive from the orders about people.
 *
 * Invariant: a TLS key admits a connection only while the signing key that it accompanies is the person's registered key. Replacing a
 * stolen signing key therefore also ends every TLS key that the thief has set with it.
 */

import { equalBytes } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import type { Person } from '#evidence/members/people.js';

export interface PersonTlsKey {
  readonly name: string;
  /** SHA-256 of the DER SubjectPublicKeyInfo of the signing key that it accompanies. */
  readonly signingKey: Uint8Array;
  /** DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
}

/** The key with which the person connects now; undefined if the registered key does both. */
export const tlsKeyInForce = (
  keys: readonly PersonTlsKey[],
  { name, spki }: Pick<Person, 'name' | 'spki'>,
): PersonTlsKey | undefined =>
  keys.find((key) => key.name === name && equalBytes(key.signingKey, sha256(spki)));

/** The person for whom this key is set as a TLS key. */
export const tlsKeyOwner = (keys: readonly PersonTlsKey[], spki: Uint8Array): string | undefined =>
  keys.find((key) => equalBytes(key.spki, spki))?.name;

/** Undefined while the list is empty, as it always is before version 7. */
export const tlsKeysBody = (keys: readonly PersonTlsKey[]): readonly CborObject[] | undefined =>
  keys.length === 0 ? undefined : keys.map((key) => ({ ...key }));

export const readTlsKeys = (reader: CborReader, version: number): readonly PersonTlsKey[] =>
  hasFeature(version, 'personTlsKeys') && reader.has('tlsKeys')
    ? reader.maps('tlsKeys', (key) => ({
        name: key.text('name'),
        signingKey: key.bytes('signingKey', { length: 32 }),
        spki: key.bytes('spki'),
      }))
    : [];
