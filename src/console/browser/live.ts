/** Refreshes a page periodically, and shows a banner when its data is stale. */

import { failureOf, type Failure } from '../view/api.js';
import { labelOfMs, timeText } from '../view/format.js';
import type { Child } from '../view/html.js';
import type { Language } from '../view/language.js';
import { banner } from '../view/components.js';
import { isOverdue, overdueBanner, timed, type Loaded } from '../view/overdue.js';
import { shellMessages } from '../view/shell-messages.js';
import { failureBanner } from '../view/shell.js';
import type { Live } from '../view/visit.js';
import { elements } from './elements.js';
import { render } from './render.js';

const RETRY_MS = 3_000;
const AGE_EVERY_MS = 1_000;

/** Pauses automatic refreshes, for people who read slowly or use a screen reader. */
export const pausing = {
  isOn: false,
  toggle(): void {
    this.isOn = !this.isOn;
    document.dispatchEvent(new Event('pausing'));
  },
};

export interface LiveOptions<Value> {
  readonly load: () => Promise<Value>;
  readonly view: (value: Value) => Child;
  readonly everyMs: number | null;
  readonly language: Language;
  /** Aborted when the user leaves the page. */
  readonly signal: AbortSignal;
}

export function keepLive<Value>({ load, view, everyMs, language, signal }: LiveOptions<Value>): Live {
  let last: Loaded<Value> | null = null;
  let hasFailed = false;
  let round = 0;
  let timer: number | undefined;

  const redraw = (): void => {
    if (last !== null && !signal.aborted) render(elements.page, view(last.value));
  };
  // The banners of a failure and of a pause say themselves from when the page is.
  const showAge = (): void => {
    const now = Date.now();
    const isWaiting = everyMs !== null && !hasFailed && !pausing.isOn;
    const overdue = isWaiting && last !== null && isOverdue(last, everyMs, now) ? last : null;
    render(elements.overdue, overdue && overdueBanner(overdue, now, language));
    elements.page.classList.toggle('old', hasFailed || overdue !== null);
  };
  const show = (failure: Failure | null): void => {
    const asOf = last && timeText(labelOfMs(last.askedAt));
    const say = shellMessages[language];
    const paused =
      pausing.isOn && everyMs !== null && asOf !== null && banner('quiet', say.paused, say.asOf(asOf));
    render(elements.trouble, failure === null ? paused : failureBanner(failure, language, asOf, refresh));
    if (last === null) render(elements.page, null);
    hasFailed = failure !== null;
    showAge();
    elements.main.ariaBusy = 'false';
    const pause = failure?.kind === 'unreachable' ? RETRY_MS : everyMs;
    const isOver = failure?.kind === 'closed' || failure?.kind === 'stranger';
    // Polling ends once the console has closed, so that nothing is sent to the next program that listens on its port.
    if (pause !== null && !isOver && !pausing.isOn) timer = setTimeout(refreshWhenVisible, pause);
  };
  const refreshWhenVisible = (): void => {
    if (document.hidden) document.addEventListener('visibilitychange', refresh, { once: true, signal });
    else refresh();
  };
  const refresh = (): void => {
    clearTimeout(timer);
    if (signal.aborted) return;
    const mine = (round += 1);
    const isWanted = (): boolean => mine === round && !signal.aborted;
    timed(load)
      .then((loaded) => {
        if (!isWanted()) return;
        last = loaded;
        redraw();
        show(null);
      })
      .catch((error: unknown) => {
        if (isWanted()) show(failureOf(error));
      });
  };

  if (everyMs !== null) document.addEventListener('pausing', refresh, { signal });
  document.addEventListener('colours', redraw, { signal });
  // A hidden tab is not refreshed, and its timers run late.
  document.addEventListener('visibilitychange', showAge, { signal });
  const ageTimer = setInterval(showAge, AGE_EVERY_MS);
  signal.addEventListener('abort', () => {
    clearInterval(ageTimer);
    render(elements.overdue, null);
  });
  refresh();
  return { refresh, redraw };
}
