/** Converts the facts in a notice's record into readable values in the recipient's language. */

import { asEvidenceGap } from '#state-machine/audits/conditions.js';
import { gapText } from '#state-machine/concerns/gap-texts.js';
import { causeTitle } from '#state-machine/concerns/titles.js';
import { noticeKinds, type NoticeFacts, type NoticeKind } from '#state-machine/subscribers/notice-kinds.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { formatNs } from '#base/time/duration-text.js';
import { taiNs } from '#base/time/types.js';
import { formatJst, formatUtc } from '#base/time/utc-label.js';
import { tsaFailureTitles } from '#evidence/messages/details/token-audit.js';
import { tsaFailures } from '#evidence/token/audit.js';
import { oneLine } from './template.js';
import type { Values } from './variables.js';
import type { Language } from '#base/language.js';
import { commonOf, recordAs } from '#state-machine/records/index.js';

/** A decoded `notice` record. */
export interface NoticeRecord {
  readonly leaf: number;
  readonly kind: NoticeKind;
  readonly about: number;
  /** The cluster time of the record, TAI ns. */
  readonly time: bigint;
  readonly facts: CborMap;
}

/** Null if the record is no notice, or of a kind that this program does not know. */
export function readNoticeRecord(leaf: number, record: CborMap): NoticeRecord | null {
  const notice = recordAs('notice', record);
  if (notice === null) return null;
  const kind = noticeKinds.find((known) => known === notice.kind);
  const { about, time } = notice;
  const facts = notice.raw('facts') ?? null;
  return kind !== undefined && about !== undefined && time !== undefined && isMap(facts)
    ? { leaf, kind, about, facts, time }
    : null;
}

/** The leaf of the report of the stolen time-stamping unit that a notice is about; null if it is about none. */
export function unitTheftOf({ facts, about }: NoticeRecord): number | null {
  if (facts.get('key') === 'unitKey') return about;
  // The number of a doubt is the leaf of its cause.
  return facts.get('cause') === 'unitKey' ? Number(facts.get('doubt')) : null;
}

export interface NoticeRecipient {
  readonly language: Language;
  readonly leapTable: LeapTable;
  /** The subscriber's name for a device; undefined if it is no longer known. */
  readonly nameOf: (device: string) => string | undefined;
}

/** @param cause the record that the notice is about */
export function valuesOf(
  { leaf, facts, time }: NoticeRecord,
  cause: CborMap | null,
  recipient: NoticeRecipient,
): Values {
  const values: Record<string, string> = { at: instantText(time, recipient.leapTable) };
  for (const [name, value] of facts) {
    const text = textOf(name, value, recipient);
    if (text !== null) values[name] = text;
  }
  // An incident may be entered when it is already over.
  const expected = facts.get('expected') as number | bigint | undefined;
  if (expected !== undefined && expected <= time)
    values['ended'] = instantText(BigInt(expected), recipient.leapTable);
  const changes = changesIn(facts, recipient.language);
  if (changes !== '') values['changes'] = changes;
  if (facts.has('doubt'))
    values['period'] =
      facts.get('cause') === 'unitKey'
        ? everyDate[recipient.language]
        : periodText(values['since'], values['until'], recipient.language);
  const { reason = '' } = commonOf(cause);
  if (reason.trim() !== '') values['reason'] = oneLine(reason);
  // A report has a `number` fact too, but `{number}` in a template is always the number of the notice.
  return { ...values, number: String(leaf) };
}

/** The values for programs to read: untranslated, with instants in UTC. */
export function plainValuesOf(
  { facts }: NoticeRecord,
  leapTable: LeapTable,
): Readonly<Record<string, string>> {
  const plain = [...facts].flatMap(([name, value]): [string, string][] => {
    if (isMap(value))
      return [...value].map(([term, length]) => [`${name}.${term}Ns`, String(length as number | bigint)]);
    if (isInstant(name)) return [[name, formatUtc(taiNs(BigInt(value as number)), leapTable)]];
    return typeof value === 'object' ? [] : [[name, String(value)]];
  });
  return Object.fromEntries(plain);
}

