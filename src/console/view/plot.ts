/** The data model of a plot of durations over time. ../browser/plot.ts draws it. */

import { h, type Tag } from './html.js';

/** Unit: POSIX ms. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** Names of colours in the style sheet. */
export type PlotColour = 'accent' | 'good' | 'warn' | 'bad' | 'muted';

/** One value for each of the plot's times; null where there is none. Unit: ns. */
export type Values = readonly (number | null)[];

export interface Plot {
  readonly period: Period;
  /** Ascending. Unit: POSIX ms. */
  readonly times: readonly number[];
  readonly bands: readonly { readonly colour: PlotColour; readonly low: Values; readonly high: Values }[];
  readonly lines: readonly { readonly colour: PlotColour; readonly values: Values; readonly dots?: true }[];
  /** Limit lines at ± `ns`. They do not widen the scale, which would flatten a good clock to a straight line. */
  readonly limits: readonly { readonly colour: PlotColour; readonly ns: number }[];
  /** Markers for events. */
  readonly marks: readonly { readonly colour: PlotColour; readonly at: number }[];
  /** Periods that are tinted over the whole height. */
  readonly shades?: readonly { readonly colour: PlotColour; readonly period: Period }[];
  /** Returns the hover text for the time with this index. */
  readonly describe: (index: number) => string;
  /** Reduces the height, for stacked plots. */
  readonly isCompact?: boolean;
  readonly onZoom: (period: Period) => void;
}

export type LegendKey = readonly [
  colour: PlotColour,
  shape: 'band' | 'line' | 'dot' | 'rule' | 'dashes' | 'mark',
  text: string,
];

export const legend = (keys: readonly LegendKey[]): Tag =>
  h(
    'p',
    { class: 'legend' },
    keys.map(([colour, shape, text]) => h('span', {}, h('i', { class: `${colour} ${shape}` }), text)),
  );
