/** Tests that a node refuses data directories that must not be used as they are, and volumes that cannot take a write. */

import fs, {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import {
  createRestored,
  DocumentFiles,
  inspectDirectory,
  promisifyCall,
  RunningNode,
  type DataDirectory,
} from '#node/store/index.js';
import { requireSpaceForMove } from '#node/store/ledger/directory.js';
import { putSealed, SNAPSHOT_KEY } from '#node/store/ledger/values.js';
import { createSlotFile, openSlotFile } from '#node/store/slot-file.js';
import { logIndex } from '#raft/types.js';
import { giveToAnotherUser } from '../../../support/another-owner.js';
import { directoryFor } from '../../../support/directory-for.js';
import { documentOf } from '../../../support/node/core/memory-documents.js';
import { entries, genesis, hardState, openNode, persist } from '../../../support/node/store/harness.js';
import { replaceFs, systemError } from '../../../support/replaced-fs.js';
import { requestRebuild } from '#node/store/damage/rebuild.js';

type Stopped = Pick<DataDirectory, 'directory' | 'identity'>;

const open = (path: string): Promise<DataDirectory> => openNode(path, 'leveldb');

async function stoppedNode(
  t: ExecutionContext,
  work?: (node: DataDirectory) => Promise<unknown>,
): Promise<Stopped> {
  const node = await open(directoryFor(t));
  await work?.(node);
  await node.close();
  return node;
}

function rewriteIdentity({ directory }: Stopped): void {
  const lines = 'cluster c1\nnode n1\n';
  writeFileSync(directory.identity, `${lines}check ${hexOf(sha256(Buffer.from(lines)))}\n`);
}

/** A sound file with a record of another length. */
const rewriteSlotFile =
  (kind: 'guard' | 'witness', length: number) =>
  ({ directory, identity }: Stopped): Promise<void> => {
    rmSync(directory[kind]);
    return createSlotFile(directory[kind], kind, identity.incarnation, new Uint8Array(length));
  };

/** As when a copy of the file is put back in part. */
async function mixGenerations({ directory, identity }: Stopped): Promise<void> {
  const old = readFileSync(directory.guard);
  const file = await openSlotFile(directory.guard, 'guard', identity.incarnation, { readOnly: false });
  for (let write = 0; write < 4; write++) await file.write(file.payload);
  await file.close();
  const half = old.length / 2;
  writeFileSync(
    directory.guard,
    Buffer.concat([old.subarray(0, half), readFileSync(directory.guard).subarray(half)]),
  );
}

const replaceLedger =
  (create: (path: string) => void) =>
  ({ directory }: Stopped): void => {
    rmSync(directory.ledger, { recursive: true });
    create(directory.ledger);
  };

test('a node does not start on files that have sound checksums, but are not its own', async (t) => {
  const changes: readonly (readonly [string, (node: Stopped) => unknown, string])[] = [
    ['an identity without an incarnation', rewriteIdentity, 'DIRECTORY_DAMAGED'],
    ['a guard of another shape', rewriteSlotFile('guard', 27), 'GUARD_DAMAGED'],
    ['a witness of another shape', rewriteSlotFile('witness', 39), 'WITNESS_DAMAGED'],
    [
      'the guard as witness',
      ({ directory }) => copyFileSync(directory.guard, directory.witness),
      'WITNESS_DAMAGED',
    ],
    ['halves of two guards', mixGenerations, 'GUARD_DAMAGED'],
    ['a file as ledger', replaceLedger((path) => writeFileSync(path, '')), 'DIRECTORY_UNUSABLE'],
    [
      'a ledger on a volume that is not mounted',
      replaceLedger((path) => symlinkSync('volume/ledger', path)),
      'DIRECTORY_UNUSABLE',
    ],
  ];
  for (const [what, change, code] of changes) {
    const node = await stoppedNode(t);
    await change(node);
    await t.throwsAsync(open(node.directory.path), { code }, what);
  }
});

test('a snapshot of another version or shape is damage of the ledger', async (t) => {
  const sound = {
    v: 1,
    appliedIndex: 1,
    appliedTime: 1,
    size: 0,
    edge: [],
    tail: [],
    state: new Uint8Array(0),
  };
  const load = async (change: object): Promise<unknown> => {
    const value = putSealed(SNAPSHOT_KEY, encode({ ...sound, ...change }));
    const { directory } = await stoppedNode(t, ({ ledger }) => ledger.databases.index.batch([value], true));
    return (await open(directory.path)).close();
  };
  await t.notThrowsAsync(load({}));
  for (const change of [{ v: 2 }, { edge: [1] }, { state: 'text' }])
    await t.throwsAsync(load(change), { code: 'LEDGER_VALUE_DAMAGED' }, JSON.stringify(change));
});

test('a directory without a node is not inspected', async (t) => {
  await t.throwsAsync(inspectDirectory(directoryFor(t), null), { code: 'DIRECTORY_NOT_FOUND' });
});

test('a reader of a running node gets no entries with a gap where the log was trimmed', async (t) => {
  const node = await open(directoryFor(t));
  t.teardown(() => node.close());
  await persist(node.log, { hardState: hardState(1, null, 3), entries: entries(1, 3) });
  await persist(node.log, { entries: entries(4, 6) });
  await promisifyCall((done) => node.log.compact(logIndex(3), done));
  await RunningNode.withReader(node.directory.path, async (reader) => {
    t.like(await reader.entriesAfter(3), [{ index: 4 }, { index: 5 }, { index: 6 }]);
    await t.throwsAsync(reader.entriesAfter(2), { code: 'STORAGE_MOVED_ON' });
  });
});

test.serial('a directory that cannot be created names the volume or the rights as the cause', async (t) => {
  for (const [cause, code] of [
    ['ENOSPC', 'STORAGE_FAILED'],
    ['EACCES', 'DIRECTORY_UNUSABLE'],
  ] as const) {
    const path = directoryFor(t);
    const mend = replaceFs(t, fs.promises, 'rename', () => Promise.reject(systemError(cause)));
    await t.throwsAsync(open(path), { code });
    mend();
    await (await open(path)).close();
  }
});

test.serial('the last space of a volume is kept for the log', async (t) => {
  const documents = await DocumentFiles.open(directoryFor(t));
  const { hash, salt, bytes } = documentOf('plan', 1_000);
  const { directory } = await stoppedNode(t);
  replaceFs(t, fs.promises, 'statfs', () => Promise.resolve({ bavail: 1_000, bsize: 4_096 }));
  const piece = { salt, size: bytes.length, at: 0, bytes };
  await t.throwsAsync(
    promisifyCall((done) => documents.add(hash, piece, done)),
    { code: 'DOCUMENTS_NO_ROOM' },
  );
  await t.throwsAsync(requireSpaceForMove(directory), { code: 'STORAGE_FAILED' });
});

test.serial(
  'nothing is restored into a directory of another user, where the node could not read it',
  async (t) => {
    const path = directoryFor(t);
    giveToAnotherUser(t, path);
    const place = {
      path,
      clusterId: 'c1',
      nodeId: 'n1',
      engine: 'leveldb',
      genesisBytes: genesis,
      awaitsRecovery: false,
    } as const;
    await t.throwsAsync(
      createRestored(place, () => Promise.resolve()),
      { code: 'DIRECTORY_UNUSABLE' },
    );
    t.deepEqual(readdirSync(path), []);
  },
);

test.serial(
  'nothing is backed up from a ledger under repair, or by another account than that of the node',
  async (t) => {
    const changes: readonly (readonly [(node: Stopped) => void, string])[] = [
      [({ directory }) => requestRebuild(directory), 'LEDGER_VALUE_DAMAGED'],
      [({ directory }) => mkdirSync(`${directory.ledger}.damaged`), 'LEDGER_VALUE_DAMAGED'],
      [({ directory }) => giveToAnotherUser(t, directory.identity), 'DIRECTORY_UNUSABLE'],
    ];
    for (const [change, code] of changes) {
      const node = await stoppedNode(t);
      change(node);
      await t.throwsAsync(
        RunningNode.withReader(node.directory.path, () => Promise.resolve()),
        { code },
      );
    }
  },
);

test('a lock that a full disk or a copy has left incomplete stops no backup', async (t) => {
  const { directory } = await stoppedNode(t);
  mkdirSync(`${directory.path}/backup/lock`, { recursive: true });
  writeFileSync(`${directory.path}/backup/lock/CURRENT`, 'MANIFEST-000002\n');
  await t.notThrowsAsync(RunningNode.withReader(directory.path, () => Promise.resolve()));
});
