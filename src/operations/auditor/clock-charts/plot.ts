/**
 * Plots one node's clock over a period: the bound of its difference from UTC(NICT) with the applicable limits, the measured TAA −
 * reference, a band with the state, leap seconds, gaps, anomalies and a legend. The plot is a pure function of its input, and shows only
 * what is in the log.
 */

import type { AnomalyFact, ClockHistoryFact, ComparisonFact, LeapFact, Period } from './history.js';
import { isIn, isTimed, longestPause, phasesOf, recordedBounds } from './phases.js';
import type { Timed } from './phases.js';
import { box, document, element, truncateToFit, hatch, line, text, type Svg } from './svg.js';
import { builtinLeapTable, posixNsFromTai, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';

export interface ClockPlotInput {
  readonly cluster: string;
  readonly node: string;
  /** Name of the time source as in certificates. */
  readonly sourceName: string;
  readonly period: Period;
  /** Facts of this node, in the order of the log. */
  readonly facts: readonly ClockHistoryFact[];
  /**
   * Limits of the bound's half-width, in nanoseconds: above the first the clock is in holdover, above the second it refuses to serve time.
   */
  readonly syncLimitNs: bigint;
  readonly holdLimitNs: bigint;
}

const WIDTH = 1000;
const HEIGHT = 570;
const LEFT = 90;
const RIGHT = 30;
const TOP = 70;
const PLOT_HEIGHT = 300;
const BAND_TOP = TOP + PLOT_HEIGHT + 34;
const BAND_HEIGHT = 24;
const PLOT_WIDTH = WIDTH - LEFT - RIGHT;

const stateFills: Readonly<Record<string, string>> = {
  synchronised: '#fff',
  holdover: 'url(#holdover)',
  acquiring: 'url(#acquiring)',
  unsynchronised: 'url(#acquiring)',
  outOfTolerance: 'url(#refused)',
  disrupted: 'url(#refused)',
  quarantined: 'url(#refused)',
};

const patterns = [
  hatch('holdover', 6, 'M0 6 L6 0'),
  hatch('acquiring', 6, 'M0 3 L6 3'),
  hatch('refused', 5, 'M0 5 L5 0', 'M0 0 L5 5'),
  hatch('gap', 9, 'M0 9 L9 0'),
];

interface Unit {
  readonly name: string;
  readonly ns: number;
}
const units: readonly Unit[] = [
  { name: 's', ns: 1e9 },
  { name: 'ms', ns: 1e6 },
  { name: 'µs', ns: 1e3 },
  { name: 'ns', ns: 1 },
];

/** Steps of 1, 2 or 5 times a power of ten: about `count` of them in `range`. */
function stepFor(range: number, count: number): number {
  const raw = range / count;
  const power = 10 ** Math.floor(Math.log10(raw));
  return ([1, 2, 5, 10].find((factor) => factor * power >= raw) ?? 10) * power;
}

const timeSteps = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400];

export function clockPlot(input: ClockPlotInput): string {
  const { period } = input;
  const facts = input.facts.filter(isTimed);
  const comparisons = facts.filter(
    (fact): fact is Timed<ComparisonFact> => fact.kind === 'comparison' && fact.role === 'reference',
  );
  const scale = scaleOf(comparisons, input);
  const content = [
    ...heading(input),
    ...bounds(facts, period, scale),
    ...gaps(comparisons, period),
    ...valueAxis(scale),
    ...timeAxis(period),
    ...limits(input, scale),
    ...comparisons.flatMap((fact) => point(fact, period, scale)),
    ...leaps(facts, period),
    ...anomalies(facts, period),
    ...stateBand(facts, period),
    box(LEFT, TOP, PLOT_WIDTH, PLOT_HEIGHT, { fill: 'none' }),
    ...(comparisons.length === 0
      ? [
          text(
            LEFT + PLOT_WIDTH / 2,
            TOP + PLOT_HEIGHT / 2,
            'no comparison with a reference in this period',
            { anchor: 'middle' },
          ),
        ]
      : []),
    ...legend(input, scale),
  ];
  return document(WIDTH, HEIGHT, `Clock of ${input.node}, ${input.cluster}`, patterns, content);
}

// ---- scales --------------------------------------------------------------------------------------------------------

interface Scale {
  readonly unit: Unit;
  /** The axis goes from −half to +half, nanoseconds. */
  readonly half: number;
  readonly step: number;
}

