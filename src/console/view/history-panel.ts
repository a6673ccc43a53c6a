/** The history panel of a page. It loads independently, so that fetching a year of data does not delay the live values. */

import { failureOf, type Failure } from './api.js';
import { labelOfMs, length, span, timeText } from './format.js';
import { h, type Child, type Params, type Tag } from './html.js';
import { bilingual } from './language.js';
import { choices, empty, note } from './components.js';
import { legend, type LegendKey, type Period, type Plot } from './plot.js';
import { shellMessages } from './shell-messages.js';
import { failureBanner } from './shell.js';
import type { Visit } from './visit.js';
import {
  DAY,
  HOUR,
  MINUTE,
  moveWindow,
  parseWindow,
  windowOf,
  YEAR,
  zoomWindow,
  type Window,
} from './window.js';

export interface HistoryAnswer {
  readonly period: Period;
  /** The cluster's time. Unit: POSIX ms. */
  readonly now: number;
  /** The time that one point stands for; 0: each is one measurement. Unit: ms. */
  readonly step: number;
}

export interface LabelledPlot {
  /** Says in words what the plot shows; unique among the plots of a page. */
  readonly label: string;
  readonly title?: Child;
  readonly plot: Omit<Plot, 'period' | 'onZoom'>;
}

const presets = [5 * MINUTE, HOUR, DAY, 30 * DAY, YEAR];

const messages = bilingual({
  en: {
    period: 'Period up to now',
    presets: ['5 min', 'Hour', 'Day', 'Month', 'Year'],
    move: 'Move and zoom',
    earlier: 'Earlier',
    later: 'Later',
    closer: 'Zoom in',
    wider: 'Zoom out',
    nothing: 'Nothing was measured in this period.',
    drag: 'Drag across the plot to zoom in.',
    step: (length: string) => `Each point has the extremes of ${length}.`,
  },
  ja: {
    period: '現在までの期間',
    presets: ['5分', '1時間', '1日', '1か月', '1年'],
    move: '移動と拡大・縮小',
    earlier: '前へ',
    later: '後へ',
    closer: '拡大',
    wider: '縮小',
    nothing: 'この期間の測定はありません。',
    drag: 'グラフ上をドラッグすると拡大できます。',
    step: (length) => `各点は${length}ごとの最小値と最大値です。`,
  },
});

/** The data is reloaded once the plot has moved by this fraction of its width. */
const NOTICEABLE = 1 / 200;

export class HistoryPanel<Answer extends HistoryAnswer> {
  readonly #visit: Visit;
  readonly #params: () => Params;
  readonly #load: (window: Window) => Promise<Answer>;
  readonly #redraw: () => void;
  #window: Window;
  #answer: Answer | null = null;
  #failure: Failure | null = null;
  /** Incremented whenever the query changes, so that stale answers are dropped. */
  #round = 0;
  #isLoading = false;
  /** True while the data shown belongs to a previous window. */
  #isOutdated = false;
  #loadedAt = 0;

  /** @param params the page's URL parameters other than the window's */
  constructor(
    visit: Visit,
    params: () => Params,
    load: (window: Window) => Promise<Answer>,
    redraw: () => void,
  ) {
    this.#visit = visit;
    this.#params = params;
    this.#load = load;
    this.#redraw = redraw;
    this.#window = parseWindow(visit.params);
  }

  get answer(): Answer | null {
    return this.#answer;
  }

