/**
 * The interlock decides whether this TSA may issue a time-stamp now. The TSA asks before each token, through
 * `assertMayIssue`.
 *
 * Invariant: the interlock is open only while all of these hold:
 * - The lease of a passed audit is running, and the audit's receipt has been verified.
 * - That audit was requested after the interlock last closed. The mere end of a lease does not count as
 *   closing here.
 * - A node has confirmed, since this program started, that no stop order is in force.
 * - The host's chrony.conf, if there is one, was read and allows no faster slew than the time bound covers (../chrony-slew.ts).
 *
 * Closing takes effect at once and needs no network. Opening needs a session, an audit and a verification.
 *
 * A lease runs on the monotonic clock from when the audit was requested, so a slow response makes the lease
 * shorter, never longer. For example, if a lease of 180 s arrives 5 s after the request, 175 s are left. The
 * monotonic clock stands still while the machine is suspended, so the interlock also watches this machine's
 * clocks, and closes when they jump.
 */

import { type DurNs, type MonoNs, NS_PER_MS, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';

/** Why the interlock is closed. The names are stable: alarms depend on them. */
export type ClosedCode =
  | 'NOT_CONFIRMED'
  | 'NOT_YET_AUDITED'
  | 'NO_LEASE'
  | 'LEASE_EXPIRED'
  | 'CLOCK_JUMPED'
  | 'CLOCK_DISAGREES'
  | 'CLOCK_UNREADABLE'
  | 'CHRONY_SLEW'
  | 'CERTIFICATE_NOT_STORED'
  | 'STORE_IN_USE'
  | 'STOPPED'
  | 'STOP_STORE_DAMAGED'
  | 'VERIFICATION_FAILED'
  | 'AUDIT_FAILED'
  | 'CLIENT_CLOSED';

const remedies: Readonly<Record<ClosedCode, string>> = {
  NOT_CONFIRMED:
    'wait for the first session with a node; if none begins, check the certificate, and that this host reaches the endpoints directly, without an HTTP proxy',
  NOT_YET_AUDITED: 'wait for the audit in progress; if none passes, look at the verdict events',
  NO_LEASE:
    'a plain clock needs no lease, and tells taa-agent so with plainClock: true; a TSA asks the operator of the TAA for a lease',
  LEASE_EXPIRED: 'check that a node can be reached, and look at the last verdict event',
  CLOCK_JUMPED:
    'find out what suspended this machine or changed its clocks; the next audit that is passed opens the interlock again',
  CLOCK_DISAGREES:
    'correct the clock of this TSA if it is wrong; if nodes contradict each other, tell the operator of the TAA; the interlock opens once the clock agrees again and an audit is passed',
  CLOCK_UNREADABLE:
    'find out why `clock.now` gives no time; once it does, the next audit that is passed opens the interlock again',
  CHRONY_SLEW:
    'if chronyd reads another file or does not run on this host, say so with `chrony.configuration` or `chrony.runs` in agent.yaml, or with the option `chronyConfiguration` of the SDK',
  CERTIFICATE_NOT_STORED:
    'free space on the disk of `store`, or repair it; the certificate is written again every few seconds, and then opens the interlock',
  STORE_IN_USE:
    'end the other program, or give each a `store` and a certificate of its own; once the other has ended, this one goes on by itself',
  // The stop may be an order against this TSA, an interruption or the end of the service, and a stored one does not say which.
  STOPPED: 'ask the operator of the TAA whether and when the stop will be lifted',
  STOP_STORE_DAMAGED:
    'ask the operator of the TAA whether a stop order stands; then move the file away and restart this program',
  VERIFICATION_FAILED:
    'check that the genesis file is the one of this cluster; if it is, tell the operator of the TAA at once',
  AUDIT_FAILED: 'correct the clock of this TSA; the next audit that is passed opens the interlock again',
  CLIENT_CLOSED: 'call connect() again',
};

const HELD_REMEDY =
  'keep the receipts, and tell the operator of the TAA, who reviews the recovery and then ends the hold (taactl recovery release)';
const ENDED_REMEDY =
  'the service of this TAA has ended for good; keep the receipts, and have this TSA audited by another TAA';

/** Thrown by `assertMayIssue`: answer the request with timeNotAvailable (RFC 3161) and issue nothing. */
export class InterlockClosedError extends Error {
  override readonly name = 'InterlockClosedError';
  readonly code: ClosedCode;
  /** Human-readable description of what happened. */
  readonly reason: string;
  /** What to do about it. */
  readonly remedy: string;

  constructor(code: ClosedCode, reason: string, remedy: string = remedies[code]) {
    super(`${code}: ${reason}; ${remedy}`);
    this.code = code;
    this.reason = reason;
    this.remedy = remedy;
  }
}

/** Permission to issue time-stamps. It comes from the audit certificate that `device` and `sequence` name. */
export interface Permission {
  /**
   * The latest end of the permission, on the clock of `process.hrtime.bigint()`. Closing the interlock ends it at once, so check before
   * each token.
   */
  readonly until: MonoNs;
  /** Opaque id of the device, as the TAA calls this TSA's clock. */
  readonly device: string;
  /** Sequence number of the audit, counted from 1 for each device. */
  readonly sequence: number;
}

/** Whether the TSA may issue now: its permission, or the reason for the closed interlock with a remedy. */
export type InterlockStatus =
  | { readonly open: true; readonly permission: Permission }
  | {
      readonly open: false;
      readonly code: ClosedCode;
      readonly reason: string;
      readonly remedy: string;
      /**
       * Only with `NO_LEASE`: the audit that certifies the clock, with `until` as the time when the next
       * audit is overdue. This is no permission to issue.
       */
      readonly certified?: Permission;
    };

/**
 * One reading of this machine's clocks: the uptime, and the monotonic clock before and after it was read. The uptime includes the
 * time spent in suspend, the monotonic clock does not.
 */
export interface LocalClocks {
  readonly before: MonoNs;
  /** Null if the platform has no such clock. Unit: ns, truncated to a multiple of at most 10 ms. */
  readonly uptime: bigint | null;
  readonly after: MonoNs;
}

/** An order of the TAA that this TSA must not issue. */
export interface Stop {
  /** Leaf index of the order in the audit log; 0 until its node has committed it. */
  readonly order: number;
  /** The reason given by the person who ordered the stop. */
  readonly reason: string;
}

/** The contents of the stop file when the program started. */
export type StoredStop =
  | { readonly kind: 'none' }
  | { readonly kind: 'stop'; readonly stop: Stop }
  | { readonly kind: 'damaged'; readonly detail: string };

export interface VerifiedPass extends Pick<Permission, 'device' | 'sequence'> {
  /** `Interlock.epoch` when the audit was requested. */
  readonly epoch: number;
  /** When the audit was requested: the lease begins here. */
  readonly requestedAt: MonoNs;
  readonly lease: DurNs;
  /** The policy's time between two audits. */
  readonly interval: DurNs;
  /** The instant from which the audit certificate covers the time in a token. */
  readonly coversFrom: MonoNs;
}

/** A sign that this machine's clocks, or the program's view of them, cannot be trusted. */
export interface ClockJump {
  readonly detail: string;
  /** Only the program stood still: the uptime shows that the monotonic clock ran on. */
  readonly isStall: boolean;
}

/** What the host's chrony.conf allows or may allow beyond the assumed rate error, and how to mend that file. */
export interface FastSlew {
  readonly reason: string;
  readonly remedy: string;
}

interface Lease {
  readonly permission: Permission;
  readonly coversFrom: MonoNs;
}

/** How much the difference between uptime and monotonic clock may change before that counts as a jump. */
export const JUMP_TOLERANCE: DurNs = durNs(50n * NS_PER_MS);
/** A process that did not run for longer than this was frozen: it cannot know what happened in the meantime. */
export const LONGEST_GAP: DurNs = durNs(10n * NS_PER_S);
const UPTIME_RESOLUTION = 10n * NS_PER_MS;
/**
 * The timers are compared with the monotonic clock over this many ticks. A single tick would not do: it may
 * fire up to 1 ms early, and is seen late whenever the process has to wait for the processor.
 */
const TICKS_COMPARED = 20;

interface Closure {
  readonly code: ClosedCode;
  readonly reason: string;
  /** Replaces the usual remedy of the code. */
  readonly remedy?: string | undefined;
}

const NOT_CONFIRMED: Closure = {
  code: 'NOT_CONFIRMED',
  reason: 'no session since the program started: only the TAA knows whether a stop order stands',
};

interface UptimeOffset {
  readonly low: bigint;
  readonly high: bigint;
}

export class Interlock {
  #epoch = 0;
  #stop: Stop | null;
  readonly #damaged: string | null;
  /** A session of this run has confirmed that no stop order is in force, and none has come since. */
  #confirmed = false;
  #hasServiceEnded = false;
  /** Why the TSA's clock is taken to be too far from distributed time; null if it is not. */
  #disagreement: string | null = null;
  /** Why distributed time itself is not believed; null if it is. */
  #dispute: string | null = null;
  #finished = false;
  /** Leases, oldest first: the one whose certificate covers tokens now, if any, then those that soon will. */
  #leases: readonly Lease[] = [];
  /**
   * The last passed audit, if its policy grants no lease, as for a plain clock. It does not open the
   * interlock.
   */
  #certified: Permission | null = null;
  /** The last event that closed the interlock. It is shown as the reason unless a more important one applies. */
  #closed = NOT_CONFIRMED;
  #last: LocalClocks;
  /** Uptime − monotonic clock: the narrowest interval that the readings so far allow. */
  #uptimeOffset: UptimeOffset | null;
  #ticks = 0;
  /**
   * The earliest estimate of when tick 0 fired, from the current group of ticks; null if there is none yet.
   * `#beganBefore` is the same for the previous group.
   */
  #began: bigint | null = null;
  #beganBefore: bigint | null = null;
  /** Another program that uses the store, or null. With a shared store, neither the stop file nor the certificates are reliable. */
  #otherUser: string | null = null;
  /**
   * Set while the audit certificate of a pass cannot be written to disk, with the epoch in which that
   * happened.
   */
  #unstored: { readonly epoch: number; readonly reason: string } | null = null;
  /** Takes the place of every permission. A plain clock gets no permission, and so is not affected. */
  #fastSlew: FastSlew | null = null;
  /** A jump that `takeJump` has not returned yet. */
  #jump: ClockJump | null = null;

  constructor(stored: StoredStop, clocks: LocalClocks) {
    this.#stop = stored.kind === 'stop' ? stored.stop : null;
    this.#damaged = stored.kind === 'damaged' ? stored.detail : null;
    this.#last = clocks;
    this.#uptimeOffset = uptimeOffsetOf(clocks);
  }

  /**
   * A counter that increases whenever the interlock closes, except when a lease expires. An audit that was
   * requested in an older epoch cannot open the interlock.
   */
  get epoch(): number {
    return this.#epoch;
  }

  /** Whether the client itself finds the TSA's clock too far from distributed time. */
  get isClockWrong(): boolean {
    return this.#disagreement !== null;
  }

  get stop(): Stop | null {
    return this.#stop;
  }

  /**
   * Uptime − monotonic clock, which changes only if the machine is suspended or the monotonic clock jumps. Null if the platform has no
   * uptime. Unit: ns.
   */
  get timeSuspended(): bigint | null {
    return this.#uptimeOffset?.low ?? null;
  }

  /** A node has confirmed in Welcome, from committed state, that no stop order is in force and any earlier one was released. */
  confirmNoStop(): void {
    if (this.#stop !== null || !this.#confirmed) {
      // An audit requested while the stop was in force must not open the interlock.
      this.#close(
        'NOT_YET_AUDITED',
        'no stop order stands, but no audit has been passed since that was confirmed',
      );
    }
    this.#stop = null;
    this.#confirmed = true;
  }

  /**
   * Closes the interlock because the TAA has been recovered after a loss of records. The TAA then holds every
   * device, and opens no session until its operator has released that device.
   */
  held(): void {
    this.#confirmed = false;
    this.#close(
      'STOPPED',
      'the TAA was recovered after a loss of records, and holds this device',
      HELD_REMEDY,
    );
  }

  /**
   * Notes whether the TAA has ended its service. That changes only the remedy that is shown for a stop,
   * because the stop itself arrives as an order.
   */
  setServiceEnded(hasEnded: boolean): void {
    this.#hasServiceEnded = hasEnded;
  }

  stopOrdered(stop: Stop): void {
    this.#stop = stop;
    this.#confirmed = false;
    this.#close('STOPPED', `stop order ${stop.order}: ${stop.reason}`);
  }

  /** Applies a node's release of a stop order, if it is the order in force. @returns whether a stop was released */
  stopReleased(order: number): boolean {
    // The number 0 stands for an order that was never committed. It matches any stop, because only one stop
    // can be in force.
    if (this.#stop === null || (order !== 0 && order !== this.#stop.order)) return false;
    this.confirmNoStop();
    return true;
  }

  /** @returns whether the permission was granted or extended */
  passVerified({ epoch, requestedAt, lease, interval, device, sequence, coversFrom }: VerifiedPass): boolean {
    this.#unstored = null;
    if (!this.#confirmed || this.#blockingReason() !== null) return false;
    if (epoch !== this.#epoch) return false;
    const overdue = monoNs(requestedAt + MAX_INTERVALS_APART * interval);
    this.#certified = lease > 0n ? null : { until: overdue, device, sequence };
    if (this.#certified !== null) return false;
    const until = monoNs(requestedAt + lease);
    if (this.#leases.some(({ permission }) => permission.until >= until)) return false;
    this.#leases = [...this.#leases, { permission: { until, device, sequence }, coversFrom }];
    return true;
  }

  /**
   * Whether the certificate of a passed audit covers tokens by now, so that `status` may find the interlock
   * open.
   */
  mayOpen(now: MonoNs): boolean {
    const [lease] = this.#leases;
    return lease !== undefined && lease.coversFrom <= now && this.#fastSlew === null;
  }

  get fastSlew(): FastSlew | null {
    return this.#fastSlew;
  }

  /** @returns whether a lease was dropped because a fast slew has ended, so that a new audit must open the interlock */
  setFastSlew(slew: FastSlew | null): boolean {
    const hasEnded = this.#fastSlew !== null && slew === null;
    this.#fastSlew = slew;
    // The lease was measured with a clock that may have run slow.
    if (!hasEnded || this.#leases.length === 0) return false;
    this.#close('NOT_YET_AUDITED', "no audit has been passed since chrony's file was mended");
    return true;
  }

  /** @param other another program that uses the store; null if there is none */
  storeUsedBy(other: string | null): void {
    this.#otherUser = other;
    if (other !== null) this.#close('STORE_IN_USE', storeInUse(other));
    else if (!this.#confirmed) this.#closed = NOT_CONFIRMED;
    else this.#close('NOT_YET_AUDITED', 'no audit has been passed since the other program left the store');
  }

  /** Notes that a pass could not be stored, so that the status blames the disk and not the network. */
  passNotStored(reason: string): void {
    this.#unstored = { epoch: this.#epoch, reason };
  }

  /** The TSA's clock has stopped giving readings. Earlier audits do not apply to its next reading. */
  clockLost(reason: string): void {
    if (this.#leases.length > 0 || this.#certified !== null) this.#close('CLOCK_UNREADABLE', reason);
    // The interlock is already closed and keeps its reason. The new epoch still invalidates audits requested earlier.
    else this.#epoch += 1;
  }

  auditFailed(reason: string): void {
    this.#close('AUDIT_FAILED', reason);
  }

  verificationFailed(reason: string): void {
    this.#close('VERIFICATION_FAILED', reason);
  }

  /** The TSA's clock is too far from distributed time. Holds until `clockAgrees`. */
  clockDisagrees(reason: string): void {
    if (this.#disagreement === null) this.timeContradicts(reason);
  }

  /**
   * Closes the interlock until `clockAgrees`, because distributed time contradicts itself and the SDK's clock may be reset. A new epoch
   * always begins, since audits requested after an earlier disagreement are invalid too.
   */
  timeContradicts(reason: string): void {
    this.#disagreement = reason;
    this.#close('CLOCK_DISAGREES', reason);
  }

  /** @param reason why distributed time is not believed; null once it is again */
  setDispute(reason: string | null): void {
    this.#dispute = reason;
    if (reason !== null) this.#close('CLOCK_DISAGREES', reason);
  }

  /** @returns whether a disagreement has ended, so that a new audit can open the interlock */
  clockAgrees(): boolean {
    const disagreed = this.#disagreement !== null;
    this.#disagreement = null;
    return disagreed;
  }

  /** The client was closed: the interlock never opens again. */
  finish(): void {
    this.#finished = true;
    this.#close('CLIENT_CLOSED', 'close() was called');
  }

  /**
   * Whether `observe` would find a jump. If not, the reading is kept as proof that the program was running.
   * Otherwise several slow ticks that the caller skips would add up, and look like one long pause.
   */
  hasJumped(clocks: LocalClocks): boolean {
    if (this.#detectJump(clocks) !== null) return true;
    this.#last = clocks;
    return false;
  }

  /** Compares this machine's clocks with each other. Called before every decision. */
  observe(clocks: LocalClocks): void {
    const found = this.#detectJump(clocks);
    this.#last = clocks;
    if (found === null) return;
    this.#uptimeOffset = uptimeOffsetOf(clocks);
    this.#jumped(found);
  }

  /**
   * Like `observe`, but for the timer, which has fired `ticks` times since the last call. Also detects a
   * monotonic clock that runs slower than the timers.
   */
  tick(clocks: LocalClocks, cadence: DurNs, ticks = 1): void {
    this.observe(clocks);
    const group = Math.floor(this.#ticks / TICKS_COMPARED);
    this.#ticks += ticks;
    // Timers never fire ahead of schedule, so this estimate of the start can only move back if the monotonic clock runs slow.
    const began = clocks.after - cadence * BigInt(this.#ticks);
    if (this.#began === null || began < this.#began) this.#began = began;
    if (Math.floor(this.#ticks / TICKS_COMPARED) === group) return;
    const behind = (this.#beganBefore ?? this.#began) - this.#began;
    this.#beganBefore = this.#began;
    this.#began = null;
    if (behind > JUMP_TOLERANCE) {
      this.#jumped(discontinuity(`the monotonic clock fell ${milliseconds(behind)} behind the timers`));
    }
  }

  /** The last clock jump since the previous call, whichever method found it; null if there was none. */
  takeJump(): ClockJump | null {
    const jump = this.#jump;
    this.#jump = null;
    return jump;
  }

  get hasUntakenJump(): boolean {
    return this.#jump !== null;
  }

  status(clocks: LocalClocks): InterlockStatus {
    this.observe(clocks);
    const blocking = this.#blockingReason();
    if (blocking !== null) return closed(blocking.code, blocking.reason, blocking.remedy);
    const newest = this.#leases.findLastIndex(({ coversFrom }) => coversFrom <= clocks.after);
    this.#leases = this.#leases.slice(Math.max(0, newest));
    const [lease] = this.#leases;
    if (lease === undefined) return this.#closedForNow(clocks.after);
    const { permission, coversFrom } = lease;
    if (clocks.after < coversFrom) {
      const why = 'an audit was passed; its certificate covers tokens from the next full second on';
      return closed('NOT_YET_AUDITED', why);
    }
    if (clocks.after < permission.until)
      return this.#fastSlew === null ? { open: true, permission } : closedBySlew(this.#fastSlew);
    this.#closed = {
      code: 'LEASE_EXPIRED',
      reason: `the lease of audit ${permission.sequence} has expired, and no later audit was passed`,
    };
    this.#leases = this.#leases.slice(1);
    return this.#closedForNow(clocks.after);
  }

  #closedForNow(now: MonoNs): InterlockStatus {
    const unstored = this.#unstored;
    if (unstored?.epoch === this.#epoch) return closed('CERTIFICATE_NOT_STORED', unstored.reason);
    const certified = this.#certified;
    if (certified === null) return closed(this.#closed.code, this.#closed.reason, this.#closed.remedy);
    if (now >= certified.until)
      return closed(
        'LEASE_EXPIRED',
        `no audit was passed for three intervals after audit ${certified.sequence}`,
      );
    return {
      ...closed('NO_LEASE', 'the clock passes its audits, but its policy grants no lease'),
      certified,
    };
  }

  /** @throws InterlockClosedError unless it is open at this reading */
  assertMayIssue(clocks: LocalClocks): Permission {
    const status = this.status(clocks);
    if (status.open) return status.permission;
    throw new InterlockClosedError(status.code, status.reason, status.remedy);
  }

  /** The most important reason that keeps the interlock closed regardless of audits; null if there is none. */
  #blockingReason(): Closure | null {
    if (this.#finished) return { code: 'CLIENT_CLOSED', reason: 'close() was called' };
    if (this.#otherUser !== null) return { code: 'STORE_IN_USE', reason: storeInUse(this.#otherUser) };
    if (this.#damaged !== null) return { code: 'STOP_STORE_DAMAGED', reason: this.#damaged };
    if (this.#stop !== null) {
      const remedy = this.#hasServiceEnded ? ENDED_REMEDY : undefined;
      return { code: 'STOPPED', reason: `stop order ${this.#stop.order}: ${this.#stop.reason}`, remedy };
    }
    const reason = this.#dispute ?? this.#disagreement;
    return reason === null ? null : { code: 'CLOCK_DISAGREES', reason };
  }

  #jumped({ detail, isStall }: ClockJump): void {
    this.#ticks = 0;
    this.#began = null;
    this.#beganBefore = null;
    // A stall must not hide an earlier suspend that nobody has taken yet.
    this.#jump = { detail, isStall: isStall && this.#jump?.isStall !== false };
    this.#close('CLOCK_JUMPED', detail);
  }

  #close(code: ClosedCode, reason: string, remedy?: string): void {
    this.#epoch += 1;
    this.#leases = [];
    this.#certified = null;
    this.#closed = { code, reason, remedy };
  }

  #detectJump(clocks: LocalClocks): ClockJump | null {
    const { before, after } = this.#last;
    // Equal values are allowed, because the same reading may be passed in twice.
    if (clocks.before < before || clocks.after < after || clocks.after < clocks.before) {
      return discontinuity('the monotonic clock went backwards');
    }
    const change = this.#detectOffsetChange(clocks);
    const gap = clocks.before - after;
    if (gap <= LONGEST_GAP) return change;
    return {
      detail: `this program did not run for ${milliseconds(gap)}`,
      isStall: change === null && clocks.uptime !== null,
    };
  }

  #detectOffsetChange(clocks: LocalClocks): ClockJump | null {
    const now = uptimeOffsetOf(clocks);
    if (now === null || this.#uptimeOffset === null) return null;
    const ahead = now.low - this.#uptimeOffset.high;
    const behind = this.#uptimeOffset.low - now.high;
    if (ahead > JUMP_TOLERANCE)
      return discontinuity(`this machine was suspended for about ${milliseconds(ahead)}`);
    if (behind > JUMP_TOLERANCE)
      return discontinuity(`the monotonic clock jumped ahead by ${milliseconds(behind)}`);
    // Narrow the interval, but never move it. Many short suspends, each below the tolerance, then add up and
    // are detected.
    if (ahead <= 0n && behind <= 0n) this.#uptimeOffset = intersection(this.#uptimeOffset, now);
    return null;
  }
}

export const storeInUse = (other: string): string => `${other} uses the same store`;

const discontinuity = (detail: string): ClockJump => ({ detail, isStall: false });

const closed = (
  code: ClosedCode,
  reason: string,
  remedy: string = remedies[code],
): Extract<InterlockStatus, { open: false }> => ({
  open: false,
  code,
  reason,
  remedy,
});

const closedBySlew = ({ reason, remedy }: FastSlew): InterlockStatus =>
  closed('CHRONY_SLEW', reason, `${remedy}; ${remedies.CHRONY_SLEW}`);

/**
 * The bounds of uptime − monotonic clock. The uptime was read at some instant between the two monotonic
 * readings, and is truncated.
 */
function uptimeOffsetOf({ before, uptime, after }: LocalClocks): UptimeOffset | null {
  if (uptime === null) return null;
  return { low: uptime - after, high: uptime + UPTIME_RESOLUTION - before };
}

const intersection = (a: UptimeOffset, b: UptimeOffset): UptimeOffset => ({
  low: a.low > b.low ? a.low : b.low,
  high: a.high < b.high ? a.high : b.high,
});

const milliseconds = (ns: bigint): string => `${(ns / NS_PER_MS).toString()} ms`;
