/**
 * Serves taa.v1.ReportService, by which a subscriber lists and downloads its own monthly reports. A report is derived once and stored among
 * the documents, so these calls only read it.
 */

import { formatMonth, parseMonth } from '#base/time/month.js';
import { decodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { encodeReportReceipt } from '#evidence/report-receipt.js';
import { countOf, textOf } from '#platform/wire/fields.js';
import type { GetReportRequest__Output } from '#platform/wire/gen/taa/v1/GetReportRequest.js';
import type { ReportServiceDefinition } from '#platform/wire/gen/taa/v1/ReportService.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { Period, ReportBackground } from '#reporting/reports/core/background.js';
import { policyValue } from '#state-machine/policy.js';
import { CallerScope } from './caller-scope.js';
import type { ConfirmedReport, LogBackend, NodeBackend } from '../backend.js';
import type { AuthInterceptor } from '../authorize.js';
import { unary, type Answers } from '../handlers.js';
import type { FairQueue } from '../fair-queue.js';

export function reportHandlers(
  { admin, subscriberIndex, log, register }: NodeBackend,
  auth: AuthInterceptor,
  queue: FairQueue,
) {
  const reportsOf = (subscriber: string, signal: AbortSignal): Promise<readonly ConfirmedReport[]> =>
    queue.run(subscriber, signal, (stepAside) => stepAside(() => subscriberIndex.reports(subscriber)));
  return unary(auth, {
    ListReports: async (_request, caller, signal) => {
      const { subscriber } = new CallerScope(admin, caller);
      const reports = await reportsOf(subscriber, signal);
      return {
        subscriber,
        reportDay: policyValue(admin.policy(), 'reportDay'),
        reports: reports.map(({ month, number, hash, leaf, node, confirmedBy, confirmedLeaf }) => ({
          month: formatMonth(month),
          number,
          hash,
          node,
          confirmedBy,
          leafIndex: leaf,
          confirmedLeafIndex: confirmedLeaf,
        })),
      };
    },

    GetReport: async (request, caller, signal) => {
      const { subscriber } = new CallerScope(admin, caller);
      const at = countOf('at', request.at);
      const report = findRequestedReport(await reportsOf(subscriber, signal), request);
      // Outside the fair queue: without a majority this wait would hold up every subscriber.
      const published = at === 0 ? await log.checkpoint(report.confirmedLeaf + 1, signal) : null;
      return queue.run(subscriber, signal, async (stepAside) => {
        const { size, bytes } = await register.read(report.document, at, caller);
        const part = { number: report.number, size, data: bytes };
        if (published === null) return part;
        const background = await stepAside(() => subscriberIndex.reportBackground(subscriber, report.size));
        return { ...part, receipt: await receiptOf(log, report, published), ...backgroundFields(background) };
      });
    },
  } satisfies Answers<ReportServiceDefinition>);
}

const periodFields = ({ from, to }: Period) => ({ fromTaiNs: String(from), toTaiNs: String(to ?? 0n) });

const backgroundFields = ({ rules, retirements, devices = [], drillRecords = [] }: ReportBackground) => ({
  rules,
  drillRecords: [...drillRecords],
  retirements: retirements.map((period) => ({ device: period.device, ...periodFields(period) })),
  devices: devices.map(({ device, firstAudit, keyless, passesAfterSuspensions = [] }) => ({
    device,
    firstAuditTaiNs: String(firstAudit ?? 0n),
    keyless: keyless.map(periodFields),
    passesAfterSuspensionsTaiNs: passesAfterSuspensions.map(String),
  })),
});

/** @throws RpcError NOT_FOUND */
function findRequestedReport(
  reports: readonly ConfirmedReport[],
  request: GetReportRequest__Output,
): ConfirmedReport {
  const month = parseMonth(textOf('month', request.month, 7));
  if (month === null) throw new MalformedMessage('month', 'it is written like 2026-11');
  const { number } = request;
  const found = reports.findLast((each) => each.month === month && (number === 0 || each.number === number));
  if (found !== undefined) return found;
  const which = number === 0 ? 'no report' : `no report of number ${number}`;
  throw new RpcError('NOT_FOUND', `you have ${which} on ${request.month}; a notice says when one is ready`);
}

async function receiptOf(
  log: LogBackend,
  report: ConfirmedReport,
  { note, size, members }: Awaited<ReturnType<LogBackend['checkpoint']>>,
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
