/**
 * The worker thread of a node's clock, which ./service.ts starts. The thread owns the sockets and timers: it
 * passes each response and timer tick to the clock's logic (./core/discipline.ts), and carries out the effects that
 * come back. Nothing else runs on its event loop, so a busy main thread does not delay the time stamps of
 * packets.
 *
 * Invariant: a new state is published to shared memory before any message about it is sent. A listener that
 * reads the clock on an event therefore sees the change.
 */

import { createHistogram } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import { isScarce } from './core/budget.js';
import { Discipline } from './core/discipline.js';
import type { ClockEffect, ClockInput, WithoutInputTime } from './core/inputs.js';
import type { PeersConfig } from './core/peers.js';
import { ChronydLink } from './chronyd/link.js';
import { queryChronyd } from './chronyd/query.js';
import { hostProbes, type HostProbes } from './host-probes.js';
import { readMono, readWall } from './monotonic.js';
import { NtsLink } from './nts/link.js';
import { PeerSocket } from './peer-socket.js';
import { SharedStateWriter } from './shared-state.js';
import { NtpLink, type LinkHost, type SourceLink } from './source-link.js';
import { StoredRequests } from './stored-requests.js';
import { raiseThreadPriority } from './thread-priority.js';
import type { FromWorker, ToWorker, WorkerPeers, WorkerSource, WorkerStart } from './worker-protocol.js';

/** Longest time between two heartbeats. */
const HEARTBEAT_MS = 100;
/** How often the slower checks of the host run: for a new clocksource, and for a step of the wall clock. */
const PROBE_EVERY_NS = 1_000_000_000n;
/** If two ticks are further apart than this, the process or the machine was paused. */
const PAUSED_NS = 500_000_000n;
/** How often the host's chronyd is asked during a first start, and how long it may take to answer. */
const CHRONYD_EVERY_MS = 1000;

function linkTo({ name, transport, profile }: WorkerSource, host: LinkHost): SourceLink {
  switch (transport.kind) {
    case 'ntp':
      return new NtpLink(name, transport, profile, host);
    case 'nts':
      return new NtsLink(name, profile, host);
    case 'chronyd':
      return new ChronydLink(name, transport, profile, host);
  }
}

class ClockWorker {
  readonly #send: (message: FromWorker) => void;
  readonly #shared: SharedStateWriter;
  readonly #discipline: Discipline;
  readonly #links: ReadonlyMap<string, SourceLink>;
  readonly #sources: readonly WorkerSource[];
  readonly #requests: StoredRequests;
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #probes: HostProbes;
  readonly #peering: WorkerPeers | null;
  readonly #hostChronyd: WorkerStart['hostChronyd'];
  #peers: PeerSocket | null = null;
  #probedMono = readMono();
  #tickedMono = readMono();
  /** How late the ticks came, in nanoseconds. */
  readonly #delay = createHistogram();
  #nextTick: NodeJS.Timeout | null = null;
  #nextTickMono = 0n;
  #stopped = false;

