/** Runs the agent of a simulated TSA: the production decision logic, prober and token checks, wired together without threads, sockets and files. */

import {
  nextSnapshot,
  outputStatus,
  statusAt,
  type AgentStatus,
  type HostClocks,
  type Snapshot,
  type Statistics,
} from '#agent/core/status.js';
import { readResponse, tokenEntryOf } from '#agent/core/tokens.js';
import type { Log } from '#agent/log.js';
import { TokenMonitor } from '#agent/tokens/monitor.js';
import type { MonitorPorts, ProberPorts, Timers } from '#agent/tokens/ports.js';
import { Prober } from '#agent/tokens/prober.js';
import { checkFault, parseUnits } from '#sdk/units.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import type { Prng } from '../simulation/prng.js';
import { MS } from '../simulation/units.js';
import type { Description } from './description.js';
import type { Exchange, Token } from './oracle/facts.js';
import type { Installation, Sdk } from './sdk.js';
import { verifier } from './signatures.js';
import type { Story, Timeline } from './timeline.js';
import { CLIENT_REQUEST } from './tokens.js';

const PUBLISH_EVERY_MS = 500;
const SYNC_MS = 2;
const statistics: Statistics = {
  connection: { kind: 'disconnected' },
  audits: { pass: 0, fail: 0, inconclusive: 0 },
  certificate: null,
  errors: {},
  logConflicts: 0,
  credentialEndMs: Infinity,
};

export interface AgentHost {
  readonly installation: Installation;
  /** For how long a TSA without the gate goes on after it was told to stop. */
  readonly closingTime: number;
  wallMs(): number;
  /** Sends a request to the TSA. @returns null if it wants a password */
  exchange(by: Exchange['by'], request: Uint8Array): Story<Token | null>;
}

export class Agent {
  readonly hasGate: boolean;
  readonly #time: Timeline;
  readonly #sdk: Sdk;
  readonly #host: AgentHost;
  readonly #monitor: TokenMonitor;
  readonly #prober: Prober;
  #snapshot: Snapshot;
  /** When the outputs told the TSA to stop; Infinity while they let it run. */
  #closedAt = -Infinity;

  constructor(time: Timeline, prng: Prng, sdk: Sdk, host: AgentHost, description: Description) {
    const { method, interval, hasProbes, requiresUnit } = description;
    const hasGate = method === 'agent';
    const everyMs = interval / MS;
    this.hasGate = hasGate;
    this.#time = time;
    this.#sdk = sdk;
    this.#host = host;
    const { clock } = host.installation;
    const timers: Timers = {
      nowMs: () => Number(clock.mono()) / MS,
      after: (ms, run) => clock.after(sdk.life, ms * MS, run),
    };
    const log: Log = ({ severity, code, message }) => {
      if (severity === 'alarm') time.trace(`the agent logs ${code}: ${message}`);
    };
    this.#monitor = new TokenMonitor({ hasGate, hasProbes }, this.#monitorPorts(timers, log));
    this.#prober = new Prober(
      {
        hasGate,
        everyMs,
        timeoutMs: 1500,
        maxPerDay: 100_000,
        hash: 'sha256',
        policy: null,
        requireRegisteredUnit: requiresUnit,
      },
      this.#proberPorts(timers, log, prng),
    );
    this.#snapshot = this.#nextSnapshot(null);
    sdk.listeners.push((notice) => {
      if (notice.kind === 'interlock') this.#publish();
      if (notice.kind !== 'deviceState') return;
      this.#prober.setUnits(notice.registered);
      this.#publish();
      timers.after(0, () => this.#monitor.refresh());
    });
    this.#monitor.start();
    if (hasProbes) this.#prober.start(this.#monitor.probing);
    this.#publishRegularly(timers);
  }

  get interlockReport(): InterlockReport {
    return this.#monitor.interlockReport;
  }

  /** What the outputs have last told a TSA without the gate. */
  get permitsIssuing(): boolean {
    return this.#closedAt === Infinity && this.#isLeased;
  }

