/** Tests the golden files of docs/reference/formats.md for a node's storage. Changing a byte of them changes a format. */

import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import type { WitnessState } from '#audit/storage.js';
import { layoutOf, readIdentity } from '#node/store/directory-files.js';
import { openGuard } from '#node/store/raft-log/guard.js';
import { journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import {
  decodeSnapshot,
  decodeOrigin,
  ORIGIN_KEY,
  SNAPSHOT_KEY,
  decodeSealedValue,
} from '#node/store/ledger/values.js';
import { decodeBlock, encodeBlock, NO_HASH, type Block } from '#node/store/raft-log/block.js';
import {
  blockKey,
  BLOCKS_END,
  encodeHardState,
  HARD_STATE_KEY,
  OUTLINE_KEY,
  readHardState,
  readOutline,
} from '#node/store/raft-log/outline.js';
import { MARKER_KEY, readMarker } from '#node/store/raft-log/trim.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { seal, unseal } from '#node/store/sealed-value.js';
import { openWitnessFile } from '#node/store/witness-file.js';
import {
  golden,
  goldenEntries,
  goldenGuard,
  goldenHardState,
  goldenIdentity,
  goldenSnapshot,
  goldenMarker,
  goldenOrigin,
  goldenOutline,
  goldenWitness,
  incarnation,
} from '../../../support/node/store/golden.js';
import {
  asked,
  entries,
  hardState,
  plain,
  seeded,
  temporaryDirectory,
} from '../../../support/node/store/harness.js';
import { runs } from '../../../support/runs.js';

const pathOf = (name: string): string =>
  fileURLToPath(new URL(`../../../../../test/fixtures/formats/store/${name}`, import.meta.url));
const file = (name: string): Uint8Array => Uint8Array.from(readFileSync(pathOf(name)));

test('what this program writes today is, byte for byte, what the golden files hold', async (t) => {
  for (const [name, bytes] of await golden()) t.true(Buffer.from(file(name)).equals(bytes), name);
});

test('Raft block: the golden one reads back, and every flipped bit of it is refused', (t) => {
  const bytes = file('raft-block');
  const block = decodeBlock(bytes);
  t.deepEqual(plain(block?.entries ?? []), plain(goldenEntries));
  t.is(block?.firstIndex, goldenEntries[0]?.index);
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const flipped = bytes.slice();
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    if (decodeBlock(flipped) !== null) return t.fail(`bit ${bit}`);
  }
  for (let length = 0; length < bytes.length; length++) {
    if (decodeBlock(bytes.subarray(0, length)) !== null) return t.fail(`the first ${length} bytes`);
  }
});

test('hard state, outline and image: the golden ones read back', async (t) => {
  const store = await openKeyValueStore(memoryEngine());
  await store.batch(
    [
      { type: 'put', key: HARD_STATE_KEY, value: file('raft-hard-state') },
      { type: 'put', key: OUTLINE_KEY, value: file('raft-outline') },
    ],
    false,
  );
  t.deepEqual(await readHardState(store), goldenHardState);
  t.deepEqual(await readOutline(store), goldenOutline);
  await store.batch([{ type: 'put', key: MARKER_KEY, value: file('raft-marker') }], false);
  t.deepEqual(await readMarker(store), goldenMarker);
  t.deepEqual(decodeSealedValue(SNAPSHOT_KEY, file('ledger-image'), 'image', decodeSnapshot), goldenSnapshot);
  t.deepEqual(decodeSealedValue(ORIGIN_KEY, file('ledger-origin'), 'origin', decodeOrigin), goldenOrigin);
});

test('journal: the golden file reads back', async (t) => {
  const path = temporaryDirectory();
  copyFileSync(pathOf('journal-file'), join(path, '000000000003.log'));
  const store = await openKeyValueStore(journalEngine(path), { readOnly: true, createIfMissing: false });
  t.is(store.loss, null);
  t.deepEqual(await readHardState(store), hardState(8));
  const blocks: (Block | null)[] = [];
  await store.iterate(
    { gte: blockKey(0), lt: BLOCKS_END },
    (_key, value) => blocks.push(decodeBlock(value)) > 0,
  );
  t.deepEqual(
    blocks.map((block) => plain(block?.entries ?? [])),
    [plain(goldenEntries)],
  );
  await store.close();
});

test('guard, witness and identity: the golden ones read back', async (t) => {
  const guard = await openGuard(pathOf('guard'), incarnation, { readOnly: true });
  t.deepEqual(guard.state, goldenGuard);
  await guard.closeWithoutSaving();
  const witness = await openWitnessFile(pathOf('witness'), incarnation, { readOnly: true });
  t.deepEqual(await asked<WitnessState | null>((done) => witness.load(done)), goldenWitness);
  await witness.close();
  const directory = join(temporaryDirectory(), 'd');
  mkdirSync(directory);
  copyFileSync(pathOf('identity'), join(directory, 'identity'));
  t.deepEqual(await readIdentity(layoutOf(directory)), goldenIdentity);
});

test('a sealed value is opened under its own key only, and with none of its bits flipped', (t) => {
  const key = Uint8Array.of(0x54, 0, 1);
  const payload = Uint8Array.from({ length: 40 }, (_, i) => i);
  const value = Uint8Array.from(seal(key, payload));
  t.deepEqual(Uint8Array.from(unseal(key, value) ?? []), payload);
  t.is(unseal(Uint8Array.of(0x54, 0, 2), value), null);
  t.is(unseal(key, new Uint8Array(4)), null);
  for (let bit = 0; bit < value.length * 8; bit++) {
    const flipped = value.slice();
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    t.is(unseal(key, flipped), null);
  }
});

test('blocks of random entries read back, and random changes are all refused', (t) => {
  const random = seeded(3);
  const list = entries(2 ** 32, 2 ** 32 + 20, 2 ** 33);
  const value = Uint8Array.from(encodeBlock(NO_HASH, list).value);
  t.deepEqual(plain(decodeBlock(value)?.entries ?? []), plain(list));
  for (let i = 0; i < runs(2000); i++) {
    const changed = value.slice(0, random(8) === 0 ? random(value.length) : value.length);
    const at = random(changed.length + 1);
    changed[at] = (changed[at] ?? 0) + 1 + random(255);
    t.false(decodeBlock(changed) !== null && !Buffer.from(changed).equals(value), `change ${i}`);
  }
});

test('a record of a later version is refused, not guessed at', async (t) => {
  const value = Uint8Array.from(encodeHardState(goldenHardState));
  const store = await openKeyValueStore(memoryEngine());
  const payload = unseal(HARD_STATE_KEY, value)?.slice() ?? new Uint8Array();
  const at = payload.findIndex((byte, i) => byte === 0x76 && payload[i - 1] === 0x61); // "v"
  payload[at + 1] = 2;
  await store.batch([{ type: 'put', key: HARD_STATE_KEY, value: seal(HARD_STATE_KEY, payload) }], false);
  await t.throwsAsync(readHardState(store), { code: 'LOG_RECORD_DAMAGED', message: /unknown version 2/ });
});
