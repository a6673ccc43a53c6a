/**
 * Draws the configuration diagram that accreditation criterion 7.2.2 c asks for: which sources steer the clocks, which only monitor them,
 * which nodes are at which sites, and which TSAs are audited. The input comes from the running nodes.
 */

import type { Language } from '#base/language.js';
import { diagramMessages, type DiagramMessages } from './diagram-messages.js';
import { box, document, element, truncateToFit, line, text, type Svg } from './svg.js';

export interface DiagramSource {
  readonly name: string;
  readonly address: string;
  readonly role: string;
  readonly gives: string;
  readonly authenticated: boolean;
}

export interface DiagramNode {
  readonly node: string;
  readonly site: string;
  /** `full` or `witness`. */
  readonly kind: string;
  /** The state of the node's clock; null if the node did not answer. */
  readonly state: string | null;
  readonly unmonitored: boolean;
  readonly sources: readonly DiagramSource[];
}

export interface DiagramClient {
  readonly device: string;
  readonly subscriber: string;
  /** Nodes with a live session of this device. Null if unknown; the device is then linked to every node that can audit it. */
  readonly connectedTo: readonly string[] | null;
  readonly stopped: boolean;
}

export interface ClockDiagramInput {
  readonly cluster: string;
  /** Name of the time source as in certificates. */
  readonly sourceName: string;
  readonly laboratory: boolean;
  readonly nodes: readonly DiagramNode[];
  readonly clients: readonly DiagramClient[];
  /** How many more there are, which the diagram only counts. */
  readonly omittedClients?: number;
}

const WIDTH = 1100;
const TOP = 96;
const SOURCE = { x: 30, width: 270, height: 78, gap: 18 } as const;
const NODE = { x: 450, width: 230, height: 56, gap: 14 } as const;
const CLIENT = { x: 850, width: 220, height: 56, gap: 12 } as const;
const SITE_PADDING = 12;
const SITE_TITLE = 22;
const ORIGIN_HEIGHT = 40;

