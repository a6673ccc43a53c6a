/**
 * Decides whether the TSA may issue, in the same way for every thread of the agent. The main thread publishes snapshots of the SDK's state,
 * and each worker thread judges the newest snapshot by that thread's own reading of the clocks. ./health.ts adds what only a load balancer
 * needs to know.
 *
 * A snapshot permits nothing once it is older than `SNAPSHOT_LIFE`. So if the main thread hangs, the agent forbids issuing after 2 s.
 */

import type { ServedTime } from '#sdk/core/disciplined-clock.js';
import type { Connection } from '#sdk/core/events.js';
import type { ClosedCode, InterlockStatus, Permission } from '#sdk/core/interlock.js';
import { DEFAULT_RATE_ERROR_PPB } from '#sdk/core/time-bound.js';
import type { TokenLogStatus } from '#sdk/core/tokens/token-log.js';
import { builtinLeapTable, nextLeap, taiMinusUtcAt } from '#base/time/leap-table.js';
import { DAY, NS_PER_MS, NS_PER_S, monoNs, taiNs, type DurNs, type MonoNs } from '#base/time/types.js';
import type { CertificateStatus } from './certificates.js';

/** The agent promises to stop the TSA within three seconds of a hang. A life of two seconds leaves one for the closing command. */
export const SNAPSHOT_LIFE = 2n * NS_PER_S;
/** How long the outputs may take to stop the TSA when a lease ends. */
export const CLOSING_TIME = 3n * NS_PER_S;
/** Within this distance of a leap second, a right clock may repeat a second. */
const LEAP_MARGIN = 5n * NS_PER_S;
/** After a stall, a stop order may be waiting in the socket. The agent stays closed for this time, so that the SDK can read the order. */
const STALL_RECOVERY = 250n * NS_PER_MS;
/** A larger step of the host's clock against the monotonic one may be a suspend, which the main thread has not seen yet. */
const LARGEST_STEP = 100n * NS_PER_MS;

/** The codes that the agent adds to those of the SDK's interlock, and those that it can find before the SDK does. */
const closures = {
  AGENT_STALLED: [
    'the thread of the agent that answers audits has not run for 2 s',
    'find out what stopped the process or kept it from running; it opens again by itself once it runs',
  ],
  AGENT_STOPPED: ['the agent has ended, or is ending', 'start the agent; its log says why it ended'],
  TIME_UNKNOWN: [
    'distributed time is not known',
    'check that a node can be reached, and that it serves time',
  ],
  LEAP_SECOND_IN_DOUBT: [
    'a leap second may be taking place, so UTC is not known',
    'wait until the nodes know; if it lasts, ask the operator of the TAA to update their list of leap seconds',
  ],
  LEASE_EXPIRED: [
    'the lease of the last audit has expired',
    'check that a node can be reached, and look at the last verdict in the log',
  ],
  TSA_CLOCK_WRONG: [
    'the TSA wrote a time beyond the limit into a token that the agent asked for',
    'correct the clock that the TSA reads; the agent opens again once its probes find it within the limit. Without a gate, restart the agent, so that it lets the TSA answer them',
  ],
  TOKEN_NOT_STORED: [
    'the journal of tokens cannot be written',
    "check whether the disk of the agent's directory is full or hangs; the gate serves again by itself once the disk works",
  ],
  TOKEN_QUOTA_EXCEEDED: [
    'the gate rejects requests, because the quota of this TSA is used up',
    'send requests to another TSA until the quota has refilled, or ask the operator of the TAA for a higher quota',
  ],
  TOKENS_NOT_RECORDED: [
    'the gate rejects requests, because no node has said that it records their tokens',
    'check that a node can be reached, and ask the operator of the TAA whether all nodes are upgraded',
  ],
  NO_REGISTERED_SIGNER: [
    'the gate withholds every token, because the TSA is not known to sign with a valid registered unit',
    "follow the finding about the unit or the signer. If the TSA has two units, set gate.probe.policy so that a registered unit signs the agent's probes. /healthz answers 200 again by itself",
  ],
  TSA_DOWN: [
    'the TSA behind the gate gives no tokens',
    'start or repair the TSA, or correct gate.tsa; the agent asks every 2 s, and /healthz answers 200 again by itself',
  ],
  CLOCK_JUMPED: [
    'the clock of this host was stepped, or the host was suspended',
    'find out what suspended this machine or changed its clocks',
  ],
} as const;

export interface Closed {
  readonly open: false;
  readonly code: ClosedCode | keyof typeof closures;
  readonly reason: string;
  readonly remedy: string;
}

