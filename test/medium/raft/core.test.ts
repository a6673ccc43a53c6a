/**
 * Tests the Raft core with scenarios in the script language of ../../support/raft/script.ts. These scenarios check only a count, or that
 * nothing changed, so their output is not compared line by line.
 */

import test from 'ava';
import type { Input } from '#raft/core/effects.js';
import type { Message } from '#raft/core/messages.js';
import { step } from '#raft/core/step.js';
import { logIndex, nodeId, term, type Entry } from '#raft/types.js';
import { incarnationNamed } from '../../support/raft/members.js';
import { ScriptWorld } from '../../support/raft/script.js';

const play = (world: ScriptWorld, ...lines: readonly string[]): string[] =>
  lines.flatMap((line) => world.run(line).split('\n'));

test('whoever grants a pre-vote is as if it had not been asked: the same term, leader and timers (E10)', (t) => {
  const [asked, unasked] = ['deliver', 'drop'].map((fate) => {
    const world = new ScriptWorld();
    play(world, 'cluster 3', 'start', 'timeout n1', 'settle', 'timeout n2');
    const said = play(world, `${fate} n2>n3`);
    t.is(said.includes('n3 -> n2 preVoteReply t2 granted'), fate === 'deliver');
    // The same instant for both.
    play(world, 'advance 0');
    return world.core('n3');
  });
  t.is(asked?.leader, nodeId('n1'), 'its own timeout with the leader has not run out');
  t.deepEqual(asked, unasked);
});

for (const [who, leaders, divergent] of [
  ['the leader has the newer terms', [6, 7, 8, 9], [2, 3, 4, 5]],
  ['the follower has them', [2, 3, 4, 5], [6, 7, 8, 9]],
  ['they have them in turn', [3, 5, 7, 9], [2, 4, 6, 8]],
] as const) {
  test(`10,000 divergent entries are skipped by terms, not one by one (L20): ${who}`, (t) => {
    const log = (terms: readonly number[]): string =>
      [1, ...terms.flatMap((term) => Array<number>(2500).fill(term))].join(' ');
    const world = new ScriptWorld();
    play(
      world,
      'bytes 1000000',
      'cluster 3',
      `log n1 ${log(leaders)}`,
      'log n2 1',
      `log n3 ${log(divergent)}`,
    );
    // The first time it may only learn the term.
    const said = play(world, 'start', 'timeout n1', 'settle', 'timeout n1', 'settle');
    const refusals = said.filter((line) => line.startsWith('n3 -> n1 appendReject'));
    t.true(refusals.length > 0 && refusals.length <= divergent.length + 2, `${refusals.length} refusals`);
    t.deepEqual(world.core('n3')?.log.termRuns, world.core('n1')?.log.termRuns);
  });
}

test('one message can raise the term only by a limited step', (t) => {
  const world = new ScriptWorld();
  play(world, 'cluster 3', 'start', 'timeout n1', 'settle');
  const core = world.core('n2');
  if (core === null) throw new Error('unreachable');
  const from = nodeId('n3');
  const speaksOf = (newer: number): void => {
    const message = { kind: 'voteReply', term: term(newer), granted: false } as const;
    step(core, core.now, { kind: 'message', from, incarnation: incarnationNamed('n3', 0), message });
  };
  speaksOf(Number.MAX_SAFE_INTEGER);
  t.true(core.term > 1 && core.term < 2000, `${core.term}`);
  // Who was away for so long learns the term of the others all the same.
  for (let heard = 0; heard < 6; heard += 1) speaksOf(5000);
  t.is(core.term, term(5000));
});

test('a message that contradicts a node is reported as impossible, and does not end it', (t) => {
  const world = new ScriptWorld();
  play(world, 'cluster 3', 'start', 'timeout n1', 'settle');
  const hears = (node: string, from: string, message: Message): string[] => {
    const core = world.core(node);
    if (core === null) throw new Error('unreachable');
    const incarnation = incarnationNamed(from, 0);
    const effects = step(core, core.now, { kind: 'message', from: nodeId(from), incarnation, message });
    t.is(core.leader, nodeId('n1'));
    return effects.map((effect) => (effect.kind === 'event' ? effect.event.kind : effect.kind));
  };
  const zero = logIndex(0);
  const heartbeat = { kind: 'heartbeat', term: term(1), commit: zero, floor: zero, round: 1 } as const;
  t.deepEqual(hears('n2', 'n3', heartbeat), ['impossible']);
  t.deepEqual(hears('n1', 'n3', heartbeat), ['impossible']);
  t.deepEqual(hears('n1', 'n3', { kind: 'appendOk', term: term(1), match: logIndex(1e9) }), ['impossible']);
});

