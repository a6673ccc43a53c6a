/** A plot of lengths over time, as data: ../browser/plot.ts draws it. */

import { h, type Tag } from './html.js';

/** Unit: POSIX ms. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** Names of colours in the style sheet. */
export type Ink = 'accent' | 'good' | 'warn' | 'bad' | 'muted';

/** One value for each of the plot's times; null where there is none. Unit: ns. */
export type Values = readonly (number | null)[];

export interface Plot {
  readonly period: Period;
  /** Ascending. Unit: POSIX ms. */
  readonly times: readonly number[];
  readonly bands: readonly { readonly ink: Ink; readonly low: Values; readonly high: Values }[];
  readonly lines: readonly { readonly ink: Ink; readonly values: Values; readonly dots?: true }[];
  /** At ± this length. They do not widen the scale: a good clock would be a flat line between them. */
  readonly limits: readonly { readonly ink: Ink; readonly ns: number }[];
  /** What happened at a time. */
  readonly marks: readonly { readonly ink: Ink; readonly at: number }[];
  /** Periods that are tinted over the whole height. */
  readonly shades?: readonly { readonly ink: Ink; readonly period: Period }[];
  /** What is shown of the time with this index while the pointer is on it. */
  readonly describe: (index: number) => string;
  /** Lower than usual, for several plots above each other. */
  readonly isCompact?: boolean;
  readonly onZoom: (period: Period) => void;
}

export type Key = readonly [
  ink: Ink,
  shape: 'band' | 'line' | 'dot' | 'rule' | 'dashes' | 'mark',
  text: string,
];

export const legend = (keys: readonly Key[]): Tag =>
  h(
    'p',
    { class: 'legend' },
    keys.map(([ink, shape, text]) => h('span', {}, h('i', { class: `${ink} ${shape}` }), text)),
  );
