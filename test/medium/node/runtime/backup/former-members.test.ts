/** Tests that the copies of a former member's keys are removed from backups, and that no backup can be restored as a node with that member's name. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parse } from 'yaml';
import { bytesOf } from '#base/bytes.js';
import { recoveryOutline } from '#node/runtime/backup/recover.js';
import { requireRecovered } from '#node/store/index.js';
import { encodePem } from '#platform/pki/pem.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';

type Stage = Awaited<ReturnType<typeof backupStage>>;

function removeFukuoka({ order, cluster }: Stage): void {
  order({ command: 'removeNode', node: 'fukuoka', reason: 'the site closes' });
  cluster.configure(['tokyo', 'osaka']);
}

test('the keys of a former member stay in the backup until its removal is attested, and no longer', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  await stage.backUp();
  for (const node of ['osaka', 'fukuoka']) {
    mkdirSync(join(stage.to, 'keys', node), { recursive: true });
    writeFileSync(join(stage.to, 'keys', node, 'log.pub'), encodePem('PUBLIC KEY', bytesOf(node)));
    writeFileSync(join(stage.to, 'keys', node, 'log.key'), 'an encrypted copy');
  }
  const copiesAfterRun = async (): Promise<readonly string[]> => {
    await stage.commit();
    await stage.backUp();
    return readdirSync(join(stage.to, 'keys'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.key'))
      .sort();
  };
  removeFukuoka(stage);
  t.deepEqual(await copiesAfterRun(), ['fukuoka/log.key', 'osaka/log.key'], 'a recovery may still need it');
  const { version } = stage.cluster.stateMachine.membership().current;
  stage.cluster.propose('tokyo', { kind: 'membershipAttested', version, note: stage.checkpoint() });
  t.deepEqual(await copiesAfterRun(), ['osaka/log.key']);
});

test('a backup is restored for a new name, which starts without a recovery, but not for a former one', async (t) => {
  const stage = await backupStage(t);
  removeFukuoka(stage);
  await stage.commit();
  await stage.backUp();
  await t.throwsAsync(stage.restore(stage.configuration('former', { node: 'fukuoka', join: true }).file), {
    code: 'RESTORE_NOT_A_MEMBER',
    message: /fukuoka has left the cluster/,
  });
  const { file, data } = stage.configuration('new', { node: 'kobe', join: true });
  await stage.restore(file);
  t.notThrows(() => requireRecovered(data));
});

test('the outline of a recovery asks for the keys of the previous members while a removal is not attested', async (t) => {
  const stage = await backupStage(t);
  removeFukuoka(stage);
  await stage.commit();
  await stage.backUp();
  const { file } = stage.configuration('survivor');
  await stage.restore(file);
  const outline = parse(await recoveryOutline(file)) as { lost: string[]; needsAlso?: { of: string[] } };
  t.deepEqual(outline.lost, ['osaka']);
  t.deepEqual(outline.needsAlso?.of.toSorted(), ['fukuoka', 'osaka', 'tokyo']);
});
