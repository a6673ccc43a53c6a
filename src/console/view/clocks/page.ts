/** Clocks: one node's clock now and in the past, its sources, and what happened to it. */

import { stateBadge, type ClockLimits } from '../clock-state.js';
import { length, momentText, signed, span, time } from '../format.js';
import { h, theirs, type Child, type Tag } from '../html.js';
import { translated, type Language } from '../language.js';
import { badge, card, choices, empty, figures, heading, link, note, table, type Column } from '../parts.js';
import { Past, withGaps } from '../past.js';
import type { Plot } from '../plot.js';
import type { Visit } from '../visit.js';
import { clockPast, clocks, type ClockEvent, type ClockPast, type Clocks, type Source } from './api.js';
import { words } from './words.js';

export function open(visit: Visit): void {
  let node = visit.params['node'];
  let past: Past<ClockPast> | null = null;
  const choose = (chosen: string): void => {
    node = chosen;
    visit.remember({ node });
    past?.show();
    live.redraw();
  };
  const load = async (): Promise<Clocks> => {
    const answer = await visit.ask(clocks, {});
    node ??= answer.nodes.find(({ clock }) => clock !== null)?.name;
    if (visit.session.role !== 'subscriber')
      past ??= new Past(
        visit,
        () => ({ node: node ?? '' }),
        (window) => visit.ask(clockPast, { ...window, node: node ?? '' }),
        () => live.redraw(),
      );
    past?.follow();
    return answer;
  };
  const live = visit.live(
    load,
    (answer) => clocksView(answer, node ?? '', past, choose, visit.language),
    2_000,
  );
}

export function clocksView(
  { nodes, limits }: Clocks,
  node: string,
  past: Past<ClockPast> | null,
  choose: (node: string) => void,
  language: Language,
): Child {
  const say = words[language];
  const clock = nodes.find(({ name }) => name === node)?.clock ?? null;
  const options = nodes.map(({ name }) => [name, theirs(name)] as const);
  const keys = [
    ['accent', 'band', say.served],
    ['muted', 'line', say.samples],
    ['warn', 'mark', say.event],
    ['warn', 'dashes', say.alarm],
    ['bad', 'dashes', say.stop],
  ] as const;
  const limit = (name: string, ns: number) => ({ name, value: `±${length(ns)}` });
  return [
    heading(say.title, say.lead, choices(say.node, options, node, choose)),
    figures([
      {
        name: say.state,
        value: clock === null ? badge('bad', say.silent) : stateBadge(clock.state, language),
      },
      { name: say.bound, value: clock?.bound == null ? '–' : `±${length(clock.bound)}` },
      ...(limits === null ? [] : [limit(say.alarm, limits.alarm), limit(say.stop, limits.stop)]),
    ]),
    card(
      [say.past, clock !== null && h('span', { class: 'aside' }, theirs(clock.sourceName))],
      past?.view(say.past, keys, (answer) => clockPlot(answer, limits)) ??
        h('p', {}, link(say.inReports, 'reports')),
    ),
    clock !== null && card(say.sources, sourceTable(clock.sources, language)),
    past?.answer != null && card(say.events, eventTable(past.answer, language)),
  ];
}

export function clockPlot(
  { points, events }: ClockPast,
  limits: ClockLimits | null,
): Omit<Plot, 'period' | 'onZoom'> {
  const all = withGaps(points);
  const [lowest, highest] = [
    all.map(({ point }) => point?.lowest ?? null),
    all.map(({ point }) => point?.highest ?? null),
  ];
  const bounds = all.map(({ point }) => point?.bound ?? null);
  return {
    times: all.map(({ at }) => at),
    bands: [
      { ink: 'accent', low: bounds.map((bound) => bound && -bound), high: bounds },
      { ink: 'muted', low: lowest, high: highest },
    ],
    lines: [
      { ink: 'muted', values: lowest },
      { ink: 'muted', values: highest },
    ],
    limits:
      limits === null
        ? []
        : [
            { ink: 'warn', ns: limits.alarm },
            { ink: 'bad', ns: limits.stop },
          ],
    marks: events.map(({ at }) => ({ ink: 'warn', at })),
    describe: (index) => {
      const point = all[index]?.point;
      if (point == null) return '';
      const offsets = [...new Set([point.lowest, point.highest])].map(signed).join(' … ');
      return `${momentText(point.label)}\n${offsets}${point.bound === null ? '' : `   (±${length(point.bound)})`}`;
    },
  };
}

function sourceTable(sources: readonly Source[], language: Language): Tag {
  const say = words[language];
  const named = ({ name, way }: Source): Child => [
    theirs(name),
    way !== null &&
      h('span', { class: 'aside' }, theirs(way.address), way.authenticated && ` · ${say.authenticated}`),
  ];
  const ofWay: readonly Column<Source>[] = [
    { title: say.delay, number: true, cell: ({ last, way }) => (last && way ? length(way.delay) : '–') },
    {
      title: say.used,
      number: true,
      cell: ({ way }) => way && (way.used === 0 ? badge('warn', say.usedOf(0)) : say.usedOf(way.used)),
    },
  ];
  return table<Source>(
    say.sources,
    [
      { title: say.source, cell: named },
      { title: say.role, cell: ({ role }) => translated(say.roles, role) },
      {
        title: say.offset,
        number: true,
        cell: ({ last }) => (last ? `${signed(last.offset)} ±${length(last.uncertainty)}` : '–'),
      },
      { title: say.age, number: true, cell: ({ last }) => (last ? say.ago(span(last.ageS, language)) : '–') },
      ...(sources.some(({ way }) => way !== null) ? ofWay : []),
    ],
    sources,
    ({ name }) => name,
  );
}

const eventTones = { anomaly: 'warn', recovery: 'good', started: 'quiet' } as const;

function eventTable({ events, hasMoreEvents }: ClockPast, language: Language): Child {
  const say = words[language];
  const what = (event: ClockEvent): Tag =>
    event.kind === 'transition'
      ? stateBadge(event.to, language)
      : badge(eventTones[event.kind], say[event.kind]);
  const shown: readonly Column<ClockEvent>[] = [
    { title: say.time, cell: ({ label }) => time(label) },
    { title: say.event, cell: what },
    { title: say.detail, cell: (event) => 'says' in event && h('span', { lang: 'en' }, theirs(event.says)) },
    { title: say.record, number: true, cell: ({ leaf }) => link(leaf, 'log', { leaf }) },
  ];
  return [
    events.length === 0 ? empty(say.noEvents) : table(say.events, shown, events, ({ leaf }) => leaf),
    hasMoreEvents && note(say.moreEvents),
  ];
}