export type KnownTime = Exclude<ServedTime, { readonly state: 'unsynchronised' }>;

export interface Open {
  readonly open: true;
  readonly permission: Permission;
  /** How far the TSA's clock may be from UTC(NICT), by its policy. */
  readonly limit: DurNs;
  /** Distributed time at the moment of this status. */
  readonly time: KnownTime;
  /** In nanoseconds. */
  readonly leaseLeft: bigint;
  /** When the agent closes unless the main thread publishes again. */
  readonly deadline: MonoNs;
}

export type AgentStatus = Open | Closed;

/** What open and closed mean, for the log and for `taa-agent check`. */
export const statusWords = (isPlainClock: boolean): Readonly<Record<'open' | 'closed', string>> =>
  isPlainClock
    ? { open: 'the clock is certified', closed: 'the clock is not certified' }
    : { open: 'the TSA may issue', closed: 'the TSA must not issue' };

export function closedBy(code: keyof typeof closures): Closed {
  const [reason, remedy] = closures[code];
  return { open: false, code, reason, remedy };
}

/** One reading of the host's clock between two of the monotonic clock. */
export interface HostClocks {
  readonly before: MonoNs;
  /** POSIX milliseconds. */
  readonly wallMs: number;
  readonly after: MonoNs;
}

/** What the SDK says at one moment. */
export interface SdkState {
  readonly interlock: InterlockStatus | Closed;
  readonly time: ServedTime;
  readonly limit: DurNs | null;
}

/** Figures for the status, the metrics and `/healthz`. Whether the TSA may issue never depends on them. */
export interface Statistics {
  readonly connection: Connection;
  readonly audits: Readonly<Record<'pass' | 'fail' | 'inconclusive', number>>;
  /** The interval of TSA − UTC(NICT) in the newest certificate of this run. */
  readonly certificate: { readonly low: DurNs; readonly high: DurNs } | null;
  /** When each error code was last seen. POSIX milliseconds. */
  readonly errors: Readonly<Record<string, number>>;
  /** How many conflicts in the TAA's log the store holds. */
  readonly logConflicts: number;
  /** When the TSA's TLS certificate expires. POSIX milliseconds. */
  readonly credentialEndMs: number;
}

/** A `problem` is a fault. A `note` is something that the agent cannot see, or that is not wrong yet, so somebody has to look. */
export interface AgentFinding {
  readonly level: 'ok' | 'note' | 'problem';
  readonly code: string;
  readonly message: string;
}

/** Why the gate lets no token out, although the TSA may issue and is up. */
export type GateFault = 'TOKEN_NOT_STORED' | 'TOKENS_NOT_RECORDED' | 'NO_REGISTERED_SIGNER';

/** What is known about the TSA's tokens, as opposed to the host's clock. */
export interface TokenStatus {
  /** What a wrong probe has closed: the gate or, if there is none, the TSA itself. */
  readonly closed: 'gate' | 'tsa' | null;
  readonly findings: readonly AgentFinding[];
  /** Why the TSA behind the gate is down; absent unless it is. */
  readonly outage?: string | undefined;
  readonly gateFault?: GateFault | undefined;
  /** Those of the gate and of the output to SignServer. */
  readonly certificates?: readonly CertificateStatus[];
  /** Null unless the gate must record each token. */
  readonly recording: TokenLogStatus | null;
}

export interface Snapshot {
  /** The host's clocks, read just before and after the SDK was asked for its state. */
  readonly clocks: HostClocks;
  readonly sdk: SdkState;
  /** How often the agent has closed. The gate compares it, to find a closure that began and ended during one request. */
  readonly closings: number;
  /** When the main thread last ran again after a stall; null if it never stalled. */
  readonly resumedAt: MonoNs | null;
  readonly statistics: Statistics;
  readonly tokens?: TokenStatus;
  /** The agent is ending, and its gate only finishes the requests under way. */
  readonly isDraining?: boolean;
  /** The name in the agent's own certificate, such as `taa://taa.example.jp/client/tsa-1`. */
  readonly identity?: string;
}

export const isStale = (snapshot: Snapshot, now: HostClocks): boolean =>
  now.after - snapshot.clocks.before >= SNAPSHOT_LIFE;

export function nextSnapshot(
  previous: Snapshot | null,
  current: Pick<Snapshot, 'clocks' | 'sdk' | 'statistics' | 'tokens' | 'isDraining' | 'identity'>,
): Snapshot {
  if (previous === null) return { ...current, closings: 0, resumedAt: null };
  const { clocks } = current;
  const resumedAt = isStale(previous, clocks) ? clocks.after : previous.resumedAt;
  const next = { ...current, closings: previous.closings, resumedAt };
  const stayedOpen = statusAt(previous, clocks).open && statusAt(next, clocks).open;
  const hasClosed = statusAt(previous, previous.clocks).open && !stayedOpen;
  return hasClosed ? { ...next, closings: next.closings + 1 } : next;
}

