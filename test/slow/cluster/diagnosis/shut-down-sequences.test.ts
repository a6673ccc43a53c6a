/**
 * Tests that orderly shutdowns of TSAs raise no alarm, and that real losses of service are reported no later than by release 0.11.0. Both
 * versions of `ServiceMonitor` watch generated sequences of shutdowns, losses, suspensions and restarts.
 */

import test from 'ava';
import * as service from '#node/runtime/monitors/service.js';
import { importFrom } from '../../../support/cluster/builds/other-builds.js';
import { RELEASE_0_11, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { LEASE_S, LeaseWorld, WatchingNode, type Tsa } from '../../../support/diagnosis/lease-world.js';
import { runs } from '../../../support/runs.js';
import { Prng } from '../../../support/simulation/prng.js';

/** Within this time a lease ends, and the node reports that. */
const SETTLED_S = LEASE_S + 45;
/** A node checks every five seconds. */
const CHECK_S = 6;

const events = [
  'shutDown',
  'shutDown',
  'vanish',
  'vanish',
  'return',
  'suspend',
  'restart',
  'dismiss',
] as const;
type Event = (typeof events)[number];

class Sequence {
  readonly steps: string[] = [];
  readonly faults: string[] = [];
  /** Seconds in which only 0.11.0 alarmed, and seconds in which both did. */
  spared = 0;
  alarmed = 0;
  readonly #prng: Prng;
  readonly #world: LeaseWorld;
  readonly #node: WatchingNode;
  readonly #released: WatchingNode;
  /** When each TSA was last shut down outside a suspension. Unit: s. */
  readonly #shutDownAt = new Map<Tsa, number>();
  /** When the truth last allowed this program to be silent. Unit: s. */
  #excusedAt = -Infinity;
  #isSettled = true;

  constructor(seed: number, released: typeof service) {
    this.#prng = new Prng(seed);
    this.#world = new LeaseWorld(this.#prng.between(1, 5));
    this.#node = new WatchingNode(this.#world, service.ServiceMonitor);
    this.#released = new WatchingNode(this.#world, released.ServiceMonitor);
  }

  step(): void {
    const event = this.#prng.pick(events);
    const tsa = this.#prng.pick(this.#world.tsas);
    const seconds = this.#prng.pick([CHECK_S, 25, SETTLED_S, SETTLED_S, SETTLED_S]);
    const wasQuiet = this.#isSettled && !this.#node.isAlarmed;
    this.steps.push(`${event} ${tsa.id}, ${seconds} s`);
    this.#happen(event, tsa);
    for (let second = 0; second < seconds; second += 1) this.#passSecond();
    this.#isSettled = seconds === SETTLED_S;
    if (!this.#node.isAlarmed) return;
    if (wasQuiet && (event === 'shutDown' || event === 'restart'))
      this.faults.push(`${event} starts an alarm`);
    if (this.#isSettled && this.#vanished.length === 0)
      this.faults.push('an alarm stands although no TSA has vanished');
  }

  get #vanished(): readonly Tsa[] {
    return this.#world.tsas.filter(({ state }) => state === 'vanished');
  }

  #happen(event: Event, tsa: Tsa): void {
    const nodes = [this.#node, this.#released];
    if (event === 'suspend') this.#world.isSuspended = !this.#world.isSuspended;
    if (event === 'vanish' && tsa.state === 'running') tsa.state = 'vanished';
    if (event === 'dismiss' && this.#node.isAlarmed) for (const node of nodes) node.dismiss();
    if (event === 'shutDown' && tsa.state === 'running') {
      tsa.state = 'shutDown';
      if (!this.#world.isSuspended) this.#shutDownAt.set(tsa, this.#world.now);
      for (const node of nodes) node.recordShutDown(tsa);
    }
    if (event === 'return') {
      tsa.state = 'running';
      this.#shutDownAt.delete(tsa);
      for (const node of nodes) node.shutDowns.set(tsa.id, null);
    }
    if (event === 'restart') {
      // 0.11.0 keeps its memory here. It would otherwise forget shutdowns during a suspension, and raise false alarms.
      this.#node.shutDowns.clear();
      for (const node of nodes) node.restart();
    }
  }

  #passSecond(): void {
    const world = this.#world;
    world.passSecond();
    const lastShutDown = Math.max(...this.#shutDownAt.values());
    const missing = world.tsas.filter(
      ({ state, certifiedAt }) => state !== 'shutDown' && certifiedAt + LEASE_S < world.now,
    );
    if (missing.every(({ certifiedAt }) => certifiedAt + LEASE_S < lastShutDown)) this.#excusedAt = world.now;
    if (this.#node.isAlarmed && !this.#released.isAlarmed)
      this.faults.push('an alarm that 0.11.0 does not raise');
    if (!this.#released.isAlarmed) return;
    if (this.#node.isAlarmed) this.alarmed += 1;
    else this.spared += 1;
    // If a false alarm of 0.11.0 stands when a real loss begins, this program still takes the usual delay.
    const isLate = !this.#node.isAlarmed && world.now - this.#excusedAt > 30 + 2 * CHECK_S;
    if (isLate) this.faults.push('a real loss is raised later than by 0.11.0');
  }
}

test('no orderly shutdown starts an alarm, and no real loss is raised later than by 0.11.0', async (t) => {
  t.timeout(900_000);
  const { directory } = await releasedProgram(RELEASE_0_11);
  const released = await importFrom<typeof service>(directory, 'src/node/runtime/monitors/service.js');
  const total = { spared: 0, alarmed: 0 };
  for (let seed = 0; seed < runs(2000); seed += 1) {
    const sequence = new Sequence(seed, released);
    while (sequence.steps.length < 16 && sequence.faults.length === 0) sequence.step();
    t.deepEqual(sequence.faults.slice(0, 1), [], `seed ${seed}:\n${sequence.steps.join('\n')}`);
    total.spared += sequence.spared;
    total.alarmed += sequence.alarmed;
  }
  t.true(
    total.spared > 0 && total.alarmed > 0,
    'the sequences hold both false alarms of 0.11.0 and real losses',
  );
});
