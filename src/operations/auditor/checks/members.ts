/**
 * Tracks the members and people of a cluster through its log, from the genesis on, and so determines whose signatures a checkpoint of any size
 * needs. Every change needs an order signed by a person who was authorised at the time, a record that confirms a change of members
 * (`membershipAttested`) needs enough signatures, and a recovery needs the keys of enough members.
 */

import type { LeafIndex } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { orNull } from '#base/cbor-reader.js';
import { decodeSignedMinutes, missingSigner } from '#state-machine/register/ceremony.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  applyPersonOrder,
  membershipTrust,
  orderedMembership,
  recoveredMembership,
  type RecoveredBoundary,
} from '#evidence/members/membership-chain.js';
import { membershipHash, policyOfMembership, type Membership } from '#evidence/members/membership.js';
import { isSignedBy, type SignedOrder } from '#evidence/orders.js';
import { personNamed, unconfirmed, type People } from '#evidence/members/people.js';
import type { MemberSignature } from '#evidence/members/recovery.js';
import { signedOrderIn } from './orders.js';
import { fieldsOf } from '#state-machine/records/index.js';

/** A signature policy that applies to trees of more than `above` leaves. */
interface Period {
  readonly above: LeafIndex;
  readonly policy: CheckpointPolicy;
}

/** A membership order. It may come into force long after it was recorded. */
interface RecordedOrder {
  readonly order: SignedOrder;
  /** For a recovery, the signatures of the members who allowed it; otherwise null. */
  readonly allowed: readonly MemberSignature[] | null;
  /** The people at the time of the order: its signer may have another key by the time it comes into force. */
  readonly people: People;
}

export class MembersInLog {
  private readonly clusterId: string;
  private currentPeople: People;
  private readonly orders = new Map<LeafIndex, RecordedOrder>();
  private readonly boundaries: RecoveredBoundary[] = [];
  private readonly periods: Period[];
  private currentMembership: Membership;
  private isAttested = true;

  constructor(genesis: Genesis) {
    const { first, people } = membershipTrust(genesis);
    this.clusterId = genesis.clusterId;
    this.currentPeople = people;
    this.currentMembership = first;
    this.periods = [{ above: -1, policy: policyOfMembership(this.currentMembership) }];
  }

  /** The signature policy for a checkpoint of this size, according to the leaves inspected so far. */
  policyAt(size: number): CheckpointPolicy {
    const period = this.periods.findLast(({ above }) => above < size) ?? this.periods[0];
    return (period as Period).policy;
  }

  /** The signature policies of all memberships so far. */
  get policies(): readonly CheckpointPolicy[] {
    return this.periods.map(({ policy }) => policy);
  }

