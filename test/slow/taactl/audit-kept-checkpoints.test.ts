/** Tests `taactl audit verify --data-dir` with checkpoints that an auditor saved earlier. A self-consistent copy may still be outdated or a different log. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { encode } from '#base/cbor.js';
import { policyOfMembership } from '#evidence/members/membership.js';
import { copiedDirectory } from '../../support/taactl/copied-directory.js';
import { isOneSentence, taactl } from '../../support/taactl/run.js';

test('a copied directory is verified against checkpoints kept from earlier', async (t) => {
  const { file, verify, signed, size, published, kept } = await copiedDirectory();
  const first = await verify('--save-checkpoint', kept);
  t.is(first.code, 0, first.out + first.err);
  t.deepEqual(new Uint8Array(readFileSync(kept)), published);
  t.is((await verify('--checkpoint', kept)).code, 0);

  const fork = await verify('--checkpoint', file('fork', signed(size, new Uint8Array(32))), '-o', 'json');
  t.is(fork.code, 4, 'signed as well, but of another history');
  t.like(fork.json(), { findings: [{ code: 'earlierMismatch' }] });

  const newer = file('newer', signed(size + 1, new Uint8Array(32)));
  const older = await verify('--checkpoint', newer, '--save-checkpoint', `${kept}-2`, '-o', 'json');
  t.is(older.code, 6);
  t.like(older.json(), { findings: [{ code: 'beyondLog', where: newer }] });
  t.false(existsSync(`${kept}-2`), 'it would take the place of the better one');

  const forged = Buffer.from(published)
    .toString('utf8')
    .replace(/\n\d+\n/, '\n7\n');
  const unsigned = await verify('--checkpoint', file('forged', forged), '-o', 'json');
  t.is(unsigned.code, 4);
  t.like(unsigned.json(), { findings: [{ code: 'checkpointInvalid' }] });
});

test('a copy from before a change of the members is older than the checkpoint, not damaged', async (t) => {
  const { fixture, file, verify, size } = await copiedDirectory();
  const changed = fixture.note(policyOfMembership(fixture.second), size + 1, new Uint8Array(32), [
    'n1',
    'n3',
  ]);
  const ran = await verify('--checkpoint', file('after', changed), '-o', 'json');
  t.is(ran.code, 6);
  t.like(ran.json(), { findings: [{ code: 'beyondLog' }] });
});

test('a mistyped --save-checkpoint is refused before the verification begins', async (t) => {
  const { verify, kept } = await copiedDirectory();
  const ran = await verify('--save-checkpoint', join(kept, 'nowhere', 'checkpoint.txt'));
  t.is(ran.code, 2);
  t.regex(ran.err, /--save-checkpoint: .*checkpoint\.txt cannot be written: ENOENT/);
  const directory = await verify('--save-checkpoint', dirname(kept));
  t.is(directory.code, 2);
  t.regex(directory.err, /--save-checkpoint: .* cannot be written: it is a directory; name a file in it/);
  t.is(ran.out + directory.out, '', 'nothing was verified');
});

test('a file that is no checkpoint is a usage error', async (t) => {
  const { file, verify } = await copiedDirectory();
  const ran = await verify('--checkpoint', file('letter.txt', 'Dear auditor'));
  t.is(ran.code, 2);
  t.true(isOneSentence(ran.err), ran.err);
  t.regex(ran.err, /letter\.txt is not a checkpoint/);
});

test('--save-checkpoint does not overwrite a checkpoint that proves a roll-back', async (t) => {
  const { file, verify, signed, size } = await copiedDirectory();
  const later = signed(size + 1, new Uint8Array(32));
  const other = signed(size, new Uint8Array(32));
  for (const [proof, code, found] of [
    [later, 6, 'beyondLog'],
    [other, 4, 'earlierMismatch'],
  ] as const) {
    const kept = file('checkpoint.txt', proof);
    const ran = await verify('--save-checkpoint', kept, '-o', 'json');
    t.is(ran.code, code, ran.out + ran.err);
    t.like(ran.json(), { findings: [{ code: found, where: kept }] });
    t.deepEqual(new Uint8Array(readFileSync(kept)), proof);
  }
  t.is((await verify('--save-checkpoint', file('empty', ''))).code, 0);
});

test('--save-checkpoint does not overwrite a genesis', async (t) => {
  const { path, file, verify } = await copiedDirectory();
  const genesis = file('own-genesis', readFileSync(join(path, 'genesis')));
  const ran = await verify('--save-checkpoint', genesis);
  t.is(ran.code, 2);
  t.true(isOneSentence(ran.err), ran.err);
  t.deepEqual(readFileSync(genesis), readFileSync(join(path, 'genesis')));
});

test('a checkpoint of another cluster is a usage error', async (t) => {
  const { file, verify, published } = await copiedDirectory();
  const other = Buffer.from(published).toString('utf8').replaceAll('taa.test/log', 'other.test/log');
  const ran = await verify('--checkpoint', file('other', other));
  t.is(ran.code, 2, ran.out);
  t.regex(ran.err, /other is a checkpoint of other\.test\/log, but the genesis is of taa\.test/);
});

test('the report of a log names the genesis by the hash that is published', async (t) => {
  const { verify, hash } = await copiedDirectory();
  t.regex((await verify()).out, new RegExp(`^genesis +${hash}$`, 'm'));
  t.is((await verify('-o', 'json')).json()['trustedGenesis'], hash);
});

test('a log whose records nobody has signed is not called intact', async (t) => {
  const unpublished = await (await copiedDirectory({ isPublished: false })).verify('-o', 'json');
  t.is(unpublished.code, 6, unpublished.out + unpublished.err);
  t.like(unpublished.json(), { findings: [{ code: 'notPublished', where: 'checkpoint' }] });

  const stopped = await (await copiedDirectory({ laterBy: 5 })).verify();
  t.is(stopped.code, 0, 'the last moments of a node that was stopped');
  t.regex(stopped.out, /^published +size 1; later records that nobody has signed yet: 1$/m);

  const forged = await (await copiedDirectory({ laterBy: 7200 })).verify('-o', 'json');
  t.is(forged.code, 6, forged.out + forged.err);
  t.like(forged.json(), { findings: [{ code: 'notPublished', where: 'leaf 1' }] });
});

test('a verification that is told to end leaves no copy behind', async (t) => {
  const { path, kept } = await copiedDirectory();
  mkdirSync(kept);
  const program = join(process.cwd(), 'dist/cmd/taactl.js');
  // The process that taactl forks is held at its start, so that the verification cannot end before the signal comes.
  const hold = 'if (process.send) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000);';
  const preload = `--import=data:text/javascript,${encodeURIComponent(hold)}`;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    const child = spawn(process.execPath, [program, 'audit', 'verify', '--data-dir', path], {
      env: { ...process.env, TMPDIR: kept, NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${preload}` },
      stdio: 'ignore',
    });
    const ended = once(child, 'exit');
    while (readdirSync(kept).length === 0) await new Promise((resolve) => setTimeout(resolve, 1));
    child.kill(signal);
    t.deepEqual(await ended, [null, signal]);
    t.deepEqual(readdirSync(kept), []);
  }
});

test('a leaf beyond the end of a copied log is reported as such', async (t) => {
  const { path, size } = await copiedDirectory({ hasSnapshot: true });
  const ran = await taactl(['audit', 'get', '9999', '--data-dir', path]);
  t.is(ran.code, 1);
  t.is(ran.err, `taactl: BEYOND_LOG: there is no leaf 9999 in this log of ${size}\n`);
});

test('the record of a refused command is shown with the meaning of its reason', async (t) => {
  const refused = encode({ v: 1, type: 'refused', command: 'order', reason: 'OWN_AFFAIRS' });
  const { path, size } = await copiedDirectory({ hasSnapshot: true, records: [refused] });
  const { out } = await taactl(['audit', 'get', String(size - 1), '--data-dir', path]);
  t.regex(out, /^reason +OWN_AFFAIRS$/m);
  t.regex(out, /^which means +You cannot give this order about yourself/m);
});
