import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../../../support/audit/memory-ledger-store.js';
import {
  verifyLedger,
  type LedgerExpectations,
  type LedgerFindingCode,
  type LedgerReport,
} from '#operations/auditor/checks/ledger-verification.js';
import type { LedgerSnapshot, LedgerStore } from '#audit/storage.js';
import type { TreeHead } from '#audit/types.js';
import { EMPTY_ROOT } from '#evidence/log/merkle.js';
import { nodeVerifier } from '#base/crypto.js';
import { ORIGIN, signedNote, testPolicy } from '../../../../support/evidence/log-keys.js';
import { Random } from '../../../../support/evidence/random.js';

const flipped = (bytes: Uint8Array, at: number): Uint8Array =>
  bytes.map((byte, i) => (i === at ? byte ^ 16 : byte));

/** A stored ledger, and ways to damage it. @param published the sizes with a checkpoint */
function ledgerOf(size: number, published: readonly number[]) {
  const random = new Random(3);
  const leaves = Array.from({ length: size }, () => random.bytes(8 + random.below(8)));
  const heads = new Map<number, TreeHead>();
  const store = new MemoryLedgerStore();
  const ledger = Ledger.restore(null, store);
  for (const leaf of leaves) {
    ledger.append(leaf);
    if ([...published, 256, 300, size].includes(ledger.size)) heads.set(ledger.size, ledger.head());
  }
  const headOf = (at: number): TreeHead => {
    const head = heads.get(at);
    if (head === undefined) throw new Error(`no head of ${at}`);
    return head;
  };
  const noteOf = (at: number, plain = ['tokyo', 'osaka']): Uint8Array =>
    signedNote({ origin: ORIGIN, ...headOf(at) }, plain, ['osaka', 'tokyo']);
  const snapshot = ledger.snapshot(9, 1n, new Uint8Array());
  const checkpoints = published.map((at) => ({ size: at, note: noteOf(at) }));
  store.write({ ...ledger.takeWrites(), bodies: [], checkpoints, snapshot }, () => undefined);
  const calls = {
    loadSnapshot: store.loadSnapshot.bind(store),
    readBundle: store.readBundle.bind(store),
    readTile: store.readTile.bind(store),
    readCheckpoint: store.readCheckpoint.bind(store),
  };
  const trusting: LedgerExpectations = {
    policyAt: () => testPolicy(),
    verifier: nodeVerifier,
    witness: headOf(size),
    heads: [headOf(300)],
  };
  return {
    size,
    published,
    leaves,
    snapshot,
    headOf,
    noteOf,
    verify: (
      changed: Partial<LedgerStore> = {},
      expectations: Partial<LedgerExpectations> = {},
    ): Promise<LedgerReport> => verifyLedger({ ...calls, ...changed }, { ...trusting, ...expectations }),
    snapshotAs: (change: Partial<LedgerSnapshot>): Partial<LedgerStore> => ({
      loadSnapshot: (done) => done(null, { ...snapshot, ...change }),
    }),
    tileAs: (
      level: number,
      index: number,
      change: (hashes: Uint8Array) => Uint8Array | null,
    ): Partial<LedgerStore> => ({
      readTile: (l, i, done) => {
        store.readTile(l, i, (error, hashes) => {
          done(error, l === level && i === index ? change(hashes ?? new Uint8Array()) : hashes);
        });
      },
    }),
    bundleAs: (
      index: number,
      change: (leaves: readonly Uint8Array[]) => readonly Uint8Array[] | null,
    ): Partial<LedgerStore> => ({
      readBundle: (i, done) => {
        store.readBundle(i, (error, found) => done(error, i === index && found ? change(found) : found));
      },
    }),
    checkpointAs: (at: number, note: Uint8Array): Partial<LedgerStore> => ({
      readCheckpoint: (from, done) => {
        if (published.find((candidate) => candidate >= from) === at) done(null, note);
        else store.readCheckpoint(from, done);
      },
    }),
  };
}

/** Only a ledger of more than 65,536 leaves has a full tile of level 1. It is used where that matters, because each pass takes a second. */
const large = ledgerOf(66_100, [1, 200, 256, 257, 700, 65_536, 65_999, 66_100]);
const LEAVES = 5_000;
const usual = ledgerOf(LEAVES, [1, 200, 256, 257, 700, LEAVES]);
const { leaves, snapshot, headOf, noteOf, verify, snapshotAs, tileAs, bundleAs, checkpointAs } = usual;

test('an untouched ledger is intact: every leaf, tile, checkpoint, the image, the witness and foreign heads', async (t) => {
  let inspected = 0;
  const report = await large.verify(
    {},
    {
      inspect: (index, leaf) => {
        if (leaf !== large.leaves[index]) t.fail(`leaf ${index}`);
        inspected++;
        return null;
      },
    },
  );
  t.deepEqual(report, {
    verdict: 'intact',
    head: large.headOf(large.size),
    checkpoints: large.published.length,
    published: large.size,
    findings: [],
  });
  t.is(inspected, large.size);
});

