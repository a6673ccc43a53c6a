/** Lays out one report in a thread of its own, and ends: a PDF takes seconds, and no heartbeat may wait for that. */

import { once } from 'node:events';
import { setPriority } from 'node:os';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { decodeReport, reportHash } from '../../report/core/format.js';
import { csvOf } from '../../report/rendering/csv.js';
import { madeAt } from '../../report/rendering/figures.js';
import type { ReportNames } from '../../report/rendering/names.js';
import { pdfOf } from '../../report/rendering/pdf.js';
import { reportPage } from '../../report/rendering/report-page.js';
import type { Language } from '../../base/language.js';

/** What the thread is started with. */
export interface ToRender {
  readonly file: Uint8Array;
  readonly language: Language;
}

/** What it says first. It is answered with `ReportNames`. */
export interface NamesWanted {
  readonly devices: readonly string[];
  /** Hashes of their texts. */
  readonly notes: readonly Uint8Array[];
}

/** What it says last. */
export interface Rendered {
  readonly pdf: Uint8Array;
  readonly csv: Uint8Array;
}

/** Nobody waits for the second. */
const NICE = 10;

try {
  setPriority(0, NICE);
} catch {
  // Not permitted: it only takes its share then.
}
const node = parentPort as MessagePort;
const { file, language } = workerData as ToRender;
const [report, hash] = [decodeReport(file), reportHash(file)];
node.postMessage({
  devices: report.content.devices.map(({ device }) => device),
  notes: report.content.notes.map(({ details }) => details),
} satisfies NamesWanted);
const [names] = (await once(node, 'message')) as [ReportNames];
node.postMessage({
  pdf: await pdfOf(reportPage(report, hash, names, language), madeAt(report)),
  csv: new TextEncoder().encode(csvOf(report, hash, names, language)),
} satisfies Rendered);
