/**
 * Tests moves of a ledger to another storage engine that are killed or meet a full volume. test/medium/node/store/ledger has the other
 * tests of changing the engine.
 */

import { spawn, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { openDataDirectory, recordedEngine, type DataDirectory } from '#node/store/data-directory.js';
import type { DiskEngine } from '#node/store/engines/engine.js';
import { moveLedger } from '#node/store/ledger/move.js';
import {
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
