/** Fetches monthly reports for a subscriber's users, who cannot derive a report from the log. A node sends each file with a receipt as proof. */

import { decodeDetails } from '#state-machine/subscribers/details.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { saltedHash } from '#base/salted-hash.js';
import type { TaiNs } from '#base/time/types.js';
import type { Period, ReportBackground } from '#reporting/reports/core/background.js';
import type { MonthlyReport } from '#reporting/reports/core/format.js';
import {
  devicesWithStolenUnits,
  type DeviceNames,
  type ReportNames,
} from '#reporting/reports/rendering/names.js';
import { nameStolenUnits } from '#evidence/doubts/unit-names.js';
import { listDoubts } from '../../cluster-client/doubts.js';
import type { Client } from '../../cluster-client/messages.js';
import { fetchUnitsEverHad } from '../../cluster-client/unit-lists.js';
import { formatMonth, parseMonth, type Month } from '#base/time/month.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Genesis } from '#evidence/genesis.js';
import { parseIdentity } from '#evidence/identity.js';
import { verifyReport, type VerifiedReport } from '#evidence/report-receipt.js';
import { collectReport } from '#platform/wire/report-parts.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { fetchClients } from '../../cluster-client/answers.js';
import type { Answer } from '../../cluster-client/messages.js';
import { nullIfNotFound } from '../../cluster-client/refusals.js';
import { fetchUnits } from '../../operator/units.js';
import type { ReportRecord } from './log.js';
import type { Language } from '#base/language.js';
import { printedSubjectOf } from '#platform/files/certificate-chain.js';

/** @param named the subscriber whom the person asks for, if any @throws CliError if that is not their own */
export async function ownReports(
  { connection }: ClusterAccess,
  named: string | undefined,
): Promise<readonly Omit<ReportRecord, 'size' | 'document'>[]> {
  const { subscriber, reports } = (await connection.call('ListReports', {})).value;
  if (named !== undefined && named !== subscriber)
    throw new CliError(
      exitCodes.failed,
      'NOT_FOUND',
      `your certificate is for ${subscriber}, not for ${named}`,
    );
  return reports.map(({ month, number, hash, leafIndex, node, confirmedBy, confirmedLeafIndex }) => ({
    subscriber,
    month: parseMonth(month) ?? 0,
    number,
    hash,
    node,
    confirmedBy,
    disputedBy: null,
    leaf: Number(leafIndex),
    confirmedLeaf: Number(confirmedLeafIndex),
  }));
}

export interface WantedReport {
  readonly subscriber: string;
  readonly month: Month;
  /** Null: the newest. */
  readonly number: number | null;
}

interface SignedReport {
  readonly bytes: Uint8Array;
  readonly receipt: Uint8Array;
}

/** @throws CliError verification failed unless the receipt signs this file as the wanted report */
export function requireSigned(
  { bytes, receipt }: SignedReport,
  wanted: WantedReport,
  genesis: Genesis,
): VerifiedReport {
  const refusal = (why: string) => new CliError(exitCodes.verificationFailed, 'REPORT_NOT_SIGNED', why);
  const verdict = verifyReport(bytes, receipt, trustOfGenesis(genesis), nodeVerifier);
  if (!verdict.ok) throw refusal(verdict.message);
  const { subscriber, month, number } = verdict;
  if (subscriber === wanted.subscriber && month === wanted.month && number === (wanted.number ?? number))
    return verdict;
  throw refusal(`this is another report: number ${number} of ${subscriber} on ${formatMonth(month)}`);
}

/** Fetches a report and verifies its receipt. */
export async function ownReport(
  connected: ClusterAccess,
  wanted: WantedReport,
  trusted: () => Promise<Genesis>,
): Promise<SignedReport & VerifiedReport & Pick<ReportNames, 'background'>> {
  const { connection } = connected;
  await ownReports(connected, wanted.subscriber);
  let background: ReportBackground | undefined;
  const signed = await collectReport(
    async (request) => {
      const { value } = await connection.call('GetReport', request);
      background ??= backgroundIn(value);
      return value;
    },
    formatMonth(wanted.month),
    wanted.number ?? 0,
  );
  return { ...signed, ...requireSigned(signed, wanted, await trusted()), background };
}

