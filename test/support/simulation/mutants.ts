/**
 * Lists known bugs, mostly from other consensus systems, to be planted in copies of the compiled program. Each bug replaces one expression,
 * so the product needs no switch for it. The simulator must catch each bug in `mutants`, and docs/internals/testing.md says how soon.
 *
 * The letter of a bug's id gives its area: E elections, L log and durability, M membership, R reads, C clients, and O this project's own
 * design. K marks the control runs.
 */
import type { Alteration } from '../cluster/builds/altered-build.js';

export interface Mutant {
  readonly id: string;
  readonly bug: string;
  readonly alterations: readonly Alteration[];
  /** Which worlds have to catch it: those of consensus alone (test/support/raft), of whole nodes, or those that restore a backup. */
  readonly world: 'consensus' | 'nodes' | 'recoveries';
}

const core = (file: string, find: string, replace: string): Alteration => ({
  file: `src/raft/core/${file}.js`,
  find,
  replace,
});

const consensus = (id: string, bug: string, ...alterations: readonly Alteration[]): Mutant => ({
  id,
  bug,
  alterations,
  world: 'consensus',
});

const nodes = (id: string, bug: string, ...alterations: readonly Alteration[]): Mutant => ({
  id,
  bug,
  alterations,
  world: 'nodes',
});

/** What a copy of the simulator consists of: folders and files below dist/. */
export const simulatorParts = [
  'src',
  'test/support/command-line.js',
  'test/support/audit',
  'test/support/raft',
  'test/support/simulation',
  'test/support/cluster',
] as const;

/** Copies in which nothing is altered: no world may find anything in them. */
export const controls: readonly Mutant[] = [
  consensus('K1', 'none: the program as it is'),
  nodes('K2', 'none: the program as it is'),
];

