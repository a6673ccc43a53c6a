/**
 * Runs a scripted cluster and an SDK client in virtual time, with the faults that a test asks for. The client is the production state machine,
 * and this simulation only carries out its effects.
 */

import { DisciplinedClock } from '#sdk/core/disciplined-clock.js';
import type {
  ClientNotification,
  ClientEvent,
  ClientPorts,
  LinkFailure,
  OwnReading,
  ReceiptClaim,
  VerifiedCertificate,
} from '#sdk/core/events.js';
import type { LocalClocks, Stop, StoredStop } from '#sdk/core/interlock.js';
import { ClientSession } from '#sdk/core/session.js';
import { NS_PER_MS, NS_PER_S, clamp, clockReason, durNs, monoNs, taiNs } from '#base/time/types.js';
import type { ClockState, DurNs } from '#base/time/types.js';
import { decodeMap, asBytes } from '#base/cbor-reader.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type {
  AuditPolicyMessage,
  DeviceStateMessage,
  InstantMessage,
  OutcomeMessage,
  SessionRequest,
  SessionResponse,
} from '#platform/wire/messages.js';
import type { OpenComparison, TokenEntry, TokenNote } from '#sdk/core/tokens/token-entry.js';
import {
  decodeDeviceReport,
  type DeviceReport,
  type TokenFault,
  type TokenList,
} from '#evidence/device-reports.js';
import { tokenCount, type TokenListRecord } from '#evidence/token-lists.js';
import { readHostReport } from '#evidence/host-report.js';
import { readInterlockReport } from '#evidence/interlock-report.js';
import { Prng } from '../simulation/prng.js';
import { Scheduler } from '../simulation/scheduler.js';

export const MS = NS_PER_MS;
export const S = NS_PER_S;
export const CLUSTER = 'taa.test';
const EPOCH_TAI = 1_795_000_000n * S;
const PROBES = 3;
/** How a real node treats a slow client (src/node/core/sessions/client-measurement.ts). */
const MAX_PROBES = 32;
const BUSY_PAUSE = 200n * MS;
const ANSWER_DEADLINE = 2n * S;
/** After this long, gRPC gives up a silent connection, or an attempt to connect. */
const SILENCE_LIMIT = 16n * S;
const none = new Uint8Array(0);

export const policy: AuditPolicyMessage = {
  limit: durNs(500n * MS),
  interval: durNs(S),
  maxDelay: durNs(100n * MS),
  certificateLife: durNs(86_400n * S),
  lease: durNs(3n * S),
  voidAfter: durNs(5n * S),
};

type Send = (message: SessionResponse) => void;

/** The simulator's scheduler, counting in bigints like the SDK. */
class VirtualTime {
  readonly #scheduler = new Scheduler();

  get now(): bigint {
    return BigInt(this.#scheduler.now);
  }

  after(delay: bigint, task: () => void): () => void {
    return this.#scheduler.after(Number(delay), task);
  }

  step(until: bigint): boolean {
    return this.#scheduler.step(Number(until));
  }
}

/** What the nodes have in common: the log. */
export class VirtualCluster {
  readonly scheduler = new VirtualTime();
  readonly outcomes = new Map<number, OutcomeMessage>();
  readonly acknowledged: number[] = [];
  readonly measuredBy: string[] = [];
  policy: AuditPolicyMessage = policy;
  stop: Stop | null = null;
  /** False: its nodes do not name released stops in Welcome. */
  namesReleases = true;
  sequence = 0;
  certifiedAt = 0n;
  /** Two days, and the outages in them. */
  maxListDelay = 172_800n * S;
  hasRecordingUnit = false;
  /** The token lists on record. The proof of one is its position here. */
  readonly lists: TokenListRecord[] = [];
  /** All other reports that a node has received. */
  readonly reports: DeviceReport[] = [];
  /** No leader: nothing is committed. */
  halted = false;
  /** Its nodes go on probing while the round trips exceed `maxDelay`, and then call the audit inconclusive. */
  judgesDelay = false;
  commitTakes = 5n * MS;
  /** How far cluster time, which dates the records, is ahead of the truth. */
  timeAhead = 0n;
  verdict: (sequence: number) => Partial<OutcomeMessage> = () => ({});
  readonly nodes: ReadonlyMap<string, VirtualNode>;

