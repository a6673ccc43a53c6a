/**
 * Verifies a copied data directory or a backup offline, using only its bytes and the auditor's trusted genesis. This file opens the
 * directory, and ./checks.ts checks it.
 *
 * Nothing is written into the directory: the databases are opened on a private copy, because RocksDB starts a log file even when it opens
 * for reading.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Backup, isBackup, openForInspection, StoreError, type DataDirectory } from '#node/store/index.js';
import { gap } from '../audit-report.js';
import { backupTarget, directoryTarget } from './audit-target.js';
import { DirectoryAudit, type DirectoryAuditOptions } from './checks.js';
import { copyInto, requireDataDirectory } from './copy.js';
import { storeFinding, unopenedReport, type DirectoryReport } from './report.js';
import type { ProgressCallback } from '../progress.js';

/**
 * Runs in this process, which a storage engine may abort when it reads a damaged table; ./auditor.ts uses a child process to survive that.
 *
 * @param progress called for every leaf
 * @returns a report, whatever the directory contains
 * @throws StoreError DIRECTORY_NOT_FOUND if it is not a data directory at all
 */
export async function auditDirectory(
  options: DirectoryAuditOptions,
  progress: ProgressCallback = () => undefined,
): Promise<DirectoryReport> {
  requireDataDirectory(options.path);
  if (isBackup(options.path)) return auditBackup(options, progress);
  const copy = mkdtempSync(join(tmpdir(), 'taa-audit-'));
  try {
    try {
      copyInto(copy, options.path);
    } catch (error) {
      if (error instanceof StoreError) return unopenedReport(storeFinding(error, copy, options.path));
      const detail = `it cannot be copied for inspection: ${(error as Error).message}; check that TMPDIR has room`;
      return unopenedReport(gap('DIRECTORY_UNUSABLE', options.path, detail));
    }
    return await auditCopy(copy, options, progress);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

async function auditCopy(
  copy: string,
  options: DirectoryAuditOptions,
  progress: ProgressCallback,
): Promise<DirectoryReport> {
  let directory: DataDirectory;
  try {
    directory = await openForInspection(copy);
  } catch (error) {
    return unopenedReport(storeFinding(error, copy, options.path));
  }
  try {
    return await new DirectoryAudit(directoryTarget(directory), options, progress).run();
  } finally {
    // Nothing was written, so nothing is lost if a damaged database does not close cleanly.
    await directory.close().catch(() => undefined);
  }
}

async function auditBackup(
  options: DirectoryAuditOptions,
  progress: ProgressCallback,
): Promise<DirectoryReport> {
  let backup: Backup;
  try {
    backup = await Backup.open(options.path);
  } catch (error) {
    return unopenedReport(storeFinding(error, options.path, options.path));
  }
  return new DirectoryAudit(backupTarget(backup), options, progress).run();
}