export const mutants: readonly Mutant[] = [
  // --- elections
  consensus(
    'E1',
    'a vote is told before it is durable',
    core('election', 'granted ? state.termSeq : 0', '0'),
  ),
  consensus(
    'E2',
    'vote requests leave before the candidate’s own vote is durable',
    core('election', 'send(state, peer, request, voted);', 'send(state, peer, request);'),
  ),
  consensus(
    'E2b',
    'a candidate counts its own vote before it is durable',
    core('election', 'state.durability.persisted < state.termSeq', 'false'),
    core(
      'election',
      '    const voted = persistHardState(state);',
      '    const voted = persistHardState(state); state.votes.set(state.config.id, true);',
    ),
    core('election', 'send(state, peer, request, voted);', 'send(state, peer, request);'),
  ),
  consensus(
    'E3',
    'stepping down within a term clears the vote',
    core(
      'state',
      '    state.leading = null;\n    clearVotes(state);',
      '    state.leading = null;\n    state.vote = null;\n    clearVotes(state);',
    ),
  ),
  consensus(
    'E4',
    'vote replies of an older term count',
    core(
      'step',
      '    if (message.term === state.term)\n        return !isConflictingLeader(',
      "    if (message.term === state.term || message.kind === 'voteReply')\n        return !isConflictingLeader(",
    ),
  ),
  consensus(
    'E5',
    'nobody sticks to the leader that is heard',
    core(
      'election',
      'return state.leader !== null && !suspected && state.now - contactAt < loyalty(state);',
      'return false;',
    ),
  ),
  consensus(
    'E8',
    'a node left behind does not learn the newer term from a refused pre-vote',
    core(
      'step',
      '            if (!message.granted && message.term > state.term)\n                adoptTerm(state, message.term);\n',
      '',
    ),
  ),
  consensus(
    'E12',
    'a leader that hears no quorum leads on',
    core(
      'leader',
      'if (silence < electionMin + electionMax || state.now < leading.quorumGraceUntil)',
      'if (true)',
    ),
  ),
  consensus(
    'E17',
    'a candidate whose log lacks entries is voted for (thesis 3.6.1)',
    core('election', 'const granted = free && isCandidateUpToDate(state, request);', 'const granted = free;'),
    core('election', 'isUpToDate && !sticksToLeader', '!sticksToLeader'),
  ),
  consensus(
    'E18',
    'half of the voters is a majority',
    core('quorum', 'Math.floor(voters / 2) + 1', 'Math.max(1, Math.floor(voters / 2))'),
  ),
  // --- log, durability, storage
  consensus(
    'L1',
    'entries of earlier terms are committed by counting',
    core('commit', 'reached <= commit || reached < leading.termStart', 'reached <= commit'),
  ),
  consensus(
    'L2',
    'an append cuts the log although its entries match',
    core('follower', 'const known = countMatching(state, entries);', 'const known = 0;'),
  ),
  consensus(
    'L3',
    'commit follows the last entry of the log instead of the last one known to match',
    core('follower', 'Math.min(commit, state.following.matched)', 'Math.min(commit, state.log.lastIndex)'),
  ),
  consensus(
    'L4',
    'an acknowledgement names what was received, not what is durable',
    core('follower', 'Math.min(following.matched, durability.durable)', 'following.matched'),
  ),
  consensus(
    'L5',
    'the late completion of an overwritten write counts for its replacement',
    core('durability', 'one.claim = end;', ';'),
  ),
  consensus('L6', 'term and vote are not in the batch of the entries that need them', {
    file: 'src/raft/gather.js',
    find: '...(this.#hardState === undefined ? {} : { hardState: this.#hardState })',
    replace:
      '...(this.#hardState === undefined || this.#entries.length > 0 ? {} : { hardState: this.#hardState })',
  }),
  consensus(
    'L8',
    'acknowledgements of an earlier leadership count',
    core(
      'step',
      '    if (message.term === state.term)\n        return !isConflictingLeader(',
      "    if (message.term === state.term || message.kind === 'appendOk')\n        return !isConflictingLeader(",
    ),
  ),
  consensus('L10', 'what asserts a durable fact leaves before the write that it waits for', {
    file: 'src/raft/outbox.js',
    find: 'const leaves = one.after <= this.#persisted;',
    replace: 'const leaves = true;',
  }),
  consensus(
    'L16',
    'a leader counts its own entries before they are durable',
    core('commit', 'id === config.id ? durability.durable :', 'id === config.id ? state.log.lastIndex :'),
  ),
  consensus(
    'L17',
    'a leader whose disk has stalled leads on',
    core(
      'state',
      'state.now - since >= state.config.electionMax',
      'state.now - since >= 1e6 * state.config.electionMax',
    ),
  ),
  consensus(
    'L21',
    'a window whose messages were all lost is never probed',
    core('leader', 'else if (!peer.regressed && !peer.acknowledged &&', 'else if (false &&'),
  ),
  consensus(
    'L23',
    'entries that are not durable here are applied',
    core(
      'commit',
      'const target = Math.min(state.commit, state.durability.durable);',
      'const target = state.commit;',
    ),
  ),
  nodes('L9', 'a failed write of the log is taken for a successful one', {
    file: 'src/raft/driver.js',
    find: "this.#fail(new StorageFailure('write and sync the log', error));\n                return;",
    replace: '',
  }),
  nodes('L15', 'the stored applied index is not that of the stored state', {
    file: 'src/node/core/replica.js',
    find: 'this.#ledger.snapshot(this.#appliedIndex, this.#appliedTime',
    replace: 'this.#ledger.snapshot(this.#appliedIndex - 1, this.#appliedTime',
  }),
  // --- snapshots, membership, reads, clients
  nodes(
    'M5',
    'nobody is told that only a snapshot can help',
    core(
      'replication',
      "send(state, peer.id, { kind: 'snapshotNeeded', term: state.term, firstIndex: state.log.firstIndex });",
      '',
    ),
  ),
  nodes('M3', 'the log does not begin anew behind a snapshot that it does not reach', {
    file: 'src/raft/restart.js',
    find: 'return index > log.lastIndex || log.termRuns.findLast((run) => run.firstIndex <= index)?.term !== term;',
    replace: 'return false;',
  }),
  nodes('M12', 'a log is trimmed though no majority of ledgers holds what goes', {
    file: 'src/raft/core/compaction.js',
    find: 'Math.min(this.synced, this.floor, limit)',
    replace: 'limit',
  }),
  nodes('L11', 'a log that lost its end counts as whole before it is', {
    file: 'src/node/core/catch-up/log-repair.js',
    find: 'this.#last >= this.#deps.until',
    replace: 'true',
  }),
  consensus(
    'M1',
    'the membership is changed before an entry of the own term is committed',
    core('membership/reconfigure', 'if (commit < leading.termStart)', 'if (false)'),
  ),
  consensus(
    'M1b',
    'a change of membership begins while another is under way',
    core(
      'membership/reconfigure',
      'memberships.index > commit || memberships.members.joint || state.change !== null',
      'false',
    ),
  ),
  consensus(
    'M6',
    'a membership whose entry was cut stays in effect',
    core('membership/membership-log', 'if (this.index < index)', 'if (true)'),
  ),
  consensus(
    'M7',
    'a joint membership is never left',
    core('membership/reconfigure', '    if (joint) {\n', '    if (false) {\n'),
  ),
  consensus(
    'M11',
    'a joint membership asks only the new majority',
    core('membership/members', 'outgoing === null ? [idsOf(voters)]', 'true ? [idsOf(voters)]'),
  ),
  consensus(
    'R1',
    'a new leader answers reads before it has committed in its term',
    core('reads/rounds', 'state.commit >= leading.termStart', 'true'),
  ),
  consensus(
    'R2',
    'the late answer to an earlier round confirms a later read',
    core(
      'progress',
      '            this.round = round;',
      '            this.round = round;\n        this.round = this.#matchAtRound.at(-1)?.round ?? round;',
    ),
  ),
  consensus(
    'R3',
    'a leader answers reads before a quorum has confirmed it',
    core('reads/rounds', 'peer === undefined || peer.regressed ? 0 : peer.round', 'leading.round'),
  ),
  consensus(
    'R6',
    'the answer to a proposal that the leader refused is dropped',
    core(
      'proposals',
      "        case 'notLeader':\n            state.out.push(",
      "        case 'notLeader':\n            void (",
    ),
  ),
  consensus(
    'C1',
    'a forwarded batch that the network repeats is appended again',
    core('requests', 'if (seen.has(id))', 'if (false)'),
  ),
  consensus(
    'C3',
    'a proposal that timed out is told as certainly not committed',
    core(
      'requests',
      "out.push({ kind: 'answer', request, result: { status: 'unknown' } });",
      "out.push({ kind: 'answer', request, result: { status: 'notLeader', leader: null } });",
    ),
  ),
  consensus(
    'C3b',
    'a batch whose front was committed is told as certainly not committed',
    core('requests', 'first === one.term || ', ''),
  ),
  consensus(
    'C4',
    'the uncommitted log grows without bound',
    core('proposals', 'waiting === 0 || waiting + bytes <= state.config.maxUncommittedBytes', 'true'),
  ),
  // --- our own
  nodes('O1', 'a checkpoint is cosigned before the witness is durable', {
    file: 'src/audit/cosigner.js',
    find: 'if (head.size === this.#witness?.size)',
    replace: 'if (true)',
  }),
  nodes('O2', 'the state machine depends on what only this process knows', {
    file: 'src/node/core/replica.js',
    find: 'const given = toApplicableEntry(entry);',
    replace: 'const given = toApplicableEntry({ ...entry, time: entry.time + (this.#mono() % 7n) });',
  }),
  nodes('O3', 'a sample that contradicts what a clock knows has no consequence', {
    file: 'src/clock/core/sources/reference-samples.js',
    find: 'this.#onContradiction(answer, verdict.detail);',
    replace: 'return;',
  }),
  nodes('O4', 'what a clock knew outlives its epoch', {
    file: 'src/clock/core/timekeeper.js',
    find: 'this.#tracker = new Tracker(this.#profile, this.#driftPpb);',
    replace: '',
  }),
  nodes('O5', 'a node takes a leader without time for one that has time', {
    file: 'src/node/core/cluster-time/cluster-time.js',
    find: 'return gossip.stamps;',
    replace: 'return true;',
  }),
];