const withFlippedLeaf = (found: readonly Uint8Array[]): readonly Uint8Array[] =>
  found.map((leaf, i) => (i === 5 ? flipped(leaf, 0) : leaf));

test('damage in and below a full tile of level 1 is found, named and placed', async (t) => {
  for (const [changed, code, where] of [
    [large.bundleAs(7, withFlippedLeaf), 'bundleDamaged', 'tile/entries/007'],
    [large.bundleAs(257, withFlippedLeaf), 'bundleDamaged', 'tile/entries/257'],
    [large.tileAs(0, 7, (hashes) => flipped(hashes, 77)), 'tileDamaged', 'tile/0/007'],
    [large.tileAs(1, 0, (hashes) => flipped(hashes, 8000)), 'tileDamaged', 'tile/1/000'],
    [large.tileAs(1, 0, () => null), 'tileMissing', 'tile/1/000'],
  ] as const) {
    const { verdict, findings, head } = await large.verify(changed);
    t.deepEqual(
      findings.map((finding) => [finding.code, finding.where]),
      [[code, where]],
    );
    t.deepEqual([verdict, head], ['damaged', large.headOf(large.size)], where);
  }
});

test('every kind of damage is found, named and placed', async (t) => {
  const otherHead = { size: LEAVES, root: headOf(700).root };
  const edge = snapshot.edge.map((hashes) => [...hashes]);
  edge[1] = (edge[1] ?? []).map((hash, i) => (i === 0 ? flipped(hash, 3) : hash));
  const stories: readonly (readonly [
    string,
    Partial<LedgerStore>,
    Partial<LedgerExpectations>,
    readonly (readonly [LedgerFindingCode, string])[],
  ])[] = [
    ['a leaf in a bundle', bundleAs(7, withFlippedLeaf), {}, [['bundleDamaged', 'tile/entries/007']]],
    [
      'two leaves exchanged',
      bundleAs(7, ([a, b, ...rest]) => [b as Uint8Array, a as Uint8Array, ...rest]),
      {},
      [['bundleDamaged', 'tile/entries/007']],
    ],
    ['a short bundle', bundleAs(7, (found) => found.slice(1)), {}, [['bundleDamaged', 'tile/entries/007']]],
    ['a missing bundle', bundleAs(7, () => null), {}, [['bundleMissing', 'tile/entries/007']]],
    ['a level-0 tile', tileAs(0, 7, (hashes) => flipped(hashes, 77)), {}, [['tileDamaged', 'tile/0/007']]],
    ['a missing level-0 tile', tileAs(0, 7, () => null), {}, [['tileMissing', 'tile/0/007']]],
    [
      'a leaf of the tail',
      snapshotAs({ tail: snapshot.tail.map((leaf, i) => (i === 1 ? flipped(leaf, 0) : leaf)) }),
      {},
      [['imageDamaged', 'image']],
    ],
    ['a hash of the upper edge', snapshotAs({ edge }), {}, [['imageDamaged', 'image']]],
    [
      'a checkpoint below quorum',
      checkpointAs(700, noteOf(700, ['tokyo'])),
      {},
      [['checkpointInvalid', 'checkpoint of size 700']],
    ],
    [
      'a checkpoint of another tree',
      checkpointAs(
        700,
        signedNote({ origin: ORIGIN, size: 700, root: EMPTY_ROOT }, ['tokyo', 'osaka'], ['osaka']),
      ),
      {},
      [['checkpointMismatch', 'checkpoint of size 700']],
    ],
    ['a witness of another tree', {}, { witness: otherHead }, [['witnessMismatch', 'witness of size 5000']]],
    [
      'a head of another tree',
      {},
      { heads: [{ size: 300, root: EMPTY_ROOT }] },
      [['headMismatch', 'head of size 300']],
    ],
    [
      'a refused leaf',
      {},
      { inspect: (index) => (index === 4711 ? 'no record' : null) },
      [['leafRefused', 'leaf 4711']],
    ],
  ];
  for (const [story, changed, expectations, expected] of stories) {
    const report = await verify(changed, expectations);
    const places = report.findings.map(({ code, where }) => [code, where]);
    if (story.includes('tail'))
      t.true(
        places.some(([code]) => code === 'imageDamaged'),
        story,
      );
    else t.deepEqual(places, expected as never, story);
    t.is(report.verdict, 'damaged', story);
    if (!story.includes('tail'))
      t.deepEqual(report.head, headOf(LEAVES), `${story}: the tree is known from the rest`);
  }
});

test('unreadable parts and unreadable checkpoints are findings, not exceptions', async (t) => {
  const failing = (done: (error: Error) => void): void => done(new Error('EIO'));
  t.is((await verify({ loadSnapshot: failing })).findings[0]?.code, 'unreadable');
  t.is((await verify({ readCheckpoint: (_size, done) => failing(done) })).findings[0]?.code, 'unreadable');
  t.true(
    (await verify({ readTile: (_level, _index, done) => failing(done) })).findings.some(
      ({ code }) => code === 'unreadable',
    ),
  );
  const none = await verify({
    readBundle: (_index, done) => failing(done),
    readTile: (_level, _index, done) => failing(done),
  });
  t.is(none.verdict, 'damaged');
  t.true(
    (await verify(checkpointAs(200, new Uint8Array(5)))).findings.some(
      ({ code }) => code === 'checkpointInvalid',
    ),
  );
});

