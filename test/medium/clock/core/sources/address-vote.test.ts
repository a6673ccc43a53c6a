/**
 * Tests how a clock resolves a contradiction with the reference when the peers confirm that the clock's oscillator is sound. The clock asks
 * all server addresses of the reference, and their majority decides. A change of the network route must not stop the clock.
 */

import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { clockRefusal } from '#node/core/sessions/admission.js';
import { DAY, HOUR, MINUTE, NS_PER_S } from '#base/time/types.js';
import {
  anomaliesOf,
  cutOff,
  excludedBy,
  jumpOf,
  ms,
  reasonsOf,
  warmWorld,
  MACHINE,
  withWrong,
} from '../../../../support/clock/service/stories.js';
import type { ServiceWorld } from '../../../../support/clock/service/world.js';
import { symmetricPath } from '../../../../support/clock/simulated-world.js';
import { SITES } from '../../../../support/clock/three-sites.js';

const HALF = ['192.0.2.1', '192.0.2.2', ...MACHINE];

test('an address that is 5 ms off never enters the bound of a near site, and is outvoted', (t) => {
  const world = withWrong(['192.0.2.3'], ms(5));
  world.excuse(SITES, ['pause'], 3n * HOUR);
  world.run(3n * HOUR);
  t.deepEqual(excludedBy(world.sites.tokyo), ['192.0.2.3']);
});

test('nobody is audited until most addresses have confirmed the clock, which takes seconds', (t) => {
  const cluster = withWrong(MACHINE, ms(30));
  const site = cluster.sites.tokyo.world;
  const refusals = new Map<bigint, string | undefined>();
  site.adversary = () => refusals.set(site.mono, clockRefusal(site.reading(), ms(100))?.reason);
  cluster.run(HOUR);
  const paused = [...refusals].filter(([, reason]) => reason === 'CLOCK_DISPUTED').map(([mono]) => mono);
  t.true(paused.length > 0);
  t.true(
    [...refusals].some(
      ([mono, reason]) =>
        reason === undefined && mono > (paused[0] ?? 0n) && mono < (paused[0] ?? 0n) + 2n * NS_PER_S,
    ),
  );
});

test('addresses that stay divided keep the audits paused, are reported once, and leave the reserve for starts alone', (t) => {
  const world = withWrong(HALF, ms(200));
  const { tokyo } = world.sites;
  tokyo.world.server().loss = 0;
  world.excuse(['osaka', 'fukuoka'], ['alarm'], DAY);
  world.excuse(SITES, ['pause', 'outage'], 2n * HOUR);
  world.run(HOUR);
  t.true(tokyo.world.reading().isQuestioned);
  t.is(anomaliesOf(tokyo, 'tooFewAddresses').length, 1);
  t.deepEqual(excludedBy(tokyo), []);
  t.true(
    (tokyo.world.discipline.sourceStatus()[0]?.questionsLeft ?? 0) >=
      profiles['public-nict'].budgetStartShare,
  );
  world.around.errorAt.clear();
  world.run(2n * HOUR);
  t.true(world.serves('tokyo'));
});

test('a majority of addresses does not overrule the earlier bound: that is a jump, and the right addresses stay in use', (t) => {
  const world = withWrong([...HALF, '192.0.2.4', '192.0.2.5'], ms(40));
  world.excuse(SITES, ['alarm'], HOUR);
  world.run(30n * MINUTE);
  for (const name of SITES) {
    t.not(jumpOf(world.sites[name]), null, name);
    t.deepEqual(excludedBy(world.sites[name]), []);
  }
});

test('a bound that a wrong address has narrowed is rebuilt without it, in a new epoch and without a stop', (t) => {
  const world = warmWorld();
  const { tokyo } = world.sites;
  const host = tokyo.world;
  Object.assign(host.server(), { path: symmetricPath(ms(1), ms(1) / 50n), loss: 0 });
  world.run(3n * HOUR);
  // Without its peers, the clock takes a sample that drift may explain.
  const reconnect = cutOff(tokyo);
  world.run(2n * MINUTE);
  const { epoch, samples } = host.reading();
  world.excuseFalse(['tokyo'], { name: 'a wrong address', sizeNs: ms(3), forNs: 6n * MINUTE });
  world.excuse(['tokyo'], ['pause'], 6n * MINUTE);
  const { send } = host;
  host.send = (_source, address) => {
    world.around.errorAt.set(address, ms(3));
    host.send = send;
    return true;
  };
  while (host.reading().samples === samples) world.run(1n);
  t.true(host.reading().earliest > host.truth);
  reconnect();
  host.input({ kind: 'peerRounds', rounds: 2 });
  world.run(10n * MINUTE);
  t.deepEqual(excludedBy(tokyo), [...world.around.errorAt.keys()]);
  t.is(host.reading().epoch, epoch + 1);
  t.is(reasonsOf(tokyo).at(-1), 'addressOutvoted');
});

test('a clock that starts among two wrong addresses acquires the time of the others, without a disruption', (t) => {
  for (const wrong of [MACHINE, ['2001:db8::1', '2001:db8::2']]) {
    const world = warmWorld((cold) => void withWrong(wrong, ms(1000), cold));
    t.deepEqual(excludedBy(world.sites.osaka), wrong);
  }
});

function flipped(): ServiceWorld {
  const world = warmWorld(({ around }) => void (around.detours.tokyo = { there: 0n, back: ms(10) }));
  world.run(HOUR);
  world.after(2n * MINUTE, () => void (world.around.detours.tokyo = { there: ms(10), back: 0n }));
  return world;
}

test('a detour that changes its direction restarts the estimate, and neither stops the clock nor ends its epoch', (t) => {
  const world = flipped();
  const { tokyo } = world.sites;
  const { epoch } = tokyo.world.reading();
  world.run(HOUR);
  t.is(anomaliesOf(tokyo, 'routeChanged').length, 1);
  const { earliest, best, latest } = tokyo.world.reading();
  t.is(tokyo.world.reading().epoch, epoch);
  t.true(best - tokyo.world.truth > ms(3), 'the best time follows the new route');
  t.true(latest - earliest < ms(25), 'the hull is given up');
});

test('without a steady majority, a detour that changes its direction disrupts the clock', (t) => {
  const world = flipped();
  cutOff(world.sites.tokyo);
  world.excuse(['tokyo'], ['outage', 'doubt'], HOUR);
  world.run(HOUR);
  t.true(reasonsOf(world.sites.tokyo).includes('innovation'));
});

test('a contradiction stops the clock if the next round does not find the oscillator steady', (t) => {
  const world = warmWorld();
  const { tokyo } = world.sites;
  const { send } = tokyo.world;
  tokyo.world.send = (source, address) => {
    if (world.around.errorAt.size === 0) world.around.errorAt.set(address, ms(30));
    cutOff(tokyo);
    return send(source, address);
  };
  world.excuse(SITES, ['pause', 'outage', 'doubt'], HOUR);
  world.run(5n * MINUTE);
  t.true(reasonsOf(tokyo).includes('emptyIntersection'));
});

test('the drift of an outage is no change of route', (t) => {
  const world = warmWorld(({ around }) => void (around.swingPpb = 6_000));
  world.excuse(SITES, ['outage'], 3n * HOUR + 7n * MINUTE);
  world.around.hasUplink = false;
  world.run(3n * HOUR);
  world.around.hasUplink = true;
  world.run(HOUR);
  t.deepEqual(
    SITES.flatMap((name) => anomaliesOf(world.sites[name], 'routeChanged')),
    [],
  );
});
