/**
 * Runs the agent's decision logic and its prober on simulated time, between a TSA and a TAA that the test controls. The limit is 500 ms,
 * and the lease 180 s.
 */

import { randomBytes } from 'node:crypto';
import { failureOf, type TsaResult } from '#agent/core/availability.js';
import { healthStatus } from '#agent/core/health.js';
import { outputStatus, statusAt, type Open, type Snapshot } from '#agent/core/status.js';
import { readResponse, type Token } from '#agent/core/tokens.js';
import { TokenMonitor, type MonitorSettings } from '#agent/tokens/monitor.js';
import type { MonitorClient, Timers, TokenState, TokenStore } from '#agent/tokens/ports.js';
import { Prober, type ProberSettings } from '#agent/tokens/prober.js';
import { nodeVerifier } from '#base/crypto.js';
import { answerTimeStampRequest, type TokenProfile } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { NS_PER_MS, taiNs } from '#base/time/types.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';
import type { Units } from '#evidence/moment/units.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import { NOON_MS, clocksAt, snapshotOf, stopped, timeOf } from './snapshots.js';

export const idleClient: MonitorClient = {
  announceUnits: () => undefined,
  deviceState: () => null,
  reportTokenFault: () => undefined,
  reportWrongTokens: () => undefined,
  auditNow: () => undefined,
  secondSite: () => 'agrees',
  tokenLog: () => ({ isActive: false, waiting: 0, recorded: 0, expired: 0, refusal: null }),
};

export const createValidUnit = (name: string) => createUnit(name, { notBefore: 1e9, notAfter: 2e9 });
const unit = createValidUnit('TSU');
const log = (): void => undefined;

/** What the TSA does with a request in place of signing it after 4 ms. With `result`, it gives that. */
export interface Mishap {
  readonly afterMs: number;
  readonly result?: TsaResult;
}

