/** The roots of the genesis that orders have distrusted (../orders/distrust-root.ts). The list only grows. */

import { equalBytes } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import type { ApplyContext } from '../apply-context.js';

export interface DistrustedRoot {
  /** SHA-256 of the root's DER SubjectPublicKeyInfo. */
  readonly key: Uint8Array;
  /** The record of the order. */
  readonly leaf: number;
}

/** The genesis without the roots that have these keys; by default, without the distrusted ones. New certificates must rest on it. */
export function trustedGenesis(
  { genesis, deps, state }: ApplyContext,
  distrusted: readonly Pick<DistrustedRoot, 'key'>[] = state.distrustedRoots,
): Genesis {
  const isDistrusted = (root: Uint8Array): boolean => {
    const spki = deps.statements.keyOf(root);
    return spki !== null && distrusted.some(({ key }) => equalBytes(key, sha256(spki)));
  };
  return { ...genesis, trustAnchors: genesis.trustAnchors.filter((root) => !isDistrusted(root)) };
}

/** Undefined while the list is empty, as it always is before version 7. */
export const distrustedRootsBody = (roots: readonly DistrustedRoot[]): readonly CborObject[] | undefined =>
  roots.length === 0 ? undefined : roots.map(({ key, leaf }) => ({ key, leaf }));

export const readDistrustedRoots = (reader: CborReader, version: number): readonly DistrustedRoot[] =>
  hasFeature(version, 'distrustedRoots') && reader.has('distrustedRoots')
    ? reader.maps('distrustedRoots', (root) => ({
        key: root.bytes('key', { length: 32 }),
        leaf: root.uint('leaf'),
      }))
    : [];
