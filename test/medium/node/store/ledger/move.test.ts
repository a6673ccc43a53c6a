/** Tests when the move of a ledger to another storage engine is refused. ./engine-change.test.ts has the moves that succeed. */

import fs, { cpSync, existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NO_WRITES } from '#audit/storage.js';
import {
  moveLedger,
  promisifyCall,
  recordedEngine,
  type DataDirectory,
  type DiskEngine,
} from '#node/store/index.js';
import { INCARNATION_KEY } from '#node/store/raft-log/outline.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { needs } from '../../../../support/needs.js';
import { hasRocksdb, openNode } from '../../../../support/node/store/harness.js';
import { build, outcome } from '../../../../support/node/store/known-directory.js';
import { replaceFs, systemError } from '../../../../support/replaced-fs.js';
import { giveToAnotherUser } from '../../../../support/another-owner.js';

const withRocksdb = hasRocksdb ? test.serial : needs('RocksDB', test.serial.skip);

async function stoppedNode(
  t: ExecutionContext,
  engine: DiskEngine,
  work?: (node: DataDirectory) => Promise<unknown>,
): Promise<string> {
  const node = await openNode(directoryFor(t), engine);
  await work?.(node);
  await node.close();
  return node.directory.path;
}

async function requireRefused(t: ExecutionContext, path: string, code: string): Promise<void> {
  await t.throwsAsync(
    moveLedger(path, 'rocksdb', () => undefined),
    { code },
  );
  t.is(await recordedEngine(path), 'leveldb');
}

withRocksdb('a ledger that does not name its node is not moved', async (t) => {
  const path = await stoppedNode(t, 'leveldb', ({ ledger }) =>
    ledger.databases.tree.batch([{ type: 'del', key: INCARNATION_KEY }], true),
  );
  await requireRefused(t, path, 'LEDGER_VALUE_DAMAGED');
});

withRocksdb('a move that fills the volume says so', async (t) => {
  const path = await stoppedNode(t, 'leveldb');
  replaceFs(t, fs.promises, 'rename', () => Promise.reject(systemError('ENOSPC')));
  await requireRefused(t, path, 'STORAGE_FAILED');
});

withRocksdb('a copy that the disk has not kept does not replace the ledger', async (t) => {
  const path = directoryFor(t);
  await build(path, 'rocksdb');
  for (const database of ['tree', 'index']) {
    const copy = join(path, 'ledger.new', database);
    const loseWrites = (): void => {
      for (const name of readdirSync(copy)) if (name.endsWith('.log')) rmSync(join(copy, name));
    };
    await t.throwsAsync(moveLedger(path, 'leveldb', loseWrites), {
      code: 'LEDGER_VALUE_DAMAGED',
      message: new RegExp(`${database} differs from it`),
    });
    t.false(existsSync(copy));
  }
  t.is(await outcome(() => openNode(path, 'rocksdb')), 'intact');
});

withRocksdb('of two ledgers that both lack records, neither replaces the other', async (t) => {
  const next = { kind: 'bundle', index: 0 } as const;
  const origin = { appliedIndex: 1, appliedTerm: 1, time: 1n, size: 300, present: 0, next };
  const beginFetching = ({ ledger }: DataDirectory) =>
    promisifyCall((done) => ledger.write({ ...NO_WRITES, origin }, done));
  const path = await stoppedNode(t, 'leveldb', beginFetching);
  const former = await stoppedNode(t, 'rocksdb', beginFetching);
  cpSync(join(former, 'ledger'), join(path, 'ledger.rocksdb'), { recursive: true });
  await requireRefused(t, path, 'ENGINE_MISMATCH');
});

test.serial('the ledger of another account, of a running node or of no node is not moved', async (t) => {
  const move = (path: string) => moveLedger(path, 'leveldb', () => undefined);
  await t.throwsAsync(move(directoryFor(t)), { code: 'DIRECTORY_NOT_FOUND' });
  const node = await openNode(directoryFor(t), 'leveldb');
  const { path, identity } = node.directory;
  await t.throwsAsync(move(path), { code: 'DIRECTORY_LOCKED' });
  await node.close();
  t.deepEqual(await move(path), { how: 'not' });
  giveToAnotherUser(t, identity);
  await t.throwsAsync(move(path), { code: 'DIRECTORY_UNUSABLE', message: /sudo -u/ });
});
