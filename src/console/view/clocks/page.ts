/** The Clocks page: current state, history, sources and events of all nodes or of one. */

import { clockBadge, holdoverText, stateBadge, type ClockLimits } from '../clock-state.js';
import { length, momentText, recordedTime, signed, span } from '../format.js';
import { h, untrustedText, type Child, type Tag } from '../html.js';
import { translate, type Language } from '../language.js';
import { badge, card, choices, empty, heading, link, note, table, type TableColumn } from '../components.js';
import { HistoryPanel, withGaps, type LabelledPlot } from '../history-panel.js';
import type { Visit } from '../visit.js';
import {
  clockHistory,
  clocks,
  type ClockEvent,
  type ClockHistory,
  type ClockPoint,
  type Clocks,
  type ClockSourceView,
} from './api.js';
import { anomalies, detailText, eventText, peerAnomalies, transitionReasons } from './events.js';
import { messages } from './messages.js';

export function open(visit: Visit): void {
  let node = visit.params['node'] ?? '';
  const past: HistoryPanel<ClockHistory> | null =
    visit.session.role === 'subscriber'
      ? null
      : new HistoryPanel(
          visit,
          () => ({ node }),
          (window) => visit.request(clockHistory, { ...window, node }),
          () => live.redraw(),
        );
  const choose = (chosen: string): void => {
    node = chosen;
    visit.replaceParams({ node });
    past?.show();
    live.redraw();
  };
  const load = async (): Promise<Clocks> => {
    const answer = await visit.request(clocks, {});
    past?.follow();
    return answer;
  };
  const live = visit.live(load, (answer) => clocksView(answer, node, past, choose, visit.language), 2_000);
}

/** @param node the selected node, or empty for all */
export function clocksView(
  { nodes, limits }: Clocks,
  node: string,
  past: HistoryPanel<ClockHistory> | null,
  choose: (node: string) => void,
  language: Language,
): Child {
  const say = messages[language];
  const shown = nodes.filter(({ name }) => node === '' || name === node);
  const options = [['', say.all] as const, ...nodes.map(({ name }) => [name, untrustedText(name)] as const)];
  const keys = [
    ['accent', 'band', say.served],
    ['muted', 'line', say.samples],
    ['warn', 'mark', say.event],
    ['warn', 'dashes', say.alarm],
    ['bad', 'dashes', say.stop],
  ] as const;
  const plots = ({ clocks: all, events }: ClockHistory): readonly LabelledPlot[] =>
    all.map(({ node: name, points }) => ({
      label: `${say.past}: ${name}`,
      title: untrustedText(name),
      plot: {
        ...clockPlot(
          points,
          events.filter((event) => event.node === name),
          limits,
        ),
        isCompact: all.length > 1,
      },
    }));
  const sources = shown.flatMap(
    ({ name, clock }) => clock?.sources.map((source) => ({ ...source, node: name })) ?? [],
  );
  return [
    heading(say.title, say.lead, choices<string>(say.node, options, node, choose)),
    card(
      say.now,
      nodeTable(shown, language),
      limits !== null && note(`${say.alarm} ±${length(limits.alarm)} · ${say.stop} ±${length(limits.stop)}`),
    ),
    card(say.past, past?.view(keys, plots) ?? h('p', {}, link(say.inReports, 'reports'))),
    sources.length > 0 && card(say.sources, sourceTable(sources, language)),
    past?.answer != null && card(say.events, eventTable(past.answer, language)),
  ];
}

function nodeTable(nodes: Clocks['nodes'], language: Language): Tag {
  const say = messages[language];
  const holdover: TableColumn<Clocks['nodes'][number]> = {
    title: say.holdover,
    cell: ({ clock }) => clock !== null && holdoverText(clock, language),
  };
  return table<Clocks['nodes'][number]>(
    say.now,
    [
      { title: say.node, cell: ({ name }) => h('strong', { class: 'time' }, untrustedText(name)) },
      {
        title: say.state,
        cell: ({ clock }) => (clock === null ? badge('bad', say.silent) : clockBadge(clock, language)),
      },
      {
        title: say.roles.reference,
        cell: ({ clock }) => clock !== null && untrustedText(clock.sourceName[language]),
      },
      {
        title: say.bound,
        number: true,
        cell: ({ clock }) => (clock?.bound == null ? '–' : `±${length(clock.bound)}`),
      },
      ...(nodes.some(({ clock }) => clock?.lastsS != null) ? [holdover] : []),
    ],
    nodes,
    ({ name }) => name,
  );
}

/**
 * The offset to draw; null if a slow answer explains it. An answer that is 300 ms late gives 150 ±150 ms, which says nothing against a
 * clock within ±0.2 ms. An aggregate lacks the uncertainties, so its extremes are left out where they alone would cross a limit.
 */
function drawnOffset(offset: number, { uncertainty, bound }: ClockPoint, alarm = Infinity): number | null {
  const size = Math.abs(offset);
  if (bound === null || size <= bound) return offset;
  return (uncertainty === null ? size > alarm : size <= bound + uncertainty) ? null : offset;
}

