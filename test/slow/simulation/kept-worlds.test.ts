/** Regression tests: replays the simulations that once exposed a bug. None may violate an invariant. */
import test from 'ava';
import { OLDEST_VERSION } from '#state-machine/state.js';
import type { WorldDescription } from '../../support/simulation/description.js';
import {
  describe,
  describePlain,
  describeSeed,
  describeUsual,
  PATIENT_CRASH,
} from '../../support/simulation/description.js';
import { runWorld } from '../../support/simulation/world.js';

/** As it was when it was kept: clusters were born at the oldest version, appends made one record each, and no crash waited for its moment. */
function keptWorld(seed: number): WorldDescription {
  const world = describe(seed);
  const faults = world.faults.filter(({ number }) => number !== PATIENT_CRASH);
  return { ...world, born: OLDEST_VERSION, approvals: false, recordsAtOnce: 1, faults };
}
const runSeed = (seed: number) => runWorld(keptWorld(seed));

/** Seeds that once failed stay here, each with what it had found; these in worlds whose members never change. */
const keptSeeds: readonly number[] = [
  // PromiseHolds: an operator’s release counted as the end of a fault that no sample had shown to the clock yet.
  408, 438, 518,
  // ServiceAfterHealing: an audit that was voided was measured anew only an interval later.
  104, 276, 872, 1619,
  // HonestInterval: one request was measured by two nodes, and the TSA’s clock was set in between.
  1009,
];

/** As above, of worlds in which members change, logs are trimmed and disks are lost. */
const keptChanges: readonly number[] = [
  // SuspectIsSilent: a suspect node took part in checkpoints for a moment after its start.
  220, 224,
  // JointIsLeft, EqualAtTheEnd: the leader trimmed its log faster than whoever fetched a snapshot, asking a dead peer in between.
  394, 1012,
  // InstallOnlyForward: what came as entries after all was taken back by the snapshot that had been asked for before.
  2894,
  // OnlyOrdered: consensus ended what a withdrawn order had begun.
  960,
  // LeaderAfterHealing: the only one who could lead was stopping, and waited for consensus longer than it had said.
  20_556,
  // NoRetryAfterFailure: a node that was stopping wrote its ledger after a write of the log had failed.
  200_339,
  // OrdersComeIntoForce: a node was lost while an order was about to leave two members, of whom none can be replaced.
  200_302,
];

for (const seed of keptSeeds) {
  test(`the kept seed ${seed} breaks no invariant`, (t) => {
    t.is(runWorld(describePlain(seed)).violation, null);
  });
}

for (const seed of keptChanges) {
  test(`the kept seed ${seed} breaks no invariant while members change`, (t) => {
    t.is(runWorld({ ...keptWorld(seed), confirmBy: 'reference' }).violation, null);
  });
}

test('a repaired log keeps nothing that was never committed: the end of a leader whom nobody heard (seed 1339)', (t) => {
  // LogMatching: committed entries were appended to it, and would have been applied behind it.
  t.is(runSeed(1339).violation, null);
});

test('a paused process goes on when the world heals, also with its timers (seed 200369)', (t) => {
  // StableLeader: the leader answered, but sent no heartbeat before its pause would have ended.
  t.is(runSeed(200_369).violation, null);
});

test('a host that slept while it asked its peers is not at odds with them afterwards (seed 2022158)', (t) => {
  // ServiceAfterHealing: what came of that round was what all later ones were compared with.
  t.is(runSeed(2_022_158).violation, null);
});

test('one of four clocks ran off while it was replaced, and only one other can prove it: nobody waits for an operator (seed 36011066)', (t) => {
  // OrdersComeIntoForce: all four clocks were in a dispute, so no checkpoint attested the change.
  t.is(runSeed(36_011_066).violation, null);
});

test('the power fails everywhere right after a node was taken in, whose vote is needed (seed 3004585)', (t) => {
  // LeaderAfterHealing: nobody remembered that its order was committed, so nobody let it vote.
  t.is(runSeed(3_004_585).violation, null);
});

test('no node is lost while another one, behind a trimmed log, has not got its ledger back (seed 1000722)', (t) => {
  // A log is trimmed once a checkpoint proves a snapshot of what it said, and nobody hurries for that.
  const world: WorldDescription = {
    ...describePlain(1_000_722),
    faultMs: 4005,
    trims: true,
    confirmBy: 'peers',
    faults: [
      { at: 3202, on: 'leader', ms: 702, kind: 'crash' },
      { at: 3484, on: 'leader', ms: 717, kind: 'diskFull' },
      { at: 3754, on: 0, ms: 0, kind: 'ledgerRot' },
      { at: 3755, on: 0, ms: 73, kind: 'crash' },
      { at: 3906, on: 2, ms: 273, kind: 'diskRot', where: 0.87 },
    ],
  };
  const { violation, faults, events } = runWorld(world);
  t.is(violation, null);
  t.is(faults['ledgerRot'], 1);
  t.is(events['snapshot'], 1, 'what it lacked was no longer in the logs');
  t.is(faults['diskRot'], undefined, 'the cluster could not bear it');
});

