/** Tests how a node serves Raft entries, state snapshots and records to peers that are catching up. */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../../../support/audit/memory-ledger-store.js';
import type { RecordedState } from '#audit/kept-snapshot.js';
import { encodeSnapshot } from '#audit/snapshot.js';
import { decodeSnapshotMessage, type SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { SnapshotServer } from '#node/core/catch-up/snapshot-server.js';
import { MemoryLogStore } from '../../../../support/raft/memory-log-store.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import { tileKey } from '#node/store/ledger/values.js';
import { monoNs, NS_PER_S } from '#base/time/types.js';
import { sha256 } from '#base/crypto.js';

const entry = (index: number, inTerm: number): Entry => ({
  index: logIndex(index),
  term: term(inTerm),
  kind: 'command',
  time: 0n,
  payload: Uint8Array.of(index),
});

/** A node that has applied `appliedIndex` of these entries, with checkpoints published up to a size. */
function serverOf(entries: readonly Entry[], appliedIndex: number) {
  const log = new MemoryLogStore();
  log.persist({ entries }, () => undefined);
  const store = new MemoryLedgerStore();
  const state = { published: 0, now: monoNs(0n), answers: [] as (SnapshotMessage | null)[] };
  const server = new SnapshotServer({
    ledger: Ledger.restore(null, store),
    store: {
      readTile: (level, index, done) => {
        // As on a disk, where a place has eight octets.
        tileKey(level, index);
        store.readTile(level, index, done);
      },
      readBundle: (index, done) => store.readBundle(index, done),
      readBodies: (after, maxBytes, done) => store.readBodies(after, maxBytes, done),
      readCheckpoint: (size, done) => store.readCheckpoint(size, done),
    },
    newest: () => ({ size: state.published, note: new Uint8Array(0) }),
    members: () => [],
    log: () => ({ firstIndex: 1, appliedIndex }),
    readLog: (from, to, maxBytes, done) => log.read(from, to, maxBytes, done),
    complete: () => true,
    hasBodies: () => true,
    send: (_to, message) => void state.answers.push(decodeSnapshotMessage(message)),
    wanted: () => undefined,
    mono: () => state.now,
  });
  return { server, state };
}

test('who repairs a log gets what is applied here, not what is only known to be committed', (t) => {
  // Entry 3 is a deposed leader's: the committed one of term 2 is still on its way to this disk.
  const { server, state } = serverOf([entry(1, 1), entry(2, 1), entry(3, 1)], 2);
  server.receive('n2', { kind: 'askEntries', from: 1 });
  server.receive('n2', { kind: 'askEntries', from: 3 });
  t.deepEqual(state.answers, [
    { kind: 'entries', from: 1, entries: [entry(1, 1), entry(2, 1)] },
    { kind: 'none', to: 'askEntries' },
  ]);
});

/** The state before entry `index` + 1, of 100 octets. */
const snapshot = (index: number): RecordedState => ({
  size: index,
  edge: [],
  tail: [],
  state: new Uint8Array(100).fill(index),
  index,
  term: 1,
  leaf: new Uint8Array(0),
  leafIndex: index,
});

test('the newest proven snapshot stays, however many come after it', (t) => {
  const { server, state } = serverOf([], 0);
  state.published = 11;
  for (let index = 10; index <= 100; index += 10) server.keep(snapshot(index));
  t.is(server.proven?.index, 10);
  state.published = 95;
  t.is(server.proven?.index, 90);
  server.keep(snapshot(110));
  t.is(server.proven?.index, 90);
});

test('a snapshot stays while a peer pulls it, however many are proven meanwhile, and no longer', (t) => {
  const { server, state } = serverOf([], 0);
  const first = encodeSnapshot(snapshot(10));
  const ask = (peer: string, at: number): SnapshotMessage | null | undefined => {
    server.receive(peer, { kind: 'askPart', digest: sha256(first), at });
    return state.answers.pop();
  };
  state.published = 1000;
  server.keep(snapshot(10));
  for (let at = 0; at < 100; at += 10) {
    t.like(ask('n2', at), { kind: 'part', at });
    // What another peer pulls takes nothing from this one.
    server.receive('n3', { kind: 'askPart', digest: sha256(encodeSnapshot(snapshot(at))), at: 0 });
    server.keep(snapshot(20 + at));
    state.now = monoNs(state.now + 60n * NS_PER_S);
  }
  state.now = monoNs(state.now + 60n * NS_PER_S);
  server.keep(snapshot(120));
  t.like(ask('n2', 0), { kind: 'none' });
});

test('who has fewer records than the asker needs does not say that there are no more bodies', (t) => {
  const { server, state } = serverOf([], 0);
  server.receive('n2', { kind: 'askBodies', after: new Uint8Array(32), size: 0 });
  server.receive('n2', { kind: 'askBodies', after: new Uint8Array(32), size: 1 });
  t.deepEqual(state.answers, [
    { kind: 'bodies', after: new Uint8Array(32), bodies: [] },
    { kind: 'none', to: 'askBodies' },
  ]);
});

test('a snapshot that another node offered is had here as well, once that node is gone', (t) => {
  const { server, state } = serverOf([], 0);
  const bytes = encodeSnapshot(snapshot(10));
  const digest = sha256(bytes);
  server.keep(snapshot(10));
  server.receive('n2', { kind: 'askPart', digest, at: 60 });
  t.deepEqual(state.answers, [{ kind: 'part', digest, at: 60, bytes: bytes.subarray(60) }]);
});

test('a request for a tile far beyond the tree is answered with none', (t) => {
  const { server, state } = serverOf([], 0);
  server.receive('n2', { kind: 'askTiles', level: 6, index: Number.MAX_SAFE_INTEGER, count: 1 });
  t.deepEqual(state.answers, [{ kind: 'none', to: 'askTiles' }]);
});