function scaleOf(comparisons: readonly ComparisonFact[], { syncLimitNs }: ClockPlotInput): Scale {
  // Spreading into Math.max could exceed the maximum number of arguments.
  const reach = comparisons.reduce((most, comparison) => Math.max(most, reachOf(comparison)), 0);
  // The scale includes the limit if it is not far outside the data.
  const limit = Number(syncLimitNs);
  const most = reach === 0 ? limit : reach < limit && limit < 4 * reach ? limit : reach;
  const step = stepFor(2.2 * most, 8);
  const half = Math.ceil((1.05 * most) / step) * step;
  return { unit: units.find(({ ns }) => step >= ns) ?? { name: 'ns', ns: 1 }, half, step };
}

/** The whole bound is shown; a comparison over a bad path may extend beyond the drawing. */
function reachOf({ offsetNs, uncertaintyNs, halfWidthNs }: ComparisonFact): number {
  const offset = Math.abs(Number(offsetNs));
  return halfWidthNs === null ? offset + Number(uncertaintyNs) : Math.max(offset, Number(halfWidthNs));
}

const xOf = (time: TaiNs, { from, to }: Period): number => {
  const x = LEFT + (Number(time - from) / Number(to - from)) * PLOT_WIDTH;
  return Math.min(LEFT + PLOT_WIDTH, Math.max(LEFT, x));
};

const yOf = (ns: number, { half }: Scale): number => {
  const y = TOP + PLOT_HEIGHT / 2 - (ns / half) * (PLOT_HEIGHT / 2);
  return Math.min(TOP + PLOT_HEIGHT, Math.max(TOP, y));
};

// ---- parts ---------------------------------------------------------------------------------------------------------

const label = (tai: TaiNs): string => formatUtc(tai, builtinLeapTable).slice(0, 19).replace('T', ' ');

function heading({ cluster, node, sourceName, period }: ClockPlotInput): readonly Svg[] {
  return [
    text(LEFT, 28, truncateToFit(`Clock of ${node} (${cluster})`, PLOT_WIDTH, 18), { size: 18, bold: true }),
    text(
      LEFT,
      48,
      truncateToFit(
        `TAA clock - reference: ${sourceName}.  ${label(period.from)} to ${label(period.to)} UTC`,
        PLOT_WIDTH,
        12,
      ),
      { grey: true },
    ),
  ];
}

function valueAxis(scale: Scale): readonly Svg[] {
  const { unit, half, step } = scale;
  const marks: Svg[] = [];
  const decimals = Math.max(0, Math.round(Math.log10(unit.ns / step)));
  for (let i = -Math.round(half / step); i <= Math.round(half / step); i++) {
    const y = yOf(i * step, scale);
    const value = (i * step) / unit.ns;
    marks.push(
      line(LEFT, y, LEFT + PLOT_WIDTH, y, { grey: true, width: i === 0 ? 1.2 : 0.4 }),
      text(LEFT - 8, y + 4, `${value > 0 ? '+' : ''}${value.toFixed(decimals)}`, { anchor: 'end', size: 11 }),
    );
  }
  marks.push(
    text(24, TOP + PLOT_HEIGHT / 2, `TAA clock - reference [${unit.name}]`, {
      anchor: 'middle',
      upright: true,
    }),
  );
  return marks;
}

function timeAxis(period: Period): readonly Svg[] {
  const { from, to } = period;
  const seconds = Number(to - from) / 1e9;
  const step =
    timeSteps.find((candidate) => seconds / candidate <= 10) ?? Math.ceil(seconds / 10 / 86_400) * 86_400;
  const marks: Svg[] = [];
  const stepNs = BigInt(step) * NS_PER_S;
  // Ticks at whole steps of UTC, before a leap second and after it.
  const first = ((posixNsFromTai(from, builtinLeapTable) + stepNs - 1n) / stepNs) * stepNs;
  for (let at = first; taiFromPosixNs(at, builtinLeapTable) < to; at += stepNs) {
    const tai = taiFromPosixNs(at, builtinLeapTable);
    const x = xOf(tai, period);
    const shown = label(tai);
    marks.push(
      line(x, TOP, x, TOP + PLOT_HEIGHT, { grey: true, width: 0.4 }),
      line(x, TOP + PLOT_HEIGHT, x, TOP + PLOT_HEIGHT + 5),
      text(
        x,
        TOP + PLOT_HEIGHT + 18,
        step >= 86_400 ? shown.slice(5, 10) : shown.slice(11, step < 60 ? 19 : 16),
        {
          anchor: 'middle',
          size: 11,
        },
      ),
    );
  }
  marks.push(text(LEFT + PLOT_WIDTH, BAND_TOP + BAND_HEIGHT + 16, 'time [UTC]', { anchor: 'end' }));
  return marks;
}