interface Placed {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

const right = ({ x, y, width, height }: Placed): readonly [number, number] => [x + width, y + height / 2];
const left = ({ x, y, height }: Placed): readonly [number, number] => [x, y + height / 2];

/** @param language of the diagram's own words; `gives` and `state` are drawn as they are given */
export function clockDiagram(input: ClockDiagramInput, language: Language = 'en'): string {
  const say = diagramMessages[language];
  const sources = distinctSources(input.nodes);
  const placedSources = placeSources(sources);
  const sites = placeSites(input.nodes, say);
  const placedClients = new Map(
    input.clients.map(({ device }, i): [string, Placed] => [
      device,
      { ...CLIENT, y: TOP + 30 + i * (CLIENT.height + CLIENT.gap) },
    ]),
  );
  const bottom = Math.max(
    ...[...placedSources.values(), ...sites.nodes.values(), ...placedClients.values()].map(
      ({ y, height }) => y + height,
    ),
    TOP + 100,
  );
  const content = [
    ...heading(input, say),
    ...origin(input, sources, placedSources, say),
    ...sites.boxes,
    ...steering(input.nodes, placedSources, sites.nodes),
    ...auditing(input, sites.nodes, placedClients),
    ...peers(input.nodes, sites.nodes),
    ...sources.map((source) => sourceBox(source, placedSources.get(keyOf(source)), say)),
    ...input.nodes.map((node) => nodeBox(node, sites.nodes.get(node.node), say)),
    ...clientBoxes(input.clients, placedClients, say),
    ...omittedNote(input, say),
    ...legend(
      bottom + 50,
      input.clients.every(({ connectedTo }) => connectedTo !== null),
      hasStandard(sources),
      say,
    ),
  ];
  return document(WIDTH, bottom + 104, say.title(input.cluster), [], content);
}

const keyOf = ({ name, address, role }: DiagramSource): string => `${role}/${name}/${address}`;

/** Every source once, references first, independent of the order in the nodes' answers. */
function distinctSources(nodes: readonly DiagramNode[]): readonly DiagramSource[] {
  const all = new Map(nodes.flatMap(({ sources }) => sources).map((source) => [keyOf(source), source]));
  const rank = ({ role }: DiagramSource): number => (role === 'reference' ? 0 : 1);
  return [...all.values()].sort((a, b) => rank(a) - rank(b) || (keyOf(a) < keyOf(b) ? -1 : 1));
}

const hasStandard = (sources: readonly DiagramSource[]): boolean =>
  sources.some(({ role }) => role === 'standard');

function placeSources(sources: readonly DiagramSource[]): ReadonlyMap<string, Placed> {
  const placed = new Map<string, Placed>();
  let y: number = TOP + ORIGIN_HEIGHT + 52;
  let role = 'reference';
  for (const source of sources) {
    if (source.role !== role) y += 34;
    role = source.role;
    placed.set(keyOf(source), { ...SOURCE, y });
    y += SOURCE.height + SOURCE.gap;
  }
  return placed;
}

function placeSites(
  nodes: readonly DiagramNode[],
  say: DiagramMessages,
): {
  readonly nodes: ReadonlyMap<string, Placed>;
  readonly boxes: readonly Svg[];
} {
  const placed = new Map<string, Placed>();
  const boxes: Svg[] = [];
  let y = TOP + 30;
  for (const site of new Set(nodes.map((node) => node.site))) {
    const here = nodes.filter((node) => node.site === site);
    const height = SITE_TITLE + here.length * (NODE.height + NODE.gap) - NODE.gap + SITE_PADDING;
    const x = NODE.x - SITE_PADDING;
    const width = NODE.width + 2 * SITE_PADDING;
    boxes.push(
      box(x, y, width, height, { fill: '#f4f4f4', dash: '6 3', round: 6 }),
      text(x + 10, y + 15, truncateToFit(say.site(site), width - 20, 11), { size: 11, grey: true }),
    );
    here.forEach(({ node }, i) =>
      placed.set(node, { ...NODE, y: y + SITE_TITLE + i * (NODE.height + NODE.gap) }),
    );
    y += height + 26;
  }
  return { nodes: placed, boxes };
}

function heading({ cluster, laboratory, nodes }: ClockDiagramInput, say: DiagramMessages): readonly Svg[] {
  const kind = laboratory ? say.laboratory : say.authority;
  return [
    text(30, 34, truncateToFit(say.heading(cluster), WIDTH - 60, 20), { size: 20, bold: true }),
    text(30, 56, truncateToFit(say.subheading(kind, nodes.length), WIDTH - 60, 12), { grey: true }),
    text(SOURCE.x, TOP + 16, say.sources, { bold: true }),
    text(NODE.x - SITE_PADDING, TOP + 16, say.nodes, { bold: true }),
    text(CLIENT.x, TOP + 16, say.clients, { bold: true }),
  ];
}

/** Draws the time source from which the references get their time. */
function origin(
  { sourceName }: ClockDiagramInput,
  sources: readonly DiagramSource[],
  placed: ReadonlyMap<string, Placed>,
  say: DiagramMessages,
): readonly Svg[] {
  const first = placed.get(sources[0] === undefined ? '' : keyOf(sources[0]));
  const monitors = sources.find(({ role }) => role !== 'reference');
  const at = monitors === undefined ? undefined : placed.get(keyOf(monitors));
  const others = hasStandard(sources) ? say.monitorsAndStandards : say.monitors;
  const y = TOP + 30;
  return [
    element('ellipse', {
      cx: SOURCE.x + SOURCE.width / 2,
      cy: y + ORIGIN_HEIGHT / 2,
      rx: SOURCE.width / 2,
      ry: ORIGIN_HEIGHT / 2,
      fill: '#fff',
      stroke: '#000',
      'stroke-width': 2,
    }),
    text(
      SOURCE.x + SOURCE.width / 2,
      y + ORIGIN_HEIGHT / 2 + 5,
      truncateToFit(sourceName, SOURCE.width - 40, 14),
      {
        anchor: 'middle',
        size: 14,
        bold: true,
      },
    ),
    ...(first === undefined || sources[0]?.role !== 'reference'
      ? []
      : [
          line(SOURCE.x + SOURCE.width / 2, y + ORIGIN_HEIGHT, SOURCE.x + SOURCE.width / 2, first.y, {
            width: 2,
            arrow: true,
          }),
        ]),
    ...sources.slice(1).flatMap((source) => {
      const below = placed.get(keyOf(source));
      if (below === undefined || source.role !== 'reference') return [];
      // This line passes the boxes on the left, because the lines to the nodes leave on the right.
      const x = SOURCE.x - 14;
      const to = below.y + below.height / 2;
      return [
        line(SOURCE.x, y + ORIGIN_HEIGHT / 2, x, y + ORIGIN_HEIGHT / 2, { width: 2 }),
        line(x, y + ORIGIN_HEIGHT / 2, x, to, { width: 2 }),
        line(x, to, SOURCE.x, to, { width: 2, arrow: true }),
      ];
    }),
    ...(at === undefined ? [] : [text(SOURCE.x, at.y - 10, others, { size: 11, grey: true })]),
  ];
}

function sourceBox(source: DiagramSource, placed: Placed | undefined, say: DiagramMessages): Svg {
  if (placed === undefined) return '';
  const { x, y, width, height } = placed;
  const isReference = source.role === 'reference';
  const inner = width - 20;
  return element(
    'g',
    {},
    box(x, y, width, height, isReference ? {} : { dash: '5 3' }),
    text(x + 10, y + 18, truncateToFit(source.name, inner, 13), { size: 13, bold: true }),
    text(x + 10, y + 35, truncateToFit(source.address, inner, 11), { size: 11 }),
    text(
      x + 10,
      y + 52,
      truncateToFit(say.source(say.roles[source.role] ?? source.role, source.authenticated), inner, 11),
      { size: 11 },
    ),
    text(x + 10, y + 68, truncateToFit(say.gives(source.gives), inner, 11), { size: 11, grey: true }),
  );
}

function nodeBox(node: DiagramNode, placed: Placed | undefined, say: DiagramMessages): Svg {
  if (placed === undefined) return '';
  const { x, y, width, height } = placed;
  const clock = node.state === null ? say.noAnswer : say.clock(node.state, node.unmonitored);
  return element(
    'g',
    {},
    element('rect', { x, y, width, height, fill: '#fff', stroke: '#000', 'stroke-width': 2 }),
    text(x + 10, y + 22, truncateToFit(node.node, width - 20, 14), { size: 14, bold: true }),
    text(
      x + 10,
      y + 42,
      truncateToFit(
        node.kind === 'full' ? clock : `${say.kinds[node.kind] ?? node.kind}; ${clock}`,
        width - 20,
        11,
      ),
      {
        size: 11,
      },
    ),
  );
}

function steering(
  nodes: readonly DiagramNode[],
  sources: ReadonlyMap<string, Placed>,
  placed: ReadonlyMap<string, Placed>,
): readonly Svg[] {
  return nodes.flatMap((node) =>
    node.sources.flatMap((source) => {
      const from = sources.get(keyOf(source));
      const to = placed.get(node.node);
      if (from === undefined || to === undefined) return [];
      const style = source.role === 'reference' ? { width: 1.8, arrow: true } : { dash: '5 3', arrow: true };
      return [line(...right(from), ...left(to), style)];
    }),
  );
}

/** Links only neighbouring nodes. Every pair compares clocks, but drawing all the lines would hide the rest. */
function peers(nodes: readonly DiagramNode[], placed: ReadonlyMap<string, Placed>): readonly Svg[] {
  const column = [...placed.values()].sort((a, b) => a.y - b.y);
  if (nodes.length < 2) return [];
  return column.slice(1).map((to, i) => {
    const from = column[i] ?? to;
    const x = from.x + from.width - 24;
    return line(x, from.y + from.height, x, to.y, { dash: '1 3', width: 2.5 });
  });
}

function omittedNote(
  { clients, omittedClients = 0 }: ClockDiagramInput,
  say: DiagramMessages,
): readonly Svg[] {
  const y = TOP + 36 + clients.length * (CLIENT.height + CLIENT.gap);
  return omittedClients === 0 ? [] : [text(CLIENT.x, y, say.moreClients(omittedClients), { bold: true })];
}

function clientBoxes(
  clients: readonly DiagramClient[],
  placed: ReadonlyMap<string, Placed>,
  say: DiagramMessages,
): readonly Svg[] {
  if (clients.length === 0) return [text(CLIENT.x, TOP + 48, say.noClient, { size: 11, grey: true })];
  return clients.map((client) => {
    const { x, y, width, height } = placed.get(client.device) ?? { ...CLIENT, y: 0 };
    const session = client.connectedTo?.length === 0 ? say.notConnected : say.connected;
    const state = client.stopped ? say.stopped : client.connectedTo === null ? say.registered : session;
    return element(
      'g',
      {},
      box(x, y, width, height, { round: 8 }),
      text(x + 10, y + 17, truncateToFit(client.device, width - 20, 12), { size: 12, bold: true }),
      text(x + 10, y + 33, truncateToFit(client.subscriber, width - 20, 11), { size: 11 }),
      text(x + 10, y + 48, state, { size: 11, grey: true }),
    );
  });
}

function auditing(
  { nodes, clients }: ClockDiagramInput,
  placed: ReadonlyMap<string, Placed>,
  targets: ReadonlyMap<string, Placed>,
): readonly Svg[] {
  return clients.flatMap(({ device, connectedTo }) =>
    nodes
      .filter(({ node, kind }) => connectedTo?.includes(node) ?? kind === 'full')
      .flatMap(({ node }) => {
        const from = placed.get(node);
        const to = targets.get(device);
        return from === undefined || to === undefined
          ? []
          : [line(...right(from), ...left(to), { width: 1, arrow: true })];
      }),
  );
}

function legend(
  y: number,
  showsSessions: boolean,
  showsStandard: boolean,
  say: DiagramMessages,
): readonly Svg[] {
  const rows: readonly (readonly [Svg, string])[] = [
    [line(0, -4, 46, -4, { width: 1.8, arrow: true }), say.referenceLine],
    [line(0, -4, 46, -4, { dash: '5 3', arrow: true }), showsStandard ? say.standardLine : say.monitorLine],
    [line(0, -4, 46, -4, { dash: '1 3', width: 2.5 }), say.peerLine],
    [
      line(0, -4, 46, -4, { width: 1, arrow: true }),
      `${say.auditLine}${showsSessions ? say.liveSession : ''}`,
    ],
  ];
  return [
    line(30, y - 26, WIDTH - 30, y - 26, { grey: true }),
    ...rows.map(([sign, says], i) =>
      element(
        'g',
        { transform: `translate(${30 + (i % 2) * 520} ${y + Math.floor(i / 2) * 26})` },
        sign,
        text(58, 0, says, { size: 11 }),
      ),
    ),
  ];
}
