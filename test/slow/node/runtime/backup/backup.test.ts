/** `taad backup` and `taad restore` on real directories: what is kept, what is refused, and what holds after a failure. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { decodeKeptSnapshot, encodeKeptSnapshot } from '#audit/kept-snapshot.js';
import { NO_WRITES } from '#audit/storage.js';
import { tilesWith } from '#audit/tiles.js';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import type { BackupMade } from '#state-machine/commands/node-commands.js';
import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { BackupRecorder } from '#node/runtime/backup/records.js';
import { recoveryOutline } from '#node/runtime/backup/recover.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import { readLogKey } from '#operations/operator/recovery-file.js';
import { openKeyDirectory, readPassphrase } from '#platform/pki/key-store.js';
import { decodeHead, encodeHead, type BackupHead } from '#node/store/backup/head.js';
import { promisifyCall, requireRecovered } from '#node/store/index.js';
import { taiNs } from '#base/time/types.js';
import { until } from '../../../../support/cluster/until.js';
import { temporaryDirectory } from '../../../../support/node/store/harness.js';
import { backupStage, requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { askCurrentSize } from '#node/runtime/backup/current-size.js';
import { fakeNode } from '../../../../support/rpc/fake-node.js';

const filesIn = (path: string): readonly string[] =>
  readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => !name.startsWith('lock') && statSync(join(path, name)).isFile())
    .sort();

function spoil(file: string): void {
  const bytes = readFileSync(file);
  const at = bytes.length >> 1;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(file, bytes);
}

/** With a bit of everything, and a backup of it. */
async function backedUp(t: ExecutionContext) {
  const stage = await backupStage(t);
  stage.register('tsa');
  const plan = stage.document('the plan of Taro');
  stage.records(600);
  await stage.commit();
  stage.digest();
  stage.records(3);
  await stage.commit();
  await stage.backUp();
  return { ...stage, plan };
}

test.serial(
  'the golden backup, of a cluster at version 5, goes on verifying and being restored',
  async (t) => {
    const stage = await backupStage(t);
    const path = join(findPackageRoot(), 'test/fixtures/formats/backup');
    t.like(await auditDirectory({ path, genesis: null }), {
      verdict: 'intact',
      head: { size: 267 },
      checkpoints: 2,
    });
    const { file } = stage.configuration('golden', { genesis: join(path, 'genesis') });
    t.regex((await stage.restore(file, [], path)).said, /holds 267 records/);
  },
);

test.serial('tiles of higher levels become full with every 256th bundle', (t) => {
  const named = (bundle: number): string[] =>
    tilesWith(bundle).map(({ level, index }) => `${level}/${index}`);
  t.deepEqual([0, 254, 511, 65_535].map(named), [
    ['0/0'],
    ['0/254'],
    ['0/511', '1/1'],
    ['0/65535', '1/255', '2/0'],
  ]);
});

