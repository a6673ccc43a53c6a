/**
 * Orders that need more than one signature are recorded as proposed and wait in the state. Other people approve or reject them with orders
 * that name the hash of the waiting statement. The entry with the last signature also checks and executes the order. The order's record
 * holds the first signature and names the proposal, from which an auditor finds the other signatures.
 *
 * A waiting order ends without effect when it is rejected once, withdrawn, a week old, or superseded by another order (`lapseCausedBy`).
 */

import { taiNs, NS_PER_S } from '../../time/types.js';
import { hexOf } from '../../base/bytes.js';
import { sha256 } from '../../base/crypto.js';
import { personNamed, type Person } from '../../verify/members/people.js';
import { approversOf, mayApprove, signaturesNeeded, type Question } from './approvals.js';
import { MAX_BODY } from '../file-rules.js';
import { keepNames, noRoomForNames, type KeptNames } from '../subscribers/names.js';
import {
  detailsOf,
  endedBy,
  namesClient,
  obey,
  orderIn,
  questionOf,
  type Lapse,
  type Order,
  type OrderStatement,
  type Submitted,
} from '../orders/index.js';
import type { Vote, GivenFor } from '../orders/kind.js';
import { decodeDetails } from '../subscribers/details.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { MAX_WAITING, MAX_WAITING_EACH, type State, type WaitingOrder } from '../state.js';
import { RecordTooLong, type Turn } from '../apply-context.js';

/** How long an order waits for approval: long enough to outlast a long weekend. */
export const WAITS = 7n * 86_400n * NS_PER_S;

/** The total size of the files attached to one person's waiting orders, in bytes. */
export const MAX_ATTACHED_EACH = MAX_BODY / 4;

const ask = ({ policy, people }: State, order: Order, hasWaited: boolean): Question =>
  questionOf(order, people.known, policy.approvals ?? {}, hasWaited);

/** How many people must sign this order, if `by` proposes it now. */
export const signaturesFor = (state: State, order: Order, by: string): number =>
  signaturesNeeded(ask(state, order, false), state.people.known, by);

export function propose(
  turn: Turn,
  { order }: OrderStatement,
  { by, signed, body, bodySalt }: Submitted,
): CommandOutcome {
  const { state } = turn;
  const { known } = state.people;
  const question = ask(state, order, false);
  const signatures = signaturesNeeded(question, known, by.name);
  if (approversOf(question, known, by.name).length < signatures - 1) return refuse('TOO_FEW_APPROVERS');
  const names = namesIn(order, body);
  const full =
    noRoomFor(body, by.name, [...state.people.waiting.values()]) ??
    (names === null ? null : noRoomForNames(state.register.names, names.hash));
  if (full !== null) return full;
  const digest = sha256(signed.statement);
  const until = taiNs(turn.time + WAITS);
  const beside = namesClient(order.command) ? turn.detached(signed.statement) : null;
  const leaf = turn.record('orderProposed', {
    command: order.command,
    waiting: digest,
    signatures,
    until,
    ...signed,
    ...(beside === null ? {} : { statement: undefined, statementHash: beside.hash }),
  });
  if (beside !== null) turn.bodies.push(beside);
  // The body is stored now, because the approvers must be able to read it.
  const hash = detailsOf(order);
  if (hash !== null) turn.bodies.push({ hash, salt: bodySalt, bytes: body });
  if (names !== null) keepNames(state.register.names, names);
  state.people.waiting.set(hexOf(digest), { signed, body, bodySalt, leaf, until, approvedBy: [] });
  return accept(leaf);
}

/**
 * The personal data in the body, which is stored even if the order is rejected. The body has not been validated yet, so it is decoded here:
 * otherwise such an order could make evidence erasable.
 */
const namesIn = (order: Order, body: Uint8Array): KeptNames | null =>
  order.command === 'setSubscriber' && order.details !== null && decodeDetails(body) !== null
    ? { hash: order.details, subscriber: order.subscriber }
    : null;

