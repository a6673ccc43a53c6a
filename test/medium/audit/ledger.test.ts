import test from 'ava';
import type { ExecutionContext } from 'ava';
import { LedgerError } from '#audit/errors.js';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../support/audit/memory-ledger-store.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import type { Done, LedgerReader } from '#audit/tile-reader.js';
import { EMPTY_ROOT, leafHash, verifyInclusion } from '#evidence/log/merkle.js';
import { Random } from '../../support/evidence/random.js';
import { NaiveTree } from '../../support/audit/naive-tree.js';
import { runs } from '../../support/runs.js';

const SMALL_CACHE = { tiles: 2, bundles: 1 };
const STATE = new Uint8Array();

/** The value of a call that answers at once. */
function now<T>(call: (done: Done<T>) => void): T {
  let outcome: { error: LedgerError | null; value?: T | undefined } | undefined;
  call((error, value) => (outcome = { error, value }));
  if (outcome === undefined) throw new Error('it did not answer at once');
  if (outcome.error !== null) throw outcome.error;
  return outcome.value as T;
}

function flush(ledger: Ledger, store: MemoryLedgerStore, snapshot?: LedgerSnapshot): void {
  const parts = ledger.takeWrites();
  store.write(
    { ...parts, bodies: [], checkpoints: [], ...(snapshot === undefined ? {} : { snapshot }) },
    () => {
      ledger.written(parts);
    },
  );
}

function snapshotOf(store: MemoryLedgerStore): LedgerSnapshot | null {
  let found: LedgerSnapshot | null = null;
  store.loadSnapshot((_error, snapshot) => (found = snapshot ?? null));
  return found;
}

function storedTile(store: MemoryLedgerStore, level: number, index: number): Uint8Array {
  let found = new Uint8Array();
  store.readTile(level, index, (_error, hashes) => (found = Uint8Array.from(hashes ?? [])));
  return found;
}

function leavesOf(count: number, seed = 5): Uint8Array[] {
  const random = new Random(seed);
  return Array.from({ length: count }, () => random.bytes(random.below(60)));
}

test('every tree up to 300 leaves: root, audit paths, consistency proofs and old heads are those of the definition', (t) => {
  const largest = 300;
  const stride = largest / runs(largest);
  const naive = new NaiveTree();
  const store = new MemoryLedgerStore();
  const ledger = Ledger.restore(null, store, SMALL_CACHE);
  t.deepEqual(ledger.head(), { size: 0, root: EMPTY_ROOT });
  for (const leaf of leavesOf(largest)) {
    t.is(ledger.append(leaf), naive.leaves.length);
    naive.push(leaf);
    flush(ledger, store);
    const size = naive.leaves.length;
    equal(t, ledger.head().root, naive.root(size), `root of ${size}`);
  }
  for (let size = 1; size <= largest; size++) {
    const head = now<{ root: Uint8Array }>((done) => ledger.headAt(size, done));
    equal(t, head.root, naive.root(size), `head at ${size}`);
    for (let other = size; other >= 1; other -= stride) {
      same(
        t,
        now((done) => ledger.inclusionProof(other - 1, size, done)),
        naive.path(other - 1, 0, size),
        `${other - 1} in ${size}`,
      );
      same(
        t,
        now((done) => ledger.consistencyProof(other, size, done)),
        naive.proof(other, size),
        `${other} to ${size}`,
      );
    }
  }
});

function equal(t: ExecutionContext, actual: Uint8Array, expected: Uint8Array, what: string): void {
  if (Buffer.compare(actual, expected) !== 0) t.fail(what);
}

function same(
  t: ExecutionContext,
  actual: readonly Uint8Array[],
  expected: readonly Uint8Array[],
  what: string,
): void {
  if (actual.length !== expected.length) t.fail(what);
  actual.forEach((hash, i) => equal(t, hash, expected[i] as Uint8Array, what));
}

test('the first query after an append covers every leaf, whichever query it is', (t) => {
  const naive = new NaiveTree();
  const leaves = leavesOf(600);
  for (const leaf of leaves) naive.push(leaf);
  const questions: Record<string, (ledger: Ledger) => readonly [Uint8Array, Uint8Array]> = {
    head: (ledger) => [ledger.head().root, naive.root(600)],
    'earlier head': (ledger) => [now(ledger.headAt.bind(ledger, 500)).root, naive.root(500)],
    'full tile': (ledger) => [
      now(ledger.tile.bind(ledger, 0, 1)).slice(0, 32),
      leafHash(leaves[256] as Uint8Array),
    ],
    'partial tile': (ledger) => [
      now(ledger.tile.bind(ledger, 0, 2)).slice(0, 32),
      leafHash(leaves[512] as Uint8Array),
    ],
    'leaf hash': (ledger) => [now(ledger.leafHash.bind(ledger, 599)), leafHash(leaves[599] as Uint8Array)],
    'tiles to write': (ledger) => [
      ledger.takeWrites().tiles[1]?.hashes.slice(0, 32) ?? new Uint8Array(),
      leafHash(leaves[256] as Uint8Array),
    ],
  };
  for (const [name, ask] of Object.entries(questions)) {
    const ledger = Ledger.restore(null, new MemoryLedgerStore(), SMALL_CACHE);
    for (const leaf of leaves) ledger.append(leaf);
    const [found, expected] = ask(ledger);
    t.deepEqual(Buffer.from(found), Buffer.from(expected), name);
  }
});

