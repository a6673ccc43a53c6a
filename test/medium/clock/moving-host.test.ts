/**
 * Tests a node whose reference is the host's chronyd, while the host slews its oscillator faster than assumed, the oscillator jumps, or the
 * wall clock is set. Throughout, chronyd reports the true time correctly.
 */

import test from 'ava';
import type { ClockEvent } from '#clock/core/events.js';
import { Discipline } from '#clock/core/discipline.js';
import type { HostReport } from '#clock/core/host-clock/host-report.js';
import { freshMemory } from '#clock/core/memory.js';
import { hostProfile, profiles } from '#clock/core/profile.js';
import { readingAt } from '#clock/core/reading.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, monoNs, taiNs } from '#base/time/types.js';
import type { ClockReading, TaiNs } from '#base/time/types.js';
import { followingView } from '../../support/clock/chronyd-view.js';
import { SimulatedCluster } from '../../support/clock/simulated-cluster.js';

const PPM = 1_000n;
const START_POSIX = 1_795_478_400n * NS_PER_S;
const profile = hostProfile(profiles.leased);

/** A host whose chronyd follows NICT over a path of so much round trip; it admits half of it and is right. */
class MovingHost {
  readonly discipline: Discipline;
  readonly events: ClockEvent[] = [];
  /** Rate of TAI against the oscillator minus one, parts per billion. */
  ratePpb = 0n;
  wallMinusMono = START_POSIX - 1_000n * NS_PER_S;
  readonly #rootDelay: number;
  #mono = 1_000n * NS_PER_S;
  #posix = START_POSIX;
  #nextPoll = 0n;

  constructor(rootDelayNs: bigint) {
    this.#rootDelay = Number(rootDelayNs) / 1e9;
    this.discipline = new Discipline(
      {
        sources: [{ name: 'host', role: 'monitor', profile, refid: null, references: ['192.0.2.9'] }],
        profile: { ...profile, samplesNeeded: 8 },
        limits: { syncNs: 10n * NS_PER_MS, holdNs: 50n * NS_PER_MS },
        leap: { list: builtinLeapTable, entries: [] },
        seed: 1,
      },
      freshMemory,
      this.#moment(),
    );
    this.#input({ kind: 'addresses', source: 'host', addresses: ['127.0.0.1'] });
  }