export function clockPlot(
  points: readonly ClockPoint[],
  events: readonly ClockEvent[],
  limits: ClockLimits | null,
): LabelledPlot['plot'] {
  const all = withGaps(points);
  const lowest = all.map(({ point }) => point && drawnOffset(point.lowest, point, limits?.alarm));
  const highest = all.map(({ point }) => point && drawnOffset(point.highest, point, limits?.alarm));
  const bounds = all.map(({ point }) => point?.bound ?? null);
  return {
    times: all.map(({ at }) => at),
    bands: [
      { colour: 'accent', low: bounds.map((bound) => bound && -bound), high: bounds },
      { colour: 'muted', low: lowest, high: highest },
    ],
    lines: [
      { colour: 'muted', values: lowest },
      { colour: 'muted', values: highest },
    ],
    limits:
      limits === null
        ? []
        : [
            { colour: 'warn', ns: limits.alarm },
            { colour: 'bad', ns: limits.stop },
          ],
    marks: events.map(({ at }) => ({ colour: 'warn', at })),
    describe: (index) => {
      const point = all[index]?.point;
      if (point == null) return '';
      const offsets = [...new Set([point.lowest, point.highest])].map(signed).join(' … ');
      const uncertainty = point.uncertainty === null ? '' : ` ±${length(point.uncertainty)}`;
      return `${momentText(point.label)}\n${offsets}${uncertainty}${point.bound === null ? '' : `   (±${length(point.bound)})`}`;
    },
  };
}

type NodeSource = ClockSourceView & { readonly node: string };

function sourceTable(sources: readonly NodeSource[], language: Language): Tag {
  const say = messages[language];
  const named = ({ name, way }: ClockSourceView): Child => [
    untrustedText(name),
    way !== null &&
      h(
        'span',
        { class: 'aside' },
        untrustedText(way.address),
        way.authenticated && ` · ${say.authenticated}`,
      ),
  ];
  const ofWay: readonly TableColumn<ClockSourceView>[] = [
    { title: say.delay, number: true, cell: ({ last, way }) => (last && way ? length(way.delay) : '–') },
    {
      title: say.used,
      number: true,
      cell: ({ way }) => way && (way.used === 0 ? badge('warn', say.usedOf(0)) : say.usedOf(way.used)),
    },
  ];
  return table<NodeSource>(
    say.sources,
    [
      { title: say.node, cell: ({ node }) => untrustedText(node) },
      { title: say.source, cell: named },
      { title: say.role, cell: ({ role }) => translate(say.roles, role) },
      {
        title: say.offset,
        number: true,
        cell: ({ last }) => (last ? `${signed(last.offset)} ±${length(last.uncertainty)}` : '–'),
      },
      { title: say.age, number: true, cell: ({ last }) => (last ? say.ago(span(last.ageS, language)) : '–') },
      ...(sources.some(({ way }) => way !== null) ? ofWay : []),
    ],
    sources,
    ({ node, name }) => `${node} ${name}`,
  );
}

const eventTones = { anomaly: 'warn', recovery: 'good', started: 'quiet' } as const;

/** Nodes speak English. In another language the event's sentence stands alone, and the detail is folded away. */
function nodeDetail(detail: string, language: Language): Tag {
  const text = h('div', { class: 'muted', lang: 'en' }, untrustedText(detailText(detail)));
  if (language === 'en') return text;
  return h('details', {}, h('summary', { class: 'muted' }, messages[language].nodeDetail), text);
}

export function eventTable({ events, hasMoreEvents }: ClockHistory, language: Language): Child {
  const say = messages[language];
  const what = (event: ClockEvent): Tag =>
    event.kind === 'transition'
      ? stateBadge(event.to, language)
      : badge(eventTones[event.kind], say[event.kind]);
  const why = (event: ClockEvent): Child =>
    event.kind !== 'started' && [
      untrustedText(
        eventText(
          event.kind === 'transition'
            ? transitionReasons
            : { ...anomalies, ...(event.source !== '' && peerAnomalies(event.node, event.source)) },
          event.code,
          language,
        ),
      ),
      event.detail !== '' && nodeDetail(event.detail, language),
    ];
  const shown: readonly TableColumn<ClockEvent>[] = [
    { title: say.time, cell: ({ label, isFrozen }) => recordedTime(label, isFrozen, language) },
    { title: say.node, cell: ({ node }) => h('span', { class: 'time' }, untrustedText(node)) },
    { title: say.event, cell: what },
    { title: say.detail, cell: why },
    { title: say.record, number: true, cell: ({ leaf }) => link(leaf, 'log', { leaf }) },
  ];
  return [
    events.length === 0 ? empty(say.noEvents) : table(say.events, shown, events, ({ leaf }) => leaf),
    hasMoreEvents && note(say.moreEvents),
  ];
}
