/**
 * Decides whether the evidence proves that this TAA served the device at a moment. When a TSA moves to a new TAA, the old TAA's evidence gives
 * No for all later tokens, although they may be good. So a TAA's answer counts against another TAA's answer only for the moments at which the
 * former served the device (../answer/decide/token.ts).
 *
 *   audits   ───── pass ── pass ──────── pass ── stop ──── pass ── fail ──── fail ── pass ── stop ─────
 *   leases           [───────────] lapse   [─────]           [─────]                   [─────]
 *   served           [───────────]         [─────────────────────────────────────────────────]
 */

import type { TaiInterval } from '#base/time/types.js';
import { reachOf, type AuditsAround } from './audits.js';
import type { Evidence } from './evidence.js';
import type { IssuingAnswer } from './issuing.js';

export function isServed(
  { before, after }: AuditsAround,
  { failures }: Evidence,
  { earliest }: TaiInterval,
  issuing: IssuingAnswer,
): boolean {
  if (before === null) return false;
  const isAuditedLater = after !== null || failures.some(({ time }) => time !== null && time >= earliest);
  const prohibition = issuing.permitted || issuing.partly === true ? null : issuing.because;
  // A termination is recorded as a stop, and cuts the last lease short.
  if (prohibition === 'RESTRICTED') return isAuditedLater;
  const reach = before.tokenAudit === null ? before.leaseEnd : before.measured.latest + reachOf(before);
  return earliest <= reach || (isAuditedLater && prohibition !== 'LEASE_ENDED');
}
