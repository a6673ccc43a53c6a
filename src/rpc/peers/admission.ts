/**
 * Decides which nodes may connect to the peers listener. It uses no sockets, so that simulated nodes follow the same rules. Name
 * and key of the caller were already proven by the TLS handshake.
 *
 * A member must present its own key and the id of its own data directory; a removed member is refused for good. An unknown caller may have
 * joined while this node was down. The caller can prove that by presenting the signed history of the membership (`onHistory`).
 */

import { equalBytes } from '#base/bytes.js';
import type { PeerDirectory, PeerMember } from '#platform/wire/peers/peer-network.js';

export interface PeerCaller {
  readonly name: string;
  /** DER SubjectPublicKeyInfo of its certificate. */
  readonly tlsKey: Uint8Array;
  /** The 16-byte id of the caller's data directory. */
  readonly incarnation: Uint8Array;
  /** The membership history that the caller knows; empty if the members never changed. */
  readonly history: Uint8Array;
}

export type PeerRefusal = 'NODE_REMOVED' | 'NOT_A_MEMBER' | 'CREDENTIAL_NOT_REGISTERED' | 'DIRECTORY_UNKNOWN';

export class PeerAdmission {
  readonly #configured: readonly string[];
  #members: ReadonlyMap<string, PeerMember> = new Map();
  #former: ReadonlySet<string> = new Set();
  #known: ReadonlySet<string>;
  /** The TLS key with which each node connected last. */
  readonly #callers = new Map<string, Uint8Array>();
  /** Nodes that came with a compromised key since they were last admitted. */
  readonly #refused = new Set<string>();
  #votes = false;
  #isCompromised: (tlsKey: Uint8Array) => boolean = () => false;
  #onHistory: (from: string, history: Uint8Array) => void = () => undefined;
  /** The history of the members that this node presents to its peers. */
  history: Uint8Array = new Uint8Array(0);

  /** @param configured the peers that this node's own configuration names */
  constructor(configured: readonly string[]) {
    this.#configured = configured;
    this.#known = new Set(configured);
  }

  setDirectory({ members, votes, former, complete, history, isLost }: PeerDirectory): void {
    this.#votes = votes;
    this.#isCompromised = isLost ?? (() => false);
    this.#members = new Map(members.map((member) => [member.node, member]));
    this.#former = new Set(former);
    this.history = history;
    const names = [...this.#members.keys(), ...(complete ? [] : this.#configured)];
    this.#known = new Set(names.filter((name) => !this.#former.has(name)));
  }

  /** The handler verifies the history. If it contains a new member, the handler calls `setDirectory` before it returns. */
  onHistory(handler: (from: string, history: Uint8Array) => void): void {
    this.#onHistory = handler;
  }

  /** The nodes that may connect, and that this node dials. One that uses a stolen key is excluded until it has a new key. */
  get known(): ReadonlySet<string> {
    const shutOut = [...this.#callers].filter(
      ([name, key]) => this.#known.has(name) && this.#isLockedOut(name, key),
    );
    if (shutOut.length === 0) return this.#known;
    return new Set([...this.#known].filter((name) => shutOut.every(([other]) => other !== name)));
  }

  member(name: string): PeerMember | undefined {
    return this.#members.get(name);
  }

  isFormer(name: string): boolean {
    return this.#former.has(name);
  }

  /** Passes on a membership history that a peer has presented. */
  learn(from: string, history: Uint8Array): void {
    if (history.length > 0) this.#onHistory(from, history);
  }

  /** Why a new connection is refused; null if it is accepted. */
  admit(caller: PeerCaller): PeerRefusal | null {
    // This includes configured peers: a new node asks only members for a snapshot, and no member of the genesis may be left.
    // A member with another directory may be the survivor of a recovery from a backup.
    const isFamiliar = this.#members.has(caller.name) && this.isExpected(caller.name, caller.incarnation);
    if (!isFamiliar && !this.#former.has(caller.name)) this.learn(caller.name, caller.history);
    const refusal = this.refusal(caller);
    if (refusal === null) {
      this.#callers.set(caller.name, caller.tlsKey);
      this.#refused.delete(caller.name);
    } else if (this.#isCompromised(caller.tlsKey)) this.#refused.add(caller.name);
    return refusal;
  }

  /** Like `admit`, but ignores the caller's history. */
  refusal({ name, tlsKey, incarnation }: Omit<PeerCaller, 'history'>): PeerRefusal | null {
    if (this.#former.has(name)) return 'NODE_REMOVED';
    if (!this.#known.has(name)) return 'NOT_A_MEMBER';
    if (this.#isLockedOut(name, tlsKey)) return 'CREDENTIAL_NOT_REGISTERED';
    const registered = this.#members.get(name)?.tlsKey ?? null;
    if (registered !== null && !equalBytes(registered, tlsKey)) return 'CREDENTIAL_NOT_REGISTERED';
    return this.isExpected(name, incarnation) ? null : 'DIRECTORY_UNKNOWN';
  }

  /**
   * Whether a node is locked out because its key was reported as compromised. The remaining voters always keep a majority: one person can
   * report keys, and without consensus nobody could put new ones in force.
   */
  #isLockedOut(name: string, tlsKey: Uint8Array): boolean {
    if (!this.#isCompromised(tlsKey)) return false;
    const voters = [...this.#members.values()].filter(({ votes }) => votes).map(({ node }) => node);
    const isAway = (node: string): boolean => {
      const key = this.#callers.get(node);
      return node === name || this.#refused.has(node) || (key !== undefined && this.#isCompromised(key));
    };
    const all = voters.length + (this.#votes ? 1 : 0);
    return !voters.includes(name) || all - voters.filter(isAway).length > all / 2;
  }

  /** Whether this is the known data directory of the peer; true if none is known yet. */
  isExpected(name: string, incarnation: Uint8Array): boolean {
    const expected = this.#members.get(name)?.incarnation ?? null;
    return expected === null || equalBytes(expected, incarnation);
  }
}
