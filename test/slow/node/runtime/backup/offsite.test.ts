/** `taad offsite` with the real restic. test/slow/cluster/backup.test.ts restores a cluster from a repository. */

import { execFileSync, spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readLastRuns } from '#node/runtime/backup/last-runs.js';
import { copyOffsite } from '#node/runtime/backup/offsite.js';
import { until } from '../../../../support/cluster/until.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { hasRestic, resticRepository, WITHOUT_RESTIC } from '../../../../support/node/runtime/restic.js';
import { mountedAt } from '../../../../support/node/runtime/mounts.js';
import { needs } from '../../../../support/needs.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';

const resticTest = hasRestic ? test : needs('restic', test.skip);
const silent = { say: (): void => undefined };

resticTest(
  `an erased document leaves the repository with the last snapshot that had it${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    const { restic, remote: environment } = await resticRepository(stage.at('repository'));
    const document = stage.document('the address of a person');
    // Beside this one, the erased data is less than the 5 % that restic would leave by default.
    stage.document(randomBytes(1_000_000).toString('base64'));
    stage.records(600);
    await stage.commit();
    await stage.backUp();
    const sha256OfDocument = createHash('sha256').update('the address of a person').digest('hex');
    // As a node that has been replaced since would have left it, and one of somebody else.
    const old = ['backup', '--time', '2020-01-01 00:00:00', '--host', 'former'];
    await restic(...old, '--tag', 'taa:taa.backup.test', stage.to);
    await restic(...old, stage.configFile);
    t.true((await restic('list', 'blobs')).includes(sha256OfDocument));

    document.erase();
    await stage.commit();
    await stage.backUp();
    mkdirSync(join(stage.to, 'keys'));
    writeFileSync(join(stage.to, 'keys/log.key'), 'a key');
    await copyOffsite({ dataDirectory: stage.data, from: stage.to, keepDays: 28, environment }, silent);
    t.false((await restic('list', 'blobs')).includes(sha256OfDocument));
    t.like(JSON.parse(await restic('snapshots', '--json')), [
      { paths: [stage.configFile] },
      { hostname: 'tokyo' },
    ]);
    const local = await readLastRuns(stage.data, 'local');
    t.deepEqual(await readLastRuns(stage.data, 'offsite'), { until: local.until, failure: null });

    await restic('restore', 'latest', '--target', stage.at('restored'));
    t.is(await requireIntact(t, stage, stage.at('restored')), stage.ledger.size);
    t.false(existsSync(stage.at('restored/keys')));
  },
);

resticTest(
  `an off-site backup that cannot be made names the cause, also to the node${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    await stage.commit();
    await stage.backUp();
    const { environment } = await resticRepository(stage.at('repository'));
    for (const [from, change, cause] of [
      [stage.to, { RESTIC_PASSWORD: 'another' }, /wrong password/],
      [stage.to, { RESTIC_REPOSITORY: stage.at('unmounted') }, /unable to open config file|does not exist/],
      [stage.to, { PATH: stage.to }, /restic cannot be started/],
      [stage.at('nodes'), {}, /BACKUP_NOT_FOUND/],
    ] as const) {
      const options = {
        dataDirectory: stage.data,
        from,
        keepDays: 28,
        environment: { ...environment, ...change },
      };
      await t.throwsAsync(copyOffsite(options, silent));
      const last = await readLastRuns(stage.data, 'offsite');
      t.is(last.until, null);
      t.regex(last.failure ?? '', cause);
    }
    t.false(existsSync(stage.at('unmounted')));
  },
);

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
  `an append-only run removes nothing, and fails until another machine has pruned${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    await stage.commit();
    await stage.backUp();
    const { restic, environment, remote } = await resticRepository(stage.at('repository'));
    await restic('backup', '--time', '2020-01-01 00:00:00', '--tag', 'taa:taa.backup.test', stage.to);
    const options = {
      dataDirectory: stage.data,
      from: stage.to,
      keepDays: 28,
      appendOnly: true,
      environment: remote,
    };
    const { message } = await t.throwsAsync(copyOffsite(options, silent), { code: 'OFFSITE_NOT_PRUNED' });
    t.is(readdirSync(stage.at('repository/snapshots')).length, 2);
    execFileSync('sh', ['-c', message.slice(message.indexOf('restic forget'))], { env: environment });
    await t.notThrowsAsync(copyOffsite(options, silent));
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

resticTest(
  `an old repository beneath a mount point is not written while its volume is unmounted${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(300_000);
    const stage = await backupStage(t);
    await stage.commit();
    await stage.backUp();
    const volume = mountedAt(t, stage.at('nas'));
    const { environment } = await resticRepository(stage.at('nas/tokyo'));
    cpSync(stage.at('nas/tokyo'), stage.at('old'), { recursive: true });
    const options = { dataDirectory: stage.data, from: stage.to, keepDays: 28, environment };
    await t.throwsAsync(copyOffsite(options, silent), { code: 'OFFSITE_ON_OWN_DISK' }, 'it is in memory');
    volume.unmount();
    cpSync(stage.at('old'), stage.at('nas/tokyo'), { recursive: true });
    await t.throwsAsync(copyOffsite(options, silent), { code: 'BACKUP_NOT_MOUNTED' });
    t.deepEqual(readdirSync(stage.at('nas/tokyo/snapshots')), []);
  },
);
