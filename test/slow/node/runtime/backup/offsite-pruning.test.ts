/** Tests with the real restic that `taad offsite` fails while old snapshots stay in the repository. */

import { readdirSync, writeFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import test from 'ava';
import { copyOffsite } from '#node/runtime/backup/offsite.js';
import { backedUp } from '../../../../support/node/runtime/backed-up.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { hasRestic, resticRepository } from '../../../../support/node/runtime/restic.js';
import { needs } from '../../../../support/needs.js';
import { serveRepository } from '../../../../support/node/runtime/restic-server.js';

const resticTest = hasRestic ? test : needs('restic', test.skip);
const silent = { say: (): void => undefined };

resticTest('an append-only run removes nothing, and fails until another machine has pruned', async (t) => {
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
});

resticTest('a run fails if the storage confirms what it has not done', async (t) => {
  const stage = await backedUp(t, 1);
  const { restic, environment } = await resticRepository(stage.at('repository'));
  const { fault, address } = await serveRepository(stage.at('repository'));
  writeFileSync(stage.at('erased'), randomBytes(50_000));
  await restic('backup', '--time', '2020-01-01 00:00:00', '--tag', 'taa:taa.backup.test', stage.at('erased'));
  const options = {
    dataDirectory: stage.data,
    from: stage.to,
    keepDays: 28,
    environment: { ...environment, RESTIC_REPOSITORY: address },
  };
  const ignored = [
    [/^POST .snapshots/, 'OFFSITE_FAILED', /does not list the snapshot/],
    [/^DELETE .snapshots/, 'OFFSITE_NOT_PRUNED', /a snapshot is still there .*--append-only/],
    [/^DELETE .data/, 'OFFSITE_NOT_PRUNED', /KiB of removed snapshots are still there/],
  ] as const;
  for (const [requests, code, message] of ignored) {
    Object.assign(fault, { requests, status: 200 });
    await t.throwsAsync(copyOffsite(options, silent), { code, message });
  }
});
