/**
 * Reloads the TLS certificate and key while the node runs: a few seconds after their files change, or at once on SIGHUP.
 *
 * The files are polled and their contents compared. That detects every kind of update: a rename, the swapped `..data` link of a Kubernetes
 * secret, an edit in place, a network share. New contents are used only if two polls in a row agree, and certificate and key match; until
 * then the node keeps the old ones.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { messageOf } from '#base/thrown.js';
import { fileKinds, STANDARD_INPUT } from '#platform/files/named-file.js';
import { StalledReadError, readLanes } from '#platform/files/read-lane.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { equalBytes } from '#base/bytes.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { Genesis } from '#evidence/genesis.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeConfig } from '../config/index.js';
import type {
  CredentialsAnswer,
  CredentialsRequest,
  IssuingAnswer,
  IssuingKeysRequest,
} from './credentials-worker.js';
import { operatorMessage } from '#platform/program/failure.js';
import { ignoreStalledRead } from '../watched-files.js';
import { askKeyWorker } from './key-worker.js';

const POLL_MS = 5_000;
/** Refused credentials are retried, because a certificate may become valid only seconds later by this host's clock. */
const RETRY_MS = 60_000;

export interface RenewalOptions {
  readonly config: NodeConfig;
  readonly genesis: Genesis;
  /** The credentials at the start, and the fingerprint of their files just before they were read. */
  readonly tls: TlsMaterial;
  readonly contents: string;
  /** DER key by which the cluster knows this node, if an order names one: peers refuse any other. */
  readonly registeredKey: () => Uint8Array | null;
  /** Installs the new credentials in the listeners and for outgoing connections. */
  readonly use: (tls: TlsMaterial) => void;
  readonly logger: Logger;
  /** Default: runs `openCredentials` in a worker thread. */
  readonly open?: (request: CredentialsRequest) => Promise<CredentialsAnswer>;
}

export class CredentialsRenewal {
  readonly #options: RenewalOptions;
  #tls: TlsMaterial;
  #timer: NodeJS.Timeout | null = null;
  /** Fingerprint of the files that were last accepted or refused. */
  #processed: string;
  #refusedAt: number | null = null;
  /** Fingerprint at the last poll. */
  #seen: string | null = null;
  readonly #alarm: CheckAlarm;
  #work: Promise<void> = Promise.resolve();
  #closed = false;

  constructor(options: RenewalOptions) {
    this.#options = options;
    this.#alarm = new CheckAlarm('CERTIFICATE_NOT_RENEWED', options.logger, 'warning');
    this.#tls = options.tls;
    this.#processed = options.contents;
  }

  /** The credentials in use. */
  get tls(): TlsMaterial {
    return this.#tls;
  }

