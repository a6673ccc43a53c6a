/**
 * Tests how a restore replaces a file that is missing from the backup. ./lost-files.test.ts covers replacements that come from another
 * cluster's backup, and documents that were erased on purpose.
 */

import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodePack, PACK_SIZES, packPath, saltedPath } from '#node/store/backup/files.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { backedUp, spoil } from '../../../../support/node/runtime/backed-up.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { linuxTest, openFilesIn } from '../../../../support/open-files.js';

const PACK = packPath(0);

test('a lost document is taken from another copy unless it may have been erased since', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const older = stage.at('older');
  await stage.backUp({ to: older });
  const plan = stage.document('the plan of Taro');
  await stage.commit();
  await stage.backUp();
  const newer = stage.at('newer');
  stage.records(1);
  await stage.commit();
  await stage.backUp({ to: newer });
  // As on a disc, which shortens long names.
  renameSync(join(newer, plan.name), join(newer, plan.name.replace(/\.\w+$/, '')));

  const cases = [
    { spoilt: [PACK], harm: rmSync, isInDoubt: false, isRestored: true },
    { spoilt: ['head'], harm: rmSync, isInDoubt: false, isRestored: true },
    // Nothing shows where this backup ended, so a later run may have erased what is missing.
    { spoilt: ['head', PACK], harm: rmSync, isInDoubt: true, isRestored: false },
    // An erasure would have removed the file.
    { spoilt: ['head', PACK], harm: spoil, isInDoubt: true, isRestored: true },
  ];
  for (const [row, { spoilt, harm, isInDoubt, isRestored }] of cases.entries()) {
    const from = stage.at(`copy-${row}`);
    cpSync(stage.to, from, { recursive: true });
    for (const name of spoilt) spoil(join(from, name));
    harm(join(from, plan.name));
    const { file, data } = stage.configuration(`row-${row}`);
    const { warned } = await stage.restore(file, [], from, [older, newer]);
    t.is(existsSync(join(data, plan.name)), isRestored, `row ${row}`);
    t.is(warned.includes('may be of an earlier run'), isInDoubt, `row ${row}`);
    const outcome = isRestored ? `; it was taken from ${newer}` : ', and was NOT restored';
    t.true(warned.includes(`${plan.name} is missing or damaged${outcome}`), warned);
  }
});

test('a lost body is recomputed from the entries in the head, unless a newer backup has erased it', async (t) => {
  const stage = await backupStage(t);
  const salt = new Uint8Array(16);
  const setName = (name: string, replaces: Uint8Array | null): Uint8Array => {
    const body = encodeDetails({ name, language: 'en', contacts: [] });
    const details = sha256(concat([salt, body]));
    stage.order({ command: 'setSubscriber', subscriber: 's', replaces, details, again: null }, body, salt);
    return details;
  };
  const hash = setName('the former name', null);
  await stage.commit();
  await stage.backUp();
  const body = saltedPath('bodies', { hash, salt });
  rmSync(join(stage.to, body));
  const again = stage.configuration('again');
  t.regex((await stage.restore(again.file)).warned, /bodies\/.* it was recomputed/);
  await requireIntact(t, stage, again.data);

  setName('the new name', hash);
  stage.order({ command: 'eraseSubscriber', subscriber: 's', reason: 'on request' });
  await stage.commit();
  await stage.backUp({ to: stage.at('newer') });
  await t.throwsAsync(stage.restore(stage.configuration('erased').file, [], stage.to, [stage.at('newer')]), {
    code: 'BACKUP_DAMAGED',
    message: new RegExp(`no intact copy of ${body}`),
  });
});

test('of a damaged file of checkpoints, those are restored that belong to the restored history', async (t) => {
  const stage = await backedUp(t, 1);
  const other = stage.at('other');
  cpSync(stage.to, other, { recursive: true });
  // A recovery leaves such checkpoints behind: the members have signed them, but for another history.
  const notes = [2, stage.firstSize, stage.ledger.size + 1].map((size) => ({
    size,
    note: stage.checkpoint(undefined, { size, root: new Uint8Array(32) }),
  }));
  writeFileSync(join(other, PACK), encodePack(notes));
  // Only the checksum is lost, so the backup itself still has each of its checkpoints.
  const pack = readFileSync(join(stage.to, PACK));
  writeFileSync(join(stage.to, PACK), pack.fill(0, pack.length - 32));
  const { file, data } = stage.configuration('again');
  const { warned } = await stage.restore(file, [], stage.to, [other]);
  t.regex(warned, /2 of its checkpoints were recovered/);
  t.like(await stage.audit(data), { verdict: 'intact', checkpoints: 2 });
});

test('the other checkpoints of a damaged file are restored although one of them is no longer readable', async (t) => {
  const stage = await backedUp(t, 1);
  const pack = readFileSync(join(stage.to, PACK));
  // The first line of a checkpoint names the log, and the second line states the size.
  const sizeAt = pack.indexOf(`\n${stage.firstSize}\n`) + 1;
  writeFileSync(join(stage.to, PACK), pack.fill('?', sizeAt, sizeAt + 1));
  const { file, data } = stage.configuration('again');
  t.regex((await stage.restore(file)).warned, /1 of its checkpoints were recovered/);
  t.like(await stage.audit(data), { verdict: 'intact', checkpoints: 1 });
});

test('a damaged file of checkpoints is not filled up with those of another file that has got its name', async (t) => {
  const stage = await backedUp(t, 1);
  stage.records(PACK_SIZES);
  await stage.commit();
  await stage.backUp();
  cpSync(join(stage.to, packPath(1)), join(stage.to, PACK));
  const { file, data } = stage.configuration('again');
  t.regex((await stage.restore(file)).warned, /0 of its checkpoints were recovered/);
  t.like(await stage.audit(data), { verdict: 'intact', checkpoints: 1 });
});

linuxTest('a backup and its restore leave no file open, whether the restore succeeds or fails', async (t) => {
  const stage = await backedUp(t);
  const restored = stage.configuration('restored');
  await stage.restore(restored.file);
  t.deepEqual([stage.to, restored.data].flatMap(openFilesIn), []);

  rmSync(join(stage.to, 'tile'), { recursive: true });
  await t.throwsAsync(stage.restore(stage.configuration('failed').file), { code: 'BACKUP_DAMAGED' });
  const ofNode = openFilesIn(stage.data);
  t.deepEqual(openFilesIn(stage.at()), ofNode);
});