test.serial('a later backup writes only what is new, and never holds the node’s votes or keys', async (t) => {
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

test.serial('a backup waits until the node has stored the checkpoint that it calls current', async (t) => {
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

test.serial('a backup of a stopped node is made, and warns that it may lack orders', async (t) => {
  const stage = await backedUp(t);
  const published = stage.ledger.size;
  stage.records(7);
  await stage.commit(false);
  t.regex(
    (await stage.backUp({ askCurrentSize })).warned,
    /^tokyo cannot prove that it is current, .*is it stopped/m,
  );
  t.is(await requireIntact(t, stage), published);
});

test.serial(
  'an erased document leaves the backup, also if its erasure is published only while the run begins',
  async (t) => {
    const stage = await backedUp(t);
    stage.plan.erase();
    await stage.commit(false);
    const running = stage.backUp();
    while (!existsSync(join(stage.data, 'backup/ledger/tree'))) await nextTurn();
    await stage.commit();
    t.regex((await running).said, /and 0 documents\n.* 1 erased ones removed/);
    t.false(filesIn(stage.to).some((name) => readFileSync(join(stage.to, name)).includes('Taro')));
    await requireIntact(t, stage);
  },
);

test.serial(
  'if the node lacks part of a document, the rest is backed up, but the backup is not recorded',
  async (t) => {
    const stage = await backupStage(t);
    spoil(join(stage.data, stage.document('the plan').name));
    await stage.commit();
    await t.throwsAsync(stage.backUp(), { code: 'BACKUP_INCOMPLETE', message: /lacks 1 documents/ });
    t.deepEqual(readdirSync(join(stage.data, 'backup')), ['lock']);
    t.like(await stage.audit(), { verdict: 'incomplete', findings: [{ code: 'documentMissing' }] });
    t.regex((await stage.restore(stage.configuration('again').file)).warned, /lacks 1 documents/);
  },
);

test.serial('a forged head with a valid checksum is not restored', async (t) => {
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

test.serial('a backup is refused in an unsuitable directory', async (t) => {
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

test.serial('a backup is never replaced by an older one, or by another history', async (t) => {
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

test.serial('a restore says what comes next, names what is newer, and overwrites nothing', async (t) => {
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

test.serial(
  'what an interrupted restore has left does not start, and the next one begins anew',
  async (t) => {
    const stage = await backedUp(t);
    const { file, data } = stage.configuration('again');
    for (const name of ['restoring', 'raft']) mkdirSync(join(data, name), { recursive: true });
    writeFileSync(join(data, 'raft/half'), '');
    await t.throwsAsync(recoveryOutline(file), { code: 'RECOVERY_NO_DIRECTORY' });
    await stage.restore(file);
    await requireIntact(t, stage, data);
    t.is(readFileSync(join(data, stage.plan.name), 'utf8'), 'the plan of Taro');
  },
);

test.serial(
  'keys are copied only on request and encrypted, with a warning until a quorum has copies, and retired ones are removed',
  async (t) => {
    const stage = await backedUp(t);
    t.regex((await stage.backUp()).warned, /log keys of 2 members at 2 sites; none is known/);
    const keysPassphraseFile = stage.at('safe.pass');
    writeFileSync(keysPassphraseFile, 'a long sentence\n', { mode: 0o600 });
    t.regex((await stage.backUp({ keysPassphraseFile })).warned, /only that of tokyo is known/);
    writeFileSync(join(stage.to, 'keys/.DS_Store'), '');
    const copies = join(stage.to, 'keys/tokyo');
    for (const name of ['tls', 'issuing', 'log'])
      t.regex(readFileSync(join(copies, `${name}.key`), 'latin1'), /^-----BEGIN ENCRYPTED PRIVATE KEY/);
    const own = openKeyDirectory({ directory: stage.at('nodes/tokyo/keys'), passphrase: null });
    const copied = openKeyDirectory({ directory: copies, passphrase: readPassphrase(keysPassphraseFile) });
    t.deepEqual(copied.signer('log').spki, own.signer('log').spki);

    const made = {
      ...stage.ledger.head(),
      until: taiNs(1n),
      documents: 0,
      head: new Uint8Array(32),
      keys: true,
    };
    stage.cluster.propose('osaka', { kind: 'backupMade', ...made });
    const { spki } = own.signer('issuing');
    stage.order({ command: 'compromiseKey', spki, since: null, reason: 'stolen' });
    await stage.commit();
    const { warned } = await stage.backUp();
    t.notRegex(warned, /log keys/);
    t.regex(warned, /removed, .*keys\/tokyo\/issuing\.key;/);
    t.deepEqual(readdirSync(copies).sort(), [
      'SHA256SUMS',
      'log.key',
      'log.pub',
      'tls.crt',
      'tls.key',
      'tls.pub',
    ]);
  },
);

test.serial('the passphrase for the copies of keys may come from a pipe', async (t) => {
  // At version 5 the program does not wait for the node to record the backup.
  const stage = await backupStage(t, { version: 5 });
  await stage.commit();
  writeFileSync(stage.at('safe.pass'), 'a long sentence\n', { mode: 0o600 });
  const program = [process.execPath, join(import.meta.dirname, '../../../../../cmd/taad.js')];
  const args = [
    'backup',
    '--config',
    stage.configFile,
    '--to',
    stage.to,
    '--keys-passphrase-file',
    '/dev/stdin',
  ];
  const { status, stderr } = spawnSync('sh', [
    '-c',
    'cat "$0" | "$@"',
    stage.at('safe.pass'),
    ...program,
    ...args,
  ]);
  t.is(status, 0, String(stderr));
  t.notThrows(() => readLogKey(join(stage.to, 'keys/tokyo'), stage.at('safe.pass')));
});

async function backedUpWithKeys(t: ExecutionContext) {
  const stage = await backedUp(t);
  const keysPassphraseFile = stage.at('safe.pass');
  writeFileSync(keysPassphraseFile, 'a long sentence\n', { mode: 0o600 });
  await stage.backUp({ keysPassphraseFile });
  return { ...stage, keysPassphraseFile, copies: join(stage.to, 'keys/tokyo') };
}

test.serial(
  'one flipped byte in any file of a backup, keys included, is named by the next run',
  async (t) => {
    const stage = await backedUpWithKeys(t);
    cpSync(stage.copies, join(stage.to, 'keys/osaka'), { recursive: true });
    const files = filesIn(stage.to).filter((name) => !/^keys\/osaka\/(?!log\.key)/.test(name));
    t.true(files.includes('keys/tokyo/log.key') && files.includes('genesis'));
    for (const name of files) {
      const sound = readFileSync(join(stage.to, name));
      spoil(join(stage.to, name));
      const told = await stage.backUp().then(({ warned }) => warned, String);
      t.true(told.includes(name.replace(/.*(?=SHA256SUMS)/, '')), `${name}: ${told}`);
      t.notRegex(told, /another genesis/);
      writeFileSync(join(stage.to, name), sound);
    }
    t.regex((await stage.backUp()).said, /all of it was read back, and verified/);
  },
);

test.serial(
  'a damaged copy of a key fails the run and the audit, is no wrong passphrase, and can be written again',
  async (t) => {
    const { keysPassphraseFile, copies, ...stage } = await backedUpWithKeys(t);
    writeFileSync(stage.at('wrong.pass'), 'another sentence\n', { mode: 0o600 });
    t.throws(() => readLogKey(copies, stage.at('wrong.pass')), { code: 'PASSPHRASE_WRONG' });
    rmSync(join(stage.data, 'backup'), { recursive: true });
    // A byte of the ciphertext, so that the file is still a well-formed key.
    const lines = readFileSync(join(copies, 'log.key'), 'latin1').split('\n');
    const flipped = lines.with(
      3,
      (lines[3] ?? '').replace(/^./, (first) => (first === 'A' ? 'B' : 'A')),
    );
    writeFileSync(join(copies, 'log.key'), flipped.join('\n'));
    rmSync(join(copies, 'tls.key'));
    await t.throwsAsync(stage.backUp(), {
      code: 'BACKUP_KEYS_DAMAGED',
      message:
        /keys\/tokyo\/tls\.key is missing.*keys\/tokyo\/log\.key does not match.*--keys-passphrase-file/,
    });
    t.deepEqual(
      filesIn(stage.data).filter((name) => /^backup\/.*made/.test(name)),
      [],
      'it does not go on record',
    );
    t.like(await stage.audit(), { verdict: 'damaged' });
    t.throws(() => readLogKey(copies, keysPassphraseFile), { message: /tokyo\/log\.key is damaged/ });
    t.regex(
      (await stage.backUp({ keysPassphraseFile })).warned,
      /2 files were damaged, and were written again/,
    );
    t.notThrows(() => readLogKey(copies, keysPassphraseFile));
    t.like(await stage.audit(), { verdict: 'intact' });
  },
);

test.serial(
  'copies of keys from an earlier release have no checksums, and no run calls them verified',
  async (t) => {
    const stage = await backedUpWithKeys(t);
    rmSync(join(stage.copies, 'SHA256SUMS'));
    for (let run = 0; run < 2; run++) {
      const { said, warned } = await stage.backUp();
      t.regex(warned, /keys\/tokyo has no checksums, and was NOT verified; .*--keys-passphrase-file/);
      t.regex(said, /all of it except keys\/tokyo was read back/);
    }
  },
);

test.serial('the node proposes the record of a backup until the state machine has answered', async (t) => {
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

test.serial(
  'killed again and again, a run leaves the last backup whole, and the next one goes on',
  async (t) => {
    const stage = await backedUp(t);
    const before = stage.ledger.size;
    stage.records(40 * 256);
    await stage.commit();
    const program = join(import.meta.dirname, '../../../../../cmd/taad.js');
    for (const bundle of ['005', '020', '035']) {
      const run = spawn(process.execPath, [
        program,
        'backup',
        '--config',
        stage.configFile,
        '--to',
        stage.to,
      ]);
      const ended = once(run, 'exit');
      while (run.exitCode === null && !existsSync(join(stage.to, 'tile/entries', bundle))) await sleep(2);
      run.kill('SIGKILL');
      await ended;
      t.true([before, stage.ledger.size].includes(await requireIntact(t, stage)));
    }
    await stage.backUp();
    t.is(await requireIntact(t, stage), stage.ledger.size);
    t.deepEqual(
      filesIn(stage.to).filter((name) => /\.(new|next)$/.test(name)),
      [],
    );
  },
);

const mountSmall = (path: string): boolean =>
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', path]).status === 0;
const probe = temporaryDirectory();
const onVolume =
  mountSmall(probe) && spawnSync('umount', [probe]).status === 0 ? test.serial : test.serial.skip;

onVolume('a volume that fills: the last backup stays whole, and with room the run goes on', async (t) => {
  const stage = await backedUp(t);
  const volume = stage.at('volume');
  mkdirSync(volume);
  t.true(mountSmall(volume));
  t.teardown(() => void spawnSync('umount', ['-l', volume]));
  const to = join(volume, 'taa');
  cpSync(stage.to, to, { recursive: true });
  const before = stage.ledger.size;
  stage.records(5_000, 'x'.repeat(200));
  await stage.commit();
  for (let again = 0; again < 2; again++)
    await t.throwsAsync(stage.backUp({ to }), { code: 'BACKUP_NO_ROOM' });
  t.is(await requireIntact(t, stage, to), before);
  spawnSync('mount', ['-o', 'remount,size=20m', volume]);
  t.notRegex((await stage.backUp({ to })).warned, /on the volume of the node/);
  t.is(await requireIntact(t, stage, to), stage.ledger.size);
});
