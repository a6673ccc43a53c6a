/** Renders notices as messages for subscribers. */

import type { NoticeKind } from '../state-machine/subscribers/notice-kinds.js';
import { fill, parseTemplate, type Message, type Template } from './template.js';
import { textsEn } from './texts-en.js';
import { textsJa } from './texts-ja.js';
import type { Values } from './variables.js';
import type { Language } from '../base/language.js';

/** The text that is sent unless an operator has given another one. */
export const builtinText = (kind: NoticeKind, language: Language): string =>
  (language === 'ja' ? textsJa : textsEn)[kind];

const parsed = new Map<string, Template>();

/** @param own the operator's template; null for the built-in one */
export function messageOf(kind: NoticeKind, language: Language, own: string | null, values: Values): Message {
  const text = own ?? builtinText(kind, language);
  const key = `${kind}\n${text}`;
  const template = parsed.get(key) ?? parseTemplate(kind, text);
  if (own === null) parsed.set(key, template);
  return fill(template, values);
}

/** The line above the text of an e-mail to which some files could not be attached. */
export const missingAttachmentsText = (names: readonly string[], language: Language): string =>
  language === 'ja'
    ? `次のファイルは、このメールに添付できませんでした。taactl report get で取得するか、お問い合わせください：${names.join('、')}`
    : `These files could not be attached to this e-mail. Fetch them with taactl report get, or ask us: ${names.join(', ')}`;
