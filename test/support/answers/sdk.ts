/** Runs the SDK on a simulated TSA's host: the production state machine, whose effects are carried out against the simulated nodes. */

import type { TokenState } from '#agent/tokens/ports.js';
import { concat, hexOf } from '#base/bytes.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import { DisciplinedClock, type ServedTime } from '#sdk/core/disciplined-clock.js';
import type { ClientEffect, ClientEvent, ClientNotification, OwnReading } from '#sdk/core/events.js';
import {
  InterlockClosedError,
  type InterlockStatus,
  type LocalClocks,
  type StoredStop,
} from '#sdk/core/interlock.js';
import { LogWatch, viewOf, type LogView, type LogWatchPorts } from '#sdk/core/log-watch.js';
import { verifyClaim } from '#sdk/core/receipts.js';
import { ClientSession } from '#sdk/core/session.js';
import {
  entryOfFreshToken,
  type OpenComparison,
  type TokenEntry,
  type TokenNote,
} from '#sdk/core/tokens/token-entry.js';
import { TICK_MS } from '#sdk/ticks.js';
import { durNs } from '#base/time/types.js';
import { encodeDeviceReport, type SignedDeviceReport, type TokenFault } from '#evidence/device-reports.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { CONFIRMED_MARK, verifyTokenListProof } from '#evidence/token-lists.js';
import type { DeviceStateMessage, SessionRequest } from '#platform/wire/messages.js';
import { newLife } from '../simulation/scheduler.js';
import { MS, S } from '../simulation/units.js';
import { clusterId } from '../evidence/genesis-fixture.js';
import { verifier } from './signatures.js';
import { readClock, type Cluster, type Node } from './cluster.js';
import type { MachineClock } from './machine-clock.js';
import type { Token } from './oracle/facts.js';
import type { Story, Timeline } from './timeline.js';
import type { Prng } from '../simulation/prng.js';
import type { SessionPeer } from '#platform/wire/node-types.js';

const EMPTY = new Uint8Array(0);

/** What outlasts a run of the SDK. */
export interface Installation {
  readonly identity: string;
  readonly key: SynchronousSigner;
  /** One way, to any node. */
  latency: number;
  readonly clock: MachineClock;
  /** False if another program corrects the host's clock, at a rate of its own. */
  readonly hasChronyFile: boolean;
  /** Null if tokens carry distributed time. */
  readonly ownClock: (() => OwnReading) | null;
  readonly interlockReport: () => InterlockReport;
  readonly reaches: (node: string) => boolean;
  disk: {
    stop: StoredStop;
    faults: readonly TokenFault[];
    readonly journal: Map<number, readonly TokenEntry[]>;
    /** The hashes of the tokens that were refuted or came too late, in hexadecimal. */
    readonly expired: Set<string>;
    readonly marked: Set<string>;
    readonly notes: Map<string, TokenNote>;
    /** Only those of this boot. */
    readonly open: Map<string, OpenComparison>;
    logBase: LogView | null;
    newestReceipt: LogView | null;
    agent: TokenState | null;
  };
  readonly logWatched: (result: LogWatchResult) => void;
}

export type LogWatchResult = 'proof' | 'noProof' | 'recovery' | 'conflict' | 'unchecked';

export type Direction = 'toNode' | 'toTsa';

export class Sdk {
  readonly session: ClientSession;
  readonly life = newLife();
  readonly listeners: ((notice: ClientNotification) => void)[] = [];
  /** Messages wait in the connection until these instants. */
  readonly heldUntil: Record<Direction, number> = { toNode: 0, toTsa: 0 };
  deviceState: DeviceStateMessage | null = null;
  /** A thief may keep the device's last certificate old. */
  requestsAudits = true;
  #requests = 0;
  /** When the last message arrives. A connection keeps their order although its latency falls. */
  readonly #lastArrival: Record<Direction, number> = { toNode: 0, toTsa: 0 };
  /** Whether each token that waits for the journal was accepted. */
  readonly #recorded = new Map<number, boolean>();
  readonly #time: Timeline;
  readonly #cluster: Cluster;
  readonly #installation: Installation;
  readonly #clock = new DisciplinedClock();
  readonly #logWatch: LogWatch;
  readonly #links = new Map<number, { readonly node: Node; readonly peer: SessionPeer }>();

