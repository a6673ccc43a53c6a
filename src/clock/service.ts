/**
 * The node's clock, as the rest of the node uses it. `startClock` starts a worker thread (./worker.ts), which
 * talks to the time sources and the peers. The returned `ClockService` tells the time with its error bound,
 * reports every change as an event, and passes the node's instructions to the worker. This side also writes
 * the clock's *memory*, the file with what the clock must remember across a restart.
 *
 * `reading()` never waits for the worker. It takes the state that the worker published last, and extends the
 * error bound to the instant of the call. A stalled or dead worker therefore makes readings wider and their
 * state worse, but never makes them wrong.
 */

import { randomBytes } from 'node:crypto';
import { Worker } from 'node:worker_threads';
import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import type { ClockReading, TaiNs } from '#base/time/types.js';
import type { ClockInput, ClockReleaseOrder, ReleaseWhat, WithoutInputTime } from './core/inputs.js';
import type { ClockEvent } from './core/events.js';
import { freshMemory, type ClockMemory } from './core/memory.js';
import type { BoundLimits, MachineLimits, PolicyLimits } from './core/machine.js';
import { profiles, tolerantProfile, type ClockProfile, type ProfileName } from './core/profile.js';
import { effectiveTable, mergeEarlierEntries, type LeapKnowledge } from './core/leap/leap-policy.js';
import { ClockError } from './errors.js';
import { MemoryWriter, loadMemory, readOscillatorIdentity, type LoadedMemory } from './memory-file.js';
import { readWall } from './monotonic.js';
import type { PeerKey } from './peer-keys.js';
import { ClockReader } from './reader.js';
import { createSharedState } from './shared-state.js';
import { checkSources, largestLeastError, workerSource, type ClockSourceOptions } from './source-options.js';
import { startStallMonitor } from './stall-monitor.js';
import type {
  ClockStatus,
  FromWorker,
  ToWorker,
  Transport,
  WorkerPeers,
  WorkerStart,
} from './worker-protocol.js';

export interface ClockOptions {
  /** At least one with the role `reference`. */
  readonly sources: readonly ClockSourceOptions[];
  /**
   * The name of a polling profile. Benchmarks pass a whole profile instead, because they cannot wait half an
   * hour until the oscillator's rate is measured.
   */
  readonly profile: ProfileName | ClockProfile;
  /** The limits until `setLimits` is first called, in this run or an earlier one. Default 10 ms and 50 ms. */
  readonly limits?: BoundLimits;
  /** Assumed bound of the oscillator's rate error, parts per billion. Default: the profile's 15 ppm. */
  readonly rho?: { readonly floorPpb: bigint };
  /**
   * The file for the clock's memory: the oscillator's drift, the highest time ever served, the polling
   * budget, the epoch, and the stops that only an operator can release. Without this file, every start is a
   * first start.
   */
  readonly memoryPath?: string;
  /** If true, the memory file must exist, and the clock is quarantined if it is missing. Default: false. */
  readonly hasRunBefore?: boolean;
  /** UDP addresses at which this node and its peers compare clocks. Left out for a single clock. */
  readonly peering?: WorkerPeers;
  /**
   * The command interface of the chronyd that disciplines the host's clock. At a first start, the node's
   * clock trusts no rate of the oscillator until that chronyd has settled.
   */
  readonly hostChronyd?: { readonly address: string; readonly port: number } | null;
  /** VMClock device, which reports disruptions of a virtual machine. Default: /dev/vmclock0, if it exists. */
  readonly vmClockPath?: string;
  /** File with the name of the kernel's clocksource. Default: that of Linux. */
  readonly clocksourcePath?: string;
  /** The leap-second list and operators' entries at the start. Default: the built-in table and no entries. */
  readonly leap?: LeapKnowledge;
}

