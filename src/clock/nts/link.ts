/**
 * The connection to a monitor that uses Network Time Security (NTS). Key establishment comes first and names the NTP server. Keys and
 * cookies belong to one server, so only one address is polled. Without keys the source has no address, so no useless request counts against
 * its rate limit.
 */

import type { ClockProfile } from '../core/profile.js';
import { AddressResolver, PendingRequests, type LinkHost, type SourceLink } from '../source-link.js';
import type { EstablishmentResult, NtsServer } from './key-establishment.js';
import { NtsSession } from './session.js';

export interface NtsTransport extends NtsServer {
  readonly kind: 'nts';
}

export class NtsLink implements SourceLink {
  readonly #source: string;
  readonly #host: LinkHost;
  readonly #session = new NtsSession();
  readonly #requests: PendingRequests;
  readonly #addresses: AddressResolver;
  #port: number | undefined;
  #establishing = false;

  constructor(source: string, profile: ClockProfile, host: LinkHost) {
    this.#source = source;
    this.#host = host;
    this.#requests = new PendingRequests(source, profile, host);
    this.#addresses = new AddressResolver(source, host);
  }

  get negotiatedPort(): number | undefined {
    return this.#port;
  }

  start(): void {
    this.#establish();
  }

  ask(address: string): void {
    if (!this.#session.ready || this.#port === undefined) {
      this.#establish();
      return;
    }
    this.#requests.ask(address, this.#port, this.#session.protect, (isAnswered) => {
      if (!isAnswered && this.#session.unanswered()) this.#establish();
    });
  }

  close(): void {
    this.#requests.close();
  }

  /** Takes the result of `host.establish`. */
  established(result: EstablishmentResult): void {
    this.#establishing = false;
    if (!result.ok) {
      this.#port = undefined;
      const detail = `no NTS keys: ${result.detail}; check nts.server, nts.port and nts.ca`;
      this.#host.handle({ kind: 'trouble', source: this.#source, code: 'keysNotEstablished', detail });
      this.#establish();
      return;
    }
    const { keys, host, port, establishedWith } = result.established;
    this.#session.establish(keys);
    this.#port = port;
    this.#addresses.pin(host, establishedWith);
  }

  #establish(): void {
    if (this.#establishing) return;
    this.#establishing = true;
    this.#addresses.clear();
    this.#host.later(this.#session.nextAttemptInMs(), () => this.#host.establish(this.#source));
  }
}
