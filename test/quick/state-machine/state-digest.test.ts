/**
 * Tests the record against which a state snapshot is verified. The record holds the digest of the replicated state as it was just before
 * the record's log entry. All nodes compute the same digest.
 */
import test from 'ava';
import { readStateDigestRecord } from '#evidence/log/audit-records.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { bornAt, Cluster, TERM } from '../../support/state-machine/cluster.js';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

const GOLDEN =
  'ab61760163726574696f7065726174696f6e63726e64508a82b2b165b3e3cf2f80cc57c9cebe39646e6f6465626e3164' +
  '73697a6501647465726d026474696d651b18e91f14a44a680064747970656b737461746544696765737465696e646578' +
  '0165737461746558208f6276e4b6da8df4f3e8cabfd808ce4008e09d2e901f1bb3e23d09b6cf2d13747373746174654d' +
  '616368696e6556657273696f6e05';

function digested(cluster: Cluster): {
  readonly leaf: Uint8Array;
  readonly state: Uint8Array;
  readonly size: number;
} {
  const state = cluster.stateMachine.snapshot();
  const size = cluster.leaves.length;
  const { leaves, before } = cluster.propose('n1', { kind: 'stateDigest' });
  const [leaf] = leaves;
  if (leaf === undefined || before === undefined) throw new Error('no record was made');
  return { leaf, state, size };
}

test('a state digest names the entry, its time, and the tree and state just before it', (t) => {
  const cluster = new Cluster();
  cluster.propose('n1', { kind: 'labAppend', items: [Uint8Array.of(1), Uint8Array.of(2)] });
  const { leaf, state, size } = digested(cluster);
  const record = readStateDigestRecord(leaf);
  t.is(record?.index, cluster.index);
  t.is(record?.time, cluster.now);
  t.is(record?.size, size);
  t.is(record?.term, TERM);
  t.is(hex(record?.state ?? new Uint8Array()), hex(sha256(state)));
});

test('the state that apply hands over for the snapshot is the one that the record names', (t) => {
  const cluster = new Cluster();
  const applied = cluster.propose('n1', { kind: 'stateDigest' });
  const record = readStateDigestRecord(applied.leaves[0] ?? new Uint8Array());
  t.is(hex(sha256(applied.before ?? new Uint8Array())), hex(record?.state ?? new Uint8Array()));
});

test('at version 5, the first state digest of a new cluster matches its golden bytes', (t) => {
  const { leaf } = digested(bornAt(5));
  t.is(hex(leaf), GOLDEN);
});

test('only a member can request a state digest', (t) => {
  const step = new Cluster().propose('n9', { kind: 'stateDigest' });
  t.is(step.reason, 'NODE_UNKNOWN');
  t.false(step.leaves.some((leaf) => readStateDigestRecord(leaf) !== null));
});

test('no other record is read as a state digest', (t) => {
  const good = { v: 1, type: 'stateDigest', index: 3, time: 5, term: 1, size: 2, state: new Uint8Array(32) };
  t.not(readStateDigestRecord(encode(good)), null);
  const bad = [
    { ...good, v: 2 },
    { ...good, type: 'certificate' },
    { ...good, index: 'three' },
    { ...good, size: new Uint8Array(1) },
    { ...good, time: 'now' },
    { ...good, term: 'late' },
    { ...good, term: undefined },
    { ...good, state: new Uint8Array(31) },
    { ...good, state: 'digest' },
  ];
  for (const body of bad) t.is(readStateDigestRecord(encode(body)), null);
  t.is(readStateDigestRecord(Uint8Array.of(0xff)), null);
  t.is(readStateDigestRecord(new Uint8Array()), null);
});
