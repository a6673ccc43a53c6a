/** Checks, before a membership order is given, that the cluster could still issue certificates and would keep its old records. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection } from '../../cluster-client/connection.js';
import { historyOf } from '../../cluster-client/history-copies.js';
import type { Order } from '#state-machine/orders/index.js';
import type { MembershipOrder } from '#evidence/members/membership-orders.js';
import { ABANDONED_HISTORY } from '#platform/wire/missing-history.js';
import { awaitedAttestation } from './attestation.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import {
  bestView,
  isLeader,
  fetchAllStatuses,
  type StatusAnswer,
  explainMissingLeader,
} from '../../cluster-client/answers.js';

/** An election takes less than this, unless a majority is down. */
const ELECTION_TIMEOUT_MS = 5_000;
const POLL_INTERVAL_MS = 500;

/**
 * Reports the consequences of a membership order before it is committed.
 * @param isForced undefined for a command that cannot be forced
 * @throws CliError if the order would stop certificates and is not forced
 */
export async function checkMembershipOrder(
  connection: Connection,
  warn: (text: string) => void,
  act: MembershipOrder,
  isForced: boolean | undefined,
): Promise<void> {
  const { predictMembershipChange, siteLossWarning, missingToAttest } =
    await import('../membership-impact.js');
  const answers = await (isForced === true
    ? fetchAllStatuses(connection)
    : awaitLeaderStatus(connection, isForced));
  const awaited = awaitedAttestation(answers);
  if (awaited !== null) throw new CliError(exitCodes.failed, 'CHANGE_IN_PROGRESS', awaited);
  const change = await predictMembershipChange(connection, act);
  if (change === null) return;
  const active = isForced === true ? null : activeMembers(answers);
  if (active === null && isForced !== true)
    warn(
      'the leader did not answer, so it is not known whether enough members are running to sign this change; taactl node list',
    );
  const missing = active === null ? null : missingToAttest(change, active);
  if (missing !== null) {
    throw new CliError(
      exitCodes.failed,
      'TOO_FEW_SIGN',
      `no certificate would be issued until ${missing} is back, whose signature this change needs; bring it back first, ` +
        `or replace it before the others${isForced === undefined ? '' : '; --force gives the order anyway'}`,
    );
  }
  // Two voters tolerate no failure at all.
  const fragility = siteLossWarning(change);
  if (fragility !== null) warn(`once this is in force, ${fragility}`);
}

/**
 * Refuses an order that takes out the last member with all old records while others are still fetching them. A member that is down may be
 * that one, so it counts as complete when it leaves, and not when it stays.
 * @param warnInstead for a person who abandons the history
 * @throws CliError
 */
export async function requireHistoryKept(
  connection: Pick<Connection, 'callAll'>,
  order: Order,
  warnInstead: ((text: string) => void) | null = null,
): Promise<void> {
  if (order.command !== 'removeNode' && order.command !== 'replaceNode') return;
  const answers = await connection.callAll('GetStatus', {});
  const statuses = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
  // An ordered member that has never connected has given the cluster no copy.
  const members = (bestView(answers)?.nodes ?? [])
    .filter(({ inForce, incarnation }) => inForce || incarnation.length > 0)
    .map(({ node }) => node);
  if (!members.includes(order.node) || historyOf(order.node, statuses) === 'fetching') return;
  const staying = members.filter((node) => node !== order.node);
  const fetching = staying.filter((node) => historyOf(node, statuses) === 'fetching');
  if (fetching.length === 0 || staying.some((node) => historyOf(node, statuses) === 'complete')) return;
  const gap = `old records are still missing at ${fetching.join(' and ')}, and no running member but ${order.node} is known to have them all`;
  if (warnInstead === null)
    throw new CliError(
      exitCodes.failed,
      'LAST_COMPLETE_COPY',
      `${gap}; wait until taactl status shows that they have arrived. If ${order.node} is lost for good, first add a member that is restored from a backup. ` +
        `If there is no backup, taactl node remove --abandon-history gives the records up. ${ABANDONED_HISTORY}`,
    );
  warnInstead(`${gap}. ${ABANDONED_HISTORY}`);
}

/**
 * Polls the nodes' status until the leader answers, because only it knows who is down; followers may name a leader that has just died. If
 * the leader is not among the endpoints or stays silent, only the followers' answers are returned.
 * @throws CliError if there is no leader after some seconds
 */
async function awaitLeaderStatus(
  connection: Connection,
  isForced: boolean | undefined,
): Promise<readonly StatusAnswer[]> {
  const deadline = performance.now() + ELECTION_TIMEOUT_MS;
  for (;;) {
    const answers = await fetchAllStatuses(connection);
    const view = bestView(answers);
    const isAsked = connection.nodes.some(({ endpoint }) => endpoint.node === view?.leader);
    const isOver = performance.now() >= deadline;
    if (view === undefined || isLeader(view) || (view.leader !== '' && (isOver || !isAsked))) return answers;
    if (isOver)
      throw new CliError(
        exitCodes.notReachable,
        'NO_QUORUM',
        'there is no leader, so it is not known which members are down and whether this change would stop certificates; ' +
          `taactl status says who does not answer${isForced === undefined ? '' : '; --force gives the order anyway'}`,
      );
    await delay(POLL_INTERVAL_MS);
  }
}

/** Null if the leader did not answer: only the leader knows who is down. */
function activeMembers(answers: readonly StatusAnswer[]): readonly string[] | null {
  const view = bestView(answers);
  if (view === undefined || !isLeader(view)) return null;
  return view.nodes.flatMap(({ node, recentlyActive }) =>
    recentlyActive || node === view.node ? [node] : [],
  );
}

/**
 * Refuses at once what the leader would refuse only after a timeout, with LEADERSHIP_NOT_TAKEN.
 * @throws CliError
 */
export function requireTransferPossible(answers: readonly StatusAnswer[], successor: string | null): void {
  const view = bestView(answers);
  if (view === undefined) return;
  const unseen = explainMissingLeader(view, answers);
  if (unseen !== null) throw new CliError(exitCodes.notReachable, 'NOT_LEADER', unseen);
  if (view.leader === '') {
    const detail = 'there is no leader to transfer from; taactl status says who is down';
    throw new CliError(exitCodes.notReachable, 'NO_QUORUM', detail);
  }
  if (successor === null || !isLeader(view)) return;
  const voters = view.nodes
    .filter(
      ({ node, standing: role, recentlyActive }) => role === 'voter' && recentlyActive && node !== view.node,
    )
    .map(({ node }) => node);
  if (successor === view.node) throw usageError(`${successor} leads already; name another voter, or none`);
  if (!voters.includes(successor)) {
    const others = voters.length === 0 ? 'nobody could' : `those that could are ${voters.join(', ')}`;
    throw usageError(`${successor} is not a running voter, so it cannot lead; ${others}`);
  }
}
