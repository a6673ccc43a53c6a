/** Tests how little a node's start and a proof read from a ledger of a million leaves, in a real data directory. */

import { mock } from 'node:test';
import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot, LedgerStore } from '#audit/storage.js';
import { leafHash, verifyConsistency, verifyInclusion } from '#evidence/log/merkle.js';
import { Random } from '../../../support/evidence/random.js';
import { asked, diskEngines, openNode, temporaryDirectory } from '../../../support/node/store/harness.js';

const SIZE = 1_000_000;
const leafAt = (index: number): Uint8Array => {
  const leaf = new Uint8Array(100);
  new DataView(leaf.buffer).setUint32(0, index);
  return leaf;
};

async function fill(store: LedgerStore): Promise<Uint8Array> {
  const ledger = Ledger.restore(null, store);
  const write = (snapshot?: LedgerSnapshot): Promise<unknown> => {
    const parts = ledger.takeWrites();
    const writes = { ...parts, bodies: [], checkpoints: [], ...(snapshot && { snapshot }) };
    return asked<undefined>((done) => store.write(writes, done)).then(() => ledger.written(parts));
  };
  while (ledger.size < SIZE) {
    ledger.append(leafAt(ledger.size));
    if (ledger.size % 4096 === 0) await write();
  }
  await write(ledger.snapshot(1, 1n, new Uint8Array()));
  await asked((done) => store.sync(done));
  return ledger.head().root;
}

test('a million leaves on disk: a start reads only the image, and a proof at most three tiles', async (t) => {
  const path = temporaryDirectory();
  const engine = diskEngines[0] ?? 'leveldb';
  const filled = await openNode(path, engine);
  const root = await fill(filled.ledger);
  await filled.close();

  const node = await openNode(path, engine);
  t.teardown(() => node.close());
  const tiles = mock.method(node.ledger, 'readTile').mock;
  const bundles = mock.method(node.ledger, 'readBundle').mock;
  const snapshot = await asked<LedgerSnapshot | null>((done) => node.ledger.loadSnapshot(done));
  const restored = Ledger.restore(snapshot, node.ledger);
  t.deepEqual(restored.head(), { size: SIZE, root });
  t.is(tiles.callCount(), 0);

  const random = new Random(33);
  const tilesPerProof: number[] = [];
  for (let i = 0; i < 200; i++) {
    const index = random.below(SIZE);
    const withEmptyCache = Ledger.restore(snapshot, node.ledger);
    tiles.resetCalls();
    const proof = await asked<readonly Uint8Array[]>((done) =>
      withEmptyCache.inclusionProof(index, SIZE, done),
    );
    tilesPerProof.push(tiles.callCount());
    if (!verifyInclusion(index, SIZE, leafHash(leafAt(index)), proof, root)) t.fail(`leaf ${index}`);
    const size = 1 + random.below(SIZE);
    const consistency = await asked<readonly Uint8Array[]>((done) =>
      restored.consistencyProof(size, SIZE, done),
    );
    const head = await asked<{ root: Uint8Array }>((done) => restored.headAt(size, done));
    if (!verifyConsistency(size, SIZE, consistency, head.root, root)) t.fail(`size ${size}`);
  }
  // One of each of the two stored levels, and the upper one again to check the lower one.
  t.is(Math.max(...tilesPerProof), 3);
  t.is(bundles.callCount(), 0);
});
