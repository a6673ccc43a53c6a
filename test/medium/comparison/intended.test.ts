import { readFileSync } from 'node:fs';
import test from 'ava';
import { LAST_RELEASE } from '../../support/cluster/builds/released-program.js';
import { INTENDED_SINCE, intendedDifferences } from '../../support/comparison/intended.js';

test('the intended differences are those from the last release', (t) => {
  t.is<string, string>(INTENDED_SINCE, LAST_RELEASE, 'empty the list in test/support/comparison/intended.ts');
});

test('the newest entry of the changelog tells of each intended difference', (t) => {
  const [, newest = ''] = readFileSync('CHANGELOG.md', 'utf8').split(/^## /m);
  const text = newest.replaceAll(/\s+/g, ' ');
  const phrases = intendedDifferences.map(({ changelog }) => changelog);
  t.deepEqual(
    phrases.filter((phrase) => !text.includes(phrase)),
    [],
  );
});
