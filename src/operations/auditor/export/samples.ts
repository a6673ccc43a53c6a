/** Prints the samples that the accreditation criteria ask for in the dossier: one subscriber's newest audit certificate and monthly report. */

import { fromHex } from '#base/bytes.js';
import type { Language } from '#base/language.js';
import { formatMonth } from '#base/time/month.js';
import type { ClusterFacts, DeviceFacts } from '#reporting/compliance/core/cluster-facts.js';
import { gather } from '#reporting/compliance/gather.js';
import { decodeDetails } from '#state-machine/subscribers/details.js';
import { notFoundError } from '../../cluster-client/errors.js';
import type { ComplianceSource } from '../compliance-source.js';
import { fetchPrintedCertificate, type Companies, type CertificatePdf } from '../printed-certificate.js';
import { fetchReportNames, renderReportFile } from '../reports/file.js';
import { fetchRecordedReport } from '../reports/get.js';
import { listReportRecords, type ReportSource } from '../reports/log.js';
import type { Sample } from './write.js';

export interface SampleRequest {
  readonly subscriber: string;
  readonly applicant: string | null;
  /** Is told of a missing sample, and of characters that the font lacks. */
  readonly warn: (text: string) => void;
}

/**
 * A subscriber that has no certificate or no report yet gives fewer samples.
 * @throws CliError if no device belongs to the subscriber; RpcError, ProofError
 */
export async function fetchSamples(
  source: ComplianceSource,
  request: SampleRequest,
): Promise<readonly Sample[]> {
  const { subscriber, applicant, warn } = request;
  const devices = source.facts.devices.filter((device) => device.subscriber === subscriber);
  if (devices.length === 0)
    throw notFoundError(
      `there is no subscriber ${subscriber}; taactl client list shows each TSA's subscriber`,
    );
  const log = await source.reports();
  const companies = { taa: applicant, subscriber: await fetchCompany(log, source.facts, subscriber) };
  const certificate = await fetchCertificateSample(source, devices, companies, warn);
  if (certificate === null) warn(`${subscriber} has no audit certificate yet, so none is enclosed`);
  const report = await fetchReportSample(log, source.facts, request);
  if (report === null) warn(`${subscriber} has no confirmed monthly report yet, so none is enclosed`);
  return [certificate, report].filter((sample) => sample !== null);
}

async function fetchCompany(
  log: ReportSource,
  facts: ClusterFacts,
  subscriber: string,
): Promise<string | null> {
  const details = facts.subscribers.find(({ id }) => id === subscriber)?.details ?? '';
  const body = details === '' ? null : await log.body(fromHex(details));
  return body === null ? null : (decodeDetails(body)?.name ?? null);
}

async function printInBothLanguages(
  print: (language: Language) => Promise<CertificatePdf>,
  warn: SampleRequest['warn'],
): Promise<Sample['pdfs']> {
  const en = await print('en');
  const ja = await print('ja');
  const warning = en.warning ?? ja.warning;
  if (warning !== null) warn(warning);
  return { en: en.pdf, ja: ja.pdf };
}

async function fetchCertificateSample(
  source: ComplianceSource,
  devices: readonly DeviceFacts[],
  companies: Companies,
  warn: SampleRequest['warn'],
): Promise<Sample | null> {
  // The search for a device's certificate reads the log backwards, so it begins with the device that was audited last.
  const audited = devices
    .filter(({ lastSequence }) => lastSequence > 0)
    .sort((a, b) => Number((b.lastAuditAt ?? 0n) - (a.lastAuditAt ?? 0n)));
  for (const { id: device } of audited) {
    const record = await gather(source.find, (past) => past.newest({ type: 'certificate', device }));
    if (record === undefined) continue;
    const { sequence } = record.fields('certificate');
    const evidence = await source.deviceEvidence(device);
    const print = (language: Language) =>
      fetchPrintedCertificate(evidence, sequence, { companies, language });
    return {
      kind: 'certificate',
      label: `${device} #${sequence}`,
      pdfs: await printInBothLanguages(print, warn),
    };
  }
  return null;
}

async function fetchReportSample(
  log: ReportSource,
  { members }: ClusterFacts,
  { subscriber, applicant, warn }: SampleRequest,
): Promise<Sample | null> {
  // A cluster of one node has no second site that could confirm a report.
  const record = (await listReportRecords(log))
    .filter((one) => one.subscriber === subscriber && (one.confirmedBy !== null || members.length === 1))
    .sort((a, b) => a.month - b.month || a.number - b.number)
    .at(-1);
  if (record === undefined) return null;
  const recorded = await fetchRecordedReport(log, record);
  const names = await fetchReportNames(log, recorded.report);
  const print = async (language: Language): Promise<CertificatePdf> => {
    const options = { format: 'pdf', language, issuer: applicant ?? undefined } as const;
    const { contents, warning } = await renderReportFile(recorded, () => Promise.resolve(names), options);
    return { pdf: Buffer.from(contents), warning };
  };
  const label = `${subscriber} ${formatMonth(record.month)}`;
  return { kind: 'report', label, pdfs: await printInBothLanguages(print, warn) };
}
