/**
 * Tests that, after a small jump of the reference, three sites serve an interval that contains both the old and the new time (the hull).
 * The clocks narrow that interval only when one of the two times is proved right, or when an operator tells them to follow the reference.
 */

import test from 'ava';
import { decodePeerPacket, encodePeerPacket, PEER_PACKET_BYTES } from '#clock/core/packets/peer-packet.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { clockObstacle } from '#node/runtime/timekeeping/restart-safety.js';
import { DAY, HOUR, MINUTE } from '#base/time/types.js';
import { anomaliesOf, jumpOf, ms, reasonsOf, warmWorld } from '../../../../support/clock/service/stories.js';
import type { ServiceWorld } from '../../../../support/clock/service/world.js';
import { SITES, type SiteName } from '../../../../support/clock/three-sites.js';

function afterJump(by: bigint): ServiceWorld {
  const world = warmWorld();
  world.around.jumpNs = by;
  world.excuse(SITES, ['pause', 'alarm'], 10n * MINUTE);
  world.run(15n * MINUTE);
  return world;
}

const waiting = ({ sites }: ServiceWorld): readonly SiteName[] =>
  SITES.filter((name) => jumpOf(sites[name]) !== null);

for (const by of [20, -30])
  test(`after a jump of ${by} ms, every site raises the alarm and audits with an interval that holds both times`, (t) => {
    const world = afterJump(ms(by));
    t.deepEqual(waiting(world), SITES);
    for (const name of SITES) {
      const { world: host } = world.sites[name];
      const { earliest, best, latest, state, peers, samples } = host.reading();
      t.deepEqual([state, peers], ['holdover', 'agree'], name);
      t.true(earliest <= host.truth + ms(by) && host.truth + ms(by) <= latest, name);
      t.true(best - host.truth < ms(4) && host.truth - best < ms(4), `${name} keeps the earlier time`);
      world.run(6n * MINUTE);
      t.true(host.reading().samples > samples, 'a later sample confirms a measurement');
    }
  });

test('the hull is served until it exceeds taaStop, and the wait outlasts the growth of the earlier bound', (t) => {
  const world = afterJump(ms(30));
  const { tokyo } = world.sites;
  world.run(45n * MINUTE);
  world.excuse(SITES, ['outage'], DAY);
  let widest = 0n;
  while (world.serves('tokyo')) {
    widest = halfWidthOf(tokyo.world.reading());
    world.run(1n);
  }
  t.true(widest > ms(99));
  world.run(5n * HOUR);
  t.deepEqual(waiting(world), SITES);
  t.deepEqual(
    SITES.filter((name) => world.serves(name)),
    [],
  );
});

test('a clock that serves a hull is not safe to restart, because the wait would outlast the restart', (t) => {
  const { world: host } = afterJump(ms(30)).sites.tokyo;
  t.is(clockObstacle(host.discipline.status(), host.reading()), 'reference');
});

test('a reference that steps back ends the wait without a break in the service', (t) => {
  const world = afterJump(ms(30));
  world.around.jumpNs = 0n;
  world.excuse(SITES, ['pause'], 10n * MINUTE);
  world.run(20n * MINUTE);
  t.deepEqual(waiting(world), []);
  t.deepEqual(anomaliesOf(world.sites.tokyo, 'jumpResolved'), [
    'the reference has stepped back to the earlier time',
  ]);
});

test('a reference that steps to a third time inside the grown bound does not end the wait', (t) => {
  const world = afterJump(ms(30));
  world.excuse(SITES, ['outage', 'pause'], DAY);
  world.run(3n * HOUR);
  for (const by of [90, -60]) {
    world.around.jumpNs = ms(by);
    world.run(HOUR);
    t.deepEqual(waiting(world), SITES);
  }
});

test('a released clock is held back by two that serve the hull; after a second release, all follow without a doubt', (t) => {
  const world = afterJump(ms(60));
  const release = (name: SiteName): void =>
    world.sites[name].world.input({ kind: 'release', what: 'latch', number: 1 });
  world.excuse(SITES, ['falseRecord'], HOUR);
  world.excuseFalse(SITES, { name: 'a jump that people approve', sizeNs: ms(60), forNs: HOUR });
  world.excuse(['tokyo'], ['outage'], 7n * MINUTE);
  release('tokyo');
  world.run(5n * MINUTE);
  t.false(world.serves('tokyo'));
  t.deepEqual(waiting(world), ['osaka', 'fukuoka']);
  world.excuse(['osaka'], ['outage'], MINUTE);
  release('osaka');
  world.run(40n * MINUTE);
  t.deepEqual(waiting(world), []);
  const { world: host } = world.sites.fukuoka;
  t.true(host.reading().earliest > host.truth + ms(30));
});

test('a clock that waits tells its peers the earlier bound and no service, in a datagram that every release reads', (t) => {
  const { world: host } = afterJump(ms(60)).sites.tokyo;
  const { ratePpb, rhoPpb, ...stated } = host.discipline.ownClockState();
  const sent = host.discipline.stampAt(host.mono);
  const head = {
    kind: 'response',
    keyId: 1,
    number: 1n,
    nonce: 1n,
    ratePpb: Number(ratePpb),
    rhoPpb: Number(rhoPpb),
  } as const;
  const datagram = new Uint8Array(PEER_PACKET_BYTES);
  datagram.set(encodePeerPacket({ ...head, ...stated, received: sent, sent }));
  t.like(decodePeerPacket(datagram), { state: 'acquiring', disputed: false, epoch: stated.epoch });
  t.true(sent.earliest <= host.truth && sent.latest < host.truth + ms(30));
});

test('a clock whose oscillator leaves its rate, unseen by the peers, is disrupted once they have found no jump', (t) => {
  const world = warmWorld();
  const { tokyo } = world.sites;
  const driftBy = tokyo.driftBy.bind(tokyo);
  tokyo.driftBy = () => driftBy(29_000n);
  world.excuseFalse(['tokyo'], { name: 'a jump of the rate', sizeNs: ms(15), forNs: 40n * MINUTE });
  world.excuse(['tokyo'], ['pause', 'alarm', 'outage', 'doubt'], 40n * MINUTE);
  world.run(2n * HOUR);
  t.true(reasonsOf(tokyo).includes('emptyIntersection'));
  t.deepEqual(waiting(world), []);
});
