/** Tests `taad restore` on real directories: which data it verifies, which backups it refuses, and which files remain after a failure. */

import fs, {
  symlinkSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
  renameSync,
} from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { decodeKeptSnapshot, encodeKeptSnapshot } from '#audit/kept-snapshot.js';
import { entriesPath } from '#audit/tiles.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import { hexOf } from '#base/bytes.js';
import { sha256, nodeVerifier } from '#base/crypto.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { recoveryOutline } from '#node/runtime/backup/recover.js';
import { decodeHead, encodeHead, type BackupHead } from '#node/store/backup/head.js';
import {
  inspectDirectory,
  promisifyCall,
  requireRecovered,
  openDataDirectory,
  Backup,
} from '#node/store/index.js';
import { readStateFile } from '#operations/auditor/state/file.js';
import { restoreAndVerify } from '#operations/procedures/drills/restore.js';
import { openVerifiedBackup } from '#node/runtime/backup/restore.js';
import { verifyGenesis } from '#evidence/genesis.js';
import type { StoredLog } from '#raft/storage.js';
import { layoutOf, readIdentity } from '#node/store/directory-files.js';
import type { DetachedBody } from '#audit/types.js';
import { backedUp, filesIn, spoil } from '../../../../support/node/runtime/backed-up.js';
import { replaceFs, systemError } from '../../../../support/replaced-fs.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';

test('the golden backup, of a cluster at version 5, goes on verifying and being restored', async (t) => {
  const stage = await backupStage(t);
  const path = join(findPackageRoot(), 'test/fixtures/formats/backup');
  t.like(await auditDirectory({ path, genesis: null }), {
    verdict: 'intact',
    head: { size: 267 },
    checkpoints: 2,
  });
  const { file } = stage.configuration('golden', { genesis: join(path, 'genesis') });
  t.regex((await stage.restore(file, [], path)).said, /holds 267 records/);
});

test('a restored directory has every record, body and document, a committed log, and no vote', async (t) => {
  const stage = await backedUp(t);
  const { file, data } = stage.configuration('again');
  t.is((await stage.restore(file)).warned, '');
  t.like(await stage.audit(data), { verdict: 'intact', head: { size: stage.ledger.size }, checkpoints: 2 });
  t.is(readFileSync(join(data, stage.plan.name), 'utf8'), 'the plan of Taro');
  t.true(existsSync(join(data, 'clock/memory')), 'without it, the clock would wait for an operator');
  // The guard notes a snapshot only once it is synced.
  const { guard } = await inspectDirectory(data, null);
  t.is(guard?.ledgerIndex, stage.cluster.index, 'the ledger is durable');
  const { clusterId, nodeId, engine, incarnation } = await readIdentity(layoutOf(data));
  t.notDeepEqual(incarnation, stage.node.identity.incarnation);
  const node = await openDataDirectory({ path: data, clusterId, nodeId, engine });
  t.teardown(() => node.close());
  const { index } = stage.cluster;
  t.like(await promisifyCall<StoredLog>((done) => node.log.load(done)), {
    lastIndex: index,
    hardState: { vote: null, commit: index },
  });
  for (const { hash, bytes } of stage.cluster.steps.flatMap(({ bodies }) => bodies)) {
    const body = await promisifyCall<DetachedBody | null>((done) => node.ledger.readBody(hash, done));
    t.is(body && hexOf(body.bytes), hexOf(bytes));
  }
});

test('a backup that cannot be proved is not restored, and leaves no directory that starts', async (t) => {
  const stage = await backedUp(t);
  const { file, data } = stage.configuration('again');
  const [body = ''] = filesIn(stage.to).filter((name) => name.startsWith('bodies/'));
  const replaceByLoop = (path: string): void => {
    rmSync(path);
    symlinkSync(path, path);
  };
  const damages = [
    [['tile/entries/001'], spoil, 'BACKUP_DAMAGED'],
    [[body], spoil, 'BACKUP_DAMAGED'],
    [['head', 'head.copy'], spoil, 'BACKUP_DAMAGED'],
    [['head', 'head.copy'], rmSync, 'BACKUP_NOT_FOUND'],
    // A file that cannot be opened may be sound, so the error does not call the backup damaged.
    [['tile/entries/001'], replaceByLoop, 'DIRECTORY_UNUSABLE'],
  ] as const;
  for (const [row, [names, harm, code]] of damages.entries()) {
    const copy = stage.at(`copy-${row}`);
    cpSync(stage.to, copy, { recursive: true });
    for (const name of names) harm(join(copy, name));
    await t.throwsAsync(stage.restore(file, [], copy), { code }, `row ${row}`);
    t.false(existsSync(join(data, 'VERSION')), `row ${row}`);
  }
});

