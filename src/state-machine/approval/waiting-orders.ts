/**
 * Orders that need more than one signature are recorded as proposed and wait in the state. Other people approve or reject them with orders
 * that name the hash of the waiting statement. The entry with the last signature also checks and executes the order. The order's record
 * holds the first signature and names the proposal, from which an auditor finds the other signatures.
 *
 * A waiting order ends without effect when it is rejected once, withdrawn, a week old, or superseded by another order (`lapseCausedBy`).
 */

import { taiNs, NS_PER_S } from '#base/time/types.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { personNamed, type Person } from '#evidence/members/people.js';
import { approversOf, mayApprove, signaturesNeeded, type ApprovalRequirement } from './approvals.js';
import { MAX_BODY } from '../file-rules.js';
import {
  trackPersonalData,
  checkPersonalDataLimit,
  type PersonalDataRef,
} from '../subscribers/personal-data.js';
import {
  detailsOf,
  lapseCausedBy,
  namesClient,
  applyOrder,
  decodeOrderStatement,
  approvalRequirementOf,
  refusalAfterClosing,
  type Lapse,
  type Order,
  type OrderStatement,
  type SubmittedOrder,
} from '../orders/index.js';
import type { Vote, GivenFor } from '../orders/kind.js';
import { decodeDetails } from '../subscribers/details.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { MAX_WAITING, MAX_WAITING_EACH, type State, type WaitingOrder } from '../state.js';
import { RecordTooLong, type ApplyContext } from '../apply-context.js';

/** How long an order waits for approval: long enough to outlast a long weekend. */
export const APPROVAL_TIMEOUT = 7n * 86_400n * NS_PER_S;

/** The total size of the files attached to one person's waiting orders, in bytes. */
export const MAX_ATTACHED_EACH = MAX_BODY / 4;

const requirementFor = ({ policy, people }: State, order: Order, hasWaited: boolean): ApprovalRequirement =>
  approvalRequirementOf(order, people.known, policy.approvals ?? {}, hasWaited);

/** How many people must sign this order, if `by` proposes it now. */
export const signaturesFor = (state: State, order: Order, by: string): number =>
  signaturesNeeded(requirementFor(state, order, false), state.people.known, by);

export function propose(
  context: ApplyContext,
  { order }: OrderStatement,
  { by, signed, body, bodySalt }: SubmittedOrder,
): CommandOutcome {
  const { state } = context;
  const { known } = state.people;
  const closed = refusalAfterClosing(state, order);
  if (closed !== null) return closed;
  const requirement = requirementFor(state, order, false);
  const signatures = signaturesNeeded(requirement, known, by.name);
  if (approversOf(requirement, known, by.name).length < signatures - 1) return refuse('TOO_FEW_APPROVERS');
  const names = personalDataIn(order, body);
  const full =
    checkWaitingLimits(body, by.name, [...state.people.waiting.values()]) ??
    (names === null ? null : checkPersonalDataLimit(state.register.names, names.hash));
  if (full !== null) return full;
  const digest = sha256(signed.statement);
  const until = taiNs(context.time + APPROVAL_TIMEOUT);
  const detachedStatement = namesClient(order.command) ? context.detached(signed.statement) : null;
  const leaf = context.record('orderProposed', {
    command: order.command,
    waiting: digest,
    signatures,
    until,
    ...signed,
    ...(detachedStatement === null ? {} : { statement: undefined, statementHash: detachedStatement.hash }),
  });
  if (detachedStatement !== null) context.bodies.push(detachedStatement);
  // The body is stored now, because the approvers must be able to read it.
  const hash = detailsOf(order);
  if (hash !== null) context.bodies.push({ hash, salt: bodySalt, bytes: body });
  if (names !== null) trackPersonalData(state.register.names, names);
  state.people.waiting.set(hexOf(digest), { signed, body, bodySalt, leaf, until, approvedBy: [] });
  return accept(leaf);
}

/**
 * The personal data in the body, which is stored even if the order is rejected. The body has not been validated yet, so it is decoded here:
 * otherwise such an order could make evidence erasable.
 */
const personalDataIn = (order: Order, body: Uint8Array): PersonalDataRef | null =>
  order.command === 'setSubscriber' && order.details !== null && decodeDetails(body) !== null
    ? { hash: order.details, subscriber: order.subscriber }
    : null;

function checkWaitingLimits(
  body: Uint8Array,
  by: string,
  waiting: readonly WaitingOrder[],
): CommandOutcome | null {
  if (body.length > MAX_ATTACHED_EACH)
    return refuse(
      'TOO_MANY_WAITING',
      `an order that waits carries at most ${MAX_ATTACHED_EACH} bytes of files`,
    );
  const attachedTo = (orders: readonly WaitingOrder[]): number =>
    orders.reduce((sum, other) => sum + other.body.length, body.length);
  const own = waiting.filter(({ signed }) => signed.signer === by);
  const isFull = waiting.length >= MAX_WAITING || attachedTo(waiting) > MAX_BODY;
  return isFull || own.length >= MAX_WAITING_EACH || attachedTo(own) > MAX_ATTACHED_EACH
    ? refuse('TOO_MANY_WAITING')
    : null;
}

