import test from 'ava';
import { Random } from '../../support/clock/random.js';
import { SimulatedWorld, symmetricPath } from '../../support/clock/simulated-world.js';
import { AddressMonitor } from '#clock/core/sources/address-monitor.js';
import {
  afterKiss,
  fullBudget,
  mayAsk,
  noBackOff,
  questionsLeft,
  refill,
  spend,
} from '#clock/core/budget.js';
import { Discipline } from '#clock/core/discipline.js';
import { machineStep } from '#clock/core/machine.js';
import type { Assessment, ClockMachine, MachineEvent, MachineLimits } from '#clock/core/machine.js';
import { freshMemory } from '#clock/core/memory.js';
import { isServing } from '#clock/core/peer-relation.js';
import { SourcePolling } from '#clock/core/sources/polling.js';
import { profiles } from '#clock/core/profile.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { clockStates, monoNs, NS_PER_S } from '#base/time/types.js';
import type { ClockReading, ClockState } from '#base/time/types.js';
import { runs } from '../../support/runs.js';

const HOUR = 3600n * 1_000_000_000n;
const limits: MachineLimits = {
  samplesNeeded: 8,
  addressesNeeded: 2,
  staleAfterNs: 600n,
  syncNs: 10n,
  holdNs: 50n,
};
const ready: Assessment = {
  samples: 8,
  addresses: 2,
  ageNs: 0n,
  halfWidthNs: 5n,
  aboveHighWater: true,
  inDoubt: false,
};
const machine = (state: ClockState, other: Partial<ClockMachine> = {}): ClockMachine => ({
  state,
  epoch: 4,
  disruptions: [],
  rateHeld: false,
  disputed: false,
  ...other,
});

const assess = (facts: Partial<Assessment>): MachineEvent => ({
  kind: 'assess',
  facts: { ...ready, ...facts },
});
const sample: MachineEvent = { kind: 'sample' };
const disruption: MachineEvent = { kind: 'disruption', reason: 'emptyIntersection', wallNs: 10n ** 15n };
const released: MachineEvent = { kind: 'released', inDoubt: false };

