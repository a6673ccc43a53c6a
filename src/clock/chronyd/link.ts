/** Uses the host's chronyd as a time source: its tracking reports become clock samples (../core/host-clock/host-report.ts). */

import type { ClockProfile } from '../core/profile.js';
import { measureWallOffsetRange } from '../monotonic.js';
import type { LinkHost, SourceLink } from '../source-link.js';
import { queryChronyd, type ChronydQuery } from './query.js';

export interface ChronydTransport {
  readonly kind: 'chronyd';
  /** IPv4 address and UDP port of the command interface, usually 127.0.0.1 and 323. */
  readonly address: string;
  readonly port: number;
}

export class ChronydLink implements SourceLink {
  readonly #source: string;
  readonly #transport: ChronydTransport;
  readonly #windowMs: number;
  readonly #host: LinkHost;
  #query: ChronydQuery | null = null;
  #closed = false;

  constructor(source: string, transport: ChronydTransport, profile: ClockProfile, host: LinkHost) {
    this.#source = source;
    this.#transport = transport;
    this.#windowMs = Number(profile.windowNs / 1_000_000n);
    this.#host = host;
  }

  start(): void {
    this.#host.handle({ kind: 'addresses', source: this.#source, addresses: [this.#transport.address] });
  }

  ask(address: string): void {
    this.#query?.abandon();
    const query = queryChronyd(address, this.#transport.port, this.#windowMs);
    this.#query = query;
    query.view.then(
      (view) => {
        if (this.#closed) return;
        // The offset can be read at any instant: slewing moves both clocks alike, so it changes only when the wall clock is stepped.
        const report = { ...view, wallMinusMono: measureWallOffsetRange() };
        this.#host.handle({ kind: 'hostReport', source: this.#source, address, report });
      },
      () => {
        if (!this.#closed) this.#host.handle({ kind: 'noAnswer', source: this.#source, address });
      },
    );
  }

  close(): void {
    this.#closed = true;
    this.#query?.abandon();
  }
}
