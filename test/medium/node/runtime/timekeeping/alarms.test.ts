/** Tests that the production clock's findings about its time sources reach the operator as warnings and alarms. */

import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { ClockAlarms } from '#node/runtime/timekeeping/alarms.js';
import { holdoverLeft } from '#node/runtime/timekeeping/holdover.js';
import { noticedErrors } from '#base/time/monitor-votes.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import {
  SimulatedWorld,
  symmetricPath,
  type WorldOptions,
} from '../../../../support/clock/simulated-world.js';

type Monitors = Readonly<Record<string, readonly [roundTripMs: bigint, operator?: string]>>;

const offered: Monitors = { cloudflare: [4n, 'Cloudflare'], ptb: [245n, 'PTB'], netnod: [260n, 'Netnod'] };

class Site {
  readonly world: SimulatedWorld;
  readonly journal: string[] = [];
  readonly #alarms: ClockAlarms;

  constructor(monitors: Monitors, more: Partial<WorldOptions> = {}) {
    const entries = Object.entries(monitors);
    this.world = new SimulatedWorld({
      seed: 1,
      profile: { ...profiles['public-nict'], maxDelayNs: NS_PER_S },
      addresses: ['192.0.2.1', '192.0.2.2'],
      monitors: Object.keys(monitors),
      operators: Object.fromEntries(
        entries.flatMap(([name, [, of]]) => (of === undefined ? [] : [[name, of]])),
      ),
      ...more,
    });
    for (const [name, [roundTripMs]] of entries) {
      this.world.server(name).authenticated = true;
      this.world.server(name).path = symmetricPath((roundTripMs * NS_PER_MS) / 2n, NS_PER_MS);
    }
    this.#alarms = new ClockAlarms(
      {
        notify: ({ severity, code, about = '' }) => this.journal.push(`${severity} ${code} ${about}`.trim()),
      },
      this.world.mono,
    );
  }

  get status() {
    return { ...this.world.discipline.status(), workerDelayMs: 0 };
  }

  /** @returns the state of the clock afterwards */
  run(ns: bigint): string {
    for (let passed = 0n; passed < ns; passed += MINUTE) {
      this.world.run(MINUTE);
      this.#alarms.update(this.status, this.world.mono, this.world.truth - 37n * NS_PER_S);
    }
    return this.world.reading().state;
  }

  /** Makes these servers wrong alike. */
  wrong(ms: bigint, ...names: readonly string[]): this {
    for (const name of names) this.world.server(name).error = ms * NS_PER_MS;
    return this;
  }
}

test('a reference that is 60 ms off raises the alarm of the one monitor that is near enough, and stops nothing', (t) => {
  const site = new Site(offered).wrong(60n, 'nict');
  t.is(site.run(HOUR), 'synchronised');
  t.deepEqual(site.journal, ['alarm CLOCK_CONTRADICTED cloudflare']);
});

test('a monitor raises no alarm with two wrong samples or without authentication, and calls its alarm off when it agrees again', (t) => {
  const site = new Site({ near: [4n], plain: [4n] }).wrong(90n, 'plain');
  site.world.server('plain').authenticated = false;
  site.run(HOUR);
  site.wrong(90n, 'near').run(7n * MINUTE);
  site.wrong(0n, 'near').run(HOUR);
  t.deepEqual(site.journal, []);
  site.wrong(90n, 'near').run(15n * MINUTE);
  site.wrong(0n, 'near').run(5n * MINUTE);
  t.deepEqual(site.journal, ['alarm CLOCK_CONTRADICTED near', 'info CLOCK_CONTRADICTED near']);
});

test('a reference that is 5 s off is stopped within a quarter of an hour, although one of three monitors is silent', (t) => {
  const site = new Site(offered).wrong(5_000n, 'nict');
  site.world.server('netnod').up = false;
  t.is(site.run(15n * MINUTE), 'quarantined');
});

test('two monitors stop the clock only if they name two operators, and outnumber those that tell them from the reference', (t) => {
  const two: Monitors = { a: [4n, 'A'], b: [4n, 'B'] };
  const cases: readonly (readonly [string, Monitors, string])[] = [
    ['two names', two, 'quarantined'],
    ['no names', { a: [4n], b: [4n] }, 'synchronised'],
    ['one name', { ...two, b: [4n] }, 'synchronised'],
    ['one name in two spellings', { ...two, b: [4n, 'a '] }, 'synchronised'],
    ['one supporter', { ...two, c: [4n, 'C'] }, 'quarantined'],
    ['two supporters', { ...two, c: [4n, 'C'], d: [4n] }, 'synchronised'],
    ['two that are too far to tell', { ...two, c: [245n, 'C'], d: [260n, 'D'] }, 'quarantined'],
  ];
  for (const [name, monitors, state] of cases)
    t.is(new Site(monitors).wrong(60n, 'a', 'b').run(HOUR), state, name);
});

