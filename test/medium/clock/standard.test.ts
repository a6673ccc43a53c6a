/** Tests one clock with a frequency standard, on virtual time. test/slow/clock/standard.test.ts has three sites and outages of days. */

import test from 'ava';
import { decodeMemory, encodeMemory, freshMemory } from '#clock/core/memory.js';
import { ClockAlarms } from '#node/runtime/timekeeping/alarms.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { distantSite, type Site } from '../../support/clock/distant-site.js';
import { symmetricPath, type SimulatedWorld } from '../../support/clock/simulated-world.js';
import { SimulatedStandard } from '../../support/clock/sites-with-standards.js';

class Node {
  readonly world: SimulatedWorld;
  readonly standard: SimulatedStandard;
  readonly journal: string[] = [];
  readonly #alarms: ClockAlarms;

  constructor({ mayCarry = true, ...more }: Partial<Site> & { readonly mayCarry?: boolean } = {}) {
    this.world = distantSite({ seed: 1, roundTripMs: 3, standardPpb: 100n, ...more });
    this.standard = new SimulatedStandard(this.world.truth, 3n * HOUR, 20n);
    this.world.server('standard').count = this.standard.count;
    this.world.input({
      kind: 'limits',
      limits: { ...this.world.discipline.limits, policyVersion: 1, mayCarry },
    });
    this.#alarms = new ClockAlarms(
      { notify: ({ severity, message }) => this.journal.push(`${severity}: ${message}`) },
      this.world.mono,
    );
  }

  get status() {
    return { ...this.world.discipline.status(), workerDelayMs: 0 };
  }

  get promised(): bigint {
    return (this.status.servesUntilMono ?? this.world.mono) - this.world.mono;
  }

  run(ns: bigint): this {
    for (let passed = 0n; passed < ns; passed += MINUTE) {
      this.world.run(MINUTE);
      this.#alarms.update(this.status, this.world.mono, this.world.truth);
      const { state, earliest, latest } = this.world.reading();
      if (state === 'holdover' && (this.world.truth < earliest || this.world.truth > latest))
        this.journal.push('a wrong time');
    }
    return this;
  }

  /** @returns the state of the clock after that long without its reference */
  outage(ns: bigint): string {
    this.world.server().up = false;
    return this.run(ns).world.reading().state;
  }
}

test('a standard carries the clock only if the cluster allows it, and only if its answers are authenticated', (t) => {
  t.is(new Node().run(3n * HOUR).outage(3n * HOUR), 'holdover');
  const early = new Node({ mayCarry: false }).run(3n * HOUR);
  t.is(early.status.standard?.state, 'notEnabled');
  t.true(early.promised < 2n * HOUR);
  t.is(early.outage(3n * HOUR), 'outOfTolerance');
  t.false(early.world.events.some((event) => event.kind === 'comparison' && event.role === 'standard'));
  const plain = new Node();
  plain.world.server('standard').authenticated = false;
  t.is(plain.run(3n * HOUR).outage(3n * HOUR), 'outOfTolerance');
});

test('22 ms from NICT, a standard that was observed for two days carries the clock for five days', (t) => {
  const node = new Node({ roundTripMs: 22, standardSlowdown: 4n }).run(2n * DAY);
  t.is(node.outage(5n * DAY), 'holdover');
  t.false(node.journal.includes('a wrong time'));
});

test('while the reference answers, the standard neither narrows the bound nor counts as a sample', (t) => {
  const { world } = new Node({ roundTripMs: 11 }).run(3n * HOUR);
  const [reference] = world.discipline.sourceStatus();
  t.is(world.reading().samples, reference?.accepted ?? 0);
  world.server().up = false;
  const widthNow = (): bigint => world.reading().latest - world.reading().earliest;
  const before = widthNow();
  world.run(5n * MINUTE);
  t.true(widthNow() - before > 8n * NS_PER_MS, 'it grows at the rate of the oscillator');
  t.is(world.reading().outage, undefined);
  world.run(10n * MINUTE);
  t.true(widthNow() < before + 5n * NS_PER_MS);
  t.is(world.reading().samples, reference?.accepted ?? 0);
});

test('the assumed rate is one round trip over the time observed, until that is less than the declared rate', (t) => {
  const node = new Node({ roundTripMs: 11, standardSlowdown: 8n });
  const assumedAfter = (ns: bigint): number => Number(node.run(ns).status.standard?.assumedPpb);
  // 11 ms in 4 hours are 764 ppb.
  const early = assumedAfter(4n * HOUR);
  t.true(early > 764 && early < 1500, `${early}`);
  t.is(assumedAfter(2n * DAY), 100);
});

test('a standard that runs outside its declared rate is dropped with an alarm, and the clock serves on', (t) => {
  const node = new Node().run(3n * HOUR);
  node.standard.setRate(node.world.truth, 1_000n);
  node.run(3n * HOUR);
  t.regex(node.journal.join('\n'), /^alarm: .*standard was dropped.* more than the declared 100 ppb[^\n]*$/);
  t.is(node.world.reading().state, 'synchronised');
  t.true((node.status.standard?.assumedPpb ?? 0n) > 1_000n);
});

test('a standard without a declared stratum and refid is a warning', (t) => {
  const node = new Node({ standardIdentity: { refid: null } }).run(10n * MINUTE);
  const codes: string[] = [];
  const alarms = new ClockAlarms({ notify: ({ code }) => codes.push(code) }, node.world.mono);
  alarms.update(node.status, node.world.mono, node.world.truth);
  t.deepEqual(codes, ['CLOCK_STANDARD_UNDECLARED']);
});

