/** Renders notices as messages for subscribers. */

import { evidenceGapTexts } from '#state-machine/audits/conditions.js';
import type { NoticeKind } from '#state-machine/subscribers/notice-kinds.js';
import { fill, parseTemplate, type Message, type Template } from './template.js';
import { auditsInconclusiveEn, deviceTerminatedEn, textsEn } from './texts-en.js';
import { auditsInconclusiveJa, deviceTerminatedJa, textsJa } from './texts-ja.js';
import type { Values } from './variables.js';
import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';

/** The text that is sent unless an operator has given another one. */
export const builtinText = (kind: NoticeKind, language: Language): string =>
  (language === 'ja' ? textsJa : textsEn)[kind];

const deviceTerminated = { en: deviceTerminatedEn, ja: deviceTerminatedJa };
const auditsInconclusive = { en: auditsInconclusiveEn, ja: auditsInconclusiveJa };

/** Two kinds of notice have a case for which their usual text would be false. */
function builtinTextFor(kind: NoticeKind, language: Language, { device, gap }: Values): string {
  if (kind === 'serviceTerminated' && device !== undefined) return deviceTerminated[language];
  if (gap === evidenceGapTexts[language].inconclusive) return auditsInconclusive[language];
  return builtinText(kind, language);
}

const parsed = new Map<string, Template>();

/** @param own the operator's template; null for the built-in one */
export function messageOf(kind: NoticeKind, language: Language, own: string | null, values: Values): Message {
  const text = own ?? builtinTextFor(kind, language, values);
  const key = `${kind}\n${text}`;
  const template = parsed.get(key) ?? parseTemplate(kind, text);
  if (own === null) parsed.set(key, template);
  return fill(template, values);
}

const apologies = {
  en: (kind: NoticeKind) => ({
    subject: `Notice from your TAA: ${kind}`,
    text: 'An error on our side prevents the usual text of this notice. The notice may need your action, so please ask us what it means.',
  }),
  ja: (kind: NoticeKind) => ({
    subject: `TAA からの通知：${kind}`,
    text: '当方の障害により、この通知の本文を作成できませんでした。ご対応が必要な場合がありますので、内容をお問い合わせください。',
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

/** The line above the text of an e-mail to which some files could not be attached. */
export const missingAttachmentsText = (names: readonly string[], language: Language): string =>
  language === 'ja'
    ? `次のファイルは、このメールに添付できませんでした。taactl report get で取得するか、お問い合わせください：${names.join('、')}`
    : `These files could not be attached to this e-mail. Fetch them with taactl report get, or ask us: ${names.join(', ')}`;

export interface RenderedNotice extends Message {
  /** Leaf of the notice. */
  readonly notice: number;
  readonly topic: NoticeKind;
  /** The content in machine-readable form. */
  readonly values: Readonly<Record<string, string>>;
}