test('the errors that are stated as noticed are noticed, and clearly smaller ones are not', (t) => {
  const sound = new Site(offered);
  sound.run(2n * HOUR);
  const heard = sound.status.sources
    .filter(({ role }) => role === 'monitor')
    .map((source) => ({ ...source, uncertaintyNs: source.lastUncertaintyNs }));
  const { latest, best } = sound.world.reading();
  const { alarmNs, stopNs } = noticedErrors(heard, latest - best);
  const outcomeOf = (ns: bigint | null, moreMs: bigint): string => {
    const site = new Site(offered).wrong((ns ?? 0n) / NS_PER_MS + moreMs, 'nict');
    return site.run(2n * HOUR) === 'quarantined' ? 'stop' : site.journal.length > 0 ? 'alarm' : 'nothing';
  };
  t.deepEqual(
    [outcomeOf(alarmNs, -5n), outcomeOf(alarmNs, 5n), outcomeOf(stopNs, -5n), outcomeOf(stopNs, 5n)],
    ['nothing', 'alarm', 'alarm', 'stop'],
  );
});

test('a monitor that is silent for an hour raises a warning, whether or not it ever answered', (t) => {
  const site = new Site(offered);
  site.world.server('ptb').up = false;
  site.run(59n * MINUTE);
  t.deepEqual(site.journal, []);
  site.world.server('netnod').up = false;
  site.run(61n * MINUTE);
  site.world.server('ptb').up = true;
  site.run(5n * MINUTE);
  t.deepEqual(site.journal, [
    'warning CLOCK_MONITOR_SILENT ptb',
    'warning CLOCK_MONITOR_SILENT netnod',
    'info CLOCK_MONITOR_SILENT ptb',
  ]);
});

test('a refusal of service is a warning until a release, or until its day is over', (t) => {
  for (const isReleased of [true, false]) {
    const site = new Site({}, { profile: profiles.leased, addresses: ['192.0.2.1'] });
    Object.assign(site.world.server(), { stratum: 0, refid: 'DENY' });
    site.run(2n * MINUTE);
    Object.assign(site.world.server(), { stratum: 1, refid: 'NICT' });
    if (isReleased) site.world.input({ kind: 'release', what: 'latch', number: 1 });
    else site.world.pause(DAY);
    t.is(site.run(2n * MINUTE), 'synchronised');
    t.deepEqual(site.journal, ['warning CLOCK_DENIED nict', 'info CLOCK_DENIED nict']);
  }
});

test('a clock whose path is too long for taaStop says so, instead of acquiring in silence', (t) => {
  const site = new Site({}, { limits: { syncNs: NS_PER_MS, holdNs: 2n * NS_PER_MS } });
  t.is(site.run(10n * MINUTE), 'acquiring');
  t.deepEqual(site.journal, ['warning CLOCK_WAITS']);
});

test('without its reference a clock serves as long as it predicted, and stops within two seconds after', (t) => {
  for (const age of [2n * MINUTE, 20n * MINUTE, 3n * HOUR]) {
    const site = new Site({});
    const { world } = site;
    world.ratePpb = 20_000n;
    site.run(age);
    world.server().up = false;
    const predicted = holdoverLeft(site.status, world.reading());
    world.run(predicted / 2n);
    const left = holdoverLeft(site.status, world.reading());
    t.true(left > predicted / 2n - NS_PER_S && left < predicted / 2n + NS_PER_S);
    world.run(predicted / 2n);
    t.is(world.reading().state, 'holdover');
    world.run(2n * NS_PER_S);
    t.is(world.reading().state, 'outOfTolerance');
    t.is(holdoverLeft(site.status, world.reading()), 0n);
  }
});

test('a wrong address is one warning, which stands through the daily tests and ends once the address is right', (t) => {
  const site = new Site({}, { addresses: ['192.0.2.1', '192.0.2.2', '192.0.2.3'] });
  site.run(2n * HOUR);
  site.world.server().errorAt.set('192.0.2.2', 30n * NS_PER_MS);
  site.run(3n * DAY);
  t.deepEqual(site.journal, ['warning CLOCK_ADDRESS_WRONG 192.0.2.2']);
  site.world.server().errorAt.clear();
  site.run(DAY);
  t.deepEqual(site.journal.slice(1), ['info CLOCK_ADDRESS_WRONG 192.0.2.2']);
});
