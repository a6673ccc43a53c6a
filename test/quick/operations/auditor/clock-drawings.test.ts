/**
 * Tests the drawings of `taactl clock plot` and `diagram`: the same data give the same file, the file is well-formed XML, and
 * nothing in it depends on colour.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { clockDiagram, type ClockDiagramInput } from '#operations/auditor/clock-charts/diagram.js';
import {
  clockFactsOf,
  newestTime,
  readClockHistory,
  type ClockHistoryFact,
} from '#operations/auditor/clock-charts/history.js';
import { clockPlot, type ClockPlotInput } from '#operations/auditor/clock-charts/plot.js';
import { taiNs } from '#base/time/types.js';
import { encode, type CborInput } from '#base/cbor.js';
import { clockEvidenceStory } from '../../../support/state-machine/clock-evidence-story.js';
import { decodeStory } from '../../../support/state-machine/recorded-story.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { configuration, plotted } from '../../../support/operations/auditor/drawings.js';
import { memoryLog } from '../../../support/operations/memory-log.js';
import { escapeHtml } from '#base/safe-text.js';

const golden = (name: string): string => readFileSync(fixture(`drawings/${name}`), 'utf8');

/** Every element is closed in order, every text is escaped, one root. */
function isWellFormed(xml: string): boolean {
  const open: string[] = [];
  let roots = 0;
  const rest = xml
    .replace(/^<\?xml [^?]*\?>\n/, '')
    .replace(
      /<(\/?)([a-z]\w*)((?: [\w:-]+="[^"<&]*(?:&(?:amp|lt|gt|quot|#39);[^"<&]*)*")*)(\/?)>/gi,
      (_all, end: string, name: string, _attributes, closed: string) => {
        if (end === '/') return open.pop() === name ? '' : '<';
        if (open.length === 0) roots++;
        if (closed !== '/') open.push(name);
        return '';
      },
    );
  const texts = rest.replace(/&(amp|lt|gt|quot|#39);/g, '');
  return open.length === 0 && roots === 1 && !/[<&]/.test(texts);
}

const hasXmllint = spawnSync('xmllint', ['--version']).status === 0;

function wellFormed(t: { true: (value: boolean, message?: string) => void }, svg: string): void {
  t.true(isWellFormed(svg));
  if (hasXmllint) t.true(spawnSync('xmllint', ['--noout', '-'], { input: svg }).status === 0, 'xmllint');
}

test('the plot of a day with a leap second, a gap, an anomaly and a holdover is the golden one', (t) => {
  const drawing = clockPlot(plotted);
  t.is(drawing, golden('clock-plot.svg'));
  wellFormed(t, drawing);
  for (const said of [
    '23:59:60 inserted',
    'no comparison',
    'holdover limit',
    'time [UTC]',
    'TAA clock - reference [ms]',
    'bound of the clock',
    'recorded later',
  ]) {
    t.true(drawing.includes(said), said);
  }
});

/** Highest and lowest point of the band of the clock's bound; null without one. */
function bandOf(drawing: string): readonly [number, number] | null {
  const [, path] = /<path d="M([^"]*) Z" fill="#ddd"/.exec(drawing) ?? [];
  const heights = path?.split(' L').map((point) => Number(point.split(' ')[1]));
  return heights === undefined ? null : [Math.min(...heights), Math.max(...heights)];
}

test('the plot’s band is the clock’s own bound, and nothing is drawn that is not recorded', (t) => {
  const withFacts = (change: object): string =>
    clockPlot({
      ...plotted,
      facts: plotted.facts.map((fact) => (fact.kind === 'comparison' ? { ...fact, ...change } : fact)),
    });
  // The axis ends at 15 ms for a bound of 10: a third of the height is left above and below.
  const band = bandOf(withFacts({ halfWidthNs: 10_000_000n, uncertaintyNs: 1n }));
  t.deepEqual(band, bandOf(withFacts({ halfWidthNs: 10_000_000n, uncertaintyNs: 40_000_000n })));
  t.deepEqual(band, [120, 320]);
  t.is(bandOf(withFacts({ halfWidthNs: null })), null);
});

/** What the band of states shows: each piece with its part of the period, in percent. */
function statesOf(story: readonly (readonly [second: number, fact: object])[]): readonly string[] {
  const period = { from: taiNs(0n), to: taiNs(100n * S) };
  const facts = story.map(([second, fact]) => {
    const time = taiNs(BigInt(second) * S);
    return { leaf: 1, node: 'tokyo', time, committed: time, delayed: false, ...fact } as ClockHistoryFact;
  });
  const band = /<rect x="([\d.]+)" y="404" width="([\d.]+)" height="24" fill="([^"]*)"/g;
  return [...clockPlot({ ...plotted, period, facts }).matchAll(band)].map(([, x, width, fill]) => {
    const [start, end] = [Number(x) - 90, Number(x) - 90 + Number(width)].map((at) => Math.round(at / 8.8));
    return `${start}-${end} ${fill === '#fff' ? 'serves' : (/#(\w+)\)/.exec(fill ?? '')?.[1] ?? '')}`;
  });
}

test('the plot shows no state while a node was stopped or killed, and shows it serving before a restart', (t) => {
  const seen = {
    kind: 'comparison',
    role: 'monitor',
    state: 'synchronised',
    offsetNs: 0n,
    uncertaintyNs: 0n,
  };
  const change = (from: string, to: string) => ({ kind: 'transition', from, to });
  const first = change('unsynchronised', 'acquiring');
  const acquired = change('acquiring', 'synchronised');
  const started = { kind: 'run', phase: 'started' };
  const stopping = { kind: 'run', phase: 'stopping' };
  const stopped = [
    [10, seen],
    [20, stopping],
  ] as const;
  const killed = [[20, seen]] as const;
  // The record of a start comes before or after the first ones of the clock.
  for (const end of [stopped, killed]) {
    for (const start of [
      [started, first],
      [first, started],
    ]) {
      const story = [...end, ...start.map((fact) => [40, fact] as const), [50, acquired] as const];
      t.deepEqual(statesOf(story), ['0-20 serves', '20-40 gap', '40-50 acquiring', '50-100 serves']);
    }
  }
  t.deepEqual(statesOf([...stopped]), ['0-20 serves', '20-100 gap']);
  t.deepEqual(
    statesOf([
      [20, seen],
      [40, started],
    ]),
    ['0-20 serves', '20-40 gap', '40-100 acquiring'],
  );
  t.deepEqual(statesOf([[40, change('synchronised', 'holdover')]]), ['0-40 serves', '40-100 holdover']);
  t.deepEqual(statesOf([[40, first]]), ['0-40 gap', '40-100 acquiring'], 'a cluster that is younger');
});

/** From which second to which a bound is drawn. */
function boundsOf(story: readonly (readonly [second: number, fact: object])[]): readonly string[] {
  const period = { from: taiNs(0n), to: taiNs(880n * S) };
  const facts = story.map(([second, fact]) => {
    const time = taiNs(BigInt(second) * S);
    return { leaf: 1, node: 'tokyo', time, committed: time, delayed: false, ...fact } as ClockHistoryFact;
  });
  return [...clockPlot({ ...plotted, period, facts }).matchAll(/<path d="M([^"]*) Z" fill="#ddd"/g)].map(
    ([, path]) => {
      const seconds = (path ?? '').split(' L').map((point) => Number(point.split(' ')[0]) - 90);
      return `${Math.min(...seconds)}-${Math.max(...seconds)}`;
    },
  );
}