  constructor(names: readonly string[] = ['n1', 'n2', 'n3']) {
    this.nodes = new Map(names.map((name, i) => [name, new VirtualNode(this, name, BigInt(i + 1) * MS)]));
  }

  node(name: string): VirtualNode {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  get truth(): bigint {
    return EPOCH_TAI + this.scheduler.now;
  }

  order(stop: Stop): void {
    this.stop = stop;
    for (const node of this.nodes.values()) node.broadcast({ kind: 'stopOrder', ...stop });
  }

  release(): void {
    this.stop = null;
    for (const node of this.nodes.values()) node.broadcast({ kind: 'stopRelease', order: 0 });
  }

  commit(done: () => void): void {
    if (this.halted) this.scheduler.after(50n * MS, () => this.commit(done));
    else this.scheduler.after(this.commitTakes, done);
  }
}

interface Session {
  readonly send: Send;
  session: Uint8Array;
  /** The stop order that Hello reported. */
  reported?: Stop | null;
  live: boolean;
  nonces: Uint8Array[];
  answers: (readonly [Uint8Array, bigint, bigint])[];
  probedAt: bigint;
  /** Whether a probe of this audit was answered within `maxDelay`. */
  wasFast: boolean;
  /** Of the answers. */
  timescale: 'tai' | 'utc';
}

export class VirtualNode {
  readonly name: string;
  /** One way. */
  latency: bigint;
  /** `dead`: connections break; `frozen`: nothing is answered any more, and nothing breaks. */
  state: 'up' | 'dead' | 'frozen' = 'up';
  clockState: ClockState = 'synchronised';
  clockError = 0n;
  uncertainty = MS;
  site: string;
  certified = true;
  takesProbedOffset = false;
  takesHostReport = false;
  /** What it says after Welcome; null: nothing, like a node of an early release. */
  deviceState: Partial<DeviceStateMessage> | null = null;
  /** Changes the record of a list, or gives the reason for refusing it. */
  onList: (list: TokenList) => Partial<TokenListRecord> | string = () => ({});
  /** It is busy with others, and says when to come back. */
  sendsAwayFor: DurNs | null = null;
  sentAway = 0;
  /** It is busy with others, and opens the session after this time. */
  lineTakes: DurNs | null = null;
  /** It has time and quorum, and what it measures is refused. */
  isRefused = false;
  /** From where the TSA is: it does not get there, and the node lives on. */
  unreachable = false;
  /** Messages of these kinds get lost on their way to the client. */
  readonly swallows = new Set<SessionResponse['kind']>();
  readonly heard: SessionRequest[] = [];
  /** Dies right after it has done this. */
  diesAfter: 'hello' | 'probe' | 'readings' | 'commit' | null = null;
  readonly #cluster: VirtualCluster;
  readonly #sessions = new Map<number, { session: Session; ended: () => void }>();
  readonly #lastArrival = { toNode: 0n, toClient: 0n };
  #silentUntil = 0n;

  constructor(cluster: VirtualCluster, name: string, latency: bigint) {
    this.#cluster = cluster;
    this.name = name;
    this.site = `site-${name}`;
    this.latency = latency;
  }

