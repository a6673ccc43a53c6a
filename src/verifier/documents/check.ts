/**
 * Checks a set of time-stamped documents, for `taactl check`, the verification page in the browser, and users
 * of `taa/verify`. For each document it answers three questions: is the document unchanged, since when, and
 * do audits vouch for the clock of its TSA?
 *
 * This file connects three steps:
 *
 * 1. ./matching and ./folder-stamps.ts compare documents and stamps by their hashes.
 * 2. ./judging.ts asks the TAAs and the certificates about each stamp.
 * 3. ./concluding and ./result.ts decide which stamps count, what they give, and in which periods.
 */

import { isCovered } from '#evidence/moment/rules/answer.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { countStamps, lendable, mayBorrow, type Candidate } from './concluding/counting.js';
import {
  isOutside,
  liesOutside,
  periodTieFinder,
  withinPeriod,
  type PeriodOptions,
} from './concluding/period.js';
import { FolderStamps, hasNoStamp, type FileWithStamps, type FindOptions } from './folder-stamps.js';
import type { Folder } from './folder.js';
import { formatByName } from './hashed.js';
import { StampJudge, type JudgeOptions } from './judging.js';
import { MAX_SIGNATURES } from './limits.js';
import { lookAhead } from './look-ahead.js';
import type { Link } from './matching/detached.js';
import { matchFolder, type Matches } from './matching/matches.js';
import type { StampGroup } from './matching/search.js';
import { baseName, cached } from './names.js';
import { namedAfterOther, notCountedFor, outcomes } from './outcomes.js';
import { wordResult } from './output/result-words.js';
import { concludeDocument, isAcceptable, type JudgedDocument } from './result.js';
import { collectMissingLists, isGood, type DocumentResult, type Outcome } from './rows.js';
import type { DocumentFile } from './source.js';
import { hasClockJudged, isStamp, type FoundStamp, type StampFinding } from './stamp.js';
import { withEvidenceUnfetched, type IsUnfetched } from './unfetched.js';
import { stampMismatch } from './warnings.js';

/** The options of a check: the period whose stamps are checked, which stamps count, and a callback for progress. */
export interface CheckOptions extends PeriodOptions, JudgeOptions, FindOptions {}

export interface CheckedDocument {
  readonly file: DocumentFile;
  readonly stamps: readonly FoundStamp[];
  /** Those of the stamped ZIP file in which the document lies. If they count for the document, their rows follow its own rows. */
  readonly stampsOfZip: readonly FoundStamp[];
  /** Null if the document is left out because it lies outside the period. */
  readonly result: DocumentResult | null;
  /** The reasons of the result with their values, such as the name of a CA whose CRL is missing. */
  readonly reasons?: readonly Reason[];
}

/** An altered document gets no proof file, and neither does one that was not compared with a stamp. */
export const deservesProof = ({ result }: CheckedDocument): boolean =>
  result !== null && result.integrity !== 'altered' && result.integrity !== 'unchecked';

/**
 * Yields each document with its result. Documents with a stamp beside them come first.
 * @throws only what `askTaas` throws
 */
export async function* checkFolder(
  folder: Folder,
  askTaas: AskTaas,
  options: CheckOptions,
  isUnfetched?: IsUnfetched,
): AsyncGenerator<CheckedDocument, void> {
  const matches = folder.matches ?? (await matchFolder(folder, options.onProgress));
  const found = new FolderStamps(folder, matches, options);
  const check = new FolderCheck(matches, askTaas, options, isUnfetched);
  const willBeJudged = (stamp: FoundStamp): boolean =>
    hasClockJudged(stamp) && !isOutside(stamp.time, options);
  // The second list is known only once the first is done.
  for (const documents of [found.documents(), check.uncountedStampFiles(found)])
    for await (const document of lookAhead(documents, askTaas, willBeJudged)) {
      const checked = await check.checkDocument(document);
      if (checked !== null) yield checked;
    }
}

/** The line of a file that has no stamp to judge, such as a CRL that cannot be read. */
export const resultOfFile = (name: string, outcome: Outcome, sha256: string | null = null): DocumentResult =>
  wordResult(concludeDocument(name, { sha256 }, [{ finding: outcome, clock: null }]));

type ZipStamps = readonly (StampFinding & FoundStamp)[];

class FolderCheck {
  readonly #matches: Matches;
  readonly #knowsSigner: AskTaas['knowsSigner'];
  readonly #judge: StampJudge;
  readonly #period: PeriodOptions;
  readonly #now: JudgeOptions['now'];
  readonly #isUnfetched: IsUnfetched | undefined;
  readonly #findTies: ReturnType<typeof periodTieFinder>;
  /** The stamp files that have counted for a document. */
  readonly #counted = new Set<DocumentFile>();
  /** Thousands of identical files may borrow from one group. What they can borrow depends only on their endings. */
  readonly #lent = new Map<StampGroup, Map<string, Promise<readonly Candidate[]>>>();
  /** Those of the last stamped ZIP file, which its files follow. */
  #stampsOfZip: ZipStamps = [];

  constructor(
    matches: Matches,
    askTaas: AskTaas,
    options: CheckOptions,
    isUnfetched: IsUnfetched | undefined,
  ) {
    this.#matches = matches;
    this.#knowsSigner = askTaas.knowsSigner;
    this.#judge = new StampJudge(askTaas, options);
    this.#period = options;
    this.#now = options.now;
    this.#isUnfetched = isUnfetched;
    this.#findTies = periodTieFinder(matches, options);
  }

