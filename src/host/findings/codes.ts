/**
 * How long the warning or alarm of each code is a finding. A `CheckAlarm` needs no row, because it calls its finding off. Every code that
 * is logged directly needs one, which a test checks.
 */

import { DAY_MS, HOUR_MS } from '../../time/types.js';

export type Lifetime =
  /** Until an event of severity info has the same code, and is about the same thing. */
  | { readonly kind: 'untilCalledOff'; readonly isDismissible: boolean }
  /** Like `untilCalledOff`, but beyond restarts, because the node could not find the cause again. */
  | { readonly kind: 'kept'; readonly isNote: boolean }
  /** Something that happened. Each repetition starts the time again. */
  | { readonly kind: 'event'; readonly durationMs: number; readonly isNote: boolean }
  /** The status reads the cause afresh: as an impairment, in the list of expiries, or as a warning with this subject. */
  | { readonly kind: 'shownBy'; readonly source: string };

const untilCalledOff: Lifetime = { kind: 'untilCalledOff', isDismissible: false };
const kept: Lifetime = { kind: 'kept', isNote: false };
const event = (durationMs: number, isNote = false): Lifetime => ({ kind: 'event', durationMs, isNote });
const shownBy = (source: string): Lifetime => ({ kind: 'shownBy', source });

export const lifetimes: Readonly<Record<string, Lifetime>> = {
  FAILURE_NOT_RECORDED: kept,
  MEMBER_CONTRADICTS: kept,
  MEMBER_SUSPECT: kept,
  SERVICE_LOSS_DISMISSED: { kind: 'kept', isNote: true },
  SERVICE_LOST: kept,

  // The clock calls off a failed write, but not a file that it rejected at its start.
  CLOCK_MEMORY: { kind: 'untilCalledOff', isDismissible: true },
  LEAP_TABLE_NOT_APPROVED: untilCalledOff,
  PRACTICE_OUTDATED: untilCalledOff,
  PRACTICE_PAGE: untilCalledOff,

  COVERAGE_DIFFERS: event(DAY_MS),
  FINDINGS_LOST: event(DAY_MS),
  FORGED_MEASUREMENT: event(DAY_MS),
  MEMBERSHIP_ANOMALY: event(DAY_MS),
  NOTICE_REFUSED: event(DAY_MS),
  REPORT_DIFFERS: event(DAY_MS),
  SPOOL_FAILED: event(DAY_MS),
  // These are logged again at each attempt, at least hourly, until this node or another one succeeds.
  ACCEPT_FAILED: event(HOUR_MS),
  ANCHOR_FAILED: event(2 * HOUR_MS, true),
  CLOCK_PEERS: event(HOUR_MS),
  COVERAGE_FAILED: event(2 * HOUR_MS),
  NTP_FAILED: event(2 * HOUR_MS),
  REPORT_FAILED: event(HOUR_MS),

  CATCHING_UP: shownBy('impairments'),
  CLOCK_STATE: shownBy('impairments'),
  LEDGER_DAMAGED: shownBy('impairments'),
  NO_QUORUM: shownBy('impairments'),
  NOT_A_MEMBER: shownBy('impairments'),
  SIGNER_UNAVAILABLE: shownBy('impairments'),
  CERTIFICATE_ENDS: shownBy('expiry'),
  EXPIRY_DUE: shownBy('expiry'),
  LEAP_TABLE_STALE: shownBy('expiry'),
  BACKUP_FAILED: shownBy('backup'),
  BACKUP_OVERDUE: shownBy('backup'),
  CLOCK_SOURCE: shownBy('clock'),
  HOST_CLOCK: shownBy('clock'),
  COMPLIANCE: shownBy('criteria'),
  ENTRY_DUE: shownBy('criteria'),
  DISK_SPACE: shownBy('disk'),
  STORAGE_READ_FAILED: shownBy('disk'),
  HISTORY_FAILED: shownBy('index'),
  LINK_BROKEN: shownBy('link'),
  PEER_UNREACHABLE: shownBy('link'),
  MAIL_WITHOUT_TLS: shownBy('notice'),
  NOTICES_WAIT: shownBy('notice'),
  ROOT_DISTRUSTED: shownBy('root'),
};

export const lifetimeOf = (code: string): Lifetime => lifetimes[code] ?? untilCalledOff;
