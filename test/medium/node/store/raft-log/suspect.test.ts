/**
 * Tests that a node may repair its damaged Raft log in place if, and only if, the damage cannot have made the node forget its vote or how
 * far its acknowledged entries reach.
 */

import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LogRepair } from '#node/core/catch-up/log-repair.js';
import { decodeSnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import type { LogBatch } from '#raft/storage.js';
import { logIndex, type Entry } from '#raft/types.js';
import type { DataDirectory } from '#node/store/data-directory.js';
import { journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { HARD_STATE_KEY, WALKED_BYTES, blockKey } from '#node/store/raft-log/outline.js';
import { monoNs } from '#base/time/types.js';
import {
  entries,
  entry,
  hardState,
  loaded,
  openNode,
  openSuspect,
  persist,
  plain,
  readEntries,
  temporaryDirectory,
  copiesOf,
} from '../../../../support/node/store/harness.js';

/** Only the ledger uses it, so the one that opens faster will do. */
const engine = 'leveldb';

/** 90 entries, three a block, of term 2, voted for n2. */
const build = copiesOf(async (path) => {
  const node = await openNode(path, engine);
  for (let i = 1; i <= 90; i += 3) {
    await persist(node.log, { hardState: hardState(2, 'n2', i - 1), entries: entries(i, i + 2, 2) });
  }
  await node.close();
});

/** Changes one value of the log's database, as a disk or a database would: without a word. */
async function alter(
  path: string,
  key: Uint8Array,
  change: (value: Uint8Array) => Uint8Array | null,
): Promise<void> {
  const store = await openKeyValueStore(journalEngine(join(path, 'raft')));
  const value = (await store.get(key))?.slice() ?? new Uint8Array();
  const next = change(value);
  await store.batch([next === null ? { type: 'del', key } : { type: 'put', key, value: next }], true);
  await store.close();
}

const flip = (value: Uint8Array): Uint8Array => {
  value[60] = (value[60] ?? 0) ^ 1;
  return value;
};

/** One bit on disk, in the newest file where `find` finds something. */
function flipOnDisk(path: string, find: (bytes: Buffer) => number): void {
  for (const name of readdirSync(join(path, 'raft')).sort().reverse()) {
    const file = join(path, 'raft', name);
    const bytes = readFileSync(file);
    const at = find(bytes);
    if (at < 0) continue;
    bytes[at] = (bytes[at] ?? 0) ^ 1;
    writeFileSync(file, bytes);
    return;
  }
}

/** In the head of the batch that wrote this block last: the journal does not find the batch any more. */
const loseBatch = (path: string, index: number): void =>
  flipOnDisk(path, (bytes) => bytes.lastIndexOf(blockKey(index)));

test('a damaged or missing block in the middle is repaired in place, over any number of restarts', async (t) => {
  for (const change of [flip, () => null]) {
    const path = await build();
    await alter(path, blockKey(40), change);
    let node = await openSuspect(path, engine, {});
    t.regex(node.suspect?.error.code ?? '', /^LOG_(RECORD_DAMAGED|HOLE)$/);
    t.is(node.suspect?.repair?.until, 90 as never);
    const storedLog = await loaded(node.log);
    t.is(Number(storedLog.lastIndex), 39, 'what is left is right');
    t.deepEqual([storedLog.hardState.term, storedLog.hardState.vote], [2 as never, 'n2' as never]);
    await persist(node.log, { entries: entries(40, 60, 2) });
    await node.close();
    node = await openSuspect(path, engine, {});
    t.is(node.suspect?.repair?.until, 90 as never, 'a restart goes on with the repair');
    t.is(Number((await loaded(node.log)).lastIndex), 60);
    await persist(node.log, { entries: entries(61, 90, 2) });
    await node.suspect?.repair?.finish();
    await node.close();
    node = await openSuspect(path, engine, {});
    t.is(node.suspect, null);
    t.deepEqual(plain(await readEntries(node.log, 1, 90)), plain(entries(1, 90, 2)));
    await node.log.verifyAll();
    await node.close();
  }
});

test('a damaged hard state is restored from the guard, which had the vote before anybody was told', async (t) => {
  const path = await build();
  await alter(path, HARD_STATE_KEY, (value) => {
    value[5] = (value[5] ?? 0) ^ 1;
    return value;
  });
  const node = await openSuspect(path, engine, {});
  t.is(node.suspect?.error.code, 'LOG_RECORD_DAMAGED');
  t.is(node.suspect?.repair?.until, 90 as never);
  const storedLog = await loaded(node.log);
  t.deepEqual(storedLog.hardState, hardState(2, 'n2', 0));
  t.is(Number(storedLog.lastIndex), 90);
  await node.close();
});

test('a lost end, a forgotten vote and an emptied database are never repaired in place', async (t) => {
  const damages: readonly ((path: string) => Promise<void> | void)[] = [
    (path) => alter(path, blockKey(88), () => null),
    (path) => alter(path, blockKey(88), flip),
    (path) => alter(path, HARD_STATE_KEY, () => null),
    (path) => {
      for (const name of readdirSync(join(path, 'raft'))) {
        if (name.endsWith('.log')) rmSync(join(path, 'raft', name));
      }
    },
  ];
  for (const [at, damage] of damages.entries()) {
    const path = await build();
    await damage(path);
    const node = await openSuspect(path, engine, {});
    t.truthy(node.suspect, `damage ${at}`);
    t.is(node.suspect?.repair, null, `damage ${at}`);
    t.regex(node.suspect?.error.message ?? '', /taactl node replace/);
    await t.throwsAsync(persist(node.log, { entries: [entry(91, 2)] }), {
      code: node.suspect?.error.code ?? '',
    });
    await t.throwsAsync(loaded(node.log));
    await node.close();
  }
});

for (const [met, meet] of [
  ['when it is read', (node) => readEntries(node.log, 11, 12)],
  ['when entries behind it go', (node) => persist(node.log, { truncateFrom: logIndex(12), entries: [] })],
] satisfies [string, (node: DataDirectory) => Promise<unknown>][]) {
  test(`an old block that turns out damaged ${met} is noted, and the next start repairs it`, async (t) => {
    const path = temporaryDirectory();
    let node = await openNode(path, engine);
    // Entry 11 lies before the part that a start walks through.
    const payload = new Uint8Array(Math.ceil(WALKED_BYTES / 130));
    for (let i = 1; i <= 150; i += 2) {
      await persist(node.log, {
        hardState: hardState(1),
        entries: [entry(i, 1, payload), entry(i + 1, 1, payload)],
      });
    }
    await node.close();
    await alter(path, blockKey(11), flip);
    node = await openSuspect(path, engine, {});
    t.is(node.suspect, null, 'a start looks at the young end only');
    await t.throwsAsync(meet(node), { code: 'LOG_RECORD_DAMAGED', message: /Start the node/ });
    await node.close();
    node = await openSuspect(path, engine, {});
    t.is(node.suspect?.repair?.until, 150 as never);
    t.is(Number((await loaded(node.log)).lastIndex), 10);
    await node.close();
  });
}

test('a batch that the journal has lost is fetched again, whatever it contained', async (t) => {
  const path = await build();
  loseBatch(path, 40);
  let node = await openSuspect(path, engine, {});
  t.regex(node.suspect?.error.message ?? '', /^LOG_HOLE: batches \d+ to \d+ are missing or damaged/);
  t.is(node.suspect?.repair?.until, 90 as never);
  t.is(Number((await loaded(node.log)).lastIndex), 39);
  await persist(node.log, { entries: entries(40, 90, 2) });
  await node.suspect?.repair?.finish();
  await node.close();
  node = await openSuspect(path, engine, {});
  t.is(node.suspect, null);
  await node.log.verifyAll();
  await node.close();
});

/** What the cluster has committed: entries 1 to 7 in term 1, 8 to 10 in term 2, and 11 to 14 in term 3. */
const committed = [...entries(1, 7, 1), ...entries(8, 10, 2), ...entries(11, 14, 3)].map((entry): Entry => ({
  ...entry,
  kind: 'command',
}));

/** Repairs the log with a peer that has what was committed. */
function repaired({ log, suspect }: DataDirectory): Promise<void> {
  return new Promise((resolve, reject) => {
    const repair: LogRepair = new LogRepair(
      {
        peers: () => ['n2'],
        mono: () => monoNs(0n),
        timers: { after: () => () => undefined },
        rate: 1 << 20,
        send: (to, bytes) => {
          const asked = decodeSnapshotMessage(bytes);
          const from = asked?.kind === 'askEntries' ? asked.from : Infinity;
          const answer = committed.filter(({ index }) => index >= from);
          setImmediate(() => repair.receive(to, { kind: 'entries', from, entries: answer }));
          return true;
        },
      },
      {
        until: suspect?.repair?.until ?? 0,
        store: log,
        installed: null,
        repaired: resolve,
        fatal: reject,
        trimmed: () => reject(new Error('nothing was trimmed')),
      },
    );
    repair.start();
  });
}

const removedBefore: readonly {
  readonly title: string;
  /** Written in term 1 behind entry 7, block by block, and never committed. */
  readonly removed: readonly (readonly Entry[])[];
  /** The last entry in the batch that removed them. */
  readonly to: number;
}[] = [
  { title: 'one block, of which a later one takes the end', removed: [entries(8, 10)], to: 9 },
  { title: 'one block as long as what took its place', removed: [entries(8, 10)], to: 10 },
  { title: 'a block for each entry', removed: [[entry(8)], [entry(9)], [entry(10)]], to: 9 },
  { title: 'a block that reaches further than the log does now', removed: [entries(8, 30)], to: 10 },
];
for (const { title, removed, to } of removedBefore) {
  test(`entries that come back, because the journal lost the batch that removed them, are not kept: ${title}`, async (t) => {
    const path = temporaryDirectory();
    let node = await openNode(path, engine);
    await persist(node.log, { hardState: hardState(1), entries: committed.slice(0, 7) });
    for (const block of removed) await persist(node.log, { entries: block });
    const replaced = committed.slice(7, to);
    await persist(node.log, {
      hardState: hardState(2, 'n2', 7),
      truncateFrom: logIndex(8),
      entries: replaced,
    });
    if (to < 10) await persist(node.log, { entries: committed.slice(to, 10) });
    await persist(node.log, { hardState: hardState(3, 'n3', 10), entries: [] });
    await persist(node.log, { entries: committed.slice(10) });
    await node.close();
    loseBatch(path, 8);
    node = await openSuspect(path, engine, {});
    t.is(node.suspect?.error.code, 'LOG_HOLE');
    t.is(node.suspect?.repair?.until, logIndex(14));
    await repaired(node);
    await node.suspect?.repair?.finish();
    await node.close();
    node = await openNode(path, engine);
    await node.log.verifyAll();
    t.deepEqual(plain(await readEntries(node.log, 1, 14)), plain(committed));
    t.is((await loaded(node.log)).lastIndex, logIndex(14));
    await node.close();
  });
}

test('entries that the journal lost behind the last one that is left are never repaired in place', async (t) => {
  const path = await build();
  // The guard may be 100 ms behind: it knows of 90 entries, and 91 were acknowledged.
  const guard = readFileSync(join(path, 'guard'));
  let node = await openNode(path, engine);
  await persist(node.log, { entries: [entry(91, 2)] });
  await persist(node.log, { hardState: hardState(3), entries: [] });
  await node.close();
  loseBatch(path, 91);
  writeFileSync(join(path, 'guard'), guard);
  node = await openSuspect(path, engine, {});
  t.is(node.suspect?.error.code, 'LOG_HOLE');
  t.is(node.suspect?.repair, null);
  await node.close();
});

test('damage that is met during a repair does not shorten what must be fetched', async (t) => {
  const path = await build();
  await alter(path, blockKey(40), flip);
  let node = await openSuspect(path, engine, {});
  await persist(node.log, { entries: entries(40, 50, 2) });
  await persist(node.log, { entries: entries(51, 60, 2) });
  await node.close();
  await alter(path, blockKey(10), flip);
  node = await openSuspect(path, engine, {});
  t.is(node.suspect?.repair?.until, 90 as never, 'found by the start');
  await persist(node.log, { entries: entries(10, 20, 2) });
  await persist(node.log, { entries: entries(21, 21, 2) });
  // In the previous hash of the block of entries 4 to 6.
  flipOnDisk(
    path,
    (bytes) => bytes.lastIndexOf(Buffer.from('TRB1\0\0\0\x03\0\0\0\0\0\0\0\x04', 'latin1')) + 16,
  );
  await t.throwsAsync(readEntries(node.log, 4, 4), { code: 'LOG_RECORD_DAMAGED' });
  await node.close();
  node = await openSuspect(path, engine, {});
  t.is(node.suspect?.repair?.until, 90 as never, 'found by a read');
  t.is(Number((await loaded(node.log)).lastIndex), 3);
  await node.close();
});

test('a guard that is damaged proves nothing: the directory is refused with the remedy', async (t) => {
  const path = await build();
  const bytes = readFileSync(join(path, 'guard'));
  bytes.fill(0);
  writeFileSync(join(path, 'guard'), bytes);
  await t.throwsAsync(openSuspect(path, engine, {}), {
    code: 'GUARD_DAMAGED',
    message: /taactl node replace/,
  });
});

async function persistAndStop(path: string, batch: LogBatch): Promise<void> {
  const node = await openNode(path, engine);
  await persist(node.log, batch);
  await node.close();
}

/** What may follow term 3 without a vote. */
const laterHardStates = [
  ['a vote', hardState(3, 'n3')],
  ['a term', hardState(4)],
] as const;

for (const [what, later] of laterHardStates) {
  test(`${what} that a crash kept from the guard makes no log suspect, and hinders no repair`, async (t) => {
    const path = await build();
    await persistAndStop(path, { hardState: hardState(3), entries: [] });
    const guard = readFileSync(join(path, 'guard'));
    await persistAndStop(path, { hardState: later, entries: [] });
    const startAfterCrash = async () => {
      writeFileSync(join(path, 'guard'), guard);
      const node = await openSuspect(path, engine, {});
      t.deepEqual((await loaded(node.log)).hardState, later);
      await node.close();
      return node.suspect;
    };
    t.is(await startAfterCrash(), null);
    await alter(path, blockKey(40), flip);
    t.is((await startAfterCrash())?.repair?.until, logIndex(90));
  });

  test(`a log that has forgotten ${what} is not repaired in place for a damaged block`, async (t) => {
    const path = await build();
    await persistAndStop(path, { hardState: hardState(3), entries: [] });
    const earlier = join(temporaryDirectory(), 'raft');
    cpSync(join(path, 'raft'), earlier, { recursive: true });
    await persistAndStop(path, { hardState: later, entries: [] });
    rmSync(join(path, 'raft'), { recursive: true });
    cpSync(earlier, join(path, 'raft'), { recursive: true });
    await alter(path, blockKey(40), flip);
    const node = await openSuspect(path, engine, {});
    t.teardown(() => node.close());
    // The start meets the block first, so only the plan of the repair can notice what else is lost.
    t.like(node.suspect, { error: { code: 'LOG_RECORD_DAMAGED' }, repair: null });
  });
}
