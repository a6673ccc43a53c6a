/**
 * Warns before this node's certificates expire. Certificates issued on the same day expire together; then no TSA can connect, and nothing
 * is certified. So warnings start two months ahead, and grow more urgent.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { ALARM_DAYS, daysLeft, expiryWarning, WARNING_DAYS } from '#evidence/certificate-expiry.js';
import { parseCertificate } from '#base/x509.js';
import type { Logger } from '../../core/environment.js';
import { HOUR_MS, DAY_MS } from '#base/time/types.js';

const certificates = { tls: 'TLS', issuing: 'issuing' } as const;

export interface CertificateExpiry {
  readonly node: string;
  readonly certificate: keyof typeof certificates;
  /** Whole days until expiry, rounded down; negative once the certificate has expired. */
  readonly daysLeft: number;
}

/**
 * @param tls the chain that the node presents; it expires as soon as any of its certificates does
 * @param issuing null for a node that signs no statements
 */
export function certificateExpiries(
  node: string,
  tls: readonly Uint8Array[],
  issuing: Uint8Array | null,
  now: PosixSeconds,
): readonly CertificateExpiry[] {
  const left = (chain: readonly Uint8Array[]): number =>
    daysLeft(Math.min(...chain.map((der) => parseCertificate(der).notAfter)), now);
  return [
    { node, certificate: 'tls', daysLeft: left(tls) },
    ...(issuing === null ? [] : [{ node, certificate: 'issuing', daysLeft: left([issuing]) } as const]),
  ];
}

/** The most urgent first. */
const stages = [
  { belowDays: 7, severity: 'alarm', againMs: HOUR_MS },
  { belowDays: ALARM_DAYS, severity: 'alarm', againMs: DAY_MS },
  { belowDays: WARNING_DAYS, severity: 'warning', againMs: DAY_MS },
] as const;

/** A warning with its remedy; null if the certificate does not expire soon. */
function warningOf({ node, certificate, daysLeft: left }: CertificateExpiry): string | null {
  const warning = expiryWarning(left);
  return warning === null
    ? null
    : `the ${certificates[certificate]} certificate of ${node} ${warning}; taactl expiry says how to renew it`;
}

export const expiryWarnings = (expiries: readonly CertificateExpiry[]): readonly string[] =>
  expiries.map(warningOf).filter((warning) => warning !== null);

/** Warns at the start and at 60, 30 and 7 days left; repeats daily, and hourly in the last week. */
export class CertificateExpiryReporter {
  readonly #expiries: () => readonly CertificateExpiry[];
  readonly #logger: Logger;
  readonly #timer: NodeJS.Timeout;
  readonly #reported = new Map<string, { readonly belowDays: number; readonly at: number }>();

  constructor(expiries: () => readonly CertificateExpiry[], logger: Logger) {
    this.#expiries = expiries;
    this.#logger = logger;
    this.#timer = setInterval(() => this.check(performance.now()), HOUR_MS);
    this.check(performance.now());
  }

  /** @param nowMs the time on any monotonic clock */
  check(nowMs: number): void {
    for (const expiry of this.#expiries()) {
      const stage = stages.find(({ belowDays }) => expiry.daysLeft < belowDays);
      const message = warningOf(expiry);
      if (stage === undefined || message === null) {
        this.#reported.delete(expiry.certificate);
        continue;
      }
      const reported = this.#reported.get(expiry.certificate);
      // A timer may fire a little early.
      const isDue = reported === undefined || nowMs - reported.at > stage.againMs - HOUR_MS / 2;
      if (!isDue && reported.belowDays === stage.belowDays) continue;
      this.#reported.set(expiry.certificate, { belowDays: stage.belowDays, at: nowMs });
      this.#logger.notify({ severity: stage.severity, code: 'CERTIFICATE_ENDS', message });
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
