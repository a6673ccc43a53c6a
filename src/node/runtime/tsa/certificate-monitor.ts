/**
 * Warns the operator before a client certificate of `tsaAccess` expires, and while the renewed certificate is not in use yet. Without the
 * certificate, the node can neither audit the TSA that demands it, nor get an anchor from that TSA. The node goes on with all other work.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { describeRefusal } from '#platform/pki/take-over.js';
import { validityAt } from '#platform/pki/validity.js';
import type { PulledMetrics } from '#platform/program/pulled-metric.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { certificateWarning } from './credentials.js';
import type { WatchedAccess } from './watched-access.js';

export interface ClientCertificateEnd {
  readonly file: string;
  readonly notAfter: PosixSeconds;
}

export class TsaCertificateMonitor {
  readonly #entries: readonly WatchedAccess[];
  readonly #now: () => PosixSeconds;
  readonly #ending: CheckAlarm;
  readonly #invalid: CheckAlarm;
  readonly #unusable: CheckAlarm;
  #ends: readonly ClientCertificateEnd[] = [];

  constructor(
    entries: readonly WatchedAccess[],
    logger: Logger,
    now = (): PosixSeconds => Math.floor(Date.now() / 1000),
  ) {
    this.#entries = entries;
    this.#now = now;
    this.#ending = new CheckAlarm('TSA_ACCESS_CERTIFICATE_ENDS', logger, 'note');
    this.#invalid = new CheckAlarm('TSA_ACCESS_CERTIFICATE_EXPIRED', logger, 'alarm');
    // Only a note, because people may take minutes between copying a certificate and its key. Requests that fail have their own findings.
    this.#unusable = new CheckAlarm('TSA_ACCESS_CERTIFICATE_UNUSABLE', logger, 'note');
  }

  /** Of the certificates in use. */
  get ends(): readonly ClientCertificateEnd[] {
    return this.#ends;
  }

  /** Called at each poll of the files. */
  check(): void {
    const now = this.#now();
    const ending = new Map<string, string>();
    const invalid = new Map<string, string>();
    const unusable = new Map<string, string>();
    const ends: ClientCertificateEnd[] = [];
    for (const { certificate } of this.#entries) {
      if (certificate === null) continue;
      const { file, validity, refusal } = certificate;
      if (refusal !== null) {
        const outcome =
          validity === null ? 'the node cannot ask that TSA' : 'the node keeps the one that it has';
        unusable.set(
          file,
          `a client certificate of tsaAccess cannot be used, so ${outcome}: ${describeRefusal(refusal, file, now)}`,
        );
      }
      if (validity === null) continue;
      ends.push({ file, notAfter: validity.notAfter });
      const state = validityAt(validity, now);
      if (state === 'ending') ending.set(file, certificateWarning(file, validity, now));
      if (state === 'invalid') invalid.set(file, certificateWarning(file, validity, now));
    }
    this.#ends = ends;
    this.#ending.updateAll(ending);
    this.#invalid.updateAll(invalid);
    this.#unusable.updateAll(unusable);
  }
}

export const tsaCertificateMetrics: PulledMetrics<{
  readonly tsaCertificates?: readonly ClientCertificateEnd[];
}> = {
  taa_node_tsa_access_certificate_expiry_timestamp_seconds: [
    'When the client certificate expires that the node has read from this file of tsaAccess.',
    ({ tsaCertificates = [] }) => tsaCertificates.map(({ file, notAfter }) => [{ file }, notAfter] as const),
    ['file'],
  ],
};