  open(link: number, send: Send, ended: (failure?: LinkFailure) => void): void {
    const { sendsAwayFor } = this;
    if (sendsAwayFor !== null && this.state === 'up') {
      this.sentAway += 1;
      const failure = {
        code: 'OVERLOADED',
        message: 'many clients',
        retryable: true,
        retryAfter: sendsAwayFor,
      };
      this.#cluster.scheduler.after(2n * this.latency, () => ended(failure));
      return;
    }
    if (this.state === 'dead' || this.unreachable) {
      const { scheduler } = this.#cluster;
      scheduler.after(clamp(this.#silentUntil - scheduler.now, MS, SILENCE_LIMIT), ended);
      return;
    }
    const deliver: Send = (message) => {
      const isSilent = this.#cluster.scheduler.now < this.#silentUntil;
      if (this.state === 'up' && !isSilent && !this.swallows.has(message.kind)) send(message);
    };
    const session: Session = {
      send: deliver,
      session: none,
      live: false,
      nonces: [],
      answers: [],
      probedAt: 0n,
      wasFast: false,
      timescale: 'tai',
    };
    this.#sessions.set(link, { session, ended });
  }

  hungUp(link: number): void {
    this.#sessions.delete(link);
  }

  kill(): void {
    this.state = 'dead';
    this.#dropSessions(MS);
  }

  /** The path to it loses every packet for so long. The open connections stay silent for ever. */
  fallSilent(length: bigint): void {
    const { scheduler } = this.#cluster;
    this.unreachable = true;
    this.#silentUntil = scheduler.now + length;
    scheduler.after(length, () => (this.unreachable = false));
    this.#dropSessions(SILENCE_LIMIT);
  }

  #dropSessions(noticedAfter: bigint): void {
    const broken = [...this.#sessions.values()];
    this.#sessions.clear();
    for (const { ended } of broken) this.#cluster.scheduler.after(noticedAfter, ended);
  }

  /** Carries a message of a session. Like TCP, it keeps the order when the latency falls. */
  carry(direction: 'toNode' | 'toClient', arrive: () => void): void {
    const { scheduler } = this.#cluster;
    const unhindered = scheduler.now + this.latency;
    const last = this.#lastArrival[direction];
    this.#lastArrival[direction] = unhindered > last ? unhindered : last;
    scheduler.after(this.#lastArrival[direction] - scheduler.now, arrive);
  }

  broadcast(message: SessionResponse): void {
    for (const { session } of this.#sessions.values()) if (session.live) session.send(message);
  }

  /** Waits for its quorum. */
  commit(done: () => void): void {
    if (this.certified) this.#cluster.commit(done);
    else this.#cluster.scheduler.after(50n * MS, () => this.commit(done));
  }

  /** It has time and can certify. */
  get fit(): boolean {
    return clockReason(this.clockState) === null && this.certified;
  }

  receive(link: number, message: SessionRequest): void {
    const session = this.#sessions.get(link)?.session;
    if (session === undefined || this.state !== 'up') return;
    this.heard.push(message);
    switch (message.kind) {
      case 'hello':
        session.session = message.session;
        session.reported = message.stopReport?.stop ?? null;
        if (this.lineTakes !== null) session.send({ kind: 'inLine', expected: this.lineTakes });
        this.#cluster.scheduler.after(this.lineTakes ?? 0n, () => this.commit(() => this.#welcome(session)));
        this.#mayDie('hello');
        break;
      case 'timeQuery': {
        const instant = this.instant();
        session.send({
          kind: 'time',
          nonce: message.nonce,
          received: instant,
          transmitted: instant,
          clockState: this.clockState,
          leap: 'none',
          uncertified: !this.certified,
        });
        break;
      }
      case 'auditRequest':
        this.#audit(session, message.request);
        break;
      case 'probeReply':
        this.#probeAnswered(session, message);
        break;
      case 'signedReadings':
        this.#measured(session, message);
        break;
      case 'fetchOutcome':
        session.send(this.#cluster.outcomes.get(message.request) ?? nothing(message.request, 'NOT_FOUND'));
        break;
      case 'stopAcknowledgement':
        this.#cluster.acknowledged.push(message.order);
        break;
      case 'deviceReport': {
        const report = decodeDeviceReport(CLUSTER, 'd1', message.statement);
        if (report === null) throw new Error('the client signed a malformed report');
        if (report.report === 'tokenList') this.commit(() => this.#recordList(session, report));
        else this.#cluster.reports.push(report);
        break;
      }
      case 'noticeAcknowledgement':
        break;
    }
  }

  #recordList(session: Session, list: TokenList): void {
    const { truth: time, certifiedAt, lists } = this.#cluster;
    const outcome = { kind: 'tokenListOutcome', at: taiNs(list.at), proof: none, reason: '' } as const;
    const change = this.onList(list);
    if (typeof change === 'string') {
      session.send({ ...outcome, reason: change });
      return;
    }
    const since = clamp(certifiedAt - 900n * S, time - this.#cluster.maxListDelay, time);
    const position = lists.push({
      ...list,
      device: 'd1',
      key: none,
      count: tokenCount(list, this.deviceState?.tokenLog?.takesConfirmed === true ? 11 : 10),
      time,
      since,
      until: time + 60n * S,
      ...change,
    });
    session.send({ ...outcome, proof: new TextEncoder().encode(String(position)) });
  }

  #welcome(session: Session): void {
    session.live = true;
    const { reported = null } = session;
    const isReleased = reported !== null && this.#cluster.stop === null && this.#cluster.namesReleases;
    session.send({
      kind: 'welcome',
      device: 'd1',
      node: this.name,
      site: this.site,
      policy: this.#cluster.policy,
      stop: this.#cluster.stop,
      lastSequence: this.#cluster.sequence,
      ...(isReleased ? { released: { order: reported.order } } : {}),
    });
    if (this.deviceState === null) return;
    const nothingOnRecord = { registered: [], announced: [], signerProblem: '', lastFault: taiNs(0n) };
    session.send({ kind: 'deviceState', ...nothingOnRecord, takesReports: true, ...this.deviceState });
  }

  #audit(session: Session, request: number): void {
    const known = this.#cluster.outcomes.get(request);
    if (known !== undefined) {
      session.send(known);
      return;
    }
    const reason = clockReason(this.clockState);
    if (reason !== null) {
      session.send(nothing(request, reason));
      return;
    }
    session.nonces = [];
    session.answers = [];
    session.wasFast = false;
    this.#probe(session, request);
    this.#mayDie('probe');
  }

  #probe(session: Session, request: number): void {
    const nonce = new Uint8Array(16).fill(session.nonces.length + 1);
    nonce[15] = request & 0xff;
    session.nonces.push(nonce);
    session.send({ kind: 'probe', request, nonce });
    const { scheduler, judgesDelay } = this.#cluster;
    session.probedAt = scheduler.now;
    if (!judgesDelay) return;
    scheduler.after(ANSWER_DEADLINE, () => {
      if (session.nonces.at(-1) !== nonce || session.answers.length === session.nonces.length) return;
      session.nonces = [];
      session.send(nothing(request, 'PROBE_TIMEOUT'));
    });
  }

  #probeAnswered(session: Session, reply: Extract<SessionRequest, { kind: 'probeReply' }>): void {
    const asked = session.nonces.at(-1);
    if (asked === undefined || !equalBytes(asked, reply.nonce)) return;
    session.answers.push([reply.nonce, reply.received, reply.transmitted]);
    session.timescale = reply.timescale;
    const request = asked[15] ?? 0;
    const { scheduler, judgesDelay } = this.#cluster;
    session.wasFast ||= !judgesDelay || scheduler.now - session.probedAt <= this.#cluster.policy.maxDelay;
    if (session.answers.length < PROBES) this.#probe(session, request);
    else if (!session.wasFast && session.answers.length < MAX_PROBES)
      scheduler.after(BUSY_PAUSE, () => this.#probe(session, request));
    else
      session.send({
        kind: 'readingsRequest',
        request,
        takesInterlock: this.deviceState?.takesWrongTokens,
        takesProbedOffset: this.takesProbedOffset,
        takesHostReport: this.takesHostReport,
      });
  }

  #measured(session: Session, message: Extract<SessionRequest, { kind: 'signedReadings' }>): void {
    const { request, statement } = message;
    requireStatement(statement, session, request);
    this.#mayDie('readings');
    this.commit(() => {
      if (this.isRefused) {
        session.send(nothing(request, 'COMMAND_REFUSED'));
        return;
      }
      if (!this.#cluster.outcomes.has(request)) {
        this.#cluster.sequence += 1;
        this.#cluster.certifiedAt = this.#cluster.truth;
        const { sequence } = this.#cluster;
        this.#cluster.measuredBy.push(this.name);
        const measuredAt = session.answers[0]?.[1] ?? 0n;
        const recordedAt = this.#cluster.truth + this.#cluster.timeAhead;
        const pass: OutcomeMessage = {
          kind: 'outcome',
          request,
          sequence,
          verdict: 'pass',
          reason: '',
          low: durNs(-MS),
          high: durNs(MS),
          receipt: new TextEncoder().encode(`receipt ${sequence} ${measuredAt} ${recordedAt}`),
          lease: this.#cluster.policy.lease,
          voided: false,
        };
        const tooSlow = { ...nothing(request, 'DELAY_TOO_LONG'), sequence };
        this.#cluster.outcomes.set(request, {
          ...(session.wasFast ? pass : tooSlow),
          ...this.#cluster.verdict(sequence),
        });
      }
      this.#mayDie('commit');
      const outcome = this.#cluster.outcomes.get(request);
      if (outcome !== undefined) session.send(outcome);
    });
  }

