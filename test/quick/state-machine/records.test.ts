/** Tests the fields that every record has, which events are recorded and with which retention period, and bulk appends in the laboratory. */

import test from 'ava';
import { encodeLabItems, encodeRecord, leafRandom, recordCatalogue } from '#state-machine/records.js';
import { taiNs } from '#base/time/types.js';
import { hex, Random, text } from '../../support/evidence/random.js';
import { decode, type CborMap } from '#base/cbor.js';
import { genesisDocument, genesisHash } from '#evidence/genesis.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { circularT, circularTRows } from '../../support/base/time/transfer-files.js';
import { bornAt, Cluster, START, detailOf, genesisOf, typesOf } from '../../support/state-machine/cluster.js';
import { RandomCommands } from '../../support/state-machine/random-commands.js';

test('every record has a type, time, node and retention class, and a unique random part', (t) => {
  const cluster = new Cluster();
  const commands = new RandomCommands(cluster, 5);
  for (let i = 0; i < 500; i++) cluster.applyPayload(commands.next());
  const randoms = new Set<string>();
  const classes = new Map<unknown, string>(recordCatalogue.map(({ type, retention }) => [type, retention]));
  for (const leaf of cluster.leaves) {
    const record = decode(leaf) as CborMap;
    t.is(record.get('v'), 1);
    t.is(record.get('ret'), classes.get(record.get('type')));
    t.is(typeof record.get('index'), 'number');
    t.is(typeof record.get('node'), 'string');
    t.true(record.has('time'));
    randoms.add(hex(record.get('rnd') as Uint8Array));
    t.true(leaf.length <= 0xffff);
  }
  t.is(randoms.size, cluster.leaves.length);
});

test('at version 5, a command whose record does not fit into a leaf is refused and changes nothing: no node could append it', (t) => {
  const cluster = bornAt(5);
  const lines = 'From 2017 January 1, 0h UTC, TAI-UTC = 37 s\n'.repeat(3000);
  const body = text(circularT('present', 456, 61_037, circularTRows) + lines);
  const bodySalt = new Uint8Array(16);
  const details = sha256(concat([bodySalt, body]));
  const step = cluster.order('olga', { command: 'importCircularT', details }, { body, bodySalt });
  t.is(step.reason, 'MALFORMED');
  t.regex(detailOf(step), /its record would have \d+ bytes, and a leaf of the log holds 65535/);
  t.deepEqual([typesOf(step), step.bodies], [['refused'], []]);
});

test('every record type has a retention period, at least ten years for the evidence of certificates', (t) => {
  t.is(new Set(recordCatalogue.map(({ type }) => type)).size, recordCatalogue.length);
  for (const { type, says, minimumYears } of recordCatalogue) {
    t.true(says.endsWith('.'), type);
    t.true(minimumYears >= (type === 'labItem' ? 0 : 3), type);
  }
  for (const type of [
    'measurement',
    'confirmation',
    'certificate',
    'voided',
    'clockComparison',
    'clusterPolicy',
  ]) {
    t.true((recordCatalogue.find((entry) => entry.type === type)?.minimumYears ?? 0) >= 10, type);
  }
});

test('the first leaf names the genesis that the cluster was born from', (t) => {
  const cluster = new Cluster();
  const record = decode(cluster.leaves[0] as Uint8Array) as CborMap;
  t.is(record.get('type'), 'genesis');
  t.deepEqual(record.get('genesis'), genesisHash(genesisDocument(genesisOf())));
});

/** The first 16 bytes of the digest, with the position XORed into the last four. */
function labRandom(digest: Uint8Array, position: number): Uint8Array {
  const random = Uint8Array.from(digest.subarray(0, 16));
  const view = new DataView(random.buffer);
  view.setUint32(12, view.getUint32(12) ^ position);
  return random;
}

test('laboratory items: the fast encoder makes the bytes of the ordinary one', (t) => {
  const random = new Random(11);
  const digest = random.bytes(32);
  for (const length of [1, 23, 24, 255, 256, 512, 65_000]) {
    const items = [random.bytes(length), random.bytes(length)];
    const head = { time: taiNs(START), index: 1234, node: 'n1' };
    const fast = encodeLabItems(head, digest, 3, items);
    const slow = items.map((data, i) =>
      encodeRecord({ ...head, type: 'labItem', rnd: labRandom(digest, 3 + i) }, { data }),
    );
    t.deepEqual(fast.map(hex), slow.map(hex), `${length} bytes`);
    t.true(fast.every((leaf) => leaf.length <= 0xffff));
  }
});

test('bulk appends: one command, many leaves, at consecutive positions', (t) => {
  const cluster = new Cluster();
  const items = Array.from({ length: 256 }, (_, i) => text(`item ${i}`));
  const step = cluster.propose('n1', { kind: 'labAppend', items });
  t.is(step.leaf, 1);
  t.is(step.leaves.length, 256);
  t.deepEqual(
    step.records.map((record) => record.get('data')),
    items,
  );
  t.is(new Set(step.records.map((record) => hex(record.get('rnd') as Uint8Array))).size, 256);
});

test('the random part of one leaf does not tell that of its neighbour', (t) => {
  const digest = new Random(4).bytes(32);
  const a = leafRandom(digest, 9, 0);
  const b = leafRandom(digest, 9, 1);
  const equal = a.filter((byte, i) => byte === b[i]).length;
  t.true(equal < 4);
});