/** A bug that the simulator meets too rarely, so that a scripted story has to catch it. */
export interface StoryMutant extends Pick<Mutant, 'bug' | 'alterations'> {
  /** Below test/support/raft/scripts. */
  readonly story: string;
}

export const storyMutants: readonly StoryMutant[] = [
  {
    bug: 'a read in a joint configuration asks only the new majority',
    story: 'reads/a-read-in-a-joint-configuration-needs-both-majorities',
    alterations: [
      core(
        'reads/rounds',
        'quorumValue(memberships.members.sets,',
        'quorumValue(memberships.members.sets.slice(0, 1),',
      ),
    ],
  },
  {
    bug: 'a transfer of leadership skips the up-to-date check',
    story: 'transfer/a-late-transfer-elects-nobody-who-lacks-entries',
    alterations: [
      core(
        'election',
        'free && isCandidateUpToDate(state, request);',
        'free && (request.transfer || isCandidateUpToDate(state, request));',
      ),
    ],
  },
  {
    bug: 'a restarted leader refuses a forwarded batch that it had accepted',
    story: 'replication/a-restarted-leader-does-not-refuse-what-it-had-accepted',
    alterations: [core('requests', 'this.#forgottenTerm = term;', 'this.#forgottenTerm = 0;')],
  },
  {
    bug: 'a founder whose disk was emptied counts as its old incarnation',
    story: 'membership/a-wiped-founder-does-not-count-itself',
    alterations: [core('membership/members', 'isOtherIncarnation(voter) ?', 'false ?')],
  },
  {
    bug: 'a founder whose disk was emptied never campaigns, although nobody else can win',
    story: 'membership/a-wiped-founder-may-be-needed-to-pass-on-the-first-entries',
    alterations: [
      core('election', 'memberships.votes &&', "memberships.members.participation !== 'outside' &&"),
    ],
  },
  {
    bug: 'the log is trimmed up to the last entry on disk',
    story: 'replication/a-trim-waits-for-a-later-entry-on-disk',
    alterations: [core('compaction', 'durability.durable - 1', 'log.lastIndex - 1')],
  },
];
