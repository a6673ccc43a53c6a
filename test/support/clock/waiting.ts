/** Helpers that wait until a real clock reaches a state, or until a condition holds. */

import type { ClockService } from '#clock/index.js';
import type { ClockState } from '#base/time/types.js';

export async function until(what: string, condition: () => boolean, ms = 40_000): Promise<void> {
  const deadline = performance.now() + ms;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error(`waited ${ms} ms in vain: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

export const inState = (clock: ClockService, state: ClockState) => (): boolean =>
  clock.reading().state === state;
