/** The time window that a history panel shows, with functions to move and zoom it. */

import type { Period } from './plot.js';

export const SECOND = 1_000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
export const YEAR = 366 * DAY;

// A type alias, because an interface would not be assignable to FlatJson.
export type Window = {
  /** Unit: ms. 0 lets the server choose a default for the cluster. */
  readonly span: number;
  /** Unit: POSIX ms. 0 means that the window follows the current time. */
  readonly end: number;
};

export const boundedSpan = (ms: number): number => Math.min(YEAR, Math.max(SECOND, Math.round(ms)));

/** Parses a window from untrusted URL parameters. */
export function parseWindow(params: Readonly<Record<string, string | undefined>>): Window {
  const whole = (name: string): number => (/^\d{1,13}$/.test(params[name] ?? '') ? Number(params[name]) : 0);
  return { span: whole('span') && boundedSpan(whole('span')), end: whole('end') };
}

/**
 * The valid window nearest to a period.
 * @param now POSIX ms
 */
export function windowOf({ from, to }: Period, now: number): Window {
  const span = boundedSpan(to - from);
  const end = Math.round((from + to + span) / 2);
  return { span, end: end >= now ? 0 : end };
}

/**
 * A window that ends now still does so after zooming.
 * @param factor above 1 zooms out
 */
export function zoomWindow({ from, to }: Period, factor: number, now: number): Window {
  const more = ((to - from) * (factor - 1)) / 2;
  return to >= now
    ? { span: boundedSpan((to - from) * factor), end: 0 }
    : windowOf({ from: from - more, to: to + more }, now);
}

/** @param part the distance as a fraction of the window's length; positive is later */
export const moveWindow = ({ from, to }: Period, part: number, now: number): Window =>
  windowOf({ from: from + (to - from) * part, to: to + (to - from) * part }, now);
