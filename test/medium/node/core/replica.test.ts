/** Tests that a node syncs its ledger and writes snapshots of its state often enough, but at a rate that a disk can sustain for years. */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import type { DetachedBody } from '#audit/types.js';
import { promisifyCall } from '#node/store/index.js';
import type { StateMachine } from '#state-machine/api.js';
import { lastCommitted } from '#node/core/replay.js';
import { MAX_REPLAY, Replica } from '#node/core/replica.js';
import { DEFAULT_LIMITS } from '#raft/timing.js';
import { logIndex, term } from '#raft/types.js';
import { durNs, monoNs } from '#base/time/types.js';
import { MemoryLedgerStore } from '../../../support/audit/memory-ledger-store.js';
import { S, SmallCluster } from '../../../support/node/core/small-cluster.js';

class CountingStore extends MemoryLedgerStore {
  snapshots = 0;
  syncs = 0;

  override write(...[writes, done]: Parameters<MemoryLedgerStore['write']>): void {
    if (writes.snapshot !== undefined) this.snapshots += 1;
    super.write(writes, done);
  }

  override sync(done: (error: Error | null) => void): void {
    this.syncs += 1;
    super.sync(done);
  }
}

/** A replica that syncs every ten seconds. `run` applies a number of entries each second. */
function replicaWith({ stateBytes = 1000, recordsPerEntry = 0, bodies = [] as DetachedBody[] } = {}) {
  let now = 0n;
  const store = new CountingStore();
  const leaves = Array.from({ length: recordsPerEntry }, () => new Uint8Array(1));
  const stateMachine = {
    snapshot: () => new Uint8Array(stateBytes),
    stateMachineVersion: (): number => 7,
    apply: () => ({ leaves, bodies, events: [], boundary: false }),
  };
  const ignored = (): void => undefined;
  const replica = new Replica(
    stateMachine as unknown as StateMachine,
    Ledger.restore(null, store),
    store,
    () => monoNs(now),
    { after: () => ignored },
    { appliedIndex: 0, appliedTime: 0n, keptIndex: 0 },
    durNs(10n * S),
    {
      boundary: ignored,
      event: ignored,
      recorded: ignored,
      grown: ignored,
      synced: ignored,
      fatal: (error) => {
        throw error;
      },
    },
  );
  const payload = new Uint8Array(0);
  const run = (seconds: number, entries: number): CountingStore => {
    for (let second = 0; second < seconds; second++) {
      for (let n = 0; n < entries; n++)
        replica.apply([
          { index: logIndex(replica.appliedIndex + 1), term: term(1), kind: 'command', time: 0n, payload },
        ]);
      now += S;
      replica.tick();
    }
    return store;
  };
  return { replica, stateMachine, run };
}

test('after the first snapshot, the next is written only when many entries or records would have to be replayed', (t) => {
  t.is(replicaWith({ recordsPerEntry: 2 }).run(600, 3).snapshots, 1);
  t.is(replicaWith().run(9, MAX_REPLAY / 4).snapshots, 3);
  t.is(replicaWith({ recordsPerEntry: MAX_REPLAY / 4 }).run(9, 1).snapshots, 3);
});

test('at full load, a large state is written at no more than a megabyte a second', (t) => {
  t.is(replicaWith({ stateBytes: 10_000_000 }).run(30, MAX_REPLAY).snapshots, 3);
});

test('a new version, an erasure and a stop each write a snapshot', (t) => {
  const { replica, stateMachine, run } = replicaWith();
  const store = run(5, 1);
  stateMachine.stateMachineVersion = () => 8;
  t.is(run(5, 1).snapshots, 2);
  replica.erase([]);
  t.is(store.snapshots, 3);
  replica.close(() => undefined);
  t.is(store.snapshots, 4);
});

test('a body can be read as soon as its entry is applied, and until it is erased', async (t) => {
  const body = { hash: new Uint8Array(32), salt: new Uint8Array(32), bytes: Uint8Array.of(1) };
  const { replica } = replicaWith({ bodies: [body] });
  const read = () => promisifyCall<DetachedBody | null>((done) => replica.readBody(body.hash, done));
  const payload = new Uint8Array(0);
  replica.apply([{ index: logIndex(1), term: term(1), kind: 'command', time: 0n, payload }]);
  t.deepEqual(await read(), body);
  replica.erase([body.hash]);
  await promisifyCall((done) => replica.close(done));
  t.is(await read(), null);
});

test('the ledger is synced at its interval whenever anything was written, with or without a snapshot', (t) => {
  const { replica, run } = replicaWith();
  t.like(run(60, 1), { snapshots: 1, syncs: 6 });
  t.like(run(60, 0), { syncs: 7, unsynced: 0 });
  replica.keepCheckpoint(1, Uint8Array.of(1));
  t.like(run(10, 0), { snapshots: 1, syncs: 8, unsynced: 0 });
});

test('a node that starts alone after a power cut has all that it had applied since its last snapshot', (t) => {
  const cluster = new SmallCluster(3, { limits: DEFAULT_LIMITS });
  cluster.begin();
  cluster.run(3n * S);
  cluster.append(600);
  cluster.run(5n * S);
  const node = cluster.node('n1');
  const contents = () => ({ head: node.head, state: node.core?.stateMachine.snapshot() });
  const before = contents();
  t.true(node.disk.ledgerReached < 30, 'no snapshot holds the appended records');
  for (const one of cluster.nodes) cluster.kill(one);
  cluster.boot(node);
  cluster.until(() => node.ready, 10n * S, 'the node has started');
  t.deepEqual(contents(), before);
});

test('a start replays only the entries that the last applied one proves to be committed', (t) => {
  const run = (first: number, inTerm: number) => ({ firstIndex: logIndex(first), term: term(inTerm) });
  const log = { termRuns: [run(1, 1), run(11, 3)], lastIndex: logIndex(20) };
  t.is(lastCommitted(log, { index: 15, term: 3 }), 15);
  t.is(lastCommitted(log, { index: 25, term: 3 }), 20, 'the disk was behind');
  t.is(lastCommitted(log, { index: 15, term: 4 }), 0, 'a later leader may have replaced these entries');
  t.is(lastCommitted(log, { index: 15, term: 1 }), 10);
});
