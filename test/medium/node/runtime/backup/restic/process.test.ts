/** What counts as progress of restic. A script stands in for it, and the test gives the time and the counters of its I/O. */

import fs, { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test from 'ava';
import { runRestic } from '#node/runtime/backup/restic/process.js';
import { directoryFor } from '../../../../../support/directory-for.js';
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

for (const { title, bytesAt, isBrief = false, end } of rows)
  test.serial(`a restic ${title}`, async (t) => {
    const cwd = directoryFor(t);
    const program = '#!/bin/sh\necho started >&2\nuntil [ -e finish ]; do sleep 0.01; done\n';
    writeFileSync(join(cwd, 'restic'), program, { mode: 0o700 });
    // Not mock.timers, which under Node 20 lets an interval of one test disturb that of a later one.
    const intervals = mock.method(globalThis, 'setInterval', () => undefined);
    t.teardown(() => intervals.mock.restore());
    let seconds = 0;
    const passTime = (): void => {
      const [sample, periodMs] = (intervals.mock.calls[0]?.arguments ?? []) as unknown as [
        () => void,
        number,
      ];
      // Without a list of processes, the script counts alone, whatever children it has at the moment.
      const mends = [
        replaceFs(t, fs, 'readdirSync', () => []),
        replaceFs(t, fs, 'readFileSync', () => `rchar: 0\nwchar: ${bytesAt(seconds)}\n`),
      ];
      for (; seconds < 3 * STALL_S; seconds += periodMs / 1_000) sample();
      for (const mend of mends) mend();
      writeFileSync(join(cwd, 'finish'), '');
    };
    const environment = { PATH: `${cwd}:/usr/bin:/bin` };
    const options = { cwd, environment, stallMs: STALL_S * 1_000, isBrief, onErrorLine: passTime };
    t.like(await runRestic(['backup'], options), { end });
  });
