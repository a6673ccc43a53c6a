/**
 * Tells before this node's certificates expire. Nodes that got their certificates on one day lose them on one day: their TSAs can no longer
 * connect, and nothing is certified any more. So the operator is told from two months before, and ever more urgently.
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
  /** Whole days, rounded down; negative once it has ended. */
  readonly daysLeft: number;
}

/**
 * @param tls the chain that the node shows: it ends with the first of its certificates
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

/** A sentence with the remedy; null for one that does not end soon. */
function warningOf({ node, certificate, daysLeft: left }: CertificateEnd): string | null {
  const warning = endWarning(left);
  const { name, remedy } = certificates[certificate];
  return warning === null ? null : `the ${name} certificate of ${node} ${warning}: ${remedy}`;
}

export const endWarnings = (ends: readonly CertificateEnd[]): readonly string[] =>
  ends.map(warningOf).filter((warning) => warning !== null);

/** Tells at the start, at 60, 30 and 7 days, and again every day, in the last week every hour. */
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

  /** @param nowMs of any steady clock */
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
