/**
 * The table of concerns: every restriction, compromise and incident that affects a subscriber. Each kind reaches the subscriber as notices,
 * on its console and in its monthly report. The last two show what src/reporting/history/concerns reads from the records listed here.
 *
 * No kind can be left out of one of the three: the compiler requires a line here for every record type, and a reader for every kind of
 * concern. test/quick/reporting/history/concerns.test.ts requires a scenario for each, which must reach all three.
 */

import type { RecordType } from '../records.js';

interface ConcernInfo {
  readonly title: { readonly en: string; readonly ja: string };
}

/** Stored reports contain these keys, so they must never be renamed. */
export const concerns = {
  keyCompromised: { title: { en: 'Key reported as stolen', ja: '鍵の危殆化' } },
  doubt: { title: { en: 'Doubt', ja: '疑義' } },
  recordsLost: { title: { en: 'Records lost', ja: '記録の消失' } },
  emergency: { title: { en: 'Emergency interruption', ja: '緊急停止' } },
  hold: { title: { en: 'Held after a recovery', ja: '復旧後の保留' } },
  stop: { title: { en: 'Ordered to stop', ja: '発行停止の指示' } },
  incident: { title: { en: 'Incident', ja: '障害' } },
  keySuspended: { title: { en: 'Key suspended', ja: '鍵の一時停止' } },
  interruption: { title: { en: 'Planned interruption', ja: '計画停止' } },
  termination: { title: { en: 'End of the service', ja: 'サービスの終了' } },
} as const satisfies Record<string, ConcernInfo>;

export type ConcernKind = keyof typeof concerns;

/** The most serious first. */
export const concernKinds = Object.keys(concerns) as readonly ConcernKind[];

/** Marks a record that is not a restriction, compromise or incident for any subscriber. */
const NOBODY: readonly ConcernKind[] = [];

/** The concerns that a record of each type can begin, change or end. */
export const concernsOfRecord: { readonly [T in RecordType]: readonly ConcernKind[] } = {
  stopOrder: ['stop', 'hold'],
  stopRelease: ['stop', 'hold'],
  holdRelease: ['hold', 'doubt'],
  credential: ['keySuspended', 'keyCompromised', 'doubt'],
  keyCompromised: ['keyCompromised', 'doubt'],
  rootDistrusted: ['keyCompromised'],
  clockTransition: ['doubt'],
  tokenFault: ['doubt'],
  serviceSuspended: ['emergency', 'interruption'],
  serviceTerminated: ['termination'],
  serviceResumed: ['interruption', 'termination'],
  interruption: ['emergency', 'interruption', 'termination'],
  incident: ['incident'],
  entryOpened: ['incident'],
  entryChanged: ['incident'],
  entryClosed: ['incident'],
  recovery: ['recordsLost', 'doubt'],
  wrongTime: ['doubt'],
  heldKeys: ['doubt'],
  wrongReference: ['doubt'],
  doubtAdded: ['doubt'],
  doubtCorrected: ['doubt'],
  doubtWithdrawn: ['doubt'],
  doubtsEntered: ['doubt'],
  deregistration: ['stop', 'keySuspended', 'hold'],

  // These records cause no doubt, but they show who had a stolen key, which nodes certify, and since when the state keeps doubts.
  units: ['doubt'],
  issuerRenewed: ['doubt'],
  membershipOrder: ['doubt'],
  membershipChanged: ['doubt'],
  genesis: ['doubt'],
  versionRaised: ['doubt'],

  // Audits and their terms. Notices, console and report have sections of their own for these.
  registration: NOBODY,
  devicePolicy: NOBODY,
  tokenUrl: NOBODY,
  clusterPolicy: NOBODY,
  measurement: NOBODY,
  delayedFailure: NOBODY,
  failingUnits: NOBODY,
  confirmation: NOBODY,
  certificate: NOBODY,
  standing: NOBODY,
  voided: NOBODY,
  stopAcknowledgement: NOBODY,
  unitReport: NOBODY,
  wrongTokens: NOBODY,
  tokenList: NOBODY,
  tokenQuota: NOBODY,
  listPublication: NOBODY,
  sessionOpened: NOBODY,
  sessionClosed: NOBODY,

  // Clocks. A clock that leaves its stated accuracy opens an incident, which has its own record.
  clockComparison: NOBODY,
  clockHoldover: NOBODY,
  clockOutage: NOBODY,
  clockRelease: NOBODY,
  clockAnomaly: NOBODY,
  leapTable: NOBODY,
  leapEntry: NOBODY,
  leapCheck: NOBODY,
  commonView: NOBODY,
  circularT: NOBODY,

  // Orders that have not taken effect.
  orderProposed: NOBODY,
  orderVote: NOBODY,
  orderLapsed: NOBODY,
  refused: NOBODY,

  // Notices, reports and their delivery.
  subscriber: NOBODY,
  subscriberErased: NOBODY,
  notice: NOBODY,
  noticeOrder: NOBODY,
  noticeText: NOBODY,
  noticesSent: NOBODY,
  noticeAcknowledgement: NOBODY,
  report: NOBODY,
  reportConfirmed: NOBODY,
  reportDisputed: NOBODY,
  coverageChoice: NOBODY,
  coverageDerived: NOBODY,
  coverageRoot: NOBODY,
  reportNote: NOBODY,

  // The operation of the cluster. Where it affects subscribers, people open an incident that names them.
  sitePreference: NOBODY,
  person: NOBODY,
  personTlsKey: NOBODY,
  tlsCertificate: NOBODY,
  keyDestroyed: NOBODY,
  keyLost: NOBODY,
  doubtRoot: NOBODY,
  // The termination has ended every subscriber's service, and no report follows.
  serviceClosed: NOBODY,
  membershipAttested: NOBODY,
  membershipAnomaly: NOBODY,
  nodeStarted: NOBODY,
  nodeStopping: NOBODY,
  nodeReport: NOBODY,
  keyCeremony: NOBODY,
  ntpKeyIssued: NOBODY,
  ntpServed: NOBODY,
  anchor: NOBODY,
  anchorFailed: NOBODY,
  backupMade: NOBODY,
  storageDamage: NOBODY,
  findingDismissed: NOBODY,
  diverged: NOBODY,
  forkEvidence: NOBODY,
  stateDigest: NOBODY,
  documentErased: NOBODY,
  accessDenied: NOBODY,
  logRead: NOBODY,
  labItem: NOBODY,
};