test('the clock changes its state as the table of transitions says', (t) => {
  const rows: [ClockState, string, MachineEvent, ClockState, number][] = [
    ['unsynchronised', 'sample', sample, 'acquiring', 4],
    ['unsynchronised', 'ready without a sample', assess({}), 'unsynchronised', 4],
    ['acquiring', 'sample', sample, 'acquiring', 4],
    ['acquiring', 'ready', assess({}), 'synchronised', 4],
    ['acquiring', 'too few samples', assess({ samples: 7 }), 'acquiring', 4],
    ['acquiring', 'one address', assess({ addresses: 1 }), 'acquiring', 4],
    ['acquiring', 'stale', assess({ ageNs: 601n }), 'acquiring', 4],
    ['acquiring', 'wide', assess({ halfWidthNs: 11n }), 'holdover', 4],
    ['acquiring', 'too wide', assess({ halfWidthNs: 51n }), 'acquiring', 4],
    ['acquiring', 'in doubt among the peers', assess({ inDoubt: true }), 'acquiring', 4],
    ['acquiring', 'below the high-water mark', assess({ aboveHighWater: false }), 'acquiring', 4],
    ['acquiring', 'carried by its standard', assess({ samples: 0, isCarried: true }), 'holdover', 4],
    ['acquiring', 'resumed', assess({ samples: 0, isResumed: true }), 'synchronised', 4],
    ['acquiring', 'resumed, but stale', assess({ ageNs: 601n, isResumed: true }), 'holdover', 4],
    ['synchronised', 'good', assess({}), 'synchronised', 4],
    ['synchronised', 'stale', assess({ ageNs: 601n }), 'holdover', 4],
    ['synchronised', 'above the sync limit', assess({ halfWidthNs: 11n }), 'holdover', 4],
    ['synchronised', 'at the hold limit', assess({ halfWidthNs: 50n }), 'holdover', 4],
    ['synchronised', 'above the hold limit', assess({ halfWidthNs: 51n }), 'outOfTolerance', 4],
    ['holdover', 'good', assess({}), 'synchronised', 4],
    ['holdover', 'stale', assess({ ageNs: 601n }), 'holdover', 4],
    ['holdover', 'carried by its standard', assess({ isCarried: true }), 'holdover', 4],
    ['holdover', 'the reference has jumped', assess({ waitsAfterJump: true }), 'holdover', 4],
    ['holdover', 'above the hold limit', assess({ halfWidthNs: 51n }), 'outOfTolerance', 4],
    ['outOfTolerance', 'good bound is not enough', assess({}), 'outOfTolerance', 4],
    ['outOfTolerance', 'sample', sample, 'acquiring', 5],
    ['disrupted', 'good bound is not enough', assess({}), 'disrupted', 4],
    ['disrupted', 'sample', sample, 'acquiring', 4],
    ['quarantined', 'sample', sample, 'quarantined', 4],
    ['quarantined', 'ready', assess({}), 'quarantined', 4],
    ['quarantined', 'disruption', disruption, 'quarantined', 4],
    ['quarantined', 'operator', released, 'unsynchronised', 5],
    ...clockStates
      .filter((s) => s !== 'quarantined')
      .map((s): [ClockState, string, MachineEvent, ClockState, number] => [
        s,
        'disruption',
        disruption,
        'disrupted',
        5,
      ]),
    ...clockStates
      .filter((s) => s !== 'quarantined')
      .map((s): [ClockState, string, MachineEvent, ClockState, number] => [
        s,
        'excess rate',
        { kind: 'excessRate' },
        'outOfTolerance',
        5,
      ]),
    ...clockStates
      .filter((s) => s !== 'quarantined')
      .map((s): [ClockState, string, MachineEvent, ClockState, number] => [
        s,
        'reference anomaly',
        { kind: 'referenceAnomaly' },
        'quarantined',
        5,
      ]),
    ['unsynchronised', 'operator', released, 'unsynchronised', 5],
    ...clockStates
      .filter((s) => s !== 'quarantined' && s !== 'unsynchronised')
      .map((s): [ClockState, string, MachineEvent, ClockState, number] => [
        s,
        'nothing to release',
        released,
        s,
        4,
      ]),
    ['synchronised', 'a doubt is released', { kind: 'released', inDoubt: true }, 'unsynchronised', 5],
    ['synchronised', 'the reference jumped', { kind: 'revised', reason: 'referenceJumped' }, 'holdover', 5],
    [
      'synchronised',
      'an address was outvoted',
      { kind: 'revised', reason: 'addressOutvoted' },
      'synchronised',
      5,
    ],
    ['unsynchronised', 'moved while nothing was known', { kind: 'moved' }, 'unsynchronised', 5],
    ['quarantined', 'moved while nothing was known', { kind: 'moved' }, 'quarantined', 5],
    ['synchronised', 'read with a wrong TAI − UTC', { kind: 'leapLearnt' }, 'unsynchronised', 5],
    ['quarantined', 'read with a wrong TAI − UTC', { kind: 'leapLearnt' }, 'quarantined', 4],
  ];
  for (const [from, what, event, to, epoch] of rows) {
    const step = machineStep(machine(from), event, limits);
    t.is(step.machine.state, to, `${from}, ${what}`);
    t.is(step.machine.epoch, epoch, `${from}, ${what}: epoch`);
    // A change has a reason, and only a change has one.
    const changed = from !== to || epoch !== 4;
    t.is(step.reason !== null, changed, `${from}, ${what}: reason`);
  }
});

test('answers that a busy host reads late do not mark the oscillator as absurd', (t) => {
  const held: number[] = [];
  for (let seed = 80; seed < runs(180, 100); seed++) {
    const world = new SimulatedWorld({ seed });
    world.server().path = (random) => ({
      there: 50_000n + random.ns(0n, 150_000n),
      back: 60_000n + random.ns(0n, 150_000n) + (random.chance(0.85) ? random.ns(0n, 80_000_000n) : 0n),
    });
    world.run(6n * NS_PER_S);
    if (world.events.some((event) => event.kind === 'transition' && event.reason === 'excessRate'))
      held.push(seed);
  }
  t.deepEqual(held, []);
});

test('a passing queue on the line does not mark the oscillator as absurd, and the bound still contains the true time', (t) => {
  const stopped: string[] = [];
  for (const [most, forS] of [
    [15, 150],
    [30, 300],
    [40, 400],
    [40, 200],
  ] as const) {
    for (let seed = 1; seed <= runs(6, 2); seed++) {
      const world = new SimulatedWorld({ seed, profile: profiles.leased });
      world.ratePpb = 2_000n;
      const begins = world.mono + HOUR;
      world.server().path = (random) => {
        const since = Number(world.mono - begins) / 1e9 / forS;
        const queue = most * Math.max(0, Math.min(since, 1, 3 - since));
        const there = 2_000_000n;
        const back = 2_000_000n + BigInt(Math.round(queue * 1e6));
        return { there: there + random.ns(0n, 50_000n), back: back + random.ns(0n, 50_000n) };
      };
      let outside = 0;
      const look = ({ state, earliest, latest }: ClockReading): void => {
        if (!isServing(state)) return;
        if (world.truth < earliest || world.truth > latest) outside++;
      };
      world.run(HOUR + BigInt(4 * forS) * NS_PER_S, look, 0.1);
      t.is(outside, 0);
      if (world.events.some((event) => event.kind === 'transition' && event.reason === 'excessRate'))
        stopped.push(`${most} ms in ${forS} s, seed ${seed}`);
    }
  }
  t.deepEqual(stopped, []);
});