test('a restored ledger is the same ledger, at every kind of edge and after every flush pattern', (t) => {
  const random = new Random(9);
  const leaves = leavesOf(70_000);
  const naive = new NaiveTree();
  for (const leaf of leaves) naive.push(leaf);
  const store = new MemoryLedgerStore();
  let ledger = Ledger.restore(null, store, SMALL_CACHE);
  const restarts = new Set([
    1, 255, 256, 257, 511, 512, 1000, 65_279, 65_280, 65_535, 65_536, 65_537, 69_999,
  ]);
  for (const leaf of leaves) {
    ledger.append(leaf);
    if (!restarts.has(ledger.size)) {
      if (random.below(500) === 0) flush(ledger, store);
      continue;
    }
    const snapshot = ledger.snapshot(ledger.size, 1n, STATE);
    flush(ledger, store, snapshot);
    const head = ledger.head();
    ledger = Ledger.restore(snapshotOf(store), store, SMALL_CACHE);
    t.deepEqual(ledger.head(), head);
    t.deepEqual(ledger.snapshot(ledger.size, 1n, STATE), snapshot);
    equal(t, head.root, naive.root(head.size), `root of ${head.size}`);
  }
  for (let i = 0; i < 300; i++) {
    const size = 1 + random.below(70_000);
    const index = random.below(size);
    const proof = now<readonly Uint8Array[]>((done) => ledger.inclusionProof(index, size, done));
    same(t, proof, naive.path(index, 0, size), `${index} in ${size}`);
    const leaf = now<Uint8Array>((done) => ledger.leaf(index, done));
    equal(t, leaf, leaves[index] as Uint8Array, `leaf ${index}`);
    equal(
      t,
      now((done) => ledger.leafHash(index, done)),
      leafHash(leaf),
      `hash of leaf ${index}`,
    );
    const older = 1 + random.below(size);
    same(
      t,
      now((done) => ledger.consistencyProof(older, size, done)),
      naive.proof(older, size),
      `${older} to ${size}`,
    );
    equal(
      t,
      now<{ root: Uint8Array }>((done) => ledger.headAt(size, done)).root,
      naive.root(size),
      `head ${size}`,
    );
  }
});

test('ranges of leaves cross bundles and the tail', (t) => {
  const leaves = leavesOf(600);
  const store = new MemoryLedgerStore();
  const ledger = Ledger.restore(null, store, SMALL_CACHE);
  for (const leaf of leaves) ledger.append(leaf);
  flush(ledger, store);
  for (const [start, count] of [
    [0, 600],
    [0, 0],
    [600, 0],
    [255, 2],
    [250, 300],
    [512, 88],
    [511, 1],
    [599, 1],
    [100, 20],
  ] as const) {
    t.deepEqual(
      now((done) => ledger.leaves(start, count, done)),
      leaves.slice(start, start + count),
      `${start}+${count}`,
    );
  }
});

test('full tiles are served from memory until the store has them', (t) => {
  const reads: string[] = [];
  const store = new MemoryLedgerStore();
  const watched: LedgerReader = {
    readTile: (level, index, done) => {
      reads.push(`tile ${level}/${index}`);
      store.readTile(level, index, done);
    },
    readBundle: (index, done) => {
      reads.push(`bundle ${index}`);
      store.readBundle(index, done);
    },
  };
  const ledger = Ledger.restore(null, watched, { tiles: 1, bundles: 1 });
  for (const leaf of leavesOf(1030)) ledger.append(leaf);
  const all = (done: Done<readonly Uint8Array[]>) => ledger.leaves(0, 1030, done);
  now(all);
  const parts = ledger.takeWrites();
  now(all);
  t.deepEqual(reads, [], 'nothing is read before it was written');
  t.deepEqual(ledger.takeWrites(), { bundles: [], tiles: [] }, 'nothing is handed out twice');
  store.write({ ...parts, bodies: [], checkpoints: [] }, () => ledger.written(parts));
  now(all);
  t.true(reads.includes('bundle 0') && reads.includes('tile 0/0'), reads.join());
});

