/** Tests what a node concludes from scripted rounds of clock comparisons with its peers: which peers have a vote, and what each verdict needs. */

import test from 'ava';
import { THIS_NODE } from '#clock/core/own-view.js';
import { NOTHING_KNOWN } from '#clock/core/packets/peer-packet.js';
import type { NodeView, PeerExchange } from '#clock/core/peer-relation.js';
import type { RoundVerdict } from '#clock/core/peer-verdict.js';
import { PeerMonitor, peerTuning, type RoundOutcome } from '#clock/core/peers.js';
import { monoNs, NS_PER_MS, taiNs, type MonoNs } from '#base/time/types.js';

interface Clock {
  /** The clock's bound around the true time, in milliseconds; null if the clock knows no time. */
  readonly bound: readonly [number, number] | null;
  readonly serving: boolean;
  /** How far the oscillator has jumped, in milliseconds. */
  readonly jump: number;
  readonly epoch: number;
  readonly disputed: boolean;
}

const right: Clock = { bound: [-1, 1], serving: true, jump: 0, epoch: 1, disputed: false };
const ahead: Clock = { ...right, bound: [9, 11] };
const behind: Clock = { ...right, bound: [-11, -9] };
/** Overlaps each of the three bounds above. */
const wide: Clock = { ...right, bound: [-20, 20] };
const jumped: Clock = { ...right, jump: 5 };
const withoutTime: Clock = { ...right, bound: null, serving: false };
const stoppedForDispute: Clock = { ...withoutTime, epoch: 2, disputed: true };
const notServing = (clock: Clock): Clock => ({ ...clock, serving: false });

/** The clock of this node, and the clocks of the peers that answer. */
type Round = { readonly self: Clock } & Readonly<Record<string, Clock>>;

const ns = (ms: number): bigint => BigInt(ms) * NS_PER_MS;
const RATE = { ratePpb: 0n, rhoPpb: 15_000n };

function exchangeWith({ bound, serving, jump, epoch, disputed }: Clock, now: MonoNs): PeerExchange {
  const time =
    bound === null
      ? NOTHING_KNOWN
      : { earliest: taiNs(now + ns(bound[0])), latest: taiNs(now + ns(bound[1])) };
  const stamp = { ...time, mono: monoNs(now + ns(jump)) };
  const state = serving ? 'synchronised' : 'acquiring';
  return { ...RATE, m1: now, m4: now, received: stamp, sent: stamp, state, epoch, disputed };
}

function ownView({ bound, serving, epoch }: Clock): NodeView {
  const claim = bound === null ? null : { lo: ns(bound[0]), hi: ns(bound[1]) };
  return { ...RATE, name: THIS_NODE, epoch, serving, claim, oscillator: { lo: 0n, hi: 0n } };
}

/** @param members the names of the voters, and after a `+` those of the standbys. This node is `self` */
function play(members: string, rounds: readonly Round[]) {
  const [voters = [], standbys = []] = members.split(' + ').map((names) => names.split(' '));
  const peers = [...voters, ...standbys]
    .filter((name) => name !== 'self')
    .map((name) => ({ name, votes: voters.includes(name) }));
  const monitor = new PeerMonitor({ peers, votes: voters.includes('self') }, monoNs(0n));
  const outcomes: RoundOutcome[] = [];
  let begun = monoNs(0n);
  for (const { self, ...answers } of rounds) {
    begun = monoNs(monitor.nextMono());
    const number = monitor.beginRoundIfDue(begun)?.number ?? 0;
    for (const [name, clock] of Object.entries(answers))
      monitor.onResponse(name, number, exchangeWith(clock, begun), begun);
    outcomes.push(monitor.finishRoundIfOver(monoNs(monitor.nextMono()), () => ownView(self)) as RoundOutcome);
  }
  return {
    monitor,
    outcomes,
    last: outcomes.at(-1) as RoundOutcome,
    pauseNs: monitor.nextMono() - begun,
  };
}

const repeated = (count: number, round: Round): Round[] => Array.from({ length: count }, () => round);

