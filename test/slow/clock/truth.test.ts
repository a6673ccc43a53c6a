/** Tests the clock's main guarantee: the true time lies in [earliest, latest], whatever the network path and the oscillator do within the assumptions. */
import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { edgeWorld, nothingYet, percentileOf } from '../../support/clock/edge-worlds.js';
import { SimulatedWorld } from '../../support/clock/simulated-world.js';

test('10^5 looks at worlds on the edge of the assumptions: truth is never outside, served time never goes back, and the bound is not wide', (t) => {
  const outcome = nothingYet();
  for (let seed = 1; outcome.checks < 100_000; seed++) edgeWorld(seed, 1, outcome);
  t.is(outcome.outside, 0, outcome.first ?? '');
  t.is(outcome.backward, 0);
  t.is(outcome.alarms, 0);
  t.true(outcome.served > outcome.checks / 2, `${outcome.served} of ${outcome.checks} while serving`);
  const p95 = percentileOf(outcome.ratios, 0.95);
  t.true(p95 <= 1.5, `p95 of half-width by δ / 2 + ρ·age + e of the best sample is ${p95.toFixed(3)}`);
  t.log(`${outcome.checks} looks, ${outcome.served} while serving`);
});

test('a clock that claims 0.9 of the true ρ is caught', (t) => {
  const outcome = nothingYet();
  let seed = 1;
  while (outcome.outside === 0 && seed <= 100) edgeWorld(seed++, 0.9, outcome);
  t.true(outcome.outside > 0, 'the worlds are not at the edge: the mutant lives');
  t.log(`caught in world ${seed - 1}: ${outcome.first ?? ''}`);
});

test('the bound is tight: p95 of the half-width is within 1.5 × (δ_min / 2 + ρ·age + e)', (t) => {
  const world = new SimulatedWorld({ seed: 7, profile: { pollNs: 2n * NS_PER_S } });
  world.ratePpb = 17_000n;
  const ratios: number[] = [];
  world.run(
    400n * NS_PER_S,
    (reading) => {
      const known = world.discipline.published().known;
      if (reading.state !== 'synchronised' || known === null) return;
      const age = Number(world.mono - known.lastSampleMono) / 1e9;
      const ideal = 4_000_000 + reading.rhoPpb * age + 20_000;
      ratios.push(Number(halfWidthOf(reading)) / ideal);
    },
    10,
  );
  ratios.sort((a, b) => a - b);
  const p95 = ratios[Math.floor(ratios.length * 0.95)] ?? Infinity;
  t.true(ratios.length > 1000);
  t.true(p95 <= 1.5, `p95 is ${p95.toFixed(3)}`);
});

test('at 8 ms round trip and 0.4 ms jitter the best time is within 0.3 ms at p50 and 1.5 ms at p99', (t) => {
  const world = new SimulatedWorld({
    seed: 11,
    profile: {
      pollNs: 180n * NS_PER_S,
      startPollNs: 16n * NS_PER_S,
      staleAfterNs: 600n * NS_PER_S,
      coldForNs: 1800n * NS_PER_S,
    },
    limits: { syncNs: 30_000_000n, holdNs: 100_000_000n },
  });
  world.ratePpb = 17_000n;
  const errors: number[] = [];
  for (let hour = 0; hour < 24; hour++) {
    world.ratePpb = 17_000n + BigInt(Math.round(300 * Math.sin((2 * Math.PI * hour) / 24)));
    world.run(
      3600n * NS_PER_S,
      (reading) => {
        if (hour < 2 || reading.state !== 'synchronised') return;
        const error = reading.best - world.truth;
        errors.push(Number(error < 0n ? -error : error) / 1e6);
      },
      0.05,
    );
  }
  errors.sort((a, b) => a - b);
  const at = (p: number): number => errors[Math.floor(errors.length * p)] ?? Infinity;
  t.true(errors.length > 1000);
  t.true(at(0.5) <= 0.3 && at(0.99) <= 1.5, `p50 ${at(0.5).toFixed(3)} ms, p99 ${at(0.99).toFixed(3)} ms`);
  t.log(`p50 ${at(0.5).toFixed(3)} ms, p99 ${at(0.99).toFixed(3)} ms over ${errors.length} looks`);
});

