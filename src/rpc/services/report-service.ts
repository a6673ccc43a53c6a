/** taa.v1.ReportService: the monthly reports of the caller's subscriber. The file was derived once, and is read from the documents. */

import { formatMonth, parseMonth } from '../../time/month.js';
import { decodeMembershipSteps } from '../../verify/members/membership-chain.js';
import { encodeReportReceipt } from '../../verify/report-receipt.js';
import { countOf, textOf } from '../../wire/fields.js';
import type { GetReportRequest__Output } from '../../wire/gen/taa/v1/GetReportRequest.js';
import type { ReportServiceDefinition } from '../../wire/gen/taa/v1/ReportService.js';
import { MalformedMessage } from '../../wire/malformed.js';
import { RpcError } from '../../wire/rpc-error.js';
import { Asker } from './asker.js';
import type { ConfirmedReport, LogDoor, NodeDoors } from '../backend.js';
import type { Guard } from '../authorize.js';
import { unary } from '../handlers.js';
import type { Turns } from '../fair-queue.js';

export function reportHandlers({ admin, holdings, log, register }: NodeDoors, guard: Guard, turns: Turns) {
  return unary<ReportServiceDefinition>(guard, {
    ListReports: async (_request, caller, signal) => {
      const { subscriber } = new Asker(admin, caller);
      const reports = await turns.take(subscriber, signal, () => holdings.reports(subscriber));
      return {
        subscriber,
        reports: reports.map(({ month, number, hash, leaf, node, confirmedBy, confirmedLeaf }) => ({
          ...{ month: formatMonth(month), number, hash, node, confirmedBy },
          ...{ leafIndex: leaf, confirmedLeafIndex: confirmedLeaf },
        })),
      };
    },

    GetReport: async (request, caller, signal) => {
      const { subscriber } = new Asker(admin, caller);
      const at = countOf('at', request.at);
      const report = wantedIn(
        await turns.take(subscriber, signal, () => holdings.reports(subscriber)),
        request,
      );
      // Outside the fair queue: without a majority this wait would hold up every subscriber.
      const published = at === 0 ? await log.checkpoint(report.confirmedLeaf + 1, signal) : null;
      return turns.take(subscriber, signal, async () => {
        const { size, bytes } = await register.read(report.document, at, caller);
        const receipt = published === null ? new Uint8Array(0) : await receiptOf(log, report, published);
        return { number: report.number, size, data: bytes, receipt };
      });
    },
  });
}

/** @throws RpcError NOT_FOUND */
function wantedIn(reports: readonly ConfirmedReport[], request: GetReportRequest__Output): ConfirmedReport {
  const month = parseMonth(textOf('month', request.month, 7));
  if (month === null) throw new MalformedMessage('month', 'it is written like 2026-11');
  const { number } = request;
  const found = reports.findLast((each) => each.month === month && (number === 0 || each.number === number));
  if (found !== undefined) return found;
  const which = number === 0 ? 'no report' : `no report of number ${number}`;
  throw new RpcError('NOT_FOUND', `you have ${which} on ${request.month}; a notice says when one is ready`);
}

async function receiptOf(
  log: LogDoor,
  report: ConfirmedReport,
  { note, size, members }: Awaited<ReturnType<LogDoor['checkpoint']>>,
): Promise<Uint8Array> {
  const proven = async (index: number) => {
    const { leaf, path } = await log.inclusionProof(index, size);
    return { leaf, index, path };
  };
  return encodeReportReceipt({
    checkpoint: note,
    members: members.length === 0 ? undefined : decodeMembershipSteps(members),
    report: await proven(report.leaf),
    confirmation: await proven(report.confirmedLeaf),
  });
}