const verdicts: readonly [title: string, members: string, round: Round, verdict: RoundVerdict][] = [
  ['two of three voters confirm each other', 'self a b', { self: right, a: right }, 'agree'],
  ['a standby does not confirm a voter', 'self a b + s', { self: right, s: right }, 'unknown'],
  ['a standby does not count its own vote', 'a b c + self', { self: right, a: right }, 'unknown'],
  ['two of three voters confirm a standby', 'a b c + self', { self: right, a: right, b: right }, 'agree'],
  [
    'a voter that does not serve yet counts its own vote',
    'self a b',
    { self: notServing(right), a: right },
    'agree',
  ],
  ['two of four voters are no majority', 'self a b c', { self: right, a: right }, 'unknown'],
  ['a standby does not raise the majority', 'self a b + s', { self: right, a: right }, 'agree'],
  [
    'three of four voters confirm a standby',
    'a b c d + self',
    { self: right, a: right, b: right, c: right },
    'agree',
  ],
  [
    'a peer that does not serve confirms no clock',
    'self a b',
    { self: right, a: notServing(right) },
    'unknown',
  ],
  [
    'a peer that serves but states no time confirms no clock',
    'self a b',
    { self: right, a: { ...right, bound: null } },
    'unknown',
  ],
  ['a clock without a time is not confirmed', 'self a b', { self: withoutTime, a: right }, 'unknown'],
  ['two of three voters outvote the third', 'self a b', { self: ahead, a: right, b: right }, 'outvoted'],
  [
    'voters that do not serve yet outvote a clock too',
    'self a b',
    { self: ahead, a: notServing(right), b: notServing(right) },
    'outvoted',
  ],
  [
    'a standby and one voter do not outvote a clock',
    'self a b + s',
    { self: right, a: ahead, s: ahead },
    'disputed',
  ],
  [
    'two voters that contradict each other outvote no clock',
    'self a b',
    { self: right, a: ahead, b: behind },
    'disputed',
  ],
  [
    'three of five voters outvote a clock, although a fourth contradicts them all',
    'self a b c d',
    { self: ahead, a: behind, b: right, c: right, d: right },
    'outvoted',
  ],
  ['an outvoted peer casts no doubt', 'self a b', { self: right, a: right, b: ahead }, 'agree'],
  [
    'two clocks that contradict each other are doubted if each has a majority',
    'self a b',
    { self: right, a: ahead, b: wide },
    'doubted',
  ],
  [
    'a peer that does not serve disputes no clock',
    'self a b',
    { self: right, a: notServing(ahead) },
    'unknown',
  ],
  [
    'a serving peer disputes a clock that does not serve yet',
    'self a b',
    { self: notServing(ahead), a: right },
    'disputed',
  ],
];

for (const [title, members, round, verdict] of verdicts)
  test(title, (t) => {
    const { last } = play(members, repeated(2, round));
    t.is(last.verdict, verdict);
    t.is(last.inDoubt, verdict !== 'agree' && verdict !== 'unknown');
  });

test('a round names only the other voters as witnesses, and counts the majority among all voters', (t) => {
  const { views } = play('self a b c + s', [{ self: right, a: right, s: right }]).last;
  t.deepEqual(
    views.voters.map(({ name }) => name),
    ['a'],
  );
  t.is(views.majority, 3);
});

const agreeing: Round = { self: right, a: right };

test('a clock is confirmed only from the second agreeing round in a row', (t) => {
  const verdictAfter = (rounds: readonly Round[]) => play('self a b', rounds).monitor.verdict;
  t.is(verdictAfter([agreeing]), 'unknown');
  t.is(verdictAfter([{ self: right }, agreeing]), 'unknown');
  t.is(verdictAfter([agreeing, { self: right }, agreeing]), 'unknown');
  t.is(verdictAfter([agreeing, agreeing]), 'agree');
});

test('a confirmation lasts through two rounds without a majority, and ends with the third', (t) => {
  const verdictAfter = (lonely: number) =>
    play('self a b', [...repeated(3, agreeing), ...repeated(lonely, { self: right })]).monitor.verdict;
  t.deepEqual([1, 2, 3].map(verdictAfter), ['agree', 'agree', 'unknown']);
});

test('the bound of a peer that does not serve is given as a reason only if it outvotes the clock', (t) => {
  const waiting = notServing(ahead);
  t.is(play('self a b', [{ self: right, a: waiting }]).last.detail, '');
  t.regex(play('self a b', [{ self: right, a: waiting, b: waiting }]).last.detail, /^a is .*; b is /);
});

const all: Round = { self: right, a: right, b: right };
const { restNs, roundNs } = peerTuning;

