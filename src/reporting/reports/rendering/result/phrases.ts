/**
 * Names TSAs and days in the sentences of the summary box at the top of a monthly report. A report's days are those of UTC, which begin at
 * 09:00 in Japan, so every date is followed by its time zone.
 */

import { max } from '#base/time/arithmetic.js';
import { DAY, taiNs, type TaiNs } from '#base/time/types.js';
import type { RenderContext } from '../context.js';
import { countText } from '../figures.js';
import { nameOf } from '../names.js';
import { resultMessagesIn, type CalendarDay, type ResultMessages } from './messages.js';

/** More TSAs are counted instead of named. */
const MAX_NAMED = 3;

export class Phrases {
  readonly say: ResultMessages;
  readonly #shown: RenderContext;
  readonly #first: CalendarDay;

  constructor(shown: RenderContext) {
    this.#shown = shown;
    this.say = resultMessagesIn(shown.language);
    this.#first = this.#dayOf(shown.report.content.period.from);
  }

  who(devices: readonly { readonly device: string }[]): string {
    const ids = [...new Set(devices.map(({ device }) => device))];
    if (ids.length > MAX_NAMED) return this.say.tsaCount(countText(ids.length));
    return this.say.list(ids.map((id) => nameOf(this.#shown.names, id)));
  }

  get month(): string {
    return this.say.month(this.#first);
  }

  day(time: TaiNs): string {
    return this.say.day(this.#dayOf(time), this.#first.year);
  }

  /**
   * The days in UTC from the first beginning to the last end.
   * @param periods not empty; `from` is null if unknown; `to` is null if the period goes on, and exclusive unless it equals `from`
   */
  days(periods: readonly Readonly<{ from: TaiNs | null; to: TaiNs | null }>[]): string {
    // Cluster time is zero until a clock has served, and zero is no date.
    if (periods.every(({ to }) => to === 0n)) return this.#shown.words.beforeFirstTime;
    const first = periods
      .map(({ from }) => (from === 0n ? null : from))
      .reduce((a, b) => (a === null || b === null ? null : a < b ? a : b));
    if (first !== null && periods.some(({ to }) => to === null)) return this.say.fromDay(this.day(first));
    const last = periods
      .map(({ from, to }) =>
        from !== null && from === to ? from : taiNs((to ?? this.#shown.report.content.period.to) - 1n),
      )
      .reduce(max);
    return this.say.days(first === null ? null : this.#dayOf(first), this.#dayOf(last), this.#first.year);
  }

  /** A day of the month (1 … 31) as a period for `days`. */
  spanOfDay(day: number): Readonly<{ from: TaiNs; to: TaiNs }> {
    const from = taiNs(this.#shown.report.content.period.from + BigInt(day - 1) * DAY);
    return { from, to: from };
  }

  #dayOf(time: TaiNs): CalendarDay {
    const [year = 0, month = 0, day = 0] = this.#shown.utc(time).split(/[- ]/).map(Number);
    return { year, month, day };
  }
}
