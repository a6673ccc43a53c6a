/**
 * Tracks which detached bodies hold a subscriber's personal data (name and contacts), so that an order can erase former versions. No other
 * body can be erased, because the others are evidence.
 */

import type { LeafIndex } from '#audit/types.js';
import { hexOf } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import { asBytes, type CborReader } from '#base/cbor-reader.js';
import { refuse, type CommandRefusal } from '../refusals.js';

/** Four bodies for each possible subscriber. */
export const MAX_PERSONAL_DATA = 16_384;
/** How many erased bodies are remembered, so that a node that was offline learns what to erase. The oldest are dropped first. */
const MAX_ERASED = 4_096;

export interface PersonalDataRef {
  /** SHA-256(salt ‖ body). */
  readonly hash: Uint8Array;
  readonly subscriber: string;
}

/** The record of an erasure, and its entry in the consensus log. */
export interface Erasure {
  readonly leaf: LeafIndex;
  readonly index: number;
}

export interface PersonalDataState {
  /** By hash, hexadecimal, oldest first. */
  readonly kept: Map<string, PersonalDataRef>;
  readonly erased: Map<string, Uint8Array>;
  /** The most recent erasure. */
  erasure: Erasure | null;
}

export const initialPersonalData = (): PersonalDataState => ({
  kept: new Map(),
  erased: new Map(),
  erasure: null,
});

export const checkPersonalDataLimit = (
  { kept }: PersonalDataState,
  hash: Uint8Array,
): CommandRefusal | null =>
  kept.size < MAX_PERSONAL_DATA || kept.has(hexOf(hash))
    ? null
    : refuse(
        'TOO_MANY_SUBSCRIBERS',
        'too many earlier contacts are kept; taactl subscriber erase makes room',
      );

/** Call this wherever the body is stored, after `checkPersonalDataLimit`. */
export function trackPersonalData({ kept, erased }: PersonalDataState, names: PersonalDataRef): void {
  erased.delete(hexOf(names.hash));
  kept.set(hexOf(names.hash), names);
}

export function erasePersonalData(
  names: PersonalDataState,
  hashes: readonly Uint8Array[],
  erasure: Erasure,
): void {
  const { kept, erased } = names;
  for (const hash of hashes) {
    kept.delete(hexOf(hash));
    erased.set(hexOf(hash), hash);
  }
  for (const oldest of erased.keys()) if (erased.size > MAX_ERASED) erased.delete(oldest);
  names.erasure = erasure;
}

// ---- in a snapshot of the state ------------------------------------------------------------------------------------

/** Undefined while no personal data has ever been stored. */
export const personalDataBody = ({ kept, erased, erasure }: PersonalDataState): CborObject | undefined =>
  kept.size === 0 && erasure === null
    ? undefined
    : {
        kept: [...kept.values()].map((one) => ({ ...one })),
        erased: [...erased.values()],
        erasure: erasure === null ? undefined : { ...erasure },
      };

/** @throws CborError */
export function readPersonalData(reader: CborReader): PersonalDataState {
  const kept = reader.maps(
    'kept',
    (one) => ({ hash: one.bytes('hash', { length: 32 }), subscriber: one.text('subscriber') }),
    MAX_PERSONAL_DATA,
  );
  const erased = reader.array('erased', (value, path) => asBytes(value, { length: 32 }, path), MAX_ERASED);
  const erasure = reader.optionalMap('erasure', (one) => ({
    leaf: one.uint('leaf'),
    index: one.uint('index'),
  }));
  return {
    kept: new Map(kept.map((one) => [hexOf(one.hash), one])),
    erased: new Map(erased.map((hash) => [hexOf(hash), hash])),
    erasure: erasure ?? null,
  };
}
