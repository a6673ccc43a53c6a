/**
 * Finds traces of the lost records in receipts that TSAs have kept. From version 6 on, every measurement counts the stops, releases and
 * refused keys of its device, so a receipt shows that some of those are lost, though not which.
 */

import { pastRecords } from '../../auditor/evidence/history-queries.js';
import { equalBytes } from '../../base/bytes.js';
import { orNull } from '../../base/cbor-reader.js';
import { nodeVerifier } from '../../base/crypto.js';
import type { LogReader } from '../../client/log-reader.js';
import type { TaiNs } from '../../time/types.js';
import { readDeviceHistory, readMeasurementRecord, recordOf } from '../../verify/log/audit-records.js';
import { trustOfGenesis, verifyCertificateBundle } from '../../verify/certificate/bundle.js';
import { decodeReceipt, type ReceiptBundle } from '../../verify/log/receipt.js';
import { readRestrictionNumber } from '../../verify/moment/restriction.js';
import { readFileOf } from '../../operator/trust.js';
import type { KeptFiles } from './kept-files.js';
import { CliError, exitCodes, usageError } from '../../client/errors.js';

/** The certified audits of one device that have a receipt and are not in the log. */
export interface LostAudits {
  readonly count: number;
  readonly first: number;
  readonly last: number;
  /** When the last of them was measured. */
  readonly lastAt: TaiNs;
  /** How many more stops, releases and refused keys the receipts count than the log has. */
  readonly restrictions: number;
}

/** The receipts that a TSA has set aside. A rollback lets histories differ before their first recovery, so each of these is looked up. */
const AFTER_ROLLBACK = /(^|[\\/])(conflicts|recoveries|replaced)[\\/]|LOG-BASE$/;

interface LostAudit {
  readonly sequence: number;
  readonly at: TaiNs;
  readonly restrictions: number;
}

/**
 * @param recoveries the leaf indexes of the first and the newest recovery
 * @returns the lost audits by device id
 * @throws CliError for a file that does not verify
 */
export async function lostReceipts(
  log: LogReader,
  { paths, genesis }: KeptFiles,
  recoveries: { readonly first: number; readonly newest: number },
): Promise<ReadonlyMap<string, LostAudits>> {
  const [trust, size] = [trustOfGenesis(genesis), await log.size()];
  const byDevice = new Map<string, Map<string, LostAudit>>();
  for (const file of paths) {
    const bytes = readFileOf('--receipts', file);
    const receipt = orNull(() => decodeReceipt(bytes));
    if (receipt === null)
      throw usageError(`--receipts: ${file} is not a receipt; remove it, or use another copy`);
    if (await isInLog(log, size, receipt, AFTER_ROLLBACK.test(file) ? 0 : recoveries.first)) continue;
    const verified = verifyCertificateBundle(null, bytes, trust, nodeVerifier);
    if (!verified.ok)
      throw new CliError(exitCodes.verificationFailed, 'RECEIPT_INVALID', `${file}: ${verified.message}`);
    const { audited, sequence, measuredAt } = verified.statement;
    const restrictions =
      readDeviceHistory(recordOf(receipt.measurement.leaf) ?? new Map())?.restrictions ?? 0;
    const audits = byDevice.get(audited.device) ?? new Map<string, LostAudit>();
    // Two copies of one receipt count once.
    audits.set(`${sequence} ${measuredAt.latest}`, { sequence, at: measuredAt.latest, restrictions });
    byDevice.set(audited.device, audits);
  }
  const found = new Map<string, LostAudits>();
  for (const [device, audits] of byDevice) {
    const sorted = [...audits.values()].sort((a, b) => Number(a.at - b.at));
    const [first, last] = [sorted[0], sorted.at(-1)] as [LostAudit, LostAudit];
    const restrictions = Math.max(
      0,
      last.restrictions - (await restrictionsBefore(log, device, recoveries.newest)),
    );
    found.set(device, {
      count: sorted.length,
      first: first.sequence,
      last: last.sequence,
      lastAt: last.at,
      restrictions,
    });
  }
  return found;
}

async function isInLog(
  log: LogReader,
  size: number,
  { issuance: { leaf, index }, members = [] }: ReceiptBundle,
  firstRecovery: number,
): Promise<boolean> {
  // All histories agree up to their first recovery, so years of older receipts need no call each.
  if (index < firstRecovery && members.every(({ allowed }) => allowed === undefined)) return true;
  if (index >= size) return false;
  for await (const found of log.leaves(index, index + 1)) return equalBytes(found.leaf, leaf);
  return false;
}

/** The number of the last restriction of the device before this leaf. */
async function restrictionsBefore(log: LogReader, device: string, end: number): Promise<number> {
  let count = 0;
  for (const type of ['stopOrder', 'stopRelease', 'credential', 'measurement']) {
    // Keys that were added or restored are records of the type `credential`, too, and have no number.
    const records = await pastRecords(
      log,
      { filter: { type, device }, start: 0, end, limit: type === 'measurement' ? 1 : 256, newest: true },
      () => undefined,
    );
    // A failure by token that was recorded late is a restriction. The last measurement counts the earlier ones, or is one itself.
    for (const { leaf } of records)
      count = Math.max(
        count,
        readRestrictionNumber(leaf)?.number ?? readMeasurementRecord(leaf)?.standing?.restrictions ?? 0,
      );
  }
  return count;
}