test('an absurd rate stays latched until an operator releases it, whatever samples arrive', (t) => {
  const held = machineStep(machine('synchronised'), { kind: 'excessRate' }, limits).machine;
  t.true(held.rateHeld);
  t.is(machineStep(held, sample, limits).machine.state, 'outOfTolerance');
  const free = machineStep(held, released, limits).machine;
  t.is(free.state, 'unsynchronised');
  t.false(free.rateHeld);
});

test('a clock that waits for an operator does not acquire time again, whatever else happens to it', (t) => {
  const after = (from: ClockMachine, ...events: MachineEvent[]): ClockMachine =>
    events.reduce((current, event) => machineStep(current, event, limits).machine, from);
  const disputed = after(machine('synchronised'), { ...disruption, reason: 'disputed' });
  const rateHeld = after(machine('synchronised'), { kind: 'excessRate' });
  const rows: [string, ClockMachine, MachineEvent][] = [
    ['a dispute, then another disruption', disputed, disruption],
    ['a dispute, then outvoted samples', disputed, { kind: 'reacquire' }],
    ['a dispute, then a leap second is learnt', disputed, { kind: 'leapLearnt' }],
    ['an absurd rate, then outvoted samples', rateHeld, { kind: 'reacquire' }],
  ];
  for (const [what, held, event] of rows) {
    t.false(isServing(after(held, event, sample, assess({})).state), what);
    t.is(after(held, event, released, sample, assess({})).state, 'synchronised', `${what}, and a release`);
  }
});

test('a dispute that has ended counts among a clock’s disruptions, unless the clock was only its witness', (t) => {
  const disputed = machine('disrupted', { disputed: true, disruptions: [10n, 20n] });
  const disruptionsAfter = (isWitness: boolean) =>
    machineStep(disputed, { kind: 'disputeEnded', isWitness }, limits).machine.disruptions;
  t.deepEqual(disruptionsAfter(false), [10n, 20n]);
  t.deepEqual(disruptionsAfter(true), [10n]);
});

test('three disruptions latch if they lie within one hour of wall time, four in two hours do not', (t) => {
  const minute = 60_000_000_000n;
  const at = (times: bigint[]): ClockState =>
    times.reduce(
      (m, minutes) =>
        machineStep(
          { ...m, state: m.state === 'quarantined' ? m.state : 'synchronised' },
          { kind: 'disruption', reason: 'innovation', wallNs: minutes * minute },
          limits,
        ).machine,
      machine('synchronised'),
    ).state;
  t.is(at([0n, 20n, 40n]), 'quarantined');
  t.is(at([0n, 40n, 80n, 120n]), 'disrupted');
  t.is(at([0n, 40n]), 'disrupted');
  t.is(at([600n, 620n, 0n]), 'disrupted', 'the host’s clock was set back by ten hours');
});

test('the budget fills evenly, and gains nothing from a clock set back', (t) => {
  const profile = profiles['public-nict'];
  const hour = 3_600_000_000_000n;
  let budget = fullBudget(profile, 0n);
  let asked = 0;
  for (let next = spend(budget); next !== null; next = spend(budget)) {
    budget = next;
    asked++;
  }
  t.is(asked, profile.budgetBurst);
  t.is(questionsLeft(refill(budget, profile, hour / 2n)), profile.budgetPerHour / 2);
  t.is(questionsLeft(refill(budget, profile, 100n * hour)), profile.budgetBurst);
  const back = refill(budget, profile, -hour);
  t.is(questionsLeft(back), 0);
  t.is(questionsLeft(refill(back, profile, -hour + hour / 2n)), 8);
  // Looking often must not lose what a short time gains.
  let often = budget;
  for (let ms = 0n; ms <= 1_800_000n; ms += 10n) often = refill(often, profile, ms * 1_000_000n);
  t.true(questionsLeft(often) >= 7);
});

test('a crash loop at a public server stays within the hourly budget', (t) => {
  const profile = profiles['public-nict'];
  const source = { name: 'nict', role: 'reference', profile, refid: null } as const;
  const config = {
    sources: [source],
    profile,
    limits: { syncNs: 1n, holdNs: 1n },
    leap: { list: builtinLeapTable, entries: [] },
    seed: 1,
  };
  let memory = freshMemory;
  let asked = 0;
  // A crash every five seconds for six hours, each time right after the first question; only what was offered for
  // writing by then is remembered.
  for (let second = 0n; second < 6n * 3600n; second += 5n) {
    const moment = { mono: monoNs(10n ** 12n), wallNs: second * 1_000_000_000n };
    const clock = new Discipline(config, memory, moment);
    const effects = clock.handle({
      kind: 'addresses',
      source: 'nict',
      addresses: ['192.0.2.1', '192.0.2.2'],
      ...moment,
    });
    asked += effects.filter(({ kind }) => kind === 'ask').length;
    if (effects.some(({ kind }) => kind === 'remember')) memory = clock.memory();
  }
  t.true(asked <= 6 * profile.budgetPerHour + profile.budgetBurst, `${asked} questions`);
  t.true(asked >= 6 * profile.budgetPerHour - 2, `${asked} questions`);
});

