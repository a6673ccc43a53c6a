/** Tests `taad offsite` with the real restic. test/slow/cluster/backup.test.ts restores a cluster from a repository. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, readdirSync, statSync } from 'node:fs';
import test from 'ava';
import { readLastRuns } from '#node/runtime/backup/last-runs.js';
import { copyOffsite } from '#node/runtime/backup/offsite.js';
import { until } from '../../../../support/cluster/until.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { hasRestic, resticRepository, WITHOUT_RESTIC } from '../../../../support/node/runtime/restic.js';
import { needs } from '../../../../support/needs.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';

const resticTest = hasRestic ? test : needs('restic', test.skip);
const silent = { say: (): void => undefined };

resticTest(
  `a flipped bit in the repository fails every run until the remedy is followed${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    stage.document(randomBytes(100_000).toString('base64'));
    await stage.commit();
    await stage.backUp();
    const first = await resticRepository(stage.at('repository'));
    await first.restic('backup', stage.to);
    const [pack = ''] = readdirSync(stage.at('repository/data'), {
      recursive: true,
      encoding: 'utf8',
    }).filter((name) => statSync(stage.at('repository/data', name)).size > 100_000);
    chmodSync(stage.at('repository/data', pack), 0o600);
    flipBit(stage.at('repository/data', pack), 50_000);
    // restic assigns a pack to a part by the first byte of its name.
    const dayOfPack = 21_000 + (Number.parseInt(pack.slice(0, 2), 16) % 30);
    const run = (day: number, { remote: environment } = first): Promise<void> =>
      copyOffsite(
        { dataDirectory: stage.data, from: stage.to, keepDays: 28, environment, nowMs: day * 86_400_000 },
        silent,
      );
    for (const day of [dayOfPack, dayOfPack + 1])
      await t.throwsAsync(run(day), {
        code: 'OFFSITE_DAMAGED',
        message: /restic check .* new RESTIC_REPOSITORY/,
      });
    await run(dayOfPack + 1, await resticRepository(stage.at('new')));
    t.like(await readLastRuns(stage.data, 'offsite'), { failure: null });
  },
);

resticTest(
  `a run waits for the lock of another process, and names it if it stays${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    await stage.commit();
    await stage.backUp();
    const { remote: environment } = await resticRepository(stage.at('repository'));
    // It holds its lock until its input ends.
    const holder = spawn('restic', ['backup', '--stdin'], {
      env: environment,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    t.teardown(() => holder.kill());
    await until('the lock', () => readdirSync(stage.at('repository/locks')).length > 0);
    const run = (pauses: number, say: (line: string) => unknown): Promise<void> =>
      copyOffsite(
        {
          dataDirectory: stage.data,
          from: stage.to,
          keepDays: 28,
          environment,
          lockWait: { pauseMs: 10, pauses },
        },
        { say },
      );

    const { message } = await t.throwsAsync(run(1, silent.say), { code: 'OFFSITE_FAILED' });
    t.regex(message, new RegExp(`already locked by PID ${String(holder.pid)} `));
    t.notRegex(message, /password/);

    await run(
      100,
      (line) => line.includes('waits: repository is already locked') && holder.stdin.end('data'),
    );
    t.like(await readLastRuns(stage.data, 'offsite'), { failure: null });
  },
);
