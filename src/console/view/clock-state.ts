/** The views of a node's clock state that several pages share. */

import {
  clockStateNames,
  outageCauseNames,
  type OutageCause,
} from '../../reporting/diagnosis/clock-states.js';
import { span, timeLeft } from './format.js';
import { h, untrustedText, type Child, type Tag } from './html.js';
import { bilingual, translate, type Language } from './language.js';
import { badge } from './components.js';

export interface ClockNow {
  /** As in docs/internals/clock.md: synchronised, holdover, … */
  readonly state: string;
  /** It serves no time, and will not return by itself. Always false for a subscriber. */
  readonly waitsForPerson: boolean;
  /** UTC(NICT) lies within ± this of the served time; null while none is served. Unit: ns. */
  readonly bound: number | null;
  /** How long it serves time if its reference gives no further sample. Null while it serves none, and for a subscriber. */
  readonly lastsS: number | null;
  /** The age of the newest sample of its reference; null if it is unknown. */
  readonly sampleAgeS: number | null;
  /** Its frequency standard, and not only its host's oscillator, keeps it right during an outage of its reference. */
  readonly isCarriedByStandard: boolean;
}

/** Why no clock serves time, for staff. */
export interface ClockOutage {
  /** The worst cause of each clock that states one. */
  readonly causes: readonly { readonly cause: OutageCause; readonly nodes: readonly string[] }[];
  /** The nodes whose clocks will not return by themselves. */
  readonly waiting: readonly string[];
  /** The other nodes, and how long the slowest of them expects to need. */
  readonly returning: { readonly nodes: readonly string[]; readonly inS: number } | null;
}

/** The limits on the uncertainty of a node's clock. Unit: ns. */
export interface ClockLimits {
  readonly alarm: number;
  readonly stop: number;
}

export const stateText = (state: string, language: Language): string =>
  translate(clockStateNames[language], state);

export const stateBadge = (state: string, language: Language): Tag =>
  badge(
    state === 'synchronised' ? 'good' : state === 'holdover' || state === 'acquiring' ? 'warn' : 'bad',
    stateText(state, language),
  );

const outage = bilingual({
  en: {
    comma: ', ',
    cause: (cause: string, nodes: string) => `Cause: ${cause} (${nodes}).`,
    waitsForPerson: 'Waits for a person',
    waiting: (nodes: string, count: number) =>
      count === 1 ? `The clock of ${nodes} waits for a person.` : `The clocks of ${nodes} wait for a person.`,
    returning: (nodes: string, count: number, time: string) =>
      count === 1
        ? `The clock of ${nodes} returns by itself, in about ${time} if its reference answers.`
        : `The clocks of ${nodes} return by themselves, in about ${time} if their reference answers.`,
  },
  ja: {
    comma: '、',
    cause: (cause, nodes) => `原因：${cause}（${nodes}）。`,
    waitsForPerson: '担当者の対応待ち',
    waiting: (nodes) => `${nodes} の時計は、担当者の対応を待っています。`,
    returning: (nodes, _count, time) =>
      `${nodes} の時計は、基準時刻源が応答すれば約 ${time}で自動的に復帰します。`,
  },
});

/** A clock that waits may have the same state as one that only starts, so its badge says that it waits. */
export const clockBadge = ({ state, waitsForPerson }: ClockNow, language: Language): Child =>
  waitsForPerson
    ? [
        badge('bad', outage[language].waitsForPerson),
        h('span', { class: 'aside' }, stateText(state, language)),
      ]
    : stateBadge(state, language);

/** The cause, and whether a person must act. */
export function outageText({ causes, waiting, returning }: ClockOutage, language: Language): Child {
  const say = outage[language];
  const sentences = causes.map(({ cause, nodes }) =>
    say.cause(outageCauseNames[language][cause], nodes.join(say.comma)),
  );
  if (waiting.length > 0) sentences.push(say.waiting(waiting.join(say.comma), waiting.length));
  if (returning !== null) {
    const { nodes, inS } = returning;
    sentences.push(say.returning(nodes.join(say.comma), nodes.length, timeLeft(inS, language)));
  }
  return sentences.map((sentence) => h('p', {}, untrustedText(sentence)));
}

const holdover = bilingual({
  en: {
    wouldLast: (left: string) => `Would last ${left} without its reference`,
    left: (left: string) => `Stops in ${left} without a new sample of its reference`,
    sampled: (age: string) => ` (the last was ${age} ago)`,
    carried: '. Its frequency standard carries it',
  },
  ja: {
    wouldLast: (left) => `基準時刻源が途絶えても ${left}継続できます`,
    left: (left) => `基準時刻源の新しい測定がなければ、あと ${left}で停止します`,
    sampled: (age) => `（最後の測定は ${age}前）`,
    carried: '。周波数標準器で時刻を維持しています',
  },
});

/** How long a synchronised clock would last without its reference, or how long a clock in holdover has left. Empty if that is unknown. */
export function holdoverText(clock: ClockNow, language: Language): string {
  const { state, lastsS, sampleAgeS, isCarriedByStandard } = clock;
  if (lastsS === null) return '';
  const say = holdover[language];
  if (state !== 'holdover') return say.wouldLast(timeLeft(lastsS, language));
  const sampled = sampleAgeS === null ? '' : say.sampled(span(sampleAgeS, language));
  return say.left(timeLeft(lastsS, language)) + sampled + (isCarriedByStandard ? say.carried : '');
}