  /** Null for a file in a stamped ZIP file for which no stamp of its own counts. */
  async checkDocument(compared: FileWithStamps): Promise<CheckedDocument | null> {
    const { file, zip, container } = compared;
    const stampsOfZip = container === undefined ? [] : this.#stampsOfZip;
    const timesOfZip = stampsOfZip.map(({ time }) => time);
    const ties = this.#findTies([file, ...(zip?.plainFiles ?? [])], timesOfZip);
    const isLeftOut = liesOutside(compared.findings, ties, this.#period) && (await this.#areKnown(compared));
    const document = isLeftOut ? compared : await this.#withCountingStamps(compared);
    for (const { stampFile } of document.links) this.#counted.add(stampFile);
    const stamps = document.findings.filter(isStamp);
    if (zip !== undefined)
      this.#stampsOfZip = stamps.map((one) => ({
        ...one,
        remarks: [{ code: 'STAMP_OF_ZIP' }],
        zip: file.name,
      }));
    if (container !== undefined && hasNoStamp(document)) return null;
    if (isLeftOut) return { file, stamps, stampsOfZip, result: null };

    const judged = withinPeriod(await this.#judgeWithZip(document, stampsOfZip), ties, this.#period);
    if (judged === null) return { file, stamps, stampsOfZip, result: null };
    const tokens = [...stamps, ...stampsOfZip].map(({ token }) => token);
    const rowsOfStamps = judged.rows.filter(({ kind }) => kind !== null);
    const unrecorded = tokens.filter((_, i) => rowsOfStamps[i]?.recordedAt === null);
    const lacksFiles = this.#isUnfetched?.(tokens, collectMissingLists(judged.rows), unrecorded) === true;
    const result = wordResult(lacksFiles ? withEvidenceUnfetched(judged) : judged, this.#now);
    return { file, stamps, stampsOfZip, result, reasons: judged.reasons };
  }

  /** A token that no document has accepted must not leave the check. Its line says why it has no document. */
  async *uncountedStampFiles(found: FolderStamps): AsyncGenerator<FileWithStamps, void> {
    const links = [...this.#matches.links.values()].flat();
    for (const { stampFile, document, hashed } of new Map(
      links.map((link) => [link.stampFile, link]),
    ).values()) {
      const alone = this.#counted.has(stampFile) ? null : await found.findAlone(stampFile);
      if (alone === null) continue;
      const fault = hashed === null ? namedAfterOther(baseName(document.name)) : notCountedFor(document.name);
      const findings = alone.findings.map((one) =>
        isStamp(one) && one.fault === outcomes.contentMissing ? { ...one, fault } : one,
      );
      yield { ...alone, findings };
    }
  }

  /** Whether all stamps of the document were compared, and the evidence knows their TSAs. Only slow evidence says so. */
  async #areKnown({ findings, links }: FileWithStamps): Promise<boolean> {
    if (links.length >= MAX_SIGNATURES) return false;
    for (const { token } of findings.filter(isStamp))
      if ((await this.#knowsSigner?.(token)) !== true) return false;
    return true;
  }

  async #withCountingStamps(document: FileWithStamps): Promise<FileWithStamps> {
    const links = this.#matches.links.get(document.file) ?? [];
    const groups = (this.#matches.groups.get(document.file) ?? []).filter((group) =>
      group.some((link) => link.document !== document.file),
    );
    const isInStampedZip = document.container !== undefined;
    const hasOtherStamps = isInStampedZip || document.findings.some(({ link }) => link === undefined);
    // Nearly every document has only stamps inside it, or only one stamp file, and then there is no choice.
    const isOnlyChoice = groups.length === 0 && links.length <= (hasOtherStamps ? 0 : 1);
    if (isOnlyChoice || document.isUnread === true) return document;

    const inside = await this.#judge.judgeInside(document);
    const candidates = { inside, linked: await this.#judge.judgeEach(document, links), isInStampedZip };
    const ofCopies: Candidate[] = [];
    for (const group of mayBorrow(candidates) ? groups : [])
      ofCopies.push(...(await this.#lend(group, document)));
    const counted = countStamps({ ...candidates, ofCopies });
    const compared = areSame(counted.links, document.links)
      ? document
      : await document.compareWith(counted.links);
    const mismatches = counted.mismatched.map(({ stampFile }) => stampMismatch(baseName(stampFile.name)));
    return { ...compared, warnings: [...mismatches, ...(compared.warnings ?? [])] };
  }

  #lend(group: StampGroup, document: FileWithStamps): Promise<readonly Candidate[]> {
    const byFormat = cached(this.#lent, group, () => new Map<string, Promise<readonly Candidate[]>>());
    return cached(byFormat, formatByName(document.file.name), async () =>
      lendable(await this.#judge.judgeEach(document, group)),
    );
  }

  /** If its own stamps give no acceptable answer, the stamp on its ZIP file may give one, as a token beside the document would. */
  async #judgeWithZip(document: FileWithStamps, stampsOfZip: ZipStamps): Promise<JudgedDocument> {
    const { file, findings, zip } = document;
    const own = await this.#judge.judgeDocument(file.name, document);
    if (zip !== undefined) return { ...own, contents: zip.contents };
    if (isAcceptable(own) || stampsOfZip.length === 0) return own;
    const all = { ...document, findings: [...findings, ...stampsOfZip] };
    const withZip = await this.#judge.judgeDocument(file.name, all);
    if (isCovered(own.answer)) return isAcceptable(withZip) ? withZip : own;
    return isGood(withZip.answer) ? withZip : own;
  }
}

const areSame = (a: readonly Link[], b: readonly Link[]): boolean =>
  a.length === b.length && a.every((link) => b.includes(link));
