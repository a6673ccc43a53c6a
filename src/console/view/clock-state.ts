/** A node's clock as several pages show it. */

import { clockStateNames } from '../../reporting/diagnosis/clock-states.js';
import { span, timeLeft } from './format.js';
import type { Tag } from './html.js';
import { bilingual, translate, type Language } from './language.js';
import { badge } from './components.js';

export interface ClockNow {
  /** As in docs/internals/clock.md: synchronised, holdover, … */
  readonly state: string;
  /** UTC(NICT) lies within ± this of the served time; null while none is served. Unit: ns. */
  readonly bound: number | null;
  /** How long it serves time if its reference gives no further sample. Null while it serves none, and for a subscriber. */
  readonly lastsS: number | null;
  /** The age of the newest sample of its reference; null if it is unknown. */
  readonly sampleAgeS: number | null;
  /** Its frequency standard, and not only its host's oscillator, keeps it right during an outage of its reference. */
  readonly isCarriedByStandard: boolean;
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