function noRoomFor(body: Uint8Array, by: string, waiting: readonly WaitingOrder[]): CommandOutcome | null {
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
  turn: Turn,
  digest: Uint8Array,
  vote: Vote,
  { by, record }: GivenFor<'orderVote'>,
): CommandOutcome {
  const { state } = turn;
  const key = hexOf(digest);
  const waiting = state.people.waiting.get(key);
  if (waiting === undefined || waiting.until <= turn.time) return refuse('ORDER_NOT_WAITING');
  const { order, nonce } = orderIn(waiting.signed.statement, state.version);
  const question = ask(state, order, true);
  const fault = faultOfVote(question, waiting, vote, by);
  if (fault !== null) return fault;
  const approvedBy = [...waiting.approvedBy, by.name];
  const needed = signaturesNeeded(question, state.people.known, waiting.signed.signer);
  const missing = vote === 'approved' ? Math.max(0, needed - 1 - approvedBy.length) : 0;
  const leaf = record({ proposal: waiting.leaf, missing: missing === 0 ? undefined : missing });
  if (missing > 0) {
    state.people.waiting.set(key, { ...waiting, approvedBy });
    return accept(leaf);
  }
  state.people.waiting.delete(key);
  return vote === 'approved' ? carryOutWaiting(turn, order, nonce, waiting) : accept(leaf);
}

function faultOfVote(
  question: Question,
  { signed, approvedBy }: WaitingOrder,
  vote: Vote,
  by: Person,
): CommandOutcome | null {
  const isOwn = by.name === signed.signer;
  if (vote === 'withdrawn')
    return isOwn
      ? null
      : refuse('ROLE_NOT_ALLOWED', `only ${signed.signer}, who proposed it, withdraws it; others reject it`);
  if (isOwn) return refuse('SIGNED_ALREADY', 'nobody approves or rejects an order of their own; withdraw it');
  if (question.about?.name === by.name)
    return refuse('OWN_AFFAIRS', 'nobody votes on an order about themselves');
  if (by.suspended && question.about === null) return refuse('SIGNER_SUSPENDED');
  if (!mayApprove(by, question)) return refuse('ROLE_NOT_ALLOWED');
  return vote === 'approved' && approvedBy.includes(by.name) ? refuse('SIGNED_ALREADY') : null;
}

/** Executes the order as if it had been given now. If it is refused, the last approver gets the refusal and the order is dropped. */
function carryOutWaiting(turn: Turn, order: Order, nonce: Uint8Array, waiting: WaitingOrder): CommandOutcome {
  const { signed, body, bodySalt, leaf } = waiting;
  const by = personNamed(turn.state.people.known, signed.signer);
  if (by === undefined) return refuse('SIGNER_UNKNOWN');
  const vote = (): CommandOutcome => refuse('ORDER_NOT_WAITING', 'a vote never waits');
  try {
    return carryOut(turn, order, { by, signed, nonce, body, bodySalt, proposal: leaf, vote });
  } catch (error) {
    if (error instanceof RecordTooLong) return refuse('MALFORMED', error.message);
    throw error;
  }
}

/** Executes an order that has all its signatures. */
export function carryOut(turn: Turn, order: Order, submitted: Submitted): CommandOutcome {
  const outcome = obey(turn, order, submitted);
  if (outcome.ok) endOvertaken(turn, order);
  return outcome;
}

/** Ends the waiting orders that `order` supersedes. */
export const endOvertaken = (turn: Turn, order: Order): void =>
  end(turn, ({ signed, approvedBy }) =>
    endedBy(order, orderIn(signed.statement).order, [signed.signer, ...approvedBy]),
  );

export const lapseWaiting = (turn: Turn): void =>
  end(turn, ({ until }) => (until <= turn.time ? 'EXPIRED' : null));

export const endAllWaiting = (turn: Turn, why: Lapse): void => end(turn, () => why);

function end(turn: Turn, why: (waiting: WaitingOrder) => Lapse | null): void {
  const { waiting } = turn.state.people;
  for (const [key, order] of [...waiting].sort(([, a], [, b]) => a.leaf - b.leaf)) {
    const reason = why(order);
    if (reason === null) continue;
    turn.record('orderLapsed', { proposal: order.leaf, reason });
    waiting.delete(key);
  }
}
