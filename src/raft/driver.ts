/**
 * Runs one core on a disk, a network and timers: feeds it inputs one at a time and carries out its effects. It
 * decides nothing about consensus; what it is responsible for is *order*:
 *
 * - one synced write is outstanding at a time; what arrives meanwhile is gathered into the next (group commit);
 * - a message that asserts a durable fact leaves only after the write that it names;
 * - proposals of one turn, and those that arrive during the leader's own write, become one batch;
 * - after a stall of the process, messages that wait in the sockets are read before timers are judged, and
 *   those are judged once;
 * - a failed write, read or apply ends everything: nothing leaves afterwards.
 *
 * No promises and no clock of its own: the simulator runs this very code on virtual time.
 */

import { asError } from '#base/thrown.js';
import { durNs } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { clusterTag, decodeMessage, type ClusterTag } from './codec.js';
import { coreConfig } from './core-config.js';
import { RaftConfigError, type CoreConfig, type Nanos } from './core/config.js';
import type { Effect, Input, Proposal, ReadPurpose } from './core/effects.js';
import { createCore, type LoadedCore, type CoreState } from './core/state.js';
import { membershipStatus, nextDeadline, step } from './core/step.js';
import type {
  ChangeResult,
  MembershipStatus,
  ProposeResult,
  Raft,
  RaftOptions,
  RaftStatus,
  ReadResult,
} from './driver-api.js';
import { PersistGather } from './gather.js';
import { isContiguous, loadCore } from './loading.js';
import { incarnationBytes, incarnationOf, type MembershipTarget } from './membership.js';
import { Outbox } from './outbox.js';
import { PendingCalls } from './pending-calls.js';
import { statusOf } from './status.js';
import { logIndex, type Incarnation, type LogIndex, type NodeId } from './types.js';
import { StorageFailure } from './storage.js';

/** @throws RaftConfigError for options that cannot work */
export function createRaft(options: RaftOptions): Raft {
  return new Driver(options);
}

type Phase = 'created' | 'loading' | 'running' | 'stopped';

class Driver implements Raft {
  readonly #options: RaftOptions;
  readonly #config: CoreConfig;
  readonly #tag: ClusterTag;
  readonly #outbox: Outbox;
  readonly #origin: bigint;
  #phase: Phase = 'created';
  #core: CoreState | null = null;

  /** Inputs not yet stepped. Callbacks that fire inside a step queue here, so that steps never nest. */
  #inbox: Input[] = [];
  #draining = false;

  readonly #gather = new PersistGather();
  /** Sequence of the outstanding write, or 0. */
  #writing = 0;
  /** True while the next write waits for the messages of this turn of the event loop to be sent. */
  #writeHeld = false;
  /** Outstanding reads: a truncating write below their end waits, and a compaction above their start. */
  readonly #reads = new Set<{ readonly from: LogIndex; readonly to: LogIndex }>();
  /** Up to where the store is to trim, as soon as no read is in the way. */
  #trimTo: LogIndex | null = null;

  #proposals: Proposal[] = [];
  #flushScheduled = false;
  readonly #pendingCalls = new PendingCalls();
  #newReads: number[] = [];
  /** The last incarnation seen of each peer, as bytes and as text: saves a conversion per message. */
  readonly #peerIncarnations = new Map<
    NodeId,
    { readonly bytes: Uint8Array; readonly incarnation: Incarnation }
  >();

  #cancelTimer: (() => void) | null = null;
  #timerAt: Nanos = Infinity;
  #mayLead = true;
  #ready = true;
  #lacksHistory = false;

