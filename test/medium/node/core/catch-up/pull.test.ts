/** Tests that a lagging node accepts only verified data from its peers, fetches each piece once, and continues with another peer when one fails. */

import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import { fillStart } from '#audit/fill.js';
import { NO_WRITES } from '#audit/storage.js';
import { LAST_HASH } from '#node/core/catch-up/former-ledger.js';
import type { DetachedBody } from '#audit/types.js';
import type { SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import type { ProvenSnapshot } from '#node/core/catch-up/snapshot-pull.js';
import { concat, equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { Random, text } from '../../../../support/evidence/random.js';
import { nodeIn, type World } from '../../../../support/node/core/asking-node.js';
import { APPLIED, PublishedLedger } from '../../../../support/node/core/published-ledger.js';

const MIB = 1 << 20;
const random = new Random(3);

// ---- the small snapshot --------------------------------------------------------------------------------------------

const large = new PublishedLedger({ size: 300, state: random.bytes(MIB) });

/** The node has the first 100 records itself. */
const ownSnapshot = new PublishedLedger({ size: 100, state: text('earlier') }).snapshot;

/** Compared by hand: a report of what differs would take seconds. */
const isLarge = (installed: ProvenSnapshot | null): boolean =>
  installed !== null &&
  installed.snapshot.appliedIndex === APPLIED &&
  equalBytes(installed.snapshot.state, large.snapshot.state);

const placesOf = (asked: readonly SnapshotMessage[]): readonly number[] =>
  asked.flatMap((message) => (message.kind === 'askPart' ? [message.at] : []));
const eachOnce = [0, MIB / 4, MIB / 2, (3 * MIB) / 4, MIB];

test('a snapshot that a quorum did not publish is not installed; that of the next peer is', (t) => {
  const forged = new PublishedLedger({ size: 300, state: text('forged'), signers: ['tokyo'] });
  const { catchUp, state, run } = nodeIn({
    snapshot: ownSnapshot,
    answer: (asked, peer) => (peer === 'n2' ? forged : large).answer(asked),
  });
  catchUp.requestSnapshot(APPLIED);
  run(5);
  t.is(state.asked.filter(({ kind }) => kind === 'askSnapshot').length, 2);
  t.true(isLarge(state.installed));
});

test('a new member gets the snapshot of a survivor that lacks the oldest tile', (t) => {
  const { catchUp, state, run } = nodeIn({
    snapshot: new PublishedLedger({ size: 1, state: text('genesis') }).snapshot,
    answer: (asked) =>
      asked.kind === 'askSnapshot' && asked.have > 0 ? { kind: 'none', to: asked.kind } : large.answer(asked),
  });
  catchUp.requestSnapshot(APPLIED);
  run(5);
  t.true(isLarge(state.installed));
});

test('a peer cannot give an installed snapshot an earlier term', (t) => {
  const proven = new PublishedLedger({ size: 300, state: text('state'), term: 7 });
  const { catchUp, state, run } = nodeIn({
    snapshot: ownSnapshot,
    answer: (asked) => {
      const answer = proven.answer(asked);
      return answer.kind === 'snapshot' ? { ...answer, term: 1 } : answer;
    },
  });
  catchUp.requestSnapshot(APPLIED);
  run(5);
  t.is(state.installed?.term, 7);
  t.is(state.installed?.kept.term, 7, 'and it is handed on so');
});

test('a snapshot whose peer goes away is fetched on from another one, from where it had come to', (t) => {
  const { catchUp, state, run } = nodeIn({
    snapshot: ownSnapshot,
    answer: (asked, peer) => {
      const isGone = peer === 'n2' && asked.kind === 'askPart' && asked.at >= MIB / 2;
      return isGone ? null : large.answer(asked);
    },
  });
  catchUp.requestSnapshot(APPLIED);
  run(10);
  t.true(isLarge(state.installed));
  t.deepEqual([...new Set(placesOf(state.asked))], eachOnce);
  t.deepEqual(
    placesOf(state.asked).toSorted((a, b) => a - b),
    placesOf(state.asked),
    'never back',
  );
});

test('after a lost answer a node goes on fetching the same snapshot', (t) => {
  const newer = new PublishedLedger({ size: 400, state: random.bytes(MIB) });
  let isLost = false;
  const { catchUp, state, run } = nodeIn({
    snapshot: ownSnapshot,
    answer: (asked, peer) => {
      if (peer === 'n3')
        return asked.kind === 'askPart' ? { kind: 'none', to: asked.kind } : newer.answer(asked);
      if (isLost || asked.kind !== 'askPart' || asked.at !== MIB / 2) return large.answer(asked);
      isLost = true;
      return null;
    },
  });
  catchUp.requestSnapshot(APPLIED);
  run(30);
  t.true(isLarge(state.installed));
  t.deepEqual([...new Set(placesOf(state.asked))], eachOnce);
});

test('the rest of a snapshot that logs no longer meet is not fetched', (t) => {
  const { catchUp, state, run } = nodeIn({ snapshot: ownSnapshot, answer: (asked) => large.answer(asked) });
  catchUp.requestSnapshot(APPLIED);
  // The second part is on its way.
  run(0.15);
  catchUp.requestSnapshot(APPLIED + 2);
  run(5);
  t.deepEqual(placesOf(state.asked), eachOnce.slice(0, 2));
  t.is(state.installed, null);
  t.is(state.asked.at(-1)?.kind, 'askSnapshot');
});

test('records that arrive from another leader while a snapshot comes in are no sign of another history', (t) => {
  const { catchUp, ledger, state, run } = nodeIn({
    snapshot: ownSnapshot,
    answer: (asked) => {
      if (asked.kind === 'askPart' && asked.at === MIB / 2) ledger.append(text('record 100'));
      return large.answer(asked);
    },
  });
  catchUp.requestSnapshot(APPLIED);
  run(10);
  t.is(state.diverged, null);
  t.true(isLarge(state.installed));
  t.deepEqual(placesOf(state.asked), eachOnce, 'no part is fetched twice');
});

test('a peer that still lacks records itself makes no node believe that its history is another one', (t) => {
  const beingFilled = new PublishedLedger({ size: 300, state: text('state'), beingFilled: true });
  const { catchUp, state, run } = nodeIn({
    snapshot: ownSnapshot,
    answer: (asked, peer) => (peer === 'n2' ? beingFilled : large).answer(asked),
  });
  catchUp.requestSnapshot(APPLIED);
  run(10);
  t.is(state.diverged, null);
  t.true(isLarge(state.installed));
});

test('a node pulls at the rate that its operator set', (t) => {
  const { catchUp, state, run } = nodeIn({
    snapshot: ownSnapshot,
    rate: MIB / 8,
    answer: (asked) => large.answer(asked),
  });
  catchUp.requestSnapshot(APPLIED);
  run(7.5);
  t.is(state.installed, null);
  run(2);
  t.not(state.installed, null);
});

// ---- what it left out ----------------------------------------------------------------------------------------------

const bodies = Array.from({ length: 40 }, (): DetachedBody => {
  const salt = random.bytes(16);
  const bytes = random.bytes(20_000);
  return { hash: sha256(concat([salt, bytes])), salt, bytes };
});
/** So many that some tiles are checked against the edge of the tree, and others against a tile that was fetched. */
const whole = new PublishedLedger({ size: 66_000, state: text('state'), bodies });

/** A node that has just installed the snapshot of `whole`. */
function fillingNode(answer: World['answer']) {
  const { size } = whole.snapshot;
  const origin = {
    appliedIndex: APPLIED,
    appliedTerm: 1,
    time: 0n,
    size,
    present: 0,
    next: fillStart(size, 0),
  };
  return nodeIn({ snapshot: whole.snapshot, origin, answer });
}

/** Every record and every body is there, and is the one of `whole`. */
function holdsAll({ ledger, store }: ReturnType<typeof nodeIn>): boolean {
  const read = (from: typeof ledger): readonly Uint8Array[] => {
    let found: readonly Uint8Array[] = [];
    from.leaves(0, whole.snapshot.size, (_error, leaves) => (found = leaves ?? []));
    return found;
  };
  const theirs = read(whole.ledger);
  const ours = read(ledger);
  let kept: readonly DetachedBody[] = [];
  store.readBodies(new Uint8Array(32), Infinity, (_error, all) => (kept = all ?? []));
  const hasBody = ({ hash, bytes }: DetachedBody): boolean =>
    kept.some((body) => equalBytes(body.hash, hash) && equalBytes(body.bytes, bytes));
  return (
    ours.length === whole.snapshot.size &&
    ours.every((leaf, at) => equalBytes(leaf, theirs[at] as Uint8Array)) &&
    kept.length === bodies.length &&
    bodies.every(hasBody)
  );
}

/** The last byte of the last piece is another one. */
function altered(answer: SnapshotMessage): SnapshotMessage {
  const other = (bytes: Uint8Array): Uint8Array =>
    bytes.map((byte, at) => (at === bytes.length - 1 ? byte ^ 1 : byte));
  const lastOther = (pieces: readonly Uint8Array[]) =>
    pieces.map((piece, at) => (at === pieces.length - 1 ? other(piece) : piece));
  switch (answer.kind) {
    case 'tiles':
      return { ...answer, tiles: lastOther(answer.tiles) };
    case 'bundles':
      return { ...answer, bundles: lastOther(answer.bundles) };
    case 'compressedBundle':
      return { ...answer, bytes: answer.bytes.subarray(0, -20) };
    case 'bodies':
      return { ...answer, bodies: answer.bodies.map((body) => ({ ...body, bytes: other(body.bytes) })) };
    default:
      return answer;
  }
}

test('a wrong tile, bundle or body of one peer is refused, the right one of another taken, and the ledger is whole', (t) => {
  /** The first request of each kind, whose answer is wrong, and the peers that were sent it. */
  const first = new Map<string, { readonly question: SnapshotMessage; readonly peers: string[] }>();
  const node = fillingNode((question, peer) => {
    const kind = question.kind === 'askTiles' ? `tiles of level ${question.level}` : question.kind;
    const known = first.get(kind);
    if (known === undefined) first.set(kind, { question, peers: [peer] });
    else if (isDeepStrictEqual(known.question, question)) known.peers.push(peer);
    const answer = whole.answer(question);
    return known === undefined ? altered(answer) : answer;
  });
  node.run(20);
  t.deepEqual(
    [...first.keys()],
    ['askBodies', 'tiles of level 1', 'tiles of level 0', 'askCompressedBundle'],
  );
  for (const [kind, { peers }] of first) t.deepEqual(peers.toSorted(), ['n2', 'n3'], kind);
  t.true(node.state.completed);
  t.true(holdsAll(node));
});

test('a ledger whose peer goes away is filled on from another one, and no piece is fetched twice', (t) => {
  const answered: SnapshotMessage[] = [];
  const node = fillingNode((asked, peer) => {
    if (peer === 'n3' && asked.kind === 'askCompressedBundle' && asked.index >= 100) return null;
    if (asked.kind !== 'askBodies') answered.push(asked);
    return whole.answer(asked);
  });
  node.run(20);
  t.true(node.state.completed);
  t.true(holdsAll(node));
  t.is(new Set(answered.map((asked) => JSON.stringify(asked))).size, answered.length);
});

test('one peer that claims to have no bodies does not end the filling of a ledger', (t) => {
  const node = fillingNode((asked, peer) => {
    const answer = whole.answer(asked);
    return peer === 'n2' && answer.kind === 'bodies' ? { ...answer, bodies: [] } : answer;
  });
  node.run(20);
  t.true(node.state.completed);
  t.true(holdsAll(node));
});

test('whoever can say that there are no more bodies is enough when the others cannot', (t) => {
  const node = fillingNode((asked, peer) =>
    peer === 'n2' && asked.kind === 'askBodies' ? { kind: 'none', to: asked.kind } : whole.answer(asked),
  );
  node.run(20);
  t.true(node.state.completed);
  t.true(holdsAll(node));
});

test('a ledger becomes whole although one peer repeats the same bodies', (t) => {
  const first = whole.answer({ kind: 'askBodies', after: new Uint8Array(32), size: whole.snapshot.size });
  const node = fillingNode((asked, peer) =>
    peer === 'n2' && asked.kind === 'askBodies' && first.kind === 'bodies'
      ? { ...first, after: asked.after }
      : whole.answer(asked),
  );
  node.run(20);
  t.true(node.state.completed);
  t.true(holdsAll(node));
});

/** The first request of this kind gets an answer about bodies that belongs to an earlier request. */
function lateBodiesAt(kind: SnapshotMessage['kind'], after: Uint8Array): World['answer'] {
  const late = whole.answer({ kind: 'askBodies', after, size: whole.snapshot.size });
  let isOnItsWay = true;
  return (asked) => {
    if (!isOnItsWay || asked.kind !== kind) return whole.answer(asked);
    isOnItsWay = false;
    return late;
  };
}

const middleHash = bodies.map(({ hash }) => Buffer.from(hash)).sort((a, b) => a.compare(b))[20] as Uint8Array;

for (const [title, kind] of [
  ['a node that begins anew skips no bodies for an answer that was meant for its former run', 'askBodies'],
  ['a late answer about bodies does not disturb a node that has gone on to the tiles', 'askTiles'],
] as const)
  test(title, (t) => {
    const node = fillingNode(lateBodiesAt(kind, middleHash));
    node.run(40);
    t.true(node.state.completed);
    t.true(holdsAll(node));
  });

test('a node has every body before it asks for an old record', (t) => {
  const node = fillingNode((asked) => (asked.kind === 'askBodies' ? whole.answer(asked) : null));
  t.false(node.catchUp.hasBodies);
  node.run(5);
  t.like(node.catchUp, { hasBodies: true, ledgerComplete: false });
  let kept = 0;
  node.store.readBodies(new Uint8Array(32), Infinity, (_error, all = []) => (kept = all.length));
  t.is(kept, bodies.length);
});

test('the stored position never tells an older program that only bodies are missing while records are', (t) => {
  const { size } = whole.snapshot;
  const origin = {
    appliedIndex: APPLIED,
    appliedTerm: 1,
    time: 0n,
    size,
    present: 0,
    next: fillStart(size, 0),
  };
  const answer: World['answer'] = (asked) => (asked.kind === 'askBodies' ? whole.answer(asked) : null);
  // At this rate a position is saved after each answer.
  const node = nodeIn({ snapshot: whole.snapshot, origin, answer, rate: 100_000 });
  node.run(15);
  node.store.loadOrigin((_error, stored) => t.deepEqual(stored?.next, origin.next));
  t.plan(1);
});

for (const [what, bundles, present] of [
  ['the bundles that it has fetched', 100, 100 * 256],
  ['a ledger that it has completed since its start', Infinity, whole.snapshot.size],
] as const) {
  test(`a node that needs a second snapshot keeps ${what}`, (t) => {
    t.plan(1);
    const node = fillingNode((asked) =>
      asked.kind === 'askCompressedBundle' && asked.index >= bundles ? null : whole.answer(asked),
    );
    node.run(10);
    node.catchUp.stop();
    const { snapshot, recorded, checkpoint } = whole;
    const second = {
      snapshot: { ...snapshot, size: snapshot.size + 1000 },
      term: 1,
      kept: recorded,
      checkpoint,
    };
    node.catchUp.write(second, () =>
      node.store.loadOrigin((_error, origin) => t.is(origin?.present, present)),
    );
  });
}

test('a node that lacks old records serves those that it has, but never claims to have all', (t) => {
  const partial = new PublishedLedger({ size: 600, state: text('state'), beingFilled: true });
  const { bundles } = partial.ledger.takeWrites();
  partial.store.write({ ...NO_WRITES, bundles: bundles.slice(0, 1) }, () => undefined);
  t.is(partial.answer({ kind: 'askBundles', index: 0, count: 1 }).kind, 'bundles');
  t.is(partial.answer({ kind: 'askBundles', index: 1, count: 1 }).kind, 'none');
  t.is(partial.answer({ kind: 'askBodies', after: new Uint8Array(32), size: 1 }).kind, 'bodies');
  t.is(partial.answer({ kind: 'askBodies', after: LAST_HASH, size: 1 }).kind, 'none');
});
