/** Draws plots with uPlot, and keeps each chart alive when the surrounding page is rendered again. */

import { length } from '../view/format.js';
import type { PlotColour, Plot } from '../view/plot.js';
import UPlot from './uplot.js';

const heightOf = ({ isCompact = false }: Plot): number => (isCompact ? 170 : 280);
/** Values are drawn with dots only up to this many. */
const MOST_DOTS = 90;

interface Drawn {
  plot: Plot;
  readonly chart: UPlot;
  /** A key of the options that an existing chart cannot change. */
  readonly shape: string;
}

const drawn = new Map<HTMLElement, Drawn>();

/** The observer also fires when an element is removed from the document. */
const sizes = new ResizeObserver((entries) => {
  for (const { target } of entries) {
    const element = target as HTMLElement;
    const known = drawn.get(element);
    if (!element.isConnected) forget(element);
    else known?.chart.setSize({ width: element.clientWidth, height: heightOf(known.plot) });
  }
});

function forget(element: HTMLElement): void {
  drawn.get(element)?.chart.destroy();
  drawn.delete(element);
  sizes.unobserve(element);
}

export function drawPlot(element: HTMLElement, plot: Plot): void {
  const colours = [...plot.bands, ...plot.lines].map(({ colour }) => colour);
  const shape = `${colours.join()} ${cssColour('line')} ${heightOf(plot)}`;
  const data = [
    plot.times,
    ...plot.bands.flatMap(({ low, high }) => [high, low]),
    ...plot.lines.map(({ values }) => values),
  ] as unknown as UPlot.AlignedData;
  const known = drawn.get(element);
  if (known?.shape === shape) {
    known.plot = plot;
    known.chart.setData(data);
    return;
  }
  forget(element);
  const options = optionsOf(() => drawn.get(element)?.plot ?? plot, element);
  drawn.set(element, { plot, shape, chart: new UPlot(options, data, element) });
  sizes.observe(element);
}

/** As #rrggbb. */
const cssColour = (name: PlotColour | 'line'): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

function optionsOf(now: () => Plot, element: HTMLElement): UPlot.Options {
  const axis = {
    stroke: cssColour('muted'),
    font: `12px ${getComputedStyle(element).fontFamily}`,
    grid: { stroke: cssColour('line'), width: 1 },
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: heightOf(now()),
    padding: [12, 28, 0, 0],
    ms: 1,
    tzDate: (ms) => UPlot.tzDate(new Date(ms), 'Etc/UTC'),
    legend: { show: false },
    cursor: { y: false, points: { show: false }, drag: { x: true, setScale: false, dist: 6 } },
    scales: {
      x: { range: () => [now().period.from, now().period.to] },
      y: { range: (_chart, low, high) => symmetricRange(low, high) },
    },
    axes: [
      { ...axis, space: 80, values: timeLabels },
      { ...axis, size: 68, values: (_chart, ticks) => ticks.map((ns) => (ns === 0 ? '0' : length(ns))) },
    ],
    ...seriesOf(now()),
    hooks: {
      draw: [(chart) => drawRules(chart, now())],
      setSelect: [(chart) => zoom(chart, now())],
      setCursor: [
        ({ cursor: { idx } }) => (element.dataset['says'] = idx == null ? '' : now().describe(idx)),
      ],
    },
  };
}

/** An axis range centred on zero, so that positive and negative offsets look alike. */
function symmetricRange(low: number | null, high: number | null): [number, number] {
  const most = 1.15 * Math.max(Math.abs(low ?? 0), Math.abs(high ?? 0)) || 1e6;
  return [-most, most];
}

/** Each row holds the smallest tick step, its label format, and second lines for a new year, month, day, hour, minute or second. */
const timeLabels = [
  [28 * 86_400_000, '{YYYY}-{MM}', null, null, null, null, null, null, 1],
  [86_400_000, '{MM}-{DD}', '\n{YYYY}', null, null, null, null, null, 1],
  [60_000, '{HH}:{mm}', '\n{YYYY}-{MM}-{DD}', null, '\n{MM}-{DD}', null, null, null, 1],
  [1_000, '{HH}:{mm}:{ss}', '\n{YYYY}-{MM}-{DD}', null, '\n{MM}-{DD}', null, null, null, 1],
  [1, '{ss}.{fff}', '\n{MM}-{DD} {HH}:{mm}', null, null, null, '\n{HH}:{mm}', null, 1],
];

function seriesOf({ bands, lines }: Plot): Pick<UPlot.Options, 'series' | 'bands'> {
  const edge = (colour: PlotColour): UPlot.Series => ({
    stroke: `${cssColour(colour)}66`,
    width: 1,
    points: { show: false },
  });
  const line = ({ colour, dots }: Plot['lines'][number]): UPlot.Series => ({
    stroke: cssColour(colour),
    width: dots ? 0 : 1.5,
    points: {
      size: dots ? 7 : 4,
      fill: cssColour(colour),
      show: (chart) => dots ?? chart.data[0].length <= MOST_DOTS,
      // A value between two gaps has no line, so it gets a dot.
      filter: (chart, index, isShown) => (isShown ? null : isolatedIndexes(chart.data[index] ?? [])),
    },
  });
  return {
    series: [{}, ...bands.flatMap(({ colour }) => [edge(colour), edge(colour)]), ...lines.map(line)],
    bands: bands.map(({ colour }, i) => ({ series: [2 * i + 1, 2 * i + 2], fill: `${cssColour(colour)}26` })),
  };
}

const isolatedIndexes = (values: ArrayLike<number | null | undefined>): number[] =>
  Array.from(values).flatMap((value, i) =>
    value != null && (values[i - 1] ?? values[i + 1]) == null ? [i] : [],
  );

function drawRules(chart: UPlot, { limits, marks, shades = [], period: shown }: Plot): void {
  const { ctx, bbox } = chart;
  const size = 4 * devicePixelRatio;
  ctx.save();
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([size, size]);
  for (const { colour, ns } of limits) {
    ctx.strokeStyle = cssColour(colour);
    for (const y of [ns, -ns].map((value) => chart.valToPos(value, 'y', true)))
      if (y >= bbox.top && y <= bbox.top + bbox.height)
        ctx.stroke(new Path2D(`M${bbox.left} ${y}h${bbox.width}`));
  }
  for (const { colour, period } of shades) {
    const place = (at: number): number =>
      chart.valToPos(Math.min(shown.to, Math.max(shown.from, at)), 'x', true);
    ctx.fillStyle = `${cssColour(colour)}26`;
    ctx.fillRect(place(period.from), bbox.top, place(period.to) - place(period.from), bbox.height);
  }
  for (const { colour, at } of marks) {
    ctx.fillStyle = cssColour(colour);
    ctx.fill(new Path2D(`M${chart.valToPos(at, 'x', true)} ${bbox.top}l${size} ${-2 * size}h${-2 * size}z`));
  }
  ctx.restore();
}

function zoom(chart: UPlot, { onZoom }: Plot): void {
  const { left, width } = chart.select;
  if (width === 0) return;
  chart.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  onZoom({ from: chart.posToVal(left, 'x'), to: chart.posToVal(left + width, 'x') });
}
