import type { Device } from '../../../operations/cluster-client/device-summary.js';
import { orderRoute, route, type EmptyQuery } from '../api.js';
import type { Bilingual } from '../language.js';
import type { Matter } from '../matters.js';
import type { HistoryAnswer } from '../history-panel.js';
import type { Period } from '../plot.js';
import type { Window } from '../window.js';

export interface ShownDevice extends Device {
  /** Its offset is from the laboratory's own reference, and not from UTC(NICT). */
  readonly laboratory?: boolean;
}

export const devices = route<EmptyQuery, readonly ShownDevice[]>('tsas');

/** Lengths are in ns. */
export interface DeviceDetails extends ShownDevice {
  /** For a subscriber: the TAA is out of service, which explains an ended lease. */
  readonly isWithoutService?: boolean;
  readonly connectedTo: readonly string[];
  /** Where nodes request its tokens; null unless it is audited by token. */
  readonly url: string | null;
  /** The number of its last audit. Numbers jump at a recovery, so this is no count. */
  readonly lastSequence: number;
  /** After a recovery. Only `taactl recovery release` lifts a hold. */
  readonly isHeld: boolean;
  readonly limit: number;
  readonly interval: number;
  readonly lease: number;
  readonly stop: { readonly reason: string; readonly leaf: number; readonly acknowledged: boolean } | null;
  /** The cluster's time. */
  readonly now: string;
}

export const device = route<{ device: string }, DeviceDetails>('tsas/device');

/** All audits within a step. */
export interface AuditPoint {
  /** Unit: POSIX ms. */
  readonly at: number;
  readonly label: string;
  readonly found: Device['found'];
  readonly count: number;
  readonly failed: number;
  readonly undecided: number;
}

export interface Audit {
  readonly sequence: number;
  readonly leaf: number;
  readonly label: string;
  /** When its result took effect. */
  readonly moment: string;
  readonly node: string;
  readonly result: 'passed' | 'failed' | 'inconclusive' | 'voided' | 'waiting';
  readonly reason: Bilingual | null;
  /** The numbers of the doubts about its certificate. */
  readonly doubts: readonly number[];
  readonly found: Device['found'];
  /** For how long the TSA had been without a lease when this audit gave it one; 0 if it still had one. */
  readonly afterLapseS: number;
}

/** The times without a lease, as far as the newest audits of a period prove them. A suspended key may have ended a lease sooner. */
export interface Lapses {
  /** The part of the period that those audits cover: its beginning and its length. */
  readonly since: string;
  readonly examinedS: number;
  readonly totalS: number;
  readonly periods: readonly Period[];
}

/** What the history says about the present, whatever the length of the period. */
export interface LatestAudits {
  /** The time of the newest certified audit. */
  readonly certified: string | null;
  /** The first failed audit after that one. */
  readonly failingSince: string | null;
}

export interface DeviceHistory extends HistoryAnswer {
  readonly points: readonly AuditPoint[];
  /** The newest of the period, newest first. */
  readonly audits: readonly Audit[];
  /** The doubts in force that overlap the period or name this device, newest first. */
  readonly doubts: readonly (Matter & { readonly period: Period })[];
  /** Null if the period has ended. */
  readonly latest: LatestAudits | null;
  /** Null if there were none. */
  readonly lapses: Lapses | null;
  /** False: the cluster does not know all doubts, so a certificate without a mark may be in doubt, too. */
  readonly areDoubtsKnown: boolean;
}

export const deviceHistory = route<Window & { device: string; failed: boolean }, DeviceHistory>('tsas/past');

export const stop = orderRoute<{ device: string; reason: string }>('tsas/stop');
export const release = orderRoute<{ device: string; reason: string }>('tsas/release');
