/**
 * The connection from the clock's thread to one time source. A link finds the source's addresses and sends requests to them. There is one
 * kind of link per transport. The logic that steers the clock (./core) sees only requests, responses and timeouts.
 */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { messageOf } from '#base/thrown.js';
import type { ClockInput, WithoutInputTime } from './core/inputs.js';
import type { ClockProfile } from './core/profile.js';
import { sendNtpRequest } from './exchange.js';
import { StampedRequests, type StampStatus } from './kernel-stamps/stamped-requests.js';
import { unprotected, withKey, type Protect } from './protection.js';
import { sendThroughNode, type SendPacket } from './request-socket.js';
import type { NtpKey } from './mac.js';

/** What a link needs from the thread that it runs in. */
export interface LinkHost {
  handle(input: WithoutInputTime<ClockInput>): void;
  /** Runs `task` after `ms` unless the clock has stopped. */
  later(ms: number, task: () => void): void;
  /** Asks the main thread to establish NTS keys with the source's server. */
  establish(source: string): void;
}

export interface SourceLink {
  /** Present if the source's configuration asks for the kernel's time stamps. */
  readonly stamps?: StampStatus | undefined;
  /** The UDP port that the last key establishment has named, if that has succeeded. No configuration shows it. */
  readonly negotiatedPort?: number | undefined;
  /** Starts to look for the source's addresses. */
  start(): void;
  ask(address: string): void;
  /** Cancels the pending requests. */
  close(): void;
}

const RESOLVE_AGAIN_MS = 3_600_000;
const RESOLVE_RETRY_MS = 5_000;
/** After so many requests in a row without an answer, the server may have moved. Waiting for each address would wait for excluded ones too. */
const SILENCES_TO_RESOLVE = 3;
const RESOLVE_IN_SILENCE_MS = 60_000;
/** A request is forgotten this long after its window at the latest. */
const GRACE_MS = 100;

/** Resolves a source's names, periodically and while the source is silent. All of their addresses are used. */
export class AddressResolver {
  readonly #source: string;
  readonly #host: LinkHost;
  /** Incremented with each new set of names. Results of earlier lookups are ignored. */
  #generation = 0;
  #followed: readonly string[] = [];
  #silences = 0;
  #hasResolvedForSilence = false;

  constructor(source: string, host: LinkHost) {
    this.#source = source;
    this.#host = host;
  }

  follow(...names: readonly string[]): void {
    this.#generation++;
    this.#followed = names;
    void this.#resolve(names, this.#generation);
  }

  /** Takes the outcome of a request to an address of the followed names. */
  requestEnded(isAnswered: boolean): void {
    this.#silences = isAnswered ? 0 : this.#silences + 1;
    if (this.#silences < SILENCES_TO_RESOLVE || this.#hasResolvedForSilence) return;
    this.#hasResolvedForSilence = true;
    this.#host.later(RESOLVE_IN_SILENCE_MS, () => (this.#hasResolvedForSilence = false));
    this.follow(...this.#followed);
  }

  /**
   * Resolves the name to one address and keeps it, because keys agreed with one server may be unknown to the others.
   *
   * @param near an address of the same family as this one is preferred
   */
  pin(name: string, near: string): void {
    this.#generation++;
    void this.#resolve([name], this.#generation, near);
  }

  /** Leaves the source without an address until the next `follow`. */
  clear(): void {
    this.#generation++;
    this.#host.handle({ kind: 'addresses', source: this.#source, addresses: [] });
  }

  async #resolve(names: readonly string[], generation: number, near: string | null = null): Promise<void> {
    let again = RESOLVE_AGAIN_MS;
    try {
      const found = await Promise.all(names.map((name) => lookup(name, { all: true })));
      if (generation !== this.#generation) return;
      const all = found.flat().map(({ address }) => address);
      const one = near === null ? undefined : (all.find((address) => isIP(address) === isIP(near)) ?? all[0]);
      const addresses = one === undefined ? all : [one];
      this.#host.handle({ kind: 'addresses', source: this.#source, addresses });
      if (one !== undefined) return;
    } catch (error) {
      if (generation !== this.#generation) return;
      // The addresses known so far stay in use: a failing name server must not stop the clock.
      again = RESOLVE_RETRY_MS;
      const reason = messageOf(error);
      const detail = `the name ${names.join(', ')} has no address (${reason}); check it and the host's name servers`;
      this.#host.handle({ kind: 'trouble', source: this.#source, code: 'sourceUnresolved', detail });
    }
    this.#host.later(again, () => {
      if (generation === this.#generation) void this.#resolve(names, generation, near);
    });
  }
}

/** The pending requests to one source, each on a connected socket of its own. */
export class PendingRequests {
  readonly #source: string;
  readonly #windowMs: number;
  readonly #host: LinkHost;
  readonly #send: SendPacket;
  readonly #open = new Set<() => void>();

  constructor(source: string, profile: ClockProfile, host: LinkHost, send: SendPacket = sendThroughNode) {
    this.#send = send;
    this.#source = source;
    this.#windowMs = Number(profile.windowNs / 1_000_000n);
    this.#host = host;
  }

  ask(address: string, port: number, protect: Protect, onEnd?: (isAnswered: boolean) => void): void {
    const source = this.#source;
    const fail = (kind: 'noAnswer' | 'notSent'): void => {
      this.#open.delete(abandon);
      this.#host.handle({ kind, source, address });
      onEnd?.(false);
    };
    const abandon = sendNtpRequest(
      { address, family: address.includes(':') ? 6 : 4, port, protect, windowMs: this.#windowMs },
      {
        onAnswer: (exchange) => {
          this.#host.handle({ kind: 'answer', source, address, exchange });
          onEnd?.(true);
        },
        onSilence: () => fail('noAnswer'),
        onNotSent: () => fail('notSent'),
      },
      this.#send,
    );
    this.#open.add(abandon);
    // Answered or not, a request is over after its window.
    this.#host.later(this.#windowMs + GRACE_MS, () => this.#open.delete(abandon));
  }

  close(): void {
    for (const abandon of this.#open) abandon();
  }
}

export interface NtpTransport {
  readonly kind: 'ntp';
  readonly hosts: readonly string[];
  readonly port: number;
  readonly key: NtpKey | null;
  /** Default: the program's own time stamps. */
  readonly hasKernelStamps?: boolean;
}

/** NTP, with or without an AES-CMAC key. */
export class NtpLink implements SourceLink {
  readonly #transport: NtpTransport;
  readonly #requests: PendingRequests;
  readonly #addresses: AddressResolver;
  readonly #protect: Protect;
  readonly #stamped: StampedRequests | null;

  constructor(source: string, transport: NtpTransport, profile: ClockProfile, host: LinkHost) {
    this.#transport = transport;
    this.#stamped = transport.hasKernelStamps === true ? new StampedRequests() : null;
    this.#requests = new PendingRequests(source, profile, host, this.#stamped?.send);
    this.#addresses = new AddressResolver(source, host);
    this.#protect = transport.key === null ? unprotected : withKey(transport.key);
  }

  get stamps(): StampStatus | undefined {
    return this.#stamped?.status;
  }

  start(): void {
    this.#addresses.follow(...this.#transport.hosts);
  }

  ask(address: string): void {
    this.#requests.ask(address, this.#transport.port, this.#protect, (isAnswered) =>
      this.#addresses.requestEnded(isAnswered),
    );
  }

  close(): void {
    this.#requests.close();
    this.#stamped?.close();
  }
}
