/** Tests that a lagging node still catches up over a link so slow that each response takes longer than the usual timeout. */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../../support/audit/memory-ledger-store.js';
import { BulkRequest, type BulkPeers } from '#node/core/catch-up/bulk-request.js';
import { LedgerFill } from '#node/core/catch-up/ledger-fill.js';
import { LogRepair } from '#node/core/catch-up/log-repair.js';
import { decodeSnapshotMessage, type SnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { SnapshotPull } from '#node/core/catch-up/snapshot-pull.js';
import { MemoryLogStore } from '../../../support/raft/memory-log-store.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import { durNs, monoNs, NS_PER_MS } from '#base/time/types.js';
import { encode } from '#base/cbor.js';
import { EMPTY_ROOT } from '#evidence/log/merkle.js';
import { sha256 } from '#base/crypto.js';
import { newLife, Scheduler } from '../../../support/simulation/scheduler.js';
import { simulatedVerifier } from '../../../support/simulation/environment/signatures.js';
import { S } from '../../../support/simulation/units.js';

/** Answers that each of these needs, if none comes twice. */
const NEEDED = 6;
/** A large bundle, at 2 Mbit/s. */
const ANSWER = 60 * S;
const HOUR = 3600 * S;

interface Fetching {
  receive(from: string, message: SnapshotMessage): void;
  tick(): void;
}

const unexpected = (what: unknown): never => {
  throw what instanceof Error ? what : new Error(JSON.stringify(what));
};

/** Four peers know everything; what they say comes over one line, one answer after the other. @returns how many came */
function answersUntilDone(
  answer: (asked: SnapshotMessage) => SnapshotMessage,
  begin: (net: BulkPeers, done: () => void) => Fetching,
): number {
  const scheduler = new Scheduler();
  const timers = scheduler.timersFor(newLife(), 1);
  let lineIsFree = 0;
  let answers = 0;
  const state = { isDone: false };
  const send = (to: string, bytes: Uint8Array): boolean => {
    const asked = decodeSnapshotMessage(bytes) ?? unexpected('what nobody can read');
    lineIsFree = Math.max(lineIsFree, scheduler.now) + ANSWER;
    scheduler.after(lineIsFree - scheduler.now, () => {
      answers += 1;
      fetching.receive(to, answer(asked));
    });
    return true;
  };
  const mono = () => monoNs(BigInt(scheduler.now));
  const peers = () => ['n2', 'n3', 'n4', 'n5'];
  const fetching = begin({ peers, send, mono, timers, rate: 1 << 20 }, () => (state.isDone = true));
  const tick = (): void => {
    fetching.tick();
    timers.after(durNs(100n * NS_PER_MS), tick);
  };
  tick();
  while (!state.isDone && scheduler.step(HOUR));
  return state.isDone ? answers : Infinity;
}

test('a log is repaired over a slow line', (t) => {
  const entry = (index: number): Entry => ({
    index: logIndex(index),
    term: term(1),
    kind: 'command',
    time: 0n,
    payload: Uint8Array.of(1),
  });
  const answers = answersUntilDone(
    (asked) =>
      asked.kind === 'askEntries'
        ? { kind: 'entries', from: asked.from, entries: [entry(asked.from)] }
        : unexpected(asked),
    (net, repaired) => {
      const store = new MemoryLogStore();
      const deps = {
        until: NEEDED,
        store,
        installed: null,
        repaired,
        trimmed: unexpected,
        fatal: unexpected,
      };
      const repair = new LogRepair(net, deps);
      repair.start();
      return {
        tick: () => repair.tick(),
        receive: (from, message) =>
          message.kind === 'entries' ? repair.receive(from, message) : unexpected(message),
      };
    },
  );
  t.true(answers < 4 * NEEDED, `${answers}`);
});

test('a snapshot comes in parts over a slow line', (t) => {
  const part = new Uint8Array(1000);
  const digest = new Uint8Array(32);
  const none = new Uint8Array(0);
  const leaf = encode({ v: 1, type: 'stateDigest', index: 2, time: 0n, term: 1, size: 0, state: digest });
  const proof = { leaf, leafIndex: 0, publication: { path: [], note: none, consistency: [] } };
  const length = (NEEDED - 1) * part.length;
  let hasAll = false;
  const answers = answersUntilDone(
    (asked) => {
      if (asked.kind !== 'askPart') return { kind: 'snapshot', digest, length, term: 1, have: 0, proof };
      hasAll ||= asked.at + part.length === length;
      return { kind: 'part', digest, at: asked.at, bytes: part };
    },
    (net, done) => {
      const pull = new SnapshotPull({
        ...net,
        own: () => ({ size: 0, root: EMPTY_ROOT }),
        appliedIndex: () => 0,
        policyAfter: unexpected,
        verifier: simulatedVerifier,
        install: unexpected,
        diverged: unexpected,
      });
      pull.start(1);
      return {
        receive: (from, message) => pull.receive(from, message),
        tick: () => {
          if (hasAll) done();
          pull.tick();
        },
      };
    },
  );
  t.true(answers < 4 * NEEDED, `${answers}`);
});

test('a ledger is filled over a slow line', (t) => {
  const salt = new Uint8Array(16);
  const bodies = Array.from({ length: NEEDED - 1 }, (_, at) => {
    const bytes = Uint8Array.of(at);
    return { hash: sha256(Buffer.concat([salt, bytes])), salt, bytes };
  }).sort((a, b) => Buffer.compare(a.hash, b.hash));
  const answers = answersUntilDone(
    (asked) => {
      if (asked.kind !== 'askBodies') return unexpected(asked);
      const next = bodies.find(({ hash }) => Buffer.compare(hash, asked.after) > 0);
      return { kind: 'bodies', after: asked.after, bodies: next === undefined ? [] : [next] };
    },
    (net, done) => {
      const store = new MemoryLedgerStore();
      const ledger = Ledger.restore(null, store);
      const next = { kind: 'body', after: new Uint8Array(32) } as const;
      const origin = { appliedIndex: 1, appliedTerm: 1, time: 0n, size: 1, present: 0, next };
      const fill = new LedgerFill(origin, {
        ...net,
        mayMarkBodies: () => false,
        ledger,
        store,
        done,
        fatal: unexpected,
      });
      fill.start();
      return fill;
    },
  );
  t.true(answers < 4 * NEEDED, `${answers}`);
});

test('a long wait for data that no peer has does not lengthen the timeout for a slow line', (t) => {
  const scheduler = new Scheduler();
  const timers = scheduler.timersFor(newLife(), 1);
  const asked: number[] = [];
  const send = (): boolean => {
    asked.push(scheduler.now);
    if (scheduler.now < 30 * S) timers.after(durNs(NS_PER_MS), () => request.tryNextPeer());
    else if (answered === null) timers.after(durNs(NS_PER_MS), () => request.answered((answered = 0)));
    return true;
  };
  let answered: number | null = null;
  const mono = () => monoNs(BigInt(scheduler.now));
  const net = { peers: () => ['n2', 'n3'], send, mono, timers, rate: 1 << 20 };
  const request = new BulkRequest(net, () => ({ kind: 'askSnapshot', least: 1, have: 0 }));
  const tick = (): void => {
    request.tick();
    timers.after(durNs(100n * NS_PER_MS), tick);
  };
  tick();
  while (scheduler.step(40 * S));
  const [unanswered = 0, next = Infinity] = asked.filter((at) => at >= 30 * S).slice(1);
  t.true(next - unanswered < 5 * S, `${next - unanswered}`);
});
