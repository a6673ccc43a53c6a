/** Tests exporting, extending and verifying an archive, and reading evidence from it. */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { exportArchive, type ExportSource } from '#operations/auditor/archive/export.js';
import { inspectArchive } from '#operations/auditor/archive/inspect.js';
import { openArchiveLog } from '#operations/auditor/archive/log.js';
import { hexOf } from '#base/bytes.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { utc } from '#operations/operator/time-text.js';
import { checksumOf, encodeChecksumList } from '#node/store/archive/layout.js';
import { Archive } from '#node/store/archive/reader.js';
import { taiNs } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  ArchivedLog,
  damages,
  filesIn,
  filesOfEveryKind,
  genesisBeside,
  verified,
} from '../../../../support/archive/archived-log.js';
import { S, START } from '../../../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../../../support/state-machine/token-device.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { isOneSentence } from '../../../../support/taactl/run.js';
import { taactlOnFirstDay as taactl } from '../../../../support/today.js';
import { DAY } from '../../../../support/evidence/audited-device.js';

const contentsOf = (root: string) =>
  filesIn(root).map((file) => [file, hexOf(sha256(readFileSync(join(root, file))))]);

test('an extended archive has the same files as a new one, and fetches only what is new', async (t) => {
  const log = new ArchivedLog().audit(2).growTo(300);
  const path = await log.exported(t);
  t.like(await verified(path), { code: 0, verdict: 'intact', size: '300', records: { certificates: '2' } });
  t.regex(readFileSync(join(path, 'README.txt'), 'utf8'), /^CONFIDENTIAL.*Apache License, Version 2\.0/s);
  // A size at which level 0 has no partial tile, and one behind it.
  for (const size of [512, 520]) {
    const source = await log.growTo(size).source();
    const starts: number[] = [];
    await exportArchive(path, {
      ...source,
      page: (start, count) => (starts.push(start), source.page(start, count)),
    });
    t.deepEqual(starts, [size - (size === 512 ? 256 : 8)]);
    t.like(await verified(path), { code: 0, size: String(size) });
  }
  t.deepEqual(contentsOf(path), contentsOf(await log.exported(t)));
  t.deepEqual(filesIn(join(path, 'tile')), [
    '0/000',
    '0/001',
    '0/002.p/8',
    '1/000.p/2',
    'entries/000',
    'entries/001',
    'entries/002.p/8',
  ]);
});

test('an altered file of any kind is named, and an export repairs it', async (t) => {
  const log = new ArchivedLog().audit(1).growTo(520);
  const path = await log.exported(t);
  const whole = contentsOf(path);
  const altered = damages(path, filesOfEveryKind(path)).filter(({ what }) => what.endsWith('altered'));
  for (const { what, named, plant } of altered) {
    const undo = plant();
    const { findings } = await inspectArchive(new Archive(path), { trusted: null });
    t.deepEqual(
      findings.map(({ where }) => where),
      named,
      what,
    );
    undo();
  }
  for (const { plant } of altered) plant();
  await exportArchive(path, await log.source());
  t.deepEqual(contentsOf(path), whole);
});

test('a list of registrations that hides a device is named, even if SHA256SUMS agrees with it', async (t) => {
  const path = await new ArchivedLog().audit(1).growTo(300).exported(t);
  const file = 'exports/300/registrations';
  const empty = new Uint8Array(0);
  const checksums = new Map(new Archive(path).checksums).set(file, checksumOf(empty));
  writeFileSync(join(path, file), empty);
  writeFileSync(join(path, 'SHA256SUMS'), encodeChecksumList(checksums));
  t.like(await verified(path), { code: 4, findings: [{ code: 'fileDamaged', where: file }] });
});

test('an archive of another cluster, or with a forged record under a valid checkpoint, is damaged', async (t) => {
  const log = new ArchivedLog().audit(2);
  const { leaves } = log.tsa.cluster;
  const at = leaves.findLastIndex((leaf) => (decode(leaf) as CborMap).get('type') === 'measurement');
  leaves[at] = encode(new Map([...(decode(leaves[at] ?? new Uint8Array(0)) as CborMap), ['sequence', 9]]));
  const path = await log.exported(t);
  t.like(await verified(path), { code: 4, findings: [{ code: 'leafRefused', where: `leaf ${at}` }] });
  writeFileSync(genesisBeside(path), new ArchivedLog().genesisFile);
  t.like(await verified(path), { code: 4, findings: [{ code: 'genesisMismatch' }] });
});

