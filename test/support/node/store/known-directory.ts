/**
 * Builds a data directory with known contents, and checks whether the contents are unchanged. The check can also run as a child process,
 * because a storage engine may crash on damaged files.
 */

import { isDeepStrictEqual } from 'node:util';
import type { LedgerSnapshot, WitnessState } from '#audit/storage.js';
import type { DetachedBody } from '#audit/types.js';
import { openForInspection, type DataDirectory } from '#node/store/data-directory.js';
import type { DiskEngine } from '#node/store/engines/engine.js';
import { StoreError } from '#node/store/errors.js';
import { sha256 } from '#base/crypto.js';
import { asked, entry, hardState, loaded, openNode, persist, plain, readEntries, seeded } from './harness.js';

const LOG_ENTRIES = 240;

const random = seeded(20261124);
const noise = (length: number): Uint8Array => Uint8Array.from({ length }, () => random(256));
const hash = (n: number): Uint8Array => sha256(Uint8Array.of(n));

const model = Array.from({ length: LOG_ENTRIES }, (_, i) =>
  entry(i + 1, 1 + Math.floor(i / 100), noise(random(300))),
);
const bundles = [0, 1].map((index) => ({
  index,
  leaves: Array.from({ length: 256 }, () => noise(random(40))),
}));
const tiles = [0, 1].map((index) => ({ level: 0, index, hashes: noise(8192) }));
const snapshot: LedgerSnapshot = {
  appliedIndex: LOG_ENTRIES,
  appliedTime: 5n,
  size: 513,
  edge: [[hash(1)], [hash(2), hash(3)]],
  tail: [noise(30)],
  state: noise(2000),
};
/** As long as an order of an administrator. */
const bodies = [0, 1].map((n) => ({ hash: hash(20 + n), salt: noise(16), bytes: noise(4000) }));
const witness: WitnessState = { size: 513, root: hash(7) };

/** Half of everything is in tables and half in write-ahead files. */
export async function build(path: string, engine: DiskEngine): Promise<void> {
  for (const half of [0, 1]) {
    const node = await openNode(path, engine);
    for (let i = (half * LOG_ENTRIES) / 2; i < ((half + 1) * LOG_ENTRIES) / 2; i += 4) {
      const added = model.slice(i, i + 4);
      await persist(node.log, { hardState: hardState(added[3]?.term ?? 1, 'n1', i), entries: added });
    }
    const writes = { bodies: [], checkpoints: [], bundles: [], tiles: [] };
    await asked((done) => node.ledger.write({ ...writes, bodies: bodies.slice(half, half + 1) }, done));
    const checkpoint = { size: 1 + 512 * half, note: noise(900) };
    await asked((done) => node.ledger.write({ ...writes, checkpoints: [checkpoint] }, done));
    await asked((done) => node.ledger.write({ ...writes, bundles: bundles.slice(half, half + 1) }, done));
    await asked((done) =>
      node.ledger.write(
        {
          ...writes,
          tiles: tiles.slice(half, half + 1),
          snapshot: half === 1 ? snapshot : { ...snapshot, size: 1, appliedIndex: 9 },
        },
        done,
      ),
    );
    await asked((done) => node.ledger.sync(done));
    await asked((done) => node.witness.save(half === 1 ? witness : { size: 9, root: hash(9) }, done));
    await node.close();
  }
}

/** Buffers and Uint8Arrays of the same bytes become equal. */
function bare(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (Array.isArray(value)) return value.map(bare);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, v]) => [key, bare(v)]));
}

/** @throws StoreError when damage is reported; returns what differs otherwise */
async function difference(node: DataDirectory): Promise<string | null> {
  await node.log.verifyAll();
  await node.ledger.verifyAll();
  const { lastIndex, hardState: state } = await loaded(node.log);
  if (lastIndex !== LOG_ENTRIES) return `the log ends at ${lastIndex}`;
  if (state.term !== 3 || state.vote !== 'n1') return 'the hard state differs';
  if (!isDeepStrictEqual(plain(await readEntries(node.log, 1, LOG_ENTRIES)), plain(model))) {
    return 'an entry differs';
  }
  for (const { index, leaves } of bundles) {
    const found = await asked<readonly Uint8Array[] | null>((done) => node.ledger.readBundle(index, done));
    if (!isDeepStrictEqual(bare(found), bare(leaves))) return `bundle ${index} differs`;
  }
  for (const { index, hashes } of tiles) {
    const found = await asked<Uint8Array | null>((done) => node.ledger.readTile(0, index, done));
    if (found === null || !Buffer.from(found).equals(hashes)) return `tile ${index} differs`;
  }
  for (const { hash: of, bytes } of bodies) {
    const body = await asked<DetachedBody | null>((done) => node.ledger.readBody(of, done));
    if (body === null || !isDeepStrictEqual(bare(body.bytes), bare(bytes))) return 'a body differs';
  }
  const found = await asked<LedgerSnapshot | null>((done) => node.ledger.loadSnapshot(done));
  if (!isDeepStrictEqual(bare(found), bare(snapshot))) return 'the image differs';
  const seen = await asked<WitnessState | null>((done) => node.witness.load(done));
  if (seen?.size !== witness.size || !Buffer.from(seen.root).equals(witness.root))
    return 'the witness differs';
  return null;
}

/** 'intact', 'reported', or what is wrong. */
export async function outcome(open: () => Promise<DataDirectory>): Promise<string> {
  let node: DataDirectory | null = null;
  try {
    node = await open();
    return (await difference(node)) ?? 'intact';
  } catch (error) {
    if (error instanceof StoreError && error.remedy !== '') return 'reported';
    return `not a StoreError: ${String(error)}`;
  } finally {
    await node?.close().catch(() => undefined);
  }
}

export interface Question {
  readonly path: string;
  /** Null: opened for inspection. */
  readonly startedWith: DiskEngine | null;
}

if (process.argv[1] === import.meta.filename) {
  process.on('message', ({ path, startedWith }: Question) => {
    const open = (): Promise<DataDirectory> =>
      startedWith === null ? openForInspection(path) : openNode(path, startedWith);
    void outcome(open).then((found) => process.send?.(found));
  });
}
