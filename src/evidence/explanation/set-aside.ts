/** Finds the doubts that are in force near a moment but do not apply to that moment. The details of an answer list them, so as not to seem to hide them. */

import type { TaiInterval } from '#base/time/types.js';
import { certificateOf } from '../moment/doubts/findings.js';
import { doubtsAbout, intersects, isWithdrawn, type Doubt } from '../doubts/doubt.js';
import type { DeviceCase } from '../moment/cases/device-case.js';
import { doubtsOfDevice } from '../moment/device.js';
import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';

export interface DoubtSetAside {
  readonly doubt: Doubt;
  readonly because:
    /** The token's time is confirmed, so it rests neither on the TSA's clock at other times nor on a later audit. */
    | 'confirmed'
    /** Another key signed the token. */
    | 'otherKey'
    /** The doubt concerns audits on which the answer does not rest. */
    | 'otherAudits'
    /** The wrong clock wrote other times. */
    | 'otherTimes'
    /** The doubt concerns no audit of the answer, but it may be why the token's record does not count. */
    | 'onlyRecord';
}

export function doubtsSetAside(asked: DeviceCase, judged: JudgedMoment): readonly DoubtSetAside[] {
  const { doubts, stolenUnits } = judged;
  const shown = [...doubts.inForce, ...doubts.lifted, ...stolenUnits];
  return doubtsOfDevice(asked)
    .filter((doubt) => !isWithdrawn(doubt) && !shown.includes(doubt))
    .flatMap((doubt) => {
      const because = whySetAside(doubt, asked.claimed ?? asked.moment, judged);
      return because === null ? [] : { doubt, because };
    });
}

/** Null for a doubt that has nothing to do with the moment. */
function whySetAside(
  doubt: Doubt,
  moment: TaiInterval,
  judged: JudgedMoment,
): DoubtSetAside['because'] | null {
  const { device, inForce, before, after, record, wrongClock } = judged;
  const voidsLists = doubt.cause === 'deviceKey' && doubt.until >= moment.earliest;
  if (voidsLists && record?.recorded === false && record.because === 'LIST_IN_DOUBT') return 'onlyRecord';
  const certificates = [inForce, before, after].flatMap((audit) =>
    audit === null ? [] : certificateOf(audit.statement),
  );
  const concernsAudit = doubtsAbout([doubt], { device, certificates }).length > 0;
  if (concernsAudit) return isConfirmed(record) ? 'confirmed' : 'otherAudits';
  if (!intersects(doubt, { since: moment.earliest, until: moment.latest }))
    return doubt === wrongClock ? 'otherTimes' : null;
  if (doubt.cause === 'wrongTime') return 'confirmed';
  return doubt.cause === 'unitKey' ? 'otherKey' : 'otherAudits';
}