test('kiss codes: RATE slows the source down, DENY stops the address for a day, others do nothing', (t) => {
  const profile = profiles['public-nict'];
  const day = 24n * 3_600_000_000_000n;
  const slower = afterKiss(noBackOff, 'RATE', 'a', profile, 0n);
  t.is(slower.pollFactor, 2);
  let slowest = slower;
  for (let i = 0; i < 20; i++) slowest = afterKiss(slowest, 'RATE', 'a', profile, 0n);
  t.is(slowest.pollFactor, 2, 'seven or eight questions an hour');
  for (let i = 0; i < 20; i++) slowest = afterKiss(slowest, 'RATE', 'a', profiles.leased, 0n);
  t.is(slowest.pollFactor, 16, 'a faster profile is slowed down more often');
  for (const code of ['DENY', 'RSTR']) {
    const denied = afterKiss(noBackOff, code, 'a', profile, 1_000n);
    t.false(mayAsk(denied, 'a', 1_000n + day - 1n));
    t.true(mayAsk(denied, 'a', 1_000n + day));
    t.true(mayAsk(denied, 'b', 1_000n));
    // A deadline that is further away than any back-off: the wall clock was wrong when it was set.
    t.true(mayAsk(denied, 'a', -day));
  }
  t.is(afterKiss(noBackOff, 'NTSN', 'a', profile, 0n), noBackOff);
});

test('addresses take turns, and a denied one is passed over', (t) => {
  const profile = { ...profiles.lab, jitterPermille: 0 };
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  polling.setAddresses(['a', 'b', 'c']);
  const ask = (n: number): string | null =>
    polling.due(BigInt(n) * profile.pollNs, BigInt(n) * profile.pollNs, false, 0.5);
  t.deepEqual([0, 1, 2, 3].map(ask), ['a', 'b', 'c', 'a']);
  polling.kiss('DENY', 'b', 0n, 0n);
  t.deepEqual([4, 5, 6].map(ask), ['c', 'a', 'c']);
  t.is(polling.due(6n * profile.pollNs + 1n, 0n, false, 0.5), null);
});

test('an address that does not answer is passed over, but for one turn in eight, until it answers again', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  polling.setAddresses(['a', 'b', 'X', 'Y']);
  let turn = 0n;
  const ask = (turns: number, dead: string, startingUp = false): string => {
    let asked = '';
    for (let i = 0; i < turns; i++, turn++) {
      const address = polling.due(turn * profile.pollNs, turn * profile.pollNs, startingUp, 0.5) ?? '-';
      if (dead.includes(address)) polling.unanswered(address);
      else polling.answered(address);
      asked += address;
    }
    return asked;
  };
  t.is(ask(19, 'XY'), 'abXYabababXabababaY', 'after the first round never two of them in a row');
  t.is(ask(9, 'Y'), 'abababaXa', 'X answers');
  t.is(ask(7, 'Y'), 'bXabXaY', 'and is asked like the others');
  t.is(ask(8, 'abXY'), 'abXaXaXY', 'all are silent: the two that answered last take turns');
  t.is(ask(6, 'bXY'), 'abXaaa', 'one answers: those that answered before get another chance');
  t.is(ask(6, 'bXY', true), 'bXYabX', 'a start needs two: all take turns until a second one answers');
});

test('whoever is silent, no address is asked twice within 16 s at a start', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0, budgetPerHour: 1000 };
  for (let seed = 1; seed <= runs(50); seed++) {
    const random = new Random(seed);
    const polling = new SourcePolling(profile, undefined, 0n, 0n);
    polling.setAddresses(['a', 'b', 'c', 'd'].slice(0, 2 + (seed % 3)));
    const last = new Map<string, bigint>();
    for (let mono = 0n; mono < HOUR; mono += NS_PER_S) {
      const address = polling.due(mono, mono, true, 0.5);
      if (address === null) continue;
      t.true(mono - (last.get(address) ?? -HOUR) >= profile.startPollNs, `${address} with seed ${seed}`);
      last.set(address, mono);
      if (random.chance(0.4)) polling.unanswered(address);
      else polling.answered(address);
    }
  }
});

