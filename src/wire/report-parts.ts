/** A monthly report comes in parts (taa.v1.ReportService). */

import { concat } from '../base/bytes.js';
import { MAX_REPORT_BYTES } from '../verify/report-receipt.js';
import type { GetReportRequest } from './gen/taa/v1/GetReportRequest.js';
import type { GetReportResponse__Output } from './gen/taa/v1/GetReportResponse.js';
import { MalformedMessage } from './malformed.js';

/**
 * The whole file with its receipt; neither is verified.
 * @param number 0: the newest
 * @throws what `ask` does; MalformedMessage if the parts make no report
 */
export async function collectReport(
  ask: (request: GetReportRequest) => Promise<GetReportResponse__Output>,
  month: string,
  number: number,
): Promise<{ readonly bytes: Uint8Array; readonly receipt: Uint8Array }> {
  const first = await ask({ month, number, at: 0 });
  const size = Number(first.size);
  if (size > MAX_REPORT_BYTES) throw new MalformedMessage('size', `no report has ${size} bytes`);
  const parts = [first.data];
  for (let at = first.data.length; at < size;) {
    // By its number: a correction may be made meanwhile.
    const { data } = await ask({ month, number: first.number, at });
    if (data.length === 0) throw new MalformedMessage('data', `the report ends after ${at} of ${size} bytes`);
    parts.push(data);
    at += data.length;
  }
  return { bytes: concat(parts), receipt: new Uint8Array(first.receipt) };
}
