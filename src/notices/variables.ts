/** What a text about a notice of each kind can mention. */

import type { NoticeFacts, NoticeKind } from '../authority/subscribers/notice-kinds.js';

/** In every text. */
export const commonVariables = ['subscriber', 'service', 'number', 'at', 'contact'] as const;

/** A fact, or what is said of the record behind it: why it was ordered, and the words of whoever ordered it. */
type Variable<K extends NoticeKind> =
  | Exclude<keyof NoticeFacts[K], 'was' | 'now' | 'emergency'>
  | (K extends 'termsChanged' ? 'changes' : never)
  | (K extends `doubt${string}` ? 'period' : never)
  | 'reason'
  | 'words';

const byKind: { readonly [K in NoticeKind]: readonly Variable<K>[] } = {
  termsChanged: ['device', 'changes'],
  deviceStopped: ['device', 'reason'],
  deviceReleased: ['device', 'reason'],
  deviceFailing: ['device', 'since'],
  deviceStillFailing: ['device', 'since', 'failures'],
  deviceRecovered: ['device', 'since', 'until', 'failures'],
  clockOut: ['node', 'site', 'since'],
  clockBack: ['node', 'site', 'since', 'until'],
  recoveryExpected: ['site', 'device', 'until', 'words'],
  interruptionPlanned: ['site', 'device', 'from', 'until', 'words'],
  disclosureChanged: ['from', 'words'],
  serviceSuspended: ['site', 'device', 'from', 'until', 'reason'],
  serviceResumed: ['site', 'device', 'from'],
  serviceTerminated: ['site', 'device', 'from', 'reason'],
  incidentOpened: ['incident', 'since', 'expected'],
  incidentChanged: ['incident', 'expected'],
  incidentClosed: ['incident', 'since', 'until'],
  reportMade: ['month', 'correction'],
  keyCompromised: ['device', 'node', 'key', 'since', 'reason'],
  keySuspended: ['device', 'reason'],
  keyRestored: ['device', 'reason'],
  doubtRaised: ['doubt', 'cause', 'device', 'node', 'period', 'reason'],
  doubtCorrected: ['doubt', 'cause', 'device', 'node', 'period', 'reason'],
  doubtWithdrawn: ['doubt', 'cause', 'device', 'node', 'period', 'reason'],
  recordsLost: ['incident', 'since', 'until'],
  holdReleased: ['device', 'released', 'reason'],
};

export const variablesOf = (kind: NoticeKind): readonly string[] => [...commonVariables, ...byKind[kind]];

/** What the variables of one notice stand for. One that is absent has nothing to say this time. */
export type Values = Readonly<Record<string, string | undefined>>;
