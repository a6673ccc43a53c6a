/**
 * Checks whether an order would be refused now, by running the same code as apply. Every order makes all of its checks, then appends its
 * record, and only then changes the state (see `ApplyContext.record`). A dry run ends at that record, so it changes nothing.
 */

import { hexOf } from '#base/bytes.js';
import { parse } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import { personNamed } from '#evidence/members/people.js';
import { refuse, type CommandOutcome, type CommandRefusal } from '../refusals.js';
import type { State } from '../state.js';
import { ApplyContext, type StateMachineDeps } from '../apply-context.js';
import { propose, signaturesFor, voteOn } from '../approval/waiting-orders.js';
import type { OrderCheck, UnsignedOrder } from '../api.js';
import { mayOrder, applyOrder, decodeOrderStatement, type SubmittedOrder } from './index.js';

class ChecksPassed extends Error {}

class DryRunContext extends ApplyContext {
  override record(): never {
    throw new ChecksPassed();
  }
}

const NONE = new Uint8Array(0);

export function checkOrder(
  state: State,
  genesis: Genesis,
  deps: StateMachineDeps,
  { statement, body, signer, time, logSize }: UnsignedOrder,
): OrderCheck {
  const digest = sha256(statement);
  const waiting = state.people.waiting.get(hexOf(digest));
  const signed = waiting?.signed ?? { statement, signer, algorithm: '', signature: NONE };
  const by = personNamed(state.people.known, signed.signer);
  const read = parse(() => decodeOrderStatement(statement, state.version));
  const refused = (refusal: CommandRefusal): OrderCheck => ({
    refusal,
    needsApproval: waiting !== undefined,
  });
  if (by === undefined) return refused(refuse('SIGNER_UNKNOWN'));
  if (!read.ok) return refused(refuse('MALFORMED', `the statement cannot be read: ${read.error.code}`));
  const { order, nonce } = read.value;
  if (!mayOrder(by.role, order.command)) return refused(refuse('ROLE_NOT_ALLOWED'));

  const context = new DryRunContext(
    state,
    genesis,
    deps,
    { index: 0, term: 0, time, payload: NONE },
    digest,
    logSize,
  );
  const submitted: SubmittedOrder = {
    by,
    signed,
    nonce,
    body: waiting?.body ?? body,
    bodySalt: NONE,
    vote: (...vote) => voteOn(context, ...vote),
    ...(waiting && { proposal: waiting.leaf }),
  };
  const isProposal = waiting === undefined && signaturesFor(state, order, by.name) > 1;
  const refusal =
    refusalOf(() => applyOrder(context, order, submitted)) ??
    (isProposal ? refusalOf(() => propose(context, read.value, submitted)) : null);
  return { refusal, needsApproval: isProposal || waiting !== undefined };
}

function refusalOf(run: () => CommandOutcome): CommandRefusal | null {
  try {
    const outcome = run();
    return outcome.ok ? null : outcome;
  } catch (error) {
    if (error instanceof ChecksPassed) return null;
    throw error;
  }
}