test('a starting clock that has heard both addresses does not poll the remaining one more often', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  polling.setAddresses(['a', 'b']);
  let asked = '';
  for (let second = 0n; second < 90n; second++) {
    const now = second * NS_PER_S;
    const heardBoth = second > 8n;
    const address = polling.due(now, now, true, 0.5, heardBoth ? 1 : 2);
    if (address === null) continue;
    asked += `${address}${second.toString()} `;
    if (second === 24n) polling.unanswered(address);
    else polling.answered(address);
  }
  t.is(asked, 'a0 b8 a16 b24 a32 a48 a64 a80 ');
});

test('after a disruption the clock polls early, and serves time again within 70 s', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  for (let seed = 1; seed <= runs(10); seed++) {
    const world = new SimulatedWorld({ seed, profile: profiles['public-nict'], addresses });
    world.run(2n * HOUR + BigInt(seed) * 25n * NS_PER_S);
    world.input({ kind: 'suspended', forNs: NS_PER_S });
    const lost = world.mono;
    t.true((world.discipline.status().toSynchronisationNs ?? HOUR) <= 70n * NS_PER_S);
    t.true(
      world.runUntil(() => world.reading().state === 'synchronised' || world.reading().state === 'holdover'),
    );
    t.true(world.mono - lost <= 70n * NS_PER_S, `${(world.mono - lost).toString()} ns with seed ${seed}`);
  }
});

test('a start that has its samples from one address asks the other at every second turn, until it answers', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  for (let seed = 1n; seed <= 8n; seed++) {
    const dead = ['192.0.2.2'];
    const world = new SimulatedWorld({
      seed: Number(seed),
      profile: profiles['public-nict'],
      addresses,
      dead,
    });
    world.run(HOUR + (seed * HOUR) / 15n);
    t.is(world.reading().state, 'acquiring');
    dead.pop();
    t.true(world.runUntil(() => isServing(world.reading().state), 660n * NS_PER_S));
  }
});

test('a host without IPv6 keeps the time of a reference whose name has IPv6 addresses too', (t) => {
  const dead = ['2001:db8::1', '2001:db8::2'];
  const addresses = [1, 2, 3, 4, 5].map((n) => `192.0.2.${n}`).concat(dead);
  const world = new SimulatedWorld({ seed: 5, profile: profiles['public-nict'], addresses, dead });
  world.server().path = symmetricPath(15_000_000n, 250_000n);
  t.true(
    world.runUntil(() => world.reading().state === 'synchronised' || world.reading().state === 'holdover'),
  );
  world.run(12n * HOUR);
  const lost = world.events.filter((e) => e.kind === 'transition' && e.to === 'outOfTolerance');
  t.is(lost.length, 0);
});

test('an address with unusable answers is skipped like a silent one', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const world = new SimulatedWorld({ seed: 5, profile: profiles['public-nict'], addresses });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  const exchange = { m1: world.mono, m4: world.mono, nonce: 1n, bytes: new Uint8Array(48) } as const;
  const useless = { ...exchange, authentication: 'none' } as const;
  world.input({ kind: 'answer', source: 'nict', address: '192.0.2.2', exchange: useless });
  const before = world.events.length;
  world.run(HOUR / 3n);
  const heard = world.events.slice(before).flatMap((e) => (e.kind === 'comparison' ? [e.address] : []));
  t.deepEqual(new Set(heard), new Set(['192.0.2.1']));
});

test('at a start the addresses that are needed anyway are asked in turn, none of them twice within 16 s', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const second = 1_000_000_000n;
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  t.is(polling.due(0n, 0n, true, 0.5), null, 'its name is still being looked up');
  polling.setAddresses(['a', 'b', 'c']);
  const asked = (from: bigint, to: bigint): string[] => {
    const found: string[] = [];
    for (let mono = from; mono < to; mono += second / 10n) {
      const address = polling.due(mono, mono, true, 0.5);
      if (address !== null) found.push(`${address}${(mono / second).toString()}`);
    }
    return found;
  };
  t.deepEqual(asked(second / 10n, 40n * second), ['a0', 'b8', 'c16', 'a24', 'b32']);
  polling.kiss('DENY', 'a', 40n * second, 40n * second);
  polling.kiss('DENY', 'b', 40n * second, 40n * second);
  t.deepEqual(
    asked(40n * second, 90n * second),
    ['c40', 'c56', 'c72', 'c88'],
    'the one that is left is not asked more often',
  );
});