test('a restore does without the files that it can recompute, and never takes a damaged document', async (t) => {
  const stage = await backedUp(t);
  const damaged = ['head', 'tile/0/001', 'checkpoints/00000000', stage.plan.name];
  for (const name of damaged) spoil(join(stage.to, name));
  rmSync(join(stage.to, 'genesis'));
  await t.throwsAsync(Backup.open(stage.to), { code: 'BACKUP_DAMAGED' }, 'only a restore knows the genesis');
  const { file, data } = stage.configuration('again');
  const { warned } = await stage.restore(file);
  for (const name of [...damaged, 'genesis']) t.true(warned.includes(join(stage.to, name)), name);
  t.is(await requireIntact(t, stage, data), stage.ledger.size);
  t.false(existsSync(join(data, stage.plan.name)), 'a node fetches a missing document from its peers');
});

test('a restore onto a full volume says so, and can be repeated', async (t) => {
  const stage = await backedUp(t, 1);
  const { file, data } = stage.configuration('again');
  const mend = replaceFs(t, fs.promises, 'rename', () => Promise.reject(systemError('ENOSPC')));
  await t.throwsAsync(stage.restore(file), { code: 'BACKUP_NO_ROOM' });
  mend();
  await stage.restore(file);
  await requireIntact(t, stage, data);
});

test('a forged head with a valid checksum is not restored', async (t) => {
  const stage = await backedUp(t);
  const head = decodeHead(readFileSync(join(stage.to, 'head'))) as BackupHead;
  const kept = decodeKeptSnapshot(head.kept as Uint8Array) as NonNullable<
    ReturnType<typeof decodeKeptSnapshot>
  >;
  const { state } = head.snapshot;
  const forgedRecord = Buffer.from(kept.leaf);
  forgedRecord.set(sha256(state), forgedRecord.indexOf(sha256(kept.state)));
  const atTheEnd = Buffer.from(stage.cluster.propose('tokyo', { kind: 'stateDigest' }).leaves.at(-1) ?? []);
  const forgeries: readonly (readonly [Partial<BackupHead>, RegExp])[] = [
    [{ kept: encodeKeptSnapshot({ ...kept, state }) }, /does not match the record/],
    [
      { kept: encodeKeptSnapshot({ ...kept, state, leaf: forgedRecord }) },
      /another tree|lead to \d+ records/,
    ],
    [
      {
        kept: encodeKeptSnapshot({
          ...kept,
          ...head.snapshot,
          index: head.snapshot.appliedIndex,
          leaf: atTheEnd,
        }),
        entries: [],
      },
      /no published record has the digest/,
    ],
    [{ entries: head.entries.slice(1) }, /do not follow/],
    [{ entries: head.entries.map((entry) => ({ ...entry, time: entry.time + 1n })) }, /another tree/],
    [{ checkpoint: stage.checkpoint(['tokyo']) }, /not published: belowQuorum/],
  ];
  const { file } = stage.configuration('again');
  for (const [change, message] of forgeries) {
    writeFileSync(join(stage.to, 'head'), encodeHead({ ...head, ...change }));
    await t.throwsAsync(stage.restore(file), { code: 'BACKUP_DAMAGED', message });
  }
});

