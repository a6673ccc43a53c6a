/**
 * The sentences of the summary box at the top of a monthly report, in English and Japanese. The parameter `who` names one or several TSAs,
 * or counts them. The parameter `when` names days with their time zone.
 */

import type { Language } from '#base/language.js';
import type { ConcernKind } from '#state-machine/concerns/table.js';

export interface CalendarDay {
  readonly year: number;
  /** 1 … 12 */
  readonly month: number;
  readonly day: number;
}

export interface EventFacts {
  /** Null if the event names no TSA. */
  readonly who: string | null;
  readonly count: number;
  /** None of the events has ended. */
  readonly areLasting: boolean;
  /** The days of the events, with a preposition in English: "on 3 November (UTC)". */
  readonly when: string;
  /** The title of the cause, if all the events have the same one; otherwise empty. */
  readonly cause: string;
}

const MONTHS = 'January February March April May June July August September October November December'.split(
  ' ',
);

const monthEn = (month: number): string => MONTHS[month - 1] ?? '';
const dayEn = ({ year, month, day }: CalendarDay, usualYear: number): string =>
  `${day} ${monthEn(month)}${year === usualYear ? '' : ` ${year}`}`;
const dayJa = ({ year, month, day }: CalendarDay, usualYear: number): string =>
  `${year === usualYear ? '' : `${year}年`}${month}月${day}日`;
const utcDayEn = (day: CalendarDay, usualYear: number): string => `${dayEn(day, usualYear)} (UTC)`;
const utcDayJa = (day: CalendarDay, usualYear: number): string => `${dayJa(day, usualYear)}（UTC）`;
const isSameMonth = (a: CalendarDay, b: CalendarDay): boolean => a.year === b.year && a.month === b.month;

const plural = (count: string, noun: string): string => `${count} ${noun}${count === '1' ? '' : 's'}`;
const times = (count: number): string => (count === 1 ? '' : ` ${count} times`);
const timesJa = (count: number): string => (count === 1 ? '' : `${count}回`);
/** A time without an end reads 11月3日（UTC）以降, which takes no に. */
const atJa = (when: string): string => (when.endsWith('以降') ? when : `${when}に`);
const because = (cause: string): string =>
  cause === '' ? '' : `: ${cause.charAt(0).toLowerCase()}${cause.slice(1)}`;
const becauseJa = (cause: string): string => (cause === '' ? '' : `（${cause}）`);

const CHECK_AGAIN_EN =
  'Use taactl check, and stamp a document again if its answer is neither Yes nor Provisional. ' +
  'If you have only the tokens, run taactl check FOLDER --csv-file tokens.csv on a folder of them, and read the column “Clock right?”.';
const CHECK_AGAIN_JA =
  '判定が「はい」でも「暫定」でもない文書には、タイムスタンプを付け直してください。' +
  'トークンしかない場合は、トークンのフォルダに対して taactl check FOLDER --csv-file tokens.csv --language ja を実行し、「時計は正確か」の列を確認してください。';

