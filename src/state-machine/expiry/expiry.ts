/** One entry in the list of everything that ends or fills up, and the rule that says when it needs attention. */

import type { PosixSeconds } from '#base/calendar.js';
import { ALARM_DAYS, daysLeft, WARNING_DAYS } from '#evidence/certificate-expiry.js';

export const expiryKinds = [
  'person',
  'node',
  'tsa',
  'issuing',
  'unit',
  'root',
  'tlsKey',
  'ntpKey',
  'leapList',
  'cap',
  'approvers',
] as const;
export type ExpiryKind = (typeof expiryKinds)[number];

/** The fields are those of `Expiry` in proto/taa/v1/expiry.proto, which describes them. A value that does not apply is 0 or empty. */
export interface Expiry {
  readonly kind: ExpiryKind;
  readonly name: string;
  readonly device: string;
  readonly source: 'log' | 'node' | 'none';
  readonly until: PosixSeconds;
  readonly renewedUntil: PosixSeconds;
  readonly hasSuccessor: boolean;
  readonly key: Uint8Array;
  readonly keySince: PosixSeconds;
  readonly used: number;
  readonly limit: number;
  readonly leaf: number;
}

/** A key's own lifetime is another entry, with the same name and key. */
export const isTlsCertificate = ({ kind }: Expiry): boolean => ['person', 'node', 'tsa'].includes(kind);

const NO_KEY = new Uint8Array(0);

export const newExpiry = (kind: ExpiryKind, name: string, values: Partial<Expiry>): Expiry => ({
  kind,
  name,
  device: '',
  source: 'log',
  until: 0,
  renewedUntil: 0,
  hasSuccessor: false,
  key: NO_KEY,
  keySince: 0,
  used: 0,
  limit: 0,
  leaf: 0,
  ...values,
});

/** From the least urgent to the most. `over`: it has ended, or is full. */
export const urgencies = ['ok', 'soon', 'urgent', 'over'] as const;
export type Urgency = (typeof urgencies)[number];

const WARNING_SHARE = 0.8;
const ALARM_SHARE = 0.95;

export function urgencyOf(
  { kind, name, source, until, hasSuccessor, used, limit }: Expiry,
  now: PosixSeconds,
): Urgency {
  if (kind === 'approvers') return used > limit ? 'over' : used === limit ? 'soon' : 'ok';
  if (kind === 'cap') {
    // Public evidence is optional, so a sound cluster may use every place for years. That must not wake anybody.
    if (name === 'publicDevices') return used >= WARNING_SHARE * limit ? 'soon' : 'ok';
    if (used >= limit) return 'over';
    return used >= ALARM_SHARE * limit ? 'urgent' : used >= WARNING_SHARE * limit ? 'soon' : 'ok';
  }
  const left = daysLeft(until, now);
  if (until === 0 || left >= WARNING_DAYS) return 'ok';
  if (hasSuccessor) return left < 0 ? 'ok' : 'soon';
  if (source === 'none' || left >= ALARM_DAYS) return 'soon';
  return left < 0 ? 'over' : 'urgent';
}
