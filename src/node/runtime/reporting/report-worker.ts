/** The worker thread that renders one report and exits. A PDF takes seconds, and must not delay heartbeats. */

import { once } from 'node:events';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { decodeReport, reportHash } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { madeAt } from '#reporting/reports/rendering/figures.js';
import { devicesWithStolenUnits, type ReportNames } from '#reporting/reports/rendering/names.js';
import { pdfOf } from '#reporting/reports/rendering/pdf.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import type { Language } from '#base/language.js';
import { lowerThreadPriority } from '../process/cpu-priority.js';

/** The worker's input. */
export interface RenderRequest {
  readonly file: Uint8Array;
  readonly language: Language;
}

/** The worker's first message, which is answered with `ReportNames`. */
export interface NamesRequest {
  readonly devices: readonly string[];
  readonly devicesWithStolenUnits: readonly string[];
  /** Hashes of the notes' texts. */
  readonly notes: readonly Uint8Array[];
}

/** The worker's result. */
export interface RenderedReport {
  readonly pdf: Uint8Array;
  readonly csv: Uint8Array;
  /** The sentence that opens the pages. */
  readonly result: string;
}

/** A low priority, because rendering is not urgent. */
const NICE = 10;

lowerThreadPriority(NICE);
const node = parentPort as MessagePort;
const { file, language } = workerData as RenderRequest;
const report = decodeReport(file);
const hash = reportHash(file);
node.postMessage({
  devices: report.content.devices.map(({ device }) => device),
  devicesWithStolenUnits: devicesWithStolenUnits(report.content.concerns),
  notes: report.content.notes.map(({ details }) => details),
} satisfies NamesRequest);
const [names] = (await once(node, 'message')) as [ReportNames];
const page = reportPage(report, hash, names, language);
node.postMessage({
  result: page.blocks.find((block) => block.kind === 'result')?.sentence ?? '',
  pdf: await pdfOf(page, madeAt(report)),
  csv: new TextEncoder().encode(csvOf(report, hash, names, language)),
} satisfies RenderedReport);
