/** Holds an example of each kind of Raft message between nodes, with small and with large numbers. The golden file holds the same messages. */

import { clusterTag, type Sender } from '#raft/codec.js';
import type { Message } from '#raft/core/messages.js';
import { encodeMembership } from '#raft/membership.js';
import { logIndex, nodeId, term, type Entry } from '#raft/types.js';

export const tag = clusterTag('alpha');
const n1 = nodeId('tokyo-1');
export const incarnation = Uint8Array.from({ length: 16 }, (_, at) => 0xf0 + at);
export const sender: Sender = { tag, id: n1, incarnation };
const big = Number.MAX_SAFE_INTEGER;

const membership = encodeMembership({
  voters: [{ id: n1, site: 'tokyo', incarnation: null, kind: 'full', priority: 0 }],
  outgoing: null,
  learners: [],
  retired: [],
});
const entries: readonly Entry[] = [
  { index: logIndex(8), term: term(3), kind: 'command', time: 5n, payload: Uint8Array.of(1, 2, 3) },
  { index: logIndex(9), term: term(3), kind: 'config', time: 5n, payload: membership },
  { index: logIndex(10), term: term(4), kind: 'noop', time: 2n ** 62n, payload: new Uint8Array(300).fill(7) },
];

export const messages: readonly Message[] = [
  { kind: 'preVote', term: term(2), lastIndex: logIndex(127), lastTerm: term(1) },
  { kind: 'preVoteReply', term: term(2), granted: true },
  { kind: 'vote', term: term(big), lastIndex: logIndex(big), lastTerm: term(128), transfer: true },
  { kind: 'vote', term: term(2), lastIndex: logIndex(0), lastTerm: term(0), transfer: false },
  { kind: 'voteReply', term: term(2), granted: false },
  {
    kind: 'append',
    term: term(4),
    prevIndex: logIndex(7),
    prevTerm: term(2),
    commit: logIndex(6),
    entries,
  },
  {
    kind: 'append',
    term: term(4),
    prevIndex: logIndex(0),
    prevTerm: term(0),
    commit: logIndex(0),
    entries: [],
  },
  { kind: 'appendOk', term: term(4), match: logIndex(2 ** 40) },
  {
    kind: 'appendReject',
    term: term(4),
    rejected: logIndex(9),
    hintIndex: logIndex(5),
    hintTerm: term(3),
  },
  { kind: 'heartbeat', term: term(4), commit: logIndex(16384), floor: logIndex(12), round: 300 },
  {
    kind: 'heartbeatReply',
    term: term(4),
    matched: logIndex(3),
    synced: logIndex(2),
    round: 129,
    durable: logIndex(2),
    ready: true,
    mayLead: false,
  },
  { kind: 'snapshotNeeded', term: term(4), firstIndex: logIndex(7) },
  { kind: 'readRequest', term: term(4), request: 2 ** 51 + 1 },
  { kind: 'readReply', term: term(4), request: 3, index: logIndex(200) },
  { kind: 'readReply', term: term(4), request: 3, index: null },
  { kind: 'commitNotice', term: term(4), commit: logIndex(3) },
  { kind: 'timeoutNow', term: term(4) },
  { kind: 'tailLost', term: term(4), lastIndex: logIndex(300), lastTerm: term(3) },
  { kind: 'forward', term: term(4), request: 2 ** 51 + 1, payloads: [Uint8Array.of(1), new Uint8Array(0)] },
  { kind: 'forwardReply', term: term(4), request: 9, status: 'accepted', index: logIndex(77), leader: null },
  { kind: 'forwardReply', term: term(4), request: 9, status: 'notLeader', index: logIndex(0), leader: n1 },
  { kind: 'forwardReply', term: term(4), request: 9, status: 'overloaded', index: logIndex(0), leader: null },
];
