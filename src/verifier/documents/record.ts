/** Defines `CheckRecord`: the results and circumstances of one check of documents. The table, the CSV file, the report and the web page show it. */

import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { CheckedDocument } from './check.js';
import type { Folder } from './folder.js';
import type { DocumentResult } from './rows.js';
import type { DocumentFile } from './source.js';

/** A TAA whose evidence was trusted. */
export interface TrustedTaa {
  readonly name: string;
  /** Of its genesis, in hexadecimal. People know it as the fingerprint of the TAA. */
  readonly hash: string;
  readonly laboratory: boolean;
  /** Unless the user has pinned the genesis, it came with the evidence. */
  readonly pinned: boolean;
}

export const trustedTaa = ({ genesis, hash }: VerifiedGenesis, pinned: boolean): TrustedTaa => ({
  name: genesis.clusterId,
  hash: hexOf(hash),
  laboratory: genesis.lab,
  pinned,
});

/** Why a file or a log was not used as evidence. */
export interface RefusedEvidence {
  readonly reason: Reason;
  /** It is a proof file, and its parts of trusted TAAs were used. */
  readonly isPartlyUsed: boolean;
  /** It is empty, cut off, too large or no evidence at all. Otherwise it was altered, or is of another TAA. */
  readonly isUnreadable?: true;
}

export interface Circumstances {
  readonly checkedAt: TaiNs;
  readonly from: TaiNs | null;
  /** The period ends before this. */
  readonly until: TaiNs | null;
  /** Empty without evidence. */
  readonly geneses: readonly TrustedTaa[];
  /** By name. */
  readonly refusedEvidence: ReadonlyMap<string, RefusedEvidence>;
  readonly demandsOutsideDate?: boolean;
  readonly demandsConfirmed?: boolean;
  /** The system's own folders and recycle bins, whose files were left out. */
  readonly skippedFolders?: readonly string[];
}

/** The names of the files that are neither documents nor stamp files, and that were not refused. */
export interface EvidenceRoles {
  readonly usedEvidence: readonly string[];
  /** Those of `usedEvidence` that count by their contents, although their names say nothing of evidence. */
  readonly renamedEvidence: readonly string[];
  /** Proof files that are for none of the stamps. Only their doubts count. */
  readonly strayProofs: readonly string[];
  /** No TAA is trusted, so these were not read. */
  readonly unreadEvidence: readonly string[];
  /** The names in the root certificates that the reader has trusted for TSAs without a TAA. */
  readonly roots?: readonly string[];
}

/** The hourly lists that a check has asked one web server for in vain, by their names. */
export interface ServedLists {
  readonly address: string;
  /** The server does not have these, and has said so with this HTTP status. */
  readonly absent: ReadonlyMap<string, number | undefined>;
  readonly failed: ReadonlySet<string>;
}

export interface CheckRecord extends Circumstances, Partial<EvidenceRoles> {
  /** Only for a check that fetches. */
  readonly servedLists?: readonly ServedLists[] | undefined;
  readonly documents: readonly DocumentResult[];
  /** What lies outside the period. */
  readonly hidden: { readonly documents: number; readonly stamps: number };
  /** The names of the files that are neither documents nor evidence. */
  readonly skipped: readonly string[];
}

/** Collects the record while the documents are judged. It keeps the results, and none of the tokens. */
export class CheckRecorder {
  readonly #documents: DocumentResult[] = [];
  readonly #hidden = { documents: 0, stamps: 0 };
  readonly #skipped: Set<DocumentFile>;

  constructor(folder: Folder) {
    this.#skipped = new Set(folder.skipped);
    for (const file of folder.evidence) this.#skipped.delete(file);
  }

  add({ file, stamps, result }: CheckedDocument): void {
    this.#skipped.delete(file);
    if (result !== null) this.#documents.push(result);
    else {
      this.#hidden.documents++;
      this.#hidden.stamps += stamps.length;
    }
  }

  record(circumstances: Circumstances & Partial<EvidenceRoles>): CheckRecord {
    const skipped = [...this.#skipped].map(({ name }) => name);
    return { ...circumstances, documents: this.#documents, hidden: this.#hidden, skipped };
  }
}

export async function recordCheck(
  folder: Folder,
  checked: AsyncIterable<CheckedDocument>,
  circumstances: Circumstances,
): Promise<CheckRecord> {
  const recorder = new CheckRecorder(folder);
  for await (const document of checked) recorder.add(document);
  return recorder.record(circumstances);
}
