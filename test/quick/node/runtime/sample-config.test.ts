/** Tests that the sample deploy/taad.yaml, from which operators learn the configuration keys, names every key and states the real defaults. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readConfig, type NodeConfig } from '#node/runtime/config/index.js';

const root = findPackageRoot();
const sample = readFileSync(join(root, 'deploy/taad.yaml'), 'utf8');
/** "#key" is a key that may be left out, "# text" is text. `tsaAccess` is an example, and no default. */
const complete = sample.replaceAll(/^( *)#(?!tsaAccess)(?=\w)/gm, '$1');

const directory = mkdtempSync(join(tmpdir(), 'taad-sample-'));
test.after.always(() => rmSync(directory, { recursive: true }));
writeFileSync(join(directory, 'nict.key'), `${'0f'.repeat(16)}\n`, { mode: 0o600 });

function configurationOf(text: string): NodeConfig {
  const file = join(directory, 'taad.yaml');
  writeFileSync(file, text);
  return readConfig(file);
}

test('the sample is accepted, and the same with every default written out', (t) => {
  const short = configurationOf(sample);
  const long = configurationOf(complete);
  t.is(long.storeEngine, 'leveldb');
  t.is(long.clock.leapSeconds, join(directory, 'leap-seconds.list'));
  // These two have no default that could be written.
  t.deepEqual({ ...long, storeEngine: null, clock: { ...long.clock, leapSeconds: null } }, short);
});

test('the sample names every key that a configuration may have', (t) => {
  const keys = ['index.ts', 'clock.ts', 'notices.ts'].flatMap((name) =>
    [
      ...readFileSync(join(root, 'src/node/runtime/config', name), 'utf8').matchAll(
        /\.allow\(\[([^\]]*)\]\)/g,
      ),
    ].flatMap(([, list = '']) => [...list.matchAll(/'(\w+)'/g)].map(([, key = '']) => key)),
  );
  t.true(keys.length > 40);
  t.deepEqual(
    keys.filter((key) => !new RegExp(`\\b${key}: `).test(complete) && !complete.includes(`${key}:\n`)),
    [],
  );
});