test('an inconclusive answer causes a few early polls, which never use the budget for starts', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const second = 1_000_000_000n;
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  polling.setAddresses(['a', 'b']);
  const asked: string[] = [];
  const run = (from: bigint, to: bigint, doubt: 'late' | 'displaced'): void => {
    for (let mono = from * second; mono < to * second; mono += second) {
      const address = polling.due(mono, mono, false, 0.5);
      if (address === null) continue;
      asked.push(`${address}${(mono / second).toString()}`);
      polling.scheduleFollowUp(doubt, mono, mono);
    }
  };
  run(0n, 1000n, 'late');
  const late = ['a0', 'b16', 'a32', 'b48', 'a288', 'b304', 'a320', 'b336', 'a576'];
  t.deepEqual(asked.slice(0, 9), late, 'late ones: three times');
  asked.length = 0;
  run(1000n, 100_000n, 'late');
  t.true(asked.length <= (99_000 * profile.budgetPerHour) / 3600 + 6, `${asked.length} questions`);
  const left = polling.budget.milliTokens / 1000n;
  t.true(left >= BigInt(profile.budgetStartShare), `${left} questions are left for a start`);
  const rested = new SourcePolling(profile, undefined, 0n, 0n);
  rested.setAddresses(['a']);
  const again = [0n, 16n, 32n].map((at) => {
    t.is(rested.due(at * second, at * second, false, 0.5), at > 16n ? null : 'a');
    return at < 32n && rested.scheduleFollowUp('displaced', at * second, at * second);
  });
  t.deepEqual(again, [true, false, false], 'a displaced one: once, then it is told');
  asked.length = 0;
  polling.kiss('RATE', 'a', 100_000n * second, 100_000n * second);
  run(100_000n, 102_000n, 'late');
  t.true(asked.length <= 5, 'whoever was told to slow down asks nothing twice');
});

test('a restart asks no sooner than the run before would have', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const second = 1_000_000_000n;
  const before = new SourcePolling(profile, undefined, 0n, 0n);
  before.setAddresses(['a']);
  t.is(before.due(0n, 0n, true, 0.5), 'a');
  const firstAfter = (wallNs: bigint): bigint => {
    const polling = new SourcePolling(profile, before.memory(), 0n, wallNs);
    polling.setAddresses(['a']);
    for (let at = 0n; ; at++) {
      if (polling.due(at * second, wallNs + at * second, true, 0.5) !== null) return at;
    }
  };
  t.deepEqual(
    [5n, 40n, -100n].map((at) => firstAfter(at * second)),
    [11n, 0n, 16n],
  );
  before.kiss('RATE', 'a', 0n, 0n);
  t.is(firstAfter(5n * second), 475n, 'told to slow down: half as often as usual, also over a restart');
});

test('a RATE applies from the next poll on, and decays after many answers without another', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const second = 1_000_000_000n;
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  polling.setAddresses(['a']);
  const asked: bigint[] = [];
  for (let at = 0n; at < 100_000n; at++) {
    if (polling.due(at * second, at * second, false, 0.5) === null) continue;
    asked.push(at);
    if (asked.length < 3) polling.kiss('RATE', 'a', at * second, at * second);
    else polling.answered('a');
  }
  const gaps = asked.slice(1).map((at, i) => Number(at - (asked[i] as bigint)));
  t.deepEqual([...new Set(gaps)], [480, 240]);
  t.is(gaps.indexOf(240), 26, 'after two RATE and 24 answers');
});

test('ordinary questions come a quarter more slowly until the share for a start has filled up again', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const second = 1_000_000_000n;
  const spent = { budget: { milliTokens: 0n, updatedWallNs: 0n }, backOff: noBackOff };
  const polling = new SourcePolling(profile, spent, 0n, 0n);
  polling.setAddresses(['a', 'b']);
  const asked: bigint[] = [];
  for (let at = 0n; at < 40_000n; at++)
    if (polling.due(at * second, at * second, false, 0.5) !== null) asked.push(at);
  const gaps = new Set(asked.slice(1).map((at, i) => at - (asked[i] as bigint)));
  t.deepEqual([...gaps], [300n, 240n], 'none is left out: the clock would lose its time');
  t.true(polling.budget.milliTokens / 1000n >= BigInt(profile.budgetStartShare));
});

test('a clock behind a long path keeps its time after an outage has used up its budget', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const world = new SimulatedWorld({ seed: 5, profile: profiles['public-nict'], addresses });
  world.ratePpb = 10_000n;
  world.server().path = symmetricPath(32_500_000n, 200_000n);
  world.server().up = false;
  world.run(3n * HOUR);
  world.server().up = true;
  t.true(world.runUntil(() => isServing(world.reading().state), HOUR));
  world.run(12n * HOUR);
  const lost = world.events.filter((e) => e.kind === 'transition' && e.to === 'outOfTolerance');
  t.is(lost.length, 0);
});

test('after a long outage the first rough fit rejects no sample, although the oscillator is known', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2', '192.0.2.3'];
  for (let seed = 1; seed <= runs(100); seed++) {
    const world = new SimulatedWorld({ seed, profile: profiles['public-nict'], addresses });
    world.ratePpb = 5_000n;
    world.server().path = symmetricPath(4_000_000n, 3_000_000n);
    world.run(3n * HOUR);
    world.server().up = false;
    world.run(2n * HOUR);
    t.is(world.reading().state, 'outOfTolerance');
    world.server().up = true;
    world.run(2n * HOUR);
    t.false(
      world.events.some((e) => e.kind === 'transition' && e.to === 'disrupted'),
      `seed ${seed}`,
    );
  }
});

