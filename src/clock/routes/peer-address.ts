/**
 * Finds the IP address at which a node queries a peer's clock. A host name is looked up every hour. While the peer is silent, the name is
 * looked up every few seconds, because the peer may have a new address, and each such look-up switches to the name's next address. While the
 * name server fails, the known addresses stay in use.
 */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { HOUR, NS_PER_S } from '#base/time/types.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { LookUpError } from '#platform/wire/sockets/dial.js';

/** Until a moved peer is found again, its clock confirms no audit. This is a small part of a lease. */
const LOOK_UP_IN_SILENCE_NS = 5n * NS_PER_S;
/** One or two requests without an answer are lost datagrams. */
const UNANSWERED_TO_LOOK_UP = 3;

export class PeerAddress implements HostPort {
  readonly host: string;
  readonly port: number;
  /** In the order in which they are tried. */
  #addresses: readonly string[] = [];
  #used: string | null = null;
  #unresolved: Error | null = null;
  #unanswered = 0;
  #lookedUpMono: bigint;
  #isLookingUp = false;

  constructor({ host, port }: HostPort, mono: bigint) {
    this.host = host;
    this.port = port;
    this.#lookedUpMono = mono;
    if (isIP(host) === 0) void this.#lookUp();
    else this.#addresses = [host];
  }

  /**
   * The IP address for the next request, which counts as unanswered until `answered` is called.
   * @param canReach whether this node has a socket for an address
   * @returns the error of the look-up if no address is known, or null during the first look-up
   */
  forRequest(mono: bigint, canReach: (address: string) => boolean): string | Error | null {
    const interval = this.#isSilent ? LOOK_UP_IN_SILENCE_NS : HOUR;
    if (isIP(this.host) === 0 && !this.#isLookingUp && mono - this.#lookedUpMono >= interval) {
      this.#lookedUpMono = mono;
      void this.#lookUp();
    }
    this.#unanswered++;
    this.#used = this.#addresses.find(canReach) ?? this.#addresses[0] ?? null;
    return this.#used ?? this.#unresolved;
  }

  answered(): void {
    this.#unanswered = 0;
  }

  get #isSilent(): boolean {
    return this.#unanswered >= UNANSWERED_TO_LOOK_UP;
  }

  async #lookUp(): Promise<void> {
    this.#isLookingUp = true;
    try {
      // IPv4 comes first, so that the route to a peer does not depend on the order of the resolver's answer.
      const found = (await lookup(this.host, { all: true })).toSorted((a, b) => a.family - b.family);
      const addresses = [...new Set(found.map(({ address }) => address))];
      const used = addresses.indexOf(this.#used ?? '');
      const first = used < 0 ? 0 : used + (this.#isSilent ? 1 : 0);
      this.#addresses = [...addresses.slice(first), ...addresses.slice(0, first)];
    } catch (error) {
      this.#unresolved = new LookUpError(this.host, error as NodeJS.ErrnoException);
    }
    this.#isLookingUp = false;
  }
}
