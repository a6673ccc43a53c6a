/**
 * Tests how a node copes when each of the files beside its databases is damaged in turn. test/slow/node/runtime/backup/each-file.test.ts
 * damages the files of the databases.
 */

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { initialiseMemory, loadMemory, readOscillatorIdentity } from '#clock/memory-file.js';
import { readConfig } from '#node/runtime/config/index.js';
import { bundlesDue, readScrubState, writeScrubState } from '#node/runtime/integrity/scrub-state.js';
import { openCredentials, readIssuingFiles } from '#node/runtime/keys/credentials.js';
import { SpoolFile } from '#node/runtime/spool-file.js';
import { readLeapListCopy } from '#node/runtime/timekeeping/leap-list.js';
import { openKey } from '#platform/pki/key-protection.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey } from '#platform/pki/signer.js';
import { promisifyCall } from '#node/store/index.js';
import { builtinLeapTable, leapListOf } from '#base/time/leap-table.js';
import { DAY_MS } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { harms } from '../../../../support/node/store/bit-flips.js';

for (const [how, harm] of harms) {
  test(`a clock whose memory is ${how} is quarantined, and names the file and the release`, async (t) => {
    const file = join(directoryFor(t), 'memory');
    await initialiseMemory(file);
    harm(file);
    const { memory, problem } = loadMemory(file, readOscillatorIdentity(), 0n, true);
    t.true(memory.quarantined);
    t.true(problem?.includes(file) === true && problem.endsWith('taactl clock release'), String(problem));
  });

  test(`a scrub whose file is ${how} begins again, and at once if it can see the loss`, async (t) => {
    const directory = directoryFor(t);
    const nowMs = 20_000 * DAY_MS;
    await writeScrubState(directory, { ...readScrubState(directory, nowMs), nextBundle: 7 });
    harm(join(directory, 'scrub'));
    const { nextBundle, passStartedMs } = readScrubState(directory, nowMs);
    t.deepEqual(
      [nextBundle, bundlesDue(nowMs - passStartedMs, 30 * DAY_MS, 9)],
      [0, how === 'deleted' ? 0 : 9],
    );
  });

  test(`a copy of the leap-second list that is ${how} is left for the log to supply`, (t) => {
    const directory = directoryFor(t);
    const file = join(directory, 'leap-seconds.list');
    writeFileSync(file, leapListOf(builtinLeapTable));
    t.is(readLeapListCopy(directory)?.hash, builtinLeapTable.hash);
    harm(file);
    t.is(readLeapListCopy(directory), null);
  });

  test(`a spool that is ${how} raises one alarm, keeps its intact records, and takes new ones`, async (t) => {
    const directory = directoryFor(t);
    const file = join(directory, 'records');
    const run = async (...appended: readonly number[]) => {
      const spool = new SpoolFile(file);
      const loaded = await new Promise<{ alarm: string; records: unknown[] }>((resolve) =>
        spool.load((error, items = []) =>
          resolve({ alarm: error?.message ?? '', records: items.map(([first]) => first) }),
        ),
      );
      for (const value of appended)
        await promisifyCall((done) => spool.append(Buffer.alloc(99, value), done));
      await spool.close();
      return loaded;
    };
    t.is((await run(1, 2, 3)).alarm, '');
    harm(file);
    const isFlipped = how === 'flipped';
    const { alarm, records } = await run(4);
    t.deepEqual(records, isFlipped ? [1, 3] : []);
    t.regex(
      alarm,
      isFlipped
        ? /records was damaged.*give again any stop/
        : /records was emptied or deleted.*give again any stop/,
    );
    t.is(readdirSync(directory).length, isFlipped ? 3 : 2);
    t.deepEqual(await run(), { alarm: '', records: [...records, 4] });
  });
}

test('a node names a damaged key file, and opens the copies from the safe in its place', async (t) => {
  const stage = await backupStage(t);
  const config = readConfig(stage.configFile);
  const { genesis } = verifyGenesis(stage.files.genesis, nodeVerifier);
  const passphraseFile = stage.at('safe.pass');
  writeFileSync(passphraseFile, 'the passphrase of the safe', { mode: 0o600 });
  stage.digest();
  await stage.commit();
  await stage.backUp({ keysPassphraseFile: passphraseFile });
  const open = (keys = config.keys): unknown =>
    readIssuingFiles(openCredentials({ ...config, keys }, genesis).keys);
  for (const name of ['tls.key', 'issuing.key', 'log.key']) {
    const file = join(config.keys.directory, name);
    const sound = readFileSync(file);
    for (const [how, harm] of harms) {
      harm(file);
      t.throws(open, { message: new RegExp(`${name}.*restore`) }, `${name} ${how}`);
      writeFileSync(file, sound, { mode: 0o600 });
    }
  }
  cpSync(join(stage.to, 'keys/tokyo'), config.keys.directory, { recursive: true });
  t.notThrows(() => open({ ...config.keys, passphraseFile }));
  for (const [how, harm] of harms) {
    harm(join(config.keys.directory, 'tls.key'));
    t.throws(
      () => open({ ...config.keys, passphraseFile }),
      { message: /tls\.key.*restore/ },
      `encrypted, ${how}`,
    );
  }
});

test('a key whose private half is damaged is refused, although its public half is right', (t) => {
  const key = generateKey('ecdsa-p256');
  const der = key.export({ type: 'pkcs8', format: 'der' });
  const at = der.indexOf(Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url')) + 16;
  der.writeUInt8(der.readUInt8(at) ^ 1, at);
  t.throws(() => openKey(encodePem('PRIVATE KEY', der), null, 'issuing.key'), {
    message: /issuing.key is damaged/,
  });
});
