/**
 * Tests that the certificate request which a node or a person sends to the root CA holds no private key.
 * test/slow/cluster/members/by-request.test.ts tests the remaining steps, from the request to a running cluster.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import test from 'ava';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';

test('the private keys of a request stay in the directory of their holder', async (t) => {
  const directory = directoryFor(t);
  const at = (name: string): string => join(directory, name);
  for (const args of [
    ['node', 'request', '--name', 'tokyo', '--address', '192.0.2.1', '--directory', at('tokyo')],
    ['person', 'request', '--name', 'yamada', '--out', at('post')],
  ]) {
    const { code, out, err } = await taactl(args, { HOME: at('home') });
    t.is(code, 0, err);
    t.notRegex(out + err, /PRIVATE KEY/);
  }
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const holding = (text: string): readonly string[] =>
    files
      .flatMap((file) => (readFileSync(file, 'latin1').includes(text) ? relative(directory, file) : []))
      .sort();
  t.deepEqual(holding('PRIVATE KEY'), [
    'home/.config/taactl/yamada.key',
    ...['issuing', 'log', 'tls'].map((key) => `tokyo/keys/${key}.key`),
  ]);
  const passphrases = files.filter((file) => file.endsWith('.pass'));
  t.is(passphrases.length, 2);
  for (const file of passphrases)
    t.deepEqual(holding(readFileSync(file, 'latin1').trim()), [relative(directory, file)]);
});
