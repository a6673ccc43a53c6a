/**
 * Gets the receipt of any audit that was ever certified. Nodes keep only a device's newest audits in their state, but evidence may be
 * needed years later. The receipt is then built from the log, which keeps both records permanently.
 */

import {
  readCertificateRecord,
  readMeasurementRecord,
  recordOf,
  type CertificateRecord,
  type MeasurementRecord,
} from '#evidence/log/audit-records.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { readSignedData } from '#evidence/certificate/cms.js';
import { decodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { encodeReceipt } from '#evidence/log/receipt.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { candidateLeaves, type WalkedLog } from './candidate-leaves.js';
import { checkpointIn, fetchProvenLeaf, type ProofSource } from './leaf-proof.js';
import type { LogReader } from '../../cluster-client/log-reader.js';
import { viewRecord } from '../record-view.js';
import { commonOf } from '#state-machine/records/index.js';

/** The audit log of a running node, or of a data directory. */
export type LogSource = ProofSource & WalkedLog & Pick<LogReader, 'size'>;

export type FetchedCheckpoint = Awaited<ReturnType<LogSource['checkpoint']>>;

/** A record with its leaf index. */
export type WithLeafIndex<T> = T & { readonly index: number };

/** @throws RpcError NOT_FOUND if this audit was never certified; ProofError if the node's answer does not verify */
export async function receiptOf(
  reader: LogSource & Pick<LogReader, 'receipt'>,
  device: string,
  sequence: number,
): Promise<Uint8Array> {
  try {
    return await reader.receipt(device, sequence);
  } catch (error) {
    if (!(error instanceof RpcError) || error.reason !== 'NOT_FOUND') throw error;
    return receiptFromLog(reader, device, sequence);
  }
}

/** Builds the receipt from the two records in the log. @throws as `receiptOf` */
export async function receiptFromLog(
  reader: LogSource,
  device: string,
  sequence: number,
): Promise<Uint8Array> {
  const size = await reader.size();
  const measured = await findMeasurement(reader, device, sequence, size);
  // Only a pass is certified.
  const issued =
    measured?.judgement.verdict === 'pass' ? await findCertificate(reader, measured, size) : null;
  if (measured === null || issued === null)
    throw new RpcError('NOT_FOUND', `the log holds no certificate of audit ${sequence} of ${device}`);
  return receiptUnder(reader, await witnessedCheckpoint(reader, issued.index + 1, [measured.node]), {
    measured,
    issued,
  });
}

/** The two records of a certified audit. */
export interface CertifiedAudit {
  readonly measured: WithLeafIndex<MeasurementRecord>;
  readonly issued: WithLeafIndex<CertificateRecord>;
}

/** Builds the receipt of an audit under this checkpoint. @throws RpcError; ProofError if the node's answer does not verify */
export async function receiptUnder(
  reader: ProofSource,
  { note, members }: Pick<FetchedCheckpoint, 'note' | 'members'>,
  { measured, issued }: CertifiedAudit,
): Promise<Uint8Array> {
  const checkpoint = checkpointIn(note);
  return encodeReceipt({
    issuance: await fetchProvenLeaf(reader, issued.index, checkpoint),
    measurement: await fetchProvenLeaf(reader, measured.index, checkpoint),
    checkpoint: note,
    certificate: issued.der,
    chain: [readSignedData(issued.der).signer.der],
    policyVersion: measured.policyVersion,
    ...(members.length === 0 ? {} : { members: decodeMembershipSteps(members) }),
  });
}

/**
 * A binary search, since a device's sequence numbers only grow along the log. With an index, each step reads one record. Without one, it
 * reads a few pages, or more if the device was absent for long, but never more than the whole log once.
 */
async function findMeasurement(
  reader: LogSource,
  device: string,
  sequence: number,
  size: number,
): Promise<WithLeafIndex<MeasurementRecord> | null> {
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const next = await nextMeasurement(reader, device, middle, high);
    if (next?.sequence === sequence) return next;
    if (next === null || next.sequence > sequence) high = middle;
    else low = next.index + 1;
  }
  return null;
}

/** Finds the first leaf recorded at or after this time. Unless the node tells it, this is a binary search. */
export async function firstAt(
  reader: Pick<LogSource, 'leaves'> & Partial<Pick<LogReader, 'firstAt'>>,
  time: bigint,
  size: number,
): Promise<number> {
  const told = await reader.firstAt?.(time, size);
  if (told != null) return told;
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((await timeAt(reader, middle)) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Cluster time of a record; 0 if it has none. */
export async function timeAt(reader: Pick<LogSource, 'leaves'>, index: number): Promise<bigint> {
  for await (const { leaf } of reader.leaves(index, index + 1)) return commonOf(recordOf(leaf)).time ?? 0n;
  return 0n;
}

async function nextMeasurement(
  reader: LogSource,
  device: string,
  start: number,
  end: number,
): Promise<WithLeafIndex<MeasurementRecord> | null> {
  for await (const { index, leaf } of candidateLeaves(
    reader,
    { device, types: ['measurement'] },
    start,
    end,
  )) {
    const record = readMeasurementRecord(leaf);
    if (record?.device === device) return { ...record, index };
  }
  return null;
}

/** A measurement is soon followed by its certificate, or by the record that voids the audit. */
async function findCertificate(
  reader: LogSource,
  { device, index: measurement }: WithLeafIndex<MeasurementRecord>,
  size: number,
): Promise<WithLeafIndex<CertificateRecord> | null> {
  const outcomes = { device, types: ['certificate', 'voided'] };
  for await (const { index, leaf } of candidateLeaves(reader, outcomes, measurement + 1, size)) {
    const record = readCertificateRecord(leaf);
    if (record?.measurement === measurement) return { ...record, index };
    if (isVoiding(leaf, measurement)) return null;
  }
  return null;
}

function isVoiding(leaf: Uint8Array, measurement: number): boolean {
  const view = viewRecord(leaf);
  return view?.['type'] === 'voided' && view['measurement'] === String(measurement);
}

/**
 * The first checkpoint of at least this size that, for each measuring node, has a time-stamp from another node, as verifiers require. A
 * cluster that ran with one member may have published checkpoints without one. If none qualifies yet, the first checkpoint of at least this
 * size is returned.
 * @param readNote `readCheckpoint`, which may remember its results
 */
export async function witnessedCheckpoint(
  reader: LogSource,
  size: number,
  measurers: readonly string[],
  readNote = readCheckpoint,
): Promise<FetchedCheckpoint> {
  const first = await reader.checkpoint(size);
  try {
    for (let next = first; ; next = await reader.checkpoint(next.size + 1))
      if (measurers.every((measurer) => isStampedByAnother(readNote(next.note), measurer))) return next;
  } catch (error) {
    if (error instanceof RpcError) return first;
    throw error;
  }
}

function isStampedByAnother(read: ReturnType<typeof readCheckpoint>, measurer: string): boolean {
  // An unreadable note is refused when the proof is made.
  if (read === null) return true;
  const { origin } = read.checkpoint;
  return read.note.signatures.some(({ name }) => name !== origin && name !== `${origin}/${measurer}`);
}