test('the plot draws no bound across a restart', (t) => {
  const compared = (second: number, state = 'synchronised') =>
    [
      second,
      {
        kind: 'comparison',
        role: 'reference',
        state,
        offsetNs: 0n,
        uncertaintyNs: 1_000_000n,
        halfWidthNs: state === 'synchronised' ? 2_000_000n : null,
      },
    ] as const;
  const change = (from: string, to: string) => ({ kind: 'transition', from, to });
  const started = { kind: 'run', phase: 'started' };
  const stopping = { kind: 'run', phase: 'stopping' };
  const before = [100, 110, 120].map((second) => compared(second));
  const after = [150, 160, 170].map((second) => compared(second));
  const acquired = [
    [135, change('unsynchronised', 'acquiring')],
    [136, started],
    [145, change('acquiring', 'synchronised')],
  ] as const;
  t.deepEqual(boundsOf([...before, ...after]), ['100-170'], 'nothing happened');
  t.deepEqual(boundsOf([...before, [125, stopping], ...acquired, ...after]), ['100-120', '150-170']);
  t.deepEqual(boundsOf([...before, ...acquired, ...after]), ['100-120', '150-170'], 'killed');
  t.deepEqual(
    boundsOf([...before, compared(130, 'acquiring'), ...after]),
    ['100-120', '150-170'],
    'a measured point without a bound',
  );
  const disrupted = [
    [125, change('synchronised', 'disrupted')],
    [126, change('disrupted', 'acquiring')],
    [140, change('acquiring', 'synchronised')],
  ] as const;
  t.deepEqual(boundsOf([...before, ...disrupted, ...after]), ['100-120', '150-170']);
  const held = [
    [125, change('synchronised', 'holdover')],
    [140, change('holdover', 'synchronised')],
  ] as const;
  t.deepEqual(boundsOf([...before, ...held, ...after]), ['100-170'], 'holdover has a bound');
  t.deepEqual(boundsOf([...before, compared(400), compared(410)]), ['100-120', '400-410']);
});

