/** Tests the files beside a node's databases: data that was reported as stored survives a power cut, and `close` waits for a slow disk. */

import { join } from 'node:path';
import test from 'ava';
import { ArchiveWriter } from '#node/store/archive/writer.js';
import { DocumentFiles, promisifyCall } from '#node/store/index.js';
import { createRestored, markRecovered } from '#node/store/restored-directory.js';
import { createWitnessFile, openWitnessFile } from '#node/store/witness-file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { documentOf } from '../../../support/node/core/memory-documents.js';
import { UnsyncedFiles } from '../../../support/node/store/unsynced-files.js';
import { lostInPowerCut, slowDisk } from '../../../support/slow-disk.js';

const { hash, salt, bytes } = documentOf('plan', 1_000);
const incarnation = new Uint8Array(16).fill(7);

test.serial('a stored document survives a power cut', async (t) => {
  const data = directoryFor(t);
  const put = async (): Promise<void> => {
    const documents = await DocumentFiles.open(join(data, 'documents'));
    await promisifyCall((done) => documents.put(hash, { salt, bytes }, done));
  };
  t.deepEqual(await lostInPowerCut(t, data, put), []);
});

test.serial('an erased document does not come back after a power cut', async (t) => {
  const directory = directoryFor(t);
  const documents = await DocumentFiles.open(directory);
  await promisifyCall((done) => documents.put(hash, { salt, bytes }, done));
  const erase = (): Promise<unknown> => promisifyCall((done) => documents.erase(hash, done));
  t.deepEqual(await lostInPowerCut(t, directory, erase), []);
});

test.serial('closing the documents waits for a document that the disk is still writing', async (t) => {
  const directory = directoryFor(t);
  const documents = await DocumentFiles.open(directory);
  const disk = slowDisk(t, directory);
  documents.put(hash, { salt, bytes }, () => undefined);
  await documents.close();
  t.true((await DocumentFiles.open(disk.afterPowerCut())).has(hash));
});

test.serial('closing the witness file waits until the cosigned head would survive a power cut', async (t) => {
  const directory = directoryFor(t);
  const open = (folder: string) =>
    openWitnessFile(join(folder, 'witness'), incarnation, { readOnly: false, unreadable: t.fail });
  await createWitnessFile(join(directory, 'witness'), incarnation);
  const disk = slowDisk(t, directory);
  const witness = await open(directory);
  const head = { size: 9, root: new Uint8Array(32).fill(9) };
  witness.save(head, () => undefined);
  await witness.close();
  const reopened = await open(disk.afterPowerCut());
  t.teardown(() => reopened.close());
  t.deepEqual(await promisifyCall((done) => reopened.load(done)), head);
});

test.serial(
  'a power cut never leaves a restored directory that could start without its recovery',
  async (t) => {
    const path = directoryFor(t);
    const disk = new UnsyncedFiles(path);
    t.teardown(() => disk.close());
    const node = { clusterId: 'taa.test', nodeId: 'n1', engine: 'leveldb', genesisBytes: bytes } as const;
    const states = await disk.statesDuring(() =>
      createRestored({ ...node, path, awaitsRecovery: true }, () => Promise.resolve()),
    );
    const needed = ['awaits-recovery', 'identity', 'genesis', 'guard', 'witness'];
    for (const files of states.filter((state) => state.has('VERSION')))
      t.deepEqual(
        needed.filter((name) => !files.has(name)),
        [],
      );
    t.true(disk.synced.has('VERSION'), 'a restore that has ended is durable');
    await disk.statesDuring(() => markRecovered(path));
    t.false(disk.synced.has('awaits-recovery'), 'so is the end of the recovery');
  },
);

const exportInto = (path: string): Promise<unknown> =>
  ArchiveWriter.withWriter(path, async (writer) => {
    await writer.begin(bytes);
    return writer.finish(1, Buffer.from('a checkpoint'), new Set());
  });

test.serial('a finished archive survives a power cut', async (t) => {
  const path = directoryFor(t);
  t.deepEqual(await lostInPowerCut(t, path, () => exportInto(path)), []);
});

test.serial('the evidence record of an archive survives a power cut, with its checksum', async (t) => {
  const path = directoryFor(t);
  await exportInto(path);
  const renew = (): Promise<void> =>
    ArchiveWriter.withWriter(path, (writer) => writer.putEvidenceRecord(1, bytes));
  t.deepEqual(await lostInPowerCut(t, path, renew), []);
});
