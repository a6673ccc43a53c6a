/** Tests how a slow restic process is distinguished from a hung one. A script stands in for restic, and the test supplies the time and the I/O counters. */

import fs, { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { runRestic } from '#node/runtime/backup/restic/process.js';
import { until } from '../../../../../support/cluster/until.js';
import { directoryFor } from '../../../../../support/directory-for.js';
import { linuxTest } from '../../../../../support/open-files.js';
import { replaceFs } from '../../../../../support/replaced-fs.js';

const STALL_S = 30;
const MIB = 2 ** 20;

const rows = [
  { title: 'that transfers slowly goes on', bytesAt: (s: number) => MIB + s * 20_000, end: 0 },
  { title: 'that only renews its lock is ended', bytesAt: (s: number) => MIB + s * 1_000, end: 'stalled' },
  {
    title: 'that pauses again and again, but never for long, goes on',
    bytesAt: (s: number) => MIB * (1 + Math.floor(s / (STALL_S - 5))),
    end: 0,
  },
  { title: 'whose I/O the system does not show goes on', bytesAt: () => 0, end: 0 },
  {
    title: 'with little to do is ended although the system shows no I/O',
    bytesAt: () => 0,
    isBrief: true,
    end: 'stalled',
  },
];

/**
 * Runs the script as restic. The test's time passes when the script writes a line to standard error.
 * @param passTime takes one sample of the progress with each call of `sample`
 */
function runScript(
  t: ExecutionContext,
  script: string,
  isBrief: boolean,
  passTime: (given: { cwd: string; line: string; sample: () => void; periodMs: number }) => void,
) {
  const cwd = directoryFor(t);
  writeFileSync(join(cwd, 'restic'), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  // Not mock.timers, which lets an interval of one test disturb that of a later one.
  const intervals = mock.method(globalThis, 'setInterval', () => undefined);
  t.teardown(() => intervals.mock.restore());
  const onErrorLine = (line: string): void => {
    const [sample, periodMs] = (intervals.mock.calls[0]?.arguments ?? []) as unknown as [() => void, number];
    passTime({ cwd, line, sample, periodMs });
  };
  const environment = { PATH: `${cwd}:/usr/bin:/bin` };
  return runRestic(['backup'], { cwd, environment, stallMs: STALL_S * 1_000, isBrief, onErrorLine });
}

for (const { title, bytesAt, isBrief = false, end } of rows)
  test.serial(`a restic ${title}`, async (t) => {
    const script = 'echo started >&2\nuntil [ -e finish ]; do sleep 0.01; done';
    const result = await runScript(t, script, isBrief, ({ cwd, sample, periodMs }) => {
      let seconds = 0;
      // Without a list of processes, the script counts alone, whatever children it has at the moment.
      const mends = [
        replaceFs(t, fs, 'readdirSync', () => []),
        replaceFs(t, fs, 'readFileSync', () => `rchar: 0\nwchar: ${bytesAt(seconds)}\n`),
      ];
      for (; seconds < 3 * STALL_S; seconds += periodMs / 1_000) sample();
      for (const mend of mends) mend();
      writeFileSync(join(cwd, 'finish'), '');
    });
    t.like(result, { end });
  });

/** A process that has ended may stay listed as a zombie, until its parent asks for its status. */
function isRunning(pid: string): boolean {
  try {
    return !/^State:\s*Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

linuxTest(
  'a restic that has stalled is ended together with its ssh, which has a process group of its own',
  async (t) => {
    let pids: readonly string[] = [];
    t.teardown(() => {
      for (const pid of pids.filter(isRunning)) process.kill(Number(pid), 'SIGKILL');
    });
    const script = 'setsid sleep 600 &\necho $$ $! >&2\nwait';
    const result = await runScript(t, script, true, ({ line, sample, periodMs }) => {
      pids = line.split(' ');
      t.deepEqual(pids.map(isRunning), [true, true]);
      for (let seconds = 0; seconds < 2 * STALL_S; seconds += periodMs / 1_000) sample();
    });
    t.like(result, { end: 'stalled' });
    await until('the end of both processes', () => !pids.some(isRunning), 30_000);
  },
);
