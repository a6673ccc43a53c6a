/**
 * Checks the orders in the log. Each order record must carry a statement signed by a person who was authorised at the time, and must agree
 * with that statement. So stolen node keys are not enough to give an order, even if the log is trimmed and cannot be replayed. The effects
 * of orders about members and people are checked in ./members.ts.
 */

import type { LeafIndex } from '#audit/types.js';
import type { ClusterPolicy } from '#state-machine/model.js';
import {
  mayOrder,
  decodeOrderStatement,
  orderNames,
  recordOf,
  recordTypeOf,
  type Order,
  type OrderStatement,
} from '#state-machine/orders/index.js';
import { changePolicy, policyOfGenesis, type PolicyChange } from '#state-machine/policy.js';
import { MAX_STATEMENT_LIFETIME } from '#state-machine/approval/signed-orders.js';
import { OLDEST_VERSION } from '#state-machine/state.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { encode, type CborInput, type CborMap } from '#base/cbor.js';
import { parse } from '#base/cbor-reader.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { isSignedBy, type SignedOrder } from '#evidence/orders.js';
import { personNamed, type People, type Person } from '#evidence/members/people.js';
import { ApprovalsInLog, faultOfSignatures, type ApprovalContext } from './approvals.js';
import { isHoldRecord } from './recoveries.js';
import { InterruptionsInLog } from './interruptions.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

const orderTypes: ReadonlySet<string> = new Set(orderNames.map(recordTypeOf));

/** A registration, or its proposal. Its statement names the client and is therefore a detached body. */
interface Registration {
  readonly leaf: LeafIndex;
  readonly type: string;
  readonly record: CborMap;
  readonly moment: ApprovalContext;
}

export class OrdersInLog {
  private readonly clusterId: string;
  /** By the hash (hex) of the detached statement. */
  private readonly registrations = new Map<string, Registration>();

  /** Hashes of the statements that were carried out. */
  private readonly executed = new Set<string>();
  private readonly approvals = new ApprovalsInLog();
  private readonly service = new InterruptionsInLog();
  private policy: ClusterPolicy;
  private version: number;
  private lastKey: { readonly leaf: LeafIndex; readonly record: CborMap } | null = null;

  constructor({ clusterId, policy, lab, stateMachineVersion }: Genesis) {
    this.clusterId = clusterId;
    this.version = stateMachineVersion ?? OLDEST_VERSION;
    this.policy = policyOfGenesis(policy, lab);
  }

  /** The cluster's policy after the leaves inspected so far. */
  get policyInForce(): ClusterPolicy {
    return this.policy;
  }

  /**
   * @param people as they were before this record
   * @returns what is wrong with the record, or null
   */
  inspect(leaf: LeafIndex, type: string, record: CborMap, people: People): string | null {
    const isOfService = this.service.follow(leaf, type, record);
    if (isOfService !== null) return isOfService.fault;
    // Checked in ./recoveries.ts: such a record follows from a recovery, or from the order before it.
    if (isHoldRecord(type, record)) return null;
    if (type === 'recovery' && hasFeature(this.version, 'recoveryHolds')) this.approvals.overtakeAll();
    const approvals = hasFeature(this.version, 'approvals') ? (this.policy.approvals ?? null) : null;
    const context = this.approvals.contextOf(record, people, approvals);
    if (type === 'orderLapsed') return this.approvals.expire(record, context);
    if (type === 'orderProposed') return this.#proposal(leaf, record, context);
    if (type === 'registration') return this.#registration({ leaf, type, record, moment: context });
    if (type === 'credential' && fieldsOf(type, record).has('extends')) return this.#sameKeyElsewhere(record);
    if (type === 'credential') this.lastKey = { leaf, record };
    return orderTypes.has(type) ? this.#checkOrder(type, record, undefined, context) : null;
  }

