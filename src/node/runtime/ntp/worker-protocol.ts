/** The messages between a node's main thread and its NTP thread. */

import type { ClockHandle } from '#clock/reader.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { HostPort } from '#platform/wire/host-port.js';
import type { DeviceKey } from './keys.js';
import type { DailyUsage } from './usage.js';

/** Datagrams since the process started, by what became of them. */
export type NtpCounts = Record<'served' | 'unsynchronised' | 'unauthenticated' | 'malformed', number>;

export const noCounts = (): NtpCounts => ({ served: 0, unsynchronised: 0, unauthenticated: 0, malformed: 0 });

export interface NtpWorkerData {
  readonly listen: HostPort;
  readonly clock: ClockHandle;
}

export type ToNtpWorker =
  | { readonly kind: 'configure'; readonly keys: readonly DeviceKey[]; readonly table: LeapTable }
  | { readonly kind: 'stop' };

export type FromNtpWorker =
  | { readonly kind: 'listening'; readonly port: number }
  /** `usage` is what was added since the previous message. */
  | { readonly kind: 'usage'; readonly usage: readonly DailyUsage[]; readonly counts: NtpCounts };
