/** Tests that a node accepts a peer's state snapshot only with a valid proof, by making each part of the proof wrong in turn. */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../../../support/audit/memory-ledger-store.js';
import { encodeSnapshot, type SnapshotBody } from '#audit/snapshot.js';
import type { TreeHead } from '#audit/types.js';
import type { SnapshotProof } from '#node/core/catch-up/snapshot-messages.js';
import { verifySnapshot } from '#node/core/catch-up/small-snapshot.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { leafHash } from '#evidence/log/merkle.js';
import { testPolicy } from '../../../../support/evidence/log-keys.js';
import { text } from '../../../../support/evidence/random.js';
import { APPLIED, PublishedLedger, type Contents } from '../../../../support/node/core/published-ledger.js';

/** The node that was left behind holds the first records of the same log. */
const OWN = 100;
const contents: Contents = { size: 300, state: text('the replicated state') };
const published = new PublishedLedger(contents);

function headOf(size: number, words = 'record'): TreeHead {
  const ledger = Ledger.restore(null, new MemoryLedgerStore());
  for (let index = 0; index < size; index++) ledger.append(text(`${words} ${index}`));
  return ledger.head();
}

interface Given {
  readonly bytes: Uint8Array;
  readonly proof: SnapshotProof;
  readonly own: TreeHead;
}

function offered(by: PublishedLedger): Given {
  const offer = by.answer({ kind: 'askSnapshot', least: APPLIED, have: OWN });
  if (offer.kind !== 'snapshot') throw new Error('it offers none');
  return { bytes: encodeSnapshot(by.recorded), proof: offer.proof, own: headOf(OWN) };
}

const right = offered(published);
const verdictOf = ({ bytes, proof, own }: Given) =>
  verifySnapshot(bytes, proof, own, () => testPolicy(), nodeVerifier);

const withBody = (changes: Partial<SnapshotBody>): Given => ({
  ...right,
  bytes: encodeSnapshot({ ...published.recorded, ...changes }),
});
const withProof = (changes: Partial<SnapshotProof>): Given => ({
  ...right,
  proof: { ...right.proof, ...changes },
});

const { leaf, leafIndex, publication } = right.proof;
const withoutPrefix: Given = { ...right, proof: { leaf, leafIndex, publication } };

test('a snapshot whose state is recorded in a published log that continues the node’s own is believed', (t) => {
  const verdict = verdictOf(right);
  const { snapshot, checkpoint } = published;
  t.deepEqual(verdict, { ok: true, snapshot, term: 1, publishedSize: checkpoint.size });
  t.true(verdictOf({ ...withoutPrefix, own: headOf(0) }).ok, 'an empty tree is continued by any');
});

test('a snapshot is refused for any part of its proof that is wrong', (t) => {
  const forgedState = text('a state that nobody recorded');
  const forgedRecord = encode({
    v: 1,
    type: 'stateDigest',
    term: 1,
    index: APPLIED + 1,
    time: 5n,
    size: contents.size,
    state: sha256(forgedState),
  });
  const { tail, edge } = published.recorded;
  const forgedTail = [...tail.slice(0, -1), text('a record that nobody made')];
  const shorter = new PublishedLedger({ ...contents, size: contents.size - 1 }).recorded;
  const cases: Record<string, readonly [Given, RegExp]> = {
    'a checkpoint that one member of three signed': [
      offered(new PublishedLedger({ ...contents, signers: ['tokyo'] })),
      /not published: belowQuorum/,
    ],
    'a record of the log that is no state digest': [
      withProof({ leaf: tail[0] as Uint8Array }),
      /names no record of a state digest/,
    ],
    'a digest that the log does not hold, for the state that it fits': [
      { ...withBody({ state: forgedState }), proof: { ...right.proof, leaf: forgedRecord } },
      /record of its digest is not in the published log/,
    ],
    'the path of another leaf': [
      withProof({ leafIndex: right.proof.leafIndex + 1 }),
      /record of its digest is not in the published log/,
    ],
    'another state than the recorded one': [
      withBody({ state: forgedState }),
      /its state is not the recorded one/,
    ],
    'half of a snapshot': [{ ...right, bytes: right.bytes.subarray(0, 1000) }, /cannot be read/],
    'the recorded state with an earlier tree': [
      withBody({ size: shorter.size, edge: shorter.edge, tail: shorter.tail }),
      /of another size than recorded/,
    ],
    'a last record that is not the one in the tree': [
      withBody({ tail: forgedTail }),
      /is not the one in the tree/,
    ],
    'the recorded state with another tree of that size': [
      withBody({ tail: forgedTail, edge: [forgedTail.map(leafHash), ...edge.slice(1)] }),
      /its tree is not a prefix of the published one/,
    ],
    'a node that already has more than the checkpoint covers': [
      { ...right, own: headOf(400) },
      /does not say how it continues this node’s tree of 400 leaves/,
    ],
    'nothing said of the node’s own tree': [withoutPrefix, /does not say how it continues/],
    'another history that the published one does not continue either: a lie, and no divergence': [
      withProof({
        prefix: { root: headOf(OWN, 'another history').root, path: right.proof.prefix?.path ?? [] },
      }),
      /does not say how it continues/,
    ],
  };
  for (const [what, [given, fault]] of Object.entries(cases)) {
    const verdict = verdictOf(given);
    t.false(verdict.ok, what);
    if (verdict.ok) continue;
    t.regex(verdict.fault, fault, what);
    t.false(verdict.diverged, what);
  }
});

test('a node whose own tree is not continued by the published one learns that it diverged', (t) => {
  const verdict = verdictOf({ ...right, own: headOf(OWN, 'another history') });
  t.like(verdict, { ok: false, diverged: true });
});
