/**
 * Confirms or withdraws all proposed doubts about the clock of one device, with one ordinary order for each. The list of orders follows from
 * the cluster's state alone, so a run that was interrupted, or whose orders wait for approval, continues when it is repeated.
 */

import { sha256 } from '#base/crypto.js';
import { requireVersion } from '../cluster-client/answers.js';
import type { ClusterAccess, Connection } from '../cluster-client/connection.js';
import { listDoubts } from '../cluster-client/doubts.js';
import { withinRate } from '../cluster-client/retry.js';
import type { WaitingOrder } from '../cluster-client/messages.js';
import { checkOrder, requireAccepted } from '../operator/orders/acceptance.js';
import { fetchProposal, fetchRecord } from '../operator/orders/proposal.js';
import { signAndSubmit } from '../operator/submit-order.js';
import type { Order } from '#state-machine/orders/index.js';
import { commonOf } from '#state-machine/records/index.js';
import { MAX_WAITING, MAX_WAITING_EACH } from '#state-machine/state.js';
import { isOpenEnded, isWithdrawn, type Doubt } from '#evidence/doubts/doubt.js';
import { periodToConfirm, withoutProposed } from '#evidence/doubts/proposals.js';

/** Places for waiting orders that a batch leaves free, so that a release or a new key can still be ordered. */
const RESERVED_PLACES = 4;
const BATCH = MAX_WAITING_EACH - RESERVED_PLACES;

export interface BulkRequest {
  readonly decision: 'confirm' | 'withdraw';
  readonly device: string;
  readonly reason: string;
}

/** `otherClock`: the device only shares a key with the clock that was wrong. `changed`: since the plan was made. */
export type SkipReason = 'noEnd' | 'partlyInForce' | 'otherClock' | 'changed';

export interface Skipped {
  readonly doubt: number;
  readonly why: SkipReason;
}

export interface BulkStep {
  /** With the period that the decision is about. */
  readonly doubt: Doubt;
  readonly order: Order;
  /** Present if the order approves a colleague's withdrawal. */
  readonly approves?: { readonly signer: string; readonly reason: string };
}

export interface BulkPlan extends BulkRequest {
  readonly steps: readonly BulkStep[];
  readonly skipped: readonly Skipped[];
  /** Doubts whose withdrawal waits for somebody else's signature. */
  readonly waiting: readonly number[];
  /** Doubts for whose order there is no place in this batch. */
  readonly deferred: readonly number[];
}

export interface BulkResult extends Pick<BulkPlan, 'skipped' | 'waiting' | 'deferred'> {
  readonly decided: readonly number[];
}

/** Signs nothing. @throws CliError, RpcError if the cluster would refuse such orders of this person */
export async function planDecisions(connected: ClusterAccess, request: BulkRequest): Promise<BulkPlan> {
  const { connection } = connected;
  const { decision, device, reason } = request;
  const steps: BulkStep[] = [];
  const skipped: Skipped[] = [];
  for (const { doubt, obstacle } of await fetchCandidates(connection, request)) {
    const { id, since, until } = doubt;
    const why = (await fetchSource(connection, doubt)) === device ? obstacle : 'otherClock';
    if (why !== null) skipped.push({ doubt: id, why });
    else if (decision === 'withdraw')
      steps.push({ doubt, order: { command: 'withdrawDoubt', doubt: id, reason } });
    else steps.push({ doubt, order: { command: 'confirmDoubt', doubt: id, since, until, reason } });
  }
  const plan = { ...request, steps, skipped, waiting: [], deferred: [] };
  const [first] = steps;
  if (first === undefined) return plan;
  await requireVersion(connection, first.order);
  const check = await withinRate(() => checkOrder(connection, first.order, null));
  requireAccepted(check);
  return check.needsApproval ? { ...plan, ...(await nextBatch(connected, steps)) } : plan;
}

interface Candidate {
  readonly doubt: Doubt;
  readonly obstacle: SkipReason | null;
}

