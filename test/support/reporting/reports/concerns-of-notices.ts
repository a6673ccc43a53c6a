/** Maps each kind of notice to the kinds of event (`ConcernKind`) that the notice announces. The compiler requires a line for every kind. */

import type { NoticeKind } from '#state-machine/subscribers/notice-kinds.js';
import type { ConcernKind } from '#state-machine/concerns/table.js';

/**
 * The concerns whose beginning, change or end each kind of notice announces. An automatically opened incident is announced by the notice
 * about its cause.
 */
export const concernsOfNotice: { readonly [K in NoticeKind]: readonly ConcernKind[] } = {
  deviceStopped: ['stop', 'incident'],
  deviceReleased: ['stop'],
  keySuspended: ['keySuspended'],
  keyRestored: ['keySuspended'],
  keyCompromised: ['keyCompromised', 'keySuspended', 'incident'],
  certificateEnds: [],
  unitCertificateEnds: [],
  rootDistrusted: ['keyCompromised', 'incident'],
  doubtRaised: ['doubt', 'keyCompromised', 'incident'],
  doubtCorrected: ['doubt', 'keyCompromised'],
  doubtWithdrawn: ['doubt'],
  recordsLost: ['recordsLost', 'hold', 'incident'],
  holdReleased: ['hold'],
  serviceSuspended: ['emergency', 'interruption', 'incident'],
  serviceResumed: ['emergency', 'interruption', 'termination'],
  serviceTerminated: ['termination'],
  incidentOpened: ['incident'],
  incidentChanged: ['incident'],
  incidentClosed: ['incident'],
  clockOut: ['incident'],

  // Results and terms of audits, and announcements that restrict nobody by themselves.
  deviceFailing: [],
  deviceStillFailing: [],
  deviceRecovered: [],
  evidenceMissing: [],
  evidenceResumed: [],
  wrongTokens: [],
  doubtProposed: ['doubt'],
  tokensUnusable: [],
  tokensUsable: [],
  termsChanged: [],
  clockBack: [],
  holdoverRunsOut: [],
  referenceBack: [],
  auditsStopped: [],
  auditsResumed: [],
  serviceClosed: [],
  recoveryExpected: [],
  interruptionPlanned: [],
  disclosureChanged: [],
  reportMade: [],
};
