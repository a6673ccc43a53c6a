/** Holds the input data of the golden clock plot and diagram. `node dist/test/support/operations/auditor/drawings.js DIR` writes the drawings. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clockDiagram } from '#operations/auditor/clock-charts/diagram.js';
import type { ClockDiagramInput } from '#operations/auditor/clock-charts/diagram.js';
import type { ClockHistoryFact } from '#operations/auditor/clock-charts/history.js';
import { clockPlot } from '#operations/auditor/clock-charts/plot.js';
import type { ClockPlotInput } from '#operations/auditor/clock-charts/plot.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { parseUtc } from '#base/time/utc-label.js';

const at = (label: string): TaiNs => parseUtc(label, builtinLeapTable) ?? taiNs(0n);
const MINUTE = 60_000_000_000n;
const US = 1_000n;

const from = at('2016-12-31T18:00:00Z');
const to = at('2017-01-01T06:00:00Z');

function comparisons(): readonly ClockHistoryFact[] {
  const facts: ClockHistoryFact[] = [];
  for (let i = 0n; i < 140n; i += 1n) {
    const time = taiNs(from + 3n * MINUTE + i * 5n * MINUTE);
    // An hour and a half without the reference.
    if (i >= 86n && i < 104n) continue;
    const phase = (i * 37n) % 100n;
    facts.push({
      kind: 'comparison',
      leaf: Number(i) + 100,
      time,
      committed: time,
      delayed: false,
      node: 'tokyo',
      source: 'UTC(NICT) leased line',
      address: '192.0.2.1',
      role: 'reference',
      authenticated: true,
      offsetNs: (phase - 50n) * 20n * US,
      uncertaintyNs: (i >= 50n && i <= 61n ? 9_500n : 2_400n) * US + phase * 15n * US,
      delayNs: 4_800n * US,
      // A longer way for an hour: the clock goes on with what it knows of before, and its bound grows.
      halfWidthNs:
        2_600n * US + ((i * 13n) % 7n) * 90n * US + (i >= 50n && i <= 61n ? (i - 49n) * 640n * US : 0n),
      state: i < 4n ? 'acquiring' : 'synchronised',
      level: i === 61n ? 'alarm' : 'ok',
    });
  }
  return facts;
}

const base = { leaf: 1, node: 'tokyo', committed: null, delayed: false } as const;
const transition = { ...base, kind: 'transition', reason: '', detail: '' } as const;

export const plotted: ClockPlotInput = {
  cluster: 'taa.example',
  node: 'tokyo',
  sourceName: 'UTC(NICT)',
  period: { from, to },
  syncLimitNs: 10_000_000n,
  holdLimitNs: 50_000_000n,
  facts: [
    ...comparisons(),
    {
      ...transition,
      time: at('2016-12-31T18:20:00Z'),
      from: 'acquiring',
      to: 'synchronised',
      epoch: 3,
    },
    {
      ...transition,
      time: at('2016-12-31T23:06:00Z'),
      from: 'synchronised',
      to: 'holdover',
      epoch: 3,
    },
    {
      ...transition,
      time: at('2016-12-31T23:13:00Z'),
      from: 'holdover',
      to: 'synchronised',
      epoch: 3,
    },
    {
      ...base,
      kind: 'anomaly',
      time: at('2016-12-31T23:03:00Z'),
      code: 'suspectSample',
      source: 'UTC(NICT) leased line',
      detail: '',
    },
    {
      ...base,
      kind: 'anomaly',
      time: at('2017-01-01T02:21:00Z'),
      committed: at('2017-01-01T02:50:00Z'),
      delayed: true,
      code: 'peerSilent',
      source: 'osaka',
      detail: '',
    },
    {
      ...base,
      kind: 'leap',
      time: at('2017-01-01T00:00:01Z'),
      phase: 'executed',
      midnight: at('2017-01-01T00:00:00Z'),
      change: 1,
      says: '',
    },
    {
      ...transition,
      time: at('2017-01-01T01:20:00Z'),
      from: 'synchronised',
      to: 'holdover',
      epoch: 3,
    },
    {
      ...transition,
      time: at('2017-01-01T02:20:00Z'),
      committed: at('2017-01-01T02:50:00Z'),
      delayed: true,
      from: 'holdover',
      to: 'outOfTolerance',
      epoch: 3,
    },
    {
      ...transition,
      time: at('2017-01-01T02:45:00Z'),
      from: 'outOfTolerance',
      to: 'acquiring',
      epoch: 4,
    },
    {
      ...transition,
      time: at('2017-01-01T03:00:00Z'),
      from: 'acquiring',
      to: 'synchronised',
      epoch: 4,
    },
  ],
};

const reference = (n: number) => ({
  name: `UTC(NICT) leased line ${n}`,
  address: `192.0.2.${n}`,
  role: 'reference',
  gives: 'phase and label',
  authenticated: true,
});
const monitors = [
  {
    name: 'PTB',
    address: 'ptbtime1.example',
    role: 'monitor',
    gives: 'phase and label',
    authenticated: true,
  },
  {
    name: 'GNSS receiver',
    address: '127.0.0.1',
    role: 'monitor',
    gives: 'phase and label',
    authenticated: false,
  },
];

export const configuration: ClockDiagramInput = {
  cluster: 'taa.example',
  sourceName: 'UTC(NICT)',
  laboratory: false,
  nodes: [
    {
      node: 'tokyo-1',
      site: 'tokyo',
      kind: 'full',
      state: 'synchronised',
      unmonitored: false,
      sources: [reference(1), reference(2), ...monitors],
    },
    {
      node: 'tokyo-2',
      site: 'tokyo',
      kind: 'full',
      state: 'holdover',
      unmonitored: true,
      sources: [reference(1)],
    },
    {
      node: 'osaka-1',
      site: 'osaka',
      kind: 'full',
      state: 'synchronised',
      unmonitored: false,
      sources: [reference(1), reference(2), ...monitors],
    },
    { node: 'fukuoka-w', site: 'fukuoka', kind: 'witness', state: null, unmonitored: false, sources: [] },
  ],
  clients: [
    { device: 'd-0123456789abcdef', subscriber: 's-1001', connectedTo: ['tokyo-1'], stopped: false },
    { device: 'd-1123456789abcdef', subscriber: 's-1001', connectedTo: ['osaka-1'], stopped: false },
    { device: 'd-2123456789abcdef', subscriber: 's-2040', connectedTo: [], stopped: true },
  ],
};

const [, program, directory] = process.argv;
if (program?.endsWith('auditor/drawings.js') === true && directory !== undefined) {
  writeFileSync(join(directory, 'clock-plot.svg'), clockPlot(plotted));
  writeFileSync(join(directory, 'clock-diagram.svg'), clockDiagram(configuration));
}
