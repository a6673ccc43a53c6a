/**
 * Tests that comparisons with the other voting nodes show whether the frequency standard or the host's oscillator has jumped, whatever the
 * frequency errors of the nodes' oscillators are.
 */

import test from 'ava';
import type { Bound } from '#clock/core/bound.js';
import type { NodeView } from '#clock/core/peer-relation.js';
import { StepArbiter } from '#clock/core/standard/step-arbiter.js';
import { monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';

const STEP_NS = 8n * NS_PER_MS;
/** At 40 ppm, a rate with the wrong sign adds up to the whole step. */
const LATER_S = 100n;

/** @param ownPpb rate of TAI against this host's oscillator @param voterPpb the same for the voter's */
function blamed(jumped: 'oscillator' | 'standard', ownPpb: bigint, voterPpb: bigint): string | undefined {
  const arbiter = new StepArbiter();
  const viewOf = (name: string, ratePpb: bigint, ahead: bigint): NodeView => {
    return {
      name,
      epoch: 1,
      serving: true,
      claim: null,
      oscillator: { lo: ahead, hi: ahead },
      ratePpb,
      rhoPpb: 15_000n,
    };
  };
  const round = (seconds: bigint, stepNs: bigint): Bound => {
    const standardAhead = seconds * ownPpb + stepNs;
    const voterAhead = seconds * (ownPpb - voterPpb) + (jumped === 'oscillator' ? stepNs : 0n);
    const mono = monoNs(seconds * NS_PER_S);
    const count = { mono, lo: standardAhead, hi: standardAhead, ratePpb: ownPpb, rhoPpb: 15_000n };
    const self = viewOf('self', ownPpb, 0n);
    const voter = viewOf('osaka', voterPpb, voterAhead);
    arbiter.onRound({ self, selfVotes: true, voters: [voter], majority: 2 }, count, mono);
    return count;
  };
  const before = round(0n, 0n);
  arbiter.onSteadyReading();
  arbiter.open(before, monoNs(16n * NS_PER_S));
  const after = round(LATER_S, STEP_NS);
  return arbiter.decide(after, after.mono)?.culprit;
}

for (const jumped of ['oscillator', 'standard'] as const)
  test(`a voter blames the ${jumped} that has jumped, whether the two crystals are fast or slow`, (t) => {
    for (const ownPpb of [-40_000n, 0n, 40_000n])
      for (const voterPpb of [-40_000n, 0n, 40_000n])
        t.is(blamed(jumped, ownPpb, voterPpb), jumped, `own ${ownPpb} ppb, voter ${voterPpb} ppb`);
  });
