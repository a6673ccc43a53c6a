/** The HTTPS certificate of the gate, and the client certificate for SignServer. Both may be renewed while the agent runs. */

import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { fileKinds, readNamedText } from '#platform/files/named-file.js';
import { checkKeyPair, ReloadableKeyPair, type KeyPair } from '#platform/pki/key-pair.js';
import type { KeyPairFiles, SignServerConfig } from './config.js';
import type { CertificateInUse, CertificateUser } from './core/certificates.js';
import { AgentError, errorText, throttled, type Log } from './log.js';
import { readCertificates } from './network.js';

/** In a container, nobody sends a signal when a certificate is renewed. */
export const RELOAD_MS = 60_000;

/** Over plain HTTP, the agent presents no certificate to SignServer, even if the configuration names one. */
export const presentedFiles = ({ url, tls }: SignServerConfig): KeyPairFiles | null =>
  url.startsWith('https:') ? tls : null;

/** @throws NamedFileError, AgentError */
export function readKeyPair(files: KeyPairFiles): KeyPair {
  const cert = readCertificates(files.certificate);
  const key = readNamedText(files.key, fileKinds.pem);
  try {
    return checkKeyPair({ cert, key });
  } catch (cause) {
    const problem = `${files.key} is not the unencrypted PEM key of the first certificate in ${files.certificate}`;
    throw new AgentError('TLS_FILE_INVALID', `${problem} (${errorText(cause)})`, { cause });
  }
}

export class KeyPairInUse {
  readonly #user: CertificateUser;
  readonly #files: KeyPairFiles;
  readonly #source: ReloadableKeyPair;
  readonly #log: Log;
  readonly #logThrottled: Log;
  #pair: KeyPair;

  /** @throws NamedFileError, AgentError */
  constructor(user: CertificateUser, files: KeyPairFiles, log: Log) {
    this.#user = user;
    this.#files = files;
    this.#source = new ReloadableKeyPair([files.certificate, files.key], () => readKeyPair(files));
    this.#log = log;
    this.#logThrottled = throttled(log);
    this.#pair = this.#source.reload();
  }

  get options(): KeyPair['options'] {
    return this.#pair.options;
  }

  get certificate(): CertificateInUse {
    return { user: this.#user, file: this.#files.certificate, validity: this.#pair.validity };
  }

  /** Waits while the mount of the files hangs, without holding the thread as `reload` would. `reload` explains any error. */
  async waitForFiles(): Promise<void> {
    for (const file of [this.#files.certificate, this.#files.key])
      await buffer(createReadStream(file, { end: fileKinds.pem.most })).catch(() => undefined);
  }

  /** Reads the files again. If they cannot be used, the pair in use stays. @returns whether the pair has changed */
  reload(): boolean {
    const before = this.#pair;
    try {
      this.#pair = this.#source.reload();
    } catch (error) {
      const message = `${errorText(error)}; the agent keeps the certificate that it has`;
      this.#logThrottled({ severity: 'alarm', code: 'RELOAD_FAILED', message });
    }
    if (this.#pair === before) return false;
    const user = this.#user === 'gate' ? 'the gate' : 'the output to SignServer';
    this.#log({ severity: 'info', code: 'RELOADED', message: `${user} uses ${this.#files.certificate}` });
    return true;
  }
}
