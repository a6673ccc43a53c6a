/** A TSA as several pages show it. */

import { length, signed } from './format.js';
import type { Tag } from './html.js';
import { inBoth, type Language } from './language.js';
import { badge, type Tone } from './parts.js';

/** The worst first. `unknown`: the node is too old to tell of leases. */
export const deviceStates = [
  'failed',
  'expired',
  'stopped',
  'new',
  'unknown',
  'certified',
  'audited',
] as const;
export type DeviceState = (typeof deviceStates)[number];

export interface Device {
  readonly id: string;
  readonly name: string;
  readonly subscriber: string;
  readonly state: DeviceState;
  readonly certificate: { readonly sequence: number; readonly at: string; readonly ageS: number } | null;
  /** Null unless it may issue. */
  readonly leaseLeftS: number | null;
  /** TSA − UTC(NICT) by the last audit. Unit: ns. */
  readonly found: { readonly low: number; readonly high: number } | null;
}

const deviceTones: Readonly<Record<DeviceState, Tone>> = {
  failed: 'bad',
  expired: 'warn',
  stopped: 'warn',
  new: 'quiet',
  unknown: 'quiet',
  certified: 'good',
  audited: 'good',
};

export const deviceWords = inBoth<Readonly<Record<DeviceState, string>>>({
  en: {
    failed: 'Outside the limit',
    expired: 'Lease ended',
    stopped: 'Stopped',
    new: 'Not audited yet',
    unknown: 'Passed last audit',
    certified: 'May issue',
    audited: 'Audited only',
  },
  ja: {
    failed: '規格外',
    expired: 'リース切れ',
    stopped: '停止中',
    new: '未監査',
    unknown: '前回の監査に合格',
    certified: '発行可',
    audited: '監査のみ',
  },
});

export const deviceBadge = (state: DeviceState, language: Language): Tag =>
  badge(deviceTones[state], deviceWords[language][state]);

export const foundText = (found: Device['found']): string =>
  found === null ? '–' : `${signed((found.low + found.high) / 2)} ±${length((found.high - found.low) / 2)}`;
