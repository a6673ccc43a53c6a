/** Tests that an unusable time source is logged once, with the reason and a remedy, and is logged again when it becomes usable. */
import test from 'ava';
import type { RejectionTest } from '#clock/core/events.js';
import { refusalReasons, refusalText } from '#clock/core/sources/refusal-reasons.js';
import { RefusalMonitor } from '#clock/core/sources/refusal-monitor.js';
import { profiles } from '#clock/core/profile.js';
import { NS_PER_S, monoNs } from '#base/time/types.js';
import { SimulatedWorld } from '../../support/clock/simulated-world.js';

const MINUTE = 60n * NS_PER_S;

/** Anomalies about sources, and kisses. */
const told = ({ events }: SimulatedWorld): readonly string[] =>
  events.flatMap((event) => {
    if (event.kind === 'kod') return [`kiss ${event.code}`];
    return event.kind === 'anomaly' && event.code.startsWith('source')
      ? [`${event.code} ${event.source ?? ''}: ${event.detail}`]
      : [];
  });

test('the journal says why a reference in local mode gives no time', (t) => {
  const world = new SimulatedWorld({ seed: 8, profile: profiles.leased });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  // What ntpd and Windows say once they follow nothing but themselves.
  world.server().refid = 'LOCL';
  world.run(5n * MINUTE);
  t.deepEqual(told(world), [
    'sourceRefused nict: no usable time from 192.0.2.1: server has no reference and gives its own clock ' +
      '(local or orphan mode); bring its reference back, or name another server',
  ]);
  t.is(world.reading().state, 'holdover');
  world.server().refid = 'NICT';
  world.run(MINUTE);
  t.is(told(world)[1], 'sourceUsable nict: 192.0.2.1 gives usable time again');
  t.is(told(world).length, 2);
});

test('an unsynchronised server is reported once, as unsynchronised', (t) => {
  const world = new SimulatedWorld({ seed: 9, profile: profiles.leased });
  Object.assign(world.server(), { stratum: 0, leap: 3, refid: '' });
  world.run(5n * MINUTE);
  t.deepEqual(told(world), [
    `sourceRefused nict: no usable time from 192.0.2.1: ${refusalText('synchronised')}`,
  ]);
  t.is(world.discipline.sourceStatus()[0]?.rejectedBy['notKissOfDeath'], undefined);
});

test('a lost response, a few refused ones, or one silent address of two are not reported', (t) => {
  const at = (seconds: number) => monoNs(BigInt(seconds) * NS_PER_S);
  const watch = new RefusalMonitor();
  const refusals = (test: RejectionTest, ...seconds: readonly number[]): readonly number[] =>
    seconds.filter((second) => watch.refused(test, at(second)));
  t.deepEqual(refusals('stratumAllowed', 0, 1, 2, 3), [], 'for three seconds');
  t.deepEqual(refusals('stratumAllowed', 40, 41, 42), [40]);
  t.deepEqual(refusals('authentic', 43, 44), [43], 'another reason is news');
  t.true(watch.accepted());
  t.false(watch.accepted());
  t.deepEqual(refusals('answered', 100, 110, 120, 130, 140, 150, 160), [], 'packets get lost');
  t.deepEqual(refusals('answered', 170, 180), [170]);
  t.deepEqual(refusals('synchronised', 181, 182, 183), [183], 'another address answers');
  t.deepEqual(refusals('answered', 190, 200), []);
  t.true(watch.accepted());
  for (let second = 300; second < 900; second += 20) {
    t.false(watch.refused('answered', at(second)));
    t.false(watch.accepted());
  }
});

test('every reason for refusing a sample has a one-line remedy', (t) => {
  for (const [name, { what, remedy }] of Object.entries(refusalReasons)) {
    t.regex(what, /^[^.;\n]{8,90}$/, name);
    t.regex(remedy, /^[a-z][^\n]{10,140}[^.]$/, name);
  }
});
