/** A person's renewed certificate, which `taactl` fetches into its state directory and presents instead of the configured one. */

import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { posixLabel } from '#base/calendar.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import {
  renewalExportCommand,
  renews,
  storeRenewal,
  withRenewal,
} from '#platform/files/renewed-certificate.js';
import { daysLeft, WARNING_DAYS } from '#evidence/certificate-expiry.js';
import { fingerprintOf } from '../../cluster-client/answers.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { Credentials } from '../../cluster-client/credentials.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';

const DEADLINE_MS = 2_000;

export class OwnCertificate {
  #credentials: Credentials;
  readonly #file: string;
  readonly #warn: (message: string) => void;

  constructor(
    configured: Credentials,
    environment: Readonly<Record<string, string | undefined>>,
    warn: (message: string) => void,
  ) {
    const { XDG_STATE_HOME: state = '', HOME: home = homedir() } = environment;
    const { identity, tls } = configured;
    this.#credentials = configured;
    this.#warn = warn;
    const name = `${identity.name}-${fingerprintOf(this.#certificate.spki).slice(0, 16)}.crt`;
    this.#file = join(
      isAbsolute(state) ? state : join(home, '.local', 'state'),
      'taactl',
      identity.clusterId,
      name,
    );
    this.#use(withRenewal(tls.chain, this.#file, tls.trustAnchors));
  }

  /** Where taactl keeps what it learns about this cluster. */
  get directory(): string {
    return dirname(this.#file);
  }

  get credentials(): Credentials {
    return this.#credentials;
  }

  /** A node refuses an expired certificate in the handshake, where it cannot say why. @throws CliError denied */
  requireUnexpired(configuredFile: string): void {
    const { notAfter } = this.#certificate;
    if (notAfter >= Date.now() / 1000) return;
    throw new CliError(
      exitCodes.denied,
      'CERTIFICATE_EXPIRED',
      `your certificate expired on ${posixLabel(notAfter)}, unless this machine's clock is wrong, and no later one can be read from ${this.#file}; if it was renewed, replace ${configuredFile} by the file that "${renewalExportCommand(this.#credentials.identity)}" writes for any of the TAA's staff, and otherwise have it renewed with taactl ca renew`,
    );
  }

  /** Fetches a renewal if there is one, and otherwise warns if one is due. Never rejects, and waits for no unreachable node. */
  async refresh(connection: Connection): Promise<void> {
    const fetch = async (): Promise<Uint8Array> => {
      const answer = await connection.call('GetOwnCertificate', {}, DEADLINE_MS).catch(() => null);
      return answer?.value.certificate ?? new Uint8Array(0);
    };
    const { chain, trustAnchors } = this.#credentials.tls;
    const newest = connection.hasAnswered ? await fetch() : new Uint8Array(0);
    if (renews(newest, chain, trustAnchors) && (await this.#store(newest))) {
      this.#use([newest]);
      connection.renew(this.#credentials.tls);
      // Presenting it once tells the cluster that it has arrived.
      await fetch();
      this.#warn(
        `your certificate was renewed until ${posixLabel(this.#certificate.notAfter)}, and stored as ${this.#file}`,
      );
    }
    const { notAfter } = this.#certificate;
    if (daysLeft(notAfter, Date.now() / 1000) < WARNING_DAYS)
      this.#warn(
        `your certificate expires on ${posixLabel(notAfter)}; have it renewed by the holder of the root key. If you are registered, taactl then fetches it`,
      );
  }

  get #certificate(): Certificate {
    return parseCertificate(this.#credentials.tls.chain[0] as Uint8Array);
  }

  #use(chain: readonly Uint8Array[]): void {
    this.#credentials = { ...this.#credentials, tls: { ...this.#credentials.tls, chain } };
  }

  async #store(der: Uint8Array): Promise<boolean> {
    try {
      await storeRenewal(this.#file, der);
      return true;
    } catch (error) {
      this.#warn(
        `your renewed certificate cannot be stored (${(error as Error).message}); set XDG_STATE_HOME to a directory that you can write`,
      );
      return false;
    }
  }
}
