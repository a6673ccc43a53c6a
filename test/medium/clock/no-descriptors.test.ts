import { spawnSync } from 'node:child_process';
import test from 'ava';
import { needs } from '../../support/needs.js';

const linuxTest = process.platform === 'linux' ? test : needs('Linux', test.skip);

linuxTest('a process without a free file descriptor does not believe that its host slept', (t) => {
  const probes = new URL('../../../src/clock/host-probes.js', import.meta.url).href;
  // Longer than a second, so that an uptime in whole seconds would be seen to jump.
  const watch = `
    import { openSync } from 'node:fs';
    import { hostProbes } from '${probes}';
    const { stdout } = process;
    const { slept } = hostProbes();
    let [code, jumps] = ['', 0];
    try { for (;;) openSync('/dev/null', 'r'); } catch (error) { code = error.code; }
    for (let look = 0; look < 12; look++) {
      await new Promise((resolve) => setTimeout(resolve, 100));
      if (slept() !== 0n) jumps++;
    }
    stdout.write(JSON.stringify({ code, jumps }));`;
  const { stdout, stderr } = spawnSync(
    'sh',
    ['-c', 'ulimit -n 128 && exec "$0" "$@"', process.execPath, '--input-type=module', '-e', watch],
    { encoding: 'utf8' },
  );
  t.deepEqual(JSON.parse(stdout || '{}'), { code: 'EMFILE', jumps: 0 }, stderr);
});
