import test from 'ava';
import type { WorldDescription } from '../../support/simulation/description.js';
import { describePlain } from '../../support/simulation/description.js';
import { shrink } from '../../support/simulation/shrink.js';
import { runSeed, runWorld } from '../../support/simulation/world.js';

test('one seed is one world: a second run is the same in every byte', (t) => {
  for (const seed of [3, 12, 25]) {
    const first = runSeed(seed);
    const second = runSeed(seed);
    t.is(first.digest, second.digest);
    t.deepEqual(second, first);
  }
});

test('another seed is another world', (t) => {
  t.not(runSeed(5).digest, runSeed(6).digest);
});

test('control: disks that acknowledge before they write are caught, and the world that shows it is shrunk', (t) => {
  const setup = { mutation: { disksLie: true } };
  const whole = describePlain(1);
  const judge = (world: WorldDescription) => runWorld(world, setup).violation?.invariant ?? null;
  const invariant = judge(whole);
  t.regex(String(invariant), /^(CommittedOnQuorum|LeaderVotedForItself)$/);
  const shrunk = shrink(whole, judge, 30);
  t.is(shrunk?.invariant ?? null, invariant);
  t.is(shrunk?.description.faults.length, 0, 'it needs no fault at all');
  t.is(shrunk?.description.tsas, 0);
  t.is(judge(shrunk?.description ?? whole), invariant);
});
