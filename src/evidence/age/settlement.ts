import { taiNs, type TaiNs } from '#base/time/types.js';
import { claimedMoment } from '../moment/accuracy.js';
import type { JudgedMoment } from '../moment/index.js';
import { settlesAt } from '../moment/issuing.js';

/** From when on evidence can make the answer about a moment final. */
export function settlementTime(judged: JudgedMoment): TaiNs {
  const nextSpotCheck = judged.withoutInterlock ? (judged.after?.statement.measuredAt ?? null) : null;
  return taiNs(settlesAt(claimedMoment(judged), nextSpotCheck));
}