test('the last one with a ledger can commit nothing alone, and still proves its snapshot (seed 5031204)', (t) => {
  // ServiceAfterHealing: the newest checkpoint covered leaves that were only in the log.
  t.is(runSeed(5_031_204).violation, null);
});

test('a proven snapshot is not given up for later ones that nobody can prove (seeds 7004819, 7086663)', (t) => {
  // ServiceAfterHealing: two of five went on recording digests until the snapshot that the next two needed was gone.
  for (const seed of [7_004_819, 7_086_663]) t.is(runSeed(seed).violation, null);
});

test('a host that sleeps while an answer is on its way does not take it for the time after', (t) => {
  const calm = {
    ...describePlain(1),
    nodes: 3,
    faultMs: 2200,
    tsas: 1,
    writers: 0,
    loss: 0,
    duplication: 0,
    maxDelayMs: 2,
  };
  for (const at of [1644, 1656]) {
    const world: WorldDescription = {
      ...calm,
      ratePpb: 10_000,
      clockColdMs: 60_000,
      faults: [
        { at: 1000, on: 0, ms: 1100, kind: 'pathAsymmetry', there: 0, back: 20 },
        { at, on: 0, ms: 500, kind: 'suspend' },
      ],
    };
    t.is(runWorld(world).violation, null);
  }
});

test('a disk that is emptied while its log is being repaired is refused like any other (seed 5014362)', (t) => {
  const world: WorldDescription = {
    ...describePlain(5014362),
    nodes: 3,
    faultMs: 3345,
    writers: 0,
    tsas: 0,
    loss: 0,
    duplication: 0,
    spares: 3,
    faults: [
      { at: 2638, on: 'leader', ms: 304, kind: 'isolation' },
      { at: 2666, on: 1, ms: 0, kind: 'diskRot', where: 0.26, repaired: true },
      { at: 2667, on: 1, ms: 268, kind: 'crash' },
      { at: 3204, on: 1, ms: 340, kind: 'wipe' },
    ],
  };
  const { violation, faults } = runWorld(world);
  t.is(violation, null);
  t.is(faults['wipe'], 1);
});

test('what is due at the very instant of waking comes after it (seed 5042340)', (t) => {
  // PromiseHolds: the clock was read before it could know that the host had slept.
  t.is(runWorld(describeUsual(5_042_340)).violation, null);
});

test('a log is repaired with what its peers have applied, not with what is on its way to their disks (seed 7025491)', (t) => {
  // LogMatching: a peer had just learned what is committed, and read the entry of a deposed leader in its place.
  t.is(runSeed(7_025_491).violation, null);
});

test('an order that a node still tries to have committed is waited for (seed 7014329)', (t) => {
  // OrdersComeIntoForce: the administrator had asked elsewhere meanwhile, and it was accepted just before the world ended.
  t.is(runSeed(7_014_329).violation, null);
});

test('a clock that dies before its first sample does not come back in the same epoch (seed 7071937)', (t) => {
  // OrdersComeIntoForce: its peers took the new process for an oscillator that had jumped, and stopped for a dispute.
  t.is(runSeed(7_071_937).violation, null);
});

for (const seed of [7_012_533, 7_042_177, 7_045_773]) {
  test(`a disk that stalls is well when the world heals, also with what it was writing (seed ${seed})`, (t) => {
    // StableLeader: the leader waited for a write that had begun before, and rightly stepped down.
    t.is(runSeed(seed).violation, null);
  });
}

test('an order that nobody answered for a second is not forgotten when the world heals (seed 7089185)', (t) => {
  // StableLeader: a node still had it, and it took out the leader when all seemed settled.
  t.is(runSeed(7_089_185).violation, null);
});

test('a node that has repaired its log may know of a newer term, and takes out the leader once (seed 18004961)', (t) => {
  // StableLeader: the world was called level before that node had spoken with its leader.
  t.is(runSeed(18_004_961).violation, null);
});

test('a node whose disk lags behind what it knows does not talk without end with its leader (seed 7062908)', (t) => {
  // BoundedTraffic: leader and follower asked and answered without a pause, and with duplicated messages ever more often.
  t.is(runSeed(7_062_908).violation, null);
});

