/** Tests the two recipes of the guide backup.md for off-site backups to S3, with a real S3 server. */

import { execFile } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { promisify } from 'node:util';
import anyTest, { type ExecutionContext } from 'ava';
import { variablesOf } from '#operations/installer/environment-file.js';
import { prepareOffsite } from '#operations/installer/offsite-setup.js';
import { installRestoreAccess } from '#operations/installer/safe/restore-access.js';
import { block, inlineCommand } from '../../../sites/support/guides.js';
import { requireIntact } from '../../../support/node/runtime/backup-stage.js';
import { guardedSite } from '../../../support/node/runtime/guarded-site.js';
import { hasRestic } from '../../../support/node/runtime/restic.js';
import { hasSeaweed, S3_SECRET, s3Server } from '../../../support/node/runtime/s3-server.js';
import { needs } from '../../../support/needs.js';
import { FakeMachine, textAt } from '../../../support/operations/installer/machine.js';
import '../../../support/platform/pki/decryption-cache.js';

const test = hasRestic && hasSeaweed ? anyTest : needs('restic and SeaweedFS', anyTest.skip);

const APPEND_ONLY = block('backup.md', 's3:DeleteObject', 'json');
const OLD_SNAPSHOT =
  "echo erased | restic backup --stdin --time '2020-01-01 00:00:00' --tag taa:taa.backup.test";

async function siteWithBucket(t: ExecutionContext) {
  t.timeout(900_000);
  const { host, certificate } = await s3Server(t, {
    deleting: APPEND_ONLY.replace('/locks/*', '/*'),
    appending: APPEND_ONLY,
    adding: APPEND_ONLY.replace('s3:DeleteObject', 's3:GetObject'),
  });
  const site = await guardedSite(t, { logger: { notify: () => undefined } });
  rmSync(site.machine.paths.offsite);
  await site.stage.backUp();
  const authority = inlineCommand('backup.md', 'SSL_CERT_FILE=').replace(/\/.*/, certificate);
  const setUp = (key: string, more = authority): Promise<void> => {
    const recipe = block('backup.md', 's3:https', 'ini')
      .replace('storage.example.jp', host)
      .replace('=KEY_ID', `=${key}`)
      .replace('=SECRET', `=${S3_SECRET}`);
    return prepareOffsite(site.machine, `${recipe}${more}\n`);
  };
  const shell = (script: string, file = site.machine.paths.offsite): Promise<unknown> =>
    promisify(execFile)('sh', ['-ec', script], {
      env: { ...site.machine.unitEnvironment, ...Object.fromEntries(variablesOf(textAt(file))) },
    });
  return { ...site, certificate, setUp, shell };
}

test('the recipe for S3 makes a backup that is pruned, and that the safe alone brings back', async (t) => {
  const site = await siteWithBucket(t);
  await t.throwsAsync(site.setUp('deleting', ''), { message: /unknown authority.*SSL_CERT_FILE/ });
  await site.setUp('deleting');
  await site.fill();
  t.regex(site.machine.output, /^the safe opens the off-site backup$/m);
  await site.shell(OLD_SNAPSHOT);
  await site.sendOffsite();
  t.regex(site.journal.at(-1) ?? '', /were removed, with their data$/);

  rmSync(site.certificate);
  t.regex(await site.drill(), /it opens its off-site backup$/);
  const next = new FakeMachine(t);
  await installRestoreAccess(next, 'tokyo', await site.accessesInSafe());
  await site.shell(`restic --no-lock restore latest --target ${site.stage.at('copy')}`, next.paths.restore);
  t.is(await requireIntact(t, site.stage, site.stage.at('copy')), site.stage.ledger.size);
});

test('append-only S3 needs a key that deletes locks, and another machine that prunes', async (t) => {
  const site = await siteWithBucket(t);
  await t.throwsAsync(site.setUp('adding'), { message: /cannot delete its lock .* under locks\// });
  t.false(existsSync(site.machine.paths.offsite));
  await site.setUp('appending');
  await site.shell(OLD_SNAPSHOT);
  await t.throwsAsync(site.sendOffsite(), { message: /add OFFSITE_OPTIONS=--append-only/ });
  await t.throwsAsync(site.sendOffsite({ appendOnly: true }), { code: 'OFFSITE_NOT_PRUNED' });
  await site.shell(
    `AWS_ACCESS_KEY_ID=deleting\n${block('backup.md', 'restic forget').replace('CLUSTER_ID', 'taa.backup.test')}`,
  );
  await site.sendOffsite({ appendOnly: true });
  t.regex(site.journal.at(-1) ?? '', /the oldest snapshot is 0 days old$/);
});
