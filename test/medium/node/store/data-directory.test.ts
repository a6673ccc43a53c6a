/** Tests the checks of a data directory's owner and completeness before it is opened. Every refusal names its cause and what to do. */

import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  promises,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { cp } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import test from 'ava';
import type { LedgerWrites } from '#audit/storage.js';
import { openDataDirectory, openForInspection, recordedEngine } from '#node/store/data-directory.js';
import { openGuard } from '#node/store/raft-log/guard.js';
import { openWitnessFile } from '#node/store/witness-file.js';
import { needs } from '../../../support/needs.js';
import {
  asked,
  diskEngines,
  entries,
  genesis,
  hardState,
  loaded,
  noRocksdb,
  openNode,
  persist,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';

const engine = diskEngines[0] ?? 'leveldb';
const options = { clusterId: 'c1', nodeId: 'n1', engine };

test('a data directory is created only with a genesis, is complete, and only its owner can read it', async (t) => {
  const path = join(temporaryDirectory(), 'new');
  t.is(await recordedEngine(path), null);
  await t.throwsAsync(openDataDirectory({ ...options, path }), { code: 'GENESIS_REQUIRED' });
  t.false(existsSync(path));
  const node = await openNode(path, engine);
  t.deepEqual(readdirSync(path).sort(), [
    'VERSION',
    'genesis',
    'guard',
    'identity',
    'keys',
    'ledger',
    'lock',
    'raft',
    'spool',
    'witness',
  ]);
  for (const name of readdirSync(path)) t.is(statSync(join(path, name)).mode & 0o077, 0, name);
  t.deepEqual(Uint8Array.from(node.genesis), genesis);
  t.is(node.identity.incarnation.length, 16);
  t.false(node.ledgerRebuilt);
  await node.close();
  t.is(await recordedEngine(path), engine);
  const again = await openDataDirectory({ ...options, path });
  t.deepEqual(again.identity, node.identity);
  await again.close();
});

test('keys that an operator put there first are kept, anything unknown is refused', async (t) => {
  const path = temporaryDirectory();
  mkdirSync(join(path, 'keys'));
  writeFileSync(join(path, 'keys', 'tls.pem'), 'key');
  writeFileSync(join(path, 'holiday.jpg'), '');
  await t.throwsAsync(openNode(path, engine), {
    code: 'DIRECTORY_NOT_EMPTY',
    message: /holiday.*move those files away/,
  });
  rmSync(join(path, 'holiday.jpg'));
  await (await openNode(path, engine)).close();
  t.is(readFileSync(join(path, 'keys', 'tls.pem'), 'utf8'), 'key');
});

test('a node starts in a home directory in which other programs have left hidden files', async (t) => {
  const path = temporaryDirectory();
  mkdirSync(join(path, '.cache/taactl'), { recursive: true });
  writeFileSync(join(path, '.bash_history'), 'exit');
  await (await openNode(path, engine)).close();
  t.is(readFileSync(join(path, '.bash_history'), 'utf8'), 'exit');
});

test('an interrupted creation starts again, and a lost VERSION file is not mistaken for one', async (t) => {
  const path = temporaryDirectory();
  await (await openNode(path, engine)).close();
  const incarnation = readFileSync(join(path, 'identity'), 'utf8');
  writeFileSync(join(path, 'VERSION'), 'creating\n');
  rmSync(join(path, 'guard'));
  await t.throwsAsync(openForInspection(path), { code: 'DIRECTORY_NOT_FOUND' });
  await (await openNode(path, engine)).close();
  t.not(readFileSync(join(path, 'identity'), 'utf8'), incarnation, 'another incarnation');
  rmSync(join(path, 'VERSION'));
  await t.throwsAsync(openNode(path, engine), {
    code: 'DIRECTORY_NOT_EMPTY',
    message: /restore its VERSION/,
  });
});

test('two first starts at once: one creates the directory, the others are refused', async (t) => {
  for (let round = 0; round < 5; round++) {
    const path = join(temporaryDirectory(), 'new');
    const starts = await Promise.allSettled([1, 2, 3].map(() => openNode(path, engine)));
    const nodes = starts.flatMap((start) => (start.status === 'fulfilled' ? [start.value] : []));
    const refusals = starts.flatMap((start) =>
      start.status === 'rejected' ? [start.reason as unknown] : [],
    );
    t.true(nodes.length <= 1);
    for (const refusal of refusals) t.like(refusal, { code: 'DIRECTORY_LOCKED' });
    for (const node of nodes) {
      await persist(node.log, { hardState: hardState(1), entries: entries(1, 3) });
      await node.close();
    }
    const again = await openNode(path, engine);
    t.is(Number((await loaded(again.log)).lastIndex), 3 * nodes.length);
    await again.close();
  }
});

test('a directory of another cluster, node, genesis or format, or with missing or damaged files, is refused', async (t) => {
  const path = temporaryDirectory();
  const node = await openNode(path, engine);
  await persist(node.log, { hardState: hardState(1), entries: entries(1, 3) });
  await node.close();
  const refused: readonly [object, string][] = [
    [{ clusterId: 'c2' }, 'DIRECTORY_OF_ANOTHER_CLUSTER'],
    [{ nodeId: 'n2' }, 'DIRECTORY_OF_ANOTHER_NODE'],
    [{ genesisBytes: Uint8Array.of(1) }, 'GENESIS_MISMATCH'],
    [{ path: join(path, 'VERSION') }, 'DIRECTORY_UNUSABLE'],
  ];
  for (const [change, code] of refused) {
    const error = await t.throwsAsync(openDataDirectory({ ...options, path, ...change }), { code });
    t.regex(error.message, new RegExp(`^${code}: .+\\. [A-Z].+`));
  }
  const damaging: readonly [string, string | null, string][] = [
    ['VERSION', '5\n', 'DIRECTORY_NEWER_VERSION'],
    ['VERSION', '2\n', 'DIRECTORY_OLDER_VERSION'],
    ['VERSION', 'one\n', 'DIRECTORY_DAMAGED'],
    ['identity', null, 'DIRECTORY_INCOMPLETE'],
    ['identity', 'cluster c1\n', 'DIRECTORY_DAMAGED'],
    ['genesis', null, 'DIRECTORY_INCOMPLETE'],
    ['genesis', 'another', 'DIRECTORY_DAMAGED'],
    ['guard', null, 'GUARD_DAMAGED'],
    ['guard', '', 'GUARD_DAMAGED'],
    ['witness', null, 'WITNESS_DAMAGED'],
  ];
  for (const [name, content, code] of damaging) {
    const file = join(path, name);
    const before = readFileSync(file);
    if (content === null) rmSync(file);
    else writeFileSync(file, content);
    await t.throwsAsync(openDataDirectory({ ...options, path }), { code }, `${name} ${String(content)}`);
    writeFileSync(file, before);
  }
  await (await openDataDirectory({ ...options, path })).close();
});

const isRoot = process.getuid?.() === 0;
const rootTest = isRoot ? test : needs('the root account', test.skip);

rootTest(
  `the administrator's account does not write into a node's directory${isRoot ? '' : ' (run it as root, who could)'}`,
  async (t) => {
    const path = temporaryDirectory();
    await (await openNode(path, engine)).close();
    chownSync(join(path, 'identity'), 61_234, 61_234);
    const error = await t.throwsAsync(openDataDirectory({ ...options, path }), {
      code: 'DIRECTORY_UNUSABLE',
    });
    t.regex(error.message, /belongs to user 61234, and this is user 0/);
    await (await openForInspection(path)).close();
  },
);

test.serial('a file that another account owns is reported as such, not as damaged', async (t) => {
  const path = temporaryDirectory();
  await (await openNode(path, engine)).close();
  const files = ['guard', 'witness'].map((name) => join(path, name));
  for (const file of [path, ...files]) chmodSync(file, file === path ? 0o755 : 0);
  // Nothing is closed to root.
  if (isRoot) process.seteuid?.(61_234);
  try {
    for (const [i, openFile] of [openGuard, openWitnessFile].entries())
      await t.throwsAsync(openFile(files[i] as string, new Uint8Array(16), { readOnly: false }), {
        code: 'DIRECTORY_UNUSABLE',
        message: /belongs to the user who runs the node/,
      });
  } finally {
    if (isRoot) process.seteuid?.(0);
  }
});

test('a changed identity is noticed even where it still reads well', async (t) => {
  const path = temporaryDirectory();
  await (await openNode(path, engine)).close();
  const file = join(path, 'identity');
  writeFileSync(file, readFileSync(file, 'utf8').replace('node n1', 'node n2'));
  await t.throwsAsync(openDataDirectory({ ...options, path, nodeId: 'n2' }), { code: 'DIRECTORY_DAMAGED' });
});

test("another incarnation's guard, witness or database under this identity is refused", async (t) => {
  const mine = temporaryDirectory();
  const other = temporaryDirectory();
  for (const path of [mine, other]) await (await openNode(path, engine)).close();
  for (const [name, code] of [
    ['guard', 'GUARD_DAMAGED'],
    ['witness', 'WITNESS_DAMAGED'],
    ['raft', 'LOG_TAIL_LOST'],
    ['ledger', 'LEDGER_VALUE_DAMAGED'],
  ] as const) {
    const kept = join(temporaryDirectory(), name);
    await cp(join(mine, name), kept, { recursive: true });
    rmSync(join(mine, name), { recursive: true });
    await cp(join(other, name), join(mine, name), { recursive: true });
    await t.throwsAsync(openNode(mine, engine), { code, message: /another node|incarnation/ });
    rmSync(join(mine, name), { recursive: true });
    await cp(kept, join(mine, name), { recursive: true });
  }
  await (await openNode(mine, engine)).close();
});

for (const kind of diskEngines) {
  test(`${kind}: a second opener is refused while the first one runs, and served after it`, async (t) => {
    const path = temporaryDirectory();
    const first = await openNode(path, kind);
    const error = await t.throwsAsync(openNode(path, kind), { code: 'DIRECTORY_LOCKED' });
    t.regex(error.message, /in use by another process/);
    await persist(first.log, { hardState: hardState(1), entries: entries(1, 2) });
    await first.close();
    await first.close();
    const second = await openNode(path, kind);
    t.is((await loaded(second.log)).lastIndex, 2 as never);
    await second.close();
  });

  test(`${kind}: a ledger that was moved away begins anew; the log, guard and witness stay`, async (t) => {
    const path = temporaryDirectory();
    let node = await openNode(path, kind);
    await persist(node.log, { hardState: hardState(1, 'n1', 3), entries: entries(1, 3) });
    const empty: LedgerWrites = { bundles: [], tiles: [], bodies: [], checkpoints: [] };
    const snapshot = {
      appliedIndex: 3,
      appliedTime: 0n,
      size: 0,
      edge: [],
      tail: [],
      state: new Uint8Array(),
    };
    await asked((done) => node.ledger.write({ ...empty, snapshot }, done));
    await asked((done) => node.ledger.sync(done));
    await node.close();
    rmSync(join(path, 'ledger'), { recursive: true });
    await t.throwsAsync(openForInspection(path), { code: 'LEDGER_VALUE_DAMAGED' });
    node = await openNode(path, kind);
    t.true(node.ledgerRebuilt);
    t.is(await asked<unknown>((done) => node.ledger.loadSnapshot(done)), null);
    t.is((await loaded(node.log)).lastIndex, 3 as never);
    await node.close();
    node = await openNode(path, kind);
    t.false(node.ledgerRebuilt);
    await node.close();
  });

  test(`${kind}: a link to an unmounted volume is not mistaken for a ledger that was moved away`, async (t) => {
    const path = temporaryDirectory();
    const volume = join(temporaryDirectory(), 'ledger');
    await (await openNode(path, kind)).close();
    renameSync(join(path, 'ledger'), volume);
    symlinkSync(volume, join(path, 'ledger'));
    await (await openNode(path, kind)).close();
    renameSync(volume, `${volume}.away`);
    const error = await t.throwsAsync(openNode(path, kind), { code: 'DIRECTORY_UNUSABLE' });
    t.regex(error.message, /ledger cannot be used/);
    renameSync(`${volume}.away`, volume);
    const node = await openNode(path, kind);
    t.false(node.ledgerRebuilt);
    await node.close();
  });

  test(`${kind}: inspection opens beside a copy, refuses writes and changes nothing`, async (t) => {
    const path = temporaryDirectory();
    const node = await openNode(path, kind);
    await persist(node.log, { hardState: hardState(1), entries: entries(1, 30) });
    await node.close();
    chmodSync(join(path, 'guard'), 0o400);
    const seen = await openForInspection(path);
    t.is(seen.identity.nodeId, 'n1');
    t.is((await seen.log.verifyAll()).lastIndex, 30 as never);
    await t.throwsAsync(persist(seen.log, { entries: entries(31, 31) }), { code: 'STORAGE_READ_ONLY' });
    const root = new Uint8Array(32);
    await t.throwsAsync(asked((done) => seen.witness.save({ size: 1, root }, done)));
    await seen.close();
  });
}

const besideNode = engine === 'rocksdb' ? test.serial : test.serial.skip;
// LevelDB lets nobody look beside it.
besideNode(`a node that goes on while its directory is looked at has lost nothing${noRocksdb}`, async (t) => {
  const path = temporaryDirectory();
  const node = await openNode(path, engine);
  await persist(node.log, { hardState: hardState(1, 'n1'), entries: entries(1, 3) });
  const { open } = promises;
  promises.open = async (...given) => {
    if (given[0] === join(path, 'guard')) {
      await persist(node.log, { hardState: hardState(2, 'n2'), entries: entries(4, 6, 2) });
    }
    return open(...given);
  };
  syncBuiltinESMExports();
  try {
    const seen = await openForInspection(path);
    t.is(Number((await loaded(seen.log)).lastIndex), 6);
    await seen.close();
  } finally {
    promises.open = open;
    syncBuiltinESMExports();
    await node.close();
  }
});

test('a lost or damaged lock file does not keep a node from starting', async (t) => {
  const path = temporaryDirectory();
  await (await openNode(path, engine)).close();
  writeFileSync(join(path, 'lock', 'CURRENT'), 'nonsense');
  await t.throwsAsync(openNode(path, engine), {
    code: 'STORAGE_OPEN_FAILED',
    message: /lock holds no data: make sure that no taad runs on this directory, empty it, and start again/,
  });
  for (const name of readdirSync(join(path, 'lock'))) rmSync(join(path, 'lock', name));
  await t.notThrowsAsync(async () => (await openNode(path, engine)).close());
});

test('a path that is no data directory cannot be inspected', async (t) => {
  await t.throwsAsync(openForInspection(temporaryDirectory()), { code: 'DIRECTORY_NOT_FOUND' });
});
