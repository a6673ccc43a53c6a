/** Tests that a clock does not wrongly detect a suspended host when a systemd sandbox hides /proc/uptime, so that the uptime has only whole seconds. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';

const inSandbox = (program: string, ...args: readonly string[]) =>
  spawnSync(
    'unshare',
    ['-m', 'sh', '-c', 'mount -t proc -o subset=pid proc /proc && exec "$0" "$@"', program, ...args],
    { encoding: 'utf8' },
  );

const hidden = inSandbox('test', '!', '-e', '/proc/uptime');
const sandboxTest = hidden.status === 0 ? test : test.skip;
const reason =
  hidden.status === 0
    ? ''
    : ` (no /proc of processes alone can be mounted: ${hidden.stderr.trim() || String(hidden.error)})`;

sandboxTest(
  `a host that never slept is not taken for one that did where /proc/uptime is hidden${reason}`,
  (t) => {
    const source = join(import.meta.dirname, '../../../src');
    // Longer than two seconds: the uptime goes on by a whole one twice.
    const watch = `
    import { suspendProbe } from '${source}/clock/monotonic.js';
    import { readLocalClocks } from '${source}/sdk/local-clocks.js';
    const probe = suspendProbe();
    const end = performance.now() + 2500;
    let jumps = 0;
    while (performance.now() < end) if (probe.jump() !== 0n) jumps++;
    console.log(JSON.stringify({ jumps, uptime: readLocalClocks().uptime }));`;
    const { stdout, stderr } = inSandbox(process.execPath, '--input-type=module', '-e', watch);
    t.deepEqual(JSON.parse(stdout || '{}'), { jumps: 0, uptime: null }, stderr);
  },
);
