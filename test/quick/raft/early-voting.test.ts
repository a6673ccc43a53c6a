/** Tests when a Raft learner that is still fetching old records becomes a voter, and which node leads meanwhile. */

import test from 'ava';
import { ScriptWorld } from '../../support/raft/script.js';

/** n1 leads, and n4 is outside and lacks old records. @returns the last line of what the verbs cause that matches */
function after(voters: string, verbs: readonly string[], wanted = /^n1 membership at \d+: (.*)$/): string {
  const world = new ScriptWorld();
  const said = [`cluster ${voters}`, 'outsider n4', 'start', 'timeout n1', 'settle', 'fetching n4', ...verbs]
    .flatMap((verb) => world.run(verb).split('\n'))
    .flatMap((line) => wanted.exec(line)?.[1] ?? []);
  return said.at(-1) ?? '';
}

const REPLACE = ['change n1 n1 n2 n3 | n4/staging>n3', 'settle'];
const N3_IS_SILENT = ['cut n1 n3', 'cut n2 n3', 'idle 7000'];

test('a cluster without reserve takes a voter that lacks old records', (t) => {
  t.is(after('2', ['change n1 n1 n2 | n4/staging', 'idle 500']), 'n1 n2 n4');
});

test('a learner that is not ready stays one, although the cluster has no reserve', (t) => {
  t.regex(after('2', ['unready n4', 'change n1 n1 n2 | n4/staging', 'idle 500']), /staging/);
});

test('a planned addition or replacement waits for the old records', (t) => {
  t.regex(after('3', ['change n1 n1 n2 n3 | n4/staging', 'idle 7000']), /staging/);
  t.regex(after('3', [...REPLACE, 'idle 7000']), /staging/);
  t.is(after('3', [...REPLACE, 'idle 7000', 'fetched n4', 'idle 500']), 'n1 n2 n4');
});

test('a silent voter is replaced without the old records, but not one that only restarts', (t) => {
  t.is(after('3', [...REPLACE, ...N3_IS_SILENT]), 'n1 n2 n4');
  t.regex(after('3', [...REPLACE, 'cut n1 n3', 'idle 3000', 'heal', 'idle 7000']), /staging/);
});

test('a silent voter stays while no other member has all old records', (t) => {
  const lacking = ['fetching n1', 'fetching n2', 'cut n1 n3', 'pass 100', ...REPLACE, ...N3_IS_SILENT];
  t.regex(after('3', lacking), /staging/);
  t.is(after('3', [...lacking, 'fetched n2', 'idle 500']), 'n1 n2 n4');
});

const LEADER = /^(n\d) is leader/;

test('a leader that lacks old records hands over to a voter that has them', (t) => {
  t.is(after('3', ['fetching n1', 'fetching n2', 'idle 14000'], LEADER), 'n3');
});

test('a preferred voter takes over only when it has the old records', (t) => {
  t.is(after('n1 n2@5 n3', ['fetching n2', 'idle 14000'], LEADER), 'n1');
  t.is(after('n1 n2@5 n3', ['fetching n2', 'idle 14000', 'fetched n2', 'idle 500'], LEADER), 'n2');
});