test('a ledger that is shorter than a kept head is incomplete', async (t) => {
  const report = await verify({}, { heads: [{ size: leaves.length + 1, root: EMPTY_ROOT }] });
  t.like(report, { verdict: 'incomplete', findings: [{ code: 'behindHead' }] });
});

test('a ledger that its node would replay further is incomplete, not damaged', async (t) => {
  const early = Ledger.restore(null, new MemoryLedgerStore());
  for (const leaf of leaves.slice(0, 1000)) early.append(leaf);
  const old = early.snapshot(1, 1n, new Uint8Array());
  const behindSnapshot = await verify({ loadSnapshot: (done) => done(null, old) });
  t.is(behindSnapshot.verdict, 'incomplete');
  t.deepEqual(
    behindSnapshot.findings.map(({ code }) => code),
    ['behindWitness', 'behindCheckpoint'],
  );
  t.is(behindSnapshot.head.size, 4_864, 'all full bundles are verified all the same');

  const empty: Partial<LedgerStore> = {
    loadSnapshot: (done) => done(null, null),
    readBundle: (_index, done) => done(null, null),
    readTile: (_level, _index, done) => done(null, null),
    readCheckpoint: (_size, done) => done(null, null),
  };
  t.is((await verify(empty)).verdict, 'incomplete');
  t.deepEqual(await verify(empty, { witness: null, heads: [{ size: 0, root: EMPTY_ROOT }] }), {
    verdict: 'intact',
    head: { size: 0, root: EMPTY_ROOT },
    checkpoints: 0,
    published: 0,
    findings: [],
  });
});

test('a node that was killed right after a change of members is incomplete, not damaged', async (t) => {
  const membership = { version: 1, hash: new Uint8Array(32) };
  const root = new Uint8Array(32);
  const note = signedNote(
    { origin: ORIGIN, size: LEAVES + 9, root, membership },
    ['tokyo', 'osaka'],
    ['tokyo'],
  );
  const report = await verify({
    readCheckpoint: (from, done) => done(null, from <= LEAVES + 9 ? note : null),
  });
  t.deepEqual(
    report.findings.map(({ code }) => code),
    ['behindCheckpoint'],
  );
  t.is(report.verdict, 'incomplete');
});

test('damage behind records that a node has still to fetch is reported, and their absence is not', async (t) => {
  const others = { ...headOf(700), membership: { version: 1, hash: new Uint8Array(32) } };
  const filling = {
    ...checkpointAs(700, signedNote({ origin: ORIGIN, ...others }, ['tokyo', 'osaka'], ['osaka'])),
    ...bundleAs(1, () => null),
  };
  const inspect = (index: number): string | null => (index === 4711 ? 'no record' : null);
  const report = await verify(filling, { inspect, isBeingFilled: true });
  t.deepEqual(
    report.findings.map(({ where }) => where),
    ['leaf 4711'],
  );
  t.deepEqual(report.head, headOf(LEAVES));
});

test('300 random bit flips in anything stored are found, or change nothing that is signed', async (t) => {
  // Two bundles and a tail, so that one verification is cheap.
  const small = ledgerOf(544, []);
  t.is((await small.verify({}, { witness: null, heads: [] })).verdict, 'intact');
  const random = new Random(99);
  let harmless = 0;
  for (let i = 0; i < 300; i++) {
    const kind = random.below(4);
    const at = random.below(8);
    const story = `flip ${i}: kind ${kind}`;
    let changed: Partial<LedgerStore>;
    if (kind === 0)
      changed = small.bundleAs(random.below(2), (found) =>
        found.map((leaf, n) => (n === 100 + at ? flipped(leaf, at) : leaf)),
      );
    else if (kind === 1)
      changed = small.tileAs(0, random.below(2), (hashes) => flipped(hashes, random.below(8192)));
    else if (kind === 2) {
      const note = flipped(small.noteOf(256), 20 + random.below(300));
      changed = { readCheckpoint: (size, done) => done(null, size <= 256 ? note : null) };
    } else {
      const tail = small.snapshot.tail.map((leaf, n) => (n === at ? flipped(leaf, 0) : leaf));
      changed = small.snapshotAs({ tail });
    }
    const report = await small.verify(changed, { witness: null, heads: [] });
    // The key id is not signed. A line with an altered id looks like one of an unknown key, and the other lines are enough.
    const isHarmless = kind === 2 && report.checkpoints === 1 && report.verdict === 'intact';
    t.true(report.verdict === 'damaged' || isHarmless, story);
    if (isHarmless) harmless++;
  }
  t.true(harmless < 15, `${harmless} harmless flips`);
});
