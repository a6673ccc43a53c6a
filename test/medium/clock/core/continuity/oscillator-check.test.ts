/** Tests that a node's clock rules out a jump of its own oscillator only if comparisons with a majority of the nodes show no such jump. */

import test from 'ava';
import { OscillatorCheck } from '#clock/core/continuity/oscillator-check.js';
import type { NodeView } from '#clock/core/peer-relation.js';
import { monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';

const viewOf = (name: string, movedMs: number): NodeView => ({
  name,
  epoch: 1,
  serving: true,
  claim: null,
  oscillator: { lo: BigInt(movedMs) * NS_PER_MS, hi: BigInt(movedMs) * NS_PER_MS },
  ratePpb: 0n,
  rhoPpb: 15_000n,
});

/** `movedMs` has one number for each voter that answers: how far its oscillator moves against this host's between two rounds. */
for (const [title, majority, selfVotes, movedMs, finding] of [
  ['one steady peer is a majority of three voters', 2, true, [0, 50], 'steady'],
  ['two steady peers are a majority of five voters', 3, true, [0, 0, 50, 50], 'steady'],
  ['one steady peer is no majority of five voters', 3, true, [0, 50, 50, 50], 'fellBehind'],
  ['one steady peer proves nothing while three of five voters are silent', 3, true, [0], 'unknown'],
  ['a node that does not vote is no part of the majority', 2, false, [0, 50, 50], 'fellBehind'],
  ['an oscillator runs ahead of a paused peer', 2, true, [-50], 'ranAhead'],
  ['an oscillator between two others has fallen behind', 2, true, [-50, 50], 'fellBehind'],
  ['a single voter has nobody to compare with', 1, true, [], 'unknown'],
] as const)
  test(`in the check of the oscillator, ${title}`, (t) => {
    const check = new OscillatorCheck();
    const round = (mono: bigint, moves: readonly number[]): string => {
      const voters = moves.map((moved, i) => viewOf(`peer ${i}`, moved));
      return check.onRound({ self: viewOf('self', 0), selfVotes, voters, majority }, monoNs(mono));
    };
    const unmoved = movedMs.map(() => 0);
    t.deepEqual([round(0n, unmoved), round(NS_PER_S, movedMs)], ['unknown', finding]);
  });

test('in the check of the oscillator, peers that have rebooted say nothing, and are compared from then on', (t) => {
  const check = new OscillatorCheck();
  const round = (seconds: bigint, aheadMs: number): string => {
    const voters = ['a', 'b'].map((name) => viewOf(name, aheadMs));
    return check.onRound(
      { self: viewOf('self', 0), selfVotes: true, voters, majority: 2 },
      monoNs(seconds * NS_PER_S),
    );
  };
  t.deepEqual(
    [round(1000n, 0), round(1100n, -1_070_000), round(1101n, -1_070_000), round(1102n, -1_070_500)],
    ['unknown', 'unknown', 'steady', 'ranAhead'],
  );
});
