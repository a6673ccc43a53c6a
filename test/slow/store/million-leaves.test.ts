/** A ledger of a million leaves in a real data directory: what a start and a proof cost. */

import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { Ledger } from '../../../src/audit/ledger.js';
import type { LedgerSnapshot, LedgerStore } from '../../../src/audit/storage.js';
import { leafHash, verifyConsistency, verifyInclusion } from '../../../src/verify/log/merkle.js';
import { Random } from '../../support/verify/random.js';
import { asked, diskEngines, openNode, temporaryDirectory } from '../../support/store/harness.js';

const SIZE = 1_000_000;
const PROOF_MS = 5;
const leafAt = (index: number): Uint8Array => {
  const leaf = new Uint8Array(100);
  new DataView(leaf.buffer).setUint32(0, index);
  return leaf;
};

async function fill(store: LedgerStore): Promise<Uint8Array> {
  const ledger = Ledger.restore(null, store);
  const write = (image?: LedgerSnapshot): Promise<unknown> => {
    const parts = ledger.takeWrites();
    const writes = { ...parts, bodies: [], checkpoints: [], ...(image && { image }) };
    return asked<undefined>((done) => store.write(writes, done)).then(() => ledger.written(parts));
  };
  while (ledger.size < SIZE) {
    ledger.append(leafAt(ledger.size));
    if (ledger.size % 4096 === 0) await write();
  }
  await write(ledger.image(1, 1n, new Uint8Array()));
  await asked((done) => store.sync(done));
  return ledger.head().root;
}

/** CPU time of this process, which does not go on while other programs have the processor. Unit: ms. */
const cpuMs = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
};

const spread = (times: readonly number[]): string => {
  const sorted = [...times].sort((a, b) => a - b);
  return [0.5, 0.99, 1].map((part) => sorted[Math.ceil(part * sorted.length) - 1]?.toFixed(2)).join(' / ');
};

test('a million leaves on disk: opened within 2 s, and every proof within 5 ms', async (t) => {
  const path = temporaryDirectory();
  const engine = diskEngines[0] ?? 'leveldb';
  let node = await openNode(path, engine);
  const root = await fill(node.ledger);
  await node.close();

  const openedFrom = cpuMs();
  node = await openNode(path, engine);
  const store = node.ledger;
  const image = await asked<LedgerSnapshot | null>((done) => store.loadImage(done));
  const restored = Ledger.restore(image, store);
  const openMs = cpuMs() - openedFrom;
  t.deepEqual(restored.head(), { size: SIZE, root });

  const random = new Random(33);
  const walls: number[] = [];
  const cpus: number[] = [];
  for (let i = 0; i < 200; i++) {
    const index = random.below(SIZE);
    let proof: readonly Uint8Array[] = [];
    const rounds: number[] = [];
    // With no tile in memory, again and again until it is quiet: garbage collection and busy neighbours fall into some of them.
    while (rounds.length < 3 || (rounds.length < 20 && Math.min(...rounds) > PROOF_MS)) {
      // Without a pause, all of them would fall into one busy tenth of a second.
      if (rounds.length >= 3) await sleep(100);
      const cold = Ledger.restore(image, store);
      const [wallFrom, cpuFrom] = [performance.now(), cpuMs()];
      proof = await asked((done) => cold.inclusionProof(index, SIZE, done));
      rounds.push(cpuMs() - cpuFrom);
      walls.push(performance.now() - wallFrom);
    }
    cpus.push(Math.min(...rounds));
    if (!verifyInclusion(index, SIZE, leafHash(leafAt(index)), proof, root)) t.fail(`leaf ${index}`);
    const size = 1 + random.below(SIZE);
    const consistency = await asked<readonly Uint8Array[]>((done) =>
      restored.consistencyProof(size, SIZE, done),
    );
    const head = await asked<{ root: Uint8Array }>((done) => restored.headAt(size, done));
    if (!verifyConsistency(size, SIZE, consistency, head.root, root)) t.fail(`size ${size}`);
  }
  t.log(
    `${engine}: opened in ${openMs.toFixed(0)} ms of CPU time; cold proof, median / p99 / slowest: ${spread(walls)} ms, quietest in CPU time ${spread(cpus)} ms`,
  );
  t.true(openMs <= 2000);
  t.true(Math.max(...cpus) <= PROOF_MS);
  await node.close();
});
