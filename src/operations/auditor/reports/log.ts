/** Reads the recorded monthly reports from the log of a running node or of a copied data directory. */

import { readMonth } from '#state-machine/commands/values.js';
import { CborReader } from '#base/cbor-reader.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { ReportLog } from '#reporting/reports/derive.js';
import type { ReadBody } from '#reporting/reports/log-names.js';
import type { Month } from '#base/time/month.js';
import type { Connection } from '../../cluster-client/connection.js';
import { bodyOrNull, LEAVES_PER_CALL, type Log } from '../../cluster-client/log/log.js';

export interface ReportSource {
  readonly size: number;
  readonly upTo: (size: number) => ReportLog;
  readonly body: ReadBody;
  /** The name under which the node mails reports; empty if it has none, and for a copied directory. */
  readonly issuer: () => Promise<string>;
  /** Fetches a document that the nodes keep; null if it is unavailable. */
  readonly document: (hash: Uint8Array) => Promise<Uint8Array | null>;
}

export async function clusterReportSource(connection: Connection): Promise<ReportSource> {
  const { openLog } = await import('../../cluster-client/log/open-log.js');
  const { withinRate } = await import('../../cluster-client/retry.js');
  const { fetchDocument } = await import('../../cluster-client/documents.js');
  const { withIndexedRecords } = await import('./found-records.js');
  const reader = openLog(connection);
  const scanned = await scannedReportSource({
    ...reader,
    // The search for outages asks for thousands of single leaves, faster than a node allows.
    page: (start, count) => withinRate(() => reader.page(start, count)),
  });
  return {
    ...scanned,
    issuer: async () => (await connection.call('GetStatus', {})).value.reportIssuer,
    upTo: (size) => withIndexedRecords(scanned.upTo(size), reader),
    // Any failure is harmless, because the report can still be derived.
    document: (hash) => fetchDocument(connection, hash).catch(() => null),
  };
}

export async function scannedReportSource(log: Log): Promise<ReportSource> {
  const { scannedLog } = await import('#reporting/reports/scan.js');
  // A search by time reads single leaves; everything else reads whole pages.
  const read = (start: number, count: number) => log.page(start, count === 1 ? 1 : LEAVES_PER_CALL);
  return {
    size: await log.size(),
    upTo: (size) => scannedLog(read, size),
    document: () => Promise.resolve(null),
    issuer: () => Promise.resolve(''),
    body: (hash) => bodyOrNull(log, hash),
  };
}

export interface ReportRecord {
  readonly subscriber: string;
  readonly month: Month;
  readonly number: number;
  readonly leaf: number;
  readonly node: string;
  readonly hash: Uint8Array;
  readonly size: number;
  /** The hash under which the nodes keep the file. */
  readonly document: Uint8Array;
  confirmedBy: string | null;
  confirmedLeaf: number | null;
  disputedBy: string | null;
}

/** All reports on record, oldest first. */
export async function listReportRecords(log: ReportSource): Promise<readonly ReportRecord[]> {
  const found = new Map<number, ReportRecord>();
  const types = ['report', 'reportConfirmed', 'reportDisputed'];
  for await (const { index, leaf } of log.upTo(log.size).records(types, { leaf: 0 })) {
    const record = new CborReader(recordOf(leaf) ?? new Map(), `leaf ${index}`);
    const type = record.text('type');
    const node = record.text('node');
    if (type === 'report') {
      found.set(index, {
        subscriber: record.text('subscriber'),
        month: readMonth(record, 'month'),
        number: record.uint('number'),
        leaf: index,
        node,
        hash: record.bytes('hash'),
        size: record.uint('size'),
        document: record.bytes('document'),
        confirmedBy: null,
        confirmedLeaf: null,
        disputedBy: null,
      });
      continue;
    }
    const report = found.get(record.uint('report'));
    if (report === undefined) continue;
    if (type === 'reportDisputed') report.disputedBy = node;
    else {
      report.confirmedBy = node;
      report.confirmedLeaf = index;
    }
  }
  return [...found.values()];
}