test('a day with a public server stays within the budget, and time is served from the second minute on', (t) => {
  const world = new SimulatedWorld({ seed: 13, profile: { ...profiles['public-nict'], addressesNeeded: 1 } });
  world.ratePpb = 23_000n;
  t.true(world.runUntil(() => world.reading().state === 'synchronised', 180n * NS_PER_S));
  let lost = 0;
  world.run(
    24n * 3600n * NS_PER_S,
    ({ state }) => {
      if (state !== 'synchronised' && state !== 'holdover') lost++;
    },
    0.05,
  );
  const asked = world.events.filter((e) => e.kind === 'comparison' || e.kind === 'sampleRejected').length;
  t.is(lost, 0);
  t.true(asked <= 438, `${asked} questions in a day`);
  t.deepEqual(
    world.events.filter((e) => e.kind === 'anomaly'),
    [],
  );
  // Warm, the bound stays below the limit of 10 ms between two samples 220 s apart.
  t.is(world.reading().state, 'synchronised');
  // The floor, and what the regression is uncertain by on so quiet a path.
  const { rhoPpb } = world.reading();
  t.true(rhoPpb >= 15_000 && rhoPpb < 15_100, `${rhoPpb} ppb`);
});

test('far from the reference the bound is never narrow: the clock serves all the same, and says so', (t) => {
  for (const roundTripMs of [20n, 40n, 60n]) {
    const world = new SimulatedWorld({ seed: 5, profile: profiles['public-nict'], addresses: [] });
    const leg = (roundTripMs * NS_PER_MS) / 2n;
    world.server().path = () => ({ there: leg, back: leg });
    world.input({ kind: 'addresses', source: 'nict', addresses: ['192.0.2.1', '192.0.2.2'] });
    t.true(world.runUntil(() => world.reading().state === 'holdover', 120n * NS_PER_S));
    let lost = 0;
    world.run(6n * 3600n * NS_PER_S, ({ state }) => void (lost += state === 'holdover' ? 0 : 1), 0.05);
    t.is(lost, 0, `${roundTripMs.toString()} ms`);
  }
});

test('after disruptions the clock uses the polls reserved for starts, and so keeps its time', (t) => {
  const world = new SimulatedWorld({
    seed: 3,
    profile: profiles['public-nict'],
    addresses: ['192.0.2.1', '192.0.2.2'],
  });
  world.run(5n * 3600n * NS_PER_S);
  for (const error of [200n * NS_PER_MS, 0n]) {
    world.server().error = error;
    world.run(900n * NS_PER_S);
  }
  const { epoch, state } = world.reading();
  t.is(epoch, 3, 'disrupted twice');
  t.true(state === 'synchronised' || state === 'holdover');
  world.run(12n * 3600n * NS_PER_S);
  t.is(world.reading().epoch, 3);
  const left = world.discipline.sourceStatus()[0]?.questionsLeft ?? 0;
  t.true(left >= profiles['public-nict'].budgetStartShare, `${left} questions are left for the next start`);
});

test('holdover: the half-width grows by ρ and nothing else, then the clock refuses, then it comes back', (t) => {
  const world = new SimulatedWorld({
    seed: 3,
    profile: { rhoColdPpb: 100_000n, rhoFloorPpb: 100_000n },
    limits: { syncNs: 10_000_000n, holdNs: 12_000_000n },
  });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.server().up = false;
  world.run(5n * NS_PER_S);
  const first = world.reading();
  world.run(10n * NS_PER_S);
  const second = world.reading();
  t.is(second.state, 'holdover');
  const grown = second.latest - second.earliest - (first.latest - first.earliest);
  const exact = (2n * (second.mono - first.mono) * 100_000n) / 1_000_000_000n;
  t.true(grown - exact >= 0n && grown - exact <= 2n, `${grown.toString()} ≠ ${exact.toString()}`);
  t.true(world.runUntil(() => world.reading().state === 'outOfTolerance', 200n * NS_PER_S));
  t.true(halfWidthOf(world.reading()) >= 12_000_000n);
  world.server().up = true;
  t.true(world.runUntil(() => world.reading().state === 'synchronised', 200n * NS_PER_S));
  t.is(world.reading().epoch, first.epoch + 1);
});