test('one false answer of the reference does not cost the measurement of the standard', (t) => {
  const node = new Node();
  const { world } = node;
  Object.assign(world.server(), { path: symmetricPath(NS_PER_MS / 2n, 0n), loss: 0 });
  node.run(6n * HOUR);
  const accepted = world.reading().samples;
  world.server().error = 2n * NS_PER_MS;
  world.runUntil(() => world.reading().samples > accepted);
  world.server().error = 0n;
  t.is(world.discipline.memory().standard?.link.contradictions, 1);
  node.run(HOUR);
  t.deepEqual([node.journal, node.status.standard?.assumedPpb], [[], 100n]);
});

test('a step raises an alarm, which ends a day after the standard is measured anew', (t) => {
  const node = new Node({ standardSlowdown: 8n }).run(HOUR);
  node.standard.step(-NS_PER_S);
  node.run(3n * MINUTE);
  t.regex(node.journal.join('\n'), /^alarm: .*it has stepped by about -(1\.00\d* s|99\d\.\d+ ms)/);
  node.run(DAY + 5n * MINUTE);
  t.regex(node.journal[1] ?? '', /^info: called off/);
  t.true(node.promised > 9n * DAY);
});

test('a silent standard raises an alarm and is not counted on, and keeps its proof when it answers again', (t) => {
  const node = new Node().run(12n * HOUR);
  node.world.server('standard').up = false;
  t.true(node.run(2n * MINUTE).promised < 2n * HOUR);
  t.deepEqual(node.journal, []);
  t.regex(node.run(5n * MINUTE).journal.join(), /^alarm: the frequency standard standard has not answered/);
  node.world.server('standard').up = true;
  t.true(node.run(5n * MINUTE).promised > 10n * DAY);
  t.is(node.journal.length, 2);
});

test('a restart keeps the proof of the rate, unless the standard has another name', (t) => {
  const { world, standard } = new Node().run(12n * HOUR);
  const memory = decodeMemory(encodeMemory(world.discipline.memory(true))) ?? freshMemory;
  const promisedAfter = (name: string): bigint => {
    const next = new Node({
      start: world.truth,
      memory: { ...memory, ...(memory.standard && { standard: { ...memory.standard, name } }) },
    });
    next.world.server('standard').count = standard.count;
    return next.run(10n * MINUTE).promised;
  };
  t.true(promisedAfter('standard') > 7n * DAY);
  t.true(promisedAfter('another') < DAY);
});

test('a node without peers that restarts in an outage serves nothing, because nobody confirms its standard', (t) => {
  const { world, standard } = new Node().run(3n * HOUR);
  const next = new Node({ start: world.truth, memory: world.discipline.memory(true) });
  next.world.server('standard').count = standard.count;
  t.is(next.outage(HOUR), 'unsynchronised');
  t.is(next.status.standard?.state, 'unconfirmed');
});

test('a standard that answers with other values than declared is dropped, until the declared ones return', (t) => {
  // An appliance that falls back to its crystal, one whose holdover has timed out, and one that has its antenna again.
  for (const [said, text] of [
    [{ stratum: 12, refid: '\x7f\x7f\x01' }, 'stratum 12 and refid 127.127.1.0'],
    [{ stratum: 15 }, 'stratum 15 and refid RB'],
    [{ refid: 'GPS' }, 'stratum 1 and refid GPS'],
  ] as const) {
    const declared = { stratum: 1, refid: 'RB' };
    const node = new Node({ standardIdentity: declared, standardSlowdown: 4n });
    const server = Object.assign(node.world.server('standard'), declared);
    t.true(node.run(2n * HOUR).promised > 10n * HOUR);
    t.deepEqual(node.journal, []);
    Object.assign(server, said);
    t.true(node.run(HOUR).promised < 2n * HOUR, text);
    t.like(node.status.standard, { state: 'unexpected', assumedPpb: null });
    t.regex(
      node.journal.join('\n'),
      new RegExp(`^alarm: [^\\n]*answers with ${text}, which is not as declared[^\\n]*$`),
    );
    t.is(node.world.events.filter((event) => event.kind === 'anomaly').length, 1);
    Object.assign(server, declared);
    t.is(node.run(10n * MINUTE).status.standard?.state, 'ready');
  }
});

test('a standard without a declaration carries the clock, with a warning that names the values to declare', (t) => {
  const node = new Node({ standardIdentity: { refid: null }, standardSlowdown: 4n });
  Object.assign(node.world.server('standard'), { stratum: 12, refid: '\x7f\x7f\x01' });
  t.is(node.run(3n * HOUR).outage(3n * HOUR), 'holdover');
  t.is(node.journal.length, 1);
  t.regex(node.journal.join(), /^warning: .*add "stratum: 12, refid: 127.127.1.0".*its processor's crystal$/);
});

test('a standard at stratum 0 is measured, unless its refid is RATE, DENY or RSTR', (t) => {
  for (const refid of ['LOCL', 'GPS', 'DOWN', 'RATE', 'DENY', 'RSTR']) {
    const node = new Node({ standardIdentity: { stratum: 0, refid } });
    Object.assign(node.world.server('standard'), { stratum: 0, refid });
    const isKiss = ['RATE', 'DENY', 'RSTR'].includes(refid);
    t.is(node.run(10n * MINUTE).status.standard?.state, isKiss ? 'silent' : 'ready', refid);
    t.is(
      node.world.events.some(({ kind }) => kind === 'kod'),
      isKiss,
      refid,
    );
  }
});

test('the messages about a silent standard name its key, because a server ignores requests with a key of another type', (t) => {
  const node = new Node();
  node.world.server('standard').up = false;
  t.regex(node.run(6n * MINUTE).journal.join(), /AES-CMAC key, not for MD5 or SHA/);
  const details = node.world.events.flatMap((event) => (event.kind === 'anomaly' ? [event.detail] : []));
  t.regex(details.join(), /no answer; .* AES-CMAC key/);
});