const english = {
  whatToDo: 'What to do',
  alsoThisMonth: 'Also in this month',
  list: (names: readonly string[]): string =>
    names.length === 1 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`,
  tsaCount: (count: string): string => `${count} TSAs`,
  month: ({ year, month }: CalendarDay): string => `${monthEn(month)} ${year}`,
  day: utcDayEn,
  /** @param first null if unknown @param year the report's, which is left out */
  days: (first: CalendarDay | null, last: CalendarDay, year: number): string => {
    if (first === null) return `until ${utcDayEn(last, year)}`;
    if (!isSameMonth(first, last)) return `from ${dayEn(first, year)} to ${utcDayEn(last, year)}`;
    return first.day === last.day
      ? `on ${utcDayEn(last, year)}`
      : `from ${first.day} to ${utcDayEn(last, year)}`;
  },
  fromDay: (day: string): string => `from ${day} on`,
  allPassed: (who: string, count: string, month: string): string =>
    `${who} passed ${count === '1' ? 'the only audit' : `all ${count} audits`} in ${month}.`,
  noneFailed: (who: string, passed: string, all: string, month: string): string =>
    `${who} passed ${passed} of ${all} audits in ${month}, and failed none.`,
  noAudits: (month: string): string => `No TSA was audited in ${month}.`,
  nonePassed: (month: string): string => `No audit led to a certificate in ${month}.`,
  failed: (who: string, count: string, when: string, several: boolean): string =>
    `${who} failed ${plural(count, 'audit')}${several ? ' in all' : ''} ${when}.`,
  withheld: (who: string, count: string): string =>
    `${who} made ${plural(count, 'token')} with a wrong time, which the gate withheld.`,
  inDoubt: (who: string, count: string): string =>
    `${plural(count, 'certificate')} of ${who} ${count === '1' ? 'is in doubt, and does' : 'are in doubt, and do'} not count as certified.`,
  outages: (count: number, length: string, when: string): string =>
    count === 1
      ? `The TAA was out of service for ${length} ${when}.`
      : `The TAA had ${count} outages ${when}, which lasted ${length} in all.`,
  announcedOutages: (count: number, length: string, when: string): string =>
    `The TAA was out of service as announced, for ${length}${count === 1 ? '' : ' in all'} ${when}.`,
  causes: {
    announced: 'service interrupted as announced',
    resuming: 'waiting for the first audit after an interruption',
  },
  unserved: (who: string, length: string, cause: string, several: boolean): string =>
    `${who} ${several ? `were without service for up to ${length} each` : `was without service for ${length}`}: ${cause}.`,
  unaudited: (who: string, length: string, cause: string, several: boolean): string =>
    `${who} passed no audit for ${several ? `up to ${length} each` : length}: ${cause}.`,
  uncovered: (who: string, length: string, several: boolean): string =>
    `${who} had no valid certificate for ${several ? `up to ${length} each` : length}.`,
  events: {
    keyCompromised: ({ who, count, when, cause }) =>
      `${count === 1 ? 'A key' : `${count} keys`} of ${who ?? 'the TAA'} ${count === 1 ? 'was' : 'were'} reported as stolen ${when}${because(cause)}.`,
    doubt: ({ who, count, when, cause }) =>
      `The evidence about ${who ?? 'your TSAs'} is in doubt for ${count === 1 ? 'a period' : `${count} periods`} ${when}${because(cause)}.`,
    recordsLost: ({ when }) => `The TAA lost records that it made ${when}.`,
    emergency: ({ who, count, when }) =>
      `The TAA interrupted its service${who === null ? '' : ` for ${who}`} without notice${times(count)} ${when}.`,
    hold: ({ who, when }) => `After a recovery, the TAA did not audit ${who ?? 'your TSAs'} ${when}.`,
    stop: ({ who, count, when }) =>
      `${count === 1 ? 'An order to stop' : `${count} orders to stop`} applied to ${who ?? 'your TSAs'} ${when}.`,
    incident: ({ count, when, cause }) =>
      `The TAA recorded ${count === 1 ? 'an incident' : `${count} incidents`} ${when}${because(cause)}.`,
    // A report does not name keys. Suspensions that all last are of different keys, while those that ended may be of one key.
    keySuspended: ({ who, count, areLasting, when }) =>
      count === 1 || areLasting
        ? `${count === 1 ? 'A key' : `${count} keys`} of ${who ?? 'your TSAs'} ${count === 1 ? 'was' : 'were'} suspended ${when}.`
        : `${count} key suspensions applied to ${who ?? 'your TSAs'} ${when}.`,
    interruption: ({ who, count, when }) =>
      `The TAA interrupted its service${who === null ? '' : ` for ${who}`} as announced${times(count)} ${when}.`,
    termination: ({ when }) => `The TAA ended its service for you ${when}.`,
  } satisfies Record<ConcernKind, (facts: EventFacts) => string>,
  stolenUnit: ({ who }: EventFacts): string =>
    `The key of a time-stamping unit of ${who ?? 'your TSAs'} was reported as stolen, so every token of that key that is not on record is in doubt, whatever its date.`,
  oldIncident: ({ count, when, cause }: EventFacts): string =>
    `${count === 1 ? 'An incident' : `${count} incidents`} that the TAA recorded ${when} ${count === 1 ? 'was' : 'were'} still open when the month began${because(cause)}.`,
  drill: (who: string, when: string): string => `The TAA held a stop drill with ${who} ${when}.`,
  atSite: (sites: string): string => `the site ${sites}`,
  unknownEvent: (kind: string, when: string): string =>
    `The TAA recorded an event of the kind “${kind}” ${when}.`,
  doubtsIncomplete:
    'The TAA has not yet entered all earlier causes of doubt. If they affect this month, a correction will follow.',
  /** @param day null for several TSAs */
  retired: (who: string, day: string | null): string =>
    `${who} ${day === null ? 'are retired' : `was retired on ${day}`}. Time in retirement does not count.`,
  notStarted: (who: string): string =>
    `The first audit of ${who} had not taken place by the end of the month. The availability leaves out that time.`,
  advice: {
    nothing: 'Nothing, except to keep this report.',
    ownKey: (who: string): string =>
      `Replace the stolen key of ${who} if you have not yet done so, and have the TAA register the new key.`,
    failed: (who: string): string =>
      `Find out why the clock of ${who} was wrong, and correct the clock if audits still fail.`,
    withoutInterlock: (who: string): string =>
      `Check the tokens that ${who} issued in that time, because nothing stops a TSA without an interlock.`,
    withheld: (who: string): string => `Check where the TSA software of ${who} takes its time from.`,
    checkAll: `Check all documents that your TSAs stamped, whatever their date. ${CHECK_AGAIN_EN}`,
    checkAllOf: (who: string): string =>
      `Check all documents that ${who} stamped, whatever their date. ${CHECK_AGAIN_EN}`,
    checkDated: (when: string): string =>
      `Check all documents whose time-stamp is dated ${when}. ${CHECK_AGAIN_EN}`,
    gap: 'If you issued tokens in that time, check them (taactl check), and stamp the documents again if they get no Yes.',
    clockIncident: (who: string, when: string): string =>
      `The TAA recorded an incident of its own clocks ${when}, which may be why ${who} passed no audit for a time. Ask the TAA if in doubt.`,
    clockIncidents: (who: string, when: string): string =>
      `The TAA recorded incidents of its own clocks ${when}, which may be why ${who} passed no audit for a time. Ask the TAA if in doubt.`,
    noAudit: (who: string): string =>
      `Unless you switched ${who} off on purpose, check the host and its connection to the TAA.`,
    inconclusive: (who: string): string =>
      `Check the clock of ${who}, and the delay of the network between that host and the TAA.`,
    noToken: (who: string): string => `Check that ${who} answers the TAA’s requests with valid tokens.`,
    notCertified: 'If your TSAs should be in service, check that they run and can reach the TAA.',
    start: (who: string): string =>
      `None of your TSAs was ready for service at the end of the month. To issue time-stamps, start ${who} with a key that the TAA accepts.`,
    ended:
      'Keep your reports and certificates. Tokens that you issue after the end get no Yes from this TAA.',
    suspendedKey: (who: string): string =>
      `If ${who} should be in service and still has no usable key, ask the TAA to restore the last key or to register a new one. If a new key is registered already, start the TSA with that key.`,
    restriction: (who: string): string =>
      `If ${who} should be in service again, ask the TAA to lift the restriction.`,
  },
};

export type ResultMessages = typeof english;

const japanese: ResultMessages = {
  whatToDo: '必要なご対応',
  alsoThisMonth: 'この月のその他の事項',
  list: (names) => names.join('、'),
  tsaCount: (count) => `TSA ${count}台`,
  month: ({ year, month }) => `${year}年${month}月`,
  day: utcDayJa,
  days: (first, last, year) => {
    if (first === null) return `${utcDayJa(last, year)}まで`;
    if (!isSameMonth(first, last)) return `${dayJa(first, year)}～${utcDayJa(last, year)}`;
    return first.day === last.day ? utcDayJa(last, year) : `${dayJa(first, year)}～${last.day}日（UTC）`;
  },
  fromDay: (day) => `${day}以降`,
  allPassed: (who, count, month) => `${who} は、${month}の時刻監査${count}回すべてに合格しました。`,
  noneFailed: (who, passed, all, month) =>
    `${who} は、${month}の時刻監査${all}回のうち${passed}回に合格し、不合格はありませんでした。`,
  noAudits: (month) => `${month}に時刻監査を受けたTSAはありません。`,
  nonePassed: (month) => `${month}には、時刻差証明書の発行に至った時刻監査はありません。`,
  failed: (who, count, when, several) =>
    `${who} は、${when}の時刻監査で${several ? '合計' : ''}${count}回不合格になりました。`,
  withheld: (who, count) => `${who} が時刻の誤ったトークンを${count}件作成し、ゲートが差し止めました。`,
  inDoubt: (who, count) =>
    `${who} の時刻差証明書${count}件に疑義があります。証明書発行の回数には含めていません。`,
  outages: (count, length, when) =>
    count === 1
      ? `${when}に、TAAが${length}停止しました。`
      : `${when}に、TAAが${count}回、合計${length}停止しました。`,
  announcedOutages: (count, length, when) =>
    `${when}に、TAAは予告どおり${count === 1 ? '' : '合計'}${length}停止しました。`,
  causes: {
    announced: '予告どおりの計画停止',
    resuming: 'サービス再開後の時刻監査待ち',
  },
  unserved: (who, length, cause, several) =>
    `${who} に、${several ? '1台あたり最大' : ''}${length}の非稼働時間がありました。原因：${cause}。`,
  unaudited: (who, length, cause, several) =>
    `${who} に、時刻監査に合格していない時間が${several ? '1台あたり最大' : ''}${length}ありました。原因：${cause}。`,
  uncovered: (who, length, several) =>
    `${who} に、有効な時刻差証明書のない時間が${several ? '1台あたり最大' : ''}${length}ありました。`,
  events: {
    keyCompromised: ({ who, count, when, cause }) =>
      `${when}に、${who ?? 'TAA'} の鍵の危殆化が${count === 1 ? '' : `${count}件`}報告されました${becauseJa(cause)}。`,
    doubt: ({ who, count, when, cause }) =>
      `${who ?? 'ご利用のTSA'} の${when}の証拠に、疑義が${count === 1 ? '' : `${count}件`}あります${becauseJa(cause)}。`,
    recordsLost: ({ when }) => `${when}のTAAの記録が失われました。`,
    emergency: ({ who, count, when }) =>
      `${atJa(when)}、TAAは${who === null ? '' : ` ${who} の`}サービスを${timesJa(count)}緊急停止しました。`,
    hold: ({ who, when }) =>
      `TAAの復旧に伴い、${atJa(when)}、${who ?? 'ご利用のTSA'} の時刻監査を保留しました。`,
    stop: ({ who, count, when }) =>
      `${atJa(when)}、${who ?? 'ご利用のTSA'} に対する停止指示が${count === 1 ? '' : `${count}件`}ありました。`,
    incident: ({ count, when, cause }) => `${when}に、TAAは障害を${count}件記録しました${becauseJa(cause)}。`,
    keySuspended: ({ who, count, areLasting, when }) =>
      count === 1 || areLasting
        ? `${atJa(when)}、${who ?? 'ご利用のTSA'} の鍵を${count === 1 ? '' : `${count}本`}一時停止しました。`
        : `${atJa(when)}、${who ?? 'ご利用のTSA'} の鍵の一時停止が${count}件ありました。`,
    interruption: ({ who, count, when }) =>
      `${atJa(when)}、TAAは${who === null ? '' : ` ${who} の`}サービスを${timesJa(count)}計画停止しました。`,
    termination: ({ when }) => `${when}に、TAAはサービスの提供を終了しました。`,
  },
  stolenUnit: ({ who }) =>
    `${who ?? 'ご利用のTSA'} のタイムスタンプユニットの鍵の危殆化が報告されたため、その鍵のトークンのうち記録のないものには、日付にかかわらずすべて疑義があります。`,
  oldIncident: ({ count, when, cause }) =>
    `${when}にTAAが記録した障害${count}件は、月初の時点で対応中でした${becauseJa(cause)}。`,
  drill: (who, when) => `${atJa(when)}、${who} を対象とする停止訓練を実施しました。`,
  atSite: (sites) => `拠点 ${sites}`,
  unknownEvent: (kind, when) => `${atJa(when)}、TAAは種類「${kind}」の事象を記録しました。`,
  doubtsIncomplete: '過去の疑義の登録が完了していません。この月に該当するものがあれば、訂正版を発行します。',
  retired: (who, day) =>
    `${who} は${day === null ? '廃止済みです' : `${day}に廃止されました`}。廃止後の時間は集計に含めていません。`,
  notStarted: (who) =>
    `${who} は、月末の時点で初回の時刻監査を受けていません。初回の時刻監査より前の時間は、稼働率に含めていません。`,
  advice: {
    nothing: 'ご対応は不要です。このレポートを保管してください。',
    ownKey: (who) => `${who} の危殆化した鍵が未交換の場合は交換し、新しい鍵の登録をTAAに依頼してください。`,
    failed: (who) => `${who} の時刻がずれた原因を調査し、不合格が続いている場合は時刻を修正してください。`,
    withoutInterlock: (who) =>
      `インターロックのないTSAは自動では停止しないため、その間に ${who} が発行したトークンを確認してください。`,
    withheld: (who) => `${who} のTSAソフトウェアが参照している時刻を確認してください。`,
    checkAll: `ご利用のTSAがタイムスタンプを付けた文書を、日付にかかわらずすべて taactl check で検証してください。${CHECK_AGAIN_JA}`,
    checkAllOf: (who) =>
      `${who} がタイムスタンプを付けた文書を、日付にかかわらずすべて taactl check で検証してください。${CHECK_AGAIN_JA}`,
    checkDated: (when) =>
      `タイムスタンプの日付が${when}の文書を、すべて taactl check で検証してください。${CHECK_AGAIN_JA}`,
    gap: 'その間に発行したトークンがあれば検証し（taactl check）、判定が「はい」でなければタイムスタンプを付け直してください。',
    clockIncident: (who, when) =>
      `${who} が時刻監査に合格しなかった時間は、${when}に記録されたTAA側の時計の障害による可能性があります。ご不明な点はTAAにお問い合わせください。`,
    clockIncidents: (who, when) =>
      `${who} が時刻監査に合格しなかった時間は、${when}に記録されたTAA側の時計の複数の障害による可能性があります。ご不明な点はTAAにお問い合わせください。`,
    noAudit: (who) => `${who} を意図的に停止していない場合は、ホストの状態とTAAへの接続を確認してください。`,
    inconclusive: (who) => `${who} の時計と、TAAとの間の通信の遅延を確認してください。`,
    noToken: (who) => `${who} がTAAの要求に有効なトークンを返すことを確認してください。`,
    notCertified: '運用中のTSAがあれば、TSAが動作していて、TAAに接続できることを確認してください。',
    start: (who) =>
      `月末の時点で、稼働できる状態のTSAがありません。タイムスタンプを発行するには、TAAに登録済みの有効な鍵で ${who} を起動してください。`,
    ended:
      'レポートと時刻差証明書を保管してください。終了後に発行したトークンは、このTAAの判定で「はい」になりません。',
    suspendedKey: (who) =>
      `${who} の運用を継続する場合で、使用できる鍵がないときは、鍵の一時停止の解除または新しい鍵の登録をTAAに依頼してください。新しい鍵が登録済みであれば、その鍵でTSAを起動してください。`,
    restriction: (who) => `${who} の運用を再開する場合は、制限の解除をTAAに依頼してください。`,
  },
};

export const resultMessagesIn = (language: Language): ResultMessages =>
  language === 'ja' ? japanese : english;
