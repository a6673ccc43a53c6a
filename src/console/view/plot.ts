/** The data model of a plot of durations over time. ../browser/plot.ts draws it. */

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
  /** Limit lines at ± `ns`. They do not widen the scale, which would flatten a good clock to a straight line. */
  readonly limits: readonly { readonly ink: Ink; readonly ns: number }[];
  /** Markers for events. */
  readonly marks: readonly { readonly ink: Ink; readonly at: number }[];
  /** Periods that are tinted over the whole height. */
  readonly shades?: readonly { readonly ink: Ink; readonly period: Period }[];
  /** Returns the hover text for the time with this index. */
  readonly describe: (index: number) => string;
  /** Reduces the height, for stacked plots. */
  readonly isCompact?: boolean;
  readonly onZoom: (period: Period) => void;
}

export type LegendKey = readonly [
  ink: Ink,
  shape: 'band' | 'line' | 'dot' | 'rule' | 'dashes' | 'mark',
  text: string,
];

export const legend = (keys: readonly LegendKey[]): Tag =>
  h(
    'p',
    { class: 'legend' },
    keys.map(([ink, shape, text]) => h('span', {}, h('i', { class: `${ink} ${shape}` }), text)),
  );
