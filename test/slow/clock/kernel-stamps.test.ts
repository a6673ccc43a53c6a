/** Tests the kernel's time stamps on NTP packets: over a real link, in a long run, and in a running clock. */

import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { measureWallOffsetRange, startClock, type NtpSourceOptions } from '#clock/index.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { chronydServer, chronyTest, KEY } from '../../support/clock/chronyd-process.js';
import { stampsTest } from '../../support/clock/kernel-stamps/stamps-test.js';
import type { Findings } from '../../support/clock/kernel-stamps/two-namespaces.js';
import { inState, until } from '../../support/clock/waiting.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';
import { runs } from '../../support/runs.js';

const run = promisify(execFile);
const urlOf = (path: string): URL => new URL(`../../../${path}.js`, import.meta.url);
const IN_NAMESPACE = ['--user', '--map-root-user', '--net'];
const canLink = spawnSync('unshare', [...IN_NAMESPACE, 'ip', 'link', 'add', 'type', 'veth']).status === 0;
const linkTest = canLink ? stampsTest : needs('network namespaces and iproute2', test.skip);
const MIB = 2 ** 20;
/** The young generation would otherwise grow by tens of MiB, and hide a leak of native memory. */
const STEADY_HEAP = ['--expose-gc', '--min-semi-space-size=4', '--max-semi-space-size=4'];

linkTest(
  'between two namespaces, the stamps survive late ARP answers, loss and ICMP errors, and nothing grows',
  async (t) => {
    const exchanges = runs(200_000, 20_000);
    const program = [...STEADY_HEAP, urlOf('test/support/clock/kernel-stamps/two-namespaces').pathname];
    const { stdout } = await run('unshare', [
      ...IN_NAMESPACE,
      process.execPath,
      ...program,
      String(exchanges),
    ]);
    t.log(stdout);
    const { single, counts, usage, status } = JSON.parse(stdout) as Findings;
    t.deepEqual(single, {
      afterLateArp: 'late',
      overIpv6: 'answered',
      toClosedPort: 'silent',
      withoutRoute: 'notSent',
    });
    t.deepEqual([status, counts.wrong, counts.notSent], [{ kind: 'kernel', note: null }, 0, 0]);
    t.true(counts.late > 0 && counts.silent >= exchanges / 5 && counts.answered > exchanges / 2);
    const grown = (what: keyof (typeof usage)[number]): number =>
      (usage[1]?.[what] ?? NaN) - (usage[0]?.[what] ?? NaN);
    t.is(grown('descriptors'), 0);
    t.true(grown('heapBytes') < MIB);
    t.true(grown('residentBytes') < 8 * MIB);
  },
);

const stamped = { role: 'reference', host: '127.0.0.1', timeStamps: 'kernel', leastErrorUs: 1 } as const;

chronyTest(
  "a clock with the kernel's stamps and a key holds the truth, and states at least the source's least error",
  async (t) => {
    const { port } = await chronydServer(t);
    for (const leastErrorUs of [1, 3000]) {
      const source: NtpSourceOptions = { ...stamped, name: 'own', port, key: KEY, leastErrorUs };
      const clock = await startClock({ sources: [source], profile: 'lab' });
      t.teardown(() => clock.stop());
      await until('synchronised', inState(clock, 'synchronised'));
      const truth = measureWallOffsetRange();
      let outside = 0;
      let narrow = 0;
      await until('twelve samples', () => {
        const { mono, earliest, latest, samples } = clock.reading();
        const tai = mono + 37_000_000_000n;
        if (earliest > tai + truth.hi || latest < tai + truth.lo) outside++;
        if (latest - earliest < 2_000n * BigInt(leastErrorUs)) narrow++;
        return samples >= 12;
      });
      const { kernelStamps, sources } = await clock.status();
      t.deepEqual([outside, narrow, sources[0]?.authenticated], [0, 0, true]);
      t.deepEqual(kernelStamps, [{ source: 'own', kind: 'kernel', note: null }]);
    }
  },
);

stampsTest(
  "a running clock loads koffi only for a source that asks for the kernel's stamps, and gives its sockets back",
  async (t) => {
    const reference = await startReferenceServer();
    t.teardown(() => reference.stop());
    const script = `
    import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
    import { startClock } from '${urlOf('src/clock/index').href}';
    const isSocket = (fd) => { try { return readlinkSync('/proc/self/fd/' + fd).startsWith('socket'); } catch { return false; } };
    const sockets = () => readdirSync('/proc/self/fd').filter(isSocket).length;
    const before = sockets();
    for (const timeStamps of ['program', 'kernel']) {
      const source = { ...${JSON.stringify(stamped)}, name: 'own', port: ${reference.port}, timeStamps };
      const clock = await startClock({ sources: [source], profile: 'lab' });
      while (clock.reading().samples === 0) await new Promise((resolve) => setTimeout(resolve, 10));
      const hasKoffi = readFileSync('/proc/self/maps', 'utf8').includes('koffi');
      await clock.stop();
      while (sockets() > before) await new Promise((resolve) => setTimeout(resolve, 10));
      process.stdout.write(hasKoffi + ' ');
    }`;
    const file = join(directoryFor(t), 'clocks.mjs');
    writeFileSync(file, script);
    t.is((await run(process.execPath, [file], { timeout: 120_000 })).stdout, 'false true ');
  },
);
