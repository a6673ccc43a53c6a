/** What a caller supplies so that a check of documents can fetch from the addresses in certificates. */

import { MAX_CRL_BYTES } from './crl.js';
import { MAX_RESPONSE_BYTES } from './ocsp.js';
import type { ValidationData } from './validation-data.js';

/** What an address in a certificate leads to. */
export type FetchedKind = keyof ValidationData;

export const maxBytesOf: Readonly<Record<FetchedKind, number>> = {
  crls: MAX_CRL_BYTES,
  responses: MAX_RESPONSE_BYTES,
  certificates: 262_144,
};

/** Keeps revocations between checks, so that an older list from a mirror or an attacker undoes none. */
export interface KeptRevocations {
  /** @param key identifies a certificate */
  readonly read: (key: string) => Promise<Uint8Array | null>;
  readonly write: (key: string, list: Uint8Array) => Promise<void>;
}

export interface RevocationSource {
  /** @returns the file at this address, or null if it cannot be had; never rejects */
  readonly fetch: (address: string, kind: FetchedKind) => Promise<Uint8Array | null>;
  /**
   * The source refuses private addresses. Only then is it given the addresses of a registered certificate
   * that leads to no root, because any subscriber can register a home-made one.
   */
  readonly isGuarded: boolean;
  readonly kept?: KeptRevocations;
}