test('a leaf appended while a proof reads the disk does not change the proof', (t) => {
  const waiting: (() => void)[] = [];
  const store = new MemoryLedgerStore((task) => waiting.push(task));
  const ledger = Ledger.restore(null, store, { tiles: 1, bundles: 1 });
  const leaves = leavesOf(1200);
  const naive = new NaiveTree();
  for (const leaf of leaves) naive.push(leaf);
  for (const leaf of leaves.slice(0, 1020)) ledger.append(leaf);
  flush(ledger, store);
  while (waiting.length > 0) waiting.shift()?.();
  const answers: { size: number; index: number; proof: readonly Uint8Array[] }[] = [];
  for (const leaf of leaves.slice(1020)) {
    const size = ledger.size;
    const index = size % 3 === 0 ? 5 : size - 1;
    ledger.inclusionProof(index, size, (error, proof) => {
      if (error !== null) t.fail(error.message);
      answers.push({ size, index, proof: proof ?? [] });
    });
    ledger.append(leaf);
    flush(ledger, store);
  }
  while (waiting.length > 0) waiting.shift()?.();
  t.is(answers.length, 180);
  for (const { size, index, proof } of answers)
    same(t, proof, naive.path(index, 0, size), `${index} in ${size}`);
});

test('altered, missing and unreadable parts get different errors, and never yield a proof', (t) => {
  const store = new MemoryLedgerStore();
  const first = Ledger.restore(null, store);
  for (const leaf of leavesOf(66_000)) first.append(leaf);
  const snapshot = first.snapshot(1, 1n, STATE);
  flush(first, store, snapshot);
  const root = first.head().root;
  type Fault = (
    kind: 'tile' | 'bundle',
    level: number,
    index: number,
  ) => Uint8Array | null | Error | undefined;
  const faulty = (fault: Fault): Ledger =>
    Ledger.restore(snapshot, {
      readTile: (level, index, done) => {
        const planted = fault('tile', level, index);
        if (planted instanceof Error) done(planted);
        else if (planted !== undefined) done(null, planted);
        else store.readTile(level, index, done);
      },
      readBundle: (index, done) => {
        const planted = fault('bundle', 0, index);
        if (planted instanceof Error) done(planted);
        else if (planted === null) done(null, null);
        else
          store.readBundle(index, (error, leaves) => {
            if (planted === undefined) done(error, leaves);
            else
              done(
                null,
                (leaves ?? []).map((leaf, i) => (i === 77 ? Uint8Array.of(...leaf, 1) : leaf)),
              );
          });
      },
    });
  const flip = (level: number, index: number): Uint8Array => {
    const tile = storedTile(store, level, index);
    const at = 4000;
    tile[at] = (tile[at] as number) ^ 4;
    return tile;
  };
  const cases: readonly (readonly [string, Fault, LedgerError['code']])[] = [
    [
      'a bit in a level-0 tile',
      (kind, level, index) => (kind === 'tile' && level === 0 && index === 3 ? flip(0, 3) : undefined),
      'damaged',
    ],
    [
      'a bit in a level-1 tile',
      (kind, level) => (kind === 'tile' && level === 1 ? flip(1, 0) : undefined),
      'damaged',
    ],
    [
      'the tile of another place',
      (kind, level, index) => (kind === 'tile' && level === 0 && index === 3 ? flip(0, 4) : undefined),
      'damaged',
    ],
    [
      'a short tile',
      (kind, level) => (kind === 'tile' && level === 0 ? new Uint8Array(31) : undefined),
      'damaged',
    ],
    ['a missing tile', (kind) => (kind === 'tile' ? null : undefined), 'missing'],
    ['an unreadable tile', (kind) => (kind === 'tile' ? new Error('EIO') : undefined), 'unreadable'],
  ];
  for (const [what, fault, code] of cases) {
    t.is(
      t.throws(
        () => now<unknown>((done) => faulty(fault).inclusionProof(800, 66_000, done)),
        { instanceOf: LedgerError },
        what,
      ).code,
      code,
      what,
    );
    t.is(
      t.throws(() => now<unknown>((done) => faulty(fault).leaf(800, done)), { instanceOf: LedgerError }, what)
        .code,
      code,
      what,
    );
  }
  const bundles: readonly (readonly [Fault, LedgerError['code']])[] = [
    [(kind) => (kind === 'bundle' ? new Uint8Array() : undefined), 'damaged'],
    [(kind) => (kind === 'bundle' ? null : undefined), 'missing'],
    [(kind) => (kind === 'bundle' ? new Error('EIO') : undefined), 'unreadable'],
  ];
  for (const [fault, code] of bundles) {
    t.is(
      t.throws(() => now<unknown>((done) => faulty(fault).leaf(800, done)), { instanceOf: LedgerError }).code,
      code,
    );
    const proof = now<readonly Uint8Array[]>((done) => faulty(fault).inclusionProof(800, 66_000, done));
    const hash = now<Uint8Array>((done) => faulty(fault).leafHash(800, done));
    t.true(verifyInclusion(800, 66_000, hash, proof, root), 'proofs do not need the leaves');
  }
});

