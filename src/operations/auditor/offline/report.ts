/** The report of an offline verification of a data directory or a backup, including the report for a directory that cannot be opened. */

import { join } from 'node:path';
import { StoreError, type StoreErrorCode } from '#node/store/index.js';
import { damage, gap, verdictOf, type AuditFinding, type AuditReport } from '../audit-report.js';
import type { RecordCounts } from '../checks/record-checks.js';

export interface DirectoryReport extends AuditReport {
  readonly directory: {
    readonly cluster: string;
    readonly node: string;
    readonly incarnation: string;
    readonly engine: string;
    /** SHA-256 of the genesis document in it. */
    readonly genesis: string;
  } | null;
  readonly log: {
    readonly lastIndex: number;
    /** The replay began after this entry, from a published snapshot; 0: from the birth of the cluster. */
    readonly replayedAfter: number;
    /** Last entry that was replayed; later ones are not known to be committed. */
    readonly replayedTo: number;
  } | null;
  /** Size of the last tree that this node cosigned. */
  readonly witnessed: number | null;
  readonly checkpoints: number;
}

const emptyHead = { size: 0, root: new Uint8Array(32) };
const emptyCounts: RecordCounts = {
  records: 0,
  byType: {},
  certificates: 0,
  devices: 0,
  period: null,
  recoveries: [],
  closed: null,
  alarming: [],
  anchors: [],
};

/** The report of a directory that could not be opened. */
export function unopenedReport(finding: AuditFinding): DirectoryReport {
  return {
    verdict: verdictOf([finding]),
    head: emptyHead,
    published: 0,
    records: emptyCounts,
    findings: [finding],
    directory: null,
    log: null,
    witnessed: null,
    checkpoints: 0,
  };
}

/** Errors that prevent verification but are not damage. The operator can remove their causes. */
const inconclusiveCodes: readonly StoreErrorCode[] = [
  'BACKUP_NOT_FOUND',
  'BACKUP_NEWER_VERSION',
  'DIRECTORY_NEWER_VERSION',
  'DIRECTORY_OLDER_VERSION',
  'DIRECTORY_UNUSABLE',
  'DIRECTORY_LOCKED',
  'STORAGE_LOCKED',
  'STORAGE_FAILED',
  'ENGINE_UNAVAILABLE',
];

/** @throws the error itself if it is not a StoreError */
export function storeFinding(error: unknown, copy: string, path: string): AuditFinding {
  if (!(error instanceof StoreError)) throw error;
  const text = error.message.replaceAll(copy, path);
  // It has an identity file, so it is a data directory that has lost its VERSION.
  if (error.code === 'DIRECTORY_NOT_FOUND') return damage('DIRECTORY_DAMAGED', join(path, 'VERSION'), text);
  return inconclusiveCodes.includes(error.code)
    ? gap(error.code, path, text)
    : damage(error.code, path, text);
}