  get isClosing(): boolean {
    return this.#time.now < this.#closedAt + this.#host.closingTime;
  }

  /** A client's request. @returns null unless the gate passes a token */
  *request(): Story<Token | null> {
    const before = this.#status;
    const { closings } = this.#snapshot;
    const { check } = this.#prober;
    if (!before.open || check.probing.isClosed) return null;
    const token = yield* this.#host.exchange('gate', CLIENT_REQUEST);
    const after = this.#status;
    if (token === null || !after.open || this.#snapshot.closings !== closings || !this.#sdk.life.alive)
      return null;
    const found = readResponse(token.bytes);
    if (found.kind !== 'token' || check.judge(found, token.bytes, before, after) !== null) return null;
    return !this.#snapshot.tokens?.recording || (yield* this.#sdk.record(tokenEntryOf(found, before)))
      ? token
      : null;
  }

  get #status(): AgentStatus {
    return statusAt(this.#snapshot, this.#clocks());
  }

  get #isLeased(): boolean {
    const { interlock } = this.#snapshot.sdk;
    return interlock.open && this.#host.installation.clock.mono() < interlock.permission.until;
  }

  #monitorPorts(timers: Timers, log: Log): MonitorPorts {
    const sdk = this.#sdk;
    const { disk } = this.#host.installation;
    return {
      timers,
      log,
      wallMs: () => this.#host.wallMs(),
      uptime: () => this.#host.installation.clock.uptime(),
      client: {
        deviceState: () => sdk.deviceState,
        secondSite: () => sdk.session.secondSite,
        tokenLog: () => sdk.session.tokenLog(),
        announceUnits: (units, signerProblem = null) =>
          sdk.handle({ kind: 'announce', certificates: parseUnits(units), signerProblem }),
        reportTokenFault: (fault) => sdk.handle({ kind: 'tokenFault', fault: checkFault(fault) }),
        auditNow: () => sdk.handle({ kind: 'auditNow' }),
        reportWrongTokens: (report) => sdk.handle({ kind: 'wrongTokens', report }),
      },
      store: {
        read: () => disk.agent,
        write: (state, done) =>
          void timers.after(SYNC_MS, () => {
            disk.agent = state;
            done(null);
          }),
        announcedUnits: () => [],
      },
    };
  }

  #proberPorts(timers: Timers, log: Log, prng: Prng): ProberPorts {
    return {
      timers,
      log,
      verifier,
      random: (length) => prng.bytes(length),
      uptime: () => this.#host.installation.clock.uptime(),
      observe: () => ({ status: this.#status, snapshot: this.#snapshot }),
      send: (request, done) => {
        this.#time.start(this.#host.exchange('probe', request), (token) =>
          timers.after(0, () =>
            done({ status: token === null ? 401 : 200, body: token?.bytes ?? new Uint8Array(0) }),
          ),
        );
        return () => undefined;
      },
      onGateUpdate: (update) =>
        void timers.after(0, () => {
          this.#monitor.gateUpdated(update);
          this.#publish();
        }),
    };
  }

  #publishRegularly(timers: Timers): void {
    this.#publish();
    timers.after(PUBLISH_EVERY_MS, () => this.#publishRegularly(timers));
  }

  #publish(): void {
    this.#snapshot = this.#nextSnapshot(this.#snapshot);
    const { open } = outputStatus(this.#status, this.#snapshot);
    this.#closedAt = open ? Infinity : Math.min(this.#closedAt, this.#time.now);
    this.#monitor.published(this.#snapshot, this.#host.installation.ownClock?.()?.tai ?? null);
  }

  #nextSnapshot(previous: Snapshot | null): Snapshot {
    const sdk = { interlock: this.#sdk.interlock(), limit: this.#sdk.session.limit, time: this.#sdk.now() };
    return nextSnapshot(previous, { clocks: this.#clocks(), sdk, statistics, tokens: this.#monitor.status });
  }

  #clocks(): HostClocks {
    const mono = this.#host.installation.clock.mono();
    return { before: mono, wallMs: this.#host.wallMs(), after: mono };
  }
}
