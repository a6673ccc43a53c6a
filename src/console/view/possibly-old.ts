/** The banner above a page whose data came from a node that could not prove that its state is current. */

import { banner } from './components.js';
import { span } from './format.js';
import { h, type Tag } from './html.js';
import type { Language } from './language.js';

export interface PossiblyOld {
  readonly node: string;
  readonly ageSeconds: number | null;
}

const messages = {
  en: {
    title: 'This page may be out of date',
    cause: (node: string) =>
      `${node} cannot prove that it is current, so newer stops and doubts may be missing.`,
    age: (age: string) => ` Its state is ${age} old.`,
  },
  ja: {
    title: 'この表示は最新でない可能性があります',
    cause: (node: string) =>
      `${node} の状態が最新であることを確認できません。新しい停止指示や疑義が反映されていないことがあります。`,
    age: (age: string) => `表示は ${age}前の状態です。`,
  },
} as const;

export function possiblyOldBanner({ node, ageSeconds }: PossiblyOld, language: Language): Tag {
  const say = messages[language];
  return banner(
    'warn',
    say.title,
    h('p', {}, say.cause(node), ageSeconds !== null && say.age(span(ageSeconds, language))),
  );
}
