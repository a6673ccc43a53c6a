/** Shows the outage banner above whichever page is open. The banner persists across navigation, so it is visible while the next page loads. */

import { failureOf } from '../view/api.js';
import type { Language } from '../view/language.js';
import { currentOutage, outageBanner, type Outage } from '../view/outage.js';
import { callApi } from './api-client.js';
import { elements } from './elements.js';
import { pausing } from './live.js';
import { render } from './render.js';

const EVERY_MS = 2_000;

export class OutageWatch {
  #outage: Outage | null = null;
  #shownOn: { readonly page: string; readonly language: Language } | null = null;
  #isPolling = false;

  constructor() {
    for (const event of ['pausing', 'visibilitychange'])
      document.addEventListener(event, () => {
        if (this.#isWanted && this.#shownOn !== null) void this.#poll();
      });
  }

  /** Called for each page that opens. Like the page, the banner is loaded once even while updates are paused. */
  showOn(page: string, language: Language): void {
    this.#shownOn = { page, language };
    this.#draw();
    void this.#poll();
  }

  get #isWanted(): boolean {
    return !pausing.isOn && !document.hidden;
  }

  async #poll(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    do await this.#load();
    while (await this.#awaitNextTurn());
    this.#isPolling = false;
  }

  async #awaitNextTurn(): Promise<boolean> {
    await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
    return this.#isWanted && this.#shownOn !== null;
  }

  async #load(): Promise<void> {
    try {
      this.#outage = await callApi(currentOutage, {});
    } catch (error) {
      // The page says why its own requests fail. Nothing is sent to the next program that listens on the port of a closed console.
      const { kind } = failureOf(error);
      if (kind === 'closed' || kind === 'stranger') this.#shownOn = null;
      this.#outage = null;
    }
    this.#draw();
  }

  #draw(): void {
    const shownOn = this.#shownOn;
    render(
      elements.outage,
      this.#outage && shownOn && outageBanner(this.#outage, shownOn.page, shownOn.language),
    );
  }
}
