/** Encodes and decodes the recorded reports in a snapshot. */

import { encodeOnce, type CborObject, type EncodedCbor } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { formatMonth, type Month } from '#base/time/month.js';
import { taiNs } from '#base/time/types.js';
import { leafOrNull } from '../snapshot-readers.js';
import { readMonth } from '../commands/values.js';
import { reportKey, type LaterFact, type ReportOnRecord, type ReportsState } from './reports.js';

/** Encodings are cached, because the state may hold two years of reports, which never change. */
const encoded = new WeakMap<ReportOnRecord | LaterFact, EncodedCbor>();

function body(entry: ReportOnRecord | LaterFact): EncodedCbor {
  const known = encoded.get(entry) ?? encodeOnce({ ...entry, month: formatMonth(entry.month) });
  encoded.set(entry, known);
  return known;
}

const sorted = <T extends ReportOnRecord | LaterFact>(map: ReadonlyMap<string, T>): readonly EncodedCbor[] =>
  [...map].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, entry]) => body(entry));

/** Absent while there is nothing in it. */
export function reportsBody({ made, later }: ReportsState): CborObject | undefined {
  return made.size + later.size === 0 ? undefined : { made: sorted(made), later: sorted(later) };
}

export const readReports = (reader: CborReader): ReportsState => ({
  made: new Map(reader.maps('made', readReport).map((report) => [reportKey(report), report])),
  later: new Map(reader.maps('later', readLater).map((fact) => [reportKey(fact), fact])),
});

const readReport = (reader: CborReader): ReportOnRecord => ({
  ...nameIn(reader),
  number: reader.uint('number'),
  leaf: reader.uint('leaf'),
  hash: reader.bytes('hash', { length: 32 }),
  says: reader.bytes('says', { length: 32 }),
  size: reader.uint('size'),
  node: reader.text('node'),
  recorded: taiNs(reader.int64('recorded')),
  confirmed: leafOrNull(reader, 'confirmed'),
  disputed: reader.value('disputed') === null ? null : taiNs(reader.int64('disputed')),
});

const readLater = (reader: CborReader): LaterFact => ({
  ...nameIn(reader),
  leaf: reader.uint('leaf'),
  recorded: taiNs(reader.int64('recorded')),
});

const nameIn = (reader: CborReader): { readonly subscriber: string; readonly month: Month } => ({
  subscriber: reader.text('subscriber'),
  month: readMonth(reader, 'month'),
});
