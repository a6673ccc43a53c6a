/**
 * Finds two processes that run under the name of one member, as after a virtual machine was cloned. Both have its keys, so each process
 * takes over the other's message streams, over and over. A restarted member also presents a new process id, but never returns to an earlier
 * id.
 */

import { randomUUID } from 'node:crypto';
import type { Metadata } from '@grpc/grpc-js';
import { canBeAnnounced } from '#platform/wire/peers/announced-address.js';

/** Metadata of a subscription's request: a random id of the dialling process. */
const PROCESS_KEY = 'taa-process';
/** Metadata with which a subscription is accepted: the addresses of the processes that use the caller's name, if there are several. */
const SHARED_KEY = 'taa-name-shared';

/** One return could be a request that a process sent just before it ended. */
const RETURNS_NEEDED = 2;
/** A process that has lost its subscription dials again within a second. */
const FORGET_AFTER_MS = 15_000;
/** Enough for any accident, and a bound for a stolen node. */
const MAX_PROCESSES = 4;

interface Callers {
  /** The address of each process by its id, the latest caller last. */
  readonly addresses: Map<string, string>;
  /** When an earlier process came back, for the last few times. */
  returnsMs: readonly number[];
}

export class SharedNames {
  readonly #node: string;
  readonly #now: () => number;
  readonly #process = randomUUID();
  readonly #callers = new Map<string, Callers>();
  /** What a peer said last about this node's own name. */
  #told: { readonly addresses: readonly string[]; readonly atMs: number } | null = null;

  constructor(node: string, now = (): number => performance.now()) {
    this.#node = node;
    this.#now = now;
  }

  /** The addresses of the processes, for each name that several use now. This node's own name may be among them. */
  get current(): ReadonlyMap<string, readonly string[]> {
    const shared = new Map([...this.#callers.keys()].map((peer) => [peer, this.#addressesOf(peer)]));
    if (this.#told !== null && this.#isRecent(this.#told.atMs)) shared.set(this.#node, this.#told.addresses);
    return new Map([...shared].filter(([, addresses]) => addresses.length > 0));
  }

  /** Adds this process's id to the metadata of a request. */
  introduce(request: Metadata): void {
    request.set(PROCESS_KEY, this.#process);
  }

  /** Notes an admitted subscription, and tells its caller in `response` if it shares its name. */
  accept(peer: string, address: string, request: Metadata, response: Metadata): void {
    const [id] = request.get(PROCESS_KEY);
    if (typeof id !== 'string') return;
    const callers = this.#callers.get(peer) ?? { addresses: new Map<string, string>(), returnsMs: [] };
    this.#callers.set(peer, callers);
    const { addresses } = callers;
    if (addresses.has(id) && [...addresses.keys()].at(-1) !== id)
      callers.returnsMs = [...callers.returnsMs, this.#now()].slice(-RETURNS_NEEDED);
    addresses.delete(id);
    addresses.set(id, address);
    for (const old of [...addresses.keys()].slice(0, -MAX_PROCESSES)) addresses.delete(old);
    const shared = this.#addressesOf(peer).join();
    if (canBeAnnounced(shared)) response.set(SHARED_KEY, shared);
  }

  /** Reads the metadata with which a peer has accepted this node. */
  accepted(response: Metadata): void {
    const [shared] = response.get(SHARED_KEY);
    if (typeof shared === 'string' && canBeAnnounced(shared))
      this.#told = { addresses: shared.split(','), atMs: this.#now() };
  }

  /** Those of the last two callers; empty unless they take turns. */
  #addressesOf(peer: string): readonly string[] {
    const { addresses, returnsMs = [] } = this.#callers.get(peer) ?? {};
    if (returnsMs.filter((atMs) => this.#isRecent(atMs)).length < RETURNS_NEEDED) return [];
    return [...(addresses?.values() ?? [])].slice(-2).sort();
  }

  #isRecent(atMs: number): boolean {
    return this.#now() - atMs < FORGET_AFTER_MS;
  }
}
