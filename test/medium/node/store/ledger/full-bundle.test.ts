/** Tests how full bundles of records are stored in the ledger: uncompressed by older releases, and compressed by the current one. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, constants } from 'node:zlib';
import test from 'ava';
import { encodeBundle, MAX_BUNDLE_BYTES, MAX_LEAF_BYTES, TILE_WIDTH } from '#audit/tiles.js';
import { decode, type CborMap } from '#base/cbor.js';
import {
  compressedBundleOf,
  decompressBundle,
  sealBundle,
  unsealBundle,
} from '#node/store/ledger/full-bundle.js';
import { bundleKey } from '#node/store/ledger/values.js';
import { seal } from '#node/store/sealed-value.js';
import { Random } from '../../../../support/evidence/random.js';
import { GATE, ListingDevice } from '../../../../support/state-machine/recording.js';
import { runs } from '../../../../support/runs.js';

const file = (name: string): Uint8Array =>
  readFileSync(fileURLToPath(new URL(`../../../../../../test/fixtures/formats/${name}`, import.meta.url)));
const plain = (leaves: readonly Uint8Array[] | null): readonly Uint8Array[] | undefined =>
  leaves?.map((leaf) => Uint8Array.from(leaf));

/** Leaves that share much, little or nothing; some are empty. */
function anyLeaves(random: Random): readonly Uint8Array[] {
  const shared = random.bytes(random.below(2000));
  return Array.from({ length: TILE_WIDTH }, () => {
    const own = random.bytes(random.below(random.pick([1, 40, 400])));
    return Uint8Array.from([...shared.subarray(0, random.pick([0, shared.length])), ...own]);
  });
}

test('any full bundle is read back as it was, compressed or not, and only under its own key', async (t) => {
  const random = new Random(41);
  for (let round = 0; round < runs(12); round++) {
    const leaves = anyLeaves(random);
    const key = bundleKey(random.below(2 ** 32));
    for (const compress of [true, false]) {
      const value = await sealBundle(key, leaves, compress);
      t.deepEqual(plain(unsealBundle(key, value)), leaves);
      t.is(unsealBundle(bundleKey(2 ** 33), value), null);
    }
  }
});

test('a bundle of the longest leaves is read back, too', async (t) => {
  const leaf = new Random(42).bytes(MAX_LEAF_BYTES);
  const leaves = Array.from({ length: TILE_WIDTH }, (_, i) => leaf.slice().fill(i, 0, 100));
  const found = unsealBundle(bundleKey(7), await sealBundle(bundleKey(7), leaves, true));
  t.true(found?.every((one, i) => Buffer.from(one).equals(leaves[i] as Uint8Array)));
});

test('no flipped bit, missing byte or false claim of a compressed bundle passes', async (t) => {
  const key = bundleKey(3);
  const leaves = Array.from({ length: TILE_WIDTH }, (_, i) => Buffer.from(`record ${i} of a device`));
  const value = Uint8Array.from(await sealBundle(key, leaves, true));
  for (let bit = 0; bit < value.length * 8; bit++) {
    const flipped = value.slice();
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    if (unsealBundle(key, flipped) !== null) return t.fail(`bit ${bit}`);
  }
  t.is(unsealBundle(key, value.subarray(0, -1)), null);
  // Sealed as they are: the checksum is right, the content is not.
  const payload = value.subarray(1, -4);
  t.is(unsealBundle(key, seal(key, payload, 1)), null);
  t.is(unsealBundle(key, seal(key, payload.subarray(0, -3), 2)), null);
  t.is(unsealBundle(key, seal(key, new Uint8Array(), 2)), null);
});

test('a partial bundle is refused, both when written and when read', async (t) => {
  const key = bundleKey(0);
  await t.throwsAsync(sealBundle(key, [Uint8Array.of(1)], true), { instanceOf: RangeError });
  t.is(unsealBundle(key, seal(key, Uint8Array.of(0, 1, 5))), null);
});

test('the golden compressed bundle reads back, and has a third of its raw size', (t) => {
  const story = decode(file('version-5/random.cbor')) as CborMap;
  const leaves = (story.get('records') as Uint8Array[]).slice(0, TILE_WIDTH);
  const value = file('store/compressed-bundle');
  t.deepEqual(plain(unsealBundle(bundleKey(0), value)), plain(leaves));
  t.true(value.length < encodeBundle(leaves).length / 3);
});

test('a bundle is compressed only if that makes it smaller', async (t) => {
  const random = new Random(43);
  const shared = random.bytes(600);
  const formOf = async (leaf: () => Uint8Array) =>
    (await sealBundle(bundleKey(1), Array.from({ length: TILE_WIDTH }, leaf), true))[0];
  t.is(await formOf(() => random.bytes(512)), 1);
  t.is(await formOf(() => Uint8Array.from([...shared, ...random.bytes(300)])), 2);
});

test('audits are compressed although the sample of their bundle holds only token lists', async (t) => {
  const device = ListingDevice.recording();
  const random = new Random(1);
  const [measurement] = device.audit(GATE).leaves;
  const mixed = Array.from(
    { length: 256 },
    (_, i) =>
      (i % 17 === 0 ? device.list({ hashes: random.bytes(8_192) }).leaves[0] : measurement) as Uint8Array,
  );
  t.true((await sealBundle(Uint8Array.of(1), mixed, true)).length < 16 * 256 * 34);
});

const quickly = (bytes: Uint8Array): Buffer =>
  brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 1 } });
const records = Array.from({ length: TILE_WIDTH }, (_, i) => Buffer.from(`record ${i} of a device`));

test('a bundle that a peer compressed is stored and handed on as it came', async (t) => {
  const key = bundleKey(3);
  const received = quickly(encodeBundle(records));
  const value = await sealBundle(key, records, true, received);
  t.deepEqual(compressedBundleOf(key, value), received);
  t.deepEqual(plain(unsealBundle(key, value)), plain(records));
  t.is(compressedBundleOf(bundleKey(4), value), null, 'a damaged value is not handed on');
});

test("a peer's compressed bundle is not stored if it is larger than its records, or this ledger is uncompressed", async (t) => {
  const key = bundleKey(3);
  const padded = new Uint8Array(encodeBundle(records).length);
  t.deepEqual(await sealBundle(key, records, true, padded), await sealBundle(key, records, true));
  const uncompressed = await sealBundle(key, records, false, quickly(encodeBundle(records)));
  t.deepEqual(uncompressed, await sealBundle(key, records, false));
  t.is(compressedBundleOf(key, uncompressed), null);
});

test('a stream that expands beyond the largest bundle, is cut, or is followed by other bytes is not decompressed', (t) => {
  t.is(decompressBundle(quickly(new Uint8Array(MAX_BUNDLE_BYTES)))?.length, MAX_BUNDLE_BYTES);
  t.true(decompressBundle(quickly(new Uint8Array(MAX_BUNDLE_BYTES + 1))) === null);
  const stream = quickly(encodeBundle(records));
  t.is(decompressBundle(stream.subarray(0, -1)), null);
  t.is(decompressBundle(Buffer.concat([stream, Uint8Array.of(0)])), null);
});