/** See `OrderContext.vote`. */
export function voteOn(
  context: ApplyContext,
  digest: Uint8Array,
  vote: Vote,
  { by, record }: GivenFor<'orderVote'>,
): CommandOutcome {
  const { state } = context;
  const key = hexOf(digest);
  const waiting = state.people.waiting.get(key);
  if (waiting === undefined || waiting.until <= context.time) return refuse('ORDER_NOT_WAITING');
  const { order, nonce } = decodeOrderStatement(waiting.signed.statement, state.version);
  const requirement = requirementFor(state, order, true);
  const fault = checkVote(requirement, waiting, vote, by);
  if (fault !== null) return fault;
  const approvedBy = [...waiting.approvedBy, by.name];
  const needed = signaturesNeeded(requirement, state.people.known, waiting.signed.signer);
  const missing = vote === 'approved' ? Math.max(0, needed - 1 - approvedBy.length) : 0;
  const leaf = record({ proposal: waiting.leaf, missing: missing === 0 ? undefined : missing });
  if (missing > 0) {
    state.people.waiting.set(key, { ...waiting, approvedBy });
    return accept(leaf);
  }
  state.people.waiting.delete(key);
  if (vote !== 'approved') return accept(leaf);
  context.progress.approved = waiting.signed;
  return executeWaitingOrder(context, order, nonce, waiting);
}

function checkVote(
  requirement: ApprovalRequirement,
  { signed, approvedBy }: WaitingOrder,
  vote: Vote,
  by: Person,
): CommandOutcome | null {
  const isOwn = by.name === signed.signer;
  if (vote === 'withdrawn')
    return isOwn
      ? null
      : refuse(
          'ROLE_NOT_ALLOWED',
          `only ${signed.signer}, who proposed it, can withdraw it; others can reject it`,
        );
  if (isOwn)
    return refuse('SIGNED_ALREADY', 'you cannot approve or reject your own order; withdraw it instead');
  if (requirement.about?.name === by.name)
    return refuse('OWN_AFFAIRS', 'nobody votes on an order about themselves');
  if (by.suspended && requirement.about === null) return refuse('SIGNER_SUSPENDED');
  if (!mayApprove(by, requirement)) return refuse('ROLE_NOT_ALLOWED');
  return vote === 'approved' && approvedBy.includes(by.name) ? refuse('SIGNED_ALREADY') : null;
}

/** Executes the order as if it had been given now. If it is refused, the last approver gets the refusal and the order is dropped. */
function executeWaitingOrder(
  context: ApplyContext,
  order: Order,
  nonce: Uint8Array,
  waiting: WaitingOrder,
): CommandOutcome {
  const { signed, body, bodySalt, leaf } = waiting;
  const by = personNamed(context.state.people.known, signed.signer);
  if (by === undefined) return refuse('SIGNER_UNKNOWN');
  const vote = (): CommandOutcome => refuse('ORDER_NOT_WAITING', 'a vote cannot itself wait for approval');
  try {
    return executeOrder(context, order, { by, signed, nonce, body, bodySalt, proposal: leaf, vote });
  } catch (error) {
    if (error instanceof RecordTooLong) return refuse('MALFORMED', error.message);
    throw error;
  }
}

/** Executes an order that has all its signatures. */
export function executeOrder(context: ApplyContext, order: Order, submitted: SubmittedOrder): CommandOutcome {
  const outcome = applyOrder(context, order, submitted);
  if (outcome.ok) endSupersededOrders(context, order);
  return outcome;
}

/** Ends the waiting orders that `order` supersedes. */
export const endSupersededOrders = (context: ApplyContext, order: Order): void =>
  endWaitingOrders(context, ({ signed, approvedBy }) =>
    lapseCausedBy(order, decodeOrderStatement(signed.statement).order, [signed.signer, ...approvedBy]),
  );

export const expireWaitingOrders = (context: ApplyContext): void =>
  endWaitingOrders(context, ({ until }) => (until <= context.time ? 'EXPIRED' : null));

export const endAllWaiting = (context: ApplyContext, why: Lapse): void =>
  endWaitingOrders(context, () => why);

function endWaitingOrders(context: ApplyContext, why: (waiting: WaitingOrder) => Lapse | null): void {
  const { waiting } = context.state.people;
  for (const [key, order] of [...waiting].sort(([, a], [, b]) => a.leaf - b.leaf)) {
    const reason = why(order);
    if (reason === null) continue;
    context.record('orderLapsed', { proposal: order.leaf, reason });
    waiting.delete(key);
  }
}
