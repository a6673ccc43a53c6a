/**
 * Checks that each order in the log had the signatures that the policy then in force required. An order that needs several signatures is
 * first recorded as a proposal; the votes follow, and the record of the order itself refers to the proposal.
 */

import type { LeafIndex } from '#audit/types.js';
import {
  SINGLE_SIGNATURE,
  isUnconfirmed,
  mayApprove,
  signaturesNeeded,
  type ApprovalRequirement,
} from '#state-machine/approval/approvals.js';
import type { Approvals } from '#state-machine/model.js';
import { lapseCausedBy, approvalRequirementOf, type Order } from '#state-machine/orders/index.js';
import type { Vote } from '#state-machine/orders/kind.js';
import { APPROVAL_TIMEOUT } from '#state-machine/approval/waiting-orders.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { People, Person } from '#evidence/members/people.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

interface Proposal {
  readonly digest: Uint8Array;
  readonly signer: string;
  /** Null if the order's statement is a detached body, which has not been read yet. */
  readonly order: Order | null;
  readonly time: bigint;
  readonly until: bigint;
  readonly approvedBy: readonly string[];
  /** True if another order has cancelled this proposal. The following records must record that. */
  readonly isOvertaken: boolean;
  /** Index of the log entry that ended the proposal; null while it is pending. */
  readonly ended: CborValue | null;
}

/** The people, approval rules and proposal that applied when a record was made. */
export interface ApprovalContext {
  readonly people: People;
  /** Null before state machine version 6, and while one signature is enough for everything. */
  readonly approvals: Approvals | null;
  /** The state of the proposal that the record refers to; null if there is none. */
  readonly proposal: Proposal | null;
}

export class ApprovalsInLog {
  private readonly proposals = new Map<LeafIndex, Proposal>();

  contextOf(record: CborMap, people: People, approvals: Approvals | null): ApprovalContext {
    const leaf = commonOf(record).proposal;
    const proposal = leaf !== undefined ? (this.proposals.get(leaf) ?? null) : null;
    return { people, approvals, proposal };
  }

  /**
   * @param order null if the statement is a detached body
   * @returns what is wrong with the proposal, or null
   */
  propose(leaf: LeafIndex, record: CborMap, order: Order | null): string | null {
    const { waiting: digest, signer, time, until } = fieldsOf('orderProposed', record);
    if (digest === undefined || signer === undefined || time === undefined || until === undefined)
      return 'the proposed order cannot be read';
    if (until !== time + APPROVAL_TIMEOUT) return 'the proposed order has the wrong deadline';
    this.proposals.set(leaf, {
      digest,
      signer,
      order,
      time,
      until,
      approvedBy: [],
      isOvertaken: false,
      ended: null,
    });
    return null;
  }

  /** Counts a vote whose signature has been verified. @returns what is wrong with the vote, or null */
  vote(
    record: CborMap,
    by: Person,
    vote: Vote,
    waiting: Uint8Array,
    context: ApprovalContext,
  ): string | null {
    const { proposal, people } = context;
    const leaf = commonOf(record).proposal;
    const isWaiting = proposal?.ended === null && !proposal.isOvertaken;
    if (!isWaiting || leaf === undefined || !equalBytes(proposal.digest, waiting))
      return `${by.name} voted on an order that did not wait`;
    const index = commonOf(record).raw('index') ?? null;
    const { time } = commonOf(record);
    if (time === undefined || time >= proposal.until)
      return `${by.name} voted when the order was no longer waiting`;
    const isOwn = by.name === proposal.signer;
    const question = questionAbout(proposal.order, context);
    if (vote === 'withdrawn' ? !isOwn : isOwn || !mayApprove(by, question))
      return `${by.name} could not say that the order of ${proposal.signer} is ${vote}`;
    if (vote === 'approved' && proposal.approvedBy.includes(by.name))
      return `${by.name} approved the order of ${proposal.signer} twice`;
    const approvedBy = vote === 'approved' ? [...proposal.approvedBy, by.name] : proposal.approvedBy;
    const isComplete = 1 + approvedBy.length >= signaturesNeeded(question, people, proposal.signer);
    const ended = vote !== 'approved' || isComplete ? index : null;
    this.proposals.set(leaf, { ...proposal, approvedBy, ended });
    return null;
  }

  /** Marks the pending proposals that are cancelled by an order that has taken effect. */
  follow(order: Order): void {
    for (const [leaf, proposal] of this.proposals)
      if (
        proposal.ended === null &&
        lapseCausedBy(order, proposal.order, [proposal.signer, ...proposal.approvedBy]) !== null
      )
        this.proposals.set(leaf, { ...proposal, isOvertaken: true });
  }

  /** A recovery cancels every pending proposal. */
  overtakeAll(): void {
    for (const [leaf, proposal] of this.proposals)
      if (proposal.ended === null) this.proposals.set(leaf, { ...proposal, isOvertaken: true });
  }

  /** Checks the record of a proposal that ended without effect. @returns what is wrong with it, or null */
  expire(record: CborMap, { proposal }: ApprovalContext): string | null {
    const leaf = commonOf(record).proposal;
    const { time } = commonOf(record);
    if (proposal?.ended !== null || leaf === undefined || time === undefined)
      return 'an order ended that did not wait';
    this.proposals.set(leaf, { ...proposal, ended: commonOf(record).raw('index') ?? null });
    return proposal.isOvertaken || time >= proposal.until
      ? null
      : `the order of ${proposal.signer} ended without a reason`;
  }
}

/** Why an order did not have the signatures that it needed, or null. */
export function faultOfSignatures(
  record: CborMap,
  order: Order,
  statement: Uint8Array,
  signer: string,
  { people, approvals, proposal }: ApprovalContext,
): string | null {
  // A vote also refers to the proposal, but needs no further signature itself.
  const hasWaited = commonOf(record).has('proposal') && !('waiting' in order);
  const question = approvalRequirementOf(order, people, approvals ?? {}, hasWaited);
  const needed = signaturesNeeded(question, people, signer);
  const isDoubtful =
    question.about !== null && isUnconfirmed(question.about, people, signer, approvals ?? {}, hasWaited);
  if (isDoubtful !== (fieldsOf('person', record).unconfirmed === true))
    return `the log misstates whether others confirmed the ${order.command} of ${signer}`;
  if (!hasWaited)
    return needed === 1
      ? null
      : `${signer} alone signed the ${order.command}, which takes ${needed} signatures`;
  if (proposal === null || !equalBytes(proposal.digest, sha256(statement)))
    return `the ${order.command} of ${signer} is not the one that was proposed`;
  if (proposal.ended !== commonOf(record).raw('index') || 1 + proposal.approvedBy.length < needed)
    return `the ${order.command} of ${signer} was carried out without ${needed} signatures`;
  return null;
}

/** A null order is a registration: only its statement is a detached body. */
const questionAbout = (order: Order | null, { people, approvals }: ApprovalContext): ApprovalRequirement =>
  order === null
    ? { approval: approvals?.routine ?? SINGLE_SIGNATURE, about: null }
    : approvalRequirementOf(order, people, approvals ?? {}, true);
