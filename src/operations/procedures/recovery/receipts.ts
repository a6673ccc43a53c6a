/**
 * Finds traces of the records that a recovery has lost, in receipts that TSAs have kept. From state machine version 6 on, every measurement
 * states how many stops, releases and refused keys its device has had. If a receipt's count is higher than the cluster's, some of those
 * records are lost, though the receipt does not say which.
 */

import { equalBytes } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import { readDeviceHistory, readMeasurementRecord, recordOf } from '#evidence/log/audit-records.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { decodeReceipt, type ReceiptBundle } from '#evidence/log/receipt.js';
import { readRestrictionNumber } from '#evidence/moment/restriction.js';
import { readFileOf } from '../../operator/trust.js';
import {
  comparing,
  holdsLeaf,
  noteUncompared,
  UncomparedError,
  type KeptEvidence,
  type KeptFiles,
} from './kept-files.js';
import type { Fork, SurvivingState } from './surviving-state.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { findRecords, type Log, type IndexedLeaf } from '../../cluster-client/log/log.js';
import { scanning, WHOLE_LOG } from '../../auditor/scanning.js';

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

/** The receipts that a TSA has set aside. A rollback lets histories differ without a recovery, so each of these is looked up. */
const AFTER_ROLLBACK = /(^|[\\/])(conflicts|replaced)[\\/]/;
/** These may show a rollback too. But sound stores have them, so they are looked up only if the cluster has the record. */
const LAST_SEEN = /(^|[\\/])recoveries[\\/]|LOG-BASE$/;

interface LostAudit {
  readonly file: string;
  readonly sequence: number;
  readonly at: TaiNs;
  readonly restrictions: number;
}

/**
 * @param evidence its receipts are read, and those that cannot be compared are noted in it
 * @returns the lost audits by device id
 * @throws CliError for a file that does not verify
 */
export async function lostReceipts(
  cluster: Log,
  evidence: KeptEvidence,
  kept: KeptFiles,
  { forks, state }: Pick<SurvivingState, 'forks' | 'state'>,
): Promise<ReadonlyMap<string, LostAudits>> {
  const log = comparing(await cluster.size(), cluster);
  const counters = new Map(
    forks.map((fork) => [fork, state && new RestrictionCounter(log, fork.leaf, state)]),
  );
  const found = new Map<string, LostAudits>();
  for (const [device, audits] of await auditsNotInLog(log, evidence, kept, forks)) {
    const sorted = [...audits.values()].sort((a, b) => Number(a.at - b.at));
    const first = sorted[0] as LostAudit;
    const last = sorted.at(-1) as LostAudit;
    const fork = forkToCompare(forks, last.at);
    const known = await (
      counters.get(fork)?.countOf(device) ?? restrictionsBefore(cluster, device, fork.leaf)
    ).catch(noteUncompared(evidence, last.file));
    found.set(device, {
      count: sorted.length,
      first: first.sequence,
      last: last.sequence,
      lastAt: last.at,
      restrictions: known === null ? 0 : Math.max(0, last.restrictions - known),
    });
  }
  return found;
}

async function auditsNotInLog(
  log: Log,
  evidence: KeptEvidence,
  { genesis, progressOf }: KeptFiles,
  forks: readonly Fork[],
): Promise<ReadonlyMap<string, ReadonlyMap<string, LostAudit>>> {
  const trust = trustOfGenesis(genesis);
  const byDevice = new Map<string, Map<string, LostAudit>>();
  const progress = progressOf?.('receipts compared');
  for (const [done, file] of evidence.receipts.entries()) {
    progress?.(done, evidence.receipts.length);
    const bytes = readFileOf('--receipts', file);
    const receipt = orNull(() => decodeReceipt(bytes));
    if (receipt === null)
      throw usageError(`--receipts: ${file} is not a receipt; remove it, or use another copy`);
    if ((await isInLog(log, file, receipt, forks).catch(noteUncompared(evidence, file))) !== false) continue;
    const verified = verifyCertificateBundle(null, bytes, trust, nodeVerifier);
    if (!verified.ok)
      throw new CliError(exitCodes.verificationFailed, 'RECEIPT_INVALID', `${file}: ${verified.message}`);
    const { audited, sequence, measuredAt } = verified.statement;
    const restrictions =
      readDeviceHistory(recordOf(receipt.measurement.leaf) ?? new Map())?.restrictions ?? 0;
    const audits = byDevice.get(audited.device) ?? new Map<string, LostAudit>();
    // Two copies of one receipt count once.
    audits.set(`${sequence} ${measuredAt.latest}`, { file, sequence, at: measuredAt.latest, restrictions });
    byDevice.set(audited.device, audits);
  }
  return byDevice;
}