test('a disk acknowledges nothing after a write of the ledger has failed (seed 8020281)', (t) => {
  // TrimBelowLedgers: a sync was, that had begun before the node heard of the failure.
  t.is(runSeed(8_020_281).violation, null);
});

test('the oscillator of a witness ran off for a second: the clocks of the others are not in doubt for ever (seed 10002213)', (t) => {
  // ServiceAfterHealing: no majority could tell which was wrong, and what knows no time began no new epoch.
  t.is(runSeed(10_002_213).violation, null);
});

test('a path that was slow twice at once is well when the world heals (seed 12023909)', (t) => {
  // ServiceAfterHealing: one of the two clocks that a change of members needed never became synchronised.
  t.is(runSeed(12_023_909).violation, null);
});

test('an oscillator ran off, and each node had seen another pair at odds (seeds 30112816, 30149985, 30154188)', (t) => {
  // ServiceAfterHealing: each compared with what it had seen before, so that no majority ever told, and no release began anew.
  for (const seed of [30_112_816, 30_149_985, 30_154_188]) t.is(runSeed(seed).violation, null);
});

test('an oscillator ran off, and its peers could tell only now and then: they find it together (seed 19005902)', (t) => {
  // ServiceAfterHealing: what one round had proven was forgotten in the next, so that no majority ever had it at once.
  t.is(runSeed(19_005_902).violation, null);
});

test('what a node has of its own when it installs a snapshot is durable before the snapshot is (seed 41100273)', (t) => {
  // PresentIsDurable: records that were not synced yet counted as there, and a power cut would have taken them for good.
  const world = { ...keptWorld(41_100_273), trims: true, recordsAtOnce: 10 };
  t.is(runWorld(world).violation, null);
});

test('peers that are down are not taken for a slow line by whoever fetches a snapshot from them (seed 47010924)', (t) => {
  // JointIsLeft: a newcomer waited for most of a minute before it asked those that had come back.
  t.is(runSeed(47_010_924).violation, null);
});

test('one peer was replaced, and the other silent for a moment: a damaged log is repaired from it (seed 48015097)', (t) => {
  // EqualAtTheEnd: only the replaced one was asked, again and again.
  t.is(runSeed(48_015_097).violation, null);
});

test('a leader that was told to stop before the world healed may still do so after it (seed 51026252)', (t) => {
  // StableLeader: the world was called level while it handed its leadership over.
  t.is(runWorld(describe(51_026_252)).violation, null);
});

test('the administrator asks members, not the node that he orders in (seed 51028156)', (t) => {
  // OrdersComeIntoForce: questions to a node that was never taken in were open to the end.
  t.is(runWorld(describe(51_028_156)).violation, null);
});

test('damage goes with the front of the log that it is in (seed 62003295)', (t) => {
  // Assertion: the log was cut before its own beginning, where a record had rotted that was trimmed meanwhile.
  t.is(runWorld(describe(62_003_295)).violation, null);
});

test('a node that repairs its log asks on when a peer has nothing to give yet (seed 66068308)', (t) => {
  // EqualAtTheEnd: it took that answer for silence, and waited ever longer.
  t.is(runWorld(describe(66_068_308)).violation, null);
});

test('a node that began with a snapshot hands it on with the proof that it came with (seed 66039738)', (t) => {
  // ServiceAfterHealing: its own tree ended just before that checkpoint, and nobody was left to commit more with.
  t.is(runWorld(describe(66_039_738)).violation, null);
});

test('an addition is withdrawn when consensus has taken the node in already, and needs its word to let it go (seed 71007496)', (t) => {
  // LeaderAfterHealing: with another voter lost for good, nobody heard the one that made the majority.
  t.is(runWorld(describe(71_007_496)).violation, null);
});

test('a node whose damaged record is trimmed at the very end may still be fetching old ones (seed 94038631)', (t) => {
  // LedgerIsWhole: nobody had waited for it, because a node with a damaged log is lost.
  t.is(runWorld(describe(94_038_631)).violation, null);
});

test('the leader hands over to the preferred site while the world waits for an audit by token (seed 4031783)', (t) => {
  // StableLeader: the hand-over was taken for an election without a reason.
  const { violation, leaderTerms } = runWorld(describeSeed(4_031_783));
  t.is(violation, null);
  t.is(leaderTerms, 3);
});

test('a notice that is sent again may say more about its time (seed 167)', (t) => {
  // NumberNamesOneNotice: the leader had no time, and a record showed that only after the notice was sent.
  t.is(runWorld(describeSeed(167)).violation, null);
});