export interface ClockService {
  /** The time now with its bound. Never blocks, never throws; check `state` before use. */
  reading(): ClockReading;
  /** @returns a function that ends the subscription */
  on(listener: (event: ClockEvent) => void): () => void;
  /** Counters and last measurement of each source, what is known of each peer's clock, and the next possible leap second. */
  status(): Promise<ClockStatus>;
  /**
   * Carries out an operator's release, which the caller must have recorded first.
   * @param what `latch` ends a quarantine, a dispute, a stop for an absurd rate, or the pause after a
   *   server's DENY. `highWater` clears the highest time ever served, after a forward jump has moved it into
   *   the future. `leap` clears a contradiction about a leap second
   * @param number grows with every release for this node. A release whose number is not larger than the last
   *   one has been carried out already, and does nothing
   */
  release(what: ReleaseWhat, number: number): void;
  /**
   * Passes the releases that were on the node's disk when it started, so that the clock carries out those
   * that it has missed. A clock that is new or has lost its memory treats all of them as carried out.
   */
  releasesOnRecord(releases: readonly ClockReleaseOrder[]): void;
  /** Sets the keys agreed with a peer, newest first. They are kept in the memory of this process only. */
  setPeerKeys(peer: string, keys: readonly PeerKey[]): void;
  /** Sets the clocks to compare with, when the members of the cluster change. Does nothing without `peering`. */
  setPeers(peers: Omit<WorkerPeers, 'listen'>): void;
  /** Runs this many rounds among the peers without the usual pause, because a caller waits for their outcome. */
  requestPeerRounds(rounds: number): void;
  /** Called after every round that was requested; `reading()` has the outcome. @returns a function that ends the subscription */
  onPeerRound(listener: () => void): () => void;
  /** Called when a peer's datagrams have just stopped, or are back. @returns a function that ends the subscription */
  onPeerQuiet(listener: (peer: string, isQuiet: boolean) => void): () => void;
  /** Stops the worker and writes the memory. The bound of later readings goes on growing. */
  stop(): Promise<void>;
  /** The table that converts between TAI and UTC: the approved list, plus operators' entries beyond its end. */
  readonly leapTable: LeapTable;
  /** Replaces what is known of leap seconds; takes effect at once. */
  setLeap(leap: LeapKnowledge): void;
  readonly limits: MachineLimits;
  /** Applies the limits of a policy at once, and keeps them for the next start. */
  setLimits(limits: PolicyLimits): void;
  /**
   * The buffer in which the worker publishes its state. With this buffer and `leapTable`, another thread can
   * make a `ClockReader`.
   */
  readonly shared: SharedArrayBuffer;
}

function profileOf({ profile: given, rho, sources }: ClockOptions): ClockProfile {
  const profile = tolerantProfile(
    typeof given === 'string' ? profiles[given] : given,
    largestLeastError(sources),
  );
  if (rho === undefined) return profile;
  // The rate error assumed for an unmeasured oscillator must not be below the floor for a measured one.
  const rhoColdPpb = rho.floorPpb > profile.rhoColdPpb ? rho.floorPpb : profile.rhoColdPpb;
  return { ...profile, rhoFloorPpb: rho.floorPpb, rhoColdPpb };
}

function startMessage(options: ClockOptions, shared: SharedArrayBuffer, loaded: LoadedMemory): WorkerStart {
  const profile = profileOf(options);
  checkSources(options.sources);
  const sources = options.sources.map((source) => workerSource(source, profile));
  return {
    shared,
    sources,
    profile,
    limits: options.limits ?? { syncNs: 10_000_000n, holdNs: 50_000_000n },
    leap: options.leap ?? { list: builtinLeapTable, entries: [] },
    memory: loaded.memory,
    seed: randomBytes(4).readUInt32BE(),
    peering: options.peering ?? null,
    hostChronyd: options.hostChronyd ?? null,
    probed: { vmClock: options.vmClockPath, clocksource: options.clocksourcePath },
  };
}

class RunningClock implements ClockService {
  readonly shared: SharedArrayBuffer;
  #leap: LeapKnowledge;
  #leapTable: LeapTable;
  readonly #worker: Worker;
  readonly #transports: ReadonlyMap<string, Transport>;
  /** Number of NTS key establishments so far, by source. */
  readonly #establishments = new Map<string, number>();
  readonly #reader: ClockReader;
  readonly #writer: MemoryWriter | null;
  readonly #listeners = new Set<(event: ClockEvent) => void>();
  readonly #roundListeners = new Set<() => void>();
  readonly #quietListeners = new Set<(peer: string, isQuiet: boolean) => void>();
  readonly #statusRequests = new Map<
    number,
    { resolve: (status: ClockStatus) => void; reject: (error: Error) => void }
  >();
  /** Stops the stall monitor, which starts when the worker is ready. */
  #stopStallMonitor: () => void = () => undefined;
  /** Resolves when the worker has sent its last message or exited. Its thread may live on for minutes if a name lookup hangs. */
  readonly #ended: Promise<void>;
  #nextRequest = 1;
  /** Why the worker ended, with its stack. */
  #failure = 'no reason is known';
  /** Listeners have been notified that the memory cannot be written. */
  #cannotWrite = false;
  #alive = true;
  #stopping = false;

