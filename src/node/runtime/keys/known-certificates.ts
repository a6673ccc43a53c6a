/**
 * Stores the newest valid certificate that each peer has presented (src/rpc/peers/member-certificates.ts) in one PEM file in the data
 * directory. A lost or damaged file starts empty; peers with expired certificates are then refused until they present a new one.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import type { KnownCertificates } from '#rpc/peers/member-certificates.js';
import { peerOf } from '#evidence/peer.js';

export class KnownCertificatesFile implements KnownCertificates {
  readonly #path: string;
  readonly #known: Map<string, Uint8Array>;
  #written: Promise<void> = Promise.resolve();

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, 'peer-certificates.pem');
    this.#known = read(this.#path);
  }

  of(member: string): Uint8Array | null {
    return this.#known.get(member) ?? null;
  }

  keep(member: string, certificate: Uint8Array): void {
    this.#known.set(member, certificate);
    const text = [...this.#known.values()].map((der) => encodePem('CERTIFICATE', der)).join('');
    // A failed write is ignored: a full disk is reported elsewhere.
    this.#written = this.#written
      .then(() => writeFileAtomically(this.#path, Buffer.from(text)))
      .catch(() => undefined);
  }

  /** Resolves when all pending writes are done. */
  close(): Promise<void> {
    return this.#written;
  }
}

function read(path: string): Map<string, Uint8Array> {
  try {
    const certificates = pemContents(readFileSync(path, 'utf8'), 'CERTIFICATE');
    return new Map(certificates.map((der) => [peerOf(der, 'client').identity.name, der]));
  } catch {
    return new Map();
  }
}