test('the time until the clock serves follows from pace and budget, and is unknown if no source can be polled', (t) => {
  const profile = { ...profiles['public-nict'], jitterPermille: 0 };
  const second = 1_000_000_000n;
  const fresh = new SourcePolling(profile, undefined, 0n, 0n);
  t.is(fresh.timeFor(8, 0n, 0n), null, 'no address');
  fresh.setAddresses(['a', 'b']);
  t.is(
    fresh.timeFor(8, 0n, 0n),
    57n * second,
    'two in turn, each of them every 16 s, and a second for the answer',
  );
  const used = (milliTokens: bigint): SourcePolling => {
    // The last question was asked 16 s ago, in which 0.071 of one came back.
    const budget = { milliTokens: milliTokens - 71n, updatedWallNs: -16n * second };
    const polling = new SourcePolling(profile, { budget, backOff: noBackOff }, 0n, 0n);
    polling.setAddresses(['a']);
    return polling;
  };
  t.is(used(8000n).timeFor(8, 0n, 0n), (7n * 16n + 1n) * second);
  // Six are missing, at 16 an hour.
  t.is(used(2000n).timeFor(8, 0n, 0n), (6n * 225n + 1n) * second);
  t.is(used(2000n).timeFor(8, 0n, 675n * second), (3n * 225n + 1n) * second, 'three requests later');
  fresh.kiss('DENY', 'a', 0n, 0n);
  fresh.kiss('DENY', 'b', 0n, 0n);
  t.is(fresh.timeFor(8, 0n, 0n), null, 'all of them have denied');
});

test('the time to synchronisation counts down, is zero while time is served, and is unknown in quarantine', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const world = new SimulatedWorld({ seed: 4, profile: profiles['public-nict'], addresses });
  const first = world.discipline.status().toSynchronisationNs ?? 0n;
  t.true(first > 45n * NS_PER_S && first <= 70n * NS_PER_S, first.toString());
  world.run(30n * NS_PER_S);
  const later = world.discipline.status().toSynchronisationNs ?? 0n;
  t.true(later < first - 20n * NS_PER_S, later.toString());
  t.true(
    world.runUntil(() => world.reading().state === 'synchronised', 31n * NS_PER_S),
    'within a minute in all',
  );
  t.is(world.discipline.status().toSynchronisationNs, 0n);
  const latched = new SimulatedWorld({ seed: 4, memory: { ...freshMemory, quarantined: true } });
  t.is(latched.discipline.status().toSynchronisationNs, null);
});

test('if only one address answers where two are needed, the wait is unknown, and the remedy is reported once', (t) => {
  const profile = profiles['public-nict'];
  const told = (world: SimulatedWorld): readonly string[] =>
    world.events.flatMap((e) => (e.kind === 'anomaly' && e.code === 'tooFewAddresses' ? [e.detail] : []));
  const single = new SimulatedWorld({ seed: 4, profile });
  t.is(single.discipline.status().toSynchronisationNs, null);
  single.run(600n * NS_PER_S);
  t.is(single.reading().state, 'acquiring');
  t.is(told(single).length, 1);
  t.regex(told(single)[0] ?? '', /have 1 address,.* from 2: add another server .* profile "leased"/);
  // A second one ends it.
  single.input({ kind: 'addresses', source: 'nict', addresses: ['192.0.2.1', '192.0.2.2'] });
  t.true((single.discipline.status().toSynchronisationNs ?? 0n) > 0n);
  t.true(single.runUntil(() => single.reading().state === 'synchronised', 1000n * NS_PER_S));
  t.is(told(single).length, 1);
});

test('a silent second address is reported once there would have been enough samples', (t) => {
  const watch = new AddressMonitor({ samplesNeeded: 8, addressesNeeded: 2 });
  t.is(watch.check({ samples: 0, addresses: 0, known: null }), null, 'names are still being looked up');
  t.is(watch.check({ samples: 7, addresses: 1, known: 2 }), null);
  t.regex(
    watch.check({ samples: 8, addresses: 1, known: 2 }) ?? '',
    /^8 samples came from 1 address, the others do not/,
  );
  t.true(watch.isShort);
  t.is(watch.check({ samples: 9, addresses: 1, known: 2 }), null, 'once');
  t.is(watch.check({ samples: 10, addresses: 2, known: 2 }), null);
  t.false(watch.isShort);
});

