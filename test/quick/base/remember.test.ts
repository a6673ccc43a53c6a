/** Tests the memoisation helpers, which cache only a bounded number of a function's results. */

import test from 'ava';
import { remembering, rememberingEach } from '#base/caches/remember.js';

test('a remembering function keeps only the results that were used last, and no failure', (t) => {
  const asked: string[] = [];
  const work = (name: string): string => {
    asked.push(name);
    if (name === '!') throw new Error('refused');
    return name.toUpperCase();
  };
  const upper = remembering(work, (name) => name, 2);
  t.deepEqual(
    ['a', 'b', 'a', 'c', 'a', 'b'].map((name) => upper(name)),
    ['A', 'B', 'A', 'C', 'A', 'B'],
  );
  t.throws(() => upper('!'));
  t.throws(() => upper('!'));
  t.deepEqual(asked, ['a', 'b', 'c', 'b', '!', '!']);
});

test('a function of an object runs once for each object, also if its result is null', (t) => {
  let runs = 0;
  const nameOf = rememberingEach(({ name }: { readonly name: string | null }) => {
    runs += 1;
    return name;
  });
  const named = { name: 'a' };
  const unnamed = { name: null };
  t.deepEqual([named, unnamed, named, unnamed].map(nameOf), ['a', null, 'a', null]);
  t.is(runs, 2);
});

test('a heavy result displaces as many results as it weighs', (t) => {
  const asked: string[] = [];
  const note = remembering(
    (name: string) => asked.push(name),
    (name) => name,
    4,
    (name) => name.length,
  );
  for (const name of ['a', 'b', 'c', 'xyz', 'c', 'xyz', 'b', 'xyz', 'c']) note(name);
  t.deepEqual(asked, ['a', 'b', 'c', 'xyz', 'b', 'c']);
});