function limits({ syncLimitNs, holdLimitNs }: ClockPlotInput, scale: Scale): readonly Svg[] {
  return [
    { ns: Number(syncLimitNs), dash: '8 4', name: 'holdover' },
    { ns: Number(holdLimitNs), dash: '2 3', name: 'refusal' },
  ].flatMap(({ ns, dash, name }) =>
    ns > scale.half
      ? []
      : [
          ...[ns, -ns].map((at) =>
            line(LEFT, yOf(at, scale), LEFT + PLOT_WIDTH, yOf(at, scale), { dash, width: 1.4 }),
          ),
          ...onWhite(LEFT + 8, yOf(ns, scale) - 5, `${name} limit`, 'start'),
        ],
  );
}

/** A text that stays readable over hatching and data. */
function onWhite(x: number, y: number, content: string, anchor: 'start' | 'middle'): readonly Svg[] {
  const width = content.length * 6.4 + 6;
  const left = anchor === 'start' ? x - 3 : x - width / 2;
  return [box(left, y - 11, width, 14, { stroke: 'none' }), text(x, y, content, { anchor, size: 11 })];
}

function point(
  { time, offsetNs, uncertaintyNs, level }: Timed<ComparisonFact>,
  period: Period,
  scale: Scale,
): readonly Svg[] {
  if (!isIn(time, period)) return [];
  const x = xOf(time, period);
  const middle = Number(offsetNs);
  const reach = Number(uncertaintyNs);
  return [
    line(x, yOf(middle - reach, scale), x, yOf(middle + reach, scale), { grey: true }),
    element('circle', {
      cx: x,
      cy: yOf(middle, scale),
      r: level === 'ok' ? 2.2 : 3.6,
      fill: level === 'ok' ? '#000' : '#fff',
      stroke: '#000',
      'stroke-width': level === 'ok' ? undefined : 1.6,
    }),
  ];
}

/** UTC(NICT) was within ± the clock's half-width of the served time. Only recorded values are drawn. */
function bounds(facts: readonly Timed<ClockHistoryFact>[], period: Period, scale: Scale): readonly Svg[] {
  return recordedBounds(facts, period).map((piece) => {
    const edge = (sign: 1 | -1): string[] =>
      piece.map(
        ({ time, halfWidthNs }) =>
          `${xOf(time, period).toFixed(1)} ${yOf(sign * Number(halfWidthNs), scale).toFixed(1)}`,
      );
    const around = [...edge(1), ...edge(-1).reverse()].join(' L');
    return element('path', { d: `M${around} Z`, fill: '#ddd', stroke: '#666', 'stroke-width': 1 });
  });
}

const gap = (x1: number, x2: number, y: number, height: number): Svg =>
  element('rect', { x: x1, y, width: x2 - x1, height, fill: 'url(#gap)', opacity: '0.25' });

/** Marks where there was no comparison for much longer than usual, also at either end of the period. */
function gaps(comparisons: readonly Timed<ComparisonFact>[], period: Period): readonly Svg[] {
  const times = comparisons.map(({ time }) => time).filter((time) => isIn(time, period));
  const least = longestPause(times);
  const edges = [period.from, ...times, period.to];
  return edges.slice(1).flatMap((to, i) => {
    const from = edges[i] ?? to;
    if (to - from <= least) return [];
    const x1 = xOf(from, period);
    const x2 = xOf(to, period);
    return [
      gap(x1, x2, TOP, PLOT_HEIGHT),
      ...(x2 - x1 > 110 ? onWhite((x1 + x2) / 2, TOP + PLOT_HEIGHT - 10, 'no comparison', 'middle') : []),
    ];
  });
}

function leaps(facts: readonly ClockHistoryFact[], period: Period): readonly Svg[] {
  const seen = new Map<string, LeapFact>();
  for (const fact of facts) {
    if (fact.kind !== 'leap' || fact.midnight === null || !isIn(fact.midnight, period)) continue;
    if (fact.phase === 'executed' || fact.phase === 'doubtful') seen.set(fact.midnight.toString(), fact);
  }
  return [...seen.values()].flatMap(({ midnight, phase, change }) => {
    const x = xOf(midnight ?? period.from, period);
    const what =
      phase === 'doubtful' || change === null
        ? 'leap second in doubt'
        : change > 0
          ? '23:59:60 inserted'
          : '23:59:59 left out';
    const left = x > LEFT + PLOT_WIDTH / 2;
    return [
      // Two separate lines, so that the midnight label between them is not crossed out.
      line(x, TOP, x, TOP + PLOT_HEIGHT, { dash: '10 3 2 3', width: 1.6 }),
      line(x, BAND_TOP, x, BAND_TOP + BAND_HEIGHT, { width: 1.6 }),
      text(left ? x - 5 : x + 5, TOP + 14, what, { anchor: left ? 'end' : 'start', size: 11, bold: true }),
    ];
  });
}