  get truth(): TaiNs {
    return taiNs(this.#posix + 37n * NS_PER_S);
  }

  reading(): ClockReading {
    const mono = monoNs(this.#mono);
    const { table } = this.discipline;
    return readingAt(this.discipline.published(), mono, mono, table, null);
  }

  get samples(): number {
    return this.discipline.published().samples;
  }

  /** The oscillator stands still for so long: suspended, or the machine paused. */
  jump(ns: bigint): void {
    this.#posix += ns;
  }

  run(ns: bigint, look: () => boolean = () => true): void {
    const step = 50n * NS_PER_MS;
    for (let done = 0n; done < ns; done += step) {
      this.#mono += step;
      this.#posix += step + (step * this.ratePpb) / NS_PER_S;
      this.#input({ kind: 'tick' });
      if (this.#mono >= this.#nextPoll) this.#report();
      if (!look()) return;
    }
  }

  #report(): void {
    this.#nextPoll = this.#mono + NS_PER_S;
    const wall = this.#mono + this.wallMinusMono;
    const mono = monoNs(this.#mono);
    const report: HostReport = {
      m1: mono,
      m4: mono,
      ...followingView(wall, { correction: Number(this.#posix - wall) / 1e9, rootDelay: this.#rootDelay }),
      combined: [],
      wallMinusMono: { lo: this.wallMinusMono - 1_000n, hi: this.wallMinusMono + 1_000n },
    };
    this.#input({ kind: 'hostReport', source: 'host', address: '127.0.0.1', report });
  }

  #moment() {
    return { mono: monoNs(this.#mono), wallNs: this.#mono + this.wallMinusMono };
  }

  #input(input: object): void {
    const effects = this.discipline.handle({ ...input, ...this.#moment() } as Parameters<
      Discipline['handle']
    >[0]);
    for (const effect of effects) if (effect.kind === 'event') this.events.push(effect.event);
  }
}

function served(rootDelayNs: bigint): MovingHost {
  const host = new MovingHost(rootDelayNs);
  host.run(60n * NS_PER_S);
  if (host.reading().state !== 'synchronised') throw new Error(host.reading().state);
  return host;
}

test('a host that slews beyond ρ is disrupted within three samples once its error is half the round trip', (t) => {
  for (const rootDelay of [2n * NS_PER_MS, 8n * NS_PER_MS]) {
    for (const ppm of [200n, 500n, 2_000n, 80_000n]) {
      const host = served(rootDelay);
      const { epoch } = host.reading();
      host.ratePpb = ppm * PPM;
      const slewing = host.discipline.published().known?.bound;
      const atHalf: number[] = [];
      let error = 0n;
      let outside = 0;
      host.run(120n * NS_PER_S, () => {
        const reading = host.reading();
        if (reading.epoch !== epoch) return false;
        error += ((host.ratePpb - (slewing?.rhoPpb ?? 0n)) * 50n * NS_PER_MS) / NS_PER_S;
        if (error > rootDelay / 2n) atHalf.push(reading.samples);
        else if (host.truth < reading.earliest || host.truth > reading.latest) outside++;
        return true;
      });
      const name = `${ppm.toString()} ppm, round trip ${rootDelay.toString()} ns`;
      t.is(host.reading().epoch, epoch + 1, name);
      t.is(outside, 0, name);
      const after = host.samples - (atHalf[0] ?? host.samples);
      t.true(after <= 3, `${name}: ${after.toString()} samples after`);
    }
  }
});

test('an oscillator that jumps by more than the round trip is found by the next sample; a wall clock that is set disturbs nothing', (t) => {
  const host = served(2n * NS_PER_MS);
  const { epoch } = host.reading();
  for (const step of [50n, -80n, 3_600_000n]) {
    host.wallMinusMono += step * NS_PER_MS;
    let outside = 0;
    host.run(10n * NS_PER_S, () => {
      const reading = host.reading();
      if (host.truth < reading.earliest || host.truth > reading.latest) outside++;
      return true;
    });
    t.is(outside, 0);
    t.is(host.reading().state, 'synchronised');
    t.is(host.reading().epoch, epoch, 'chronyd has set the wall clock: its correction says so');
  }
  const { samples } = host.reading();
  host.jump(3n * NS_PER_MS);
  host.run(10n * NS_PER_S, () => host.reading().epoch === epoch);
  t.is(host.reading().epoch, epoch + 1);
  t.true(host.samples - samples <= 1);
});

test('among peers a slewed host is outvoted within two rounds of an error of half the round trip to the reference', (t) => {
  for (const ppm of [300n, 2_000n, 80_000n]) {
    const cluster = new SimulatedCluster({ seed: 31 });
    cluster.runUntil(() => cluster.states().every((state) => state === 'synchronised'));
    cluster.run(2n * NS_PER_S);
    const slewed = cluster.node('osaka');
    const { epoch, rhoPpb } = slewed.reading();
    // 4 ms to the reference and 4 ms back; among the peers 0.1 to 0.6 ms.
    const half = 4n * NS_PER_MS;
    slewed.ratePpb += ppm * PPM;
    const start = slewed.mono;
    cluster.runUntil(() => slewed.reading().epoch > epoch, 120n * NS_PER_S);
    const error = ((slewed.mono - start) * (ppm * PPM - BigInt(rhoPpb))) / NS_PER_S;
    const twoRounds = (ppm * PPM * 400n * NS_PER_MS) / NS_PER_S;
    t.is(slewed.reading().epoch, epoch + 1);
    t.true(error <= half + twoRounds, `${ppm.toString()} ppm: seen at an error of ${error.toString()} ns`);
    t.true(cluster.states().filter((state) => state === 'synchronised').length === 2, 'the others go on');
  }
});