const paces: readonly [title: string, rounds: readonly Round[], pauseNs: bigint][] = [
  ['confirmed clocks are compared at the pace of rest', [all, all], restNs],
  ['a clock that is not confirmed yet is compared often', [all], roundNs],
  ['a conflict makes the rounds frequent', [all, all, { ...all, b: ahead }], roundNs],
  ['a peer’s dispute makes the rounds frequent', [all, all, { ...all, b: stoppedForDispute }], roundNs],
  ['a missing answer makes the rounds frequent', [all, all, agreeing], roundNs],
  ['the rounds rest again once a peer is silent', [all, all, ...repeated(4, agreeing)], restNs],
];

for (const [title, rounds, pauseNs] of paces)
  test(title, (t) => {
    t.is(play('self a b', rounds).pauseNs, pauseNs);
  });

test('a dispute keeps a clock from starting at once, and stops the clock in the second round', (t) => {
  const { outcomes } = play('self a b', [agreeing, ...repeated(2, { self: right, a: ahead })]);
  t.like(outcomes[1], { verdict: 'unknown', inDoubt: true });
  t.like(outcomes[2], { verdict: 'disputed', inDoubt: true });
});

const peerStops: readonly [title: string, before: Round, after: Round, verdict: RoundVerdict][] = [
  [
    'a peer that stops for a dispute stops a clock without a majority',
    agreeing,
    { self: right, a: stoppedForDispute },
    'disputed',
  ],
  [
    'a peer that stops for a dispute does not stop a clock with a majority',
    agreeing,
    { self: right, a: stoppedForDispute, b: right },
    'agree',
  ],
  [
    'a peer that claims a dispute without a new epoch stops no clock',
    agreeing,
    { self: right, a: { ...stoppedForDispute, epoch: 1 } },
    'unknown',
  ],
  [
    'a peer that begins a new epoch for another reason stops no clock',
    agreeing,
    { self: right, a: { ...stoppedForDispute, disputed: false } },
    'unknown',
  ],
  [
    'a peer that still waits for its release stops no clock, even in a new epoch',
    { self: right, a: stoppedForDispute },
    { self: right, a: { ...stoppedForDispute, epoch: 3 } },
    'unknown',
  ],
];

for (const [title, before, after, verdict] of peerStops)
  test(title, (t) => {
    t.is(play('self a b', [before, after, after]).last.verdict, verdict);
  });

const apart: Round = { self: right, a: jumped };
/** After so many rounds of a conflict, the next one comes `peerTuning.deadlockNs` after the first. */
const PATIENCE = Number(peerTuning.deadlockNs / roundNs);
const waited: readonly Round[] = [agreeing, ...repeated(PATIENCE, apart)];
const anew: Round = { self: right, a: { ...withoutTime, epoch: 2 } };

test('two oscillators that move apart are doubted at once', (t) => {
  t.like(play('self a b', [agreeing, apart]).last, { verdict: 'doubted', oscillators: true });
});

const deadlocks: readonly [title: string, rounds: readonly Round[], isDeadlocked: boolean][] = [
  ['two oscillators in conflict wait a second for a majority', waited, false],
  ['two oscillators in conflict are deadlocked after a second', [...waited, apart], true],
  ['a lost answer in a conflict is no deadlock', [agreeing, apart, { self: right }], false],
  [
    'a clock that is outvoted at the end of its wait is not deadlocked',
    [...waited, { self: ahead, a: jumped, b: right }],
    false,
  ],
  [
    'the wait for a deadlock begins only when the majority is lost',
    [...repeated(PATIENCE + 1, { self: right, a: ahead, b: wide }), apart],
    false,
  ],
  ['a dispute is no deadlock', repeated(PATIENCE + 1, { self: right, a: ahead }), false],
  ['a peer that ends a conflict by a new epoch deadlocks this clock', [agreeing, apart, anew], true],
  [
    'a peer’s new epoch deadlocks no clock that has a majority',
    [agreeing, apart, { ...anew, b: right }],
    false,
  ],
  ['a peer’s new epoch without a conflict is no deadlock', [agreeing, anew], false],
];

for (const [title, rounds, isDeadlocked] of deadlocks)
  test(title, (t) => {
    t.is(play('self a b', rounds).last.deadlocked, isDeadlocked);
  });
