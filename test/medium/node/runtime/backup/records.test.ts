/** Tests the warnings of a backup run, and the record of that run in the log. From that record the cluster judges whether it could be recovered. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test from 'ava';
import { decodeMap } from '#base/cbor-reader.js';
import { firstVersionWith } from '#evidence/features.js';
import { writeSafeNote } from '#node/runtime/backup/safe-note.js';
import { backupWorkDirectoryOf } from '#node/store/index.js';
import { RENEWED_CERTIFICATE } from '#platform/files/renewed-certificate.js';
import { encodePem } from '#platform/pki/pem.js';
import { moveToToken } from '#platform/pki/signers/index.js';
import { readBackupMade, type BackupMade } from '#state-machine/members/backups.js';
import { hasSoftHsm, SoftHsm } from '../../../../support/hsm/softhsm.js';
import { needs } from '../../../../support/needs.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { mockTimers } from '../../../../support/mock-timers.js';

type Stage = Awaited<ReturnType<typeof backupStage>>;

/** Takes the record that the last run has left for the node. */
function takeRecord({ data }: Stage): BackupMade | null {
  const directory = backupWorkDirectoryOf(data);
  const name = readdirSync(directory).find((each) => each.startsWith('made-'));
  if (name === undefined) return null;
  const bytes = readFileSync(join(directory, name));
  rmSync(join(directory, name));
  return decodeMap(bytes, 'made', (reader) => {
    reader.version(1);
    return readBackupMade(reader);
  });
}

function passphraseFile({ at }: Stage, passphrase: string): string {
  writeFileSync(at('safe.pass'), `${passphrase}\n`, { mode: 0o600 });
  return at('safe.pass');
}

test('a weak passphrase draws a warning, and the keys and the renewed certificate are still copied', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  // Copying the keys is slow, so this one run also shows what becomes of a renewed certificate.
  const renewed = encodePem('CERTIFICATE', Buffer.from('the renewed one'));
  writeFileSync(join(stage.data, RENEWED_CERTIFICATE), renewed);
  const { said, warned } = await stage.backUp({ keysPassphraseFile: passphraseFile(stage, 'secret') });
  t.true(readFileSync(join(stage.to, 'keys/tokyo/tls.crt'), 'utf8').includes(renewed));
  t.regex(warned, /the passphrase in .*safe\.pass is weak/);
  t.notRegex(warned, /secret|NOT copied/);
  t.regex(said, /keys\/tokyo in it holds the keys of this node/);
  t.like(takeRecord(stage), { keys: true });
  t.notRegex((await stage.backUp()).said, /holds the keys/, 'this run has not renewed the copies');
  t.like(takeRecord(stage), { keys: true });
});

const withToken = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);

withToken('a log key on a token without a spare is nowhere reported as copied', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const token = new SoftHsm(stage.at('hsm')).initToken('tokyo');
  for (const name of ['log', 'issuing'])
    moveToToken(stage.at(`nodes/tokyo/keys/${name}.key`), null, token.uri(name));
  const { said, warned } = await stage.backUp({
    keysPassphraseFile: passphraseFile(stage, 'a long sentence'),
  });
  t.regex(warned, /the log key of tokyo is on a token and was NOT copied/);
  t.notRegex(warned, /is weak/);
  t.notRegex(said, /holds the keys/);
  t.like(takeRecord(stage), { keys: false });
  t.like(JSON.parse(readFileSync(join(stage.data, 'last-backups/keys-copied'), 'utf8')), {
    hasLogKey: false,
  });
  const copies = join(stage.to, 'keys/tokyo');
  t.deepEqual(
    readdirSync(copies)
      .filter((name) => name.endsWith('.key'))
      .sort(),
    ['issuing.key', 'tls.key'],
  );
  t.notRegex(readFileSync(join(copies, 'issuing.key'), 'utf8'), /pin-source/);
});

test('a filled safe goes on record once, and only if it holds the log key', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const fill = (hasLogKey: boolean): Promise<void> =>
    writeSafeNote(stage.configFile, { node: 'tokyo', hasLogKey, checksums: {} });
  await fill(false);
  t.regex((await stage.backUp()).warned, /none is known to have an encrypted copy/);
  t.like(takeRecord(stage), { keys: false });

  await fill(true);
  t.regex((await stage.backUp()).warned, /only that of tokyo is known/);
  const made = takeRecord(stage) as BackupMade;
  t.true(made.keys);

  stage.cluster.propose('tokyo', { kind: 'backupMade', ...made });
  stage.cluster.propose('osaka', { kind: 'backupMade', ...made, keys: false });
  await stage.commit();
  t.regex((await stage.backUp()).warned, /only that of tokyo is known/, 'osaka has a backup, but no copy');
  t.like(takeRecord(stage), { keys: false });
});

test('a backup leaves no record, and no field, that the version of the state machine would refuse', async (t) => {
  const recordAt = async (version: number): Promise<BackupMade | null> => {
    const stage = await backupStage(t, { version });
    await stage.commit();
    await stage.backUp();
    return takeRecord(stage);
  };
  t.is(await recordAt(firstVersionWith.backupRecords - 1), null);
  t.like(await recordAt(firstVersionWith.safeguards - 1), { keys: false, sharesVolume: undefined });
});

test.serial('a backup warns if its newest record is more than an hour old', async (t) => {
  const newestMs = Date.now();
  mockTimers(t, { apis: ['Date'], now: newestMs });
  const stage = await backupStage(t);
  await stage.commit();
  const warningsAfter = async (minutes: number): Promise<string> => {
    mock.timers.setTime(newestMs + minutes * 60_000);
    return (await stage.backUp()).warned;
  };
  t.notRegex(await warningsAfter(59), /is it stopped/);
  t.regex(await warningsAfter(61), /tokyo has no published records of the last hour/);
});
