/**
 * Tests Raft under partial connectivity (the known bugs E12 and E13 of the lists in test/support/simulation), where a graph says which
 * links work. With pre-vote, leader stickiness and check-quorum, Raft must elect and keep a leader in every graph in which some node is
 * linked to a majority and has a log as new as that majority's. If the only well-linked node lacks an entry that a neighbour has, Raft
 * waits for a link to come back ("constrained election"). To avoid that limit, all logs are equal here when the links are cut.
 */

import test from 'ava';
import { payload, World, type SimNode } from '../../support/raft/world.js';
import { runs } from '../../support/runs.js';

/** From, to. */
type Link = readonly [string, string];

const has = (links: readonly Link[], from: string, to: string): boolean =>
  links.some(([a, b]) => a === from && b === to);

const bothWays = (links: readonly Link[]): Link[] =>
  links.flatMap(([a, b]) => [[a, b] as const, [b, a] as const]);

/** Cuts every link that the graph does not have. */
function connect(world: World, links: readonly Link[]): void {
  for (const a of world.nodes) {
    for (const b of world.nodes) {
      if (a !== b && !has(links, a.id, b.id)) world.block(a.id, b.id);
    }
  }
}

/** With how many others it can talk and be answered. */
const linked = (links: readonly Link[], node: SimNode): number =>
  links.filter(([from, to]) => from === node.id && has(links, to, from)).length;

/** A leader that commits a new entry; undefined after too long. */
function serves(world: World, milliseconds: number): SimNode | undefined {
  const end = world.now + milliseconds * 1e6;
  let served: SimNode | undefined;
  let number = 1;
  while (served === undefined && world.now < end) {
    const leader = world.leader();
    leader?.propose([payload(number++)], (result) => {
      // What a deposed leader had sent may be committed by its successor.
      if (result.status === 'applied' && world.leader() === leader) served = leader;
    });
    world.run(50);
  }
  return served;
}

/** @returns what is wrong with this graph, or null */
function tryGraph(seed: number, size: number, links: readonly Link[]): string | null {
  const world = new World(seed, size);
  world.elect();
  world.run(200);
  connect(world, links);
  const capable = world.nodes.some((node) => linked(links, node) + 1 > size / 2);
  const leader = serves(world, capable ? 4000 : 1500);
  const drawing = links.map(([a, b]) => `${a}>${b}`).join(' ');
  if (!capable) return leader === undefined ? null : `${drawing}: committed without a majority`;
  if (leader === undefined) return `${drawing}: nobody serves`;
  const { term } = leader;
  world.run(2000);
  return world.leader()?.term === term ? null : `${drawing}: the leader does not stay`;
}

function allLinks(size: number): Link[] {
  const names = Array.from({ length: size }, (_, at) => `n${at + 1}`);
  return names.flatMap((a, at) => names.slice(at + 1).map((b) => [a, b] as const));
}

const subset = (links: readonly Link[], bits: number): Link[] =>
  links.filter((_, at) => (bits & (1 << at)) !== 0);

test('every graph of one-way links of three nodes, whoever led before', (t) => {
  const links = bothWays(allLinks(3));
  const wrong: string[] = [];
  for (let bits = 0; bits < 64; bits++) {
    for (let seed = 1; seed <= runs(6, 2); seed++) {
      const problem = tryGraph(seed, 3, subset(links, bits));
      if (problem !== null) wrong.push(`seed ${seed}: ${problem}`);
    }
  }
  t.deepEqual(wrong, []);
});

const STEP = runs(4, 20);

test(`one in ${STEP} link graphs of five nodes`, (t) => {
  const links = allLinks(5);
  const wrong: string[] = [];
  for (let bits = 1; bits < 1024; bits += STEP) {
    const problem = tryGraph(bits, 5, bothWays(subset(links, bits)));
    if (problem !== null) wrong.push(problem);
  }
  t.deepEqual(wrong, []);
});

test('the graph of the Cloudflare outage of 2020: one follower loses the leader only', (t) => {
  const world = new World(5, 3);
  const leader = world.elect();
  const { term } = leader;
  const [follower] = world.nodes.filter((node) => node !== leader);
  world.block(leader.id, follower?.id ?? '');
  world.block(follower?.id ?? '', leader.id);
  world.run(20_000);
  t.is(world.leader(), leader);
  t.is(leader.term, term, 'no election in twenty seconds');
});

test('quorum loss (OmniPaxos): the leader keeps one link, the others all hear a node that is not the leader', (t) => {
  const world = new World(9, 5);
  const leader = world.elect();
  const hub = world.nodes.find((node) => node !== leader);
  connect(
    world,
    bothWays(world.nodes.filter((node) => node !== hub).map((node) => [node.id, hub?.id ?? ''] as const)),
  );
  t.is(serves(world, 4000), hub);
});
