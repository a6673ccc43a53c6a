/** Runs the scripted Raft scenarios in ./scripts. Each step must produce exactly the effects that are written below that step. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import test from 'ava';
import { replay } from '../../support/raft/script.js';

// From dist/test/support/raft back to the source tree.
const folder = new URL('../../../../test/support/raft/scripts/', import.meta.url);

const stories = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.txt'),
);

test('there are stories', (t) => {
  t.true(stories.length >= 10);
});

for (const name of stories) {
  test(basename(name, '.txt').replaceAll('-', ' '), (t) => {
    const file = new URL(name, folder);
    const story = readFileSync(file, 'utf8');
    const happened = replay(story);
    if (process.env['REWRITE'] === '1') writeFileSync(file, happened);
    t.is(happened, readFileSync(file, 'utf8'));
  });
}
