/** Tests that a copy of a database is consistent even if the storage engine compacts throughout the copying. */

import { execFile } from 'node:child_process';
import { linkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { engineAt } from '#node/store/engines/engine.js';
import { ALL_KEYS, openKeyValueStore } from '#node/store/engines/kv.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { diskEngines } from '../../../../support/node/store/harness.js';

const COPIES = 10;
const copier = `
  const { copyConsistently } = await import(${JSON.stringify(new URL('../../../../../src/node/store/ledger/database-copy.js', import.meta.url))});
  for (let copy = 0; copy < ${COPIES}; copy++) copyConsistently(process.argv[1], process.argv[1] + copy);`;

for (const engine of diskEngines)
  test.serial(
    `${engine}: each copy made during compactions succeeds, and has every write up to some instant`,
    async (t) => {
      t.timeout(240_000);
      const location = join(directoryFor(t), 'database');
      const store = await openKeyValueStore(await engineAt(engine, location));
      t.teardown(() => store.close());
      // They make a listing slow, as the tables of some weeks would.
      writeFileSync(join(location, 'ballast'), '');
      for (let file = 0; file < 5_000; file++)
        linkSync(join(location, 'ballast'), join(location, `ballast-${file}`));
      let writes = 0;
      const write = async (): Promise<void> => {
        const value = Buffer.from(String(++writes));
        await store.batch(
          [Buffer.from('last'), value].map((key) => ({ type: 'put', key, value })),
          false,
        );
        await store.compact(ALL_KEYS);
      };
      await write();
      const copying = promisify(execFile)(process.execPath, ['--input-type=module', '-e', copier, location]);
      while (copying.child.exitCode === null && copying.child.signalCode === null) await write();
      await copying;
      for (let number = 0; number <= COPIES; number++) {
        // The original comes last, to show that opening the copies has not harmed it.
        const copy =
          number === COPIES ? store : await openKeyValueStore(await engineAt(engine, `${location}${number}`));
        let keys = 0;
        await copy.iterate({}, () => ++keys > 0);
        t.is(keys - 1, Number(Buffer.from((await copy.get(Buffer.from('last'))) ?? []).toString()));
        if (copy !== store) await copy.close();
      }
    },
  );
