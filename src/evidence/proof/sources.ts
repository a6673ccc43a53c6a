/**
 * Opens the files of an evidence pool (./pool.ts): sorts them by kind, and verifies what can be verified without a token. The result depends
 * on nothing but the bytes and the genesis, so pools of one genesis may share the results. The proof files of one day have most parts in
 * common, and each shared part is verified once.
 */

import { exceedsBudget } from '#base/cbor/budget.js';
import { orNull } from '#base/cbor-reader.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import type { BundleTrust } from '../certificate/bundle.js';
import {
  notProven,
  unreadable,
  verifyEvidenceFile,
  type EvidenceFileRefusal,
  type VerifiedEvidence,
} from '../coverage/file.js';
import { verifyDoubts, type VerifiedDoubts } from '../doubts/file.js';
import { kindOfEvidence, looksLikeCborMap } from '../file-kinds.js';
import type { MomentFile } from '../moment/files.js';
import type { MomentRefusal } from '../moment/index.js';
import type { VerifiedTokenLists } from '../moment/list-file.js';
import {
  fitsInCache,
  MAX_BRACKETS,
  sharedChecks,
  weightOfFile,
  type SharedChecks,
} from '../moment/shared-checks.js';
import { decodeProofFile } from './file.js';
import { bracketOfReceipt, looseAudits, type LooseAudits } from './loose-audits.js';

/** A bracket, a supplement or a receipt. Within a proof file, it is verified only with a question. */
export interface Bracket {
  readonly bytes: Uint8Array;
  readonly opened: MomentFile;
}

/** Files that were fetched together, without their doubts. */
export interface Source {
  readonly ok: true;
  readonly brackets: readonly Bracket[];
  readonly coverage: readonly VerifiedEvidence[];
  readonly lists: readonly VerifiedTokenLists[];
  /** The program itself has just made some of these brackets from the log. */
  readonly isFetched?: boolean;
  /** These brackets lie loose, and none of them spans the moment, so they may all have been fetched for other moments. */
  readonly isOfOtherMoments?: boolean;
}

/** A proof file whose parts have been verified. */
export interface OpenedProof {
  readonly ok: true;
  readonly kind: 'proof';
  /** The source of each token, by its hexadecimal hash. */
  readonly stamps: ReadonlyMap<string, Source>;
}

export type KeepDoubts = (doubts: VerifiedDoubts, bytes: Uint8Array) => void;

/** What one file holds. */
interface Part extends Source {
  readonly doubts: readonly Parameters<KeepDoubts>[];
}

export const joined = (sources: readonly Source[]): Source => ({
  ok: true,
  brackets: sources.flatMap(({ brackets }) => brackets),
  coverage: sources.flatMap(({ coverage }) => coverage),
  lists: sources.flatMap(({ lists }) => lists),
  isFetched: sources.some(({ isFetched }) => isFetched === true),
});

export const isEmptySource = ({ brackets, coverage, lists }: Source): boolean =>
  brackets.length + coverage.length + lists.length === 0;

const emptyPart: Part = { ok: true, brackets: [], coverage: [], lists: [], doubts: [] };

const tooManyItems = unreadable({ code: 'FILE_HAS_TOO_MANY_ITEMS' });

/** Names what a failed download leaves. */
export function refusalOfForeign(file: Uint8Array): EvidenceFileRefusal {
  if (file.length === 0) return unreadable({ code: 'FILE_EMPTY' });
  if (looksLikeCborMap(file) && exceedsBudget(file)) return tooManyItems;
  const isWebPage = /^\s*<(!doctype )?html/i.test(new TextDecoder().decode(file.subarray(0, 64)));
  return isWebPage ? unreadable({ code: 'FILE_IS_WEB_PAGE' }) : unreadable();
}

/** A refusal in the terms of the single audits, which take a file of no known kind for a damaged receipt. */
export const causeOfRefusal = ({ cause }: EvidenceFileRefusal): MomentRefusal =>
  cause ?? { ok: false, codes: ['RECEIPT_UNREADABLE'], message: 'a file cannot be read as evidence' };

