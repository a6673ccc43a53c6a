/** Reloads the credentials for one TSA (an item of the configuration's `tsaAccess`) when their files change while the node runs. */

import { createSecureContext, type SecureContext } from 'node:tls';
import type { PosixSeconds } from '#base/calendar.js';
import type { FileWatcher } from '#platform/files/file-watcher.js';
import { StalledReadError } from '#platform/files/read-lane.js';
import type { KeyPair } from '#platform/pki/key-pair.js';
import { decideTakeOver, type PairRefusal } from '#platform/pki/take-over.js';
import type { ValidityPeriod } from '#platform/pki/validity.js';
import type { Logger } from '../../core/environment.js';
import type { TsaAccess } from '../config/tsa-access.js';
import { contextTrusting } from '#platform/wire/sockets/tls-client.js';
import { rootsIn, type Roots } from '../delivery/secrets.js';
import { WatchedFiles } from '../watched-files.js';
import {
  headersIn,
  keyPairFiles,
  openKeyPair,
  type CredentialSource,
  type TsaCredentials,
} from './credentials.js';

/** What became of the files of a client certificate at the last poll that could read them. */
export interface CertificateState {
  readonly file: string;
  /** That of the certificate in use; null if the files have never been usable. */
  readonly validity: ValidityPeriod | null;
  /** Why the present files are not in use; null if they are, or have not been read yet. */
  readonly refusal: PairRefusal | null;
}

/** The CA, the password and the client certificate are renewed independently, so a fault in one does not hold back another. */
export class WatchedAccess implements CredentialSource {
  readonly access: TsaAccess;
  readonly #roots: WatchedFiles<Roots>;
  readonly #headers: WatchedFiles<Pick<TsaCredentials, 'headers'>>;
  readonly #certificate: WatchedCertificate | null;

  constructor(
    access: TsaAccess,
    watcher: FileWatcher,
    logger: Logger,
    now = (): PosixSeconds => Math.floor(Date.now() / 1000),
  ) {
    this.access = access;
    this.#roots = new WatchedFiles(rootsIn(access.ca), watcher, logger);
    this.#headers = new WatchedFiles(headersIn(access), watcher, logger);
    const file = access.clientCertificate;
    this.#certificate =
      file === null ? null : new WatchedCertificate(file, access, this.#roots, watcher, now);
  }

  /** Null without a client certificate. */
  get certificate(): CertificateState | null {
    return this.#certificate?.state ?? null;
  }

  async credentials(): Promise<TsaCredentials> {
    const { ca } = await this.#roots.get();
    const { headers } = await this.#headers.get();
    const secureContext = await this.#certificate?.contextTrusting(ca);
    return { headers, ca, secureContext: secureContext ?? contextTrusting(ca) };
  }
}

/** A pair, and its context for the roots in `ca`. Making a context decrypts a PKCS#12 file, so only other roots lead to a new one. */
interface OpenedPair {
  readonly keyPair: KeyPair;
  context: { readonly ca: Roots['ca']; readonly secureContext: SecureContext };
}

class WatchedCertificate {
  readonly #file: string;
  readonly #firstRead: Promise<void>;
  #inUse: OpenedPair | null = null;
  #refusal: PairRefusal | null = null;
  /** What the last poll has found instead of a pair, also a read that hangs. */
  #error: Error | null = null;

  constructor(
    file: string,
    access: TsaAccess,
    roots: WatchedFiles<Roots>,
    watcher: FileWatcher,
    now: () => PosixSeconds,
  ) {
    this.#file = file;
    this.#firstRead = watcher.watch<OpenedPair>(
      {
        files: keyPairFiles(access),
        open: (read) => {
          const ca = roots.inUse?.ca;
          const keyPair = openKeyPair(file, access, ca, read);
          return { keyPair, context: { ca, secureContext: keyPair.secureContext } };
        },
      },
      (found) => this.#offer(found, now()),
    );
  }

  get state(): CertificateState {
    return { file: this.#file, validity: this.#inUse?.keyPair.validity ?? null, refusal: this.#refusal };
  }

  /** Waits only for the first read. @throws why the files have never been usable */
  async contextTrusting(ca: Roots['ca']): Promise<SecureContext> {
    await this.#firstRead;
    const pair = this.#inUse;
    if (pair === null) throw this.#error ?? new Error('the node stops');
    if (pair.context.ca !== ca)
      pair.context = { ca, secureContext: createSecureContext({ ...pair.keyPair.options, ca }) };
    return pair.context.secureContext;
  }

  #offer(found: OpenedPair | Error, now: PosixSeconds): void {
    this.#error = found instanceof Error ? found : null;
    if (found instanceof StalledReadError) return;
    const inUse = this.#inUse?.keyPair ?? null;
    const offered = found instanceof Error ? found : found.keyPair;
    const decision = decideTakeOver({ inUse, offered, needsIntermediate: false }, now);
    this.#refusal = decision.kind === 'takesOver' ? null : decision;
    if (this.#refusal === null && !(found instanceof Error)) this.#inUse = found;
  }
}
