/** What ./month.ts orders of the thread that sends a node's heartbeats, with the code that a node uses for its own log. */

import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { ClusterFacts } from '#reporting/compliance/core/cluster-facts.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import { ReportRenderer } from '#node/runtime/reporting/report-renderer.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { MonthDirectory } from './logs/month-directory.js';
import { median, rounded } from './support/statistics.js';
import { withoutNames } from '../test/support/reporting/reports/example.js';

export interface MonthOrder {
  readonly directory: string;
  readonly device: string;
  readonly subscriber: string;
  readonly month: number;
  /** TAI, decimal. */
  readonly from: string;
  readonly to: string;
  readonly facts: ClusterFacts;
}

export type MonthResult = Awaited<ReturnType<typeof measure>>;

const QUESTIONS = 7;
/** Of ListAudits. */
const PAGE = 20_000;
const ROWS = 500;

export async function measure(order: MonthOrder) {
  const directory = await MonthDirectory.open(order.directory);
  try {
    await directory.caughtUp();
    // First, so that nothing is compiled or cached for it yet.
    const made = await report(directory, order);
    const table = await compliance(directory, order);
    return { ...(await questions(directory, order)), ...made, ...table };
  } finally {
    await directory.close();
  }
}

/** From the question until the bytes of all pages are ready to be sent. */
async function questions({ history }: MonthDirectory, { device, from, to }: MonthOrder) {
  const question = {
    device,
    period: { from: BigInt(from), to: BigInt(to) - 1n },
    failed: false,
    limit: PAGE,
  };
  // To read the answers here would keep the node from its work, so the rows tell beforehand where the pages begin.
  const leaves: number[] = [];
  for (let next: number | null = 0; next !== null;) {
    const page = await history.rows({ ...question, from: next, limit: ROWS });
    for (const { leaf } of page.audits) leaves.push(leaf);
    next = page.next;
  }
  const pages = leaves.filter((_, row) => row % PAGE === 0);
  const times: number[] = [];
  for (let asked = 0; asked < QUESTIONS; asked++) {
    const begun = performance.now();
    for (const first of pages) await history.audits({ ...question, from: first });
    times.push(performance.now() - begun);
  }
  return {
    rows: leaves.length,
    monthMs: rounded(median(times)),
    slowestMonthMs: rounded(Math.max(...times)),
  };
}

/** The table of the criteria, with all that it asks of the log. */
async function compliance({ find }: MonthDirectory, { facts }: MonthOrder) {
  const times: number[] = [];
  for (let asked = 0; asked < QUESTIONS; asked++) {
    const begun = performance.now();
    await gatherTable(schemes['japan-taa'], facts, find);
    times.push(performance.now() - begun);
  }
  return { complianceMs: rounded(median(times)), slowestComplianceMs: rounded(Math.max(...times)) };
}

async function report({ log }: MonthDirectory, order: MonthOrder) {
  const pauses = monitorEventLoopDelay({ resolution: 1 });
  pauses.enable();
  const begun = performance.now();
  const before = process.cpuUsage();
  const derived = await deriveReport(log, order);
  if (typeof derived === 'string') throw new Error(derived);
  const derivedAt = performance.now();
  const { user, system } = process.cpuUsage(before);
  const names = withoutNames(derived.report);
  await new ReportRenderer().render({ file: derived.file, language: 'ja' }, () => Promise.resolve(names));
  pauses.disable();
  return {
    certified: derived.report.content.devices[0]?.audits.certified ?? 0,
    reportSeconds: rounded((derivedAt - begun) / 1000),
    reportCpuSeconds: rounded((user + system) / 1e6),
    pagesSeconds: rounded((performance.now() - derivedAt) / 1000),
    longestPauseMs: rounded(pauses.max / 1e6),
  };
}
