/** Tests that a node's clock stays true when the node starts on a new host whose chronyd corrects the oscillator's frequency only an hour later. */

import test from 'ava';
import type { HostView } from '#clock/core/host-clock/host-sync.js';
import { decodeMemory, encodeMemory, freshMemory } from '#clock/core/memory.js';
import { HOUR, MINUTE, NS_PER_S } from '#base/time/types.js';
import { followingView } from '../../support/clock/chronyd-view.js';
import { distantSite, type Site } from '../../support/clock/distant-site.js';
import type { SimulatedWorld } from '../../support/clock/simulated-world.js';
import { runs } from '../../support/runs.js';

const STEP = 20n * NS_PER_S;
const FIRST_CORRECTION = 70n * MINUTE;
const SETTLED = 2n * HOUR;

/** A host whose crystal is off, with a chronyd that started with the node. */
class NewHost {
  world: SimulatedWorld;
  wrongReadings = 0;
  /** The states in which the clock was seen. */
  readonly states = new Set<string>();
  chronydAnswers = true;
  readonly #site: Site;
  readonly #crystalPpm: number;
  #age = 0n;

  constructor(crystalPpm: number, site: Partial<Site> = {}) {
    this.#site = { seed: 1, roundTripMs: 3, hasChronyd: true, ...site };
    this.#crystalPpm = crystalPpm;
    this.world = distantSite(this.#site);
  }

  restart(): void {
    const memory = decodeMemory(encodeMemory(this.world.discipline.memory(true))) ?? freshMemory;
    this.world = distantSite({ ...this.#site, memory, start: this.world.truth });
  }

  runTo(age: bigint): this {
    for (const { world } = this; this.#age < age; this.#age += STEP) {
      // After its first correction, chronyd slews away at its limit what the crystal has added up.
      const slewPpm = -7 * Math.sign(this.#crystalPpm);
      world.ratePpb = BigInt(1000 * (this.#age < FIRST_CORRECTION ? this.#crystalPpm : slewPpm));
      world.input({ kind: 'hostView', view: this.chronydAnswers ? this.#view() : null });
      world.run(STEP);
      const { state, earliest, latest } = world.reading();
      this.states.add(state);
      const isServed = state === 'synchronised' || state === 'holdover';
      if (isServed && (world.truth < earliest || world.truth > latest)) this.wrongReadings++;
    }
    return this;
  }

  get rhoPpm(): number {
    return Math.floor(this.world.reading().rhoPpb / 1000);
  }

  #view(): HostView {
    const wallNs = this.world.truth;
    // Before its first update, chronyd states a skew of 0.
    if (this.#age < FIRST_CORRECTION) return followingView(wallNs, { leap: 3, refid: 0 });
    return followingView(wallNs, { frequencyPpm: this.#crystalPpm, skewPpm: this.#age < SETTLED ? 3 : 0.2 });
  }
}

test('a first start before chronyd has settled serves the true time throughout, and narrows its assumption afterwards', (t) => {
  for (let seed = 0; seed < runs(20); seed++)
    for (const crystalPpm of [25, -40]) {
      const host = new NewHost(crystalPpm, { seed, roundTripMs: [3, 11, 22][seed % 3] ?? 3 });
      host.runTo(5n * MINUTE).states.clear();
      t.is(host.runTo(SETTLED).rhoPpm, 50);
      t.true(host.runTo(4n * HOUR).rhoPpm < 20);
      t.is(host.wrongReadings, 0, `seed ${seed}`);
      t.deepEqual(
        [...host.states.values()].filter((state) => state !== 'holdover'),
        ['synchronised'],
      );
    }
});

test('a clock that does not ask chronyd serves a wrong interval on such a host', (t) => {
  t.true(new NewHost(-40, { hasChronyd: false }).runTo(SETTLED).wrongReadings > 0);
});

test('a restart does not end the caution of a first start, and does not bring it back once chronyd has settled', (t) => {
  const host = new NewHost(-40).runTo(10n * MINUTE);
  host.restart();
  t.is(host.runTo(SETTLED).rhoPpm, 50);
  host.runTo(SETTLED + MINUTE).restart();
  t.false(host.world.discipline.awaitsChronyd);
  t.is(host.wrongReadings, 0);
});

test('a node that has served before, or whose chronyd does not answer, relies on the measured rate after half an hour', (t) => {
  const experienced = new NewHost(10, { memory: { ...freshMemory, highWaterTai: 1n } });
  const alone = new NewHost(10);
  alone.chronydAnswers = false;
  for (const host of [experienced, alone]) t.true(host.runTo(45n * MINUTE).rhoPpm < 20);
});

test('while an unsettled chronyd corrects by more than the cold assumption covers, no time is served', (t) => {
  const host = new NewHost(46).runTo(FIRST_CORRECTION);
  host.states.clear();
  t.deepEqual([...host.runTo(SETTLED).states], ['disrupted']);
  t.is(host.world.discipline.status().waitsFor, 'chronyd');
  t.is(host.runTo(SETTLED + 5n * MINUTE).world.reading().state, 'synchronised');
  t.is(host.wrongReadings, 0);
});
