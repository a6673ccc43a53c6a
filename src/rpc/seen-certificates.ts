/**
 * Remembers the TLS certificate with which each caller was last admitted since this node started. The replicated state knows only keys, so
 * this is how `taactl` finds the certificates that depend on a root before that root is distrusted.
 */

import type { SeenCertificate } from '#platform/wire/gen/taa/v1/SeenCertificate.js';

/** Twice the number of devices that can be registered. */
const MAX_IDENTITIES = 8_192;

export class SeenCertificates {
  readonly #seen = new Map<string, { readonly certificate: Uint8Array; readonly seenPosixMs: number }>();
  /** The chain that this node presents. */
  own: readonly Uint8Array[];

  constructor(own: readonly Uint8Array[]) {
    this.own = own;
  }

  note(identity: string, certificate: Uint8Array): void {
    if (this.#seen.size < MAX_IDENTITIES || this.#seen.has(identity))
      this.#seen.set(identity, { certificate, seenPosixMs: Date.now() });
  }

  list(): SeenCertificate[] {
    return Array.from(this.#seen, ([identity, seen]) => ({ identity, ...seen }));
  }
}