/** What a stolen n3 says reaches a node as a message of consensus. */
function speakAsN3(world: ScriptWorld, to: string, message: Message): string[] {
  const core = world.core(to);
  if (core === null) throw new Error('unreachable');
  const incarnation = incarnationNamed('n3', 0);
  const effects = step(core, core.now, { kind: 'message', from: nodeId('n3'), incarnation, message });
  return effects.map((effect) => (effect.kind === 'event' ? effect.event.kind : effect.kind));
}

test('a leader is elected although a stolen member tells each node that it has lost entries', (t) => {
  const world = new ScriptWorld();
  play(world, 'cluster 3', 'start', 'timeout n1', 'settle');
  const lost = { kind: 'tailLost', term: term(2), lastIndex: logIndex(1e9), lastTerm: term(2) } as const;
  for (const node of ['n1', 'n2']) t.false(speakAsN3(world, node, lost).includes('tailLost'));
  play(world, 'cut n1 n3', 'cut n2 n3', 'pass 5000');
  t.true(['n1', 'n2'].some((node) => world.core(node)?.role === 'leader'));
});

for (const [what, prevTerm, entryTerm, time] of [
  ['an earlier time', 1, 2, 0n],
  ['an earlier term', 0, 0, 1n << 40n],
] as const) {
  test(`an entry with ${what} than the one before it is refused as impossible`, (t) => {
    const world = new ScriptWorld();
    play(
      world,
      'cluster 3',
      'start',
      'timeout n1',
      'settle',
      'advance 50',
      'propose n1 a',
      'settle',
      'pass 100',
    );
    const prevIndex = logIndex(2);
    const index = logIndex(3);
    const entry: Entry = { index, term: term(entryTerm), kind: 'noop', time, payload: new Uint8Array(0) };
    const said = {
      kind: 'append',
      term: term(2),
      prevIndex,
      prevTerm: term(prevTerm),
      commit: index,
    } as const;
    t.true(speakAsN3(world, 'n2', { ...said, entries: [entry] }).includes('impossible'));
    t.is(world.core('n2')?.log.lastIndex, prevIndex);
  });
}

test('a member cannot replace entries that it sent in the same term', (t) => {
  const world = new ScriptWorld();
  play(world, 'cluster 3', 'start', 'timeout n1', 'settle');
  const append = (entryTerm: number, count: number, commit: number): string[] => {
    const prevIndex = logIndex(1);
    const prevTerm = term(1);
    const entries = Array.from({ length: count }, (_, at): Entry => {
      const index = logIndex(prevIndex + 1 + at);
      return { index, term: term(entryTerm), kind: 'noop', time: 0n, payload: new Uint8Array(0) };
    });
    const said = {
      kind: 'append',
      term: term(2),
      prevIndex,
      prevTerm,
      commit: logIndex(commit),
      entries,
    } as const;
    return speakAsN3(world, 'n2', said);
  };
  t.false(append(2, 3, 0).includes('impossible'));
  t.deepEqual(append(1, 1, 4), ['impossible']);
});

test('a follower that applies more slowly than it receives keeps little in memory', (t) => {
  const world = new ScriptWorld();
  play(world, 'cluster 3', 'start', 'timeout n1', 'settle');
  const core = world.core('n2');
  if (core === null) throw new Error('unreachable');
  const from = nodeId('n1');
  const incarnation = incarnationNamed('n1', 0);
  const payload = new Uint8Array(16 << 10);
  /** Nothing is applied meanwhile but the first piece: its next turn does not come. */
  const take = (input: Input): void => {
    for (const effect of step(core, core.now, input))
      if (effect.kind === 'persist') take({ kind: 'persisted', seq: effect.seq });
  };
  for (let turn = 0; turn < 100; turn++) {
    const prevIndex = core.log.lastIndex;
    const entries = Array.from({ length: 16 }, (_, at): Entry => {
      const index = logIndex(prevIndex + 1 + at);
      return { index, term: term(1), kind: 'command', time: 0n, payload };
    });
    const commit = logIndex(prevIndex + 16);
    const message = { kind: 'append', term: term(1), prevIndex, prevTerm: term(1), commit, entries } as const;
    take({ kind: 'message', from, incarnation, message });
  }
  t.true(core.applied < core.commit);
  t.true(core.log.cachedBytes < 1 << 20, `${core.log.cachedBytes} bytes of 25 MiB`);
});
