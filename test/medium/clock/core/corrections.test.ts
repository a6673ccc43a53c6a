/** Tests the daily sum of the corrections to a clock's time. Each slew or step counts once, by its absolute value. */

import test from 'ava';
import { Corrections } from '#clock/core/corrections.js';
import { overlayAt, seedOverlay, slewedBy, steer } from '#clock/core/overlay.js';
import type { Overlay } from '#clock/core/overlay.js';
import { NS_PER_S, monoNs, taiNs } from '#base/time/types.js';
import type { MonoNs } from '#base/time/types.js';
import { Random } from '../../../support/clock/random.js';
import { SimulatedWorld } from '../../../support/clock/simulated-world.js';
import { runs } from '../../../support/runs.js';

const at = (seconds: bigint): MonoNs => monoNs(seconds * NS_PER_S);

test('a slew counts only the part that was carried out, however often it is replaced', (t) => {
  const random = new Random(7);
  for (let round = 0; round < runs(200); round++) {
    let piece: Overlay = seedOverlay(at(10n), taiNs(1_000n * NS_PER_S), random.ns(-20_000n, 20_000n));
    const corrections = new Corrections();
    let mono = at(10n);
    let free = overlayAt(piece, mono) - mono;
    let expected = 0n;
    for (let step = 0; step < 20; step++) {
      const rate = piece.afterPpb;
      const wanted = random.ns(-2_000_000n, 2_000_000n);
      piece = steer(piece, mono, overlayAt(piece, mono) + wanted, rate);
      const next = monoNs(mono + random.ns(1n, 30n * NS_PER_S));
      corrections.slewed(piece, next);
      const moved = overlayAt(piece, next) - next - free;
      const drifted = ((next - mono) * rate) / NS_PER_S;
      expected += moved - drifted < 0n ? drifted - moved : moved - drifted;
      mono = next;
      free = overlayAt(piece, next) - next;
    }
    const off = corrections.total(mono) - expected;
    t.true(off >= -60n && off <= 60n, `${off.toString()} ns beside the sum of the parts`);
  }
});

test('after a day a correction is forgotten, not before', (t) => {
  const corrections = new Corrections();
  const piece = steer(seedOverlay(at(0n), taiNs(0n), 0n), at(0n), 5_000n, 0n);
  t.is(slewedBy(piece, at(1n)), 5_000n);
  corrections.slewed(piece, at(1n));
  t.is(corrections.total(at(86_400n)), 5_000n);
  t.is(corrections.total(at(86_400n + 901n)), 0n);
});

test('a step between two epochs counts by how far it moved the served time', (t) => {
  const corrections = new Corrections();
  const before = seedOverlay(at(0n), taiNs(100n * NS_PER_S), 0n);
  corrections.epochEnded(before, at(5n));
  corrections.servingBegan(seedOverlay(at(9n), taiNs(109n * NS_PER_S - 3_000n), 0n), at(10n));
  t.is(corrections.total(at(10n)), 3_000n);
  corrections.servingBegan(seedOverlay(at(19n), taiNs(200n * NS_PER_S), 0n), at(20n));
  t.is(corrections.total(at(20n)), 3_000n, 'nothing was served before it: no step');
});

test('the clock reports how far a creeping reference has pulled it', (t) => {
  const world = new SimulatedWorld({ seed: 11, profile: { innovationFloorNs: 5_000_000n } });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.run(60n * NS_PER_S);
  const settled = world.discipline.status().correctionsNs;
  // 0.3 ms at a time, each far below every limit.
  for (let step = 0; step < 10; step++) {
    world.server().error += 300_000n;
    world.run(30n * NS_PER_S);
  }
  t.is(world.reading().epoch, 1);
  const crept = world.discipline.status().correctionsNs - settled;
  t.true(crept > 2_500_000n, `3 ms of creeping show as ${crept.toString()} ns`);
});
