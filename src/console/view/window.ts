/** Which part of the past a page shows, and how one moves it. */

import type { Period } from './plot.js';

export const SECOND = 1_000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
export const YEAR = 366 * DAY;

// An interface would not count as flat JSON.
export type Window = {
  /** Unit: ms. 0: what suits the cluster. */
  readonly span: number;
  /** Unit: POSIX ms. 0: it ends now, and moves on. */
  readonly end: number;
};

export const boundedSpan = (ms: number): number => Math.min(YEAR, Math.max(SECOND, Math.round(ms)));

/** From an address, which anybody may have typed. */
export function windowIn(params: Readonly<Record<string, string | undefined>>): Window {
  const whole = (name: string): number => (/^\d{1,13}$/.test(params[name] ?? '') ? Number(params[name]) : 0);
  return { span: whole('span') && boundedSpan(whole('span')), end: whole('end') };
}

/** The nearest one that can be shown. @param now POSIX ms */
export function windowOf({ from, to }: Period, now: number): Window {
  const span = boundedSpan(to - from);
  const end = Math.round((from + to + span) / 2);
  return { span, end: end >= now ? 0 : end };
}

/** One that ends now goes on doing so. @param factor above 1: more is shown */
export function zoomed({ from, to }: Period, factor: number, now: number): Window {
  const more = ((to - from) * (factor - 1)) / 2;
  return to >= now
    ? { span: boundedSpan((to - from) * factor), end: 0 }
    : windowOf({ from: from - more, to: to + more }, now);
}

/** @param part of its own length; above 0: later */
export const moved = ({ from, to }: Period, part: number, now: number): Window =>
  windowOf({ from: from + (to - from) * part, to: to + (to - from) * part }, now);
