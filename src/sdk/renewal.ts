/** Fetches the TSA's renewed TLS certificate from a node and stores it, at the first session and then twice an hour. */

import { join } from 'node:path';
import { RENEWED_CERTIFICATE, renews, storeRenewal } from '#platform/files/renewed-certificate.js';
import type { Connections } from './connections.js';
import type { Directory } from './core/directory.js';
import { SdkError } from './errors.js';
import type { CheckedOptions } from './options.js';

const RENEWAL_POLL_MS = 1_800_000;

export class CertificateRenewal {
  readonly #options: CheckedOptions;
  readonly #directory: Directory;
  readonly #connections: Connections;
  readonly #onError: (error: SdkError) => void;
  #timer: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(
    options: CheckedOptions,
    directory: Directory,
    connections: Connections,
    onError: (error: SdkError) => void,
  ) {
    this.#options = options;
    this.#directory = directory;
    this.#connections = connections;
    this.#onError = onError;
  }

  /** Only the first call has an effect. */
  start(): void {
    if (this.#timer !== undefined) return;
    const poll = (): void => void (this.#work = this.#work.then(() => this.#fetch()));
    this.#timer = setInterval(poll, RENEWAL_POLL_MS).unref();
    poll();
  }

  close(): Promise<void> {
    clearInterval(this.#timer);
    return this.#work;
  }

  async #fetch(): Promise<void> {
    const { credential, genesis, store } = this.#options;
    const newest = await this.#connections.fetchOwnCertificate();
    if (
      newest === null ||
      !renews(newest, credential.chain, this.#directory.remainingRoots ?? genesis.trustAnchors)
    )
      return;
    try {
      // Stored first: once the cluster has seen the certificate it stops warning, and a restart must not fall back to the old one.
      await storeRenewal(join(store, RENEWED_CERTIFICATE), newest);
      credential.renew(newest);
    } catch (cause) {
      this.#onError(
        new SdkError('STORE_UNUSABLE', `the renewed certificate of this TSA cannot be stored in ${store}`, {
          cause,
        }),
      );
      return;
    }
    this.#connections.reconnect();
  }
}
