/**
 * Tests a restart after a Raft snapshot was installed but before the log was updated. Entries that follow the snapshot's last entry in the
 * log stay, and all others are discarded (the known bugs M2 and M3 of the lists in test/support/simulation).
 */

import test from 'ava';
import type { LoadedCore } from '#raft/core/state.js';
import { loadCore } from '#raft/loading.js';
import { encodeMembership } from '#raft/membership.js';
import { MemoryLogStore } from '../../support/raft/memory-log-store.js';
import type { LogBase } from '#raft/storage.js';
import { logIndex, nodeId, term, type Entry } from '#raft/types.js';
import { votersNamed } from '../../support/raft/members.js';

const hardState = { term: term(2), vote: nodeId('n1'), commit: logIndex(0) };
const at = (index: number, of: number): LogBase => ({ index: logIndex(index), term: term(of), time: 0n });

/** Entries 1 to 5; the last one takes in n4, and nobody has committed it. */
const entries = [1, 1, 2, 2, 2].map((of, place): Entry => ({
  ...at(place + 1, of),
  kind: place === 4 ? 'config' : 'command',
  payload: place === 4 ? encodeMembership(votersNamed(['n1', 'n2', 'n3', 'n4'])) : new Uint8Array(3),
}));

/** A start with the snapshot. @returns what the core would begin with; undefined if the power went before */
function start(store: MemoryLogStore, installed: LogBase): LoadedCore | undefined {
  const membership = {
    asOf: installed.index,
    index: logIndex(0),
    membership: votersNamed(['n1', 'n2', 'n3']),
  };
  let found: LoadedCore | undefined;
  loadCore(
    { store, appliedIndex: installed.index, installed, membership },
    () => true,
    (error, storedLog) => {
      if (error !== null) throw error;
      found = storedLog;
    },
  );
  return found;
}

const whole = { log: [1, 2, 3, 4, 5], memberships: [5], vote: 'n1' };

for (const [what, snapshot, left] of [
  ['ends in the log: all of it stays', at(3, 2), whole],
  ['ends before the log, which was trimmed: all of it stays', at(1, 1), { ...whole, log: [3, 4, 5] }],
  ['ends where the log has another entry: nothing stays', at(3, 3), { log: [], memberships: [], vote: null }],
  ['ends behind the log: nothing stays', at(7, 2), { log: [], memberships: [], vote: 'n1' }],
] as const) {
  test(`a snapshot that ${what}, wherever the power went meanwhile`, (t) => {
    for (const power of ['stays', 'goes before the write', 'goes after the write']) {
      let works = true;
      const store = new MemoryLogStore({
        defer: (kind, task) => {
          if (works || kind !== 'persist') task();
        },
      });
      store.persist({ hardState, entries }, () => undefined);
      if (left.log[0] === 3) store.compact(logIndex(2), () => undefined);
      if (power !== 'stays') {
        works = false;
        start(store, snapshot);
        store.crash(power === 'goes after the write');
        works = true;
      }
      const storedLog = start(store, snapshot);
      const first = storedLog?.firstIndex ?? 0;
      t.deepEqual(
        {
          log: store.durable.entries.slice(first - 1).map(({ index }) => Number(index)),
          memberships: storedLog?.laterMemberships.map(({ index }) => Number(index)),
          vote: storedLog?.hardState.vote,
        },
        left as unknown,
        `power ${power}`,
      );
      t.is(Number(storedLog?.lastIndex), left.log.at(-1) ?? Number(snapshot.index));
    }
  });
}
