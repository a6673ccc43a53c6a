/**
 * Tests a bound on the write amplification of the Raft log and the ledger. One badly placed key can make the key ranges of all new table
 * files overlap, so that the storage engine rewrites all data once or twice more. Without this test, such a mistake would show only as a
 * slower cluster.
 */

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import test from 'ava';
import {
  asked,
  diskEngines,
  entry,
  openNode,
  persist,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';

const BATCHES = 400;
const BATCH_BYTES = 256 << 10;
const LEAVES = 256;

/** Bytes handed to write calls meanwhile, for each byte given. */
async function timesWritten(work: () => Promise<void>): Promise<number> {
  const written = (): number => Number(/^wchar: (\d+)$/m.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]);
  const before = written();
  await work();
  return (written() - before) / (BATCHES * BATCH_BYTES);
}

test.serial('a block of the log is written once, after its place was filled with zeros', async (t) => {
  const node = await openNode(temporaryDirectory(), diskEngines[0] ?? 'leveldb');
  const payload = randomBytes(BATCH_BYTES);
  const times = await timesWritten(async () => {
    for (let index = 1; index <= BATCHES; index++) {
      await persist(node.log, { entries: [entry(index, 1, payload)] });
    }
    await node.close();
  });
  t.true(times > 1.9 && times < 2.1, `${times.toFixed(2)} times`);
});

for (const engine of diskEngines) {
  test.serial(
    `${engine}: a bundle of the tree is written to the engine's log and to one table, and merged only a few times`,
    async (t) => {
      const node = await openNode(temporaryDirectory(), engine);
      const leaves = Array.from({ length: LEAVES }, () => randomBytes(BATCH_BYTES / LEAVES));
      const times = await timesWritten(async () => {
        for (let index = 0; index < BATCHES; index++) {
          const bundles = [{ index, leaves }];
          await asked((done) => node.ledger.write({ bodies: [], checkpoints: [], bundles, tiles: [] }, done));
        }
        await node.close();
      });
      // At worst, the engine merges after each 16 MB of these 100, and rewrites all that it has: 3.4 more copies.
      t.true(times > 1.9 && times < 5.5, `${times.toFixed(2)} times`);
    },
  );
}
