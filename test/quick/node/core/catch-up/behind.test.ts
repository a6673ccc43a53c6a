/** Tests which requests a node with missing log entries or records sends to its peers until it has caught up. Time is virtual, and the peers are stubs. */

import test from 'ava';
import { fillStart } from '#audit/fill.js';
import type { LogRepairDeps } from '#node/core/catch-up/log-repair.js';
import type { SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { MemoryLogStore } from '../../../../support/raft/memory-log-store.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import { encode } from '#base/cbor.js';
import { nodeIn } from '../../../../support/node/core/asking-node.js';

const entry = (index: number): Entry => ({
  index: logIndex(index),
  term: term(1),
  kind: 'command',
  time: 0n,
  payload: Uint8Array.of(1),
});

/** A log that ends at entry 500 and once reached to 1,000. */
function damagedLog() {
  const store = new MemoryLogStore();
  const entries = Array.from({ length: 500 }, (_, i) => entry(i + 1));
  const hardState = { term: term(1), vote: null, commit: logIndex(500) };
  store.persist({ hardState, entries }, () => undefined);
  const state = { repaired: false };
  const repair: LogRepairDeps = {
    until: 1000,
    store,
    installed: null,
    repaired: () => (state.repaired = true),
    fatal: (error) => {
      throw error;
    },
  };
  return { repair, state };
}

const trimmed = (from: number): SnapshotMessage => ({ kind: 'trimmed', from, firstIndex: 901 });

test('a log damaged further back than peers’ logs reach, under a newer ledger: a newer snapshot is pulled to its end', (t) => {
  const parts = 8;
  const part = new Uint8Array(1000);
  const digest = new Uint8Array(32);
  const none = new Uint8Array(0);
  const leaf = encode({ v: 1, type: 'stateDigest', index: 1002, time: 0n, term: 1, size: 0, state: digest });
  const proof = { leaf, leafIndex: 0, publication: { path: [], note: none, consistency: [] } };
  const { state, run } = nodeIn({
    repair: damagedLog().repair,
    answer: (asked) => {
      if (asked.kind === 'askEntries') return trimmed(asked.from);
      if (asked.kind === 'askPart') return { kind: 'part', digest, at: asked.at, bytes: part };
      if (asked.kind !== 'askSnapshot') return null;
      return { kind: 'snapshot', digest, length: parts * part.length, term: 1, have: asked.have, proof };
    },
  });
  run(2);
  const wanted = state.asked.flatMap((asked) => (asked.kind === 'askSnapshot' ? [asked.least] : []));
  t.is(wanted[0], 1001, 'an older one would change nothing here');
  const places = state.asked.flatMap((asked) => (asked.kind === 'askPart' ? [asked.at] : []));
  t.deepEqual(
    places.slice(0, parts),
    Array.from({ length: parts }, (_, i) => i * part.length),
  );
});

test('a log is repaired by the one peer that still has the entries, while no snapshot can be made', (t) => {
  const { repair, state } = damagedLog();
  const { run } = nodeIn({
    repair,
    answer: (asked, peer) => {
      if (asked.kind !== 'askEntries') return { kind: 'none', to: asked.kind };
      if (peer === 'n2') return trimmed(asked.from);
      const entries = Array.from({ length: 100 }, (_, i) => entry(asked.from + i));
      return { kind: 'entries', from: asked.from, entries };
    },
  });
  run(10);
  t.true(state.repaired);
});

test('a peer cannot raise the term of a node that repairs its log', (t) => {
  const { repair, state } = damagedLog();
  const { run } = nodeIn({
    repair,
    answer: (asked, peer) => {
      if (asked.kind !== 'askEntries') return null;
      const inTerm = term(peer === 'n2' ? Number.MAX_SAFE_INTEGER : 1);
      const entries = Array.from({ length: 100 }, (_, i) => ({ ...entry(asked.from + i), term: inTerm }));
      return { kind: 'entries', from: asked.from, entries };
    },
  });
  run(10);
  t.true(state.repaired);
  repair.store.load((_error, snapshot) => t.is(snapshot?.hardState.term, term(1)));
});

test('what a snapshot left out is fetched on when another snapshot turned out not to be needed', (t) => {
  const size = 5000;
  const origin = { appliedIndex: 700, appliedTerm: 1, time: 0n, size, present: 0, next: fillStart(size, 0) };
  const { catchUp, state, run } = nodeIn({
    origin,
    answer: (asked) => ({ kind: 'none', to: asked.kind }),
  });
  catchUp.requestSnapshot(1101);
  run(1);
  t.true(catchUp.behind);
  // Another leader's log reached further back.
  state.appliedIndex = 1200;
  run(1);
  t.false(catchUp.behind);
  state.asked.length = 0;
  run(10);
  t.true(state.asked.some(({ kind }) => kind === 'askBodies'));
});
