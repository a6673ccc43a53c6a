/** Renders notices as messages for subscribers. */

import { gapText } from '#state-machine/concerns/gap-texts.js';
import type { NoticeKind } from '#state-machine/subscribers/notice-kinds.js';
import { isDrillReason } from './drill-reason.js';
import type { RecordedTime } from './recorded-time.js';
import { fill, oneLine, parseTemplate, type Message, type Template } from './template.js';
import {
  auditsInconclusiveEn,
  deviceTerminatedEn,
  drillOverEn,
  pastEndEn,
  pastIncidentEn,
  textsEn,
} from './texts-en.js';
import {
  auditsInconclusiveJa,
  deviceTerminatedJa,
  drillOverJa,
  pastEndJa,
  pastIncidentJa,
  textsJa,
} from './texts-ja.js';
import type { Values } from './variables.js';
import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';

/** The text that is sent unless an operator has given another one. */
export const builtinText = (kind: NoticeKind, language: Language): string =>
  (language === 'ja' ? textsJa : textsEn)[kind];

const deviceTerminated = { en: deviceTerminatedEn, ja: deviceTerminatedJa };
const auditsInconclusive = { en: auditsInconclusiveEn, ja: auditsInconclusiveJa };
const drillOver = { en: drillOverEn, ja: drillOverJa };
const pastIncident = { en: pastIncidentEn, ja: pastIncidentJa };
const pastEnd = { en: pastEndEn, ja: pastEndJa };
const drillTags = { en: '[Drill] ', ja: '【訓練】' };

const stopNotices: readonly NoticeKind[] = [
  'deviceStopped',
  'deviceReleased',
  'serviceSuspended',
  'serviceResumed',
];

/**
 * The drill stops and releases one device, and closes the incidents of those stops. Any other order is real, even if somebody gives it the
 * drill's reason: for example, the report of a stolen key, or an emergency stop of all devices.
 */
function isOfDrill(kind: NoticeKind, { device, reason = '' }: Values): boolean {
  if (!isDrillReason(reason)) return false;
  return kind === 'incidentClosed' || (stopNotices.includes(kind) && device !== undefined);
}

/** Some kinds of notice have a case for which their usual text would be false. */
function builtinTextFor(kind: NoticeKind, language: Language, values: Values): string {
  const { device, gap, ended } = values;
  if (kind === 'incidentOpened' && ended !== undefined) return pastIncident[language];
  if (kind === 'incidentChanged' && ended !== undefined) return pastEnd[language];
  if (kind === 'incidentClosed' && isOfDrill(kind, values)) return drillOver[language];
  if (kind === 'serviceTerminated' && device !== undefined) return deviceTerminated[language];
  if (gap === gapText('inconclusive', language)) return auditsInconclusive[language];
  return builtinText(kind, language);
}

const parsed = new Map<string, Template>();

/** @param own the operator's template; null for the built-in one */
export function messageOf(kind: NoticeKind, language: Language, own: string | null, values: Values): Message {
  const text = own ?? builtinTextFor(kind, language, values);
  const key = `${kind}\n${text}`;
  const template = parsed.get(key) ?? parseTemplate(kind, text);
  if (own === null) parsed.set(key, template);
  const { subject, text: body } = fill(template, values);
  // Also an operator's own text gets the tag, because people act on the subject of a notice about a stop.
  const tag = isOfDrill(kind, values) ? drillTags[language] : '';
  return { subject: `${tag}${subject}`, text: body };
}

const policyLabels = {
  en: {
    title: (number: number) => `Document: TAA policy, version ${number}`,
    changes: 'What changes',
    address: 'Address',
  },
  ja: {
    title: (number: number) => `対象文書: 運用規程 第 ${number} 版`,
    changes: '改訂内容',
    address: '掲載先',
  },
};

const apologies = {
  en: (kind: NoticeKind) => ({
    subject: `Notice from your TAA: ${kind}`,
    text: 'An error on our side prevents the usual text of this notice. The notice may need your action, so please ask us what it means.',
  }),
  ja: (kind: NoticeKind) => ({
    subject: `TAA からの通知：${kind}`,
    text: '当社のシステムの不具合により、本通知の本文を作成できませんでした。ご対応が必要な場合がありますので、内容をお問い合わせください。',
  }),
};

/** Stands in for a message that cannot be worded. It uses no template, because the bug may be there. */
export function bareMessageOf(kind: NoticeKind, language: Language, values: Values): Message {
  const { subject, text } = apologies[language](kind);
  const lines = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : safeText(`${name}: ${value}`),
  );
  return { subject, text: `${text}\n\n${lines.join('\n')}\n` };
}

/** The `{words}` of the notice about a new version of the TAA policy. The first version has no summary. */
export function policyWords(
  { number, summary, url }: Readonly<{ number: number; summary: string; url: string }>,
  language: Language,
): string {
  const { title, changes, address } = policyLabels[language];
  const lines = [
    title(number),
    ...(summary === '' ? [] : [`${changes}: ${oneLine(summary)}`]),
    ...(url === '' ? [] : [`${address}: ${oneLine(url)}`]),
  ];
  return lines.join('\n');
}

/** The line above the text of an e-mail to which some files could not be attached. */
export const missingAttachmentsText = (names: readonly string[], language: Language): string =>
  language === 'ja'
    ? `次のファイルは、このメールに添付できませんでした。taactl report get で取得するか、お問い合わせください：${names.join('、')}`
    : `These files could not be attached to this e-mail. Fetch them with taactl report get, or ask us: ${names.join(', ')}`;

export interface RenderedNotice extends Message {
  /** Leaf of the notice. */
  readonly notice: number;
  readonly topic: NoticeKind;
  readonly recordedTime: RecordedTime;
  /** The content in machine-readable form. */
  readonly values: Readonly<Record<string, string>>;
}
