/**
 * A stop, a refused key or a failed audit forbids issuing until a release or a pass follows. Evidence that ends before the moment does cannot
 * show that none followed, so its no is *premature*, and that part of the answer is not shown.
 *
 *   the log            ── stop ───────────── release ── pass ── token ──────────▶
 *   old checkpoint     ──────────]                                  not shown
 *   new checkpoint     ───────────────────────────────────────────────]   yes
 *
 * The date of a doubts file does not count, because that file says nothing of releases and passes.
 */

import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { endOf } from './audits.js';
import type { ClockAnswer } from './clock.js';
import type { DeviceCase } from './device.js';
import type { IssuingAnswer } from './issuing.js';

/** Checkpoints are dated in whole seconds, rounded down. */
const secondOf = (time: bigint): bigint => time - (time % NS_PER_S);

/** The earliest date of a checkpoint that can support a no. Null if the evidence is new enough. */
export function newerEvidenceFrom({ evidence, doubts, moment: { latest } }: DeviceCase): TaiNs | null {
  const { signedAt, passes, failures, restrictions, standings } = evidence;
  const recorded = [
    ...passes.flatMap((pass) => [endOf(pass), pass.issued]),
    ...[...failures, ...standings].flatMap(({ time }) => time ?? []),
    ...restrictions.map(({ from, by = from }) => by),
  ];
  if (recorded.some((time) => time >= latest)) return null;
  const afterMoment = secondOf(latest) + NS_PER_S;
  // Nothing is released or certified after the closing, and the last checkpoint may be years older than the moment.
  const closedAt = (doubts.file?.closed ?? doubts.closed)?.at ?? afterMoment;
  const needed = closedAt < afterMoment ? secondOf(closedAt) : afterMoment;
  return signedAt >= needed ? null : taiNs(needed);
}

/** The answer about the clock from evidence that is too old for a no. */
export const clockSoFar = (clock: ClockAnswer): ClockAnswer =>
  !clock.vouched && clock.throughout === true
    ? { vouched: false, because: clock.because, soFar: true }
    : clock;

/** The same for the permission. The end of a lease is a no only by a later record, so it is never premature. */
export const issuingSoFar = (issuing: IssuingAnswer): IssuingAnswer =>
  !issuing.permitted && issuing.partly !== true && ['RESTRICTED', 'AUDIT_FAILED'].includes(issuing.because)
    ? { ...issuing, partly: true, soFar: true }
    : issuing;
