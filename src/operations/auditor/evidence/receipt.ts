/**
 * Gets the receipt of any audit that was ever certified. Nodes keep only a device's newest audits in their state, but evidence may be
 * needed years later. The receipt is then built from the log, which keeps both records permanently.
 */

import {
  readCertificateRecord,
  readMeasurementRecord,
  type CertificateRecord,
  type MeasurementRecord,
} from '#evidence/log/audit-records.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { readSignedData } from '#evidence/certificate/cms.js';
import { decodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { encodeReceipt } from '#evidence/log/receipt.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { checkpointIn, fetchProvenLeaf } from './leaf-proof.js';
import { viewRecord } from '../record-view.js';
import { scanning, WHOLE_LOG } from '../scanning.js';
import { eachRecord, type Log, type FetchedCheckpoint } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Connection } from '../../cluster-client/connection.js';
import { nullIfNotFound } from '../../cluster-client/refusals.js';

/** A record with its leaf index. */
export type WithLeafIndex<T> = T & { readonly index: number };

/** @throws RpcError NOT_FOUND if this audit was never certified; ProofError if the node's answer does not verify */
export async function receiptOf(
  connection: Connection,
  device: string,
  sequence: number,
): Promise<Uint8Array> {
  const kept = await connection.call('GetReceipt', { device, sequence }).catch(nullIfNotFound);
  return kept?.value.receipt ?? receiptFromLog(openLog(connection, device), device, sequence);
}

/** Builds the receipt from the two records in the log. @throws as `receiptOf` */
export async function receiptFromLog(reader: Log, device: string, sequence: number): Promise<Uint8Array> {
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
  reader: Log,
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
  reader: Log,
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

async function nextMeasurement(
  reader: Log,
  device: string,
  start: number,
  end: number,
): Promise<WithLeafIndex<MeasurementRecord> | null> {
  const filter = { device, types: ['measurement'] };
  for await (const { index, leaf } of eachRecord(scanning(reader, WHOLE_LOG), filter, start, end)) {
    const record = readMeasurementRecord(leaf);
    if (record?.device === device) return { ...record, index };
  }
  return null;
}

/** A measurement is soon followed by its certificate, or by the record that voids the audit. */
async function findCertificate(
  reader: Log,
  { device, index: measurement }: WithLeafIndex<MeasurementRecord>,
  size: number,
): Promise<WithLeafIndex<CertificateRecord> | null> {
  const outcomes = { device, types: ['certificate', 'voided'] };
  for await (const { index, leaf } of eachRecord(
    scanning(reader, WHOLE_LOG),
    outcomes,
    measurement + 1,
    size,
  )) {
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
  reader: Log,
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
