/** Tests how the SDK reads the clocks of the TSA's machine, also in a process that has no free file descriptor. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { needs } from '../../support/needs.js';

const isLinux = process.platform === 'linux';
const linuxTest = isLinux ? test : needs('Linux', test.skip);
const elsewhere = isLinux ? '' : ' (only Linux has /proc/uptime)';

linuxTest(
  `a process without a free file descriptor does not take that for a jump of its machine${elsewhere}`,
  (t) => {
    const source = join(import.meta.dirname, '../../../src/sdk');
    const program = `
    import { openSync } from 'node:fs';
    import { Interlock } from '${source}/core/interlock.js';
    import { readLocalClocks } from '${source}/local-clocks.js';
    const interlock = new Interlock({ kind: 'none' }, readLocalClocks());
    let isFull = false;
    while (!isFull) try { openSync('/', 'r'); } catch (error) { isFull = error.code === 'EMFILE'; }
    // Longer than a second: in whole seconds, the uptime cannot be right all the time.
    const end = performance.now() + 1200;
    while (performance.now() < end) interlock.observe(readLocalClocks());
    console.log(isFull, interlock.takeJump());`;
    const limited = 'ulimit -n 64 && exec "$0" "$@"';
    const output = execFileSync(
      'sh',
      ['-c', limited, process.execPath, '--input-type=module', '-e', program],
      {
        encoding: 'utf8',
      },
    );
    t.is(output, 'true null\n');
  },
);
