/** Tests that only a faulty binary fails the check whether RocksDB loads, because a failed check makes the node move its ledger to LevelDB. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { probeModule } from '#node/store/engines/rocksdb-binary.js';
import { directoryFor } from '../../../../support/directory-for.js';

for (const [module, source, loads] of [
  ['loads', '', true],
  ['throws', 'throw new Error("no binary")', false],
  ['kills its process', 'process.kill(process.pid, "SIGKILL")', false],
  ['ends its process without an error', 'process.exit(0)', false],
] as const)
  test(`the probe of a module that ${module} answers ${loads}`, async (t) => {
    const entry = join(directoryFor(t), 'engine.cjs');
    writeFileSync(entry, source);
    t.is(await probeModule(process.execPath, entry), loads);
  });

test('a probe that cannot be started does not count against the engine', async (t) => {
  t.true(await probeModule(join(directoryFor(t), 'no-node'), 'rocksdb'));
});

test('the probe does not depend on the directory in which a command was typed', (t) => {
  const entry = join(directoryFor(t), 'engine.cjs');
  const cwd = directoryFor(t);
  writeFileSync(entry, '');
  const program = join(directoryFor(t), 'probe.mjs');
  const engine = new URL('../../../../../src/node/store/engines/rocksdb-binary.js', import.meta.url).href;
  writeFileSync(
    program,
    `import { probeModule } from '${engine}'; console.log(await probeModule(process.execPath, process.argv[2]));`,
  );
  // Node takes this as it takes a directory that it may not enter, which root cannot set up for itself.
  writeFileSync(join(cwd, 'package.json'), '{');
  t.regex(execFileSync(process.execPath, [program, entry], { cwd, encoding: 'utf8' }), /true/);
});