test('a release that was ordered while the node was down is applied once, unless the clock has lost its memory', (t) => {
  const quarantined = { ...freshMemory, quarantined: true, highWaterTai: 2n ** 62n };
  const releases = [
    { what: 'highWater', number: 12 },
    { what: 'latch', number: 10 },
  ] as const;
  const started = (released: number | null) => {
    const world = new SimulatedWorld({ seed: 3, memory: { ...quarantined, released } });
    world.input({ kind: 'releasesOnRecord', releases });
    return world;
  };
  const away = started(9);
  t.true(away.runUntil(() => away.reading().state === 'synchronised'));
  t.is(away.discipline.memory().released, 12);
  t.is(away.events.filter((e) => e.kind === 'anomaly' && e.code === 'released').length, 2);
  const before = away.events.length;
  away.input({ kind: 'releasesOnRecord', releases });
  t.false(
    away.events.slice(before).some((e) => e.kind === 'anomaly' && e.code === 'released'),
    'told again',
  );
  const half = started(10);
  half.run(5n * NS_PER_S);
  t.is(half.reading().state, 'quarantined', 'the release of the latch was carried out before this latch');
  const lost = started(null);
  lost.run(5n * NS_PER_S);
  t.is(lost.reading().state, 'quarantined');
  t.is(lost.discipline.memory().released, 12);
  // The entry after that state is applied again.
  lost.input({ kind: 'releasesOnRecord', releases: [{ what: 'latch', number: 13 }] });
  lost.run(5n * NS_PER_S);
  t.is(lost.reading().state, 'quarantined');
  lost.input({ kind: 'release', what: 'highWater', number: 14 });
  lost.input({ kind: 'release', what: 'latch', number: 15 });
  t.true(
    lost.runUntil(() => lost.reading().state === 'synchronised'),
    'a new one counts',
  );
});

test('two RATE kisses delay the first synchronisation by little more than an hour', (t) => {
  const addresses = ['192.0.2.1', '192.0.2.2'];
  const world = new SimulatedWorld({ seed: 3, profile: profiles['public-nict'], addresses });
  const server = world.server();
  server.stratum = 0;
  server.refid = 'RATE';
  t.true(world.runUntil(() => world.events.filter(({ kind }) => kind === 'kod').length === 2, HOUR));
  server.stratum = 1;
  server.refid = 'NICT';
  t.true(world.runUntil(() => world.reading().state === 'synchronised', (HOUR * 7n) / 6n));
});

test('after many RATE kisses the clock synchronises slowly, and then stays synchronised', (t) => {
  const world = new SimulatedWorld({
    seed: 3,
    profile: profiles['public-nict'],
    addresses: ['192.0.2.1', '192.0.2.2'],
  });
  const server = world.server();
  server.stratum = 0;
  server.refid = 'RATE';
  world.run(12n * HOUR);
  server.stratum = 1;
  server.refid = 'NICT';
  world.run(3n * HOUR);
  for (let minute = 0; minute < 12 * 60; minute++) {
    t.regex(world.reading().state, /synchronised|holdover/, `after ${minute} minutes`);
    world.run(HOUR / 60n);
  }
});

test('each time that was served far ahead of the reference is reported', (t) => {
  const world = new SimulatedWorld({ seed: 3 });
  const told = (): number =>
    world.events.filter((event) => event.kind === 'anomaly' && event.code === 'highWaterAhead').length;
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  for (const [times, error] of [-10n * NS_PER_S, -30n * NS_PER_S].entries()) {
    world.server().error = error;
    t.true(world.runUntil(() => told() > times));
    t.is(world.discipline.status().toSynchronisationNs, null);
    t.true(world.runUntil(() => world.reading().state === 'synchronised'));
    t.is(told(), times + 1);
  }
});

test('what was served between the last look and a disruption is not served again', (t) => {
  for (let seed = 1; seed <= runs(10); seed++) {
    const world = new SimulatedWorld({ seed });
    world.server().path = symmetricPath(35_000_000n, 1_000_000n);
    world.server().error = 2n * NS_PER_S + BigInt(seed) * 20_000_000n;
    t.true(world.runUntil(() => isServing(world.reading().state)));
    world.run(NS_PER_S);
    const { epoch } = world.reading();
    world.server().error = 0n;
    let last = world.reading().best;
    const look = ({ state, best }: ClockReading): void => {
      if (!isServing(state)) return;
      t.true(best >= last, `${(last - best).toString()} ns back with seed ${seed}`);
      last = best;
    };
    world.run(6n * NS_PER_S, look, 200);
    t.true(isServing(world.reading().state) && world.reading().epoch > epoch);
  }
});

test('a slowdown by RATE under a faster profile is capped when the profile changes', (t) => {
  const fast = new SourcePolling(profiles.leased, undefined, 0n, 0n);
  for (let i = 0; i < 20; i++) fast.kiss('RATE', 'a', 0n, 0n);
  t.is(fast.backOff.pollFactor, 16);
  t.is(new SourcePolling(profiles['public-nict'], fast.memory(), 0n, 0n).backOff.pollFactor, 2);
});