/** Two histories with the same recoveries agree up to the next recovery of either, so years of receipts need no record each. */
async function isInLog(
  log: Log,
  file: string,
  { issuance, members = [] }: ReceiptBundle,
  forks: readonly Fork[],
): Promise<boolean> {
  const taken = members.filter(({ allowed }) => allowed !== undefined);
  const next = forks[taken.length];
  const isOnTheWay =
    next !== undefined &&
    taken.every(({ order }, n) => equalBytes(order.statement, (forks[n] as Fork).statement));
  if (!isOnTheWay || AFTER_ROLLBACK.test(file)) return holdsLeaf(log, issuance);
  if (issuance.index >= next.leaf) return false;
  if (!LAST_SEEN.test(file)) return true;
  return holdsLeaf(log, issuance).catch((error: unknown) => {
    if (error instanceof UncomparedError) return true;
    throw error;
  });
}

/** The newest recovery, unless an earlier one has lost the audit and nobody has reviewed since: its hold would hide one lost restriction. */
function forkToCompare(forks: readonly Fork[], measuredAt: TaiNs): Fork {
  const reviewed = forks.slice(0, -1).findLastIndex(({ isUnreviewed }) => !isUnreviewed);
  return forks.slice(reviewed + 1).find(({ at }) => at >= measuredAt) ?? (forks.at(-1) as Fork);
}

/**
 * Counts the restrictions that devices had at a recovery, from newer records only. The state's count includes the hold and whatever came
 * later, so it holds only for a device without a restriction since. Nearly every device has its hold right after the recovery.
 */
class RestrictionCounter {
  readonly #unread: AsyncGenerator<IndexedLeaf>;
  readonly #present: Readonly<Record<string, number>>;
  readonly #counts = new Map<string, number>();
  /** Kept, because a generator that has thrown looks like one that has ended. */
  #lastRead: Promise<IteratorResult<IndexedLeaf>> | null = null;

  constructor(log: Log, recovery: number, { logSize, restrictions }: NonNullable<SurvivingState['state']>) {
    this.#unread = log.leaves(recovery, Number(logSize));
    this.#present = restrictions;
  }

  /** @throws UncomparedError */
  async countOf(device: string): Promise<number> {
    const present = this.#present[device] ?? 0;
    while (present > 0 && !this.#counts.has(device)) {
      await this.#lastRead;
      const read = await (this.#lastRead = this.#unread.next());
      if (read.done === true) break;
      const found = readRestrictionNumber(read.value.leaf);
      if (found?.number != null && !this.#counts.has(found.device))
        this.#counts.set(found.device, found.number - 1);
    }
    return this.#counts.get(device) ?? present;
  }
}

/** The number of the last restriction of the device before this leaf. */
async function restrictionsBefore(log: Log, device: string, end: number): Promise<number> {
  let count = 0;
  for (const type of ['stopOrder', 'stopRelease', 'credential', 'measurement']) {
    // Keys that were added or restored are records of the type `credential`, too, and have no number.
    const records = await findRecords(scanning(log, WHOLE_LOG), {
      filter: { type, device },
      end,
      limit: type === 'measurement' ? 1 : 256,
      newest: true,
    });
    // A failure by token that was recorded late is a restriction. The last measurement counts the earlier ones, or is one itself.
    for (const { leaf } of records)
      count = Math.max(
        count,
        readRestrictionNumber(leaf)?.number ?? readMeasurementRecord(leaf)?.standing?.restrictions ?? 0,
      );
  }
  return count;
}
