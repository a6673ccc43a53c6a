/** Tests that a node keeps to its allowance of NTP requests to NICT, and how soon its clock resynchronises, through reboots and outages of the uplink. */

import test from 'ava';
import { profiles } from '#clock/core/profile.js';
import { SourcePolling } from '#clock/core/sources/polling.js';
import { DAY, HOUR, MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { AskingNode, type Ipv6 } from '../../../../support/clock/asking-node.js';
import { Random } from '../../../../support/clock/random.js';
import { runs } from '../../../../support/runs.js';

const profile = profiles['public-nict'];
const IPV6: readonly Ipv6[] = ['works', 'unroutable', 'lost'];
/** What a cluster needs after its clocks serve: an election, and the first audit. */
const CLUSTER_NS = 30n * NS_PER_S;

/** A node that has served for some hours. NICT answers every request that reaches it. */
function servingNode(seed: number, ipv6: Ipv6): AskingNode {
  const node = new AskingNode({ seed, roundTripMs: 22, ipv6 });
  node.world.server().loss = 0;
  node.world.run(4n * HOUR);
  return node;
}

for (const ipv6 of IPV6)
  test(`after two reboots and a power cut, time is back within minutes of the uplink (IPv6: ${ipv6})`, (t) => {
    for (let seed = 1; seed <= runs(24, 3); seed++) {
      const node = servingNode(seed, ipv6);
      for (let round = 0; round < 2; round++) {
        node.restart('reboot', 30n * NS_PER_S);
        t.true(node.untilServing() <= 100n * NS_PER_S);
      }
      const [least, most] = (
        [
          [0n, 5n * MINUTE],
          [5n * MINUTE, HOUR],
          [HOUR, 8n * HOUR],
        ] as const
      )[seed % 3] ?? [0n, 0n];
      const late = new Random(seed).ns(least, most);
      node.world.server().up = false;
      node.restart('reboot', 19n * NS_PER_S);
      node.world.run(late);
      node.world.server().up = true;
      const took = node.untilServing() + CLUSTER_NS;
      t.true(took <= (late > HOUR ? 7n : 5n) * MINUTE, `${took / NS_PER_S} s with seed ${seed}`);
      t.true(node.leastSpacing >= 16n * NS_PER_S);
    }
  });

test('a request that cannot leave the host costs neither budget nor time', (t) => {
  const node = new AskingNode({ seed: 1, roundTripMs: 3, ipv6: 'unroutable' });
  node.world.server().loss = 0;
  t.true(node.untilServing() <= 60n * NS_PER_S);
  t.deepEqual([node.requests.length, node.requestsLeft], [8, profile.budgetBurst - 8]);
  node.hasNetwork = false;
  node.restart('reboot', MINUTE);
  node.world.run(2n * HOUR);
  t.is(node.requestsLeft, profile.budgetBurst);
  node.hasNetwork = true;
  t.true(node.untilServing() <= 80n * NS_PER_S);
});

test('a serving clock whose reference falls silent follows up once, and then spends less than its budget gains', (t) => {
  const node = servingNode(1, 'works');
  const before = { left: node.requestsLeft, asked: node.requests.length };
  node.world.server().up = false;
  node.world.run(HOUR);
  t.true(node.requests.length - before.asked <= 15 + 4 + 1);
  node.world.run(8n * HOUR);
  t.true(node.requestsLeft >= before.left);
});

test('restarts while no server answers leave the requests of one start', (t) => {
  const node = servingNode(1, 'works');
  node.world.server().up = false;
  for (let restarts = 0; restarts < 60; restarts++) {
    node.restart('restart', NS_PER_S);
    node.world.run(MINUTE);
    t.true(node.requestsLeft >= profile.samplesNeeded);
  }
  node.world.server().up = true;
  t.true(node.untilServing() <= 6n * MINUTE);
});

test('a start finds an address that answers when those that answered last have gone for good', (t) => {
  const dead: string[] = [];
  const node = new AskingNode({ seed: 1, roundTripMs: 3, dead });
  node.world.run(HOUR);
  dead.push(...node.requests.slice(-2).map(({ address }) => address));
  node.world.server().up = false;
  node.restart('reboot', MINUTE);
  node.world.run(10n * MINUTE);
  node.world.server().up = true;
  t.true(node.untilServing() <= HOUR);
});

test('in a crash loop no 24 hours hold more than 438 requests, and those to one address stay 16 s apart', (t) => {
  for (let seed = 1; seed <= runs(3); seed++) {
    const random = new Random(seed);
    const addresses = ['192.0.2.1', '192.0.2.2'];
    const node = new AskingNode({ seed, roundTripMs: 11, addresses });
    for (const end = node.world.truth + DAY + 2n * HOUR; node.world.truth < end;) {
      node.world.run(random.ns(NS_PER_S, 3n * MINUTE));
      node.restart('restart', NS_PER_S);
    }
    t.true(node.mostInADay <= 438 && node.mostInADay > 400, `${node.mostInADay} requests`);
    t.true(node.leastSpacing >= 16n * NS_PER_S, `${node.leastSpacing} ns with seed ${seed}`);
  }
});

test('an announced wait is long enough if NICT answers from then on', (t) => {
  for (let seed = 1; seed <= runs(300); seed++) {
    const random = new Random(seed);
    const node = new AskingNode({ seed, roundTripMs: 22, ipv6: IPV6[seed % 3] ?? 'works' });
    node.world.server().loss = 0;
    for (let reboots = random.ns(0n, 12n); reboots > 0n; reboots--) {
      node.world.run(random.ns(NS_PER_S, 2n * MINUTE));
      node.restart('reboot', NS_PER_S);
    }
    node.world.server().up = random.chance(0.5);
    node.world.run(random.ns(NS_PER_S, node.world.server().up ? 30n * NS_PER_S : 2n * HOUR));
    node.world.server().up = true;
    const announced = node.world.discipline.status().toSynchronisationNs ?? 0n;
    node.world.run(announced);
    t.true(node.serves, `${announced / NS_PER_S} s with seed ${seed}`);
  }
});

/** The requests of the next `seconds`, each with its tenth of a second. */
function requestsOf(polling: SourcePolling, fromS: bigint, toS: bigint): string {
  const asked: string[] = [];
  for (let mono = fromS * NS_PER_S; mono < toS * NS_PER_S; mono += 100n * NS_PER_MS) {
    const address = polling.due(mono, mono, false, 0.5);
    if (address !== null) asked.push(`${address}${Number(mono) / 1e9}`);
  }
  return asked.join(' ');
}

test('addresses are asked at once beside the schedule, but none twice within 16 s, and none that has refused service', (t) => {
  const polling = new SourcePolling(profile, undefined, 0n, 0n);
  polling.setAddresses(['a', 'b', 'c', 'd']);
  t.is(requestsOf(polling, 0n, 1n), 'a0');
  polling.exclude('c', 0n);
  polling.kiss('DENY', 'd', 0n, 0n);
  t.deepEqual(polling.askAtOnce(['a', 'b', 'c', 'd'], NS_PER_S, NS_PER_S), ['a', 'b', 'c']);
  t.is(requestsOf(polling, 1n, 300n), 'b1 c1.1 a16 b240');
});

test('asking at once never spends the ten requests of one start', (t) => {
  const budget = { milliTokens: 12_000n, updatedWallNs: 0n };
  const polling = new SourcePolling(profile, { budget, backOff: { pollFactor: 1, notBefore: {} } }, 0n, 0n);
  polling.setAddresses(['a', 'b', 'c']);
  t.deepEqual(polling.askAtOnce(['c', 'b', 'a'], 0n, 0n), ['c', 'b']);
  t.is(requestsOf(polling, 0n, 10n), 'c0 b0.1');
  t.deepEqual(polling.askAtOnce(['a'], 10n * NS_PER_S, 10n * NS_PER_S), []);
});
