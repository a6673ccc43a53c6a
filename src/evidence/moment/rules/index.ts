/**
 * All rules that decide the answer about a token, in the order in which they apply. In each list, the first rule that applies decides.
 * docs/reference/formats.md, "The answer", has the same lists under the same names.
 *
 * Unless an example says otherwise, the example's token is dated 10:00:00, a lease lasts three minutes, and the evidence was fetched for
 * that token.
 */

import * as device from './device.js';
import * as group from './group.js';
import * as interlock from './interlock.js';
import * as makers from './makers.js';
import * as member from './member.js';

/** Which devices may have made the token? They answer for it. */
export const makerRules = [makers.recordedToken, makers.oneGroup, makers.oneDevice] as const;

/** What does the evidence of one device say? For a device without partners, this is the answer about the token. */
export const deviceRules = [
  device.alteredToken,
  device.otherDevice,
  device.lostRecords,
  device.provenNo,
  device.noFromLog,
  device.doubtInForce,
  device.prematureNo,
  device.openQuestion,
  device.unexplainedCause,
  device.nothingAgainst,
] as const;

/** In a group: was a member's interlock closed during a period of the moment? */
export const interlockRules = [
  interlock.recordedLapse,
  interlock.noKnownInterlock,
  interlock.acknowledgedStop,
  interlock.endedLeases,
  interlock.possibleLease,
] as const;

/** In a group: is a member cleared, so that the token would be good even if this member made it? */
export const memberRules = [
  member.ownYes,
  member.doubtedMember,
  member.unvouchedPeriod,
  member.closedThroughout,
  member.vouchedWhileOpen,
] as const;

/** What does a group answer? */
export const groupRules = [
  group.allCleared,
  group.alteredForOne,
  group.noForAll,
  group.doubtAboutOne,
  group.prematureNoForAll,
  group.unclearMaker,
] as const;
