/** Downloads a monthly report, which taa.v1.ReportService serves in parts. */

import { concat } from '#base/bytes.js';
import { MAX_REPORT_BYTES } from '#evidence/report-receipt.js';
import { MalformedMessage } from './malformed.js';

/** The fields of GetReportResponse that are read here. The SDK has the size as a string, and the cluster's client as a bigint. */
interface ReportPart {
  readonly number: number;
  readonly size: string | bigint;
  readonly data: Uint8Array;
  readonly receipt: Uint8Array;
}

/**
 * Returns the whole file with its receipt; neither is verified.
 * @param number 0 for the newest
 * @throws whatever `ask` throws; MalformedMessage if the parts do not form a report
 */
export async function collectReport(
  ask: (request: { month: string; number: number; at: number }) => Promise<ReportPart>,
  month: string,
  number: number,
): Promise<{ readonly bytes: Uint8Array; readonly receipt: Uint8Array }> {
  const first = await ask({ month, number, at: 0 });
  const size = Number(first.size);
  if (size > MAX_REPORT_BYTES) throw new MalformedMessage('size', `no report has ${size} bytes`);
  const parts = [first.data];
  for (let at = first.data.length; at < size;) {
    // Request the rest by number, because a correction may be issued during the download.
    const { data } = await ask({ month, number: first.number, at });
    if (data.length === 0) throw new MalformedMessage('data', `the report ends after ${at} of ${size} bytes`);
    parts.push(data);
    at += data.length;
  }
  return { bytes: concat(parts), receipt: new Uint8Array(first.receipt) };
}