test('a plot can have no points, one point or huge values', (t) => {
  const [first] = plotted.facts;
  const cases: [string, readonly ClockHistoryFact[]][] = [
    ['nothing', []],
    ['one point', first === undefined ? [] : [first]],
    [
      '36 years',
      first?.kind === 'comparison' ? [{ ...first, offsetNs: 1n << 60n, uncertaintyNs: 1n << 60n }] : [],
    ],
    ['a nanosecond', first?.kind === 'comparison' ? [{ ...first, offsetNs: 1n, uncertaintyNs: 0n }] : []],
  ];
  for (const [what, facts] of cases) {
    const drawing = clockPlot({ ...plotted, facts });
    wellFormed(t, drawing);
    t.false(/NaN|Infinity/.test(drawing), what);
  }
  const long: ClockPlotInput = {
    ...plotted,
    facts: [],
    period: { from: plotted.period.from, to: taiNs(plotted.period.from + 400n * 86_400_000_000_000n) },
  };
  wellFormed(t, clockPlot(long));
});

test('the configuration diagram matches its golden file, and marks what does not answer', (t) => {
  const drawing = clockDiagram(configuration);
  t.is(drawing, golden('clock-diagram.svg'));
  wellFormed(t, drawing);
  for (const said of [
    'only to notice anomalies',
    'did not answer',
    'not authenticated',
    'steers the clock; nothing else does',
  ]) {
    t.true(drawing.includes(said), said);
  }
});

test('a diagram does not present a frequency standard as a monitor', (t) => {
  const nodes = configuration.nodes.map((node) => ({
    ...node,
    sources: node.sources.map((source) =>
      source.role === 'monitor' ? { ...source, role: 'standard' } : source,
    ),
  }));
  const drawing = clockDiagram({ ...configuration, nodes });
  t.regex(drawing, /frequency standard, [^]*standard: keeps the rate in an outage/);
  t.notRegex(drawing, /only to notice anomalies/);
});

