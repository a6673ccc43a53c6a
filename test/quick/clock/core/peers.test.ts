/** What a node concludes from scripted rounds with its peers: who has a vote, and what each verdict needs. */

import test from 'ava';
import { THIS_NODE } from '#clock/core/own-view.js';
import { NOTHING_KNOWN } from '#clock/core/packets/peer-packet.js';
import type { NodeView, PeerExchange } from '#clock/core/peer-relation.js';
import { PeerMonitor, type RoundOutcome } from '#clock/core/peers.js';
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
    pauseMs: Number((monitor.nextMono() - begun) / NS_PER_MS),
  };
}

const repeated = (count: number, round: Round): Round[] => Array.from({ length: count }, () => round);

const verdicts: readonly [title: string, members: string, round: Round, verdict: string][] = [
  ['two of three voters confirm each other', 'self a b', { self: right, a: right }, 'agree'],
  ['a standby does not confirm a voter', 'self a b + s', { self: right, s: right }, 'unknown'],
  ['a standby does not count its own vote', 'a b c + self', { self: right, a: right }, 'unknown'],
  ['two of three voters confirm a standby', 'a b c + self', { self: right, a: right, b: right }, 'agree'],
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

test('a dispute keeps a clock from starting at once, and stops the clock in the second round', (t) => {
  const { outcomes } = play('self a b', [agreeing, ...repeated(2, { self: right, a: ahead })]);
  t.like(outcomes[1], { verdict: 'unknown', inDoubt: true });
  t.like(outcomes[2], { verdict: 'disputed', inDoubt: true });
});

const peerStops: readonly [title: string, before: Round, after: Round, verdict: string][] = [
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
/** More rounds than fit into `peerTuning.deadlockNs`. */
const LONG = 7;

test('two oscillators that move apart are doubted at once, and deadlocked after a second without a majority', (t) => {
  const { outcomes, last } = play('self a b', [agreeing, ...repeated(LONG, apart)]);
  t.like(outcomes[1], { verdict: 'doubted', oscillators: true, deadlocked: false });
  t.like(last, { verdict: 'doubted', deadlocked: true });
});

test('a peer that ends a conflict by a new epoch deadlocks only a clock without a majority', (t) => {
  const anew: Round = { self: right, a: { ...withoutTime, epoch: 2 } };
  t.true(play('self a b', [agreeing, apart, anew]).last.deadlocked);
  t.false(play('self a b', [agreeing, apart, { ...anew, b: right }]).last.deadlocked);
});
