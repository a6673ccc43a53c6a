/**
 * Warns before this node's certificates expire. Certificates issued on the same day expire together; then no TSA can connect, and nothing
 * is certified. So warnings start two months ahead, and grow more urgent.
 */

import type { PosixSeconds } from '../../base/calendar.js';
import { daysLeft, endWarning } from '../../verify/certificate-end.js';
import { parseCertificate } from '../../base/x509.js';
import type { Notifier } from '../../node/environment.js';
import { HOUR_MS, DAY_MS } from '../../time/types.js';

const certificates = {
  tls: {
    name: 'TLS',
    remedy:
      'put a new one over the same key in its place (taactl ca issue --role node --public-key); the node takes it up without a restart',
  },
  issuing: {
    name: 'issuing',
    remedy: 'certify its key anew and put that in force (taactl ca renew-issuing, taactl node renew-issuing)',
  },
} as const;

export interface CertificateEnd {
  readonly node: string;
  readonly certificate: keyof typeof certificates;
  /** Whole days until expiry, rounded down; negative once the certificate has expired. */
  readonly daysLeft: number;
}

/**
 * @param tls the chain that the node presents; it expires as soon as any of its certificates does
 * @param issuing null for a node that signs no statements
 */
export function certificateEnds(
  node: string,
  tls: readonly Uint8Array[],
  issuing: Uint8Array | null,
  now: PosixSeconds,
): readonly CertificateEnd[] {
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
  { belowDays: 30, severity: 'alarm', againMs: DAY_MS },
  { belowDays: 60, severity: 'warning', againMs: DAY_MS },
] as const;

/** A warning with its remedy; null if the certificate does not expire soon. */
function warningOf({ node, certificate, daysLeft: left }: CertificateEnd): string | null {
  const warning = endWarning(left);
  const { name, remedy } = certificates[certificate];
  return warning === null ? null : `the ${name} certificate of ${node} ${warning}: ${remedy}`;
}

export const endWarnings = (ends: readonly CertificateEnd[]): readonly string[] =>
  ends.map(warningOf).filter((warning) => warning !== null);

/** Warns at the start and at 60, 30 and 7 days left; repeats daily, and hourly in the last week. */
export class EndsTeller {
  readonly #ends: () => readonly CertificateEnd[];
  readonly #notifier: Notifier;
  readonly #timer: NodeJS.Timeout;
  readonly #told = new Map<string, { readonly belowDays: number; readonly at: number }>();

  constructor(ends: () => readonly CertificateEnd[], notifier: Notifier) {
    this.#ends = ends;
    this.#notifier = notifier;
    this.#timer = setInterval(() => this.look(performance.now()), HOUR_MS);
    this.look(performance.now());
  }

  /** @param nowMs the time on any monotonic clock */
  look(nowMs: number): void {
    for (const end of this.#ends()) {
      const stage = stages.find(({ belowDays }) => end.daysLeft < belowDays);
      const message = warningOf(end);
      if (stage === undefined || message === null) {
        this.#told.delete(end.certificate);
        continue;
      }
      const told = this.#told.get(end.certificate);
      // A timer may fire a little early.
      const isDue = told === undefined || nowMs - told.at > stage.againMs - HOUR_MS / 2;
      if (!isDue && told.belowDays === stage.belowDays) continue;
      this.#told.set(end.certificate, { belowDays: stage.belowDays, at: nowMs });
      this.#notifier.notify({ severity: stage.severity, code: 'CERTIFICATE_ENDS', message });
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
