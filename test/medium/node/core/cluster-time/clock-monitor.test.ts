/** Tests that the log records each change of state of a node's clock once and with its reason, and records no disruption that did not happen. */

import test from 'ava';
import { OLDEST_VERSION } from '#state-machine/state.js';
import type { NodeCommand as Statement } from '#state-machine/commands/node-commands.js';
import type { ClockService } from '#clock/index.js';
import { ClockEventCounts } from '#node/runtime/timekeeping/counts.js';
import { ClockStateMonitor } from '#node/core/cluster-time/clock-monitor.js';
import type { Logger } from '#node/core/environment.js';
import type { Proposals } from '#node/core/proposing/proposals.js';
import type { SignedProposals } from '#node/core/proposing/signed-proposals.js';
import type { Spool } from '#node/core/proposing/spool.js';
import { OwnMeasurements } from '#node/core/sessions/own-measurements.js';
import { NodeCommands } from '#node/core/proposing/node-commands.js';
import { NS_PER_MS, NS_PER_S, monoNs } from '#base/time/types.js';
import type { ClockState } from '#base/time/types.js';
import { SimulatedWorld } from '../../../../support/clock/simulated-world.js';
import type { WorldOptions } from '../../../../support/clock/simulated-world.js';
import { S, SmallCluster } from '../../../../support/node/core/small-cluster.js';

type Transition = Extract<Statement, { kind: 'clockTransition' }>;

/** A clock on virtual time, and a node that watches it as a whole one does: it looks ten times a second. */
class WatchedClock {
  readonly world: SimulatedWorld;
  readonly records: Statement[] = [];
  readonly notices: Parameters<Logger['notify']>[0][] = [];
  readonly #watch = new ClockStateMonitor({ notify: (notice) => this.notices.push(notice) });
  readonly #nodeCommands: NodeCommands;
  #told = 0;

