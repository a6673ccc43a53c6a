/** Helpers that the tests of the node's storage share: temporary directories, the storage engines that load here, promise wrappers, and Raft entries. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Prng } from '#raft/core/prng.js';
import type { LogBatch, StoredLog, RaftLogStore } from '#raft/storage.js';
import { logIndex, term, type Entry, type EntryKind, type HardState } from '#raft/types.js';
import { openDataDirectory, type DataDirectory } from '#node/store/data-directory.js';
import { sha256 } from '#base/crypto.js';
import type { DiskEngine } from '#node/store/engines/engine.js';
import { COMPILED, rocksdbPackage } from './rocksdb-binaries.js';

const made: string[] = [];
process.on('exit', () => {
  for (const path of made) rmSync(path, { recursive: true, force: true });
});

/** Removed when the process exits. */
export function temporaryDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), 'taa-store-'));
  made.push(path);
  return path;
}

/** @returns a function that gives a new copy of the directory, which `build` fills only once */
export function copiesOf(build: (path: string) => Promise<void>): () => Promise<string> {
  const newPath = (): string => join(temporaryDirectory(), 'data');
  let model: Promise<string> | undefined;
  const buildModel = (path: string): Promise<string> => build(path).then(() => path);
  return async () => {
    model ??= buildModel(newPath());
    const copy = newPath();
    cpSync(await model, copy, { recursive: true });
    return copy;
  };
}

/** Asked in a child process, because tests must be declared synchronously and the product's answer is a promise. */
function rocksdbLoads(): boolean {
  const module = new URL('../../../../src/node/store/engines/engine.js', import.meta.url).href;
  const probe = `import('${module}').then(async ({ engineLoads }) => process.exit((await engineLoads('rocksdb')) ? 0 : 1))`;
  return spawnSync(process.execPath, ['-e', probe]).status === 0;
}

/** The engines whose binding loads under this Node; at least LevelDB. */
export const diskEngines: readonly DiskEngine[] = rocksdbLoads() ? ['rocksdb', 'leveldb'] : ['leveldb'];

export const hasRocksdb = diskEngines.includes('rocksdb');
/** For the title of a test that is skipped without it. */
export const noRocksdb = hasRocksdb ? '' : ' (the binary of RocksDB does not load on this machine)';

/** For scripts that pack the node. They spare the compilation, unless this checkout has made it already. */
export const rocksdbPackOptions = existsSync(join(rocksdbPackage, COMPILED)) ? [] : ['--prebuilt-rocksdb'];

export const genesis = new TextEncoder().encode('a genesis that somebody has verified');

interface Given {
  readonly genesisBytes?: Uint8Array | undefined;
}

/** As a process does it: a damaged log is opened too, as a suspect one. */
export const openSuspect = (
  path: string,
  engine: DiskEngine,
  given: Given = { genesisBytes: genesis },
): Promise<DataDirectory> => openDataDirectory({ path, clusterId: 'c1', nodeId: 'n1', engine, ...given });

/** A directory that is expected to be whole. @throws what makes its log suspect */
export async function openNode(path: string, engine: DiskEngine, given?: Given): Promise<DataDirectory> {
  const node = await openSuspect(path, engine, given);
  if (node.suspect === null) return node;
  await node.close();
  throw node.suspect.error;
}

type Door<T> = (done: (error: Error | null, value?: T) => void) => void;

/** A door's callback as a promise; a second call of it fails the test by an uncaught exception. */
export function asked<T>(door: Door<T>): Promise<T> {
  let called = 0;
  return new Promise((resolve, reject) => {
    door((error, value) => {
      if (++called > 1) throw new Error('the callback ran twice');
      if (error === null) resolve(value as T);
      else reject(error);
    });
  });
}

export const persist = (log: RaftLogStore, batch: LogBatch): Promise<unknown> =>
  asked((done) => log.persist(batch, done));
export const loaded = (log: RaftLogStore): Promise<StoredLog> => asked((done) => log.load(done));
export const readEntries = (
  log: RaftLogStore,
  from: number,
  to: number,
  maxBytes = Number.MAX_SAFE_INTEGER,
): Promise<readonly Entry[]> => asked((done) => log.read(logIndex(from), logIndex(to), maxBytes, done));

export function entry(index: number, inTerm = 1, payload: Uint8Array | string = `entry ${index}`): Entry {
  const kinds: readonly EntryKind[] = ['command', 'noop', 'config'];
  return {
    index: logIndex(index),
    term: term(inTerm),
    kind: kinds[index % 3] ?? 'command',
    time: BigInt(index) * 1_000_000_007n,
    payload: typeof payload === 'string' ? new TextEncoder().encode(payload) : payload,
  };
}

export const entries = (from: number, to: number, inTerm = 1): Entry[] =>
  Array.from({ length: to - from + 1 }, (_, i) => entry(from + i, inTerm));

export const hardState = (inTerm: number, vote: string | null = null, commit = 0): HardState => ({
  term: term(inTerm),
  vote: vote as HardState['vote'],
  commit: logIndex(commit),
});

/** Buffers and plain arrays of the same bytes compare equal; long payloads are named by their hash. */
export const plain = (list: readonly Entry[]): unknown =>
  list.map((e) => ({
    ...e,
    payload: Buffer.from(e.payload.length > 64 ? sha256(e.payload) : e.payload).toString('hex'),
  }));

/** Whole numbers below a limit: the same seed gives the same story. */
export function seeded(seed: number): (below: number) => number {
  const prng = new Prng(seed);
  return (below) => prng.nextUint32() % below;
}
