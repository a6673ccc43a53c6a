/**
 * Gathers the audits and doubts around a moment for the detailed view of an answer. That view is for the technical adviser of a party to a
 * dispute, and must show everything that the opposing party could find in the same evidence. Nothing here changes an answer.
 */

import type { DeviceCase } from '../moment/cases/device-case.js';
import type { JudgedMoment } from '../moment/index.js';
import { listAudits, type ListedAudits } from './audits.js';
import { doubtsSetAside, type DoubtSetAside } from './set-aside.js';

/** What `describeMoment` says about the audits and the doubts around a moment. */
export interface Explanation {
  /** In the order of time. */
  readonly audits: readonly ListedAudits[];
  readonly setAside: readonly DoubtSetAside[];
}

/** @param asked the case of the device that decides `judged` */
export const explain = (asked: DeviceCase, judged: JudgedMoment): Explanation => ({
  audits: listAudits(asked.evidence, judged),
  setAside: doubtsSetAside(asked, judged),
});
