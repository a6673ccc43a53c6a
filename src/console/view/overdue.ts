/** When a page that refreshes itself counts as old, and the banner that then says its age. */

import { banner } from './components.js';
import { labelOfMs, span, timeText } from './format.js';
import { h, type Tag } from './html.js';
import { bilingual, type Language } from './language.js';

/** A node that does not answer delays a refresh by three seconds, and the page then shows that node itself. */
const LEAST_PATIENCE_MS = 4_000;

/** An answer of the console. Times are POSIX ms, which go on while the computer sleeps. */
export interface Loaded<Value> {
  readonly value: Value;
  /** The figures may be as old as the question. */
  readonly askedAt: number;
  readonly answeredAt: number;
}

export async function timed<Value>(load: () => Promise<Value>): Promise<Loaded<Value>> {
  const askedAt = Date.now();
  const value = await load();
  return { value, askedAt, answeredAt: Date.now() };
}

/**
 * A page that pauses for 2 s is overdue 6 s after its last answer.
 * @param everyMs the pause between an answer and the next question
 */
export const isOverdue = ({ answeredAt }: Loaded<unknown>, everyMs: number, now: number): boolean =>
  now - answeredAt > everyMs + Math.max(everyMs, LEAST_PATIENCE_MS);

const messages = bilingual({
  en: {
    title: (age: string) => `This page is ${age} old`,
    text: (time: string) => `It shows the state of ${time}. The console is waiting for the cluster's answer.`,
  },
  ja: {
    title: (age) => `この表示は ${age}前のものです`,
    text: (time) => `${time} 時点の状態を表示しています。クラスタの応答を待っています。`,
  },
});

export function overdueBanner({ askedAt }: Loaded<unknown>, now: number, language: Language): Tag {
  const say = messages[language];
  const age = span((now - askedAt) / 1000, language);
  return banner('warn', say.title(age), h('p', {}, say.text(timeText(labelOfMs(askedAt)))));
}
