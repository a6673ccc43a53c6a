/**
 * Decides when the client tells its node that the TSA refuses requests for a local cause, such as an unsafe chrony.conf. Audits still pass
 * and leases are renewed meanwhile, so without this message the TAA's status would show the TSA as able to issue.
 */

import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { ClosedCode, InterlockStatus } from './interlock.js';

/** Whether a cause is the TSA's own. The TAA knows the others from its log, or they are no fault. */
const isOwnCause: Readonly<Record<ClosedCode, boolean>> = {
  CHRONY_SLEW: true,
  CLOCK_JUMPED: true,
  CLOCK_DISAGREES: true,
  CLOCK_UNREADABLE: true,
  CERTIFICATE_NOT_STORED: true,
  STOP_STORE_DAMAGED: true,
  VERIFICATION_FAILED: true,

  NOT_CONFIRMED: false,
  NOT_YET_AUDITED: false,
  NO_LEASE: false,
  LEASE_EXPIRED: false,
  AUDIT_FAILED: false,
  STOPPED: false,
  // A standby, and a program that is ending.
  STORE_IN_USE: false,
  CLIENT_CLOSED: false,
};

/** A shorter closure is part of an ordinary start, or is ended by the audit that it has caused. */
const TELL_AFTER = 5n * NS_PER_S;

export class OwnClosure {
  /** Why the program refuses its customers although the interlock is open; null if it does not. */
  stated: string | null = null;
  /** Since when the client has been closed without a break, for causes of its own. */
  #since: MonoNs | null = null;
  #code: string | undefined;
  #told: string | undefined;

  update(status: InterlockStatus, now: MonoNs): void {
    const code = status.open ? this.stated : ownCodeOf(status.code);
    this.#since = code === null ? null : (this.#since ?? now);
    const hasLasted = this.#since !== null && now - this.#since >= TELL_AFTER;
    this.#code = hasLasted && code !== null ? code : undefined;
  }

  /** Whether the last time query said something else than the next one will. */
  get hasNews(): boolean {
    return this.#code !== this.#told;
  }

  /** The code for the time query that is being sent; undefined if there is nothing to tell. */
  tell(): string | undefined {
    this.#told = this.#code;
    return this.#code;
  }
}

const ownCodeOf = (code: ClosedCode): ClosedCode | null => (isOwnCause[code] ? code : null);
