/**
 * Tells the operator when this node still lacks old records, or when only one member has all records. This file also builds the error for a
 * caller who asks for a missing record.
 */

import type { FillProgress } from '../../core/catch-up/ledger-fill.js';
import { knownMembers } from '../../core/membership/reconciler.js';
import type { NodeCore } from '../../core/node.js';
import type { HistoryState } from '#raft/driver-api.js';
import { formatRoughly } from '#base/time/duration-text.js';
import type { Member } from '#evidence/members/membership.js';
import { BRING_HISTORY, NO_SOURCE, STILL_FETCHING, WITHOUT_HISTORY } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';

type Node = Pick<NodeCore, 'raft' | 'catchUp' | 'stateMachine' | 'impairments'>;

/** Before it has caught up, even a node with an empty ledger misses no old record. */
const UNDEPENDABLE = [
  'CATCHING_UP',
  'NO_QUORUM',
  'NOT_A_MEMBER',
  'LEDGER_DIVERGED',
  'LOG_SUSPECT',
  'SHUTTING_DOWN',
];

/** Null if this node does not know. Only a leader hears it from the other members. */
export function historyOfMember(node: Node, member: string): HistoryState | null {
  const { id, peers } = node.raft.status();
  if (member !== id) return peers.find((peer) => peer.id === member)?.history ?? null;
  if (!node.catchUp.ledgerComplete) return 'fetching';
  return node.impairments().some((reason) => UNDEPENDABLE.includes(reason)) ? null : 'complete';
}

/** Null unless this node leads, and a member lacks old records. */
function unevenCopies(node: Node): Record<HistoryState, readonly Member[]> | null {
  if (node.raft.status().role !== 'leader') return null;
  const having = (state: HistoryState): readonly Member[] =>
    knownMembers(node.stateMachine.membership()).filter(({ id }) => historyOfMember(node, id) === state);
  const fetching = having('fetching');
  return fetching.length === 0 ? null : { fetching, complete: having('complete') };
}

/** The leader's warning while the loss of one more disk would lose old records. */
export function lastCopyWarnings(node: Node): readonly string[] {
  const copies = unevenCopies(node);
  if (copies === null || copies.complete.length > 1) return [];
  const only = copies.complete[0]?.id;
  const lacking = `old records are missing at ${copies.fetching.map(({ id }) => id).join(' and ')}`;
  return [
    only === undefined
      ? `LAST_COMPLETE_COPY: ${lacking}, and no running member has them all, so ${WITHOUT_HISTORY}; ${BRING_HISTORY}`
      : `LAST_COMPLETE_COPY: ${lacking}, and only ${only} has them all; keep ${only} running and keep its backups until the others have fetched the records`,
  ];
}

/** The site that alone has the old records which other members lack; null if there is none, or this node does not lead. */
export function lastCopySite(node: Node): string | null {
  const [site = null, second] = new Set(unevenCopies(node)?.complete.map((member) => member.site));
  return second === undefined ? site : null;
}

/** Why an ordered member does not come into force, if the cause is that nobody can give it the old records. */
export function awaitedHistory(node: Node): string | null {
  const copies = unevenCopies(node);
  const { progress } = node.catchUp;
  if (copies === null || copies.complete.length > 0 || progress?.hasSource !== false) return null;
  const { members } = node.stateMachine.membership().current;
  const joining = copies.fetching.find(({ id }) => members.every((member) => member.id !== id));
  // A second member votes without its history.
  return joining === undefined || members.length < 2
    ? null
    : `${joining.id} lacks old records that no running member has. If this lasts, stop ${joining.id}, empty its data directory, and restore a backup there that covers the gap in taactl status`;
}

function progressText({ fetched, wanted, gapEnd, hasSource, timeLeft }: FillProgress): string {
  const arrived = `${fetched} of ${wanted} old records have arrived`;
  if (!hasSource) return `${arrived}, and no running member gives the rest of the first ${gapEnd} records`;
  return `${arrived}, and ${timeLeft === null ? 'the time left is not known yet' : `about ${formatRoughly(timeLeft)} are left`}`;
}

export function fetchingNotes({ catchUp: { progress } }: Pick<Node, 'catchUp'>): readonly string[] {
  if (progress === null) return [];
  return [
    `FETCHING_HISTORY: ${progressText(progress)}; checks of tokens, reports and new backups need a node that has them all`,
  ];
}

/** The answer to a question about a record that this node lacks. */
export function stillFetching({ catchUp: { progress } }: Pick<Node, 'catchUp'>): RpcError {
  if (progress?.hasSource === false)
    return new RpcError('CATCHING_UP', `${NO_SOURCE}; the operator must ${BRING_HISTORY}`, {
      missingHistory: { kind: 'noSource' },
    });
  const detail = progress === null ? STILL_FETCHING : `${STILL_FETCHING}: ${progressText(progress)}`;
  return new RpcError('CATCHING_UP', detail, { missingHistory: { kind: 'fetching' } });
}

/** Why the index must not answer; null if it may. A node that is only joining would find nothing, which looks like an answer. */
export function indexRefusal(node: Node): RpcError | null {
  const { progress } = node.catchUp;
  if (progress !== null && progress.fetched < progress.wanted) return stillFetching(node);
  return node.impairments().includes('NOT_A_MEMBER')
    ? new RpcError('CATCHING_UP', 'this node is still joining the cluster')
    : null;
}