  /** @param nodes in the order of preference */
  constructor(
    time: Timeline,
    prng: Prng,
    cluster: Cluster,
    installation: Installation,
    nodes: readonly string[],
  ) {
    this.#time = time;
    this.#cluster = cluster;
    this.#installation = installation;
    const { key, ownClock, interlockReport, disk } = installation;
    const cadence = durNs(BigInt(TICK_MS * MS));
    this.session = new ClientSession(
      {
        cluster: clusterId,
        software: 'simulated',
        nodes,
        auditEvery: null,
        hasOwnClock: ownClock !== null,
        canBeSlewed: true,
        cadence,
      },
      {
        clocks: () => this.#clocks(),
        ownClock: ownClock ?? (() => this.#distributedReading()),
        random: (length) => prng.bytes(length),
        sign: (statement) => key.signNow(statement),
        verify: (receipt, claim) => verifyClaim(receipt, claim, cluster.trust, verifier),
        verifyList: (proof) => verifyTokenListProof(proof, cluster.trust, verifier),
        sites: () => cluster.sites,
        interlockReport,
      },
      this.#clock,
      disk.stop,
    );
    this.#logWatch = new LogWatch(this.#logWatchPorts());
    this.#logWatch.restore(disk.logBase, disk.newestReceipt);
    const isKept = ({ hash }: TokenEntry): boolean => !disk.expired.has(hexOf(hash));
    const segments = new Map([...disk.journal].map(([number, tokens]) => [number, tokens.filter(isKept)]));
    this.handle({ kind: 'journalRead', segments, marked: disk.marked, notes: disk.notes, open: disk.open });
    this.handle({ kind: 'slewJudged', slew: null, isLimited: installation.hasChronyFile });
    for (const fault of disk.faults) this.handle({ kind: 'tokenFault', fault });
    this.#later(0, () => this.#tick(1));
  }

  /** The node to which it is connected. */
  get node(): string | undefined {
    return [...this.#links.values()].at(-1)?.node.id;
  }

  now(): ServedTime {
    return this.#clock.now(this.#installation.clock.mono());
  }

  /** What `assertMayIssue` says. */
  interlock(): InterlockStatus {
    try {
      return { open: true, permission: this.session.assertMayIssue() };
    } catch (error) {
      if (!(error instanceof InterlockClosedError)) throw error;
      for (const effect of this.session.refused()) this.#carryOut(effect);
      return { open: false, code: error.code, reason: error.reason, remedy: error.remedy };
    }
  }

  /** The check of `recordToken`. @param statesRequest whether the TSA says when the request began @returns null if it refuses the token */
  entryOf({ bytes }: Token, statesRequest: boolean): TokenEntry | null {
    const now = this.now();
    const { limit } = this.session;
    const at = this.#installation.clock.mono();
    if (now.state === 'unsynchronised' || limit === null) return null;
    const entry = entryOfFreshToken(bytes, now, limit, { at, requestedAt: statesRequest ? at : undefined });
    return 'code' in entry ? null : entry;
  }

  /** @returns whether the token may leave */
  *record(entry: TokenEntry): Story<boolean> {
    const request = ++this.#requests;
    this.handle({ kind: 'recordTokens', request, tokens: [entry] });
    yield () => this.#recorded.has(request) || !this.life.alive;
    return this.#recorded.get(request) === true;
  }

  /** Signs a list without the SDK's checks, as a thief would. */
  signList(device: string, tokens: readonly Token[], claimsConfirmation: boolean): SignedDeviceReport {
    const times = tokens.map(({ written }) => written.from);
    const statement = encodeDeviceReport(clusterId, device, {
      report: 'tokenList',
      at: this.#time.tai(this.#time.now - S),
      earliest: this.#time.tai(Math.min(...times)),
      latest: this.#time.tai(Math.max(...times)),
      hashes: concat([...(claimsConfirmation ? [CONFIRMED_MARK] : []), ...tokens.map(({ hash }) => hash)]),
    });
    return { statement, signature: this.#installation.key.signNow(statement), salt: EMPTY, body: EMPTY };
  }

  sendList(device: string, tokens: readonly Token[], claimsConfirmation: boolean): void {
    const list = this.signList(device, tokens, claimsConfirmation);
    for (const link of this.#links.keys()) this.#send(link, { kind: 'deviceReport', ...list });
  }

  /** Breaks its connections, as a firewall that resets them does. */
  disconnect(): void {
    for (const link of this.#links.keys()) {
      this.#hangUp(link);
      this.#later(0, () => this.handle({ kind: 'linkLost', link, failure: null }));
    }
  }

  kill(): void {
    this.life.alive = false;
    for (const link of this.#links.keys()) this.#hangUp(link);
  }

  handle(event: ClientEvent): void {
    for (const effect of this.session.handle(event)) this.#carryOut(effect);
  }

  #clocks(): LocalClocks {
    const { clock } = this.#installation;
    const mono = clock.mono();
    return { before: mono, uptime: clock.uptime(), after: mono };
  }

  #distributedReading(): OwnReading | null {
    const served = this.now();
    return served.state === 'unsynchronised' ? null : { tai: served.best, timescale: 'tai' };
  }

  #tick(ticks: number): void {
    const isDue = this.session.isDue(ticks, this.#clocks());
    if (isDue) this.handle({ kind: 'tick', ticks });
    this.#installation.clock.after(this.life, TICK_MS * MS, () => this.#tick(isDue ? 1 : ticks + 1));
  }

  #carryOut(effect: ClientEffect): void {
    const answer = (event: ClientEvent): void => this.#later(2 * MS, () => this.handle(event));
    const { disk } = this.#installation;
    switch (effect.kind) {
      case 'dial':
        return this.#dial(effect.link, effect.node);
      case 'hangUp':
        return this.#hangUp(effect.link);
      case 'send':
        return this.#send(effect.link, effect.message);
      case 'askTime':
        return this.#askTime(effect.round, effect.node);
      case 'storeFaults':
        disk.faults = effect.faults;
        return;
      case 'appendTokens':
        return this.#later(2 * MS, () => {
          disk.journal.set(effect.segment, [...(disk.journal.get(effect.segment) ?? []), ...effect.tokens]);
          for (const comparison of effect.open) disk.open.set(hexOf(comparison.hash), comparison);
          this.handle({ kind: 'tokensAppended', failure: null });
        });
      case 'noteTokens':
        return this.#later(2 * MS, () => {
          for (const { hash } of effect.tokens) disk.notes.set(hexOf(hash), effect.note);
        });
      case 'listExpired':
        for (const { hash } of effect.tokens) disk.expired.add(hexOf(hash));
        return this.#time.trace(`${effect.tokens.length} tokens are refuted, or have missed their record`);
      case 'dropTokens':
        disk.journal.delete(effect.segment);
        return;
      case 'markTokens':
        for (const { hash } of effect.tokens) disk.marked.add(hexOf(hash));
        return this.#time.trace(`${effect.tokens.length} tokens are contradicted`);
      case 'clearMarks':
        return disk.marked.clear();
      case 'watchLog':
        disk.newestReceipt = viewOf(effect.certificate);
        return this.#logWatch.certified(disk.newestReceipt, effect.arrival);
      case 'storeStop':
        disk.stop = { kind: 'stop', stop: effect.stop };
        return answer({ kind: 'stopStored', order: effect.stop.order });
      case 'clearStop':
        disk.stop = { kind: 'none' };
        return;
      case 'storeCertificate':
        return answer({ kind: 'certificateStored', certificate: effect.certificate });
      case 'survey':
        return this.#survey().forEach(answer);
      case 'connect':
      case 'keepProven':
      case 'lookUpTokens':
        return;
      case 'notify':
        this.#notify(effect.notice);
    }
  }

  #logWatchPorts(): LogWatchPorts {
    const { disk, logWatched } = this.#installation;
    return {
      sites: () => this.#cluster.sites,
      prove: (node, sizes, done) => {
        const { latency } = this.#installation;
        let path: readonly Uint8Array[] | null = null;
        this.#time.scheduler.after(latency, () => {
          const asked = this.#reachable(node);
          if (asked?.refusesProofs !== true)
            asked?.core.ledger.consistencyProof(...sizes, (_error, proof) => (path = proof ?? null));
        });
        this.#later(2 * latency + 20 * MS, () => {
          logWatched(path === null ? 'noProof' : 'proof');
          done(path);
        });
      },
      baseChanged: (base) => (disk.logBase = base),
      conflict: ({ reason }) => {
        this.#time.trace(`the TSA finds a conflict: ${reason}`);
        logWatched('conflict');
      },
      recovered: () => logWatched('recovery'),
      unchecked: () => logWatched('unchecked'),
    };
  }

  #notify(notice: ClientNotification): void {
    if (notice.kind === 'deviceState') this.deviceState = notice;
    if (notice.kind === 'tokensAccepted') this.#recorded.set(notice.request, notice.accepted > 0);
    for (const listener of this.listeners) listener(notice);
  }

  #reachable(name: string): Node | undefined {
    return this.#cluster.nodes.find(
      ({ id, isReady }) => id === name && isReady && this.#installation.reaches(id),
    );
  }

  #survey(): readonly ClientEvent[] {
    const roundTrip = durNs(BigInt(2 * this.#installation.latency));
    return this.#cluster.nodes.map(({ id: node }) => {
      const fit = this.#reachable(node)?.core.canCertify();
      return fit === undefined ? { kind: 'unanswered', node } : { kind: 'surveyed', node, roundTrip, fit };
    });
  }

  #askTime(round: number, node: string): void {
    const { latency, clock } = this.#installation;
    const sent = clock.mono();
    // The node answers also while this machine is paused.
    this.#time.scheduler.after(latency, () => {
      const asked = this.#reachable(node);
      const reading = asked && readClock(this.#time, asked);
      this.#later(latency, () => {
        const exchange = reading && {
          sent,
          arrived: clock.mono(),
          received: reading,
          transmitted: reading,
        };
        this.handle({ kind: 'timeAnswered', round, node, exchange: exchange ?? null });
      });
    });
  }

  #send(link: number, message: SessionRequest): void {
    const isList = message.kind === 'deviceReport' && Buffer.from(message.statement).includes('tokenList');
    if (isList && this.#links.get(link)?.node.withholdsLists === true) return;
    if (this.requestsAudits || message.kind !== 'auditRequest')
      this.#toNode(link, (peer) => peer.receive(message));
  }

  #dial(link: number, name: string): void {
    const toTsa = (event: ClientEvent): void => this.#later(this.#delay('toTsa'), () => this.handle(event));
    const broken = (): void => toTsa({ kind: 'linkLost', link, failure: null });
    const node = this.#reachable(name);
    if (node === undefined) return broken();
    const { identity, key } = this.#installation;
    const peer = node.core.openSession(
      { identity, spki: key.spki, address: 'simulated' },
      (message) => {
        toTsa({ kind: 'received', link, message });
        return true;
      },
      (refusal) =>
        toTsa({
          kind: 'linkLost',
          link,
          failure: refusal && { code: refusal.reason, message: refusal.detail, retryable: true },
        }),
    );
    node.life.atDeath.push(broken);
    this.#links.set(link, { node, peer });
  }

  #hangUp(link: number): void {
    this.#toNode(link, (peer) => peer.closed());
    this.#links.delete(link);
  }

  #toNode(link: number, deliver: (peer: SessionPeer) => void): void {
    const open = this.#links.get(link);
    if (open !== undefined)
      this.#time.scheduler.inLife(open.node.life, this.#delay('toNode'), () => deliver(open.peer));
  }

  #delay(direction: Direction): number {
    const { now } = this.#time;
    this.#lastArrival[direction] = Math.max(
      now + this.#installation.latency,
      this.heldUntil[direction],
      this.#lastArrival[direction],
    );
    return this.#lastArrival[direction] - now;
  }

  #later(delay: number, task: () => void): void {
    this.#time.scheduler.inLife(this.life, delay, task);
  }
}
