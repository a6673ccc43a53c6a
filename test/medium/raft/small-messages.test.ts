/** Tests Raft over links that pass only small messages, so that heartbeats arrive and log entries do not. */

import test from 'ava';
import { voter } from '../../support/raft/members.js';
import { payload, World, type SimNode, type WorldOptions } from '../../support/raft/world.js';
import { runs } from '../../support/runs.js';

const LARGE = 2_000;
let proposals = 0;

const newWorld = (seed: number, size = 3, options: WorldOptions = {}): World =>
  new World(seed, size, undefined, { maxUncommittedBytes: 1 << 20, maxAppendBytes: 1 << 14 }, options);

function narrowAround(world: World, node: SimNode): void {
  for (const { id } of world.nodes) world.narrow.add(`${node.id}>${id}`).add(`${id}>${node.id}`);
}

/** Proposes large entries at whoever leads. @returns the leader that committed one; undefined if none did in time */
function commitsLarge(world: World, seconds: number): SimNode | undefined {
  const end = world.now + seconds * 1e9;
  let served: SimNode | undefined;
  while (served === undefined && world.now < end) {
    const leader = world.leader();
    leader?.propose([payload(++proposals, LARGE)], ({ status }) => {
      if (status === 'applied' && world.leader() === leader) served = leader;
    });
    world.run(250);
  }
  return served;
}

for (const profile of ['lan', 'wan'] as const) {
  test(`another node commits within 15 s when the links of the leader lose large messages (${profile})`, (t) => {
    for (let seed = 1; seed <= runs(10, 2); seed++) {
      const world = newWorld(seed, seed % 2 === 0 ? 5 : 3, { profile });
      const first = world.elect();
      narrowAround(world, first);
      const second = commitsLarge(world, 15);
      t.true(second !== undefined && second !== first, `seed ${seed}`);
    }
  });
}

test('a cluster whose links all lose large messages commits again once they are healed', (t) => {
  for (let seed = 1; seed <= runs(10, 3); seed++) {
    const world = newWorld(seed);
    world.elect();
    for (const node of world.nodes) narrowAround(world, node);
    t.is(commitsLarge(world, 5 + 3 * seed), undefined);
    world.narrow.clear();
    t.not(commitsLarge(world, 5), undefined, `seed ${seed}`);
  }
});

test('a leader stays while only a minority lacks its entries', (t) => {
  const world = newWorld(1);
  const leader = world.elect();
  const { term } = leader;
  narrowAround(world, world.nodes.find((node) => node !== leader) as SimNode);
  t.is(commitsLarge(world, 1), leader);
  world.run(20_000);
  t.is(world.leader()?.term, term);
});

test('a leader stays while its followers have received its entries and take 20 s to sync them', (t) => {
  const world = newWorld(1);
  const leader = world.elect();
  const { term } = leader;
  for (const node of world.nodes) if (node !== leader) node.diskMs = [20_000, 20_001];
  t.is(commitsLarge(world, 19), undefined);
  t.is(world.leader()?.term, term);
});

test('a leader stays while a burst of entries takes 20 s to arrive', (t) => {
  const world = newWorld(1);
  const leader = world.elect();
  const { term } = leader;
  world.bandwidth = 40;
  for (let entry = 0; entry < 400; entry++) leader.propose([payload(++proposals, LARGE)]);
  world.run(15_000);
  t.true(leader.machine.length < 400, 'the burst is still under way');
  t.is(world.leader()?.term, term);
});

test('a preferred site takes over only after its links pass large messages again', (t) => {
  const voters = [voter('n1', { priority: 1 }), voter('n2'), voter('n3')];
  const world = newWorld(1, 3, { born: { voters, outgoing: null, learners: [], retired: [] } });
  const preferred = world.node('n1');
  world.until(() => world.leader() === preferred, 30_000, 'the preferred site leads');
  narrowAround(world, preferred);
  const term = commitsLarge(world, 15)?.term;
  world.run(90_000);
  t.is(world.leader()?.term, term);
  world.narrow.clear();
  world.run(2_000);
  t.is(world.leader()?.term, term, 'a link that has only just healed is not trusted yet');
  t.notThrows(() => world.until(() => world.leader() === preferred, 30_000, 'it leads again'));
});
