/** A laboratory TSA, built on the SDK. It is audited every second, and prints a line only when the outcome changes. */

import { nodeVerifier } from '#base/crypto.js';
import type { TsaClient, VerdictEvent, VerifiedCertificate } from '#sdk/index.js';
import { verifyCertificateBundle, type BundleTrust } from '#evidence/certificate/bundle.js';
import { midpoint } from '#evidence/certificate/statement-facts.js';
import type { SeenCertificate, TsaObservation } from './watching/observation.js';

const NAME_WIDTH = 'tsa-honest'.length;

export interface TsaEnvironment {
  readonly trust: BundleTrust;
  /** The laboratory's present time, for the beginning of a line. */
  readonly timeLabel: () => string;
  readonly print: (line: string) => void;
}

/** Receives the outcome of every audit while it is attached to a TSA. */
export interface AuditListener {
  readonly certificate: (certificate: SeenCertificate) => void;
  readonly refusal: (reason: string) => void;
}

export class LabTsa {
  readonly #environment: TsaEnvironment;
  #client: TsaClient | null = null;
  #observation: TsaObservation;
  #unverified = 0;
  /** Outcomes and errors that were printed since the last change between passing and not passing. */
  readonly #printed = new Set<string>();
  listener: AuditListener | null = null;

  constructor(name: string, environment: TsaEnvironment) {
    this.#environment = environment;
    const counts = { interruptions: 0, certificates: 0, decisions: 0 };
    this.#observation = {
      name,
      mayIssue: false,
      isStopped: false,
      certificate: null,
      decided: null,
      ...counts,
    };
  }

  get observation(): TsaObservation {
    return this.#observation;
  }

  /** The number of certificates that failed offline verification. */
  get unverified(): number {
    return this.#unverified;
  }

  run(client: TsaClient): void {
    this.#client = client;
    client.on('certificate', (certificate) => this.#onCertificate(certificate));
    client.on('verdict', (verdict) => this.#onVerdict(verdict));
    client.on('error', ({ code, message, retryable }) => {
      // After its first audit, retryable errors are not printed: the TSA fails over by itself, and the outcome is printed instead.
      if (!retryable || this.#observation.decisions === 0) this.#printOnce(code, message);
    });
    client.on('state', ({ interlock }) => {
      const { open } = interlock;
      const isStopped = !interlock.open && interlock.code === 'STOPPED';
      const { mayIssue, interruptions } = this.#observation;
      this.#update({ mayIssue: open, isStopped, interruptions: interruptions + (mayIssue && !open ? 1 : 0) });
    });
  }

  /** @throws SdkError if the TSA is not permitted to issue within the timeout */
  async permitted(timeoutMs: number): Promise<void> {
    await this.#client?.permitted(timeoutMs);
  }

  async close(): Promise<void> {
    await this.#client?.close();
  }

  #update(change: Partial<TsaObservation>): void {
    this.#observation = { ...this.#observation, ...change };
  }

  #onCertificate({ sequence, serial, node, measuredAt, low, high, receipt }: VerifiedCertificate): void {
    // Checked again as an auditor would: offline, from the genesis alone.
    const checked = verifyCertificateBundle(null, receipt, this.#environment.trust, nodeVerifier);
    if (!checked.ok) this.#unverified += 1;
    const taiMinusUtc = checked.ok ? checked.statement.measuredAt.taiMinusUtc : null;
    const dated = checked.ok ? midpoint(checked.statement.measuredAt) : measuredAt;
    const certificate = { sequence, serial, node, dated, taiMinusUtc, receivedMs: performance.now() };
    this.#update({ certificate, certificates: this.#observation.certificates + 1 });
    this.listener?.certificate(certificate);
    const text = `certificate ${sequence} by ${node}: ${difference(low, high)}`;
    this.#printOnce('pass', text);
  }

  #onVerdict({ node, outcome: { verdict, reason, sequence, low, high } }: VerdictEvent): void {
    if (verdict !== 'inconclusive')
      this.#update({
        decided: { passed: verdict === 'pass', low, high },
        decisions: this.#observation.decisions + 1,
      });
    if (verdict === 'pass') return;
    this.listener?.refusal(reason);
    const bounds = sequence === 0 && low === high ? '' : `: ${difference(low, high)}`;
    // The offset itself shows the usual reason, and without its code the line fits 100 columns.
    const why = reason === 'OFFSET_OUTSIDE_LIMIT' ? '' : ` (${reason})`;
    this.#printOnce(`${verdict} ${reason}`, `${verdict} by ${node}${why}${bounds}; may not issue`);
  }

  #printOnce(what: string, text: string): void {
    if (this.#printed.has(what)) return;
    if (what === 'pass' || this.#printed.has('pass')) this.#printed.clear();
    this.#printed.add(what);
    const { print, timeLabel } = this.#environment;
    print(`${timeLabel()}  ${this.#observation.name.padEnd(NAME_WIDTH)}  ${text}`);
  }
}

const difference = (low: bigint, high: bigint): string =>
  `offset [${milliseconds(low)}, ${milliseconds(high)}] ms`;

function milliseconds(ns: bigint): string {
  const negative = ns < 0n;
  const micros = (negative ? -ns : ns) / 1000n;
  return `${negative ? '-' : '+'}${micros / 1000n}.${(micros % 1000n).toString().padStart(3, '0')}`;
}