  /** To be called whenever the rest of the page loads. */
  follow(): void {
    if (this.#isLoading) return;
    const period = this.#failure === null ? this.#answer?.period : undefined;
    const hasMoved = ({ from, to }: Period): boolean =>
      this.#window.end === 0 && performance.now() - this.#loadedAt > (to - from) * NOTICEABLE;
    if (period === undefined || hasMoved(period)) this.#reload();
  }

  /** Shows a window. Call it without an argument when another part of the query has changed. */
  show(window: Window = this.#window): void {
    this.#window = window;
    this.#round += 1;
    this.#isOutdated = true;
    this.#visit.replaceParams({ ...this.#params(), ...window });
    // Only one request runs at a time, so that ten quick clicks do not make a node read ten years.
    if (!this.#isLoading) this.#reload();
    this.#redraw();
  }

  #reload(): void {
    const round = this.#round;
    const settle = (answer: Answer | null, failure: Failure | null): void => {
      if (round !== this.#round) {
        this.#reload();
        return;
      }
      this.#answer = answer;
      this.#failure = failure;
      this.#isLoading = this.#isOutdated = false;
      this.#loadedAt = performance.now();
      this.#redraw();
    };
    this.#isLoading = true;
    this.#load(this.#window).then(
      (answer) => settle(answer, null),
      (error: unknown) => settle(this.#isOutdated ? null : this.#answer, failureOf(error)),
    );
  }

  /** Controls, plots of the same period, and their legend. */
  view(keys: readonly LegendKey[], plotsOf: (answer: Answer) => readonly LabelledPlot[]): Child {
    const { language } = this.#visit;
    const say = messages[language];
    const answer = this.#answer;
    const loading = shellMessages[language].loading;
    const errorBanner = this.#failure && failureBanner(this.#failure, language);
    if (answer === null) return [this.#controls(), errorBanner ?? h('p', { class: 'loading plot' }, loading)];
    const { period, now, step } = answer;
    const range = [period.from, period.to].map((ms) => timeText(labelOfMs(ms))).join(' – ');
    const onZoom = (chosen: Period): void => this.show(windowOf(chosen, now));
    const drawn = ({ label, title, plot }: LabelledPlot): Child => [
      title !== undefined && h('h3', { key: `title ${label}` }, title),
      plot.times.length === 0
        ? h(
            'div',
            { class: plot.isCompact === true ? 'plot compact' : 'plot', key: `empty ${label}` },
            empty(say.nothing),
          )
        : h('div', {
            class: plot.isCompact === true ? 'plot compact' : 'plot',
            key: label,
            role: 'img',
            'aria-label': `${label}, ${range}`,
            plot: { ...plot, period, onZoom },
          }),
    ];
    return [
      this.#controls(),
      errorBanner,
      plotsOf(answer).map(drawn),
      legend(keys),
      note(
        this.#isOutdated
          ? loading
          : [
              range,
              ' · ',
              step > 0 && [say.step(step < 2_000 ? length(step * 1e6) : span(step / 1_000, language)), ' '],
              say.drag,
            ],
      ),
    ];
  }

  #controls(): Tag {
    const say = messages[this.#visit.language];
    const answer = this.#answer;
    const length = this.#window.span || (answer === null ? 0 : answer.period.to - answer.period.from);
    const control = (label: string, sign: string, to: (period: Period, now: number) => Window): Tag => {
      const onClick = (): void => {
        if (answer === null) return;
        // Starts from the requested window rather than the one shown, so that quick clicks add up.
        const end = this.#window.end || answer.now;
        this.show(to({ from: end - length, to: end }, answer.now));
      };
      return h('button', { type: 'button', 'aria-label': label, title: label, onClick }, sign);
    };
    return h(
      'div',
      { class: 'toolbar', key: 'controls' },
      choices(
        say.period,
        presets.map((ms, i) => [ms, say.presets[i] ?? ''] as const),
        this.#window.end === 0 ? length : null,
        (ms) => this.show({ span: ms, end: 0 }),
      ),
      h(
        'div',
        { class: 'choices', role: 'group', 'aria-label': say.move },
        control(say.earlier, '←', (period, now) => moveWindow(period, -0.5, now)),
        control(say.wider, '−', (period, now) => zoomWindow(period, 4, now)),
        control(say.closer, '+', (period, now) => zoomWindow(period, 1 / 4, now)),
        control(say.later, '→', (period, now) => moveWindow(period, 0.5, now)),
      ),
    );
  }
}

/** Inserts a null point wherever measurements are missing, so that the plot draws no line across the gap. */
export function withGaps<Point extends { readonly at: number }>(
  points: readonly Point[],
): readonly { readonly at: number; readonly point: Point | null }[] {
  const distances = points.slice(1).map(({ at }, i) => at - (points[i]?.at ?? at));
  const usual = distances.toSorted((a, b) => a - b)[Math.floor(distances.length * 0.7)] ?? 0;
  return points.flatMap((point, i) => [
    ...((distances[i - 1] ?? 0) > 3 * usual ? [{ at: point.at - 1, point: null }] : []),
    { at: point.at, point },
  ]);
}