  constructor(
    start: WorkerStart,
    worker: Worker,
    writer: (onWritten: (failure: Error | null) => void) => MemoryWriter | null,
  ) {
    this.#worker = worker;
    this.shared = start.shared;
    this.#transports = new Map(start.sources.map(({ name, transport }) => [name, transport]));
    this.#writer = writer((failure) => this.#onMemoryWritten(failure));
    // Include the leap seconds that operators entered in earlier runs, as the worker does. UTC is needed
    // before the node has replayed the log that holds those entries.
    this.#leap = mergeEarlierEntries(start.leap, start.memory.leapEntries);
    this.#leapTable = effectiveTable(this.#leap);
    this.#reader = new ClockReader({ shared: start.shared, table: this.#leapTable });
    this.#ended = new Promise((resolve) => {
      worker.once('exit', () => {
        this.#onExit();
        resolve();
      });
      worker.on('message', (message: FromWorker) => {
        this.#receive(message);
        if (message.kind === 'stopped') resolve();
      });
    });
    worker.on(
      'error',
      (error: unknown) =>
        (this.#failure = error instanceof Error ? (error.stack ?? error.message) : String(error)),
    );
  }

  reading(): ClockReading {
    return this.#reader.reading();
  }

  on(listener: (event: ClockEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  setPeerKeys(peer: string, keys: readonly PeerKey[]): void {
    this.#post({ kind: 'peerKeys', peer, keys });
  }

  setPeers(peers: Omit<WorkerPeers, 'listen'>): void {
    this.#post({ kind: 'peers', ...peers });
  }

  requestPeerRounds(rounds: number): void {
    this.#input({ kind: 'peerRounds', rounds });
  }

  onPeerRound(listener: () => void): () => void {
    this.#roundListeners.add(listener);
    return () => this.#roundListeners.delete(listener);
  }

  onPeerQuiet(listener: (peer: string, isQuiet: boolean) => void): () => void {
    this.#quietListeners.add(listener);
    return () => this.#quietListeners.delete(listener);
  }

  get limits(): MachineLimits {
    return this.#reader.published().limits;
  }

  setLimits(limits: PolicyLimits): void {
    this.#input({ kind: 'limits', limits });
  }

  get leapTable(): LeapTable {
    return this.#leapTable;
  }

  setLeap(leap: LeapKnowledge): void {
    // The worker uses the new table a moment later than this thread. That does no harm: no sample is used so close to a leap
    // second.
    this.#leap = mergeEarlierEntries(leap, this.#leap.entries);
    this.#leapTable = effectiveTable(this.#leap);
    this.#reader.table = this.#leapTable;
    this.#input({ kind: 'leapKnowledge', leap });
  }

  status(): Promise<ClockStatus> {
    return new Promise((resolve, reject) => {
      if (!this.#alive) {
        reject(new ClockError('CLOCK_WORKER_FAILED', 'the clock worker has stopped; restart the node'));
        return;
      }
      const request = this.#nextRequest++;
      this.#statusRequests.set(request, { resolve, reject });
      this.#post({ kind: 'status', request });
    });
  }

  release(what: ReleaseWhat, number: number): void {
    this.#input({ kind: 'release', what, number });
  }

  releasesOnRecord(releases: readonly ClockReleaseOrder[]): void {
    this.#input({ kind: 'releasesOnRecord', releases });
  }

  async stop(): Promise<void> {
    if (!this.#stopping) {
      this.#stopping = true;
      this.#stopStallMonitor();
      this.#post({ kind: 'stop' });
    }
    await this.#ended;
    await this.#writer?.flushed();
  }

  /** Emits an anomaly that was found by this thread, not by the worker. */
  report(code: 'memoryRejected' | 'persistFailed' | 'persistRecovered', detail: string): void {
    this.#emit({ kind: 'anomaly', ...this.#time(), code, source: null, detail });
  }

  #input(input: WithoutInputTime<ClockInput>): void {
    this.#post({ kind: 'input', input });
  }

  #post(message: ToWorker): void {
    if (this.#alive) this.#worker.postMessage(message);
  }

  #receive(message: FromWorker): void {
    switch (message.kind) {
      case 'ready':
        this.#stopStallMonitor = startStallMonitor(
          () => this.#reader.heartbeat(),
          (silentForNs) => this.#onStall(silentForNs),
        );
        return;
      case 'event':
        this.#emit(message.event);
        return;
      case 'begun':
        this.#writer?.write(message.memory);
        void (this.#writer?.flushed() ?? Promise.resolve()).then(() => this.#post({ kind: 'remembered' }));
        return;
      case 'memory':
        this.#store(message.memory, message.ticket);
        return;
      case 'stopped':
        this.#writer?.write(message.memory);
        return;
      case 'clocksource':
        this.#writer?.changeClocksource(message.clocksource);
        return;
      case 'establish':
        this.#establish(message.source);
        return;
      case 'peerRound':
        for (const listener of this.#roundListeners) listener();
        return;
      case 'peerQuiet':
        for (const listener of this.#quietListeners) listener(message.peer, message.isQuiet);
        return;
      case 'status':
        this.#statusRequests.get(message.request)?.resolve(message.status);
        this.#statusRequests.delete(message.request);
    }
  }

  #store(memory: ClockMemory, ticket: number | undefined): void {
    const reply = (isStored: boolean): void => {
      if (ticket !== undefined) this.#post({ kind: 'stored', ticket, isStored });
    };
    if (this.#writer === null) reply(true);
    else this.#writer.write(memory, reply);
  }

  /**
   * Reports when writing the memory begins to fail, and when it works again. Only changes are reported,
   * because a serving clock writes every second. If nobody listens yet, the report waits for the next write.
   */
  #onMemoryWritten(failure: Error | null): void {
    if (this.#cannotWrite === (failure !== null) || this.#listeners.size === 0) return;
    this.#cannotWrite = failure !== null;
    if (failure === null) this.report('persistRecovered', 'the clock memory can be written again');
    else this.report('persistFailed', `the clock memory cannot be written: ${failure.message}`);
  }

  /**
   * Establishes the keys for a source that uses Network Time Security (NTS). The TLS handshake runs on this
   * thread, because its milliseconds of computation would delay the worker. The code is loaded on demand,
   * because few nodes use NTS.
   */
  #establish(source: string): void {
    const transport = this.#transports.get(source);
    if (transport?.kind !== 'nts') return;
    const attempt = this.#establishments.get(source) ?? 0;
    this.#establishments.set(source, attempt + 1);
    void import('./nts/key-establishment.js')
      .then(({ establishKeys }) => establishKeys(transport, attempt))
      .then((result) => this.#post({ kind: 'established', source, result }));
  }

  #onExit(): void {
    this.#alive = false;
    this.#stopStallMonitor();
    for (const { reject } of this.#statusRequests.values()) {
      reject(
        new ClockError(
          'CLOCK_WORKER_FAILED',
          'the clock worker stopped before it answered; restart the node',
        ),
      );
    }
    this.#statusRequests.clear();
    if (this.#stopping) return;
    this.#emit({
      kind: 'anomaly',
      ...this.#time(),
      code: 'workerStopped',
      source: null,
      detail: `the clock worker ended by itself, and the node must be started again: ${this.#failure}`,
    });
  }

  #onStall(silentForNs: bigint): void {
    this.#emit({
      kind: 'anomaly',
      ...this.#time(),
      code: 'workerStalled',
      source: null,
      detail: `the clock worker has given no sign of life for ${silentForNs.toString()} ns`,
    });
  }

  #time(): { mono: ClockReading['mono']; tai: { earliest: TaiNs; latest: TaiNs } | null; epoch: number } {
    const { mono, epoch, earliest, latest } = this.reading();
    return { mono, epoch, tai: this.#reader.published().known === null ? null : { earliest, latest } };
  }

  #emit(event: ClockEvent): void {
    for (const listener of this.#listeners) listener(event);
  }
}