test('archive verify requires the archive to contain the tree of --checkpoint', async (t) => {
  const log = new ArchivedLog().audit(1);
  const directory = directoryFor(t);
  const save = async (name: string): Promise<readonly string[]> => {
    writeFileSync(join(directory, name), (await log.source()).newest.note);
    return ['--checkpoint', join(directory, name)];
  };
  const earlier = await save('earlier');
  const rollBack = log.tsa.backup();
  log.audit(1);
  const lost = await save('lost');
  rollBack();
  const path = await log.growTo(40).exported(t);
  log.growTo(50);
  t.like(await verified(path, ...earlier), { code: 0 });
  t.like(await verified(path, ...lost), { code: 4, findings: [{ where: lost[1] }] });
  t.like(await verified(path, ...(await save('later'))), { code: 6, findings: [{ code: 'beyondLog' }] });
});

test('an export that fails at any call never looks complete, keeps the earlier one readable, and continues', async (t) => {
  const log = new ArchivedLog().audit(1).growTo(270);
  const path = await log.exported(t);
  log.nameSubscriber('a name');
  const source = await log.growTo(780).source();
  const failingAfter = (calls: number): ExportSource => {
    const count = <T>(answer: Promise<T>): Promise<T> =>
      calls-- > 0 ? answer : Promise.reject(new RpcError('UNREACHABLE'));
    return {
      ...source,
      page: (start, size) => count(source.page(start, size)),
      body: (hash) => count(source.body(hash)),
    };
  };
  const fresh = join(path, '..', 'fresh');
  for (const [directory, size] of [
    [path, '270'],
    [fresh, null],
  ] as const) {
    let failures = 0;
    while (
      await exportArchive(directory, failingAfter(Math.min(failures, 2))).then(
        () => false,
        () => true,
      )
    ) {
      t.like(await verified(directory), { code: 6, size, findings: [{ code: 'exportUnfinished' }] });
      if (++failures > 8) throw new Error('the export does not get on');
    }
    t.true(failures >= 2);
    t.like(await verified(directory), { code: 0, size: '780' });
  }
  t.deepEqual(contentsOf(path), contentsOf(fresh));
});

test('an export changes nothing for a log that is older, rewritten or foreign, and writes no unproven record', async (t) => {
  const log = new ArchivedLog().audit(1);
  const older = await log.source();
  const rollBack = log.tsa.backup();
  const path = await log.audit(1).exported(t);
  const whole = contentsOf(path);
  await t.throwsAsync(exportArchive(path, older), { code: 'ARCHIVE_AHEAD' });
  await t.throwsAsync(exportArchive(path, await new ArchivedLog().source()), { message: /another cluster/ });
  rollBack();
  const rewritten = await log.growTo(300).source();
  await t.throwsAsync(exportArchive(path, rewritten), { code: 'ARCHIVE_DIVERGED' });
  t.deepEqual(contentsOf(path), whole);

  for (const wrong of [0, 256]) {
    const page: ExportSource['page'] = async (start, count) =>
      (await rewritten.page(start, count)).map((leaf) => (start === wrong ? leaf.subarray(1) : leaf));
    const other = join(path, '..', `other-${wrong}`);
    await t.throwsAsync(exportArchive(other, { ...rewritten, page }), { code: 'PROOF_INVALID' });
    t.is(filesIn(other).filter((file) => file.startsWith('tile/entries')).length, wrong / 256);
  }
});

test('an erased body leaves the archive, which stays intact', async (t) => {
  const log = new ArchivedLog().audit(1);
  const former = hexOf(log.nameSubscriber('the former name'));
  const path = await log.exported(t);
  const hasFormer = (): boolean => filesIn(path).some((file) => file.includes(former));
  t.true(hasFormer());
  log.nameSubscriber('the new name');
  log.tsa.order({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'on request' });
  t.like(await exportArchive(path, await log.source()), { removedBodies: 1, missingBodies: [] });
  t.false(hasFormer());
  t.like(await verified(path), { code: 0 });
});