export function statusAt(snapshot: Snapshot, now: HostClocks): AgentStatus {
  const { clocks, sdk, resumedAt } = snapshot;
  const { interlock, limit } = sdk;
  if (isStale(snapshot, now)) return closedBy('AGENT_STALLED');
  if (resumedAt !== null && clocks.after - resumedAt < STALL_RECOVERY) return closedBy('AGENT_STALLED');
  if (!interlock.open) return interlock;
  const { permission } = interlock;
  if (now.after >= permission.until) return closedBy('LEASE_EXPIRED');
  if (hasStepped(clocks, now)) return closedBy('CLOCK_JUMPED');
  const time = timeAt(snapshot, now);
  if (time === null || limit === null) return closedBy('TIME_UNKNOWN');
  if (time.leap === 'doubtful') return closedBy('LEAP_SECOND_IN_DOUBT');
  const end = monoNs(clocks.before + SNAPSHOT_LIFE);
  const deadline = end < permission.until ? end : permission.until;
  return { open: true, permission, limit, time, leaseLeft: permission.until - now.after, deadline };
}

/** The status for people and proxies. This status is also closed while a wrong probe has closed only the gate. */
export function serviceStatus(status: AgentStatus, { tokens }: Snapshot): AgentStatus {
  if (!status.open || tokens === undefined) return status;
  if (tokens.closed !== null) return closedBy('TSA_CLOCK_WRONG');
  return tokens.recording?.refusal === 'TOKEN_NOT_STORED' ? closedBy('TOKEN_NOT_STORED') : status;
}

export function tsaDown(cause: string): Closed {
  const closed = closedBy('TSA_DOWN');
  return { ...closed, reason: `${closed.reason}: ${cause}` };
}

/** The status for the outputs that stop the TSA itself. A TSA behind a closed gate keeps running, so that it can be probed. */
export const outputStatus = (status: AgentStatus, { tokens }: Snapshot): AgentStatus =>
  status.open && tokens?.closed === 'tsa' ? closedBy('TSA_CLOCK_WRONG') : status;

/** Distributed time, carried forward from the snapshot with the monotonic clock; null if it is not known. */
export function timeAt(snapshot: Snapshot, now: HostClocks): KnownTime | null {
  const { clocks, sdk } = snapshot;
  const { time } = sdk;
  if (time.state === 'unsynchronised' || isStale(snapshot, now) || hasStepped(clocks, now)) return null;
  // The SDK was asked at some moment between the two readings of the snapshot.
  const least = now.after - clocks.after;
  const most = now.after - clocks.before;
  const drift = (most * BigInt(DEFAULT_RATE_ERROR_PPB)) / NS_PER_S + 1n;
  const best = taiNs(time.best + least);
  const leaps = taiMinusUtcAt(best, builtinLeapTable) - taiMinusUtcAt(time.best, builtinLeapTable);
  return {
    state: time.state,
    earliest: taiNs(time.earliest + least - drift),
    best,
    latest: taiNs(time.latest + most + drift),
    taiMinusUtc: time.taiMinusUtc + leaps,
    leap: time.leap,
  };
}

function hasStepped(then: HostClocks, now: HostClocks): boolean {
  const elapsed = BigInt(now.wallMs - then.wallMs) * NS_PER_MS;
  return elapsed > now.after - then.before + LARGEST_STEP || elapsed < now.before - then.after - LARGEST_STEP;
}

export function isNearLeapSecond({ best, leap: state }: KnownTime): boolean {
  const leap = nextLeap(builtinLeapTable, taiNs(best - LEAP_MARGIN));
  return state === 'inProgress' || state === 'doubtful' || (leap !== null && leap.at - best < LEAP_MARGIN);
}

/**
 * The leap second at the end of this UTC day: 1 if one is inserted, −1 if one is removed, otherwise 0. Nodes announce neither its date
 * nor its direction, so one that the built-in table lacks gives 0; the agent is closed around that one (`LEAP_SECOND_IN_DOUBT`).
 */
export function leapToday({ best }: KnownTime): number {
  const leap = nextLeap(builtinLeapTable, best);
  if (leap === null) return 0;
  const direction = Math.sign(leap.after - leap.before);
  return leap.at - best <= DAY + BigInt(direction) * NS_PER_S ? direction : 0;
}
