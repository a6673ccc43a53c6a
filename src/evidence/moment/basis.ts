/**
 * Finds what a yes rests on. Audits measure a clock now and then; the *basis* says what tied the tokens in between to that clock. From state
 * machine version 9 on, a device states in the signed readings of each audit how it checks its tokens.
 *
 *   audits           ── gate ──── gate ──── hostClock ──── hostClock ──
 *   basis                 [─ gate ─][────── hostClock ─────────]
 *
 * Invariant: the basis is never stronger than the weakest basis among the audits on which the answer rests, because nothing shows when a
 * device changed its checks between two audits. The basis changes no answer.
 */

import { isWithdrawn, type Doubt } from '../doubts/doubt.js';
import type { InterlockReport } from '../interlock-report.js';
import { isSameSession, isUnbroken } from './audits.js';
import type { PassedAudit } from './evidence.js';

/** What a yes rests on, strongest first. */
export type Basis =
  /** The token was checked, and its hash is in the log. */
  | 'recorded'
  /** The gate checked the time in each token. */
  | 'gate'
  /** The SDK checked the clock before each token. */
  | 'sdk'
  /** Audits or probes checked some tokens of the TSA. */
  | 'sampled'
  /** Only the clock of the TSA's host was audited. */
  | 'hostClock'
  /** The device did not state it. */
  | 'unknown';

const weakestFirst: readonly Basis[] = ['unknown', 'hostClock', 'sampled', 'sdk', 'gate', 'recorded'];

/** Skips nulls, which stand for devices or times in which no token was made. */
export const weakestBasis = (bases: readonly (Basis | null)[]): Basis =>
  weakestFirst.find((basis) => bases.includes(basis)) ?? 'unknown';

/**
 * The newest doubt in force about a wrong clock, whatever its period, if nothing checked each token. Such a clock has moved once, and can
 * move again while nobody looks.
 * @param doubts those of every device on whose evidence the answer rests
 */
export function wrongClockBeside(
  basis: Basis | null,
  doubts: readonly Doubt[],
): { readonly wrongClock?: Doubt } {
  if (basis !== 'sampled' && basis !== 'hostClock' && basis !== 'unknown') return {};
  const [wrongClock] = doubts
    .filter((doubt) => doubt.cause === 'wrongTime' && doubt.proposed !== true && !isWithdrawn(doubt))
    .sort((a, b) => Number(b.reported - a.reported) || b.id - a.id);
  return wrongClock === undefined ? {} : { wrongClock };
}

export function statedBasis(report: InterlockReport | null): Basis {
  if (report === null) return 'unknown';
  return ({ token: 'gate', clock: 'sdk', hostClock: report.probed ? 'sampled' : 'hostClock' } as const)[
    report.checks
  ];
}

/** @param audits those on which the answer rests, oldest first */
export function basisOfAudits(audits: readonly PassedAudit[]): Basis {
  const first = audits[0];
  const last = audits.at(-1);
  if (first === undefined || last === undefined) return 'unknown';
  if (first.tokenAudit !== null) return 'sampled';
  const stated = audits.map(({ interlock }) => statedBasis(interlock));
  if (isUnbroken(audits)) return weakestBasis(stated);
  // An audit is left out. Within one session only the probes can have changed.
  if (!isSameSession(first, last)) return 'unknown';
  return weakestBasis(stated.map((basis) => (basis === 'sampled' ? 'hostClock' : basis)));
}
