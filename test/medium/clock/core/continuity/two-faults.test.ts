/**
 * Tests that two simultaneous faults make no clock serve a false time, and leave no clock stuck. The simulation fails a test as soon as a
 * served interval misses the true time.
 */

import test from 'ava';
import { DAY, HOUR, MINUTE } from '#base/time/types.js';
import { NICT_ADDRESSES } from '../../../../support/clock/distant-site.js';
import {
  anomaliesOf,
  excludedBy,
  jumpOf,
  ms,
  reasonsOf,
  warmWorld,
} from '../../../../support/clock/service/stories.js';
import { ServiceWorld } from '../../../../support/clock/service/world.js';
import { NOVEMBER_2026 } from '../../../../support/clock/simulated-world.js';
import { SITES, type SiteName } from '../../../../support/clock/three-sites.js';

const waiting = (world: ServiceWorld): readonly SiteName[] =>
  SITES.filter((name) => jumpOf(world.sites[name]) !== null);
const auditing = (world: ServiceWorld): readonly SiteName[] =>
  SITES.filter((name) => world.serves(name) && world.sites[name].world.reading().isQuestioned !== true);
const release = (world: ServiceWorld, name: SiteName): void =>
  world.sites[name].world.input({ kind: 'release', what: 'latch', number: 1 });

function jump(world: ServiceWorld, byMs: number): void {
  world.excuse(SITES, ['pause', 'outage', 'alarm', 'doubt'], 3n * HOUR);
  world.around.jumpNs = ms(byMs);
}

/** Each request to these addresses is lost. */
function silence(world: ServiceWorld, addresses: readonly string[]): void {
  for (const { world: host } of Object.values(world.sites)) {
    const { send } = host;
    host.send = (source, address) => {
      host.server().loss = Number(addresses.includes(address));
      return send(source, address);
    };
  }
}

test('all clocks wait if the reference jumps five minutes after a change of route', (t) => {
  const route = ({ around }: ServiceWorld, there: bigint, back: bigint): void => {
    for (const name of SITES) around.detours[name] = { there, back };
  };
  const world = warmWorld((cold) => route(cold, 0n, ms(10)));
  route(world, ms(10), 0n);
  world.run(5n * MINUTE);
  jump(world, 1000);
  world.run(20n * MINUTE);
  t.deepEqual(waiting(world), SITES);
  t.true(reasonsOf(world.sites.tokyo).includes('emptyIntersection'), 'the samples seemed to creep');
});

test('all clocks wait after a jump in a partition, and go on when the reference is back', (t) => {
  const world = warmWorld();
  world.around.isPartitioned = true;
  world.run(5n * MINUTE);
  jump(world, 1000);
  world.run(10n * MINUTE);
  world.around.isPartitioned = false;
  world.run(10n * MINUTE);
  t.deepEqual(waiting(world), SITES);
  world.around.jumpNs = 0n;
  world.run(10n * MINUTE);
  t.deepEqual(auditing(world), SITES);
});

/** The earlier bounds of the two waiting clocks have grown over the jump when Osaka boots. */
function bootedInWait(): ServiceWorld {
  const world = warmWorld();
  world.sites.osaka.isRunning = false;
  jump(world, 60);
  world.run(80n * MINUTE);
  world.sites.osaka.restart(world.now, 'reboot');
  return world;
}

test('a node that was down during a jump joins the wait, also after a restart, and leaves the wait with the others', (t) => {
  const world = bootedInWait();
  const { osaka } = world.sites;
  world.run(5n * MINUTE);
  t.true((jumpOf(osaka) ?? 0n) > ms(40));
  t.is(osaka.world.discipline.memory().continuity?.jump, null, 'a stored wait would count as proved');
  osaka.restart(world.now, 'restart');
  world.run(5n * MINUTE);
  t.deepEqual(waiting(world), SITES);
  world.around.jumpNs = 0n;
  world.run(10n * MINUTE);
  t.deepEqual(auditing(world), SITES);
});

test('a node that has begun to serve in a partition stops when it hears of a wait, and doubts what it has served', (t) => {
  const world = bootedInWait();
  world.around.isPartitioned = true;
  world.excuseFalse(['osaka'], { name: 'a reboot without peers', sizeNs: ms(60), forNs: 4n * MINUTE });
  world.run(3n * MINUTE);
  t.true(world.serves('osaka'));
  world.around.isPartitioned = false;
  world.run(5n * MINUTE);
  t.deepEqual(waiting(world), SITES);
  t.true(reasonsOf(world.sites.osaka).includes('outvoted'));
});

test('clocks that have seen the reference return serve, although a voter that has rebooted still waits', (t) => {
  const world = warmWorld();
  jump(world, 1000);
  world.run(10n * MINUTE);
  world.sites.osaka.restart(world.now, 'reboot');
  world.run(5n * MINUTE);
  world.around.jumpNs = 0n;
  world.run(15n * MINUTE);
  t.deepEqual(auditing(world), SITES);
});

test('standards carry the clocks on after one wrong answer in an outage', (t) => {
  const world = new ServiceWorld(1, NOVEMBER_2026, true);
  world.run(3n * HOUR);
  world.around.hasUplink = false;
  world.run(HOUR);
  for (const name of SITES) world.around.strays.set(name, ms(200));
  world.excuse(SITES, ['pause'], 7n * MINUTE);
  world.run(2n * HOUR);
  t.is(world.around.strays.size, 0);
  t.deepEqual(auditing(world), SITES);
});

const RIGHT = NICT_ADDRESSES.slice(0, 4);
const WRONG = NICT_ADDRESSES.slice(4);

function tied(world = warmWorld()): ServiceWorld {
  for (const address of WRONG) world.around.errorAt.set(address, ms(200));
  world.excuse(SITES, ['pause', 'outage'], DAY);
  return world;
}

test('a tie among the addresses stays a tie when a right address loses every second packet', (t) => {
  const world = tied();
  for (const { world: host } of Object.values(world.sites)) {
    let requests = 0;
    host.send = (_source, address) => {
      host.server().loss = Number(address === RIGHT[0] && requests++ % 2 === 0);
      return true;
    };
  }
  world.run(5n * HOUR);
  t.deepEqual([auditing(world), waiting(world), excludedBy(world.sites.tokyo)], [[], [], []]);
});

test('a tie ends once the wrong servers are switched off, and a release hastens that for a stopped clock', (t) => {
  const world = tied();
  world.run(150n * MINUTE);
  silence(world, WRONG);
  release(world, 'tokyo');
  world.run(5n * MINUTE);
  t.deepEqual(auditing(world), ['tokyo']);
  world.run(2n * HOUR);
  t.deepEqual(auditing(world), SITES);
});

for (const isRepaired of [true, false])
  test(`when all other addresses fall silent, excluded ones ${isRepaired ? 'that are right again take over' : 'that are still wrong change nothing'}`, (t) => {
    const world = warmWorld();
    const excluded = NICT_ADDRESSES.slice(6);
    const others = NICT_ADDRESSES.slice(0, 6);
    for (const address of excluded) world.around.errorAt.set(address, ms(60));
    world.excuse(SITES, ['pause'], HOUR);
    world.run(HOUR);
    t.deepEqual(excludedBy(world.sites.osaka), excluded);
    if (isRepaired) world.around.errorAt.clear();
    else world.after(HOUR, () => world.excuse(SITES, ['outage'], 2n * HOUR));
    silence(world, others);
    world.run(150n * MINUTE);
    t.deepEqual(auditing(world), isRepaired ? SITES : []);
    t.is(anomaliesOf(world.sites.osaka, 'addressReadmitted').length > 0, isRepaired);
  });