const periodIn = ({ fromTaiNs, toTaiNs }: Readonly<{ fromTaiNs: TaiNs; toTaiNs: TaiNs }>): Period => ({
  from: fromTaiNs,
  to: toTaiNs || null,
});

/** Undefined for a later part of the file. */
function backgroundIn({
  rules,
  retirements,
  devices,
  drillRecords,
}: Answer<'GetReport'>): ReportBackground | undefined {
  if (rules === 0) return undefined;
  return {
    rules,
    retirements: retirements.map((period) => ({ device: period.device, ...periodIn(period) })),
    devices: devices.map(({ device, firstAuditTaiNs, keyless, passesAfterSuspensionsTaiNs }) => ({
      device,
      firstAudit: firstAuditTaiNs || null,
      keyless: keyless.map(periodIn),
      passesAfterSuspensions: passesAfterSuspensionsTaiNs,
    })),
    drillRecords: drillRecords.map(Number),
  };
}

/** The names that the pages of a report show, as they are now. */
export async function ownNames(
  connected: ClusterAccess,
  report: MonthlyReport,
  background: ReportBackground | undefined,
): Promise<{ readonly names: ReportNames; readonly language: Language }> {
  const devices = new Map<string, DeviceNames>();
  const clients = await fetchClients(connected.connection);
  for (const { device, identity, units } of clients) {
    const certificates = await fetchUnits(connected, units);
    devices.set(device, { name: parseIdentity(identity).name, units: certificates.map(printedSubjectOf) });
  }
  const notes = new Map<string, string>();
  for (const { details } of report.content.notes) {
    const text = await bodyOf(connected, details);
    if (text !== null) notes.set(hexOf(details), new TextDecoder().decode(text));
  }
  const [own] = (await connected.connection.call('ListSubscribers', {})).value.subscribers;
  const body = own === undefined || own.details.length === 0 ? null : await bodyOf(connected, own.details);
  const details = body === null ? null : decodeDetails(body);
  const { reportIssuer } = (await connected.connection.call('GetStatus', {})).value;
  const names = {
    issuer: reportIssuer || report.cluster,
    subscriber: details?.name ?? report.subscriber,
    devices,
    notes,
    stolenUnits: await fetchStolenUnits(connected, report, clients),
    background,
  };
  return { names, language: details?.language ?? 'ja' };
}

/** Few reports need the search for earlier units. */
async function fetchStolenUnits(
  { connection }: ClusterAccess,
  { content }: MonthlyReport,
  clients: readonly Client[],
): Promise<ReportNames['stolenUnits']> {
  const robbed = devicesWithStolenUnits(content.concerns);
  if (robbed.length === 0) return undefined;
  const doubts = (await listDoubts(connection))?.doubts ?? [];
  const units = await fetchUnitsEverHad(
    connection,
    clients.filter(({ device }) => robbed.includes(device)),
  );
  return nameStolenUnits(doubts, units, printedSubjectOf);
}

/**
 * Null if the body is no longer kept.
 * @throws CliError if the body does not match the hash
 */
async function bodyOf({ connection }: ClusterAccess, hash: Uint8Array): Promise<Uint8Array | null> {
  const answer = await connection.call('GetBody', { hash }).catch(nullIfNotFound);
  if (answer === null) return null;
  const { value, node } = answer;
  if (equalBytes(saltedHash(value.salt, value.body), hash)) return value.body;
  throw new CliError(
    exitCodes.verificationFailed,
    'BODY_DIFFERS',
    `${node} gave another text than the log names`,
  );
}
