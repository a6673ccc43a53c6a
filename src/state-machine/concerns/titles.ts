/** The titles of concerns and their causes, shared by notices, the console and reports. */

import { concerns } from './table.js';
import type { Language } from '#base/language.js';
import { incidentCauses } from '../register/kinds.js';
import type { Doubt } from '#evidence/doubts/doubt.js';

type Translations = Readonly<Record<Language, string>>;

/** Which key was stolen. */
export const stolenKeyTitles = {
  deviceKey: { en: 'key of the TSA', ja: 'TSA の鍵' },
  unitKey: { en: 'key of a time-stamping unit', ja: 'タイムスタンプユニットの鍵' },
  nodeKey: { en: 'issuing key of a node', ja: 'ノードの発行鍵' },
  rootKey: { en: 'key of a root CA', ja: 'ルート認証局の鍵' },
} as const satisfies Record<string, Translations>;

/** Why certificates are in doubt. */
export const doubtCauseTitles = {
  deviceKey: { en: 'the key of the TSA was reported as stolen', ja: 'TSA の鍵の危殆化' },
  unitKey: {
    en: 'the key of a time-stamping unit was reported as stolen',
    ja: 'タイムスタンプユニットの鍵の危殆化',
  },
  nodeKey: { en: 'the issuing key of a node was reported as stolen', ja: 'ノードの発行鍵の危殆化' },
  clockFault: { en: 'the clock of a node was faulty', ja: 'ノードの時計の異常' },
  wrongTime: { en: 'the clock of the TSA wrote wrong times', ja: 'TSA の時計による誤った時刻の記載' },
  recovery: { en: 'records were lost before a recovery', ja: '復旧に伴う記録の消失' },
} as const satisfies Record<string, Translations>;

const proposedCauseTitles = {
  clockFaultProposed: {
    en: 'the clock of a node may have been faulty; awaits a decision',
    ja: 'ノードの時計の異常のおそれ・判断待ち',
  },
  wrongTimeProposed: {
    en: 'the clock of the TSA may have written wrong times; awaits a decision',
    ja: 'TSA の時計による誤った時刻の記載のおそれ・判断待ち',
  },
} as const satisfies Record<string, Translations>;

/** The cause of a doubt as a concern. Only doubts about clocks are proposed. */
export const causeCodeOf = ({ cause, proposed }: Pick<Doubt, 'cause' | 'proposed'>): string =>
  proposed === true ? `${cause}Proposed` : cause;

/** The cause `emergencyStop` is also recorded for the stop of a single TSA. A reader who knows that shows this cause instead. */
export const DEVICE_STOP = 'deviceStop';

/** Likewise for a reader who cannot tell whether a TSA or the service was stopped. */
export const ANY_STOP = 'anyStop';

const causes: Readonly<Record<string, Readonly<Record<string, Translations>>>> = {
  keyCompromised: stolenKeyTitles,
  doubt: { ...doubtCauseTitles, ...proposedCauseTitles },
  incident: {
    ...incidentCauses,
    [DEVICE_STOP]: { en: 'A TSA was stopped without notice', ja: 'TSA の予告なしの停止' },
    [ANY_STOP]: { en: 'A stop was ordered without notice', ja: '予告なしの緊急停止' },
  },
};

const lookUp = <T>(table: Readonly<Record<string, T>> | undefined, key: string): T | undefined =>
  table !== undefined && Object.hasOwn(table, key) ? table[key] : undefined;

/** A kind that only a later program knows is shown by its code. */
export const kindTitle = (kind: string, language: Language): string =>
  lookUp<{ readonly title: Translations }>(concerns, kind)?.title[language] ?? kind;

/** Empty if the concern has no cause. A cause that only a later program knows is shown by its code. */
export const causeTitle = (kind: string, cause: string, language: Language): string =>
  lookUp(lookUp(causes, kind), cause)?.[language] ?? cause;

/** For example "Key reported as stolen: key of a time-stamping unit". */
export function concernTitle(
  { kind, cause }: { readonly kind: string; readonly cause: string },
  language: Language,
): string {
  const title = kindTitle(kind, language);
  const why = causeTitle(kind, cause, language);
  if (why === '') return title;
  return language === 'ja' ? `${title}（${why}）` : `${title}: ${why.charAt(0).toLowerCase()}${why.slice(1)}`;
}
