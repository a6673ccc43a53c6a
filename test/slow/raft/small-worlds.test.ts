/**
 * Tests one Raft election and one append among three nodes, in every combination of these conditions: which links work in which direction,
 * after which step the power is cut, whether the pending write is lost or kept, and whether the disks are faster than the network. Raft's
 * safety invariants must hold at every step, and the cluster must serve once all links work again.
 */

import test from 'ava';
import { SmallWorld, type Crash } from '../../support/raft/small-world.js';

const links = ['n1>n2', 'n2>n1', 'n1>n3', 'n3>n1', 'n2>n3', 'n3>n2'];
const FIRST = 1;
const LAST = 2;

/** One election and one append under the graph, then the links are healed. @returns the effects up to then */
function play(graph: number, crash: Crash, problems: string[]): number {
  const world = new SmallWorld(new Set(links.filter((_, at) => (graph & (1 << at)) !== 0)), crash);
  const [first] = world.nodes;
  if (first === undefined) throw new Error('unreachable');
  world.timeout(first);
  let proposed = false;
  for (let passed = 0; passed < 1500; passed += 50) {
    const leader = world.leader();
    if (leader !== undefined && !proposed) world.propose(leader, FIRST);
    proposed ||= leader !== undefined;
    world.pass(50);
    if (world.appliedEverywhere(FIRST)) break;
  }
  const effects = world.effects;
  world.healed = true;
  for (let passed = 0; passed < 5000 && !world.appliedEverywhere(LAST); passed += 50) {
    const leader = world.leader();
    if (leader !== undefined && passed % 500 === 450) world.propose(leader, LAST);
    world.pass(50);
  }
  if (!world.appliedEverywhere(LAST)) world.violations.push('nobody serves after the links are healed');
  world.check();
  const where = `graph ${graph.toString(2).padStart(links.length, '0')}, cut after effect ${crash.afterEffect}`;
  for (const problem of world.violations) problems.push(`${where}: ${problem}`);
  return effects;
}

test('every graph of one-way links of three nodes × every crash point of one election and one append', (t) => {
  const problems: string[] = [];
  let worlds = 0;
  for (let graph = 0; graph < 2 ** links.length; graph++) {
    for (const slowDisk of [false, true]) {
      const effects = play(graph, { afterEffect: 0, keepsWrite: false, slowDisk }, problems);
      for (let afterEffect = 1; afterEffect <= effects; afterEffect++) {
        for (const keepsWrite of [false, true]) {
          play(graph, { afterEffect, keepsWrite, slowDisk }, problems);
          worlds++;
        }
      }
    }
  }
  t.log(`${worlds} worlds`);
  t.deepEqual(problems.slice(0, 10), []);
  t.true(worlds > 10_000, `${worlds} worlds`);
});