test('cert get and client history answer from an archive, also about doubts, and refuse damaged records', async (t) => {
  const log = new ArchivedLog().audit(3).growTo(300);
  const { tsa } = log;
  tsa.wait(3n * DAY);
  log.audit(1);
  const path = await log.exported(t);
  const data = ['--data-dir', path, '--genesis', genesisBeside(path)];
  const out = join(path, '..', 'out');
  const moment = utc(taiNs((log.audits[0] ?? 0n) + 30n * S));
  const ask = (name: string) =>
    taactl(['cert', 'get', 'tsa1', '--at', moment, '--out', `${out}${name}`, ...data, '-o', 'json']);
  const history = () =>
    taactl([
      'client',
      'history',
      'tsa1',
      '--since',
      '2026-11-01',
      '--until',
      '2026-12-01',
      ...data,
      '-o',
      'json',
    ]);
  t.like((await ask('1')).json(), { answer: 'yes' });
  t.like((await history()).json(), {
    doubtsKnown: true,
    audits: [1, 2, 3, 4].map((sequence) => ({ sequence, inDoubt: false })),
  });
  t.like(await taactl(['cert', 'get', tsa.device, '2', '--out', out, ...data]), { code: 0 });
  t.like(await taactl(['cert', 'verify', `${out}.receipt`, '--genesis', genesisBeside(path)]), { code: 0 });

  tsa.order({
    command: 'revokeCredential',
    device: tsa.device,
    spki: tsa.key.spki,
    since: taiNs(START),
    reason: 'stolen',
  });
  await exportArchive(path, await log.source());
  t.like((await ask('2')).json(), { answer: 'inDoubt' });
  t.like((await history()).json(), { audits: [{ inDoubt: true }] });

  rmSync(join(path, 'tile/entries/000'));
  const refused = await history();
  t.is(refused.code, 4);
  t.regex(refused.err, /ARCHIVE_DAMAGED.*tile\/entries\/000/);
});

test('the archive of a new cluster knows that there are no doubts, and that of version 6 does not', async (t) => {
  for (const version of [6, 7]) {
    const path = await new ArchivedLog(version).audit(1).exported(t);
    const history = await taactl(['client', 'history', 'tsa1', '--data-dir', path, '-o', 'json']);
    t.like(history.json(), { doubtsKnown: version === 7 });
  }
});

test('the archive of a young cluster knows its version, although its first records have no time', async (t) => {
  const log = new ArchivedLog();
  const untimed = encode({ v: 1, type: 'labItem', time: 0 });
  log.tsa.cluster.leaves.splice(1, 0, ...Array.from({ length: 8 }, () => untimed));
  const { stateMachine } = await openArchiveLog(await log.exported(t));
  t.is(stateMachine.stateMachineVersion(), 7);
});

test('an archive knows which devices are audited by token, and their present units', async (t) => {
  const log = new ArchivedLog().audit(1);
  const { device } = new TokenAuditedDevice(log.tsa.keyed);
  const { devices } = await openArchiveLog(await log.exported(t));
  const units = log.tsa.cluster.stateMachine.device(device)?.standing?.units;
  t.truthy(units);
  t.like(devices, [
    { device: log.tsa.device, byToken: false, units: null },
    { device, identity: 'taa://taa.test/client/cloud', byToken: true, units },
  ]);
});

test('an unsuitable directory, and a command that needs more than an archive, are refused in one sentence', async (t) => {
  const path = await new ArchivedLog().audit(1).exported(t);
  const scratch = directoryFor(t);
  mkdirSync(join(scratch, 'used'));
  writeFileSync(join(scratch, 'used', 'letter.txt'), '');
  const from = ['--data-dir', path];
  const mistakes = [
    [['archive', 'export', join(scratch, 'used'), ...from], /holds letter\.txt, and no archive/],
    [['archive', 'export', join(scratch, 'used', 'letter.txt'), ...from], /is a file/],
    [['archive', 'export', join(scratch, 'unmounted', 'archive'), ...from], /there is no directory/],
    [['archive', 'verify', scratch], /is not an archive/],
    [['archive', 'verify', join(scratch, 'nothing')], /does not exist/],
    [['audit', 'verify', ...from, '--genesis', genesisBeside(path)], /taactl archive verify/],
    [['compliance', 'status', ...from], /is an archive/],
  ] as const;
  for (const [args, message] of mistakes) {
    const { code, err } = await taactl(args);
    t.is(code, 2, err);
    t.regex(err, message);
    t.true(isOneSentence(err), err);
  }
  t.false(existsSync(join(scratch, 'unmounted')));
  mkdirSync(join(scratch, 'copy'));
  writeFileSync(join(scratch, 'copy', '.DS_Store'), '');
  const copied = await taactl(['archive', 'export', join(scratch, 'copy'), ...from]);
  t.regex(copied.out, /CONFIDENTIAL +it holds all subscribers' audits/);
  t.deepEqual(contentsOf(join(scratch, 'copy')).slice(1), contentsOf(path));
});
