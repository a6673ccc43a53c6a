/** Tests how the clock's tracker updates its error bound and the assumed frequency error with each sample of the reference. */

import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import type { Sample } from '#clock/core/sample.js';
import { Tracker } from '#clock/core/tracker.js';
import { abs } from '#base/time/arithmetic.js';
import { HOUR, monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { exactSample } from '../../../support/clock/exact-sample.js';
import { NOVEMBER_2026 } from '../../../support/clock/simulated-world.js';

const profile = profiles['public-nict'];
const MICROSECOND = 1_000n;

/** A tracker whose exact reference answers at each poll. */
class Tracking {
  readonly tracker = new Tracker(profile, null);
  /** How fast TAI gains on the oscillator. */
  ratePpb = 10_000n;
  #mono = 0n;
  #offset: bigint = NOVEMBER_2026;

  /** The sample that the reference would give so long after the last one. */
  sampleAfter(ns: bigint, error = 0n): Sample {
    return exactSample(this.#mono + ns, this.#offsetAfter(ns) + error);
  }

  run(ns: bigint): this {
    for (let left = ns; left > 0n; left -= profile.pollNs) this.poll();
    return this;
  }

  poll(address = 'right', error = 0n): void {
    const { tracker } = this;
    const sample = this.sampleAfter(profile.pollNs, error);
    this.#offset = this.#offsetAfter(profile.pollNs);
    this.#mono += profile.pollNs;
    const verdict = tracker.judgeSample(sample, address, profile.innovationFloorNs);
    if (verdict.kind !== 'fits') throw new Error(`the sample is ${verdict.kind}`);
    tracker.accept(sample, address, verdict.bound);
    tracker.refit(sample, monoNs(this.#mono));
    tracker.serve(monoNs(this.#mono), true);
  }

  /** The assumed error of the rate, rounded down to whole parts per million. */
  get rhoPpm(): number {
    return Number((this.tracker.bound?.rhoPpb ?? 0n) / 1_000n);
  }

  #offsetAfter(ns: bigint): bigint {
    return this.#offset + (ns * this.ratePpb) / NS_PER_S;
  }
}

test('the assumed error of the rate grows whenever the oscillator wanders, and shrinks whenever it returns', (t) => {
  const tracking = new Tracking().run(2n * HOUR);
  const rhoAt = (ratePpb: bigint): number => {
    tracking.ratePpb = ratePpb;
    return tracking.run(6n * HOUR).rhoPpm;
  };
  t.is(tracking.rhoPpm, 15);
  t.deepEqual([13_500n, 10_000n, 6_500n, 10_000n].map(rhoAt), [18, 15, 18, 15]);
});

test('the assumed error of the rate shrinks only after samples have proved the narrower range', (t) => {
  const tracking = new Tracking().run(2n * HOUR);
  tracking.ratePpb = 13_500n;
  tracking.run(6n * HOUR);
  tracking.ratePpb = 10_000n;
  for (let left = 6n * HOUR; left > 0n; left -= profile.pollNs) {
    tracking.tracker.forgetRateProof();
    tracking.poll();
  }
  t.true(tracking.rhoPpm >= 18);
  t.is(tracking.run(HOUR).rhoPpm, 15);
});

test('a sample is compared with the served time of its own instant, however long ago the clock was last steered', (t) => {
  const tracking = new Tracking().run(2n * HOUR);
  for (const age of [NS_PER_S, profile.pollNs, HOUR]) {
    const { offset = 0n, uncertainty = 0n } =
      tracking.tracker.compare(tracking.sampleAfter(age, -NS_PER_MS)) ?? {};
    t.true(abs(offset - NS_PER_MS) < 10n * MICROSECOND, `the offset is ${offset} ns after ${age} ns`);
    t.true(uncertainty > 0n && uncertainty < 10n * MICROSECOND, `the uncertainty is ${uncertainty} ns`);
  }
});

test('the comparison with a sample from before the last steering allows for the drift since', (t) => {
  const tracking = new Tracking().run(2n * HOUR);
  const { offset = 0n, uncertainty = 0n } = tracking.tracker.compare(tracking.sampleAfter(-NS_PER_S)) ?? {};
  t.true(uncertainty >= 15n * MICROSECOND, `the uncertainty is ${uncertainty} ns`);
  t.true(abs(offset) <= uncertainty);
});

test('a wrong address can be taken out of the bound again, however many samples came before', (t) => {
  const tracking = new Tracking().run(2n * HOUR);
  const { tracker } = tracking;
  tracking.poll('wrong', NS_PER_MS / 2n);
  const truth = tracking.sampleAfter(0n).theta;
  const holdsTruth = (bound: Tracker['bound']): boolean =>
    bound !== null && bound.lo <= truth && truth <= bound.hi;
  t.false(holdsTruth(tracker.bound));
  t.true(holdsTruth(tracker.boundWithout(['wrong'])));
});
