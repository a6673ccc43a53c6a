/**
 * Verifies and applies the orders that people signed. Invariants: a signed statement takes effect at most once, only in its own cluster,
 * only before it expires, and only if the signer's role allows it.
 */

import { saltedHash } from '#base/salted-hash.js';
import { taiNs, NS_PER_S, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { isAllowed } from '#base/allow-list.js';
import { equalBytes } from '#base/bytes.js';
import { parse } from '#base/cbor-reader.js';
import { sha256, type SignatureAlgorithm, type SignatureVerifier } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import type { Genesis } from '#evidence/genesis.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { personNamed, type Person } from '#evidence/members/people.js';
import type { OrderCommand } from '../commands/commands.js';
import {
  detailsOf,
  createOrderContext,
  mayOrder,
  decodeOrderStatement,
  type Order,
  type OrderStatement,
  type SubmittedOrder,
} from '../orders/index.js';
import { backdateStop, isDated } from '../orders/stop-client.js';
import { isOrderedStop } from '../recovery/hold.js';
import { refuse, type CommandOutcome } from '../refusals.js';
import { MAX_STATEMENTS, nonceKey, type State, type StatementMemory } from '../state.js';
import type { ApplyContext } from '../apply-context.js';
import { executeOrder, endSupersededOrders, propose, signaturesFor, voteOn } from './waiting-orders.js';

/** How far ahead a statement may expire. Also how long after its expiry a stop order that was executed in time may still be recorded. */
export const MAX_STATEMENT_LIFETIME = 86_400n * NS_PER_S;
/** The latest instant that a snapshot can hold. */
const LAST_INSTANT = taiNs((1n << 63n) - 1n);

export function applySigned(context: ApplyContext, signed: OrderCommand): CommandOutcome {
  const read = readSigned(context.state, context.deps.verifier, signed);
  return read.ok ? applyStatement(context, signed, read.signer, read.statement) : read.refusal;
}

type ReadSigned =
  | { readonly ok: true; readonly signer: Person; readonly statement: OrderStatement }
  | { readonly ok: false; readonly refusal: CommandOutcome };

function readSigned(state: State, verifier: SignatureVerifier, signed: OrderCommand): ReadSigned {
  const refused = (...why: Parameters<typeof refuse>): ReadSigned => ({ ok: false, refusal: refuse(...why) });
  const signer = personNamed(state.people.known, signed.signer);
  if (signer === undefined) return refused('SIGNER_UNKNOWN');
  if (!isAllowed(signed.algorithm, 'command')) return refused('ALGORITHM_NOT_ALLOWED');
  // isAllowed knows only names of SignatureAlgorithm for this use.
  const algorithm = signed.algorithm as SignatureAlgorithm;
  const message = orderToBeSigned(signed.statement);
  if (!verifier.verify(algorithm, signer.spki, message, signed.signature))
    return refused('SIGNATURE_INVALID');
  const read = parse(() => decodeOrderStatement(signed.statement, state.version));
  // Checked after the signature, so that only the holder of the key learns that the person is suspended.
  const mayVote = signer.unconfirmed === true && read.ok && 'waiting' in read.value.order;
  if (signer.suspended && !mayVote) return refused('SIGNER_SUSPENDED');
  if (!read.ok) return refused('MALFORMED', `the statement cannot be read: ${read.error.code}`);
  return { ok: true, signer, statement: read.value };
}

/** See `StateMachine.orderedStop`. */
export function orderedStop(
  state: State,
  { clusterId }: Genesis,
  verifier: SignatureVerifier,
  signed: OrderCommand,
  now: TaiInterval,
): { readonly device: string; readonly reason: string } | null {
  const read = readSigned(state, verifier, signed);
  if (!read.ok) return null;
  const { signer, statement } = read;
  const { order, cluster, expires, nonce } = statement;
  if (order.command !== 'stopClient' || !mayOrder(signer.role, order.command)) return null;
  const isNew = !state.statements.has(nonceKey(nonce));
  // Also true for an unknown device, which cannot be stopped either.
  const device = state.devices.get(order.device)?.device;
  const isAlreadyStopped = device === undefined || (device.stop !== null && isOrderedStop(device.stop));
  if (cluster !== clusterId || !isNew || expires <= now.earliest || isAlreadyStopped) return null;
  if (expiresTooLate(statement, now, state)) return null;
  return { device: order.device, reason: order.reason };
}

/**
 * Until when a statement can take effect and must be remembered. A stop order that a node carried out in time may be
 * recorded up to a day after its expiry, because of an outage. It is remembered for that day as well, so that it cannot
 * be replayed.
 */
function lastUse({ order, expires }: OrderStatement): TaiNs {
  if (order.command !== 'stopClient') return expires;
  return expires > LAST_INSTANT - MAX_STATEMENT_LIFETIME
    ? LAST_INSTANT
    : taiNs(expires + MAX_STATEMENT_LIFETIME);
}

/**
 * From version 6 on, a delayed stop order has the same maximum lifetime as any other order. So two days after any moment, every stop that
 * was executed at that moment is either recorded or never will be.
 */
const expiresTooLate = ({ expires }: OrderStatement, happened: TaiInterval, { version }: State): boolean =>
  hasFeature(version, 'orderLifetime') && expires - happened.latest > MAX_STATEMENT_LIFETIME;

/** For a stop order that a node executed before it could be committed, the time of execution counts. */
function isExpired(statement: OrderStatement, { time, happened }: ApplyContext): boolean {
  if (happened === undefined) return statement.expires <= time;
  return statement.expires <= happened.earliest || lastUse(statement) <= time;
}

function applyStatement(
  context: ApplyContext,
  signed: OrderCommand,
  signer: Person,
  statement: OrderStatement,
): CommandOutcome {
  const { state, genesis } = context;
  if (statement.cluster !== genesis.clusterId) return refuse('WRONG_CLUSTER');
  const digest = sha256(signed.statement);
  const remembered = state.statements.get(nonceKey(statement.nonce));
  if (remembered !== undefined) {
    if (!equalBytes(remembered.digest, digest)) return refuse('NONCE_REUSED');
    backdateStopIfEarlier(context, signed, signer, statement, remembered);
    return remembered.outcome;
  }
  if (context.happened !== undefined && statement.order.command !== 'stopClient')
    return refuse('MALFORMED', 'only a stop order may be recorded later');
  if (isExpired(statement, context)) return refuse('EXPIRED');
  if (context.happened !== undefined && expiresTooLate(statement, context.happened, state))
    return refuse('EXPIRY_TOO_FAR');
  // The node that submits the statement may have lost or altered its detached body. That must not use up the statement.
  if (!hasDetails(statement.order, signed)) return refuse('DETAILS_MISMATCH');
  if (countStatementsBy(signer, state) >= MAX_STATEMENTS) return refuse('TOO_MANY_STATEMENTS');
  const outcome = authoriseAndApply(context, signed, signer, statement);
  // A refused statement is used up as well. Otherwise somebody could keep it and submit it again when it would be accepted.
  state.statements.set(nonceKey(statement.nonce), {
    digest,
    expires: lastUse(statement),
    outcome,
    signer: signer.name,
    ...(hasFeature(state.version, 'datedStops') && statement.order.command === 'stopClient'
      ? { since: startOf(context) }
      : {}),
  });
  return outcome;
}

const startOf = ({ happened, time }: ApplyContext): TaiNs => happened?.earliest ?? time;

/** Backdates a committed stop order if another node had executed it earlier but could not commit it at the time. */
function backdateStopIfEarlier(
  context: ApplyContext,
  signed: OrderCommand,
  signer: Person,
  statement: OrderStatement,
  remembered: StatementMemory,
): void {
  const { state, happened } = context;
  const { outcome, since } = remembered;
  const { order, nonce } = statement;
  if (order.command !== 'stopClient' || !isDated(happened) || since === undefined) return;
  if (!outcome.ok || outcome.leaf === null || happened.earliest >= since) return;
  if (isExpired(statement, context) || expiresTooLate(statement, happened, state)) return;
  backdateStop(
    context,
    order.device,
    createOrderContext(context, order, toSubmittedOrder(context, signer, signed, nonce)),
    outcome.leaf,
  );
  endSupersededOrders(context, order);
  state.statements.set(nonceKey(nonce), { ...remembered, since: happened.earliest });
}

/** The limit on statements is per person, so that nobody can block the orders of others. */
function countStatementsBy({ name }: Person, { statements }: State): number {
  let count = 0;
  for (const { signer } of statements.values()) if (signer === name) count++;
  return count;
}

function authoriseAndApply(
  context: ApplyContext,
  signed: OrderCommand,
  signer: Person,
  statement: OrderStatement,
): CommandOutcome {
  // Before the first stamp, cluster time is zero, and every expiry would be too far ahead.
  if (context.time > 0n && statement.expires - context.time > MAX_STATEMENT_LIFETIME)
    return refuse('EXPIRY_TOO_FAR');
  if (!mayOrder(signer.role, statement.order.command)) return refuse('ROLE_NOT_ALLOWED');
  const { order, nonce } = statement;
  const submitted = toSubmittedOrder(context, signer, signed, nonce);
  return signaturesFor(context.state, order, signer.name) > 1
    ? propose(context, statement, submitted)
    : executeOrder(context, order, submitted);
}

function hasDetails(order: Order, { body, bodySalt }: OrderCommand): boolean {
  const named = detailsOf(order);
  if (named === null) return body.length === 0 && bodySalt.length === 0;
  return bodySalt.length === 16 && equalBytes(saltedHash(bodySalt, body), named);
}

const toSubmittedOrder = (
  context: ApplyContext,
  by: Person,
  command: OrderCommand,
  nonce: Uint8Array,
): SubmittedOrder => {
  const { signer, algorithm, signature, statement, body, bodySalt } = command;
  return {
    by,
    signed: { signer, algorithm, signature, statement },
    nonce,
    body,
    bodySalt,
    vote: (waiting, vote, given) => voteOn(context, waiting, vote, given),
  };
};

export function forgetExpired(statements: State['statements'], time: bigint): void {
  for (const [key, { expires }] of statements) if (expires <= time) statements.delete(key);
}