function anomalies(facts: readonly Timed<ClockHistoryFact>[], period: Period): readonly Svg[] {
  const shown = facts.filter(
    (fact): fact is Timed<AnomalyFact> => fact.kind === 'anomaly' && isIn(fact.time, period),
  );
  return shown.map(({ time, code, delayed }) =>
    element(
      'path',
      {
        d: `M${xOf(time, period).toFixed(1)} ${TOP - 2} l-5 -9 h10 z`,
        ...(delayed ? lateSign : { fill: '#000' }),
      },
      element('title', {}, code.replace(/[^\w]/g, '')),
    ),
  );
}

/** The marker style for facts that were recorded later than they happened. */
const lateSign = { fill: '#fff', stroke: '#000' } as const;

function phaseBox(state: string | null, x1: number, x2: number): readonly Svg[] {
  const name = state ?? 'nothing on record';
  return [
    state === null
      ? gap(x1, x2, BAND_TOP, BAND_HEIGHT)
      : box(x1, BAND_TOP, x2 - x1, BAND_HEIGHT, { fill: stateFills[state] ?? '#ddd' }),
    ...(x2 - x1 > 12 + name.length * 6.6 ? onWhite((x1 + x2) / 2, BAND_TOP + 16, name, 'middle') : []),
  ];
}

function stateBand(facts: readonly Timed<ClockHistoryFact>[], period: Period): readonly Svg[] {
  const phases = phasesOf(facts, period);
  const pieces = phases.flatMap(({ since, state }, i) => {
    const x1 = xOf(since, period);
    const x2 = xOf(phases[i + 1]?.since ?? period.to, period);
    return x2 - x1 < 0.1 ? [] : phaseBox(state, x1, x2);
  });
  const late = facts
    .filter(({ kind, delayed, time }) => kind === 'transition' && delayed && isIn(time, period))
    .map(({ time }) => {
      const d = `M${xOf(time, period).toFixed(1)} ${BAND_TOP + BAND_HEIGHT + 2} l-5 9 h10 z`;
      return element('path', { d, ...lateSign });
    });
  return [...pieces, ...late, text(LEFT - 8, BAND_TOP + 16, 'state', { anchor: 'end', size: 11 })];
}

function legend({ syncLimitNs, holdLimitNs }: ClockPlotInput, { half }: Scale): readonly Svg[] {
  const inMs = (ns: bigint): string =>
    `±${Number(ns) / 1e6} ms${Number(ns) > half ? ' (outside of the plot)' : ''}`;
  const y = BAND_TOP + BAND_HEIGHT + 34;
  const rows: readonly (readonly [Svg, string])[][] = [
    [
      [
        element('rect', { x: -8, y: -9, width: 16, height: 12, fill: '#ddd', stroke: '#666' }),
        'bound of the clock: the true time lay inside',
      ],
      [
        line(0, -9, 0, 5, { grey: true }) + element('circle', { cx: 0, cy: -2, r: 2.2 }),
        'one comparison, with what it cannot exclude',
      ],
      [
        element('circle', { cx: 0, cy: -3, r: 3.6, fill: '#fff', stroke: '#000', 'stroke-width': 1.6 }),
        'beyond the alarm or stop level of the policy',
      ],
    ],
    [
      [line(-10, -3, 10, -3, { dash: '8 4', width: 1.4 }), `holdover limit ${inMs(syncLimitNs)}`],
      [line(-10, -3, 10, -3, { dash: '2 3', width: 1.4 }), `refusal limit ${inMs(holdLimitNs)}`],
      [line(0, -10, 0, 5, { dash: '10 3 2 3', width: 1.6 }), 'leap second'],
    ],
    [
      [element('path', { d: 'M0 2 l-5 -9 h10 z' }), 'anomaly (taactl clock history)'],
      [
        element('rect', { x: -8, y: -9, width: 16, height: 12, fill: 'url(#gap)', opacity: '0.5' }),
        'no comparison for long; no state on record',
      ],
      [
        element('path', { d: 'M0 2 l-5 -9 h10 z', ...lateSign }),
        'recorded later: nobody could commit it then',
      ],
    ],
    [
      [box(-8, -9, 16, 12, { fill: 'url(#holdover)' }), 'holdover'],
      [box(-8, -9, 16, 12, { fill: 'url(#acquiring)' }), 'not yet synchronised'],
      [box(-8, -9, 16, 12, { fill: 'url(#refused)' }), 'no time is served'],
    ],
  ];
  return rows.flatMap((row, i) =>
    row.map(([sign, says], j) => {
      const x = LEFT + 10 + j * 300;
      return element(
        'g',
        { transform: `translate(${x} ${y + i * 22})` },
        sign,
        text(18, 1, says, { size: 11 }),
      );
    }),
  );
}
