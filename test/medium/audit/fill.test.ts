/** Tests that the Merkle tiles, records and detached bodies which a node fetches for its ledger are verified by their hashes, whoever sent them. */

import test from 'ava';
import { checkBody, checkBundle, checkTile } from '#audit/fill.js';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../support/audit/memory-ledger-store.js';
import { encodeBundle, TILE_WIDTH } from '#audit/tiles.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { HASH_BYTES, leafHash } from '#evidence/log/merkle.js';
import { Random } from '../../support/evidence/random.js';

const random = new Random(8);
const leaves = Array.from({ length: 3 * TILE_WIDTH }, () => random.bytes(20));
const bundleLeaves = (index: number) => leaves.slice(index * TILE_WIDTH, (index + 1) * TILE_WIDTH);
const tileOf = (index: number) => concat(bundleLeaves(index).map(leafHash));

const ledger = Ledger.restore(null, new MemoryLedgerStore());
for (const leaf of leaves) ledger.append(leaf);

test('a tile is accepted only at its position, complete and unaltered', (t) => {
  const isRight = (index: number, hashes: Uint8Array, level = 0): boolean | null => {
    let answer: boolean | null = null;
    checkTile(ledger, level, index, hashes, (right) => (answer = right));
    return answer;
  };
  const tile = tileOf(1);
  t.true(isRight(1, tile));
  t.false(isRight(2, tile), 'the tile of another place');
  t.false(isRight(1, tile.with(0, (tile[0] as number) ^ 1)), 'one bit is another');
  t.false(isRight(1, tile.subarray(HASH_BYTES)), 'a hash is missing');
  t.false(isRight(3, tile), 'a place that the tree does not have');
  t.false(isRight(0, tile, 1), 'a level that the tree does not have');
});

test('a bundle is accepted only with all the leaves of its position, in order', (t) => {
  const isRight = (index: number, bundle: Uint8Array): boolean => {
    let answer = false;
    checkBundle(ledger, index, bundle, (found) => (answer = found !== null));
    return answer;
  };
  const right = bundleLeaves(1);
  const [first, second, ...others] = right as [Uint8Array, Uint8Array, ...Uint8Array[]];
  t.true(isRight(1, encodeBundle(right)));
  t.false(isRight(2, encodeBundle(right)), 'the bundle of another place');
  t.false(isRight(1, encodeBundle([second, first, ...others])), 'two have changed places');
  t.false(isRight(1, encodeBundle(right.slice(0, -1))), 'the last one is missing');
  t.false(isRight(1, encodeBundle(right).subarray(1)), 'no bundle');
  t.false(isRight(3, encodeBundle(right)), 'a place that the tree does not have');
});

test('a body is accepted only if its salt and bytes match its hash', (t) => {
  const salt = random.bytes(16);
  const bytes = random.bytes(100);
  const hash = sha256(concat([salt, bytes]));
  t.true(checkBody({ hash, salt, bytes }));
  t.false(checkBody({ hash, salt, bytes: random.bytes(100) }));
  t.false(checkBody({ hash, salt: random.bytes(16), bytes }));
});