test('an image whose parts do not fit each other is refused', (t) => {
  const store = new MemoryLedgerStore();
  const ledger = Ledger.restore(null, store);
  for (const leaf of leavesOf(600)) ledger.append(leaf);
  const snapshot = ledger.snapshot(7, 8n, STATE);
  const edge0 = snapshot.edge[0] as Uint8Array[];
  const edge1 = snapshot.edge[1] as Uint8Array[];
  const damaged: LedgerSnapshot[] = [
    { ...snapshot, size: 599 },
    { ...snapshot, size: 600 + 65_536 },
    { ...snapshot, size: -1 },
    { ...snapshot, size: 1.5 },
    { ...snapshot, edge: [edge0] },
    { ...snapshot, edge: [edge0, edge1, []] },
    { ...snapshot, edge: [edge0.slice(1), edge1] },
    { ...snapshot, edge: [edge0, edge1.map((hash) => hash.subarray(1))] },
    { ...snapshot, tail: snapshot.tail.slice(1) },
    { ...snapshot, tail: snapshot.tail.map((leaf, i) => (i === 3 ? Uint8Array.of(0) : leaf)) },
  ];
  damaged.forEach((bad, i) => {
    t.is(
      t.throws(() => Ledger.restore(bad, store), { instanceOf: LedgerError }, `case ${i}`).code,
      'damaged',
    );
  });
  t.deepEqual(Ledger.restore(snapshot, store).head(), ledger.head());
});

test('a query beyond the tree is refused with its error code', (t) => {
  const ledger = Ledger.restore(null, new MemoryLedgerStore());
  for (const leaf of leavesOf(10)) ledger.append(leaf);
  const questions: ((done: Done<unknown>) => void)[] = [
    (done) => ledger.leaf(10, done),
    (done) => ledger.leaf(-1, done),
    (done) => ledger.leaf(0.5, done),
    (done) => ledger.leaves(5, 6, done),
    (done) => ledger.leafHash(10, done),
    (done) => ledger.inclusionProof(5, 5, done),
    (done) => ledger.inclusionProof(5, 11, done),
    (done) => ledger.consistencyProof(0, 5, done),
    (done) => ledger.consistencyProof(6, 5, done),
    (done) => ledger.consistencyProof(5, 11, done),
    (done) => ledger.headAt(11, done),
  ];
  questions.forEach((ask, i) => {
    t.is(t.throws(() => now<unknown>(ask), { instanceOf: LedgerError }, `question ${i}`).code, 'outOfRange');
  });
  t.is(t.throws(() => ledger.append(new Uint8Array(65_536)), { instanceOf: LedgerError }).code, 'outOfRange');
  t.is(ledger.append(new Uint8Array(65_535)), 10);
});

test('power loss at any write: what survives restores to a prefix, and replay leads to the same tree', (t) => {
  const leaves = leavesOf(900);
  const naive = new NaiveTree();
  for (const leaf of leaves) naive.push(leaf);
  const random = new Random(21);
  for (let round = 0; round < runs(60); round++) {
    const store = new MemoryLedgerStore();
    let ledger = Ledger.restore(null, store, SMALL_CACHE);
    while (ledger.size < 900) {
      const until = Math.min(900, ledger.size + 1 + random.below(200));
      while (ledger.size < until) ledger.append(leaves[ledger.size] as Uint8Array);
      flush(ledger, store, ledger.snapshot(ledger.size, 1n, STATE));
      if (random.below(3) === 0) store.sync(() => undefined);
      if (random.below(3) !== 0) continue;
      const size = ledger.size;
      store.losePower(random.below(store.unsynced + 1));
      ledger = Ledger.restore(snapshotOf(store), store, SMALL_CACHE);
      if (ledger.size > size) t.fail('the future was restored');
      equal(t, ledger.head().root, naive.root(ledger.size), `restored ${ledger.size}`);
    }
    equal(t, ledger.head().root, naive.root(900), 'at the end');
    t.deepEqual(
      now((done) => ledger.leaves(0, 900, done)),
      leaves,
    );
  }
});
