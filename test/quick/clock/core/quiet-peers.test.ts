/**
 * Tests how a node classifies a peer that stops responding to clock comparisons. Marking the peer as *quiet* hints to Raft that the peer's
 * site is lost. Marking the peer as *silent* leads to a record in the log.
 */

import test from 'ava';
import type { NodeView, PeerExchange } from '#clock/core/peer-relation.js';
import { PeerMonitor } from '#clock/core/peers.js';
import { monoNs, NS_PER_MS, taiNs } from '#base/time/types.js';

const EXACT = { lo: 0n, hi: 0n };
const CLOCK = { epoch: 1, ratePpb: 0n, rhoPpb: 15_000n };
const SELF: NodeView = { ...CLOCK, name: 'self', serving: true, claim: EXACT, oscillator: EXACT };

/** One letter for each round: the peer answers (`a`), answers with a time that is 1 s ahead (`w`), does not (`-`), or only sends a request of its own (`q`). */
function changesIn(rounds: string, what: 'quiet' | 'notes' = 'quiet'): readonly string[] {
  const monitor = new PeerMonitor({ peers: [{ name: 'osaka', votes: true }], votes: true }, monoNs(0n));
  return rounds.split('').flatMap((letter, at) => {
    const mono = monoNs(BigInt(at) * 500n * NS_PER_MS);
    const round = monitor.beginRoundIfDue(mono)?.number ?? 0;
    const time = taiNs(letter === 'w' ? mono + 1000n * NS_PER_MS : mono);
    const stamp = { mono, earliest: time, latest: time };
    const times = { m1: mono, m4: mono, received: stamp, sent: stamp };
    const exchange: PeerExchange = { ...CLOCK, ...times, state: 'synchronised', disputed: false };
    if (letter === 'a' || letter === 'w') monitor.onResponse('osaka', round, exchange, mono);
    if (letter === 'q') monitor.askedBy('osaka', mono);
    const outcome = monitor.finishRoundIfOver(monoNs(mono + 150n * NS_PER_MS), () => SELF);
    if (what === 'notes') return outcome?.notes.map(({ code }) => `${code} in round ${at + 1}`) ?? [];
    return monitor
      .takeQuietChanges()
      .map(({ isQuiet }) => `${isQuiet ? 'quiet' : 'back'} in round ${at + 1}`);
  });
}

for (const [title, rounds, expected] of [
  ['a peer is quiet from the second missed round, and is reported once', 'aa------', ['quiet in round 4']],
  ['single lost datagrams make no peer quiet', 'a-a-a-a-', []],
  [
    'an answer ends the quiet, which can then begin again',
    'a--a--',
    ['quiet in round 3', 'back in round 4', 'quiet in round 6'],
  ],
  [
    'a request of the peer ends the quiet for as long as its answers stay away',
    'a--q---',
    ['quiet in round 3', 'back in round 4'],
  ],
  ['a peer whose requests still arrive is not quiet', 'aqqqq', []],
  [
    'a request that was still on its way does not keep a lost peer from being quiet',
    'aq--',
    ['quiet in round 3'],
  ],
  ['a peer that has never answered is not quiet', '------', []],
] as const)
  test(title, (t) => {
    t.deepEqual(changesIn(rounds), expected);
  });

for (const [title, rounds, expected] of [
  ['a starting node records nothing about a peer that answers after 20 s', `${'-'.repeat(40)}aa`, []],
  ['a peer that has never answered is silent after 30 s', '-'.repeat(70), ['peerSilent in round 61']],
  [
    'a peer that stops answering is silent at once',
    'a---a',
    ['peerSilent in round 3', 'peerBack in round 5'],
  ],
  [
    'a peer whose time is wrong is recorded once, and again when it agrees',
    'awwa',
    ['peerDisagrees in round 2', 'peerAgrees in round 4'],
  ],
] as const)
  test(title, (t) => {
    t.deepEqual(changesIn(rounds, 'notes'), expected);
  });
