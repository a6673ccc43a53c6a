/** Simulates a node that fetches missing data, such as a Raft snapshot, on virtual time. The test scripts the responses of the node's peers. */

import { Ledger } from '#audit/ledger.js';
import { MemoryLedgerStore } from '../../audit/memory-ledger-store.js';
import type { LedgerSnapshot, LedgerOrigin } from '#audit/storage.js';
import { CatchUp } from '#node/core/catch-up/catch-up.js';
import type { LogRepairDeps } from '#node/core/catch-up/log-repair.js';
import {
  decodeSnapshotMessage,
  encodeSnapshotMessage,
  type SnapshotMessage,
} from '#node/core/catch-up/snapshot-messages.js';
import type { ProvenSnapshot } from '#node/core/catch-up/snapshot-pull.js';
import { durNs, monoNs, NS_PER_MS } from '#base/time/types.js';
import { nodeVerifier } from '#base/crypto.js';
import { newLife, Scheduler } from '../../simulation/scheduler.js';
import { S } from '../../simulation/units.js';
import { testPolicy } from '../../evidence/log-keys.js';

const TICK = durNs(100n * NS_PER_MS);
/** An answer takes this long: several ticks pass while a snapshot comes in parts. */
const ROUND_TRIP_MS = 60;

export interface World {
  /** What a peer says to a question; null for nothing. */
  readonly answer: (asked: SnapshotMessage, peer: string) => SnapshotMessage | null;
  readonly origin?: LedgerOrigin;
  readonly repair?: LogRepairDeps;
  /** What its ledger begins with; empty if left out. */
  readonly snapshot?: LedgerSnapshot;
  /** Bytes a second that it pulls. */
  readonly rate?: number;
  /** How long the next answer takes. */
  readonly roundTripMs?: () => number;
  readonly hasEarlyVoting?: boolean;
  /** The version that a peer's program supports; by default unknown. */
}

/** A node that has applied 1,000 entries, with two peers. */
export function nodeIn(world: World) {
  const { answer, origin, repair, snapshot, rate, roundTripMs = () => ROUND_TRIP_MS } = world;
  const scheduler = new Scheduler();
  const timers = scheduler.timersFor(newLife(), 1);
  const store = new MemoryLedgerStore();
  const ledger = Ledger.restore(snapshot ?? null, store);
  const state = {
    appliedIndex: 1000,
    asked: [] as SnapshotMessage[],
    installed: null as ProvenSnapshot | null,
    /** Its ledger has all that a snapshot had left out. */
    completed: false,
    diverged: null as string | null,
  };
  const nothing = (): void => undefined;
  const send = (to: string, bytes: Uint8Array): boolean => {
    const message = decodeSnapshotMessage(bytes);
    if (message === null) throw new Error('it sent what nobody can read');
    state.asked.push(message);
    const reply = answer(message, to);
    const roundTrip = durNs(BigInt(roundTripMs()) * NS_PER_MS);
    if (reply !== null) timers.after(roundTrip, () => catchUp.receive(to, encodeSnapshotMessage(reply)));
    return true;
  };
  const catchUp: CatchUp = new CatchUp({
    environment: {
      mono: () => monoNs(BigInt(scheduler.now)),
      timers,
      transport: {
        send: (to, _lane, _kind, bytes) => send(to, bytes),
        onMessage: nothing,
        onPeerLost: nothing,
        setDirectory: nothing,
        onRefused: nothing,
        onHistory: nothing,
        incarnationOf: () => null,
      },
      verifier: nodeVerifier,
    },
    store,
    ledger,
    rate,
    origin: origin ?? null,
    kept: null,
    begun: true,
    pace: { bytes: 1e9, interval: durNs(10n ** 15n) },
    peers: () => ['n2', 'n3'],
    hasEarlyVoting: () => world.hasEarlyVoting ?? false,
    policyAfter: () => testPolicy(),
    members: () => [],
    newest: () => null,
    appliedIndex: () => state.appliedIndex,
    appliedBytes: () => 0,
    log: () => ({ firstIndex: 1, appliedIndex: state.appliedIndex, term: 3 }),
    readLog: nothing,
    repair: repair ?? null,
    proposeDigest: nothing,
    install: (snapshot) => (state.installed = snapshot),
    completed: () => (state.completed = true),
    recordsSought: nothing,
    diverged: (detail) => (state.diverged = detail),
    fatal: (error) => {
      throw error;
    },
  });
  catchUp.start();
  const tick = (): void => {
    catchUp.tick(false);
    timers.after(TICK, tick);
  };
  tick();
  const run = (seconds: number): void => {
    const until = scheduler.now + seconds * S;
    while (scheduler.step(until));
  };
  return { catchUp, ledger, store, state, run };
}
