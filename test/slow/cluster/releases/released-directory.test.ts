/**
 * Tests that this program continues a data directory of the first release, and that the first release can still open the directory until
 * the state machine version is raised.
 */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import { encode } from '#base/cbor.js';
import { openDataDirectory, recordedEngine, type DataDirectory } from '#node/store/data-directory.js';
import { chooseEngine } from '#node/store/engines/engine.js';
import { moveLedger } from '#node/store/ledger/move.js';
import { asked, diskEngines, genesis, temporaryDirectory } from '../../../support/node/store/harness.js';
import { directoryOpenerOf } from '../../../support/cluster/builds/other-builds.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';

const leafAt = (index: number): Uint8Array => Buffer.from(`record ${index} of the audited device`);

/** Appends leaves up to this size, as a node does that carries out entries of this version of the state machine. */
async function growTo({ ledger: store }: DataDirectory, size: number, version: number): Promise<void> {
  const ledger = Ledger.restore(
    await asked<LedgerSnapshot | null>((done) => store.loadSnapshot(done)),
    store,
  );
  while (ledger.size < size) {
    ledger.append(leafAt(ledger.size));
    if (ledger.size % 300 !== 0 && ledger.size !== size) continue;
    const parts = ledger.takeWrites();
    const snapshot = ledger.snapshot(ledger.size, 1n, encode({ v: version, cluster: 'c1' }));
    await asked((done) => store.write({ ...parts, bodies: [], checkpoints: [], snapshot }, done));
    ledger.written(parts);
  }
  await asked((done) => store.sync(done));
}

/** Every leaf, each checked against the tree. */
async function leavesIn({ ledger: store }: DataDirectory): Promise<readonly Uint8Array[]> {
  const ledger = Ledger.restore(
    await asked<LedgerSnapshot | null>((done) => store.loadSnapshot(done)),
    store,
  );
  return asked((done) => ledger.leaves(0, ledger.size, done));
}

const texts = (leaves: readonly Uint8Array[]): readonly string[] =>
  leaves.map((leaf) => Buffer.from(leaf).toString());
const model = (size: number): readonly string[] =>
  texts(Array.from({ length: size }, (_, index) => leafAt(index)));

for (const engine of diskEngines) {
  test(`${engine}: a directory of the first release is continued, read whole, and refused by it once it could misread it`, async (t) => {
    const { directory } = await releasedProgram();
    const openReleased = await directoryOpenerOf(directory);
    const options = {
      path: temporaryDirectory(),
      clusterId: 'c1',
      nodeId: 'n1',
      engine,
      genesisBytes: genesis,
    };
    const within = async <T>(
      open: typeof openDataDirectory,
      work: (node: DataDirectory) => Promise<T>,
    ): Promise<T> => {
      const node = await open(options);
      try {
        return await work(node);
      } finally {
        await node.close();
      }
    };
    await within(openReleased, (node) => growTo(node, 1000, 5));
    await within(openDataDirectory, (node) => growTo(node, 2000, 5));
    t.deepEqual(texts(await within(openReleased, leavesIn)), model(2000), 'the way back');
    await within(openReleased, (node) => growTo(node, 2500, 5));

    await within(openDataDirectory, (node) => growTo(node, 4000, 6));
    await within(openDataDirectory, async (node) => {
      t.deepEqual(texts(await leavesIn(node)), model(4000));
      await node.ledger.verifyAll();
    });
    await t.throwsAsync(openReleased(options), {
      code: 'DIRECTORY_NEWER_VERSION',
      message: /has format version 4, this program understands 3\. Install the newer release/,
    });
    for (const other of diskEngines.filter((one) => one !== engine)) {
      await moveLedger(options.path, other, () => undefined);
      const moved = await openDataDirectory({ ...options, engine: other });
      t.deepEqual(texts(await leavesIn(moved)), model(4000), `moved to ${other}`);
      await moved.close();
    }
  });
}

for (const engine of diskEngines)
  test(`${engine}: a directory of the last release keeps its engine and its records`, async (t) => {
    const openReleased = await directoryOpenerOf((await releasedProgram(LAST_RELEASE)).directory);
    const options = { path: temporaryDirectory(), clusterId: 'c1', nodeId: 'n1', genesisBytes: genesis };
    const released = await openReleased({ ...options, engine });
    await growTo(released, 1000, 6);
    await released.close();
    const choice = await chooseEngine({ recorded: await recordedEngine(options.path) });
    t.deepEqual(choice, { engine, notice: null });
    const node = await openDataDirectory({ ...options, engine: choice.engine });
    t.deepEqual(texts(await leavesIn(node)), model(1000));
    await node.close();
  });
