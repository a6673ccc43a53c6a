/** Tests `taad offsite` with the real restic. Storage faults are tested in test/slow/node/runtime/backup, because restic retries them for a minute. */

import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createHash, randomBytes } from 'node:crypto';
import test from 'ava';
import { lastBackupsFile, readLastRuns } from '#node/runtime/backup/last-runs.js';
import { copyOffsite } from '#node/runtime/backup/offsite.js';
import { backedUp, spoil } from '../../../../support/node/runtime/backed-up.js';
import { mountedAt } from '../../../../support/node/runtime/mounts.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { hasRestic, resticRepository } from '../../../../support/node/runtime/restic.js';
import { needs } from '../../../../support/needs.js';

const resticTest = hasRestic ? test : needs('restic', test.skip);
const silent = { say: (): void => undefined };

resticTest('an erased document leaves the repository with the last snapshot that had it', async (t) => {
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
});

resticTest('an off-site backup that cannot be made names the cause, also to the node', async (t) => {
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
});

resticTest(
  'an old repository beneath a mount point is not written while its volume is unmounted',
  async (t) => {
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

resticTest('a backup with a damaged head is not sent, so it displaces no sound snapshot', async (t) => {
  const stage = await backedUp(t, 1);
  const { remote: environment } = await resticRepository(stage.at('repository'));
  spoil(join(stage.to, 'head'));
  const options = { dataDirectory: stage.data, from: stage.to, keepDays: 28, environment };
  await t.throwsAsync(copyOffsite(options, silent), { code: 'BACKUP_DAMAGED' });
  t.deepEqual(readdirSync(stage.at('repository/snapshots')), []);
});

resticTest(
  'a run reads the parts of the days without a run too, and a repository on its own disk is no off-site one',
  async (t) => {
    const stage = await backedUp(t, 1);
    const { environment } = await resticRepository(stage.at('repository'));
    mkdirSync(stage.at('bin'));
    const logging = `#!/bin/sh\necho "$*" >> '${stage.at('commands')}'\nPATH=\${PATH#*:} exec restic "$@"\n`;
    writeFileSync(stage.at('bin/restic'), logging, { mode: 0o700 });
    // This day has the first part of 30.
    const today = 21_000;
    const due = lastBackupsFile(stage.data, 'offsite.unchecked');
    writeFileSync(due, `${today - 1}\n`);
    const options = {
      dataDirectory: stage.data,
      from: stage.to,
      keepDays: 28,
      environment: { ...environment, PATH: `${stage.at('bin')}:${environment['PATH']}` },
      nowMs: today * 86_400_000,
    };
    await t.throwsAsync(copyOffsite(options, silent), { code: 'OFFSITE_ON_OWN_DISK' });
    const parts = readFileSync(stage.at('commands'), 'utf8').match(/(?<=--read-data-subset=)\S+/g);
    t.deepEqual(parts, ['30/30', '1/30']);
    t.is(readFileSync(due, 'utf8'), `${today + 1}\n`);
  },
);