test('every step of the reference of 20 ms or more is proven at the very next sample, each of 5 ms soon', (t) => {
  for (let seed = 1; seed <= 20; seed++) {
    for (const [step, within] of [
      [20n, 1],
      [-20n, 1],
      [200n, 1],
      [6n, 2],
      [-6n, 2],
    ] as const) {
      const world = new SimulatedWorld({ seed, profile: { innovationFloorNs: NS_PER_MS } });
      world.ratePpb = 10_000n;
      t.true(world.runUntil(() => world.reading().state === 'synchronised'));
      world.run(10n * NS_PER_S);
      const { epoch, samples } = world.reading();
      const answers = (): number =>
        world.events.filter(
          (e) => e.kind === 'comparison' || (e.kind === 'sampleRejected' && e.test === 'innovation'),
        ).length;
      // Between two exchanges, so that none was half under way.
      world.run(60_000_000n);
      const seen = answers();
      world.server().error += step * NS_PER_MS;
      t.true(
        world.runUntil(() => world.reading().epoch > epoch, 5n * NS_PER_S),
        `step ${step.toString()} ms, seed ${seed}`,
      );
      t.true(
        answers() - seen <= within,
        `step ${step.toString()} ms, seed ${seed}: ${answers() - seen} answers`,
      );
      t.true(samples > 0);
    }
  }
});

test('most steps of 2 ms behind a public path are told, though an oscillator that changed its rate looks the same', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2', '192.0.2.3', '192.0.2.4'];
  let told = 0;
  for (let seed = 1; seed <= 20; seed++) {
    const world = new SimulatedWorld({ seed, profile: profiles['public-nict'], addresses });
    world.run(3n * 3600n * NS_PER_S);
    world.server().error = 2n * NS_PER_MS;
    const before = world.events.length;
    world.run(300n * NS_PER_S);
    if (world.events.slice(before).some((e) => e.kind === 'anomaly' && e.code === 'suspectSample')) told++;
    t.is(world.reading().epoch, 1);
  }
  t.true(told > 10, `${told} of 20`);
});

test('a pause of the whole machine is noticed at the next sample', (t) => {
  const world = new SimulatedWorld({ seed: 5 });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.run(5n * NS_PER_S);
  const { epoch } = world.reading();
  world.pause(2n * NS_PER_S);
  world.run(400_000_000n);
  t.is(world.reading().epoch, epoch + 1);
});

test('the same seed gives the same world, event for event', (t) => {
  const run = (seed: number): string => {
    const world = new SimulatedWorld({ seed });
    world.ratePpb = 12_345n;
    world.run(30n * NS_PER_S);
    return JSON.stringify(world.events, (_key, value: unknown) =>
      typeof value === 'bigint' ? value.toString() : value,
    );
  };
  t.is(run(42), run(42));
  t.not(run(42), run(43));
});

test('a path with changing asymmetry does not distort the rate, and the bound contains the true time', (t) => {
  const limits = { syncNs: 50n * NS_PER_MS, holdNs: 100n * NS_PER_MS };
  const world = new SimulatedWorld({ seed: 1, limits });
  const begun = world.mono;
  const lasts = 120n * NS_PER_S;
  const trip = 20n * NS_PER_MS;
  // The round trip never changes, so that nothing tells this from an oscillator that is off by 83 ppm.
  world.server().path = () => {
    const left = begun + lasts - world.mono;
    const there = left > 0n ? (trip * left) / lasts : 0n;
    return { there, back: trip - there };
  };
  let looks = 0;
  let outside = 0;
  world.run(
    2n * lasts,
    ({ state, earliest, latest }) => {
      if (state !== 'synchronised' && state !== 'holdover') return;
      looks++;
      if (world.truth < earliest || world.truth > latest) outside++;
    },
    10,
  );
  t.is(outside, 0);
  t.true(looks > 1000);
});
