/** Tests `taad backup` on real directories: the files that it writes, the destinations that it refuses, and the record that it asks the node to propose. */

import fs, { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { readLastRuns } from '#node/runtime/backup/last-runs.js';
import { NO_WRITES } from '#audit/storage.js';
import type { BackupMade } from '#state-machine/commands/node-commands.js';
import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { BackupRecorder } from '#node/runtime/backup/records.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import { decodeHead, encodeHead, type BackupHead } from '#node/store/backup/head.js';
import { promisifyCall } from '#node/store/index.js';
import { backedUp, filesIn, spoil } from '../../../../support/node/runtime/backed-up.js';
import { replaceFs, systemError } from '../../../../support/replaced-fs.js';
import { mountedAt } from '../../../../support/node/runtime/mounts.js';
import { until } from '../../../../support/cluster/until.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { fakeNode } from '../../../../support/rpc/fake-node.js';

test('a later backup writes only what is new, and never holds the node’s votes or keys', async (t) => {
  const stage = await backedUp(t);
  const inodes = (): string[] =>
    filesIn(stage.to).map((name) => `${name} ${statSync(join(stage.to, name)).ino}`);
  const before = inodes();
  stage.records(256);
  await stage.commit();
  await stage.backUp();
  t.deepEqual(
    inodes().flatMap((line) => (before.includes(line) ? [] : line.split(' ', 1))),
    ['checkpoints/00000000', 'head', 'head.copy', 'tile/0/002', 'tile/entries/002'],
  );
  t.deepEqual(
    readdirSync(stage.to).sort().join(' '),
    'FORMAT bodies checkpoints documents genesis head head.copy lock tile',
  );
  t.deepEqual(
    readdirSync(join(stage.data, 'backup')).filter((name) => !name.startsWith('made-')),
    ['lock'],
  );
});

test('an erased document leaves the backup, also if its erasure is published only while the run begins', async (t) => {
  const stage = await backedUp(t);
  stage.plan.erase();
  await stage.commit(false);
  const running = stage.backUp();
  while (!existsSync(join(stage.data, 'backup/ledger/tree'))) await nextTurn();
  await stage.commit();
  t.regex((await running).said, /and 0 documents\n.* 1 erased ones removed/);
  t.false(filesIn(stage.to).some((name) => readFileSync(join(stage.to, name)).includes('Taro')));
  await requireIntact(t, stage);
});

test('a backup waits until the node has stored the checkpoint that it calls current', async (t) => {
  const stage = await backedUp(t);
  stage.register('before');
  await stage.commit(false);
  const size = stage.ledger.size;
  const checkpoint = stage.checkpoint();
  const running = stage.backUp({ askCurrentSize: () => Promise.resolve(size) });
  const copy = join(stage.data, 'backup/ledger/tree');
  while (!existsSync(copy)) await nextTurn();
  while (existsSync(copy)) await nextTurn();
  // A busy node always has further records, which the backup must not chase.
  stage.register('meanwhile');
  await stage.commit(false);
  const checkpoints = [{ size, note: checkpoint }];
  await promisifyCall((done) => stage.node.ledger.write({ ...NO_WRITES, checkpoints }, done));
  t.notRegex((await running).warned, /is current/);
  t.is(await requireIntact(t, stage), size);
});

test('if the node lacks part of a document, the rest is backed up, but the backup is not recorded', async (t) => {
  const stage = await backupStage(t);
  spoil(join(stage.data, stage.document('the plan').name));
  await stage.commit();
  await t.throwsAsync(stage.backUp(), { code: 'BACKUP_INCOMPLETE', message: /lacks 1 documents/ });
  t.deepEqual(readdirSync(join(stage.data, 'backup')), ['lock']);
  t.like(await stage.audit(), { verdict: 'incomplete', findings: [{ code: 'documentMissing' }] });
  t.regex((await stage.restore(stage.configuration('again').file)).warned, /lacks 1 documents/);
});

test('a backup is refused in an unsuitable directory', async (t) => {
  const [stage, other] = await Promise.all([backedUp(t), backedUp(t)]);
  const refused = (to: string, message: RegExp) =>
    t.throwsAsync(stage.backUp({ to }), { code: 'BACKUP_PLACE_UNFIT', message });
  await refused(join(stage.data, 'copy'), /lies in the data directory/);
  await refused(stage.at('not-mounted/taa'), /there is no directory .*not-mounted/);
  await refused(stage.at('nodes/osaka'), /holds .*, and no backup/);
  await refused(other.to, /another genesis/);
  await t.throwsAsync(stage.backUp({ to: stage.at('genesis') }), { code: 'BACKUP_NOT_WRITTEN' });
  await t.throwsAsync(stage.backUp({ configFile: stage.configuration('never').file }), {
    code: 'DIRECTORY_NOT_FOUND',
  });
  const both = await Promise.allSettled([stage.backUp(), stage.backUp()]);
  t.deepEqual(
    both.flatMap((run) => (run.status === 'rejected' ? [(run.reason as { code: string }).code] : [])),
    ['DIRECTORY_LOCKED'],
  );
  writeFileSync(join(stage.to, 'FORMAT'), 'taa-backup 2\n');
  await t.throwsAsync(stage.backUp(), { code: 'BACKUP_NEWER_VERSION' });
});

test('a backup is never replaced by an older one, or by another history', async (t) => {
  const stage = await backedUp(t);
  const behind = stage.configuration('behind');
  await stage.restore(behind.file);
  stage.records(5);
  await stage.commit();
  await stage.backUp();
  await t.throwsAsync(stage.backUp({ configFile: behind.file }), { code: 'BACKUP_AHEAD' });
  const head = decodeHead(readFileSync(join(stage.to, 'head'))) as BackupHead;
  const checkpoint = stage.checkpoint(undefined, { size: 600, root: new Uint8Array(32) });
  writeFileSync(join(stage.to, 'head'), encodeHead({ ...head, checkpoint }));
  await t.throwsAsync(stage.backUp(), { code: 'BACKUP_OTHER_HISTORY' });
});

test('the node proposes the record of a backup until the state machine has answered', async (t) => {
  const stage = await backedUp(t);
  const proposed: BackupMade[] = [];
  const backupMade = (made: BackupMade, done: (result: CommandResult) => void): void =>
    done({ status: proposed.push(made) === 1 ? 'unknown' : 'accepted' } as CommandResult);
  const records = new BackupRecorder(
    stage.data,
    {
      stateMachine: stage.cluster.stateMachine,
      nodeCommands: { backupMade },
    },
    fakeNode().backend.log,
  );
  t.teardown(() => records.close());
  await until('the answer', () => readdirSync(join(stage.data, 'backup')).length === 1);
  const head = sha256(readFileSync(join(stage.to, 'head')));
  const contents = { documents: 1, head, keys: false, sharesVolume: true };
  const made = { ...stage.ledger.head(), until: stage.cluster.now, ...contents };
  t.deepEqual(
    proposed.map((one) => hexOf(encode({ ...one }))),
    [made, made].map((one) => hexOf(encode(one))),
  );
});

/** The files that ask the node to put a backup on record. */
const markersIn = (data: string): readonly string[] =>
  readdirSync(join(data, 'backup')).filter((name) => name.startsWith('made-'));

test('a run that cannot write leaves the last backup whole, goes on no record, and raises the alarm', async (t) => {
  const stage = await backedUp(t);
  const before = { size: stage.ledger.size, markers: markersIn(stage.data) };
  const { until: lastGood } = await readLastRuns(stage.data, 'local');
  stage.records(300);
  await stage.commit();
  const { renameSync: rename, statfsSync: statfs } = fs;
  const failWith = (code: string) => (): never => {
    throw systemError(code);
  };
  const renameAndSpoil = (from: string, to: string): void => {
    rename(from, to);
    if (to.includes('tile/entries')) spoil(to);
  };
  const nearlyFull = (path: string) => Object.assign(statfs(path), { bavail: 1_000, bsize: 4_096 });
  const faults = [
    ['the volume is full', 'renameSync', failWith('ENOSPC'), 'BACKUP_NO_ROOM'],
    ['the last space is kept for the log of the node', 'statfsSync', nearlyFull, 'BACKUP_NO_ROOM'],
    ['the volume fails', 'renameSync', failWith('EIO'), 'BACKUP_NOT_WRITTEN'],
    ['the volume stores other bytes', 'renameSync', renameAndSpoil, 'BACKUP_NOT_WRITTEN'],
  ] as const;
  for (const [fault, call, replacement, code] of faults) {
    const mend = replaceFs(t, fs, call, replacement);
    await t.throwsAsync(stage.backUp(), { code }, fault);
    mend();
    t.deepEqual({ size: await requireIntact(t, stage), markers: markersIn(stage.data) }, before, fault);
    const outcome = await readLastRuns(stage.data, 'local');
    t.is(outcome.until, lastGood, fault);
    t.true(outcome.failure?.startsWith(code), fault);
  }
  await stage.backUp();
  t.is(await requireIntact(t, stage), stage.ledger.size);
  t.like(await readLastRuns(stage.data, 'local'), { failure: null });
});

test('a backup is not written beneath the mount point of a volume that is not mounted', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const volume = mountedAt(t, stage.at('volume'));
  const to = stage.at('volume/taa');
  await stage.backUp({ to });
  t.false('sharing' in (await readLastRuns(stage.data, 'local')));
  volume.unmount();
  await t.throwsAsync(stage.backUp({ to }), { code: 'BACKUP_NOT_MOUNTED' });
  t.deepEqual(readdirSync(stage.at('volume')), []);
  await stage.backUp();
  t.true('sharing' in (await readLastRuns(stage.data, 'local')), 'on the volume of the node');
});