async function fetchCandidates(
  connection: Connection,
  { decision, device }: BulkRequest,
): Promise<readonly Candidate[]> {
  const { doubts: listed = [], proposed = [] } = (await withinRate(() => listDoubts(connection))) ?? {};
  const doubts = withoutProposed(listed);
  const inForce = new Set(doubts.filter((doubt) => !isWithdrawn(doubt)).map(({ id }) => id));
  return proposed
    .filter(({ devices }) => devices.includes(device))
    .map((proposal): Candidate => {
      const doubt = { ...proposal, ...periodToConfirm({ doubts, proposed }, proposal.id) };
      if (isOpenEnded(doubt)) return { doubt, obstacle: 'noEnd' };
      // One order decides both parts, so it would also withdraw what needed nobody's decision.
      return { doubt, obstacle: decision === 'withdraw' && inForce.has(doubt.id) ? 'partlyInForce' : null };
    });
}

/** The device whose clock was wrong. Nodes list all holders of its keys alike, but the record that caused the doubt names it. */
const fetchSource = async (connection: Connection, { id, devices }: Doubt): Promise<string | undefined> =>
  devices.length === 1 ? devices[0] : commonOf(await fetchRecord(connection, id)).device;

/** Approves the withdrawals that colleagues have ordered, and orders as many more as may wait. */
async function nextBatch(
  { connection, credentials }: ClusterAccess,
  wanted: readonly BulkStep[],
): Promise<Pick<BulkPlan, 'steps' | 'waiting' | 'deferred'>> {
  const { name } = credentials.person;
  const { orders } = (await withinRate(() => connection.call('ListWaitingOrders', {}))).value;
  const withdrawals = await fetchWithdrawals(connection, orders);
  const approvals: BulkStep[] = [];
  const waiting: number[] = [];
  for (const { doubt } of wanted) {
    const found = withdrawals.get(doubt.id);
    if (found?.approvers.includes(name) === true)
      approvals.push({ doubt, order: { command: 'approveOrder', waiting: found.digest }, approves: found });
    else if (found !== undefined) waiting.push(doubt.id);
  }
  const own = orders.filter(({ signer }) => signer === name).length;
  const places = Math.max(0, Math.min(BATCH - own, MAX_WAITING - RESERVED_PLACES - orders.length));
  const unordered = wanted.filter(({ doubt }) => !withdrawals.has(doubt.id));
  return {
    steps: [...approvals, ...unordered.slice(0, places)],
    waiting,
    deferred: unordered.slice(places).map(({ doubt }) => doubt.id),
  };
}

interface WaitingWithdrawal {
  readonly signer: string;
  readonly reason: string;
  readonly approvers: readonly string[];
  /** SHA-256 of the signed statement. */
  readonly digest: Uint8Array;
}

/** By the number of the doubt, which is read from the signed statement, so that no node can get another order approved. */
async function fetchWithdrawals(
  connection: Connection,
  orders: readonly WaitingOrder[],
): Promise<ReadonlyMap<number, WaitingWithdrawal>> {
  const withdrawals = new Map<number, WaitingWithdrawal>();
  for (const { leafIndex, approvers } of orders.filter(({ command }) => command === 'withdrawDoubt')) {
    const { order, signer, statement } = await fetchProposal(connection, Number(leafIndex));
    if (order.command === 'withdrawDoubt')
      withdrawals.set(order.doubt, { signer, reason: order.reason, approvers, digest: sha256(statement) });
  }
  return withdrawals;
}

/** @param onSigned is told how many orders are committed @throws RpcError; the orders before it stand */
export async function submitDecisions(
  { connection, credentials }: ClusterAccess,
  plan: BulkPlan,
  onSigned: (count: number) => void,
): Promise<BulkResult> {
  const decided: number[] = [];
  const waiting = [...plan.waiting];
  const skipped = [...plan.skipped];
  let present: readonly Candidate[] = [];
  let signed = 0;
  for (const [index, { doubt, order }] of plan.steps.entries()) {
    // A withdrawal names no period, and the person may have read the summary for a long time.
    if (index % BATCH === 0) present = await fetchCandidates(connection, plan);
    if (present.some((candidate) => isAsPlanned(candidate, doubt))) {
      const committed = await withinRate(() => signAndSubmit(connection, credentials.person, order));
      (committed.waiting === null ? decided : waiting).push(doubt.id);
      onSigned((signed += 1));
    } else skipped.push({ doubt: doubt.id, why: 'changed' });
  }
  return { decided, waiting, skipped, deferred: plan.deferred };
}

const isAsPlanned = ({ doubt, obstacle }: Candidate, planned: Doubt): boolean =>
  obstacle === null &&
  doubt.id === planned.id &&
  doubt.since === planned.since &&
  doubt.until === planned.until;
