/** Builds doubts and verified doubts files as plain values, for table-driven tests of the verifier's rules that read them. */

import { taiNs } from '#base/time/types.js';
import type { Amendment, Doubt } from '#evidence/doubts/doubt.js';
import type { VerifiedDoubts } from '#evidence/doubts/file.js';
import type { RecoveredBoundary } from '#evidence/members/membership-chain.js';

export const period = (since: number | null, until: number) => ({
  since: since === null ? null : taiNs(BigInt(since)),
  until: taiNs(BigInt(until)),
});

/** From 100 to 200. */
export const doubtOf = (fields: Partial<Doubt> & Pick<Doubt, 'cause'>): Doubt => ({
  id: 7,
  devices: [],
  node: null,
  key: null,
  ...period(100, 200),
  reported: taiNs(200n),
  amendment: null,
  ...fields,
});

/** @param leaf of the order */
export const amended = (doubt: Doubt, kind: Amendment['kind'], leaf = 15): Doubt => ({
  ...doubt,
  amendment: { kind, time: taiNs(300n), leaf, original: { since: doubt.since, until: doubt.until } },
});

export const RECOVERY: RecoveredBoundary = {
  version: 1,
  node: 'n1',
  lastIndex: 9,
  reason: 'fire',
  orderedBy: 'ada',
  allowedBy: ['n1', 'n2'],
};

export const doubtsFileWith = (fields: Partial<VerifiedDoubts> = {}): VerifiedDoubts => ({
  ok: true,
  device: 'd-1',
  doubts: [],
  asOf: taiNs(1_000n),
  complete: true,
  leaf: 10,
  recoveries: [],
  ...fields,
});