/**
 * The limit of the worker's heap. That heap holds about 7 MiB of live objects, and gains half a MiB of
 * garbage a minute. V8 collects when the heap is half way to this limit. Without a limit, the heap would grow
 * for an hour.
 */
const OLD_GENERATION_MIB = 32;

/**
 * Starts the clock. Resolves when the worker runs, which is before the clock is synchronised: watch
 * `reading().state` or the events for that. Subscribe to the events before you await anything else, because
 * events without a listener are lost.
 *
 * @throws ClockError `CLOCK_CONFIG_INVALID` for options that cannot work, `CLOCK_WORKER_FAILED` if the worker
 *   does not start
 */
export async function startClock(options: ClockOptions): Promise<ClockService> {
  const identity = readOscillatorIdentity(options.clocksourcePath);
  const { memoryPath } = options;
  const loaded: LoadedMemory =
    memoryPath === undefined
      ? { memory: freshMemory, problem: null }
      : loadMemory(memoryPath, identity, readWall(), options.hasRunBefore);
  const start = startMessage(options, createSharedState(), loaded);
  const worker = new Worker(new URL('./worker.js', import.meta.url), {
    workerData: start,
    name: 'taa-clock',
    resourceLimits: { maxOldGenerationSizeMb: OLD_GENERATION_MIB },
  });
  const clock = new RunningClock(start, worker, (onWritten) =>
    memoryPath === undefined ? null : new MemoryWriter(memoryPath, identity, onWritten),
  );
  await new Promise<void>((resolve, reject) => {
    const onMessage = (message: FromWorker): void => {
      if (message.kind !== 'ready') return;
      worker.off('message', onMessage);
      resolve();
    };
    worker.on('message', onMessage);
    worker.once('error', (cause) =>
      reject(new ClockError('CLOCK_WORKER_FAILED', 'the clock worker did not start', { cause })),
    );
    worker.once('exit', () =>
      reject(new ClockError('CLOCK_WORKER_FAILED', 'the clock worker ended at its start')),
    );
  });
  // Defer the report, because the caller can subscribe only after this function has returned.
  const { problem } = loaded;
  if (problem !== null) setImmediate(() => clock.report('memoryRejected', problem));
  return clock;
}
