/**
 * Encodes and verifies the receipt of a monthly report. A subscriber cannot derive the report from the log, and so checks the receipt, as one
 * would check a signature. The receipt proves two records under one published checkpoint: that a node derived a report with this hash, and
 * that the cluster confirmed the report.
 */

import { equalBytes } from '#base/bytes.js';
import { encode, type CborLimits, type CborMap } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { orNull } from '#base/cbor-reader.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { parseMonth, type Month } from '#base/time/month.js';
import { recordOf } from './log/audit-records.js';
import type { BundleTrust } from './certificate/bundle.js';
import { readSteps, stepBody, type MembershipStep } from './members/membership-chain.js';
import { MAX_NOTE_BYTES } from './log/note.js';
import { provenLeafBody, readProvenLeaf, verifyLeaves, type ProvenLeaf } from './log/receipt.js';

export const REPORT_RECEIPT_VERSION = 1;
/** The same as the size limit of a document. */
export const MAX_REPORT_BYTES = 20_000_000;

export interface ReportReceipt {
  /** Signed note. */
  readonly checkpoint: Uint8Array;
  /** The membership changes up to the checkpoint; absent if there were none. */
  readonly members?: readonly MembershipStep[] | undefined;
  readonly report: ProvenLeaf;
  /** See `reportConfirmedBy`. */
  readonly confirmation: ProvenLeaf;
}

const LIMITS: CborLimits = { maxBytes: 1 << 20, maxDepth: 6 };

export const encodeReportReceipt = ({
  checkpoint,
  members,
  report,
  confirmation,
}: ReportReceipt): Uint8Array =>
  encode({
    v: REPORT_RECEIPT_VERSION,
    type: 'reportReceipt',
    checkpoint,
    members: members?.map(stepBody),
    report: provenLeafBody(report),
    confirmation: provenLeafBody(confirmation),
  });

/**
 * Decodes a report receipt of at most 1 MiB without verifying it.
 * @throws CborError
 */
export const decodeReportReceipt = (bytes: Uint8Array): ReportReceipt =>
  decodeFile(
    bytes,
    'reportReceipt',
    (reader) => {
      reader.version(REPORT_RECEIPT_VERSION);
      reader.oneOf('type', ['reportReceipt']);
      return {
        checkpoint: reader.bytes('checkpoint', { max: MAX_NOTE_BYTES }),
        members: reader.has('members') ? readSteps(reader, 'members') : undefined,
        report: readProvenLeaf(reader.value('report'), 'reportReceipt.report'),
        confirmation: readProvenLeaf(reader.value('confirmation'), 'reportReceipt.confirmation'),
      };
    },
    LIMITS,
  );

/** What the record of a report says. */
export interface RecordedReport {
  readonly subscriber: string;
  readonly month: Month;
  /** Starts at 1, and increases with each correction. */
  readonly number: number;
  /** SHA-256 of the file. */
  readonly hash: Uint8Array;
  /** The node that made it. */
  readonly node: string;
}

/** Null for any other record. Never throws. */
export function readReportRecord(record: CborMap): RecordedReport | null {
  const [subscriber, written, number, hash, node] = ['subscriber', 'month', 'number', 'hash', 'node'].map(
    (key) => record.get(key),
  );
  const month = typeof written === 'string' ? parseMonth(written) : null;
  if (record.get('type') !== 'report' || typeof subscriber !== 'string' || month === null) return null;
  if (typeof number !== 'number' || !(hash instanceof Uint8Array) || typeof node !== 'string') return null;
  return { subscriber, month, number, hash, node };
}

/**
 * The leaf of the report that a record confirms, and the node that says so; null for any other record. Apply records `reportConfirmed` only
 * for the same bytes from another site. A cluster without another node announces the report itself, which no other cluster does.
 */
export function reportConfirmedBy(
  record: CborMap,
): { readonly report: number; readonly node: string } | null {
  const type = record.get('type');
  const isAnnouncement = type === 'notice' && record.get('kind') === 'reportMade';
  if (type !== 'reportConfirmed' && !isAnnouncement) return null;
  const report = record.get(isAnnouncement ? 'about' : 'report');
  const node = record.get('node');
  return typeof report === 'number' && typeof node === 'string' ? { report, node } : null;
}

/** A monthly report that the cluster is proven to have recorded and confirmed. */
export interface VerifiedReport extends RecordedReport {
  readonly ok: true;
  /** Leaf index of its record. */
  readonly leaf: number;
  readonly confirmedBy: string;
}

/** Why a monthly report did not verify. */
export interface ReportRefusal {
  readonly ok: false;
  readonly message: string;
}

/** Verifies that the cluster made and confirmed this very file. Never throws, whatever the bytes. */
export function verifyReport(
  file: Uint8Array,
  receipt: Uint8Array,
  { policy, membership }: Pick<BundleTrust, 'policy' | 'membership'>,
  verifier: SignatureVerifier,
): VerifiedReport | ReportRefusal {
  const read = orNull(() => decodeReportReceipt(receipt));
  if (read === null) return refuse('this is not the receipt of a report, or one of a newer version');
  const { checkpoint, members, report, confirmation } = read;
  const proven = verifyLeaves({ checkpoint, ...(members ? { members } : {}) }, [report, confirmation], {
    policy,
    verifier,
    ...(membership ? { membership } : {}),
  });
  if (!proven.ok) return refuse(proven.detail);
  const recorded = readReportRecord(recordOf(report.leaf) ?? new Map());
  const confirmed = reportConfirmedBy(recordOf(confirmation.leaf) ?? new Map());
  if (recorded === null || confirmed?.report !== report.index)
    return refuse('the records in the receipt are not a report and its confirmation');
  if (!equalBytes(recorded.hash, sha256(file))) return refuse('the receipt is of another file');
  return { ok: true, ...recorded, leaf: report.index, confirmedBy: confirmed.node };
}

const refuse = (message: string): ReportRefusal => ({ ok: false, message });
