/** What a node says of itself once a day. */

import test from 'ava';
import { MAX_LISTED, readNodeReport, type NodeReport } from '../../src/authority/node-report.js';
import { CborReader } from '../../src/base/cbor-reader.js';
import { Cluster } from './cluster.js';
import { raised } from './people-story.js';
import { sampleNodeReport } from './sample-node-report.js';

const sample = sampleNodeReport(1_800_000_000);

function recorded(report: NodeReport): NodeReport {
  const [record] = raised(6).propose('n1', { kind: 'nodeReport', report }).records;
  return readNodeReport(new CborReader(record ?? new Map(), 'record'));
}

test('the daily report of a node is on record as it was said', (t) => {
  t.deepEqual(recorded(sample), sample);
});

test('a daily report with too much in it is cut, not lost', (t) => {
  const source = { name: `${'源'.repeat(99)}😀`, address: '源'.repeat(500), authentication: 'none' } as const;
  const { sources } = recorded({
    ...sample,
    sources: Array.from({ length: 100 }, () => ({ ...source, role: 'monitor' })),
  });
  t.is(sources.length, MAX_LISTED);
  t.is(sources[0]?.name, `${'源'.repeat(99)}\ufffd`);
});

test('a cluster at version 5 knows no daily report', (t) => {
  const { accepted, reason } = new Cluster().propose('n1', { kind: 'nodeReport', report: sample });
  t.deepEqual([accepted, reason], [false, 'MALFORMED']);
});
