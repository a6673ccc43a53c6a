/** Tests backups that have lost several files: which files the next backup run may overwrite, and which data a restore may take from elsewhere. */

import fs, { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NO_WRITES } from '#audit/storage.js';
import { exportArchive } from '#operations/auditor/archive/export.js';
import { withDirectorySource } from '#operations/auditor/archive/sources.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodePack } from '#node/store/backup/files.js';
import { promisifyCall } from '#node/store/index.js';
import { checkpointKey } from '#node/store/ledger/values.js';
import { backedUp, filesIn } from '../../../../support/node/runtime/backed-up.js';
import { requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';
import { replaceFs, systemError } from '../../../../support/replaced-fs.js';

const PACK = 'checkpoints/00000000';

async function backedUpWithCopy(t: ExecutionContext, records = 600) {
  const stage = await backedUp(t, records);
  const second = stage.at('second');
  cpSync(stage.to, second, { recursive: true });
  return {
    ...stage,
    second,
    again: stage.configuration('again'),
    flip: (...names: string[]): void => names.forEach((name) => flipBit(join(stage.to, name), 40)),
    remove: (...names: string[]): void => names.forEach((name) => rmSync(join(stage.to, name))),
  };
}

const contentsOf = (path: string): readonly string[] =>
  filesIn(path).map((name) => `${name} ${hexOf(sha256(readFileSync(join(path, name))))}`);

test('without a head, a run keeps the checkpoints and bodies that only the backup has', async (t) => {
  const stage = await backedUpWithCopy(t);
  const { ledger } = stage.node;
  const erased = stage.cluster.steps.flatMap(({ bodies }) => bodies.map(({ hash }) => hash));
  await promisifyCall((done) => ledger.write({ ...NO_WRITES, erased }, done));
  await ledger.databases.index.batch([{ type: 'del', key: checkpointKey(stage.firstSize) }], false);
  stage.flip('head', 'head.copy', 'tile/entries/000');
  await t.throwsAsync(stage.restore(stage.again.file), { message: /head is not what .*taad backup --full/ });
  t.regex((await stage.backUp()).warned, /^3 files were damaged[^]*lacks 2 detached bodies/);
  t.like(await stage.audit(), { verdict: 'intact', checkpoints: 2 });
});

test('without a head, a run changes nothing unless the ledger continues what is stored', async (t) => {
  const stage = await backedUpWithCopy(t);
  const { to, flip, remove } = stage;
  const storeCheckpoint = (size: number): void => {
    const note = stage.checkpoint(undefined, { size, root: new Uint8Array(32) });
    writeFileSync(join(to, PACK), encodePack([{ size, note }]));
  };
  const cases = [
    ['BACKUP_OTHER_HISTORY', ['head'], () => storeCheckpoint(stage.ledger.size)],
    ['BACKUP_AHEAD', ['head'], () => storeCheckpoint(stage.ledger.size + 1)],
    [
      'BACKUP_AHEAD',
      ['head', 'head.copy'],
      () => cpSync(join(to, 'tile/0/000'), join(to, 'tile/0/x001/000')),
    ],
    ['BACKUP_OTHER_HISTORY', ['head', 'head.copy', PACK], () => flip('tile/entries/001', 'tile/0/001')],
    ['BACKUP_DAMAGED', ['head', 'head.copy'], () => flip(PACK)],
    ['BACKUP_DAMAGED', ['head.copy', PACK], () => flip('head')],
  ] as const;
  for (const [code, removed, change] of cases) {
    rmSync(to, { recursive: true });
    cpSync(stage.second, to, { recursive: true });
    remove(...removed);
    change();
    flip('genesis');
    const before = contentsOf(to);
    await t.throwsAsync(stage.backUp(), { code });
    t.deepEqual(contentsOf(to), before);
  }
});

test('a restore names all that is missing, and takes from other copies only what it can prove', async (t) => {
  const { to, second, again, ...stage } = await backedUpWithCopy(t);
  const [body = ''] = filesIn(to).filter((name) => name.startsWith('bodies/'));
  const lost = ['tile/entries/000', 'tile/0/001', 'tile/entries/001', body, stage.plan.name];
  const foreign = (await backedUpWithCopy(t, 610)).to;
  for (const name of [body, stage.plan.name]) writeFileSync(join(foreign, name), 'something else');
  stage.remove(...lost, PACK);
  const { message } = await t.throwsAsync(stage.restore(again.file, [], to, [foreign]), {
    code: 'BACKUP_DAMAGED',
  });
  t.true(message.includes(lost.join(', ')), message);
  await t.throwsAsync(stage.restore(again.file, [], to, [stage.data]), { code: 'RESTORE_COPY_UNFIT' });
  for (const name of ['head', 'head.copy']) for (const copy of [foreign, second]) rmSync(join(copy, name));
  const note = stage.checkpoint(['tokyo'], await promisifyCall((done) => stage.ledger.headAt(9, done)));
  writeFileSync(join(foreign, PACK), encodePack([{ size: 9, note }]));
  await stage.restore(again.file, [], to, [foreign, second]);
  t.like(await stage.audit(again.data), { verdict: 'intact', checkpoints: 2 });
  t.is(readFileSync(join(again.data, stage.plan.name), 'utf8'), 'the plan of Taro');
});

test('a restore takes records and bodies from an archive', async (t) => {
  const stage = await backedUpWithCopy(t);
  const { to, again } = stage;
  await withDirectorySource(to, (source) => exportArchive(stage.at('archive'), source));
  stage.remove(...filesIn(to).filter((name) => /^(tile|bodies)\//.test(name)));
  await stage.restore(again.file, [], to, [stage.at('archive')]);
  t.is(await requireIntact(t, stage, again.data), stage.ledger.size);
});

test('a restore takes no erased document from an older backup', async (t) => {
  const { to, second, plan, ...stage } = await backedUpWithCopy(t);
  plan.erase();
  await stage.commit();
  await stage.backUp();
  const restore = async (name: string, from: string, further: readonly string[]): Promise<string> => {
    const { file, data } = stage.configuration(name);
    const { warned } = await stage.restore(file, [], from, further);
    t.false(existsSync(join(data, plan.name)), name);
    return warned;
  };
  t.is(await restore('newest', to, [second]), '');
  cpSync(second, stage.at('third'), { recursive: true });
  rmSync(stage.at('third', plan.name));
  t.regex(await restore('older', stage.at('third'), [second, to]), /more records, which are NOT restored/);
  // An earlier release leaves the copy of the head as it was.
  cpSync(join(second, 'head.copy'), join(to, 'head.copy'));
  stage.flip('head');
  t.regex(await restore('outdated', to, [second]), /its copy may be of an earlier run/);
});

/** Makes the reads of these files fail, until another file takes their place. @returns what ends that */
function failReads(t: ExecutionContext, files: readonly string[], code: string): () => void {
  const inodes = new Map(files.map((file) => [file, fs.statSync(file).ino]));
  const { readFile } = fs.promises;
  return replaceFs(t, fs.promises, 'readFile', (file: string, encoding?: BufferEncoding) =>
    inodes.has(file) && inodes.get(file) === fs.statSync(file).ino
      ? Promise.reject(systemError(code))
      : readFile(file, encoding ?? null),
  );
}

test.serial(
  'files that the disk cannot read are restored from another copy, and written again by a run',
  async (t) => {
    const { to, second, again, ...stage } = await backedUpWithCopy(t);
    const [body = ''] = filesIn(to).filter((name) => name.startsWith('bodies/'));
    const lost = ['tile/entries/000', 'tile/0/000', PACK, body, stage.plan.name];
    failReads(
      t,
      lost.map((name) => join(to, name)),
      'EIO',
    );
    await stage.restore(again.file, [], to, [second]);
    t.like(await stage.audit(again.data), { verdict: 'intact', checkpoints: 2 });
    t.regex((await stage.backUp()).warned, /^5 files were damaged/);
    t.deepEqual(contentsOf(to), contentsOf(second));
  },
);

test.serial('a file that a run may not read is not taken for a lost one', async (t) => {
  const stage = await backedUpWithCopy(t, 1);
  // Written anew, the pack would lack this checkpoint, which only the backup still has.
  await stage.node.ledger.databases.index.batch(
    [{ type: 'del', key: checkpointKey(stage.firstSize) }],
    false,
  );
  for (const name of [PACK, 'head', 'genesis']) {
    const mend = failReads(t, [join(stage.to, name)], 'EACCES');
    await t.throwsAsync(stage.backUp(), { code: 'DIRECTORY_UNUSABLE' }, name);
    mend();
    t.deepEqual(contentsOf(stage.to), contentsOf(stage.second), name);
  }
});