  constructor(options: RaftOptions) {
    this.#options = options;
    this.#config = coreConfig(options);
    this.#tag = clusterTag(options.clusterId);
    const sender = { tag: this.#tag, id: options.id, incarnation: incarnationBytes(options.incarnation) };
    this.#outbox = new Outbox(sender, options.transport);
    this.#origin = options.mono();
  }

  start(ready: () => void): void {
    if (this.#phase !== 'created') throw new RaftConfigError('start was called twice', 'create a new one');
    this.#phase = 'loading';
    this.#options.transport.onMessage((from, bytes) => {
      this.#receive(from, bytes);
    });
    this.#options.transport.onPeerLost((peer) => {
      this.#enqueue({ kind: 'peerLost', peer });
    });
    const loading = (): boolean => this.#phase === 'loading';
    loadCore(this.#options, loading, (error, stored) => {
      if (stored === undefined) this.#fail(error ?? new StorageFailure('load the log', null));
      else this.#run(stored, ready);
    });
  }

  propose(payloads: readonly Uint8Array[], done: (result: ProposeResult) => void): void {
    if (payloads.length === 0) throw new RaftConfigError('nothing was proposed', 'give at least one payload');
    if (this.#phase !== 'running') {
      this.#options.timers.after(durNs(0n), () => {
        done({ status: 'notLeader', leader: null });
      });
      return;
    }
    const request = this.#pendingCalls.addProposal(done);
    this.#proposals.push({ from: 'local', request, payloads });
    this.#scheduleFlush();
  }

  transferLeadership(target: NodeId | null, done: (transferred: boolean) => void): void {
    const request = this.#pendingCalls.addTransfer(done);
    if (this.#isRunning()) this.#enqueue({ kind: 'transfer', request, target });
    else this.#pendingCalls.answer({ kind: 'transferred', request, transferred: false });
  }

  membership(): MembershipStatus {
    if (this.#core !== null) return membershipStatus(this.#core);
    const { index, membership } = this.#options.membership;
    return { index, committed: true, membership, stable: { index, membership } };
  }

  changeMembership(target: MembershipTarget, done: (result: ChangeResult) => void): void {
    if (this.#phase !== 'running') {
      this.#options.timers.after(durNs(0n), () => {
        done({ status: 'notLeader', leader: null });
      });
      return;
    }
    const request = this.#pendingCalls.addChange(done);
    this.#enqueue({ kind: 'changeMembership', request, target });
  }

  readIndex(done: (result: ReadResult) => void): void {
    const request = this.#pendingCalls.addRead(done);
    if (this.#newReads.length === 0) {
      this.#options.timers.after(durNs(0n), () => {
        this.#flushReads();
      });
    }
    this.#newReads.push(request);
  }

  /** Reads from one turn of the event loop share one round of heartbeats, or one request to the leader. */
  #flushReads(): void {
    const requests = this.#newReads;
    this.#newReads = [];
    const refused = { status: 'notLeader', leader: null } as const;
    if (this.#isRunning()) this.#enqueue({ kind: 'read', requests });
    else this.#pendingCalls.answer({ kind: 'read', requests, result: refused });
  }

  status(): RaftStatus {
    return statusOf(this.#options.id, this.#core);
  }

  ledgerPosition(synced: LogIndex, complete: boolean): void {
    this.#enqueue({ kind: 'ledger', synced, complete });
  }

  discardUpTo(to: LogIndex): void {
    this.#options.store.retire?.(to);
    this.#enqueue({ kind: 'giveUp', to });
  }

  peerQuiet(peer: NodeId, isQuiet: boolean): void {
    this.#enqueue({ kind: 'peerQuiet', peer, isQuiet });
  }

  stop(): void {
    this.#end();
    this.#pendingCalls.end();
  }

  // ---- start

  #run(stored: LoadedCore, ready: () => void): void {
    try {
      this.#core = createCore(this.#config, stored, this.#now());
    } catch (error) {
      this.#fail(asError(error));
      return;
    }
    this.#phase = 'running';
    this.#enqueue({ kind: 'start' });
    ready();
  }

  // ---- inputs

  #now(): Nanos {
    return Number(this.#options.mono() - this.#origin);
  }

  #receive(from: NodeId, bytes: Uint8Array): void {
    if (this.#phase !== 'running') return;
    const decoded = decodeMessage(this.#tag, bytes);
    // Ignore a message that is malformed, is from another cluster, or names another sender.
    if (!decoded.ok || decoded.from !== from) return;
    const { message } = decoded;
    const incarnation = this.#incarnationOf(from, decoded.incarnation);
    if (message.kind === 'forward') {
      const { term: meantFor, request, payloads } = message;
      this.#proposals.push({ from: 'peer', peer: from, incarnation, term: meantFor, request, payloads });
      this.#scheduleFlush();
      return;
    }
    if (message.kind === 'timeoutNow' || message.kind === 'heartbeat') this.#pollHost();
    this.#enqueue({ kind: 'message', from, incarnation, message });
  }

  #incarnationOf(from: NodeId, bytes: Uint8Array): Incarnation {
    const known = this.#peerIncarnations.get(from);
    if (known !== undefined && equalBytes(known.bytes, bytes)) return known.incarnation;
    const incarnation = incarnationOf(bytes);
    this.#peerIncarnations.set(from, { bytes: bytes.slice(), incarnation });
    return incarnation;
  }

  #enqueue(input: Input): void {
    if (this.#phase !== 'running') return;
    this.#inbox.push(input);
    if (!this.#draining) this.#drain();
  }

  #drain(): void {
    const core = this.#core;
    if (core === null) return;
    this.#draining = true;
    try {
      while (this.#inbox.length > 0) {
        this.#stepAll(core);
        this.#startWrite();
      }
    } catch (error) {
      // A broken invariant, or an apply that threw: stop before anything is sent on the basis of that state.
      this.#fail(asError(error));
    } finally {
      this.#draining = false;
    }
    if (!this.#isRunning()) return;
    this.#arm();
    if (this.#proposals.length > 0) this.#scheduleFlush();
  }

  /** Includes inputs that arrive during a step: the store or a caller may call back before it returns. */
  #stepAll(core: CoreState): void {
    for (let at = 0; at < this.#inbox.length && this.#isRunning(); at++) {
      const input = this.#inbox[at];
      if (input === undefined) continue;
      const effects = step(core, this.#now(), input);
      this.#carryOut(effects, at === this.#inbox.length - 1);
    }
    this.#inbox = [];
  }

  #isRunning(): boolean {
    return this.#phase === 'running';
  }

  // ---- effects

  #carryOut(effects: readonly Effect[], lastInput: boolean): void {
    let hasSent = false;
    for (const effect of effects) {
      if (effect.kind === 'persist') this.#gather.add(effect.seq, effect.batch);
      else if (effect.kind === 'send') hasSent = this.#outbox.post(effect) || hasSent;
    }
    // Start writing before entries are applied, which keeps this
    // thread busy; unless more inputs are about to join this write.
    if (hasSent) this.#writeAfterMessages();
    else if (lastInput) this.#startWrite();
    for (const effect of effects) {
      this.#perform(effect);
      if (!this.#isRunning()) return;
    }
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case 'send':
      case 'persist':
        return;
      case 'readEntries':
        this.#read(effect.purpose, effect.from, effect.to, effect.maxBytes);
        return;
      case 'compact':
        this.#trimTo = effect.to;
        this.#startCompaction();
        return;
      case 'apply':
        this.#options.apply(effect.entries);
        return;
      case 'applyLater':
        this.#options.timers.after(durNs(0n), () => {
          this.#enqueue({ kind: 'applyOn' });
        });
        return;
      case 'answer':
      case 'changed':
      case 'read':
      case 'transferred':
        this.#pendingCalls.answer(effect);
        return;
      case 'event':
        this.#options.onEvent(effect.event);
        return;
    }
  }

  // ---- disk

  /**
   * Followers can write as soon as they have the messages, which leave at the end of this turn. Waking
   * the local writer thread first might take the processor away from this one, and delay them by as much.
   */
  #writeAfterMessages(): void {
    if (this.#writeHeld || this.#writing !== 0 || this.#gather.seq === 0) return;
    this.#writeHeld = true;
    this.#options.timers.after(durNs(0n), () => {
      this.#writeHeld = false;
      this.#startWrite();
    });
  }

  #startWrite(): void {
    if (this.#writeHeld || this.#writing !== 0 || this.#gather.seq === 0 || !this.#isRunning()) return;
    const cut = this.#gather.truncateFrom;
    // Wait for earlier reads, which must not find their entries half truncated.
    if (cut !== undefined) for (const { to } of this.#reads) if (to >= cut) return;
    const { seq, batch } = this.#gather.take();
    this.#writing = seq;
    const startedAt = this.#options.mono();
    this.#options.store.persist(batch, (error) => {
      if (this.#phase !== 'running') return;
      if (error !== null) {
        this.#fail(new StorageFailure('write and sync the log', error));
        return;
      }
      this.#writing = 0;
      const durationNs = this.#options.mono() - startedAt;
      this.#options.onEvent({ kind: 'persisted', entries: batch.entries.length, durationNs });
      this.#outbox.persisted(seq);
      this.#enqueue({ kind: 'persisted', seq });
    });
  }

  #read(purpose: ReadPurpose, from: LogIndex, to: LogIndex, maxBytes: number): void {
    const range = { from, to };
    this.#reads.add(range);
    this.#options.store.read(from, to, maxBytes, (error, entries) => {
      if (this.#phase !== 'running') return;
      this.#reads.delete(range);
      if (error !== null || entries === undefined || !isContiguous(entries, from, to)) {
        this.#fail(new StorageFailure(`read entries ${from} to ${to}`, error));
        return;
      }
      this.#enqueue({ kind: 'entriesRead', purpose, from, entries });
      this.#startCompaction();
    });
  }

  /** Trims in the background, alongside writes and reads. It waits only for reads of the entries that it removes. */
  #startCompaction(): void {
    const to = this.#trimTo;
    if (to === null || !this.#isRunning()) return;
    for (const { from } of this.#reads) if (from <= to) return;
    this.#trimTo = null;
    const startedAt = this.#options.mono();
    this.#options.store.compact(to, (error) => {
      if (!this.#isRunning()) return;
      if (error !== null) {
        this.#fail(new StorageFailure(`trim the log up to entry ${to}`, error));
        return;
      }
      const firstIndex = logIndex(to + 1);
      const durationNs = this.#options.mono() - startedAt;
      this.#options.onEvent({ kind: 'compacted', firstIndex, durationNs });
      this.#enqueue({ kind: 'compacted' });
    });
  }

  // ---- proposals

  #scheduleFlush(): void {
    // A leader's next batch follows its outstanding write: meanwhile the proposals gather.
    if (this.#flushScheduled || (this.#writing !== 0 && this.#core?.role === 'leader')) return;
    this.#flushScheduled = true;
    this.#options.timers.after(durNs(0n), () => {
      this.#flushScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    const core = this.#core;
    if (core === null || this.#phase !== 'running' || this.#proposals.length === 0) return;
    if (this.#writing !== 0 && core.role === 'leader') return;
    const proposals = this.#proposals;
    this.#proposals = [];
    const time = core.role === 'leader' ? this.#options.stamp(core.log.lastTime) : null;
    this.#enqueue({ kind: 'propose', proposals, time });
  }

  // ---- time

  #arm(): void {
    const core = this.#core;
    if (core === null) return;
    const at = nextDeadline(core);
    // An armed timer that fires too early only arms the next one: cheaper than a new timer at every heartbeat.
    if (this.#timerAt <= at) return;
    this.#cancelTimer?.();
    this.#timerAt = at;
    const delay = Math.max(0, Math.ceil(at - this.#now()));
    this.#cancelTimer = this.#options.timers.after(durNs(BigInt(delay)), () => {
      this.#cancelTimer = null;
      this.#timerFired(at);
    });
  }

  #timerFired(due: Nanos): void {
    if (this.#phase !== 'running' || this.#core === null) return;
    const stalled = this.#now() - due > this.#config.electionMin / 2;
    if (!stalled) {
      this.#timerAt = Infinity;
      this.#tick(false);
      return;
    }
    // This process slept. Read everything that waits in the sockets first, then tick once.
    this.#cancelTimer = this.#options.timers.after(durNs(0n), () => {
      this.#cancelTimer = null;
      this.#timerAt = Infinity;
      this.#tick(true);
    });
  }

  #tick(stalled: boolean): void {
    const core = this.#core;
    if (core === null || this.#phase !== 'running') return;
    if (this.#now() < nextDeadline(core)) {
      this.#arm();
      return;
    }
    this.#pollHost();
    this.#enqueue({ kind: 'tick', stalled });
  }

  #pollHost(): void {
    const { mayLead, ready: isReady } = this.#options;
    const leads = mayLead();
    if (leads !== this.#mayLead) {
      this.#mayLead = leads;
      this.#enqueue({ kind: 'mayLead', value: leads });
    }
    const lacksHistory = this.#options.lacksHistory?.() ?? false;
    const ready = isReady?.() ?? true;
    if (lacksHistory !== this.#lacksHistory) {
      this.#lacksHistory = lacksHistory;
      this.#enqueue({ kind: 'lacksHistory', value: lacksHistory });
    }
    if (ready !== this.#ready) {
      this.#ready = ready;
      this.#enqueue({ kind: 'ready', value: ready });
    }
  }

  // ---- end

  #fail(error: Error): void {
    if (this.#phase === 'stopped') return;
    this.#end();
    // Report the error before any caller is answered: a caller, such as a node that is stopping, might go on to write.
    this.#options.onFatal(error);
    this.#pendingCalls.end();
  }

  #end(): void {
    this.#phase = 'stopped';
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#outbox.close();
    this.#inbox = [];
    this.#proposals = [];
  }
}