  /** Starts polling the files. */
  start(): void {
    const again = (): void => {
      if (this.#closed) return;
      this.#timer = setTimeout(() => void this.poll().then(again), POLL_MS);
      this.#timer.unref();
    };
    void this.poll().then(again);
  }

  /** Never rejects. */
  poll(): Promise<void> {
    return this.#enqueue(() => this.#loadIfChanged().catch(ignoreStalledRead));
  }

  /** Reloads at once, for SIGHUP, and always logs the result. Never rejects. */
  reload(): Promise<void> {
    return this.#enqueue(async () => this.#load(await credentialsFingerprint(this.#options.config), true));
  }

  close(): void {
    this.#closed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#work = this.#work
      .then(() => (this.#closed ? undefined : work()))
      .catch((error: unknown) => this.#refuse(operatorMessage(error), true));
    return this.#work;
  }

  async #loadIfChanged(): Promise<void> {
    const found = await credentialsFingerprint(this.#options.config);
    const isSettled = found === this.#seen;
    this.#seen = found;
    const isDue = this.#refusedAt !== null && performance.now() - this.#refusedAt >= RETRY_MS;
    if (isSettled && (found !== this.#processed || isDue)) await this.#load(found, false);
  }

  async #load(contents: string, isRequested: boolean): Promise<void> {
    const { config, genesis, open = openKeysInWorker } = this.#options;
    const answer = await open({ config, genesis });
    // If the files changed meanwhile, they are still being written.
    if (this.#closed || (!isRequested && (await credentialsFingerprint(config)) !== contents)) return;
    this.#processed = contents;
    this.#refusedAt = null;
    const problem = 'problem' in answer ? answer.problem : this.#problemWith(answer.tls);
    if (problem !== null) this.#refuse(problem, isRequested);
    else if ('tls' in answer) this.#activate(answer.tls, isRequested);
  }

  #problemWith(tls: TlsMaterial): string | null {
    const { config, registeredKey } = this.#options;
    const next = leafOf(tls);
    const present = leafOf(this.#tls);
    const file = config.keys.tlsCertificate;
    if (next.notAfter < nowSeconds() && next.notAfter < present.notAfter)
      return `the certificate in ${file} ended at ${posixLabel(next.notAfter)}`;
    const registered = registeredKey();
    if (registered !== null && !equalBytes(registered, next.spki))
      return `the certificate in ${file} is for a different key from the one with which ${config.node} was added to the cluster, and no peer would accept it; issue one for that key. If that key is lost, and taactl status shows the other nodes as ok, replace the node (taactl node replace)`;
    return null;
  }

  #refuse(problem: string, isRequested: boolean): void {
    this.#refusedAt = performance.now();
    const { notAfter } = leafOf(this.#tls);
    const message = `${problem}. The node goes on with the certificate that it has, valid until ${posixLabel(notAfter)}`;
    if (isRequested) this.#alarm.raise(message);
    else this.#alarm.update(message);
  }

  #activate(tls: TlsMaterial, isRequested: boolean): void {
    const { config, logger, use } = this.#options;
    this.#alarm.update(null);
    const until = posixLabel(leafOf(tls).notAfter);
    if (isSame(tls, this.#tls)) {
      if (isRequested)
        logger.notify({
          severity: 'info',
          code: 'NOTHING_RELOADED',
          message: `SIGHUP: the TLS certificate of ${config.node} has not changed (valid until ${until}). The node repeats its checks, such as that of the units' CRLs; restart the node to load a changed configuration`,
        });
      return;
    }
    this.#tls = tls;
    use(tls);
    logger.notify({
      severity: 'info',
      code: 'CERTIFICATE_RENEWED',
      message: `${config.node} loaded a new TLS certificate, valid until ${until}`,
    });
  }
}

const nowSeconds = (): PosixSeconds => Date.now() / 1000;

const leafOf = ({ chain }: TlsMaterial): Certificate => parseCertificate(chain[0] ?? new Uint8Array(0));

const isSame = (a: TlsMaterial, b: TlsMaterial): boolean =>
  a.key === b.key &&
  a.chain.length === b.chain.length &&
  a.chain.every((der, i) => equalBytes(der, b.chain[i] ?? new Uint8Array(0)));

/** A hash of the certificate, key and passphrase files, or of the errors from reading them. @throws StalledReadError */
export const credentialsFingerprint = ({ keys }: Pick<NodeConfig, 'keys'>): Promise<string> =>
  fingerprintOf([keys.tlsCertificate, join(keys.directory, 'tls.key'), keys.passphraseFile]);

/** A hash of the contents of these files of the node's own keys, or of the errors from reading them. @throws StalledReadError */
export async function fingerprintOf(files: readonly (string | null)[]): Promise<string> {
  const hash = createHash('sha256');
  for (const file of files) {
    // Standard input cannot be replaced, and this read would use up the passphrase that the start needs.
    if (file === null || file === STANDARD_INPUT) continue;
    hash.update(await contentsOrError(file));
    hash.update('\0');
  }
  return hash.digest('hex');
}

async function contentsOrError(file: string): Promise<Buffer | string> {
  try {
    return await readLanes.ownKeys.read(file, fileKinds.pem);
  } catch (error) {
    if (error instanceof StalledReadError) throw error;
    return messageOf(error);
  }
}

/** Reads and decrypts keys in a worker thread. @throws StalledReadError */
export function openKeysInWorker(request: CredentialsRequest): Promise<CredentialsAnswer>;
export function openKeysInWorker(request: IssuingKeysRequest): Promise<IssuingAnswer>;
export async function openKeysInWorker(
  request: CredentialsRequest | IssuingKeysRequest,
): Promise<CredentialsAnswer | IssuingAnswer> {
  const { keys } = 'issuingOf' in request ? request.issuingOf : request.config;
  const script = new URL('./credentials-worker.js', import.meta.url);
  try {
    return await askKeyWorker(script, request, `a file of the keys in ${keys.directory}`);
  } catch (error) {
    if (error instanceof StalledReadError) throw error;
    return { problem: messageOf(error) };
  }
}
