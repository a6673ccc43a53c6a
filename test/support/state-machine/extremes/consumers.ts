/**
 * Runs the code that reads the state machine's state and records: restoring a state snapshot, wording notices, indexing and reporting. Each
 * step throws if it fails or loses data.
 */

import { deepStrictEqual, ok } from 'node:assert';
import { equalBytes, hexOf } from '#base/bytes.js';
import { ConcernLog } from '#reporting/history/concerns/concern-log.js';
import { forEachAudit, queryAudits } from '#reporting/history/past-audits.js';
import { queryClocks } from '#reporting/history/past-clocks.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { SegmentBuilder, type Segment } from '#reporting/history/segment.js';
import { readSegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { NoticeRenderer } from '#node/core/sessions/notice-renderer.js';
import { decodeReport } from '#reporting/reports/core/format.js';
import { ReportDeriver } from '#reporting/reports/derive.js';
import { indexedLog } from '#reporting/reports/indexed.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { warningsOf } from '#state-machine/expiry/texts.js';
import { languages } from '#state-machine/subscribers/details.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { Month } from '#base/time/month.js';
import { encodePastAudits } from '#platform/wire/past-audits.js';
import { faultsInto } from '../../node/core/contained-faults.js';
import { leafRangesOf } from '../../node/core/leaf-ranges.js';
import { S, type Cluster } from '../cluster.js';

/** A starting node also lists what expires. */
export function restoreSnapshot({ stateMachine, genesis, deps, now }: Cluster): void {
  const snapshot = stateMachine.snapshot();
  const restored = restoreStateMachine(snapshot, genesis, deps);
  ok(equalBytes(restored.snapshot(), snapshot), 'the restored state is another');
  warningsOf(restored.expiry().list(), Number(now / S));
}

/** With their leaves. The first leaf, that of the genesis, belongs to no step. */
const recordsOf = ({ steps }: Cluster) =>
  steps.flatMap(({ records }) => records).map((record, i) => [i + 1, record] as const);

/** @returns the kinds of the notices from that leaf on */
export function wordNotices(cluster: Cluster, from: number): readonly string[] {
  const bodies = new Map(
    cluster.steps.flatMap((step) => step.bodies).map((body) => [hexOf(body.hash), body]),
  );
  const faults: string[] = [];
  const kinds: string[] = [];
  const renderer = new NoticeRenderer({
    cluster: cluster.genesis.clusterId,
    faults: faultsInto(faults),
    stateMachine: cluster.stateMachine,
    ledger: () => leafRangesOf(cluster.leaves),
    body: (hash, done) => done(bodies.get(hexOf(hash)) ?? null),
    document: (_hash, done) => done(null),
    leaderHasTime: () => true,
    catchUp: () => ({ hasBodies: true, ledgerComplete: true }),
    leapTable: () => builtinLeapTable,
    contact: undefined,
  });
  for (const [leaf, record] of recordsOf(cluster))
    for (const language of leaf >= from && record.get('type') === 'notice' ? languages : [])
      renderer.write(leaf, { name: 'TSA', language, contacts: [] }, (notice) => {
        ok(notice !== null && notice.subject !== '', 'a notice cannot be read, or has no subject');
        requireWorded(notice.text);
        kinds.push(notice.topic);
      });
  // A text of the operator that is no template is rightly reported.
  deepStrictEqual(
    faults.filter((fault) => !fault.includes('TemplateError')),
    [],
  );
  return kinds;
}

function requireWorded(text: string): void {
  const slip = /undefined|NaN|Infinity|\[object |native code/.exec(text);
  if (slip !== null)
    throw new Error(`a text has "${text.slice(Math.max(0, slip.index - 40), slip.index + 20)}"`);
}

const ALWAYS = { from: -(1n << 63n), to: 1n << 63n };

/** @returns the index as it is read back from its file */
export function buildIndex(cluster: Cluster): Segment {
  const built = new SegmentBuilder(0);
  for (const leaf of cluster.leaves) built.add(leaf);
  const parts = built.encode();
  const read = (part: number): Uint8Array => parts[part] ?? new Uint8Array(0);
  const stored = new StoredSegment(readSegmentOutline(read), read);
  const concerns = new ConcernLog('all');
  for (const [leaf, record] of recordsOf(cluster)) concerns.add(leaf, record);
  deepStrictEqual(stored.clocks(), built.clocks());
  for (const { id: device, subscriber } of cluster.stateMachine.devices()) {
    const query = { device, period: ALWAYS, from: 0, failed: false, limit: 1_000 };
    const answersOf = (segment: Segment) => [
      hexOf(encodePastAudits(segment.end, (found) => forEachAudit([segment], query, found))),
      segment.leavesAbout({ device }),
      segment.tokenListsOf(device, ALWAYS),
    ];
    deepStrictEqual(answersOf(stored), answersOf(built), 'the stored index gives other answers');
    concerns.of(subscriber);
  }
  return stored;
}

/** @returns how many subscribers have a report on that month */
export async function makeReports(
  { leaves, stateMachine }: Cluster,
  index: Segment,
  month: Month,
): Promise<number> {
  const log = indexedLog(
    (start, count) => Promise.resolve(leaves.slice(start, start + count)),
    {
      rows: (query) => Promise.resolve(queryAudits([index], query)),
      records: (query) => Promise.resolve(queryRecords([index], query)),
      clocks: (query) => Promise.resolve(queryClocks([index], query)),
    },
    leaves.length,
  );
  const deriver = new ReportDeriver();
  let count = 0;
  for (const subscriber of new Set(stateMachine.devices().map((device) => device.subscriber))) {
    const derived = await deriver.derive(log, { subscriber, month });
    if (typeof derived === 'string') continue;
    const report = decodeReport(derived.file);
    const names = { issuer: 'TAA', subscriber, devices: new Map(), notes: new Map() };
    for (const language of languages) {
      requireWorded(htmlOf(reportPage(report, derived.hash, names, language)));
      requireWorded(csvOf(report, derived.hash, names, language));
    }
    count += 1;
  }
  return count;
}
