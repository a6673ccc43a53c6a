/** Tests that frequent reads, each of which starts an extra round of Raft heartbeats, do not disturb the checks that depend on a heartbeat's age. */

import test from 'ava';
import { ScriptWorld } from '../../support/raft/script.js';

/** @returns a world of three that n1 leads, and in which everything has arrived */
function ledByFirst(...voters: readonly string[]): ScriptWorld {
  const world = new ScriptWorld();
  for (const line of [`cluster ${voters.join(' ')}`, 'start', 'timeout n1', 'settle']) world.run(line);
  return world;
}

/** n3 is near: what goes between it and n1 arrives, and is written, while n2 has not heard of it. */
function near(world: ScriptWorld, act: string): string {
  const lines = [act, 'persist n1', 'deliver n1>n3', 'persist n3', 'deliver n3>n1'];
  return lines.map((line) => world.run(line)).join('\n');
}

test('a preferred site farther away takes over under load, however often somebody reads', (t) => {
  const world = ledByFirst('n1', 'n2@5', 'n3');
  world.run('idle 11950');
  t.regex(near(world, 'propose n1 a'), /answers request 1: applied at 2/);
  for (let read = 1; read <= 3; read++) t.regex(near(world, 'read n1'), /answers read \d+: ready at 2/);
  world.run('advance 50');
  t.regex(world.run('settle'), /n2 is leader in term 2/);
});

test('a lost tail is noticed where a reader leaves no time for other heartbeats', (t) => {
  const world = ledByFirst('3');
  for (const line of ['propose n1 a', 'settle', 'lose n2 2']) world.run(line);
  const said = [1, 2].flatMap(() => ['advance 40', 'read n1', 'settle'].map((line) => world.run(line)));
  t.regex(said.join('\n'), /n1 sees the log of n2 go back from 2 to 1/);
});

test('a lost tail is noticed by an answer that many reads have overtaken', (t) => {
  const world = ledByFirst('3');
  for (const line of ['propose n1 a', 'settle', 'lose n2 2', 'advance 50', 'deliver n1>n2']) world.run(line);
  for (let read = 1; read <= 20; read++) t.regex(near(world, 'read n1'), /answers read \d+: ready at 2/);
  t.regex(world.run('deliver n2>n1'), /n1 sees the log of n2 go back from 2 to 1/);
});

test('a read at a new leader times out if the disks of its followers hang', (t) => {
  const world = new ScriptWorld();
  for (const line of ['cluster 3', 'start', 'timeout n1', 'persist n1', 'deliver n1>n2', 'deliver n2>n1'])
    world.run(line);
  for (const line of ['persist n1', 'deliver n1>n2', 'persist n2', 'deliver n2>n1', 'persist n1'])
    world.run(line);
  t.regex(world.run('show'), /n1 .*leader/);
  const said = [world.run('read n1')];
  for (let beat = 0; beat < 40; beat++)
    for (const line of ['advance 50', 'deliver n1>n2', 'deliver n2>n1']) said.push(world.run(line));
  t.regex(world.run('show'), /n1 .*leader/, 'it still leads');
  t.regex(said.join('\n'), /answers read \d+: unknown/);
});