  constructor(options: WorldOptions) {
    this.world = new SimulatedWorld(options);
    const spool = { record: (statement: Statement) => this.records.push(statement) } as unknown as Spool;
    const random = (length: number): Uint8Array => new Uint8Array(length);
    this.#nodeCommands = new NodeCommands(
      'n1',
      random(16),
      random,
      { proposals: {} as unknown as Proposals, signedProposals: {} as unknown as SignedProposals },
      spool,
      () => OLDEST_VERSION,
      new OwnMeasurements(() => monoNs(0n)),
    );
  }

  /** @param heartbeat of the clock's worker, if it is dead: then no event comes either */
  run(ns: bigint, heartbeat?: bigint): void {
    const { world } = this;
    for (const end = world.mono + ns; world.mono < end;) {
      world.run(100n * NS_PER_MS);
      // The reading shows a change before its event is delivered.
      const reading = world.reading(heartbeat === undefined ? world.mono : monoNs(heartbeat));
      this.#watch.check(reading, this.#nodeCommands);
      if (heartbeat !== undefined) continue;
      for (const event of world.events.slice(this.#told))
        if (event.kind === 'transition') this.#watch.changed(event, reading, this.#nodeCommands);
      this.#told = world.events.length;
    }
  }

  runUntil(state: ClockState): void {
    for (let i = 0; this.world.reading().state !== state; i++) {
      if (i > 10_000) throw new Error(`never ${state}`);
      this.run(NS_PER_S);
    }
  }

  get isAheadOfRecords(): boolean {
    return this.#watch.isAheadOfRecords(this.world.reading());
  }

  get alarms(): readonly string[] {
    return this.notices.flatMap(({ severity, message }) => (severity === 'alarm' ? [message] : []));
  }

  get story(): readonly string[] {
    return this.records
      .filter((record): record is Transition => record.kind === 'clockTransition')
      .map(({ from, to, reason }) => `${from} → ${to}: ${reason ?? 'seen'}`);
  }
}

const START = ['unsynchronised → acquiring: firstSample', 'acquiring → synchronised: acquired'];

test('recovery from a bound that was too wide is no disruption, on record or as an alarm', (t) => {
  const clock = new WatchedClock({
    seed: 1,
    profile: { rhoColdPpb: 1_000_000n, rhoFloorPpb: 1_000_000n },
  });
  clock.runUntil('synchronised');
  clock.world.server().up = false;
  clock.runUntil('outOfTolerance');
  clock.world.server().up = true;
  clock.runUntil('synchronised');
  t.deepEqual(clock.story, [
    ...START,
    'synchronised → holdover: noSamples',
    'holdover → outOfTolerance: boundAboveHoldLimit',
    'outOfTolerance → acquiring: reacquiring',
    'acquiring → synchronised: acquired',
  ]);
  t.is(clock.alarms.length, 1);
  t.regex(clock.alarms[0] ?? '', /from holdover to outOfTolerance \(boundAboveHoldLimit\)/);
  const allClear = 'the clock is back: it went from acquiring to synchronised';
  t.deepEqual(clock.notices.slice(1), [{ severity: 'info', code: 'CLOCK_STATE', message: allClear }]);
});

test('an excess rate and the operator’s release are each recorded with their cause', (t) => {
  const clock = new WatchedClock({
    seed: 6,
    profile: { rhoColdPpb: 1_000_000n, rhoFloorPpb: 500_000n },
    limits: { syncNs: 50n * NS_PER_MS, holdNs: 100n * NS_PER_MS },
  });
  clock.world.ratePpb = 300_000n;
  clock.world.server().path = () => ({ there: 10_000n, back: 10_000n });
  clock.runUntil('outOfTolerance');
  clock.world.ratePpb = 10_000n;
  clock.world.input({ kind: 'release', what: 'latch', number: 1 });
  clock.runUntil('synchronised');
  const held = clock.story.findIndex((line) => line.endsWith('→ outOfTolerance: excessRate'));
  t.deepEqual(clock.story.slice(held + 1), ['outOfTolerance → unsynchronised: released', ...START]);
  t.false(clock.story.some((line) => line.includes('disrupted')));
  t.is(clock.alarms.length, 1, 'the release is none');
  const rate = clock.records.find(
    (record) => record.kind === 'clockTransition' && record.reason === 'excessRate',
  );
  t.regex((rate as Transition).detail ?? '', /off by -?\d+ ppb/);
});

test('an empty intersection is on record with both statements that exclude each other', (t) => {
  const clock = new WatchedClock({ seed: 3 });
  clock.runUntil('synchronised');
  clock.world.server().error = 200n * NS_PER_MS;
  const { epoch } = clock.world.reading();
  clock.run(3n * NS_PER_S);
  const disruption = clock.records.find(
    (record): record is Transition => record.kind === 'clockTransition' && record.to === 'disrupted',
  );
  t.is(disruption?.clock.epoch, epoch + 1);
  t.is(disruption?.reason, 'emptyIntersection');
  t.regex(disruption?.detail ?? '', /nict .*\d/);
});

test('after a stall of the node, a new epoch is ahead of the records until its event is handled', (t) => {
  const clock = new WatchedClock({ seed: 3 });
  clock.runUntil('synchronised');
  t.false(clock.isAheadOfRecords);
  clock.world.server().error = 200n * NS_PER_MS;
  // Only the clock's worker runs.
  clock.world.run(60n * NS_PER_S);
  t.is(clock.world.reading().state, 'synchronised');
  t.true(clock.isAheadOfRecords);
  clock.run(100n * NS_PER_MS);
  t.false(clock.isAheadOfRecords);
});

test('disruptions are counted, not epochs', (t) => {
  const clock = new WatchedClock({ seed: 3 });
  for (const move of [1n, 2n, 3n]) {
    clock.runUntil('synchronised');
    clock.world.server().error = move * 200n * NS_PER_MS;
    clock.run(NS_PER_S);
  }
  t.is(clock.world.reading().state, 'quarantined');
  t.deepEqual(
    clock.alarms.map((alarm) => alarm.includes('until people release it')),
    [false, false, true],
  );
  clock.world.input({ kind: 'release', what: 'latch', number: 1 });
  clock.runUntil('synchronised');
  const silent = { on: () => () => undefined } as unknown as ClockService;
  t.is(new ClockEventCounts(silent, clock.world.events).counts.disruptions, 3);
  t.true(clock.world.reading().epoch > 4, 'the start and the release began epochs, too');
});

test('when the clock worker dies, the later state changes of its readings are still recorded', (t) => {
  const clock = new WatchedClock({ seed: 4 });
  clock.runUntil('synchronised');
  clock.run(2n * NS_PER_S, clock.world.mono);
  t.deepEqual(clock.story, [...START, 'synchronised → holdover: seen']);
});

test('a step of the reference disrupts every node of a cluster, and the proof is recorded', (t) => {
  const cluster = new SmallCluster(21);
  const serving = (): boolean => cluster.nodes.every(({ clock }) => clock?.state === 'synchronised');
  const disruptions = (): ReturnType<SmallCluster['records']> =>
    cluster.records('clockTransition').filter((record) => record.get('to') === 'disrupted');
  cluster.until(() => cluster.leader !== undefined && serving(), 30n * S, 'every clock serves');
  cluster.reference.step(200n * NS_PER_MS);
  cluster.until(() => disruptions().length >= 3, 30n * S, 'every disruption is on record');
  cluster.run(3n * S);
  t.deepEqual(
    disruptions().map((record) => record.get('reason')),
    ['emptyIntersection', 'emptyIntersection', 'emptyIntersection'],
  );
  t.deepEqual(
    disruptions()
      .map((record) => record.get('node'))
      .sort(),
    ['n1', 'n2', 'n3'],
  );
  t.deepEqual(cluster.fatal, []);
});