const isInstant = (name: string): boolean => ['since', 'from', 'until', 'expected'].includes(name);

function textOf(
  name: string,
  value: CborValue,
  { language, leapTable, nameOf }: NoticeRecipient,
): string | null {
  if (isInstant(name)) return instantText(BigInt(value as number), leapTable);
  if (typeof value === 'number') return String(value);
  if (typeof value !== 'string') return null;
  if (name === 'cause') return causeTitle('doubt', value, language);
  if (name === 'key') return causeTitle('keyCompromised', value, language);
  if (name === 'interlock') return noInterlock[language];
  if (name === 'outcome') return outcomeText(value, language);
  const gap = name === 'gap' ? asEvidenceGap(value) : null;
  if (gap !== null) return gapText(gap, language);
  const known = name === 'device' ? nameOf(value) : undefined;
  return known === undefined ? oneLine(value) : `${oneLine(known)} (${value})`;
}

const noInterlock = {
  en: 'This TSA has no interlock, so it goes on issuing until you stop it. Please stop it now.',
  ja: 'この TSA にはインターロックがなく、お客様が停止しない限り発行を続けます。直ちに停止してください。',
} as const;

function outcomeText(reason: string, language: Language): string {
  const known = tsaFailures.find((failure) => failure === reason);
  return known === undefined ? oneLine(reason) : `${tsaFailureTitles[language][known]} (${reason})`;
}

/** The doubt about a stolen time-stamping unit has a period too, but that period limits nothing. */
const everyDate = {
  en: 'every date, because the thief of the key can write any date into a time-stamp',
  ja: 'すべての日時（鍵を入手した第三者は、タイムスタンプに任意の日時を記載できるため）',
} as const;

/** A line with an absent value is left out of a message, but the period of a doubt must be stated even if one end is open. */
function periodText(since: string | undefined, until: string | undefined, language: Language): string {
  if (language === 'ja')
    return `${since ?? '最初の時刻差証明書'} から${until === undefined ? '（終期なし）' : ` ${until} まで`}`;
  return `from ${since ?? 'the first certificate'} ${until === undefined ? 'on' : `until ${until}`}`;
}

/** `2026-12-24 08:00:00 JST (2026-12-23 23:00:00 UTC)`: both dates, because they differ for nine hours of every day. */
export function instantText(tai: bigint, leapTable: LeapTable): string {
  const plain = (label: string): string => label.slice(0, 19).replace('T', ' ');
  const instant = taiNs(tai);
  return `${plain(formatJst(instant, leapTable))} JST (${plain(formatUtc(instant, leapTable))} UTC)`;
}

const terms: Readonly<Record<Language, Readonly<Record<string, string>>>> = {
  ja: {
    limit: '時刻差の限度',
    interval: '時刻監査の間隔',
    maxDelay: '往復遅延の限度',
    certificateLife: '時刻差証明書の有効期間',
    lease: 'タイムスタンプの発行許可期間（リース）',
    voidAfter: '時刻差証明書の発行期限',
  },
  en: {
    limit: 'limit of the time difference',
    interval: 'interval of audits',
    maxDelay: 'limit of the round-trip delay',
    certificateLife: 'validity of audit certificates',
    lease: 'time to go on issuing after an audit',
    voidAfter: 'deadline of certification',
  },
};

function changesIn(facts: CborMap, language: Language): string {
  const [was = null, now = null] = (['was', 'now'] satisfies (keyof NoticeFacts['termsChanged'])[]).map(
    (key) => facts.get(key),
  );
  if (!isMap(was) || !isMap(now)) return '';
  const length = (value: CborValue | undefined): string => formatNs(BigInt(value as number | bigint));
  return [...now]
    .map(([term, value]) => `- ${terms[language][term] ?? term}: ${length(was.get(term))} → ${length(value)}`)
    .join('\n');
}
