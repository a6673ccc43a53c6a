/** The variables that the template of each kind of notice can use. */

import type { NoticeFacts, NoticeKind } from '#state-machine/subscribers/notice-kinds.js';

/** The variables that every template can use. */
export const commonVariables = ['subscriber', 'service', 'number', 'at', 'contact'] as const;

/** A fact of the notice, or a value from the order that caused it: its reason, or the signer's message (`words`). */
type Variable<K extends NoticeKind> =
  | Exclude<keyof NoticeFacts[K], 'was' | 'now' | 'emergency'>
  | (K extends 'termsChanged' ? 'changes' : never)
  | (K extends `doubt${string}` ? 'period' : never)
  | (K extends 'incidentOpened' | 'incidentChanged' ? 'ended' : never)
  | (K extends `doubt${string}` | 'keyCompromised' ? 'unit' : never)
  | 'reason'
  | 'words';

const byKind: { readonly [K in NoticeKind]: readonly Variable<K>[] } = {
  termsChanged: ['device', 'changes'],
  deviceStopped: ['device', 'reason', 'interlock'],
  deviceReleased: ['device', 'reason'],
  deviceFailing: ['device', 'since', 'interlock'],
  deviceStillFailing: ['device', 'since', 'failures', 'interlock'],
  deviceRecovered: ['device', 'since', 'until', 'failures'],
  clockOut: ['node', 'site', 'since'],
  clockBack: ['node', 'site', 'since', 'until'],
  holdoverRunsOut: ['node', 'site', 'since', 'until'],
  referenceBack: ['node', 'site', 'since', 'until'],
  auditsStopped: ['since'],
  auditsResumed: ['since', 'until'],
  recoveryExpected: ['site', 'device', 'until', 'words'],
  interruptionPlanned: ['site', 'device', 'from', 'until', 'words'],
  disclosureChanged: ['from', 'words'],
  serviceSuspended: ['site', 'device', 'from', 'until', 'reason'],
  serviceResumed: ['site', 'device', 'from'],
  serviceTerminated: ['site', 'device', 'from', 'reason'],
  serviceClosed: ['from', 'reason'],
  incidentOpened: ['incident', 'since', 'expected', 'ended'],
  incidentChanged: ['incident', 'expected', 'ended'],
  incidentClosed: ['incident', 'since', 'until'],
  reportMade: ['month', 'correction'],
  keyCompromised: ['device', 'node', 'key', 'unit', 'since', 'reason'],
  rootDistrusted: ['root', 'reason'],
  certificateEnds: ['device', 'until'],
  unitCertificateEnds: ['device', 'until'],
  keySuspended: ['device', 'reason'],
  keyRestored: ['device', 'reason'],
  wrongTokens: ['device', 'since', 'until', 'count'],
  doubtProposed: ['doubt', 'cause', 'device', 'node', 'period'],
  doubtRaised: ['doubt', 'cause', 'device', 'node', 'unit', 'period', 'reason'],
  doubtCorrected: ['doubt', 'cause', 'device', 'node', 'unit', 'period', 'reason'],
  doubtWithdrawn: ['doubt', 'cause', 'device', 'node', 'unit', 'period', 'reason'],
  recordsLost: ['incident', 'since', 'until'],
  holdReleased: ['device', 'released', 'reason'],
  evidenceMissing: ['device', 'gap', 'since'],
  evidenceResumed: ['device', 'since', 'until'],
  tokensUnusable: ['device', 'outcome', 'since', 'failures'],
  tokensUsable: ['device', 'outcome', 'since', 'until', 'failures'],
};

export const variablesOf = (kind: NoticeKind): readonly string[] => [...commonVariables, ...byKind[kind]];

/** The values of one notice's variables. A variable that does not apply to this notice is absent. */
export type Values = Readonly<Record<string, string | undefined>>;
