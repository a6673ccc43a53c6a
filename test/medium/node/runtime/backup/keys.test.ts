/** Tests the copies of a node’s keys in its backup, with which a cluster is recovered after the loss of every site. */

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readLogKey } from '#operations/operator/recovery-file.js';
import { openKeyDirectory, readPassphrase } from '#platform/pki/key-store.js';
import { ReadLane } from '#platform/files/read-lane.js';
import { taiNs } from '#base/time/types.js';
import { moveToToken } from '#platform/pki/signers/index.js';
import { allowsRecovery } from '#node/runtime/backup/keys.js';
import { readKeysInBackup } from '#node/runtime/backup/safe-note.js';
import type { Membership } from '#evidence/members/membership.js';
import { backedUp, backedUpWithKeys, filesIn } from '../../../../support/node/runtime/backed-up.js';
import { hasSoftHsm, SoftHsm } from '../../../../support/hsm/softhsm.js';
import { needs } from '../../../../support/needs.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { withFastKeyProtection } from '../../../../support/platform/pki/fast-key-protection.js';

test.serial(
  'keys are copied only on request and encrypted, with a warning until a quorum has copies, and retired ones are removed',
  async (t) => {
    withFastKeyProtection(t);
    const stage = await backedUp(t, 1);
    t.regex((await stage.backUp()).warned, /log keys of 2 members at 2 sites; none is known/);
    const keysPassphraseFile = stage.at('safe.pass');
    writeFileSync(keysPassphraseFile, 'a long sentence\n', { mode: 0o600 });
    t.regex((await stage.backUp({ keysPassphraseFile })).warned, /only that of tokyo is known/);
    const note = await readKeysInBackup(stage.data, 'tokyo', new ReadLane());
    t.like(note, { hasLogKey: true, changedFiles: [] });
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

test.serial(
  'a damaged copy of a key fails the run and the audit, is no wrong passphrase, and can be written again',
  async (t) => {
    withFastKeyProtection(t);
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

const withToken = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);

withToken('the token of the node itself does not count as the spare of its log key', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const spareLogKey = new SoftHsm(stage.at('hsm')).initToken('tokyo').uri('log');
  moveToToken(stage.at('nodes/tokyo/keys/log.key'), null, spareLogKey);
  const keysPassphraseFile = stage.at('safe.pass');
  writeFileSync(keysPassphraseFile, 'a long sentence\n', { mode: 0o600 });
  await t.throwsAsync(stage.backUp({ keysPassphraseFile, spareLogKey }), {
    code: 'PKCS11_URI_INVALID',
    message: /the node itself uses/,
  });
  t.false(existsSync(stage.to));
});

test('copies of log keys allow a recovery only if they are of enough voters at enough sites', (t) => {
  const members = [
    { id: 'tokyo-1', site: 'tokyo', kind: 'full' },
    { id: 'tokyo-2', site: 'tokyo', kind: 'full' },
    { id: 'tokyo-3', site: 'tokyo', kind: 'full' },
    { id: 'osaka', site: 'osaka', kind: 'full' },
    { id: 'naha', site: 'naha', kind: 'witness' },
    { id: 'kobe', site: 'kobe', kind: 'standby' },
  ];
  const membership = { members, quorum: 3, distinctSites: 2 } as unknown as Membership;
  const copies = [
    [['tokyo-1', 'tokyo-2', 'osaka'], true],
    [['tokyo-1', 'tokyo-2', 'naha'], true],
    [['tokyo-1', 'osaka'], false],
    [['tokyo-1', 'tokyo-2', 'tokyo-3'], false],
    [['tokyo-1', 'osaka', 'kobe'], false],
    [['tokyo-1', 'osaka', 'former'], false],
  ] as const;
  for (const [nodes, isEnough] of copies) t.is(allowsRecovery(membership, nodes), isEnough, nodes.join());
});

test('a run does not call copies of keys without checksums verified', async (t) => {
  const stage = await backedUp(t, 1);
  mkdirSync(join(stage.to, 'keys/tokyo'), { recursive: true });
  writeFileSync(join(stage.to, 'keys/tokyo/log.key'), 'a copy from an earlier release');
  const { said, warned } = await stage.backUp();
  t.regex(warned, /keys\/tokyo has no checksums, and was NOT verified/);
  t.regex(said, /all of it except keys\/tokyo was read back/);
});
