/** Tests that a RocksDB compaction which fails on a disk quota is not taken for damage. A limit on the size of files imitates the quota. */

import { spawnSync } from 'node:child_process';
import test from 'ava';
import { needs } from '../../../support/needs.js';
import { diskEngines, temporaryDirectory } from '../../../support/node/store/harness.js';

const engineUrl = new URL('../../../../src/node/store/engines/rocksdb.js', import.meta.url);
/** A new table has 4 MB and fits below the limit, but a merged table does not. */
const WRITER = `
  import { randomBytes } from 'node:crypto';
  import { setTimeout as delay } from 'node:timers/promises';
  import { rocksdbEngine } from '${engineUrl.href}';
  const engine = rocksdbEngine(process.argv[1]);
  await engine.open({ readOnly: false, createIfMissing: true });
  const put = (bytes) => engine.batch([{ type: 'put', key: randomBytes(8), value: randomBytes(bytes) }], false);
  try {
    for (let n = 0; n < 256; n++) await put(2 ** 18);
    for (;;) await Promise.all([put(1), delay(50)]);
  } catch (error) {
    console.log(error.message);
  }
  await engine.close();`;

const withLimits = spawnSync('prlimit', ['--version']).status === 0 ? test : needs('prlimit', test.skip);

for (const engine of diskEngines.filter((name) => name === 'rocksdb'))
  withLimits(`${engine}: merges that a quota blocks fail a write with that cause, and are no damage`, (t) => {
    const writer = [process.execPath, '--input-type=module', '--eval', WRITER, temporaryDirectory()];
    const { stdout } = spawnSync(
      'sh',
      ['-c', 'trap "" XFSZ; exec prlimit --fsize=9000000 "$@"', 'sh', ...writer],
      {
        encoding: 'utf8',
        timeout: 120_000,
      },
    );
    t.regex(stdout, /^RocksDB cannot merge its tables: IO error: .*File too large/);
    t.notRegex(stdout, /Corruption/);
  });
