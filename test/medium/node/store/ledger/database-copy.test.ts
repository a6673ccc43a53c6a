/** Tests copying a database while its storage engine compacts it. test/slow/node/store/ledger/database-copy.test.ts has the real engines. */

import fs, { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'ava';
import { copyConsistently } from '#node/store/ledger/database-copy.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { withReplacedFs } from '../../../../support/replaced-fs.js';

for (const compactions of [1, 2, 3])
  test(`a copy has the table that its manifest names, after ${compactions} compactions at the worst moment`, (t) => {
    const from = join(directoryFor(t), 'database');
    const to = join(directoryFor(t), 'copy');
    mkdirSync(from);
    writeFileSync(join(from, 'CURRENT'), 'MANIFEST-000001\n');
    let generation = 0;
    const nameOf = (suffix: 'ldb' | 'log'): string =>
      `${String(10 * generation + (suffix === 'log' ? 1 : 0)).padStart(6, '0')}.${suffix}`;
    // As an engine does it: the new files, then the manifest, then the removal of the old files.
    const compact = (): void => {
      const old = [nameOf('ldb'), nameOf('log')];
      generation += 1;
      for (const suffix of ['ldb', 'log'] as const) writeFileSync(join(from, nameOf(suffix)), 'values');
      appendFileSync(join(from, 'MANIFEST-000001'), ` ${nameOf('ldb')}`);
      for (const name of old) rmSync(join(from, name), { force: true });
    };
    compact();
    const { linkSync, statSync } = fs;
    // One compaction in each round, just before the table is linked. A round begins and ends with a look at the manifest.
    let isDue = true;
    const look = (path: string) => {
      isDue = true;
      return statSync(path);
    };
    const link = (file: string, copy: string): void => {
      if (isDue && generation <= compactions && basename(file) === nameOf('ldb')) {
        isDue = false;
        compact();
      }
      linkSync(file, copy);
    };
    withReplacedFs('statSync', look, () =>
      withReplacedFs('linkSync', link, () => copyConsistently(from, to)),
    );

    t.is(generation, compactions + 1);
    t.true(readFileSync(join(to, 'MANIFEST-000001'), 'utf8').endsWith(nameOf('ldb')));
    t.deepEqual(readdirSync(to).sort(), [nameOf('ldb'), nameOf('log'), 'CURRENT', 'MANIFEST-000001']);
    appendFileSync(join(to, nameOf('log')), ' of the copy');
    t.is(
      readFileSync(join(from, nameOf('log')), 'utf8'),
      'values',
      'the engine on the copy writes into its own file',
    );
  });