  instant(): InstantMessage {
    const best = this.#cluster.truth + this.clockError;
    return {
      earliest: taiNs(best - this.uncertainty),
      best: taiNs(best),
      latest: taiNs(best + this.uncertainty),
      taiMinusUtc: 37,
    };
  }

  #mayDie(step: NonNullable<VirtualNode['diesAfter']>): void {
    if (this.diesAfter !== step) return;
    this.diesAfter = null;
    this.kill();
  }
}

/** The statement must be over exactly what was answered: a client that signs anything else breaks every story. */
function requireStatement(statement: Uint8Array, session: Session, request: number): void {
  decodeMap(statement, 'readings', (reader) => {
    const said = reader.array('readings', (value, path) => {
      if (!Array.isArray(value)) throw new Error(path);
      const [nonce, received, transmitted] = value as [Uint8Array, bigint, bigint];
      return [asBytes(nonce, { length: 16 }, path), received, transmitted] as const;
    });
    const same = said.every((reading, i) => {
      const answer = session.answers[i];
      return (
        answer !== undefined &&
        equalBytes(reading[0], answer[0]) &&
        reading[1] === answer[1] &&
        reading[2] === answer[2]
      );
    });
    reader.optionalMap('interlock', readInterlockReport);
    reader.optionalMap('host', readHostReport);
    const whole =
      reader.uint('v') === 1 &&
      reader.text('cluster') === CLUSTER &&
      reader.text('device') === 'd1' &&
      equalBytes(reader.bytes('session'), session.session) &&
      reader.uint('request') === request &&
      reader.text('timescale') === session.timescale &&
      said.length === session.answers.length;
    if (!same || !whole) throw new Error('the client signed something else than it answered');
  });
}

const nothing = (request: number, reason: string): OutcomeMessage => ({
  kind: 'outcome',
  request,
  sequence: 0,
  verdict: 'inconclusive',
  reason,
  low: durNs(0n),
  high: durNs(0n),
  receipt: none,
  lease: durNs(0n),
  voided: false,
});

export interface ClientOptions {
  readonly notes?: ReadonlyMap<string, TokenNote>;
  readonly marked?: ReadonlySet<string>;
  /** The comparisons that earlier runs of this boot have stored. */
  readonly open?: ReadonlyMap<string, OpenComparison>;
  /** What the clocks of its machine have lost before it starts. */
  readonly paused?: bigint;
  readonly suspended?: bigint;
  readonly stored?: StoredStop;
  /** The TSA issues with a clock of its own that is off by this. */
  readonly ownOffset?: bigint;
  /** False: no file of chrony limits the slew of its Linux host. */
  readonly hasChronyFile?: boolean;
  /** False: it runs on another system than Linux. */
  readonly canBeSlewed?: boolean;
  readonly seed?: number;
  readonly journal?: Map<number, readonly TokenEntry[]>;
}

const CADENCE = durNs(50n * MS);
const SURVEY = 30n * S;

/** A TSA: the client's state machine with its effects carried out in virtual time. */
export class VirtualTsa {
  readonly session: ClientSession;
  readonly expired: TokenEntry[] = [];
  /** The tokens that were handed to the check of records. */
  readonly proven: TokenEntry[] = [];
  readonly lookedUp: TokenEntry[] = [];
  readonly notices: { readonly at: bigint; readonly notice: ClientNotification }[] = [];
  readonly certificates: VerifiedCertificate[] = [];
  /** What is on the TSA's disk. */
  disk: StoredStop;
  /** The nodes to which it has connected in advance. */
  readonly connected: string[] = [];
  storedFaults: readonly TokenFault[] = [];
  readonly journal: Map<number, readonly TokenEntry[]>;
  readonly notes: Map<string, TokenNote>;
  readonly marked: Set<string>;
  readonly open: Map<string, OpenComparison>;
  diskFails = false;
  /** Receipts that do not verify. */
  forged: (receipt: string) => boolean = () => false;
  suspended: bigint;
  /** The time that all clocks of its virtual machine have lost. */
  paused: bigint;
  /** Every instant at which the interlock was asked and said yes. */
  readonly issued: bigint[] = [];
  /** What was issued against the rules, as an observer from outside sees it. */
  readonly violations: string[] = [];
  readonly #observer = new Observer();
  ownOffset: bigint;
  ownClockFails = false;
  /** So much later than it should does its timer fire: other programs have the processor. */
  late = 0n;
  readonly #cluster: VirtualCluster;
  readonly #clock = new DisciplinedClock();
  readonly #ownClock: boolean;
  readonly #links = new Map<number, VirtualNode>();
  #running = true;
  #ticks = 0;
  /** What happens when its machine runs again; null while it runs. */
  #backlog: (() => void)[] | null = null;

