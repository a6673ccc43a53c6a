/** The timers, storage and SDK calls that are injected into ./monitor.ts and ./prober.ts. All use callbacks, so tests can run them on simulated time. */

import type { SignatureVerifier } from '#base/crypto.js';
import type { TsaClient } from '#sdk/index.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';
import type { Uptime } from '#evidence/host-report.js';
import type { Units } from '#evidence/moment/units.js';
import type { TsaResult } from '../core/availability.js';
import type { UncheckedPeriod } from '../core/clock-watch.js';
import type { ProbingState } from '../core/probing.js';
import type { WaitingReports } from '../core/reports.js';
import type { AgentStatus, AgentFinding, Snapshot } from '../core/status.js';
import type { TsaCondition } from '../core/token-check.js';
import type { Log } from '../log.js';

export interface Timers {
  /** Monotonic. */
  readonly nowMs: () => number;
  /** @returns a function that cancels it */
  readonly after: (ms: number, run: () => void) => () => void;
}

export const hostTimers: Timers = {
  nowMs: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};

/** What the running agent knows, for its next start and for `taa-agent check`. */
export interface TokenState extends WaitingReports {
  readonly probing: ProbingState;
  /** The faults of an agent without the gate whose periods have not passed yet. */
  readonly doubted?: readonly TokenFault[];
  readonly unchecked?: UncheckedPeriod | null;
  /** Null once the agent has stopped. */
  readonly findings: readonly AgentFinding[] | null;
  /** POSIX milliseconds. */
  readonly writtenMs: number;
}

export interface TokenStore {
  /** Null if no agent has written it. @throws if it is damaged */
  read(): TokenState | null;
  /** @param done gets null once the state is durable. No other write begins before */
  write(state: TokenState, done: (error: unknown) => void): void;
  /** The units that people want to have registered. Those that are registered are forgotten. */
  announcedUnits(registered: Units): Units;
}

export type MonitorClient = Pick<
  TsaClient,
  | 'announceUnits'
  | 'auditNow'
  | 'deviceState'
  | 'reportTokenFault'
  | 'reportWrongTokens'
  | 'secondSite'
  | 'tokenLog'
>;

export interface MonitorPorts {
  readonly timers: Timers;
  /** The host's clock, in POSIX milliseconds. */
  readonly wallMs: () => number;
  readonly uptime?: Uptime;
  readonly log: Log;
  readonly client: MonitorClient;
  readonly store: TokenStore;
  /** Whether the disk of the journal of tokens hangs or fails. */
  readonly isJournalBroken?: () => boolean;
  /** Called when the findings have changed. */
  readonly onFindings?: () => void;
}

/** From the prober to the monitor. */
export interface GateUpdate {
  readonly condition: TsaCondition;
  /** Set if a probe has just found something to report. */
  readonly fault: TokenFault | null;
  readonly wrongTokens: WrongTokens | null;
}

export interface ProberPorts {
  readonly timers: Timers;
  readonly random: (length: number) => Uint8Array;
  readonly verifier: SignatureVerifier;
  readonly log: Log;
  readonly uptime?: Uptime;
  readonly observe: () => { readonly status: AgentStatus; readonly snapshot: Snapshot };
  /** Calls `done` once and later, within the timeout. @returns a function that cancels the request */
  readonly send: (request: Uint8Array, done: (result: TsaResult) => void) => () => void;
  readonly onGateUpdate: (update: GateUpdate) => void;
}