export class SimulatedAgent {
  /** True time, from noon. */
  ms = 0;
  hostOffsetMs = 0;
  bootMs = -86_400_000;
  /** The TSA's offset comes on top of the host's. */
  readonly tsa = { offsetMs: 0, answersProbes: true, profile: {} as TokenProfile };
  /** The unit with which the TSA signs the next token for this sender. */
  unitFor: (sender: 'agent' | 'client') => typeof unit = () => unit;
  #registered: Units = [unit.certificate];
  #stolen: Units = [];
  /** The certificates in the agent's folder `announced`. */
  filedUnits: Units = [];
  readonly taa = {
    announced: [] as Parameters<MonitorClient['announceUnits']>[0],
    isReachable: true,
    hasRecordingUnit: false,
    faults: [] as TokenFault[],
    wrongTokens: [] as WrongTokens[],
    requestedAudits: 0,
  };
  readonly client: MonitorClient = {
    ...idleClient,
    tokenLog: () => ({ ...idleClient.tokenLog(), isActive: this.taa.hasRecordingUnit }),
    deviceState: () => this.#deviceState(),
    announceUnits: (units) => void (this.taa.announced = units),
    reportTokenFault: (fault) => this.#record(this.taa.faults, fault),
    reportWrongTokens: (report) => this.#record(this.taa.wrongTokens, report),
    auditNow: () => void (this.taa.requestedAudits += 1),
  };
  /** Decides the fate of each request; null lets the TSA answer as usual. */
  mishap: (sender: 'agent' | 'client') => Mishap | null = () => null;
  /** The agent's own requests. */
  readonly requests: { readonly ms: number; readonly hasMishap: boolean; readonly isInRound: boolean }[] = [];
  probe: Partial<ProberSettings> = {};
  stored: TokenState | null = null;
  monitor!: TokenMonitor;
  #prober!: Prober;
  readonly #settings: MonitorSettings;
  readonly #tasks = new Set<{ readonly ms: number; readonly run: () => void }>();
  readonly #timers: Timers = {
    nowMs: () => this.ms,
    after: (ms, run) => {
      const task = { ms: this.ms + ms, run };
      this.#tasks.add(task);
      return () => this.#tasks.delete(task);
    },
  };

  constructor(settings: MonitorSettings) {
    this.#settings = settings;
    this.restart();
  }

  /** As after a kill. */
  restart(): void {
    this.#tasks.clear();
    const timers = this.#timers;
    const store: TokenStore = {
      read: () => this.stored,
      write: (state, done) => {
        this.stored = state;
        done(null);
      },
      announcedUnits: () => this.filedUnits,
    };
    this.monitor = new TokenMonitor(this.#settings, {
      timers,
      wallMs: () => NOON_MS,
      uptime: () => BigInt(Math.round(this.ms - this.bootMs)) * 1_000_000n,
      log,
      client: this.client,
      store,
    });
    this.#prober = new Prober(
      {
        ...this.#settings,
        everyMs: 60_000,
        timeoutMs: 10_000,
        maxPerDay: 5_760,
        hash: 'sha256',
        policy: null,
        requireRegisteredUnit: this.#settings.requireRegisteredUnit ?? false,
        ...this.probe,
      },
      {
        timers,
        log,
        random: randomBytes,
        verifier: nodeVerifier,
        observe: () => this.#observe(),
        send: (request, done) => {
          const { afterMs, result } = this.mishap('agent') ?? { afterMs: 4 };
          const isInRound = this.#prober.check.probing.waitBeforeProbe(this.#observe().status as Open) === 0n;
          this.requests.push({ ms: this.ms, hasMishap: result !== undefined, isInRound });
          return timers.after(afterMs, () => done(result ?? this.#answerProbe(request)));
        },
        onGateUpdate: (update) => this.monitor.gateUpdated(update),
      },
    );
    this.monitor.start();
    if (this.#settings.hasProbes) this.#prober.start(this.monitor.probing);
    const publish = (): void => {
      this.monitor.published(this.#observe().snapshot, timeOf(NOON_MS + this.ms + this.hostOffsetMs).best);
      timers.after(500, publish);
    };
    publish();
  }

  /** A node says which units are registered. */
  register(units: Units, stolen: Units = []): void {
    this.#registered = units;
    this.#stolen = stolen;
    this.#prober.setUnits(units, stolen);
    this.monitor.refresh();
  }

  run(seconds: number): void {
    const end = { ms: this.ms + 1000 * seconds, run: log };
    for (;;) {
      const next = [...this.#tasks].reduce((a, b) => (b.ms < a.ms ? b : a), end);
      this.ms = next.ms;
      if (!this.#tasks.delete(next)) return;
      next.run();
    }
  }

  /** Whether the outputs let the TSA run. */
  get isTsaRunning(): boolean {
    const { status, snapshot } = this.#observe();
    return outputStatus(status, snapshot).open;
  }

  /** The code that a load balancer gets. */
  get health(): string {
    const { status, snapshot } = this.#observe();
    const health = healthStatus(status, snapshot, snapshot.clocks);
    return health.open ? 'OPEN' : health.code;
  }

  /** A client's request, as far as it shows whether the TSA is down. */
  clientAsks(): void {
    const { availability } = this.#prober;
    const { afterMs, result } = this.mishap('client') ?? { afterMs: 4 };
    availability.clientAsked();
    this.#timers.after(afterMs, () => availability.clientAnswered(result ? failureOf(result) : 'token'));
  }

  get findings(): readonly string[] {
    return this.monitor.status.findings.map(({ level, code }) => `${level} ${code}`);
  }

  /** Whether the TAA has a fault for a token that claims so many seconds after noon. */
  isInDoubt(seconds: number): boolean {
    const { best } = timeOf(NOON_MS + 1000 * seconds);
    return this.taa.faults.some(({ from, until }) => from <= best && best <= until);
  }

  /** What the gate does with a client's token. */
  stamp(): string {
    const response = this.#sign(encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n }), 'client');
    const now = this.#observe().status as Open;
    return (
      this.#prober.check.judge(readResponse(response) as Token, response, now, now)?.outcome ?? 'granted'
    );
  }

  #answerProbe(request: Uint8Array): TsaResult {
    return this.tsa.answersProbes
      ? { status: 200, body: this.#sign(request, 'agent') }
      : { status: 401, body: new Uint8Array(0) };
  }

  #sign(request: Uint8Array, sender: 'agent' | 'client'): Uint8Array {
    return answerTimeStampRequest(
      request,
      this.unitFor(sender),
      BigInt(NOON_MS + this.ms + this.hostOffsetMs + this.tsa.offsetMs) * NS_PER_MS,
      this.tsa.profile,
    );
  }

  /** An audit passes at each full minute. */
  #observe() {
    const clocks = clocksAt(this.ms);
    const { interlock } = snapshotOf(clocksAt(this.ms - (this.ms % 60_000))).sdk;
    const sdk = { interlock: Math.abs(this.hostOffsetMs) > 500 ? stopped : interlock };
    const snapshot: Snapshot = { ...snapshotOf(clocks, sdk), tokens: this.monitor.status };
    return { snapshot, status: statusAt(snapshot, clocks) };
  }

  #record<T extends TokenFault>(records: T[], report: T): void {
    if (this.taa.isReachable && report.at > (records.at(-1)?.at ?? 0n)) records.push(report);
  }

  #deviceState(): DeviceStateMessage {
    const { faults, wrongTokens, hasRecordingUnit } = this.taa;
    const registered = this.#registered;
    return {
      kind: 'deviceState',
      registered,
      announced: [],
      stolen: this.#stolen,
      signerProblem: '',
      takesReports: true,
      takesWrongTokens: true,
      lastFault: taiNs(faults.at(-1)?.at ?? 0n),
      lastWrongTokens: taiNs(wrongTokens.at(-1)?.at ?? 0n),
      ...(hasRecordingUnit && { tokenLog: { units: registered, rate: 1, burst: 1 } }),
    };
  }
}
