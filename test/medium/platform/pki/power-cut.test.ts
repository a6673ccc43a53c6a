/** Tests that a power cut loses no key that was reported as stored, leaves a whole key at every moment of a change, and brings back no destroyed key. */

import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { openKeyDirectory, rotateKeyFile, writeSecretFile } from '#platform/pki/key-store.js';
import { destroyFileKey, replaceFileKey } from '#platform/pki/signers/file/index.js';
import { directoryFor } from '../../../support/directory-for.js';
import { UnsyncedFiles } from '../../../support/node/store/unsynced-files.js';
import { lostInPowerCut } from '../../../support/slow-disk.js';

function directoryWith(t: ExecutionContext, files: Readonly<Record<string, string>>): string {
  const directory = directoryFor(t, 'taa-keys-');
  for (const [name, contents] of Object.entries(files)) writeSecretFile(join(directory, name), contents);
  return directory;
}

/** What `issuing.key` may hold after a power cut during the change, and the files after a cut at its end. */
async function cutsDuring(t: ExecutionContext, directory: string, change: () => void) {
  const disk = new UnsyncedFiles(directory);
  t.teardown(() => disk.close());
  const states = await disk.statesDuring(() => Promise.resolve(change()));
  return {
    keys: [...new Set(states.map((files) => files.get('issuing.key')?.toString()))],
    filesAtEnd: Object.fromEntries([...disk.synced].map(([name, bytes]) => [name, bytes.toString()])),
  };
}

test.serial('a new key in a new directory survives a power cut', async (t) => {
  const volume = directoryFor(t, 'taa-keys-');
  const generate = (): Uint8Array =>
    openKeyDirectory({ directory: join(volume, 'taad', 'keys'), passphrase: null }).generate(
      'log',
      'ed25519',
    );
  t.deepEqual(await lostInPowerCut(t, volume, generate), []);
});

test.serial(
  'a power cut in a rotation leaves the old key or the new one, and afterwards the new one',
  async (t) => {
    const directory = directoryWith(t, { 'issuing.key': 'old', 'issuing.next.key': 'new' });
    const cuts = await cutsDuring(t, directory, () => rotateKeyFile(directory, 'issuing', 'issuing.next'));
    t.deepEqual(cuts, { keys: ['old', 'new'], filesAtEnd: { 'issuing.key': 'new' } });
  },
);

test.serial('a power cut in the move of a key to a token leaves the key or its reference', async (t) => {
  const directory = directoryWith(t, { 'issuing.key': 'key' });
  const cuts = await cutsDuring(t, directory, () =>
    replaceFileKey(join(directory, 'issuing.key'), 'reference'),
  );
  t.deepEqual(cuts, { keys: ['key', 'reference'], filesAtEnd: { 'issuing.key': 'reference' } });
});

test.serial(
  'a destroyed key is overwritten on the disk, and does not come back after a power cut',
  async (t) => {
    const directory = directoryWith(t, { 'issuing.key': 'key' });
    const cuts = await cutsDuring(t, directory, () => destroyFileKey(join(directory, 'issuing.key')));
    t.deepEqual(cuts, { keys: ['key', '\0\0\0', undefined], filesAtEnd: {} });
  },
);
