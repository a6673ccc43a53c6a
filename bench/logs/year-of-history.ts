/** The history of a year in which 500 devices were audited each minute, in memory. Only the tables of the first device are there. */

import type { AuditFact } from '../../src/history/audit-row.js';
import { AuditTables } from '../../src/history/audit-table.js';
import { encodeClockSums } from '../../src/history/clock-sums.js';
import { StoredSegment } from '../../src/history/stored-segment.js';
import { encodeContents } from '../../src/history/segment-contents.js';
import { SEGMENT_LEAVES, type Segment } from '../../src/history/segment.js';
import { durNs, NS_PER_MS, NS_PER_S, taiNs, type TaiNs } from '../../src/time/types.js';

/** With two records an audit. */
const MINUTES_A_STRETCH = 65;
const STRETCHES = Math.ceil((365 * 24 * 60) / MINUTES_A_STRETCH);
const MINUTE = 60n * NS_PER_S;

export const AUDITS_A_YEAR = STRETCHES * MINUTES_A_STRETCH;

export function yearUntil(now: TaiNs, devices: readonly [string, ...string[]]): readonly Segment[] {
  return Array.from({ length: STRETCHES }, (_, number) => {
    const from = now - BigInt((STRETCHES - number) * MINUTES_A_STRETCH) * MINUTE;
    const first = number * SEGMENT_LEAVES;
    const tables = new AuditTables();
    const audits = tables.encode(
      Array.from({ length: MINUTES_A_STRETCH }, (_none, minute) =>
        passed(
          devices[0],
          number * MINUTES_A_STRETCH + minute + 1,
          first + 1000 * minute,
          from + BigInt(minute) * MINUTE,
        ),
      ).flat(),
    );
    const measured = { from, to: from + BigInt(MINUTES_A_STRETCH) * MINUTE };
    const outline = { first, end: first + SEGMENT_LEAVES, measured, mentions: '' };
    const contents = encodeContents({
      ...outline,
      ...tables.inCommon,
      lastHash: new Uint8Array(32),
      devices,
    });
    const clocks = encodeClockSums(['n1', 'n2', 'n3'].map((node) => comparisons(node, from)));
    const parts = [contents, new Uint8Array(), clocks, clocks, audits];
    return new StoredSegment(outline, (part) => parts[part] ?? new Uint8Array());
  });
}

function passed(device: string, sequence: number, leaf: number, when: bigint): readonly AuditFact[] {
  const at = taiNs(when);
  const offset = BigInt(Math.round(2e7 * Math.sin(sequence / 26_000) + 5e6 * Math.sin(sequence)));
  const [low, high] = [durNs(offset - 8n * NS_PER_MS), durNs(offset + 8n * NS_PER_MS)];
  const row = {
    ...{ device, sequence, leaf, node: 'n1', recorded: at, taiMinusUtc: 37, unitKey: '', policyVersion: 1 },
    ...({ found: { earliest: at, latest: at, low, high }, verdict: 'pass', reason: '', end: null } as const),
    ...{ limit: durNs(500n * NS_PER_MS), interval: durNs(MINUTE), lease: durNs(3n * MINUTE) },
    certificateLife: durNs(MINUTE),
  };
  return [
    { kind: 'measured', row },
    { kind: 'ended', device, sequence, end: { kind: 'certified', leaf: leaf + 1, recorded: at } },
  ];
}

const comparisons = (node: string, from: bigint) => ({
  ...{ node, from: taiNs(from), count: 390, exceeded: 0, totalS: 0n, totalNs: 0n },
  ...{ lowest: durNs(-NS_PER_MS), highest: durNs(NS_PER_MS) },
  ...{ uncertainty: durNs(NS_PER_MS), bound: durNs(3n * NS_PER_MS) },
});
