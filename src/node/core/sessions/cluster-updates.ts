/**
 * Keeps a client informed about the cluster while its session lasts: the policy of its device, the members, where they listen, and
 * which roots are distrusted. Each is sent again only when it has changed.
 */

import type { StateMachine } from '#state-machine/api.js';
import type { AuditPolicy } from '#state-machine/model.js';
import { historyOf, settledPart } from '#evidence/members/member-history.js';
import type { MembersMessage, SessionResponse } from '#platform/wire/messages.js';
import type { Receipts } from './receipts.js';

/** The message about the members, shared by all sessions of a node: the history is encoded once for each change. */
export class MembersAnnouncement {
  readonly #clientAddressOf: (node: string) => string | null;
  #last: { readonly key: string; readonly message: MembersMessage } | null = null;

  /** @param clientAddressOf where clients reach a node; null while that is not known */
  constructor(clientAddressOf: (node: string) => string | null) {
    this.#clientAddressOf = clientAddressOf;
  }

  /** Returns the same object for as long as nothing changes. */
  current(stateMachine: Pick<StateMachine, 'membership' | 'membershipSteps'>): MembersMessage {
    const { current, attested } = stateMachine.membership();
    const addresses = current.members.flatMap(({ id }) => {
      const address = this.#clientAddressOf(id);
      return address === null ? [] : [{ node: id, address }];
    });
    const key = JSON.stringify([current.version, attested, addresses]);
    if (this.#last?.key !== key) {
      const history = historyOf(settledPart(stateMachine.membershipSteps(Infinity)));
      this.#last = { key, message: { kind: 'members', history, addresses } };
    }
    return this.#last.message;
  }
}

/** The proofs of distrusted roots, shared by all sessions of a node. A proof never becomes invalid, so each is made once. */
export class DistrustProofs {
  /** By the leaf of the order; null while the proof is being made. */
  readonly #proofs = new Map<number, Uint8Array | null>();

  /** Returns the proofs that are ready, and begins the missing ones, which a later call returns. */
  current(
    stateMachine: Pick<StateMachine, 'distrustedRoots'>,
    receipts: Pick<Receipts, 'ofRecord'>,
  ): readonly Uint8Array[] {
    return stateMachine.distrustedRoots().flatMap(({ leaf }) => {
      if (!this.#proofs.has(leaf)) {
        this.#proofs.set(leaf, null);
        receipts.ofRecord(leaf, (_error, proof) => {
          if (proof === undefined) this.#proofs.delete(leaf);
          else this.#proofs.set(leaf, proof);
        });
      }
      const proof = this.#proofs.get(leaf);
      return proof == null ? [] : [proof];
    });
  }
}

/** What one session has told its client. */
export class ClusterUpdates {
  readonly #send: (message: SessionResponse) => void;
  #policy: AuditPolicy;
  #members: MembersMessage | null = null;
  readonly #proofs = new Set<Uint8Array>();

  /** @param policy as Welcome stated it */
  constructor(policy: AuditPolicy, send: (message: SessionResponse) => void) {
    this.#policy = policy;
    this.#send = send;
  }

  updatePolicy(policy: AuditPolicy): void {
    const keys = Object.keys(policy) as (keyof AuditPolicy)[];
    if (keys.every((key) => policy[key] === this.#policy[key])) return;
    this.#policy = policy;
    this.#send({ kind: 'policyChanged', policy });
  }

  updateMembers(members: MembersMessage): void {
    if (members === this.#members) return;
    this.#members = members;
    this.#send(members);
  }

  updateRoots(proofs: readonly Uint8Array[]): void {
    for (const proof of proofs) {
      if (this.#proofs.has(proof)) continue;
      this.#proofs.add(proof);
      this.#send({ kind: 'rootDistrusted', proof });
    }
  }
}
