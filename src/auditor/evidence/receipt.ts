/**
 * The receipt of any audit that was ever certified. Nodes remember only the newest audits of a device, but evidence may be
 * needed years later: then it is made from the log, which keeps both records for good.
 */

import {
  readCertificateRecord,
  readMeasurementRecord,
  recordOf,
  type CertificateRecord,
  type MeasurementRecord,
} from '../../verify/log/audit-records.js';
import { readCheckpoint } from '../../verify/log/checkpoint.js';
import { readSignedData } from '../../verify/certificate/cms.js';
import { decodeMembershipSteps } from '../../verify/members/membership-chain.js';
import { encodeReceipt } from '../../verify/log/receipt.js';
import { RpcError } from '../../wire/rpc-error.js';
import { checkpointIn, provenLeaf, type ProofSource } from './leaf-proof.js';
import type { LogReader } from '../../operator/log-reader.js';
import type { OwnLog } from '../../operator/own-log.js';
import { viewRecord } from '../record-view.js';
import { commonOf } from '../../authority/records/index.js';

/** The audit log of a running node, or of a data directory. */
export type LogSource = ProofSource & Pick<LogReader, 'size' | 'leaves'>;

export type Checkpointed = Awaited<ReturnType<LogSource['checkpoint']>>;

/** A record with its place in the log. */
export type Placed<T> = T & { readonly index: number };

/** @throws RpcError, NOT_FOUND when this audit was never certified; ProofError when what the node gave does not hold */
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

/** From the two records in the log. @throws as receiptOf */
export async function receiptFromLog(
  reader: LogSource,
  device: string,
  sequence: number,
): Promise<Uint8Array> {
  const size = await reader.size();
  const measured = await findMeasurement(reader, device, sequence, size);
  // Only a pass is certified.
  const issued =
    measured?.judgement.verdict === 'pass' ? await findCertificate(reader, measured.index, size) : null;
  if (measured === null || issued === null)
    throw new RpcError('NOT_FOUND', `the log holds no certificate of audit ${sequence} of ${device}`);
  return receiptUnder(reader, await witnessedCheckpoint(reader, issued.index + 1, [measured.node]), {
    measured,
    issued,
  });
}

/** An audit that was certified: its two records. */
export interface CertifiedAudit {
  readonly measured: Placed<MeasurementRecord>;
  readonly issued: Placed<CertificateRecord>;
}

/** The receipt of an audit under this checkpoint. @throws RpcError; ProofError when what the node gave does not hold */
export async function receiptUnder(
  reader: ProofSource,
  { note, members }: Pick<Checkpointed, 'note' | 'members'>,
  { measured, issued }: CertifiedAudit,
): Promise<Uint8Array> {
  const checkpoint = checkpointIn(note);
  return encodeReceipt({
    issuance: await provenLeaf(reader, issued.index, checkpoint),
    measurement: await provenLeaf(reader, measured.index, checkpoint),
    checkpoint: note,
    certificate: issued.der,
    chain: [readSignedData(issued.der).signer.der],
    policyVersion: measured.policyVersion,
    ...(members.length === 0 ? {} : { members: decodeMembershipSteps(members) }),
  });
}

/**
 * A binary search: the sequence numbers of a device only grow along the log. It takes a few pages or, where the device was
 * away for long, more, but never more than one pass over the log.
 */
async function findMeasurement(
  reader: LogSource,
  device: string,
  sequence: number,
  size: number,
): Promise<Placed<MeasurementRecord> | null> {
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

/** The first leaf that was recorded at this time or later: a binary search. A reader that leaves out records has to find it itself. */
export async function firstAt(
  reader: Pick<LogSource, 'leaves'> & Partial<Pick<OwnLog, 'firstAt'>>,
  time: bigint,
  size: number,
): Promise<number> {
  if (reader.firstAt !== undefined) return reader.firstAt(time, size);
  let [low, high] = [0, size];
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

export async function nextMeasurement(
  reader: LogSource,
  device: string,
  start: number,
  end: number,
): Promise<Placed<MeasurementRecord> | null> {
  for await (const { index, leaf } of reader.leaves(start, end)) {
    const record = readMeasurementRecord(leaf);
    if (record?.device === device) return { ...record, index };
  }
  return null;
}

/** The certificate follows soon after its measurement, or else the record that voids the audit. */
async function findCertificate(
  reader: LogSource,
  measurement: number,
  size: number,
): Promise<Placed<CertificateRecord> | null> {
  for await (const { index, leaf } of reader.leaves(measurement + 1, size)) {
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
 * The first checkpoint of at least this size with a time-stamp of a node other than each measuring one, which verifiers demand. A
 * cluster that went on with one member may have published some without. If there is none yet, the first one of that size.
 */
export async function witnessedCheckpoint(
  reader: LogSource,
  size: number,
  measurers: readonly string[],
): Promise<Checkpointed> {
  const first = await reader.checkpoint(size);
  try {
    for (let next = first; ; next = await reader.checkpoint(next.size + 1))
      if (measurers.every((measurer) => isStampedByAnother(next.note, measurer))) return next;
  } catch (error) {
    if (error instanceof RpcError) return first;
    throw error;
  }
}

function isStampedByAnother(note: Uint8Array, measurer: string): boolean {
  const read = readCheckpoint(note);
  // An unreadable note is refused when the proof is made.
  if (read === null) return true;
  const { origin } = read.checkpoint;
  return read.note.signatures.some(({ name }) => name !== origin && name !== `${origin}/${measurer}`);
}