  /** The signature policy for a checkpoint of the leaves inspected so far. */
  get #policy(): CheckpointPolicy {
    return (this.periods.at(-1) as Period).policy;
  }

  /** The people after the leaves inspected so far. */
  get people(): People {
    return this.currentPeople;
  }

  /** The membership in force after the leaves inspected so far. */
  get membership(): Membership {
    return this.currentMembership;
  }

  /** Recoveries after the loss of a majority, oldest first. */
  get recoveries(): readonly RecoveredBoundary[] {
    return this.boundaries;
  }

  /** @returns what is wrong with this record, or null; records of other types are ignored */
  inspect(index: LeafIndex, type: string, record: CborMap): string | null {
    switch (type) {
      case 'membershipOrder':
        return this.#order(index, record);
      case 'membershipChanged':
        return fieldsOf(type, record).inForce === true ? this.#change(index, record) : null;
      case 'person':
        return this.#person(record);
      case 'personTlsKey':
        return this.#personTlsKey(record);
      case 'keyCeremony':
        return this.#ceremony(record);
      case 'recovery':
        return this.#recovery(index, record);
      case 'membershipAttested':
        return this.#attest(index, record);
      default:
        return null;
    }
  }

  /** Its signature is checked in ./orders.ts. */
  #personTlsKey(record: CborMap): string | null {
    const { name, signer = '' } = fieldsOf('personTlsKey', record);
    return signer === name || personNamed(this.currentPeople, signer)?.role === 'admin'
      ? null
      : 'a TLS key was set by neither its owner nor an administrator';
  }

  /** The order needs one signature, but the criteria rely on those of everybody who was present. */
  #ceremony(record: CborMap): string | null {
    const { minutes = new Uint8Array(0) } = fieldsOf('keyCeremony', record);
    const signed = orNull(() => decodeSignedMinutes(minutes));
    if (signed === null) return 'the minutes of a key ceremony cannot be read';
    const missing = missingSigner(signed, this.currentPeople, nodeVerifier);
    return missing === undefined ? null : `${missing} has not signed the minutes of a key ceremony`;
  }

  #person(record: CborMap): string | null {
    const order = signedOrderIn(record);
    const by = order === null ? undefined : personNamed(this.currentPeople, order.signer);
    if (order === null || by === undefined || by.suspended || !isSignedBy(order, by.spki, nodeVerifier))
      return 'an order about people was not signed by a person who could give it';
    const made = applyPersonOrder(order, this.currentPeople, by, this.clusterId);
    if (!made.ok) return `an order about people is not valid: ${made.detail}`;
    // ./approvals.ts checks that this flag is correct.
    const fields = fieldsOf('person', record);
    const { name } = fields;
    const isDoubtful = fields.unconfirmed === true && name !== undefined;
    this.currentPeople = isDoubtful ? unconfirmed(made.people, name) : made.people;
    return null;
  }

  #recovery(index: LeafIndex, record: CborMap): string | null {
    const order = signedOrderIn(record);
    const { allowed } = fieldsOf('recovery', record);
    if (order === null || allowed === undefined) return 'the recovery cannot be read';
    const signatures = allowed.flatMap((item): MemberSignature[] => {
      const node = item?.node;
      const signature = item?.signature;
      return node === undefined || signature === undefined ? [] : [{ node, signature }];
    });
    this.orders.set(index, { order, allowed: signatures, people: this.currentPeople });
    return null;
  }

  /** The membership that results from an order, and whether it was a recovery. */
  #resultOf({ order, allowed, people }: RecordedOrder): ReturnType<typeof recoveredMembership> {
    const membership = this.currentMembership;
    if (allowed !== null) {
      const before = { membership, policy: this.#policy };
      return recoveredMembership({ order, signatures: allowed }, before, people, nodeVerifier);
    }
    const made = orderedMembership(order, membership, people, nodeVerifier);
    return made.ok ? { ...made, recovery: null } : made;
  }

  #order(index: LeafIndex, record: CborMap): string | null {
    const order = signedOrderIn(record);
    if (order === null) return 'the order about members cannot be read';
    this.orders.set(index, { order, allowed: null, people: this.currentPeople });
    return null;
  }

  #change(index: LeafIndex, record: CborMap): string | null {
    const { order: leaf, hash, version: stated } = fieldsOf('membershipChanged', record);
    const recorded = leaf === undefined ? undefined : this.orders.get(leaf);
    if (recorded === undefined) return 'members changed without an order before it';
    const made = this.#resultOf(recorded);
    if (!made.ok) return `members changed by an order that is not valid: ${made.detail}`;
    const { version } = made.membership;
    if (stated !== version || hash === undefined || !equalBytes(hash, membershipHash(made.membership))) {
      return `membership ${version} is not the one that the order makes`;
    }
    if (made.recovery === null && !this.isAttested)
      return 'members changed before their last change was attested';
    // Lost members cannot sign any more, so the signatures that allowed the recovery replace theirs.
    const before = made.recovery === null ? this.#policy : null;
    if (made.recovery !== null) this.boundaries.push(made.recovery);
    this.isAttested = false;
    this.currentMembership = made.membership;
    this.periods.push({ above: index, policy: policyOfMembership(made.membership, before) });
    return null;
  }

  #attest(index: LeafIndex, record: CborMap): string | null {
    const { note } = fieldsOf('membershipAttested', record);
    if (note === undefined || this.isAttested) return 'a checkpoint attests no change of the members';
    const verdict = verifyCheckpoint(note, this.#policy, nodeVerifier);
    if (!verdict.ok) return `the change of the members is not attested: ${verdict.reasons.join(', ')}`;
    this.isAttested = true;
    this.periods.push({ above: index, policy: policyOfMembership(this.currentMembership) });
    return null;
  }
}
