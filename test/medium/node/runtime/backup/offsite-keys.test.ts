/** Tests that `taad offsite` does not send the copies of keys in a backup off site. ./offsite.test.ts has the rest of `taad offsite`. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { copyOffsite } from '#node/runtime/backup/offsite.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { hasRestic, resticRepository } from '../../../../support/node/runtime/restic.js';
import { needs } from '../../../../support/needs.js';

const withRestic = hasRestic ? test : needs('restic', test.skip);

withRestic('the copies of keys in a backup are not sent off site', async (t) => {
  const stage = await backupStage(t);
  const { restic, remote: environment } = await resticRepository(stage.at('repository'));
  await stage.commit();
  await stage.backUp();
  mkdirSync(join(stage.to, 'keys'));
  writeFileSync(join(stage.to, 'keys/log.key'), 'a key');
  const options = { dataDirectory: stage.data, from: stage.to, keepDays: 28, environment };
  await copyOffsite(options, { say: () => undefined });
  const sent = await restic('ls', 'latest');
  t.regex(sent, /\/genesis$/m);
  t.notRegex(sent, /log\.key/);
});