  constructor(start: WorkerStart, send: (message: FromWorker) => void) {
    this.#send = send;
    this.#shared = new SharedStateWriter(start.shared);
    const host: LinkHost = {
      handle: (input) => this.#handle(input),
      later: (ms, task) => this.#later(ms, task),
      establish: (source) => send({ kind: 'establish', source }),
    };
    this.#links = new Map(start.sources.map((source) => [source.name, linkTo(source, host)]));
    this.#sources = start.sources;
    this.#requests = new StoredRequests({
      mono: readMono,
      later: (ms, task) => this.#later(ms, task),
      store: (ticket) => send({ kind: 'memory', memory: this.#discipline.memory(), ticket }),
    });
    const { peering, hostChronyd } = start;
    this.#hostChronyd = hostChronyd;
    this.#peering = peering;
    this.#probes = hostProbes(start.probed);
    this.#discipline = new Discipline(
      {
        ...start,
        hasChronyd: hostChronyd !== null,
        ...(peering === null ? {} : { peers: peersOf(peering) }),
      },
      start.memory,
      { mono: readMono(), wallNs: readWall() },
    );
  }

  /**
   * Asks the main thread to store the clock's memory. The worker runs only after the answer `remembered`,
   * because two things must be on disk first. The new epoch must be stored before a reading can carry it. The
   * time of this start must be stored before a server is asked, so that a node that keeps crashing right
   * after its start still keeps to its polling interval.
   */
  begin(): void {
    this.#send({ kind: 'begun', memory: this.#discipline.memory() });
  }

  #run(): void {
    // The wait for the disk must not count as a pause of this thread.
    this.#tickedMono = readMono();
    this.#shared.publish(this.#discipline.published());
    this.#shared.heartbeat(this.#tickedMono);
    // The caller of startClock subscribes when it gets this message. An event sent earlier would be lost.
    this.#send({ kind: 'ready' });
    if (this.#peering !== null) this.#peers = this.#openPeers(this.#peering);
    for (const link of this.#links.values()) link.start();
    this.#tick();
    void this.#watchChronyd();
  }

  async #watchChronyd(): Promise<void> {
    if (this.#hostChronyd === null || !this.#discipline.awaitsChronyd) return;
    const { address, port } = this.#hostChronyd;
    const view = await queryChronyd(address, port, CHRONYD_EVERY_MS).view.catch(() => null);
    this.#handle({ kind: 'hostView', view: view && { ...view, wallNs: readWall() } });
    this.#later(CHRONYD_EVERY_MS, () => void this.#watchChronyd());
  }

  receive(message: ToWorker): void {
    switch (message.kind) {
      case 'remembered':
        if (!this.#stopped) this.#run();
        return;
      case 'stored':
        if (!this.#stopped) this.#requests.onStored(message.ticket, message.isStored);
        return;
      case 'input':
        this.#handle(message.input);
        return;
      case 'peerKeys':
        this.#peers?.setKeys(message.peer, message.keys);
        return;
      case 'peers':
        this.#peers?.setPeers(message.peers);
        this.#handle({ kind: 'peers', peers: peersOf(message) });
        return;
      case 'status':
        this.#send({
          kind: 'status',
          request: message.request,
          status: {
            ...this.#discipline.status(),
            workerDelayMs: this.#delay.percentile(99) / 1e6,
            kernelStamps: [...this.#links].flatMap(([source, { stamps }]) =>
              stamps === undefined ? [] : [{ source, ...stamps }],
            ),
            negotiatedPorts: new Map([...this.#links].map(([name, link]) => [name, link.negotiatedPort])),
          },
        });
        return;
      case 'established': {
        const link = this.#links.get(message.source);
        if (link instanceof NtsLink && !this.#stopped) link.established(message.result);
        return;
      }
      case 'stop':
        this.#stop();
    }
  }

  #stop(): void {
    // Tick once more. Readers have been served time since the last tick, and the highest served time that is
    // stored below must cover their readings.
    this.#handle({ kind: 'tick' });
    this.#stopped = true;
    this.#peers?.close();
    if (this.#nextTick !== null) clearTimeout(this.#nextTick);
    for (const link of this.#links.values()) link.close();
    for (const timer of this.#timers) clearTimeout(timer);
    this.#send({ kind: 'stopped', memory: this.#discipline.memory(true) });
  }

  #handle(input: WithoutInputTime<ClockInput>): void {
    if (this.#stopped) return;
    const effects = this.#discipline.handle({ mono: readMono(), wallNs: readWall(), ...input });
    this.#shared.publish(this.#discipline.published());
    for (const effect of effects) this.#execute(effect);
    this.#armTick();
  }

  #openPeers({ listen, peers }: WorkerPeers): PeerSocket {
    return new PeerSocket({
      ...listen,
      peers,
      stampAt: (mono) => this.#discipline.stampAt(mono),
      ownState: () => this.#discipline.ownClockState(),
      onAsked: (peer) => {
        if (this.#discipline.askedBy(peer, readMono())) this.#handle({ kind: 'tick' });
      },
      onAnswer: (peer, round, exchange) => this.#handle({ kind: 'peerAnswer', peer, round, exchange }),
      onFailure: (detail) => this.#handle({ kind: 'peerSocketFailed', detail }),
    });
  }

  #execute(effect: ClockEffect): void {
    switch (effect.kind) {
      case 'ask':
        this.#ask(effect.source, effect.address);
        return;
      case 'askPeers':
        this.#peers?.ask(effect.round, effect.peers);
        return;
      case 'peerRound':
      case 'peerQuiet':
        this.#send(effect);
        return;
      case 'event':
        this.#send({ kind: 'event', event: effect.event });
        return;
      case 'remember':
        this.#send({ kind: 'memory', memory: this.#discipline.memory() });
    }
  }

  #ask(source: string, address: string): void {
    const profile = this.#sources.find(({ name }) => name === source)?.profile;
    const send = (): void => this.#links.get(source)?.ask(address);
    const drop = (): void => this.#handle({ kind: 'notSent', source, address });
    if (profile !== undefined && isScarce(profile)) this.#requests.hold({ source, profile, send, drop });
    else send();
  }

  #tick(): void {
    const mono = readMono();
    const late = mono - this.#tickedMono;
    this.#tickedMono = mono;
    this.#nextTick = null;
    // Check the host first. A disruption since the last tick must be published before the heartbeat marks the
    // state as current.
    this.#probe(mono, late > PAUSED_NS);
    if (late > PAUSED_NS) this.#handle({ kind: 'paused', forNs: late });
    this.#handle({ kind: 'tick' });
    this.#shared.heartbeat(mono);
  }

  /** Keeps one tick scheduled: for the next poll, or for the next heartbeat if that is due earlier. */
  #armTick(): void {
    if (this.#stopped) return;
    const now = readMono();
    const latest = this.#tickedMono + BigInt(HEARTBEAT_MS) * 1_000_000n;
    const poll = this.#discipline.nextPollMono();
    const next = poll < latest ? poll : latest;
    if (this.#nextTick !== null && this.#nextTickMono <= next) return;
    if (this.#nextTick !== null) clearTimeout(this.#nextTick);
    this.#nextTickMono = next;
    const ms = next > now ? Number((next - now) / 1_000_000n) + 1 : 1;
    const due = now + BigInt(ms) * 1_000_000n;
    this.#nextTick = setTimeout(() => {
      // A histogram takes no value below 1.
      this.#delay.record(Math.max(1, Number(readMono() - due)));
      this.#tick();
    }, ms);
  }

  /**
   * Looks for signs that the host has disturbed the oscillator, such as a suspend or a moved virtual machine.
   * @param now also runs the slower checks, even if they are not due
   */
  #probe(mono: bigint, now: boolean): void {
    const disrupted = this.#probes.machineDisrupted();
    if (disrupted !== null) this.#handle({ kind: 'machineDisrupted', detail: disrupted });
    // Check for a suspend at every tick. Until the suspend is noticed, the served time lags by its length.
    const slept = this.#probes.slept();
    if (slept > 0n) this.#handle({ kind: 'suspended', forNs: slept });
    if (!now && slept === 0n && mono - this.#probedMono < PROBE_EVERY_NS) return;
    this.#probedMono = readMono();
    const clocksource = this.#probes.newClocksource();
    if (clocksource !== null) {
      this.#send({ kind: 'clocksource', clocksource });
      this.#handle({
        kind: 'machineDisrupted',
        detail: `the kernel measures time by ${clocksource} now, another oscillator`,
      });
    }
    const stepped = this.#probes.wallStepped();
    if (stepped !== 0n && slept === 0n) this.#handle({ kind: 'wallStepped', byNs: stepped });
  }

  #later(ms: number, task: () => void): void {
    // A name lookup may finish after the stop. A new timer would then keep this thread, and so the process, alive.
    if (this.#stopped) return;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      if (!this.#stopped) task();
    }, ms);
    this.#timers.add(timer);
  }
}

const peersOf = ({ peers, votes: own }: Omit<WorkerPeers, 'listen'>): PeersConfig => ({
  peers: peers.map(({ name, votes }) => ({ name, votes })),
  votes: own,
});

if (parentPort !== null) {
  raiseThreadPriority();
  const port = parentPort;
  const worker = new ClockWorker(workerData as WorkerStart, (message) => port.postMessage(message));
  port.on('message', (message: ToWorker) => {
    worker.receive(message);
    if (message.kind === 'stop') port.close();
  });
  worker.begin();
}