  constructor(cluster: VirtualCluster, options: ClientOptions = {}) {
    this.#cluster = cluster;
    this.paused = options.paused ?? 0n;
    this.suspended = options.suspended ?? 0n;
    this.disk = options.stored ?? { kind: 'none' };
    this.#ownClock = options.ownOffset !== undefined;
    this.ownOffset = options.ownOffset ?? 0n;
    const random = new Prng(options.seed ?? 1);
    const ports: ClientPorts = {
      clocks: () => this.clocks(),
      ownClock: () => this.#reading(),
      random: (length) => random.bytes(length),
      sign: (statement) => statement.slice(0, 8),
      verify: (receipt, claim) => this.#verify(receipt, claim),
      interlockReport: () => ({
        checks: 'clock',
        probed: false,
        records: true,
        probedOffset: { low: 5n, high: 7n },
        wrongProbe: { low: 8n, high: 9n },
      }),
      verifyList: (proof) => cluster.lists[Number(new TextDecoder().decode(proof)) - 1] ?? null,
      sites: () => new Map([...cluster.nodes.values()].map(({ name, site }) => [name, site])),
    };
    this.session = new ClientSession(
      {
        cluster: CLUSTER,
        software: 'story',
        nodes: [...cluster.nodes.keys()],
        auditEvery: null,
        hasOwnClock: this.#ownClock,
        canBeSlewed: options.canBeSlewed ?? true,
        cadence: CADENCE,
      },
      ports,
      this.#clock,
      this.disk,
    );
    this.journal = new Map(options.journal);
    this.notes = new Map(options.notes);
    this.marked = new Set(options.marked);
    this.open = new Map(options.open);
    const { journal: segments, marked, notes, open } = this;
    this.handle({ kind: 'journalRead', segments, marked, notes, open });
    this.handle({ kind: 'slewJudged', slew: null, isLimited: options.hasChronyFile ?? true });
    this.#tick();
    cluster.scheduler.after(SURVEY, () => this.#survey());
  }

  clocks(): LocalClocks {
    const running = this.#cluster.scheduler.now - this.paused;
    const mono = monoNs(3n * S + running - this.suspended);
    return { before: mono, uptime: 9n * S + running, after: mono };
  }

  /** Its virtual machine stands still, and is not told unless it is suspended. Answers that were on their way wait in the socket. */
  pause(length: bigint, isSuspended = false): void {
    this.stall(length);
    if (isSuspended) this.suspended += length;
    else this.paused += length;
  }

  /** Its program stands still, while the clocks of its machine run on. */
  stall(length: bigint): void {
    const backlog: (() => void)[] = [];
    this.#backlog = backlog;
    run(this.#cluster, length);
    this.#backlog = null;
    // Later than a sync takes, so that the TSA can issue before it reads its sockets.
    for (const task of backlog) this.#cluster.scheduler.after(10n * MS, task);
  }

  assertMayIssue(): void {
    try {
      this.session.assertMayIssue();
    } finally {
      for (const effect of this.session.refused()) this.#carryOut(effect);
    }
  }

  get state(): string {
    const status = this.session.interlock.status(this.clocks());
    return status.open ? 'open' : status.code;
  }

  /** Served time − truth; null while it is not served. */
  get servedError(): bigint | null {
    const served = this.#clock.now(this.clocks().after);
    return served.state === 'unsynchronised' ? null : served.best - this.#cluster.truth;
  }

  /** The process ends without a word; what is on disk stays. */
  crash(): void {
    this.#running = false;
    for (const [link, node] of this.#links) node.hungUp(link);
    this.#links.clear();
  }

  errors(): string[] {
    return this.notices.flatMap(({ notice }) => (notice.kind === 'error' ? [notice.code] : []));
  }

  #tick(): void {
    if (!this.#running || this.#backlog?.push(() => this.#tick()) !== undefined) return;
    this.#ticks += 1;
    if (this.session.isDue(this.#ticks, this.clocks())) {
      this.handle({ kind: 'tick', ticks: this.#ticks });
      this.#ticks = 0;
    }
    if (this.state === 'open') {
      this.issued.push(this.#cluster.scheduler.now);
      const wrong = this.#observer.objection(this.clocks().after, this.certificates);
      if (wrong !== null) this.violations.push(wrong);
    }
    this.#cluster.scheduler.after(CADENCE + this.late, () => this.#tick());
  }

  #survey(): void {
    if (!this.#running) return;
    this.#askAll();
    this.#cluster.scheduler.after(SURVEY, () => this.#survey());
  }

  #askAll(): void {
    for (const node of this.#cluster.nodes.values()) {
      const roundTrip = durNs(2n * node.latency);
      this.#cluster.scheduler.after(roundTrip, () => {
        if (node.state === 'up' && !node.unreachable && roundTrip < 2n * S)
          this.handle({ kind: 'surveyed', node: node.name, roundTrip, fit: node.fit });
        else
          this.#cluster.scheduler.after(2n * S, () => this.handle({ kind: 'unanswered', node: node.name }));
      });
    }
  }

  /** A test may change something right before an event. */
  before: (event: ClientEvent) => void = () => undefined;

  handle(event: ClientEvent): void {
    if (!this.#running || this.#backlog?.push(() => this.handle(event)) !== undefined) return;
    if (event.kind === 'received') this.#observer.received(event.message);
    this.before(event);
    for (const effect of this.session.handle(event)) this.#carryOut(effect);
  }

  #carryOut(effect: ReturnType<ClientSession['handle']>[number]): void {
    const later = (delay: bigint, task: () => void) => this.#cluster.scheduler.after(delay, task);
    switch (effect.kind) {
      case 'dial':
        this.#dial(effect.link, this.#cluster.node(effect.node));
        break;
      case 'hangUp':
        this.#links.get(effect.link)?.hungUp(effect.link);
        this.#links.delete(effect.link);
        break;
      case 'send': {
        const node = this.#links.get(effect.link);
        this.#observer.sent(effect.message, this.clocks().after);
        // The run after a crash numbers its links from 1 again.
        node?.carry('toNode', () => {
          if (this.#running) node.receive(effect.link, effect.message);
        });
        break;
      }
      case 'storeStop': {
        const { stop } = effect;
        later(4n * MS, () => {
          if (this.diskFails) {
            this.handle({ kind: 'stopNotStored', order: stop.order, cause: new Error('no space') });
          } else {
            this.disk = { kind: 'stop', stop };
            this.handle({ kind: 'stopStored', order: stop.order });
          }
        });
        break;
      }
      case 'clearStop':
        this.disk = { kind: 'none' };
        break;
      case 'storeCertificate': {
        const { certificate } = effect;
        later(4n * MS, () => {
          if (this.diskFails) {
            this.handle({ kind: 'certificateNotStored', certificate, cause: new Error('no space') });
          } else {
            this.certificates.push(certificate);
            this.handle({ kind: 'certificateStored', certificate });
          }
        });
        break;
      }
      case 'survey':
        this.#askAll();
        break;
      case 'connect':
        this.connected.push(effect.node);
        break;
      case 'askTime':
        this.#askTime(effect.round, this.#cluster.node(effect.node));
        break;
      case 'storeFaults':
        this.storedFaults = effect.faults;
        break;
      case 'appendTokens':
        for (const comparison of effect.open) this.open.set(hexOf(comparison.hash), comparison);
        later(4n * MS, () => this.#append(effect.segment, effect.tokens));
        break;
      case 'listExpired':
        this.expired.push(...effect.tokens);
        break;
      case 'keepProven':
        this.proven.push(...effect.tokens);
        break;
      case 'lookUpTokens':
        this.lookedUp.push(...effect.tokens);
        break;
      case 'noteTokens':
        for (const { hash } of effect.tokens) this.notes.set(hexOf(hash), effect.note);
        break;
      case 'markTokens':
        for (const { hash } of effect.tokens) this.marked.add(hexOf(hash));
        break;
      case 'clearMarks':
        this.marked.clear();
        break;
      case 'watchLog':
        break;
      case 'dropTokens':
        this.journal.delete(effect.segment);
        break;
      case 'notify':
        this.notices.push({ at: this.#cluster.scheduler.now, notice: effect.notice });
        break;
    }
  }

  #append(segment: number, tokens: readonly TokenEntry[]): void {
    if (!this.diskFails) this.journal.set(segment, [...(this.journal.get(segment) ?? []), ...tokens]);
    this.handle({ kind: 'tokensAppended', failure: this.diskFails ? 'no space' : null });
  }

  #askTime(round: number, node: VirtualNode): void {
    const { scheduler } = this.#cluster;
    const sent = this.clocks().after;
    scheduler.after(node.latency, () => {
      const hasTime = node.state === 'up' && !node.unreachable && clockReason(node.clockState) === null;
      const instant = node.instant();
      scheduler.after(node.state === 'frozen' ? 2n * S : node.latency, () => {
        const arrive = (): void => {
          const exchange = { sent, arrived: this.clocks().after, received: instant, transmitted: instant };
          this.handle({ kind: 'timeAnswered', round, node: node.name, exchange: hasTime ? exchange : null });
        };
        if (this.#backlog === null) arrive();
        else this.#backlog.push(arrive);
      });
    });
  }

  #dial(link: number, node: VirtualNode): void {
    this.#links.set(link, node);
    node.open(
      link,
      (message) =>
        node.carry('toClient', () => {
          if (this.#links.has(link)) this.handle({ kind: 'received', link, message });
        }),
      (failure) => {
        if (this.#links.delete(link)) this.handle({ kind: 'linkLost', link, failure: failure ?? null });
      },
    );
  }

  #reading(): OwnReading | null {
    if (this.ownClockFails) return null;
    if (this.#ownClock) return { tai: taiNs(this.#cluster.truth + this.ownOffset), timescale: 'utc' };
    const served = this.#clock.now(this.clocks().after);
    return served.state === 'unsynchronised' ? null : { tai: served.best, timescale: 'tai' };
  }

  #verify(receipt: Uint8Array, claim: ReceiptClaim): VerifiedCertificate {
    const text = new TextDecoder().decode(receipt);
    const [, sequence, measuredAt, recordedAt = ''] = /^receipt (\d+) (\d+) (\d+)$/.exec(text) ?? [];
    if (sequence === undefined || measuredAt === undefined) throw new Error('there is no receipt');
    if (this.forged(text)) throw new Error('the checkpoint is below quorum');
    if (claim.statements.length === 0) throw new Error('nothing was signed for it');
    if (Number(sequence) !== claim.sequence) throw new Error('it is of another audit');
    return {
      device: claim.device,
      node: 'n1',
      evidenceUntil: taiNs(BigInt(measuredAt) + this.#cluster.policy.certificateLife),
      confirmation: null,
      ...(this.#cluster.hasRecordingUnit && { hasRecordingUnit: true }),
      sequence: claim.sequence,
      serial: claim.sequence * 3,
      measuredAt: taiNs(BigInt(measuredAt)),
      recordedAt: taiNs(BigInt(recordedAt)),
      low: durNs(-MS),
      high: durNs(MS),
      lease: this.#cluster.policy.lease,
      receipt,
    };
  }
}

/** Judges from the outside: what went over the wire and what is on disk, not what the client believes. */
class Observer {
  #stopped = true;
  readonly #requestedAt = new Map<number, bigint>();
  readonly #requestOf = new Map<number, number>();

  sent(message: SessionRequest, mono: bigint): void {
    if (message.kind === 'auditRequest' && !this.#requestedAt.has(message.request)) {
      this.#requestedAt.set(message.request, mono);
    }
  }

  received(message: SessionResponse): void {
    if (message.kind === 'welcome') this.#stopped = message.stop !== null;
    else if (message.kind === 'stopOrder') this.#stopped = true;
    else if (message.kind === 'stopRelease') this.#stopped = false;
    else if (message.kind === 'outcome') this.#requestOf.set(message.sequence, message.request);
  }

  objection(mono: bigint, onDisk: readonly VerifiedCertificate[]): string | null {
    if (this.#stopped) return 'a stop stands, or no session said that none does';
    const permitted = onDisk.some(({ sequence, lease }) => {
      const request = this.#requestOf.get(sequence);
      const at = request === undefined ? undefined : this.#requestedAt.get(request);
      return at !== undefined && mono < at + lease;
    });
    return permitted ? null : 'no certificate on disk permits it any more';
  }
}

/** Lets virtual time pass. */
export function run(cluster: VirtualCluster, ns: bigint): void {
  const until = cluster.scheduler.now + ns;
  while (cluster.scheduler.step(until));
  // Time also passes where nothing happens.
  cluster.scheduler.after(until - cluster.scheduler.now, () => undefined);
  while (cluster.scheduler.step(until));
}