test('a restore says what comes next, names what is newer, and overwrites nothing', async (t) => {
  const stage = await backedUp(t);
  const saved = (name: string, note: Uint8Array): string => {
    writeFileSync(stage.at(name), note);
    return stage.at(name);
  };
  const size = stage.ledger.size;
  const older = saved('older', stage.checkpoint());
  stage.records(10);
  const newer = saved('newer', await stage.commit());
  await stage.backUp({ to: stage.at('later') });
  const { file } = stage.configuration('survivor');
  const refused = (code: string, note: Uint8Array) =>
    t.throwsAsync(stage.restore(file, [saved('bad', note)]), { code });
  await refused('RESTORE_CHECKPOINT_UNFIT', Buffer.from('a letter'));
  await refused('RESTORE_CHECKPOINT_UNFIT', stage.checkpoint(['osaka']));
  await refused('BACKUP_OTHER_HISTORY', stage.checkpoint(undefined, { size: 9, root: new Uint8Array(32) }));

  const { said } = await stage.restore(file, [newer, older, stage.at('later')]);
  t.throws(() => requireRecovered(stage.at('data-survivor')), { code: 'DIRECTORY_AWAITS_RECOVERY' });
  t.regex(said, /contained: .*older/);
  for (const name of ['newer', 'later'])
    t.regex(said, new RegExp(`LOST: records ${size} to ${size + 9}\\. \\S*${name} is a checkpoint`));
  t.regex(said, /taad recover, which needs the log keys of 2 members at 2 sites/);
  await t.throwsAsync(stage.restore(file), {
    code: 'DIRECTORY_NOT_EMPTY',
    message: /holds a data directory/,
  });

  await t.throwsAsync(stage.restore(stage.configuration('x', { node: 'kobe' }).file), {
    code: 'RESTORE_NOT_A_MEMBER',
  });
  const joining = await stage.restore(stage.configuration('kobe', { node: 'kobe', join: true }).file, [
    newer,
  ]);
  t.regex(joining.said, /newer: .*\nkobe is a new member/);
  await t.throwsAsync(stage.restore(file, [], stage.at('nodes')), { code: 'BACKUP_NOT_FOUND' });
});

test('what an interrupted restore has left does not start, and the next one begins anew', async (t) => {
  const stage = await backedUp(t);
  const { file, data } = stage.configuration('again');
  for (const name of ['restoring', 'raft']) mkdirSync(join(data, name), { recursive: true });
  writeFileSync(join(data, 'raft/half'), '');
  await t.throwsAsync(recoveryOutline(file), { code: 'RECOVERY_NO_DIRECTORY' });
  await stage.restore(file);
  await requireIntact(t, stage, data);
  t.is(readFileSync(join(data, stage.plan.name), 'utf8'), 'the plan of Taro');
});

test('a backup with the shortened names of a disc is restored', async (t) => {
  const stage = await backedUp(t, 1);
  for (const file of filesIn(stage.to))
    renameSync(join(stage.to, file), join(stage.to, file.replace(/(?<=\w{64})\.\w+$/, '')));
  const { file, data } = stage.configuration('again');
  await stage.restore(file);
  await requireIntact(t, stage, data);
});

test('a restore drill skips the rules that it has verified, but no byte', async (t) => {
  const stage = await backedUp(t);
  const trusted = verifyGenesis(stage.files.genesis, nodeVerifier);
  const drill = async (from = stage.to): Promise<string> => {
    const { backup, state } = await openVerifiedBackup(from, stage.files.genesis, trusted.genesis);
    const notes: string[] = [];
    await restoreAndVerify(
      { note: (line) => notes.push(line) },
      backup,
      state,
      trusted,
      readStateFile(stage.at('state'), trusted.hash),
    );
    return notes.join('\n');
  };
  t.regex(await drill(), /nothing was skipped/);
  await stage.backUp({ to: stage.at('older') });
  const { size } = stage.ledger;
  stage.records(10);
  await stage.commit();
  await stage.backUp();
  t.regex(
    await drill(),
    new RegExp(`intact: ${size + 10} records.*\n.*rules of the first ${size} were verified earlier`),
  );
  t.regex(await drill(stage.at('older')), /state file is not used[^]*intact/);
  spoil(join(stage.to, 'tile/0/001'));
  await t.throwsAsync(drill(), { message: /has lost tile\/0\/001/ }, 'also what a restore would recompute');
  spoil(join(stage.to, entriesPath(0)));
  await t.throwsAsync(drill(), { code: 'BACKUP_DAMAGED' });
});

test('a checkpoint of members that the backup does not know yet shows what a recovery loses', async (t) => {
  const stage = await backedUp(t, 1);
  const { size } = stage.ledger;
  const note = Buffer.from(
    stage.checkpoint(undefined, { size: size + 5, root: new Uint8Array(32) }),
  ).toString();
  writeFileSync(stage.at('later'), note.replace('\n\n', `\nmembers 2 ${'A'.repeat(43)}=\n\n`));
  const { said } = await stage.restore(stage.configuration('again').file, [stage.at('later')]);
  t.regex(
    said,
    new RegExp(`LOST: records ${size} to ${size + 4}\\..* members that this backup does not know`),
  );
});