export class SourceOpener {
  /** With a cache of signatures. */
  readonly verifier: SignatureVerifier;
  readonly checks: SharedChecks;
  readonly #trust: BundleTrust;
  /** An entry lasts as long as `checks` or a source keeps the opened file. */
  readonly #parts = new WeakMap<MomentFile, Part | EvidenceFileRefusal>();
  /** Opens a copy, because a part would keep its whole proof file in memory. */
  readonly #openAndKeepCoverage = remembering(
    (file: Uint8Array) => this.#openCoverage(new Uint8Array(file)),
    contentKey,
    MAX_BRACKETS,
    weightOfFile,
  );

  constructor(trust: BundleTrust, verifier: SignatureVerifier) {
    this.#trust = trust;
    this.verifier = cachingVerifier(verifier);
    this.checks = sharedChecks(trust, this.verifier);
  }

  /** Opens a part of a proof file, or a file of any kind that may be such a part. */
  open(file: Uint8Array, keepDoubts: KeepDoubts): Source | EvidenceFileRefusal {
    const part = this.#partOf(file);
    if (part.ok) for (const [doubts, bytes] of part.doubts) keepDoubts(doubts, bytes);
    return part;
  }

  /** Opens and verifies a bracket, a supplement or a receipt that lies in no proof file. It may serve any token, so it must be sound first. */
  openLoose(file: Uint8Array, keepDoubts: KeepDoubts): LooseAudits | EvidenceFileRefusal {
    const opened = this.checks.open(file);
    const evidence = this.checks.evidence([opened]);
    // The bracket of a device that has long been idle has all its records in the supplement.
    const isEmpty = !evidence.ok && evidence.codes.join() === 'EVIDENCE_MISSING';
    if (!evidence.ok && !isEmpty) return notProven(evidence);
    const part = opened.doubts === null ? emptyPart : this.open(file, keepDoubts);
    if (!part.ok) return part;
    const bytes = opened.excerpt === null ? bracketOfReceipt(file) : new Uint8Array(file);
    return looseAudits({ bytes, opened }, evidence.ok ? evidence : null);
  }

  /** Each part is opened once, however many tokens name it. */
  openProof(file: Uint8Array, keepDoubts: KeepDoubts): OpenedProof | EvidenceFileRefusal {
    const proof = orNull(() => decodeProofFile(file));
    if (proof === null) return unreadable();
    if (exceedsBudget(...proof.files)) return tooManyItems;
    const opened = new Map<Uint8Array, Source>();
    for (const part of proof.files) {
      const source = this.open(part, keepDoubts);
      if (!source.ok) return source;
      opened.set(part, source);
    }
    const stamps = new Map<string, Source>();
    for (const [token, parts] of proof.stamps)
      stamps.set(token, joined(parts.flatMap((part) => opened.get(part) ?? [])));
    return { ok: true, kind: 'proof', stamps };
  }

  #partOf(file: Uint8Array): Part | EvidenceFileRefusal {
    if (kindOfEvidence(file) === 'evidence')
      return fitsInCache(file) ? this.#openAndKeepCoverage(file) : this.#openCoverage(file);
    const opened = this.checks.open(file);
    const part = this.#parts.get(opened) ?? this.#openOther(opened, file);
    this.#parts.set(opened, part);
    return part;
  }

  #openCoverage(file: Uint8Array): Part | EvidenceFileRefusal {
    const evidence = verifyEvidenceFile(file, this.#trust, this.verifier);
    if (!evidence.ok) return evidence;
    const files = evidence.file.doubts;
    const doubts = evidence.doubts.map((one, i): Parameters<KeepDoubts> => [one, files[i] as Uint8Array]);
    return { ...emptyPart, coverage: [evidence], doubts };
  }

  /** What is kept of the bytes is copied, because the caller may use its buffer again, and a part would keep its whole proof file in memory. */
  #openOther(opened: MomentFile, file: Uint8Array): Part | EvidenceFileRefusal {
    const { excerpt, doubts, lists } = opened;
    if (lists !== undefined) {
      const verified = this.checks.lists(lists);
      return verified.ok ? { ...emptyPart, lists: [verified] } : notProven(verified);
    }
    const brackets = excerpt === null ? [] : [{ bytes: new Uint8Array(file), opened }];
    if (doubts === null) return excerpt === null ? unreadable() : { ...emptyPart, brackets };
    const verified = verifyDoubts(doubts, this.#trust, this.verifier);
    if (!verified.ok) {
      const cause = { ...verified, message: `the doubts file does not verify: ${verified.message}` };
      return { ...notProven(verified), cause };
    }
    return { ...emptyPart, brackets, doubts: [[verified, new Uint8Array(doubts)]] };
  }
}
