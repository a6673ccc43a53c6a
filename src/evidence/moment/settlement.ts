import { taiNs, type TaiNs } from '#base/time/types.js';
import { claimedMoment } from './accuracy.js';
import type { JudgedMoment } from './index.js';
import { settlesAt } from './issuing.js';

/** From when on evidence can make the answer about a moment final. */
export function settlementTime(judged: JudgedMoment): TaiNs {
  const nextSpotCheck = judged.withoutInterlock ? (judged.after?.statement.measuredAt ?? null) : null;
  return taiNs(settlesAt(claimedMoment(judged), nextSpotCheck));
}