test('a diagram can be empty, and escapes names for XML', (t) => {
  wellFormed(t, clockDiagram({ ...configuration, nodes: [], clients: [] }));
  const evil = `<&"'>\u0000\ud800 日本標準時`;
  const input: ClockDiagramInput = {
    ...configuration,
    cluster: evil,
    sourceName: evil,
    nodes: configuration.nodes.map((node) => ({
      ...node,
      site: evil,
      sources: node.sources.map((source) => ({ ...source, name: evil })),
    })),
  };
  wellFormed(t, clockDiagram(input));
  t.is(escapeHtml(evil), '&lt;&amp;&quot;&#39;&gt;\ufffd\ufffd 日本標準時');
});

test('drawings are for print: black, white and greys only', (t) => {
  for (const drawing of [clockPlot(plotted), clockDiagram(configuration)]) {
    for (const [, colour = ''] of drawing.matchAll(/#([0-9a-f]{3,6})\b/g)) {
      const parts = colour.length === 3 ? Array.from(colour) : (colour.match(/../g) ?? []);
      t.is(new Set(parts).size, 1, colour);
    }
  }
});

// ---- where the facts come from -------------------------------------------------------------------------------------

const goldenLeaves = decodeStory(readFileSync(fixture('formats/version-5/audits.cbor'))).records;
const storyLeaves = [...goldenLeaves, ...clockEvidenceStory().leaves.slice(1)];

test('the clock history holds every clock record of a log, and no other', (t) => {
  const facts = storyLeaves.flatMap((leaf, i) => clockFactsOf(i, leaf));
  const seen = new Set(facts.map((fact) => (fact.kind === 'leap' ? `leap ${fact.phase}` : fact.kind)));
  t.deepEqual([...seen].sort(), [
    'anomaly',
    'comparison',
    'correction',
    'leap approved',
    'leap dailyCheck',
    'leap entered',
    'run',
    'transition',
  ]);
  const corrections = facts.filter((fact) => fact.kind === 'correction');
  t.is(corrections.length, 7);
  t.like(corrections[0], { what: 'TAA - UTC(NICT)', of: 'n1', valuePs: -12_600n, spreadPs: 85n, count: 12 });
  t.like(corrections[1], { what: 'UTC - UTC(NICT)', of: null, valuePs: 2_300n, from: 'BIPM Circular T 456' });
  t.deepEqual(clockFactsOf(0, new TextEncoder().encode('no record')), []);
});

const every = (): boolean => true;

test('a period of the log is found by binary search, its end is not included', async (t) => {
  const leaves = goldenLeaves;
  let reads = 0;
  const stored = memoryLog(leaves);
  const reader = memoryLog(leaves, { leaves: (start, end) => (reads++, stored.leaves(start, end)) });
  const all = await readClockHistory(reader, { from: taiNs(0n), to: taiNs(1n << 62n) }, every);
  t.true(reads <= 4 * (3 + Math.ceil(Math.log2(leaves.length))));
  const [first] = all;
  t.is(all.length, 6);
  const until = await readClockHistory(reader, { from: taiNs(0n), to: first?.time ?? taiNs(0n) }, every);
  t.deepEqual(until, []);
  const last = all.at(-1)?.time ?? taiNs(0n);
  const from = await readClockHistory(reader, { from: last, to: taiNs(1n << 62n) }, every);
  t.deepEqual(
    from,
    all.filter(({ committed }) => committed === last),
  );
});

const S = 1_000_000_000n;
const record = (time: bigint, code: string, fields: Record<string, CborInput> = {}): Uint8Array =>
  encode({ v: 1, type: 'clockAnomaly', time, node: 'n1', code, source: '', detail: '', ...fields });
const around = (instant: bigint): CborInput => ({ earliest: instant - S, latest: instant + S });

async function codesIn(leaves: readonly Uint8Array[], from: bigint, to: bigint): Promise<readonly string[]> {
  const period = { from: taiNs(from * S), to: taiNs(to * S) };
  const facts = await readClockHistory(memoryLog(leaves), period, every);
  return facts.map((fact) => (fact.kind === 'anomaly' ? fact.code : fact.kind));
}

test('a delayed record is shown at the time of its event, and listed in both periods', async (t) => {
  const leaves = [
    record(1_000n * S, 'before'),
    record(5_000n * S, 'after'),
    record(5_000n * S, 'late', { delayed: true, happened: around(2_000n * S) }),
    record(5_000n * S, 'lateWithoutTime', {
      delayed: true,
      happened: { earliest: -(1n << 62n), latest: 1n << 62n },
    }),
  ];
  t.deepEqual(await codesIn(leaves, 0n, 9_000n), ['before', 'late', 'after', 'lateWithoutTime']);
  t.deepEqual(await codesIn(leaves, 1_500n, 2_500n), ['late'], 'the log went on long after the period');
  t.deepEqual(await codesIn(leaves, 4_000n, 9_000n), ['late', 'after', 'lateWithoutTime']);
  const [late, timeless] = leaves.slice(2).flatMap((leaf) => clockFactsOf(0, leaf));
  t.like(late, { time: taiNs(2_000n * S), committed: taiNs(5_000n * S), delayed: true });
  t.like(timeless, { time: null, committed: taiNs(5_000n * S), delayed: true });
});

test('the clock history filters each page of records before it reads the next', async (t) => {
  const leaves = [
    record(1_000n * S, 'first'),
    record(2_000n * S, 'unwanted'),
    record(5_000n * S, 'last'),
    record(5_000n * S, 'late', { delayed: true, happened: around(2_000n * S) }),
  ];
  const steps: string[] = [];
  const reader = memoryLog(leaves);
  const watched = memoryLog(leaves, {
    async *leaves(start: number, end: number) {
      for await (const read of reader.leaves(start, end)) {
        steps.push(`read ${read.index}`);
        yield read;
      }
    },
  });
  const facts = await readClockHistory(watched, { from: taiNs(0n), to: taiNs(9_000n * S) }, (fact) => {
    steps.push(`judged ${fact.leaf}`);
    return fact.kind === 'anomaly' && fact.code !== 'unwanted';
  });
  t.deepEqual(
    facts.map(({ leaf }) => leaf),
    [0, 3, 2],
  );
  // Behind the search for the beginning.
  t.deepEqual(steps.slice(-2 * leaves.length), [
    'read 0',
    'judged 0',
    'read 1',
    'read 2',
    'read 3',
    'judged 1',
    'judged 2',
    'judged 3',
  ]);
});

test('a leap-second check that decided nothing is not shown as a decision', (t) => {
  const look = (indicator: string): object | undefined => {
    const votes = { list: 'none', indicator, operator: 'silent', change: 0 };
    const midnight = { midnight: 9_000n * S, table: 'ab', daysLeft: 30 };
    const leaf = encode({
      v: 1,
      type: 'leapCheck',
      phase: 'preset',
      time: S,
      node: 'n1',
      ...votes,
      ...midnight,
    });
    return clockFactsOf(0, leaf)[0];
  };
  t.like(look('silent'), { kind: 'leap', change: 0 });
  t.like(look('insert'), { kind: 'leap', change: null });
});

test('a record from before the cluster had a time is shown with the time of its own clock', async (t) => {
  const birth = encode({ v: 1, type: 'genesis', time: 100n * S, node: '' });
  const first = [birth, record(0n, 'timeless'), record(0n, 'known', { clock: around(300n * S) })];
  const later = record(400n * S, 'later');
  t.deepEqual(await codesIn([...first, later], 0n, 900n), ['timeless', 'known', 'later']);
  t.deepEqual(await codesIn([...first, later], 350n, 900n), ['timeless', 'later']);
  t.deepEqual(await codesIn([...first, later], 401n, 900n), []);
  t.deepEqual(
    await codesIn(first, 200n, 900n),
    ['timeless', 'known'],
    'a single voter never has a cluster time',
  );
  t.deepEqual(await codesIn(first, 0n, 50n), [], 'before its birth');
  t.is(await newestTime(memoryLog(first)), null);
});
