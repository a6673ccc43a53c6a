/** The files beside a node's databases: what was reported as stored survives a power cut, and `close` waits for a slow disk. */

import { join } from 'node:path';
import test from 'ava';
import { DocumentFiles, promisifyCall } from '#node/store/index.js';
import { createWitnessFile, openWitnessFile } from '#node/store/witness-file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { documentOf } from '../../../support/node/core/memory-documents.js';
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
