import { readFileSync } from 'node:fs';
import test from 'ava';
import { explainOldNode } from '#base/node-version/check.js';
import { OLDEST_NODE } from '#base/node-version/oldest.js';

test('the programs and libraries demand the Node that package.json names', (t) => {
  const { engines } = JSON.parse(readFileSync('package.json', 'utf8')) as { engines: { node: string } };
  t.is(engines.node, `>=${OLDEST_NODE}`, 'run npm run generate');
});

test('versions of Node are compared by their numbers, and not as text', (t) => {
  for (const version of ['9.11.2', '24.99.0', '26.9.9'])
    t.not(explainOldNode('taad', version), null, version);
  for (const version of [OLDEST_NODE, '26.100.0', '27.0.0-nightly20270101', '100.0.0'])
    t.is(explainOldNode('taad', version), null, version);
});
