/** Tests the bound on an oscillator's frequency error that two samples of the reference prove, whatever the network delays were. */
import test from 'ava';
import { RateProof } from '#clock/core/rate-proof.js';
import type { Sample } from '#clock/core/sample.js';
import { monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { Random } from '../../../support/clock/random.js';

const MINUTE = 60n * NS_PER_S;
const ERROR = 1_000n;

/** An exchange that began at `m1`, by an oscillator that is off by a constant rate. */
function exchange(m1: bigint, there: bigint, back: bigint, ratePpb: bigint): Sample {
  const offsetAt = (mono: bigint): bigint => (mono * ratePpb) / 1_000_000_000n;
  const reached = m1 + there;
  const m4 = m1 + there + back;
  const server = reached + offsetAt(reached);
  const hi = server - m1;
  const lo = server - m4;
  return {
    m1: monoNs(m1),
    m4: monoNs(m4),
    mid: monoNs((m1 + m4) / 2n),
    lo: lo - ERROR,
    hi: hi + ERROR,
    theta: (lo + hi) / 2n,
    delay: there + back,
    error: ERROR,
    leapIndicator: 0,
    stratum: 1,
  };
}

test('the proven rate bound holds for 20,000 oscillators behind paths of any delay and asymmetry', (t) => {
  const random = new Random(11);
  let shown = 0;
  for (let one = 0; one < 20_000; one++) {
    const rate = random.ns(-60_000n, 60_000n);
    const proof = new RateProof(random.ns(NS_PER_S, 30n * MINUTE));
    const longest = random.pick([NS_PER_MS / 10n, NS_PER_MS, 20n * NS_PER_MS]);
    let mono = random.ns(0n, 10n ** 15n);
    for (let samples = random.below(12); samples >= 0; samples--) {
      proof.add(exchange(mono, random.ns(0n, longest), random.ns(0n, longest), rate));
      mono += longest * 2n + random.ns(0n, 10n * MINUTE);
    }
    const proposed = rate + random.ns(-40_000n, 40_000n);
    const rho = random.ns(2_000n, 50_000n);
    if (!proof.proves(proposed, rho)) continue;
    shown++;
    const off = rate > proposed ? rate - proposed : proposed - rate;
    if (off > rho) t.fail(`${rate.toString()} ppb is not within ${proposed.toString()} ± ${rho.toString()}`);
  }
  t.true(shown > 1000, `only ${shown} were shown`);
});

test('a rate of 15 ppm behind an 8 ms round trip is proven within half an hour, but not within five minutes', (t) => {
  const rate = 17_000n;
  const leg = 4n * NS_PER_MS;
  const proof = new RateProof(15n * MINUTE);
  const showsAfter = (minutes: bigint): boolean => {
    proof.add(exchange(minutes * MINUTE, leg, leg, rate));
    return proof.proves(rate, 15_000n);
  };
  t.false(showsAfter(0n), 'one sample says nothing about a rate');
  t.false(showsAfter(5n));
  t.true(showsAfter(30n));
  t.false(proof.proves(rate + 20_000n, 15_000n));
});
