/**
 * Lists the known bugs of consensus systems that ./mutants.ts does not plant, each with the design or test that prevents it. Ids name the
 * pitfall as in mutants.ts: E elections, L log and durability, M membership, R reads, C clients; T the simulators themselves.
 */
export interface Pitfall {
  readonly id: string;
  readonly bug: string;
  /** Stories in test/support/raft/scripts. */
  readonly scripts?: readonly string[];
  /** A file below a tier of test/ with a part of the test's title, or a file that is about nothing else. */
  readonly tests?: readonly (readonly [file: string, title?: string])[];
  /** Invariants, properties and faults of the simulators. */
  readonly simulated?: readonly string[];
}

export const pitfalls: readonly Pitfall[] = [
  {
    id: 'E6',
    bug: 'a removed or returning server replaces a leader that is still heard',
    scripts: [
      'a-node-that-hears-the-leader-does-not-help-to-replace-it',
      'a-vote-request-of-a-newer-term-is-ignored-while-the-leader-is-heard',
    ],
  },
  {
    id: 'E7',
    bug: 'two pre-candidates wait for each other',
    scripts: ['two-pre-candidates-do-not-wait-for-each-other'],
  },
  {
    id: 'E9',
    bug: 'a node that returns in a lower term cannot help to elect',
    scripts: ['a-node-that-returns-in-a-lower-term-helps-to-elect'],
  },
  {
    id: 'E10',
    bug: 'granting a pre-vote changes the grantor',
    scripts: ['a-node-that-hears-the-leader-does-not-help-to-replace-it'],
    tests: [['raft/core', 'whoever grants a pre-vote']],
    simulated: ['Stickiness'],
  },
  {
    id: 'E11',
    bug: 'late replies to pre-votes have an effect',
    scripts: ['stale-pre-vote-replies-change-nothing'],
  },
  {
    id: 'E13',
    bug: 'quorum loss, chained and constrained graphs; the constrained one is a limit (src/raft/README.md)',
    tests: [['raft/link-graphs', 'quorum loss']],
  },
  {
    id: 'E14',
    bug: 'a node does not know yet that it is a voter, or does not know the candidate',
    scripts: [
      'a-promoted-learner-votes-before-it-knows-that-it-may',
      'a-voter-votes-for-one-it-does-not-know',
    ],
  },
  {
    id: 'E15',
    bug: 'writes and reads during a leadership transfer',
    scripts: ['leadership-transfer', 'leadership-transfer-to-a-silent-node-is-given-up'],
    simulated: ['transfer', 'ReadIndex'],
  },
  {
    id: 'E16',
    bug: 'a stall of the own process is mistaken for silence of the others',
    scripts: ['after-a-stall-of-the-process-silence-proves-nothing'],
    tests: [['raft/driver', 'slept']],
  },
  {
    id: 'L7',
    bug: 'entries are read from disk for a peer, and sent after a change of leader has replaced them',
    scripts: ['a-read-that-a-change-of-leader-overtook-is-not-sent'],
    simulated: ['LogMatching'],
  },
  {
    id: 'L12',
    bug: 'a lost tail is not noticed, or its node helps to elect a leader that lacks it',
    scripts: ['a-lost-tail-is-noticed', 'a-lost-tail-elects-nobody-who-lacks-it'],
  },
  {
    id: 'L13',
    bug: 'an emptied disk comes back',
    scripts: ['a-stale-incarnation-has-no-effect'],
    simulated: ['WipedIsRefused'],
  },
  {
    id: 'L14',
    bug: 'a removed name comes back',
    tests: [['raft/membership', 'who was removed']],
  },
  {
    id: 'L18',
    bug: 'heartbeats wait behind appends',
    tests: [
      ['raft/driver', '64 MiB on the way'],
      ['raft/driver', 'never share a lane'],
      ['raft/driver', 'applied in pieces'],
      ['rpc/peers/peers', 'a backlog of 64 MiB'],
    ],
  },
  {
    id: 'L19',
    bug: 'every append costs a write of its own',
    tests: [
      ['raft/driver', 'one write'],
      ['raft/driver', 'one further write'],
    ],
  },
  {
    id: 'L20',
    bug: 'a long divergent tail is probed entry by entry',
    scripts: ['a-divergent-tail-is-found-in-one-round-trip-a-term'],
    tests: [['raft/core', '10,000 divergent entries']],
  },
  { id: 'L22', bug: 'the disk is full', tests: [['cluster/faults/full-disk']], simulated: ['diskFull'] },
  {
    id: 'M2',
    bug: 'installing a snapshot keeps, or drops, the wrong part of the log or the wrong members',
    tests: [['raft/restart'], ['node/core/catch-up/catch-up']],
    simulated: ['InstallOnlyForward', 'LogMatching', 'EqualAtTheEnd'],
  },
  {
    id: 'M4',
    bug: 'a snapshot’s members belong to another entry than its state, of which they are a part',
    simulated: ['SnapshotIsCommitted', 'OneState'],
  },
  {
    id: 'M8',
    bug: 'a leader removes itself',
    scripts: ['a-leader-removes-itself', 'a-removed-leader-may-be-needed-once-more'],
  },
  {
    id: 'M9',
    bug: 'a new voter without a log, or a dead one that a change needs, blocks commits',
    scripts: [
      'a-new-voter-must-have-caught-up',
      'a-learner-that-stays-behind-is-reported',
      'a-new-leader-changes-nothing-before-it-knows-who-is-there',
    ],
    tests: [['raft/dead-minority']],
  },
  {
    id: 'M10',
    bug: 'addresses are only in the log',
    tests: [['rpc/peers/peers', 'configured address takes precedence']],
  },
  { id: 'R4', bug: 'leases depend on clocks that drift: leases for reads are not offered' },
  {
    id: 'R5',
    bug: 'after a crash a single voter reads without what it had acknowledged',
    tests: [['raft/driver', 'a single voter acknowledges']],
  },
  {
    id: 'C2',
    bug: 'sessions expire by anything other than cluster time',
    tests: [['state-machine/replication']],
    simulated: ['OneState'],
  },
  {
    id: 'T1',
    bug: 'hidden sources of randomness',
    tests: [['simulation/one-world', 'one seed is one world']],
  },
  {
    id: 'T2',
    bug: 'faults beyond what a cluster can survive: quorums.ts and test/support/raft/reconfigurer.ts say what it can',
    tests: [['simulation/beyond']],
    simulated: ['bears'],
  },
  {
    id: 'T3',
    bug: 'only safety is checked, not liveness: every world heals in the end',
    simulated: ['LeaderAfterHealing', 'EqualAtTheEnd', 'ServiceAfterHealing'],
  },
  {
    id: 'T4',
    bug: 'the checks raise false alarms, or never fire',
    tests: [['simulation/invariants'], ['raft/conduct']],
  },
];