  #proposal(leaf: LeafIndex, record: CborMap, context: ApprovalContext): string | null {
    if (fieldsOf('orderProposed', record).has('statementHash')) {
      const fault = this.#registration({ leaf, type: 'orderProposed', record, moment: context });
      return fault ?? this.approvals.propose(leaf, record, null);
    }
    const said = this.#verifiedOrderIn('orderProposed', record, undefined, context.people);
    if (typeof said === 'string') return said;
    return faultOfProposal(record, said) ?? this.approvals.propose(leaf, record, said.order);
  }

  /**
   * One order blocks a stolen key for every device that has it. The first record holds the order; those for the other devices follow
   * immediately.
   */
  #sameKeyElsewhere(record: CborMap): string | null {
    const first = this.lastKey;
    const fields = fieldsOf('credential', record);
    const repeats = ['index', 'change', 'spki', 'reason'] as const;
    return first !== null &&
      first.leaf === fields.extends &&
      fields.change === 'compromised' &&
      repeats.every((field) => isSame(fields.raw(field), fieldsOf('credential', first.record).raw(field)))
      ? null
      : 'the credential of another device was refused without an order';
  }

  #registration(registration: Registration): string | null {
    const hash = fieldsOf('registration', registration.record).statementHash;
    if (hash?.length !== 32) return 'the registration names no statement';
    const name = hexOf(hash);
    if (this.registrations.has(name)) return 'two registrations rest on one statement';
    this.registrations.set(name, registration);
    return null;
  }

  /** Checks a detached body. @param hash in hexadecimal @returns the registration that it contradicts, and how; or null */
  inspectBody(hash: string, body: Uint8Array): { readonly leaf: LeafIndex; readonly detail: string } | null {
    const registration = this.registrations.get(hash);
    if (registration === undefined) return null;
    const { leaf, type, record, moment } = registration;
    const detail =
      type === 'registration'
        ? this.#checkOrder(type, record, body, moment)
        : faultOfProposal(record, this.#verifiedOrderIn(type, record, body, moment.people));
    return detail === null ? null : { leaf, detail };
  }

  /** Returns the record's order if it was signed by a person who was authorised at the time; otherwise a description of the fault. */
  #verifiedOrderIn(
    type: string,
    record: CborMap,
    statement: Uint8Array | undefined,
    people: People,
  ): SignedStatement | string {
    const order = signedOrderIn(record, statement);
    const signer = order === null ? undefined : personNamed(people, order.signer);
    if (order === null || signer === undefined || !maySign(signer, type)) {
      return `the signer of the ${type} could not give orders at that time`;
    }
    if (!isSignedBy(order, signer.spki, nodeVerifier)) return `${signer.name} did not sign the ${type}`;
    const read = parse(() => decodeOrderStatement(order.statement));
    if (!read.ok || read.value.cluster !== this.clusterId)
      return `the order that ${signer.name} signed for the ${type} is not for this cluster`;
    if (!mayOrder(signer.role, read.value.order.command))
      return `the role of ${signer.name} does not allow the ${type}`;
    return { ...read.value, signer, statement: order.statement };
  }

  #checkOrder(
    type: string,
    record: CborMap,
    detached: Uint8Array | undefined,
    context: ApprovalContext,
  ): string | null {
    const read = this.#verifiedOrderIn(type, record, detached, context.people);
    if (typeof read === 'string') return read;
    const { order: said, signer, statement } = read;
    const expected = recordOf(said, read.nonce);
    if (expected.type !== type) return `${signer.name} ordered ${said.command}, but the log says ${type}`;
    const other = Object.entries(expected.fields).find(([field, value]) => !isSame(record.get(field), value));
    if (other !== undefined) return `the field ${other[0]} of the ${type} is not what ${signer.name} ordered`;
    if (said.command === 'setClusterPolicy' && !this.#followsPolicy(record, said.change))
      return `the policy is not the one that ${signer.name} ordered`;
    if (said.command === 'raiseVersion') this.version = said.version;
    const expires = context.proposal === null || 'waiting' in said ? read.expires : context.proposal.until;
    const fault =
      faultOfSignatures(record, said, statement, signer.name, context) ??
      this.#markExecuted(type, statement, expires, record) ??
      ('waiting' in said ? this.#vote(record, said, signer, context) : null);
    this.approvals.follow(said);
    return fault;
  }

  #vote(
    record: CborMap,
    { command, waiting }: Order<'approveOrder' | 'rejectOrder' | 'withdrawOrder'>,
    by: Person,
    context: ApprovalContext,
  ): string | null {
    const votes = { approveOrder: 'approved', rejectOrder: 'rejected', withdrawOrder: 'withdrawn' } as const;
    return this.approvals.vote(record, by, votes[command], waiting, context);
  }

  /** The record holds the whole policy, the order only the changes. */
  #followsPolicy(record: CborMap, change: PolicyChange): boolean {
    this.policy = changePolicy(this.policy, change);
    return isSame(fieldsOf('clusterPolicy', record).raw('policy'), this.policy);
  }

  /** An order takes effect once, and before it expires. */
  #markExecuted(type: string, statement: Uint8Array, expires: bigint, record: CborMap): string | null {
    if (!wasInTime(type, expires, record)) return `the ${type} rests on an order that had expired`;
    const digest = hexOf(sha256(statement));
    // A node may record afterwards that it carried out a stop order before the order was committed.
    const isDatedBack =
      type === 'stopOrder' && fieldsOf(type, record).has('extends') && fieldsOf(type, record).has('happened');
    if (this.executed.has(digest) && !isDatedBack)
      return `the ${type} rests on an order that was carried out before`;
    this.executed.add(digest);
    return null;
  }
}

/** An order with its signer and the signed bytes. */
interface SignedStatement extends OrderStatement {
  readonly signer: Person;
  readonly statement: Uint8Array;
}

/** @param said the proposed order, or the reason why it is invalid */
function faultOfProposal(record: CborMap, said: SignedStatement | string): string | null {
  if (typeof said === 'string') return said;
  const { order, statement, signer, expires } = said;
  const { time, waiting, command } = fieldsOf('orderProposed', record);
  if (!isSame(waiting, sha256(statement)) || command !== order.command)
    return `the proposed order is not the one that ${signer.name} signed`;
  return time !== undefined && time < expires ? null : `${signer.name} proposed an order that had expired`;
}

/** Only a stop order may take effect before it is recorded: in other records the field `happened` has no meaning. */
function wasInTime(type: string, expires: bigint, record: CborMap): boolean {
  const { time } = commonOf(record);
  const stop = type === 'stopOrder' ? fieldsOf(type, record) : null;
  if (time === undefined) return false;
  if (stop?.has('happened') !== true) return time < expires;
  const earliest = stop.happened?.earliest;
  return earliest !== undefined && earliest < expires && time < expires + MAX_STATEMENT_LIFETIME;
}

/** A person who was suspended by one signature, where the policy requires more, may still vote. */
const maySign = ({ suspended, unconfirmed }: Person, type: string): boolean =>
  !suspended || (unconfirmed === true && type === 'orderVote');

/** The signed order that a record carries, or null. @param statement given if the statement is a detached body */
export function signedOrderIn(record: CborMap, statement = commonOf(record).statement): SignedOrder | null {
  const { signature, signer, algorithm } = commonOf(record);
  if (statement === undefined || signature === undefined || signer === undefined || algorithm === undefined)
    return null;
  return { statement, signature, signer, algorithm };
}

/** Compares by CBOR encoding. `undefined` stands for an absent field. */
const isSame = (a: CborInput | undefined, b: CborInput | undefined): boolean =>
  a === undefined || b === undefined ? a === b : equalBytes(encode(a), encode(b));
