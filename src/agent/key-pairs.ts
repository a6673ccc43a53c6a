/**
 * Loads the HTTPS certificate of the gate and the client certificate for SignServer, with their keys. Both may be renewed while the agent
 * runs. The main thread watches the files and hands each key pair to the worker thread that needs it, so a hanging mount blocks no worker
 * thread.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { FileWatcher, openInBackground, type FileGroup } from '#platform/files/file-watcher.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, type ReadFile } from '#platform/files/named-file.js';
import { checkKeyPair, type KeyPair, type KeyPairOptions } from '#platform/pki/key-pair.js';
import { decideTakeOver, describeRefusal, type PairRefusal } from '#platform/pki/take-over.js';
import type { AgentConfig, KeyPairFiles, SignServerConfig } from './config.js';
import type { CertificateInUse, CertificateUser } from './core/certificates.js';
import { AgentError, errorText, throttled, type Log } from './log.js';
import { readCertificates } from './network.js';

/** Over plain HTTP, the agent presents no certificate to SignServer, even if the configuration names one. */
export const presentedFiles = ({ url, tls }: SignServerConfig): KeyPairFiles | null =>
  url.startsWith('https:') ? tls : null;

export function keyPairFilesIn({
  gate,
  signServer,
}: AgentConfig): ReadonlyMap<CertificateUser, KeyPairFiles> {
  const pairs = new Map<CertificateUser, KeyPairFiles>();
  const forSignServer = signServer && presentedFiles(signServer);
  if (gate?.tls) pairs.set('gate', gate.tls);
  if (forSignServer !== null) pairs.set('signServer', forSignServer);
  return pairs;
}

/** For the commands that need a pair once. @throws NamedFileError, AgentError */
export const readKeyPair = (files: KeyPairFiles): Promise<KeyPair> => openInBackground(groupOf(files));

const groupOf = (files: KeyPairFiles): FileGroup<KeyPair> => ({
  files: [files.certificate, files.key].map((path) => ({ path, kind: fileKinds.pem })),
  open: (read) => parseKeyPair(files, read),
});

function parseKeyPair(files: KeyPairFiles, read: ReadFile): KeyPair {
  const cert = readCertificates(files.certificate, read);
  const key = textOf(read(files.key, fileKinds.pem));
  try {
    return checkKeyPair({ cert, key });
  } catch (cause) {
    const problem = `${files.key} is not the unencrypted PEM key of the first certificate in ${files.certificate}`;
    throw new AgentError('TLS_FILE_INVALID', `${problem} (${errorText(cause)})`, { cause });
  }
}

export interface KeyPairListener {
  readonly log: Log;
  /** A renewed pair has taken over. */
  readonly onRenewal: (user: CertificateUser) => void;
  /** At the start, and whenever the pair in use or the cause of a refusal changes. */
  readonly onCertificate: (certificate: CertificateInUse) => void;
}

export class KeyPairs {
  readonly #watcher = new FileWatcher();
  readonly #pairs = new Map<CertificateUser, WatchedPair>();

  constructor(config: AgentConfig, listener: KeyPairListener) {
    for (const [user, files] of keyPairFilesIn(config))
      this.#pairs.set(user, new WatchedPair(user, files, listener));
  }

  /** Null if the configuration names no such pair. */
  inUse(user: CertificateUser): KeyPairOptions | null {
    return this.#pairs.get(user)?.options ?? null;
  }

  /** @throws NamedFileError or AgentError, unless every pair can be used */
  async start(): Promise<void> {
    for (const pair of this.#pairs.values())
      await this.#watcher.watch(groupOf(pair.files), (offered) => pair.consider(offered));
  }

  reload(): Promise<void> {
    return this.#watcher.readNow();
  }

  close(): void {
    this.#watcher.close();
  }
}

class WatchedPair {
  readonly files: KeyPairFiles;
  readonly #user: CertificateUser;
  readonly #listener: KeyPairListener;
  #inUse: KeyPair | null = null;
  /** Why the files are not in use; null if they are. */
  #refusal: string | null = null;
  #logRefusal: Log;

  constructor(user: CertificateUser, files: KeyPairFiles, listener: KeyPairListener) {
    this.files = files;
    this.#user = user;
    this.#listener = listener;
    this.#logRefusal = throttled(listener.log);
  }

  get options(): KeyPairOptions | null {
    return this.#inUse?.options ?? null;
  }

  /** Judges what a poll has found. @throws `offered` if that is an error at the start, when there is no pair to keep */
  consider(offered: KeyPair | Error): void {
    const inUse = this.#inUse;
    const now = Math.floor(Date.now() / 1000);
    const decision = decideTakeOver({ inUse, offered, needsIntermediate: this.#user === 'gate' }, now);
    if (decision.kind === 'takesOver') this.#use(decision.pair);
    else if (inUse !== null) this.#keep(inUse, explainRefusal(decision, this.files.certificate, now));
    else if (offered instanceof Error) throw offered;
  }

  #use(pair: KeyPair): void {
    const before = this.#inUse;
    if (pair === before && this.#refusal === null) return;
    this.#inUse = pair;
    this.#refusal = null;
    if (before !== null && pair !== before) {
      const user = this.#user === 'gate' ? 'the gate' : 'the output to SignServer';
      this.#listener.onRenewal(this.#user);
      this.#listener.log({
        severity: 'info',
        code: 'RELOADED',
        message: `${user} uses ${this.files.certificate}`,
      });
    }
    this.#report(pair);
  }

  #keep(pair: KeyPair, refusal: string): void {
    if (refusal !== this.#refusal) {
      this.#refusal = refusal;
      // A new cause is logged at once, for the person who is trying to mend the files.
      this.#logRefusal = throttled(this.#listener.log);
      this.#report(pair);
    }
    const message = `the agent keeps the certificate that it has: ${refusal}`;
    this.#logRefusal({ severity: 'alarm', code: 'RELOAD_FAILED', message });
  }

  #report({ validity }: KeyPair): void {
    const file = this.files.certificate;
    this.#listener.onCertificate({ user: this.#user, file, validity, refusal: this.#refusal });
  }
}

/** Unlike a node, the agent does not start without a usable pair. */
function explainRefusal(refusal: PairRefusal, file: string, now: PosixSeconds): string {
  const text = describeRefusal(refusal, file, now);
  return refusal.kind === 'doesNotFit' ? `${text}, so the agent would not start` : text;
}
