/** Tests that a node fetches a peer's ledger with several requests in flight, and gets the bundles of records compressed if the peer supports that. */

import test from 'ava';
import { fillStart } from '#audit/fill.js';
import { encodeBundle, TILE_WIDTH } from '#audit/tiles.js';
import { equalBytes } from '#base/bytes.js';
import { MAX_IN_FLIGHT, MAX_WAITING_BYTES, ReadAhead } from '#node/core/catch-up/read-ahead.js';
import type { SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { monoNs } from '#base/time/types.js';
import { nodeIn, type World } from '../../../../support/node/core/asking-node.js';
import { APPLIED, PublishedLedger } from '../../../../support/node/core/published-ledger.js';
import { text } from '../../../../support/evidence/random.js';

const BUNDLES = 120;
const whole = new PublishedLedger({ size: BUNDLES * TILE_WIDTH, state: text('state') });
const honest: World['answer'] = (asked) => whole.answer(asked);

/** A node that has just installed the snapshot of `whole`. */
function fillingNode(world: Partial<World>) {
  const { size } = whole.snapshot;
  const next = fillStart(size, 0);
  const origin = { appliedIndex: APPLIED, appliedTerm: 1, time: 0n, size, present: 0, next };
  return nodeIn({ snapshot: whole.snapshot, origin, answer: honest, ...world });
}

function bundleIn({ store }: Pick<PublishedLedger, 'store'>, index: number): Uint8Array {
  let found: readonly Uint8Array[] = [];
  store.readBundle(index, (_error, leaves) => (found = leaves ?? []));
  return encodeBundle(found);
}

const indexes = Array.from({ length: BUNDLES }, (_, index) => index);

const isWhole = (node: ReturnType<typeof nodeIn>): boolean =>
  node.state.completed && indexes.every((index) => equalBytes(bundleIn(node, index), bundleIn(whole, index)));

const bundleOf = (asked: SnapshotMessage): number | null =>
  asked.kind === 'askBundles' || asked.kind === 'askCompressedBundle' ? asked.index : null;

const bundlesOf = (asked: readonly SnapshotMessage[]): readonly number[] =>
  asked.flatMap((one) => bundleOf(one) ?? []);

test('120 bundles are fetched in fewer than 20 round trips, each bundle once', (t) => {
  const node = fillingNode({ roundTripMs: () => 100 });
  node.run(2);
  t.true(isWhole(node));
  t.deepEqual(bundlesOf(node.state.asked), indexes);
});

test('answers that overtake each other are all used', (t) => {
  let answers = 0;
  const node = fillingNode({ roundTripMs: () => 10 + ((answers++ * 37) % 90) });
  node.run(3);
  t.true(isWhole(node));
  t.deepEqual(bundlesOf(node.state.asked), indexes);
});

test('requests in flight do not raise the rate at which a node pulls', (t) => {
  const bytes = indexes.reduce((sum, index) => sum + bundleIn(whole, index).length, 0);
  const tileBytes = BUNDLES * TILE_WIDTH * 32;
  const node = fillingNode({ rate: Math.round((bytes + tileBytes) / 100) });
  node.run(85);
  const asked = bundlesOf(node.state.asked).length;
  t.true(asked > BUNDLES / 3 && asked < (2 * BUNDLES) / 3 + MAX_IN_FLIGHT, `${asked} bundles`);
  node.run(13);
  t.false(node.state.completed);
  node.run(5);
  t.true(isWhole(node));
});

test('on a line that takes a second for an answer, one request is in flight', (t) => {
  const node = fillingNode({ roundTripMs: () => 1000 });
  node.run(30.5);
  t.is(node.state.asked.length, 31);
});

test('a peer sends a bundle as it stores it: compressed or not', (t) => {
  const kinds = [0, 2, BUNDLES].map((index) => whole.answer({ kind: 'askCompressedBundle', index }).kind);
  t.deepEqual(kinds, ['compressedBundle', 'bundles', 'none']);
});

const faults: Readonly<Record<string, SnapshotMessage | null>> = {
  'is another bundle': { kind: 'compressedBundle', index: 60, bytes: bundleIn(whole, 1).toReversed() },
  'is no bundle': { kind: 'compressedBundle', index: 60, bytes: Uint8Array.of(1, 2, 3) },
  'is empty': { kind: 'bundles', index: 60, bundles: [] },
  'is a refusal': { kind: 'none', to: 'askCompressedBundle' },
  'is lost': null,
};

for (const [fault, answer] of Object.entries(faults))
  test(`if one of the answers in flight ${fault}, the next peer goes on from that bundle`, (t) => {
    const ofNext: SnapshotMessage[] = [];
    const node = fillingNode({
      answer: (asked, peer) => {
        // n3 has confirmed the end of the bodies, so it is asked first.
        if (peer === 'n2') ofNext.push(asked);
        return peer === 'n3' && bundleOf(asked) === 60 ? answer : whole.answer(asked);
      },
    });
    // Only a lost answer is waited for.
    node.run(answer === null ? 6 : 2.5);
    t.true(isWhole(node));
    t.deepEqual(bundlesOf(ofNext), indexes.slice(60));
  });

test('a peer that holds back one answer and inflates the later ones fills no memory', (t) => {
  const ask = (index: number): SnapshotMessage => ({ kind: 'askCompressedBundle', index });
  const answer = (index: number, length: number): SnapshotMessage => ({
    kind: 'compressedBundle',
    index,
    bytes: new Uint8Array(length),
  });
  let deliveredBytes = 0;
  const ahead = new ReadAhead(
    { send: () => true, mono: () => monoNs(0n) },
    (request) => ask((bundleOf(request) ?? 0) + 1),
    (_from, message) => (deliveredBytes += message.kind === 'compressedBundle' ? message.bytes.length : 0),
  );
  const take = (index: number): void => {
    ahead.send('n2', ask(index));
    ahead.deliverNext();
  };
  const HELD_BACK = MAX_IN_FLIGHT;
  for (let index = 0; index < HELD_BACK; index++) {
    take(index);
    ahead.receive('n2', answer(index, 0));
  }
  take(HELD_BACK);
  for (let later = 1; later < MAX_IN_FLIGHT; later++) ahead.receive('n2', answer(HELD_BACK + later, 1 << 20));
  ahead.receive('n2', answer(HELD_BACK, 0));
  for (let later = 1; later < MAX_IN_FLIGHT; later++) take(HELD_BACK + later);
  t.true(deliveredBytes > 0 && deliveredBytes <= MAX_WAITING_BYTES, `${deliveredBytes} bytes had waited`);
});
