/**
 * The downloads and workers that all readings of CRLs on a node share. A subscriber chooses the addresses in
 * its certificates, so what they send must neither fill the node's memory nor hold up the CRLs of others.
 *
 * Small files are downloaded side by side. Only one large file is in memory at a time, and no small file
 * waits for it.
 */

import { fork } from 'node:child_process';
import { messageOf } from '#base/thrown.js';
import { getPublicFile, type PublicFile, type PublicFileOptions } from '#platform/wire/http/public-file.js';
import { Turns } from '#platform/wire/http/turns.js';
import type { EnvironmentVariables } from '#platform/wire/http/proxy.js';
import type { RevocationConfig } from '../config/revocation.js';
import type { CrlQuestion, Listing } from './crl-lookup.js';
import type { WatchedUnit } from './unit-lists.js';

/** Enough for a CRL of `MAX_CRL_BYTES` with a million entries. */
const WORKER_HEAP_MIB = 256;
/** Such a CRL takes 10 s of processor time, and the machine may be busy. */
const WORKER_TIMEOUT_MS = 300_000;
/** One of them is always left for small files. */
const WORKERS_AT_ONCE = 2;
/** A TSA whose addresses are silent uses up only its own turns. */
const READINGS_PER_TSA = 4;

/** After `close`, a method that has to wait for its turn rejects. */
export class CrlResources {
  readonly #config: RevocationConfig;
  readonly #variables: EnvironmentVariables;
  readonly #closing = new AbortController();
  readonly #workers = new Turns(WORKERS_AT_ONCE);
  readonly #largeFiles = new Turns(1);
  /** By device. */
  readonly #readings = new Map<string, Turns>();

  constructor(config: RevocationConfig, variables: EnvironmentVariables) {
    this.#config = config;
    this.#variables = variables;
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  /** Addresses that several TSAs share are read in the turn of the least busy TSA. */
  inTurnOf(units: readonly WatchedUnit[], read: () => Promise<void>): Promise<void> {
    const turns = units
      .map(({ device }) => this.#readings.getOrInsertComputed(device, () => new Turns(READINGS_PER_TSA)))
      .reduce((least, next) => (next.load < least.load ? next : least));
    return turns.run(read, this.#closing.signal);
  }

  withLargeFile<T>(read: () => Promise<T>): Promise<T> {
    return this.#largeFiles.run(read, this.#closing.signal);
  }

  download(
    url: URL,
    options: Pick<PublicFileOptions, 'maxBytes' | 'etag' | 'lastModified'>,
  ): Promise<PublicFile> {
    return getPublicFile(url, {
      ...options,
      allowsPrivate: this.#config.privateAddresses,
      privateSetting: 'revocation.privateAddresses: true',
      variables: this.#variables,
      userAgent: 'taad',
      signal: this.#closing.signal,
    });
  }

  /** @returns a listing for each unit */
  lookUp(units: readonly WatchedUnit[], files: readonly Uint8Array[]): Promise<readonly Listing[]> {
    const question: CrlQuestion = {
      units: units.map(({ certificate, list }) => ({ certificate: certificate.der, list })),
      issuers: this.#config.issuers,
      files,
    };
    return this.#workers.run(() => this.#askWorker(question), this.#closing.signal);
  }

  close(): void {
    this.#closing.abort();
  }

  /** A process and not a thread, because one large allocation beyond a thread's limit aborts the whole node. */
  async #askWorker(question: CrlQuestion): Promise<readonly Listing[]> {
    const worker = fork(new URL('./crl-process.js', import.meta.url), {
      execArgv: [`--max-old-space-size=${WORKER_HEAP_MIB}`],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      signal: this.#closing.signal,
      timeout: WORKER_TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    try {
      return await new Promise<readonly Listing[]>((resolve, reject) => {
        const limits = `${WORKER_HEAP_MIB} MiB and ${WORKER_TIMEOUT_MS / 1000} s`;
        worker
          .on('message', (listings) => resolve(listings as readonly Listing[]))
          .on('error', reject)
          .on('exit', (code, signal) =>
            reject(new Error(`its reader, which has ${limits}, ended with ${signal ?? code}`)),
          )
          .send(question);
      });
    } catch (error) {
      const why = `the file there cannot be read (${messageOf(error)})`;
      return question.units.map(() => ({ is: 'unknown', why }));
    } finally {
      worker.kill('SIGKILL');
    }
  }
}
