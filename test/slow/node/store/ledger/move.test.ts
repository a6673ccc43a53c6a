/** A ledger changes its engine: by the command, and by being built anew where the old one cannot be read. */

import { spawn, spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import type { LedgerSnapshot } from '#audit/storage.js';
import { logIndex } from '#raft/types.js';
import { openDataDirectory, recordedEngine, type DataDirectory } from '#node/store/data-directory.js';
import { encodeIdentity, layoutOf, readIdentity } from '#node/store/directory-files.js';
import type { DiskEngine } from '#node/store/engines/engine.js';
import { moveLedger } from '#node/store/ledger/move.js';
import {
  asked,
  hasRocksdb,
  noRocksdb,
  openNode,
  temporaryDirectory,
} from '../../../../support/node/store/harness.js';
import { build, outcome } from '../../../../support/node/store/known-directory.js';

const withBoth = hasRocksdb ? test : test.skip;
const mover = fileURLToPath(new URL('../../../../support/node/store/mover.js', import.meta.url));
const ledgers = (path: string): string[] =>
  readdirSync(path)
    .filter((name) => name.startsWith('ledger'))
    .sort();

async function known(engine: DiskEngine): Promise<string> {
  const path = join(temporaryDirectory(), 'data');
  await build(path, engine);
  return path;
}

for (const [from, to] of [
  ['rocksdb', 'leveldb'],
  ['leveldb', 'rocksdb'],
] as const) {
  withBoth(`a ledger moves from ${from} to ${to} with every value${noRocksdb}`, async (t) => {
    const path = await known(from);
    const seen: number[] = [];
    const moved = await moveLedger(path, to, ({ done }) => seen.push(done));
    if (moved.how !== 'copied') return t.fail(moved.how);
    t.is(moved.from, from);
    t.true(moved.values > 10 && moved.bytes > 20_000);
    t.true((seen.at(-1) ?? 0) >= 2 * moved.bytes, 'all of it was read back');
    t.deepEqual(ledgers(path), ['ledger']);
    t.is(await recordedEngine(path), to);
    t.is(await outcome(() => openNode(path, to)), 'intact');
    t.deepEqual(await moveLedger(path, to, () => undefined), { how: 'not' });
  });

  withBoth(
    `a move from ${from} to ${to} that is killed leaves one ledger or the other${noRocksdb}`,
    async (t) => {
      const path = await known(from);
      const began = performance.now();
      const once = `${path}.once`;
      cpSync(path, once, { recursive: true });
      t.is(spawnSync(process.execPath, [mover, once, to]).status, 0);
      const whole = performance.now() - began;
      const ended = new Set<DiskEngine | null>();
      for (let part = 1; part <= 8; part++) {
        const copy = `${path}.${part}`;
        cpSync(path, copy, { recursive: true });
        const child = spawn(process.execPath, [mover, copy, to], { stdio: 'ignore' });
        const exited = new Promise((resolve) => child.once('exit', resolve));
        // The process itself takes half of the time to start.
        setTimeout(() => child.kill('SIGKILL'), (whole * (4 + part)) / 12);
        await exited;
        const engine = await recordedEngine(copy);
        ended.add(engine);
        t.is(await outcome(() => openNode(copy, engine ?? from)), 'intact', `after ${part} of 8`);
        await moveLedger(copy, to, () => undefined);
        // What a kill left of the old one goes when the node runs.
        t.deepEqual(
          ledgers(copy).filter((name) => engine === from || name !== `ledger.${from}`),
          ['ledger'],
        );
        t.is(await outcome(() => openNode(copy, to)), 'intact');
        rmSync(copy, { recursive: true });
      }
      t.log([...ended].join(', '));
    },
  );
}

withBoth(`a crash between any two steps of a move is settled by the next start${noRocksdb}`, async (t) => {
  const path = await known('rocksdb');
  const moved = `${path}.moved`;
  cpSync(path, moved, { recursive: true });
  await moveLedger(moved, 'leveldb', () => undefined);
  const layout = layoutOf(path);
  cpSync(join(moved, 'ledger'), join(path, 'ledger.leveldb'), { recursive: true });
  renameSync(layout.ledger, join(path, 'ledger.rocksdb'));
  const half = `${path}.half`;
  cpSync(path, half, { recursive: true });
  t.is(await outcome(() => openNode(half, 'rocksdb')), 'intact', 'the identity still names the old one');
  writeFileSync(layout.identity, encodeIdentity({ ...(await readIdentity(layout)), engine: 'leveldb' }));
  t.is(await outcome(() => openNode(path, 'leveldb')), 'intact', 'the identity names the new one');
  t.deepEqual(ledgers(path), ['ledger', 'ledger.rocksdb']);
});

withBoth(`a ledger that is in use or damaged does not move${noRocksdb}`, async (t) => {
  const path = await known('rocksdb');
  const node = await openNode(path, 'rocksdb');
  const child = spawnSync(process.execPath, [mover, path, 'leveldb'], { encoding: 'utf8' });
  t.regex(child.stderr, /DIRECTORY_LOCKED: .*Stop the other node process first/);
  await node.close();

  const damaged = `${path}.damaged`;
  cpSync(path, damaged, { recursive: true });
  const tree = join(damaged, 'ledger', 'tree');
  for (const table of readdirSync(tree).filter((name) => name.endsWith('.sst'))) {
    const bytes = readFileSync(join(tree, table));
    bytes.fill(0x55, 20, bytes.length >> 1);
    writeFileSync(join(tree, table), bytes);
  }
  await t.throwsAsync(
    moveLedger(damaged, 'leveldb', () => undefined),
    { code: 'LEDGER_VALUE_DAMAGED' },
  );
  t.deepEqual(ledgers(damaged), ['ledger']);
  t.is(await recordedEngine(damaged), 'rocksdb');

  await t.throwsAsync(
    moveLedger(temporaryDirectory(), 'leveldb', () => undefined),
    {
      code: 'DIRECTORY_NOT_FOUND',
    },
  );
});

const volume = join(temporaryDirectory(), 'small');
mkdirSync(volume);
// Without RocksDB every test here is skipped, and then nothing would unmount it.
const mounted = spawnSync(hasRocksdb ? 'mount' : 'true', ['-t', 'tmpfs', '-o', 'size=40m', 'tmpfs', volume], {
  encoding: 'utf8',
});
const noMount =
  mounted.status === 0 ? '' : ` (no small volume: ${mounted.stderr.trim() || 'no mount command'})`;
const onVolume = hasRocksdb && noMount === '' ? test.serial : test.serial.skip;
test.after.always(() => void spawnSync('umount', ['-l', volume]));

onVolume(
  `a ledger does not move where there is no room, and a disk that fills up meanwhile costs nothing${noRocksdb || noMount}`,
  async (t) => {
    const path = join(volume, 'data');
    await build(path, 'rocksdb');
    await t.throwsAsync(
      moveLedger(path, 'leveldb', () => undefined),
      {
        code: 'STORAGE_FAILED',
        message: /needs \d+ MiB beside the old one, and \d+ MiB are free .*nothing has changed/,
      },
    );
    await t.throwsAsync(openWithLevel(path), { message: /the ledger moves .* nothing has changed/ });
    t.is(spawnSync('mount', ['-o', 'remount,size=160m', volume]).status, 0);
    const filler = join(volume, 'filler');
    const fill = (): void => {
      const { bavail, bsize } = statfsSync(volume);
      writeFileSync(filler, Buffer.alloc(bavail * bsize));
    };
    let isFull = false;
    const full = moveLedger(path, 'leveldb', () => {
      if (!isFull) fill();
      isFull = true;
    });
    await t.throwsAsync(full, { code: 'STORAGE_FAILED', message: /disk is full/ });
    rmSync(filler);
    t.deepEqual(ledgers(path), ['ledger']);
    t.is(await outcome(() => openNode(path, 'rocksdb')), 'intact');
    await moveLedger(path, 'leveldb', () => undefined);
    t.is(await outcome(() => openNode(path, 'leveldb')), 'intact');
  },
);

/** As a program does that cannot read RocksDB. */
const openWithLevel = (path: string): Promise<DataDirectory> =>
  openDataDirectory({ path, clusterId: 'c1', nodeId: 'n1', engine: 'leveldb' });
const snapshotOf = ({ ledger }: DataDirectory): Promise<LedgerSnapshot | null> =>
  asked((done) => ledger.loadSnapshot(done));

withBoth(
  `a log that was never trimmed makes an unreadable ledger again; the old one stays until it is removed${noRocksdb}`,
  async (t) => {
    const path = await known('rocksdb');
    const node = await openWithLevel(path);
    t.true(node.ledgerRebuilt);
    t.is(await snapshotOf(node), null);
    t.deepEqual(ledgers(path), ['ledger', 'ledger.rocksdb']);
    t.is(await recordedEngine(path), 'leveldb');
    await node.close();
    const again = await openWithLevel(path);
    t.false(again.ledgerRebuilt);
    const { former } = again.ledger;
    t.is(former?.size, 513, 'what it has cosigned');
    t.is(former?.leave, null);
    await asked((done) => former?.remove(done));
    t.deepEqual(ledgers(path), ['ledger']);
    await again.close();
  },
);

withBoth(`behind a trimmed log nothing changes before somebody has the records${noRocksdb}`, async (t) => {
  const path = await known('rocksdb');
  const before = await openNode(path, 'rocksdb');
  await asked((done) => before.log.compact(logIndex(100), done));
  const snapshot = await snapshotOf(before);
  await before.close();
  const waiting = await openWithLevel(path);
  t.is(await snapshotOf(waiting), null);
  t.not(waiting.ledger.former?.leave, null);
  t.deepEqual(ledgers(path), ['ledger']);
  await waiting.close();
  const back = await openNode(path, 'rocksdb');
  t.deepEqual(await snapshotOf(back), snapshot, 'the way back is open');
  await back.close();

  const leaving = await openWithLevel(path);
  await asked((done) => leaving.ledger.former?.leave?.(done));
  t.is(leaving.ledger.former?.leave, null);
  t.deepEqual(ledgers(path), ['ledger', 'ledger.rocksdb']);
  const kept = Uint8Array.of(1, 2, 3);
  await asked((done) => leaving.ledger.write({ ...nothing, kept }, done));
  await leaving.close();
  const left = await openWithLevel(path);
  t.deepEqual(
    Uint8Array.from((await asked<Uint8Array | null>((done) => left.ledger.loadKept(done))) ?? []),
    kept,
  );
  await left.close();
});

const nothing = { bundles: [], tiles: [], bodies: [], checkpoints: [] };

/** A snapshot has come, and older records are still fetched. */
async function beginFetching({ ledger }: DataDirectory): Promise<void> {
  const snapshot: LedgerSnapshot = {
    appliedIndex: 300,
    appliedTime: 9n,
    size: 600,
    edge: [],
    tail: [],
    state: Uint8Array.of(1),
  };
  const next = { kind: 'bundle', index: 0 } as const;
  const origin = { appliedIndex: 300, appliedTerm: 3, time: 9n, size: 600, present: 0, next };
  await asked((done) => ledger.write({ ...nothing, snapshot, origin }, done));
  await asked((done) => ledger.sync(done));
}

withBoth(
  `a ledger that was left is put in force again while the new one lacks records${noRocksdb}`,
  async (t) => {
    const path = await known('rocksdb');
    const move = (to: DiskEngine) => moveLedger(path, to, () => undefined);
    const before = await openNode(path, 'rocksdb');
    await asked((done) => before.log.compact(logIndex(100), done));
    const snapshot = await snapshotOf(before);
    await before.close();
    const leaving = await openWithLevel(path);
    await asked((done) => leaving.ledger.former?.leave?.(done));
    await beginFetching(leaving);
    await leaving.close();
    const withoutNew = `${path}.without-new`;
    cpSync(path, withoutNew, { recursive: true });
    rmSync(join(withoutNew, 'ledger'), { recursive: true });
    t.is((await moveLedger(withoutNew, 'rocksdb', () => undefined)).how, 'returned');
    t.deepEqual(ledgers(withoutNew), ['ledger']);

    t.deepEqual(await move('rocksdb'), { how: 'returned', from: 'leveldb' });
    t.deepEqual(ledgers(path), ['ledger', 'ledger.leveldb']);
    const back = await openNode(path, 'rocksdb');
    t.deepEqual(await snapshotOf(back), snapshot);
    t.is((await back.ledger.verifyAll()).values > 10, true);
    t.is(back.ledger.former?.leave, null, 'the node removes the other one when nothing is missing');
    await back.close();

    const again = `${path}.again`;
    cpSync(path, again, { recursive: true });
    const trying = await openWithLevel(again);
    await asked((done) => trying.ledger.former?.leave?.(done));
    t.is(await snapshotOf(trying), null, 'it begins anew');
    t.deepEqual(ledgers(again), ['ledger', 'ledger.rocksdb']);
    await trying.close();

    const fetching = await openNode(path, 'rocksdb');
    await beginFetching(fetching);
    await fetching.close();
    await t.throwsAsync(move('leveldb'), {
      code: 'ENGINE_MISMATCH',
      message: /neither .* nothing has changed/,
    });
    t.deepEqual(ledgers(path), ['ledger', 'ledger.leveldb']);
  },
);

withBoth(`a complete ledger moves, and superseded ledgers are removed${noRocksdb}`, async (t) => {
  const path = await known('rocksdb');
  const copy = `${path}.copy`;
  cpSync(path, copy, { recursive: true });
  await moveLedger(copy, 'leveldb', () => undefined);
  // As a move leaves it that is killed right before it counts.
  cpSync(join(copy, 'ledger'), join(path, 'ledger.leveldb'), { recursive: true });
  t.is((await moveLedger(path, 'leveldb', () => undefined)).how, 'copied');
  t.deepEqual(ledgers(path), ['ledger']);
  t.is(await outcome(() => openNode(path, 'leveldb')), 'intact');
  // Half of one that was being removed.
  cpSync(join(path, 'ledger', 'tree'), join(path, 'ledger.gone', 'tree'), { recursive: true });
  t.is(await outcome(() => openNode(path, 'leveldb')), 'intact');
  t.deepEqual(ledgers(path), ['ledger']);
});
