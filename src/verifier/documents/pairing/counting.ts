/**
 * Decides which of the stamp files that were paired with a document count for that document. Anybody who adds a file to a check can choose its
 * name, damage a copy of a token, or stamp the same bytes again, and none of that must make another person's document fail the check.
 *
 * A document's *own* stamps lie inside it or beside it. An *outsider* lies in another folder or ZIP file.
 *
 * 1. If an own stamp matches the document, no stamp file beside it makes it Altered. Such a file warns if it bears the document's name.
 * 2. If an own stamp is good, an outsider counts only if it neither fails the document nor warns about it.
 *    Without a good own stamp, the first good outsider takes its place.
 * 3. A damaged or unmatched outsider counts only if there is no other stamp.
 *
 * For example, `sent/a.pdf.tsr` makes an edited `a.pdf` Altered, but not an `a.pdf` that its own time-stamp covers.
 */

import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import { checkSignature } from '#evidence/time-stamp-token.js';
import { findStampsOfDocument, type StampSearch, type FoundStamps } from '../document-stamps.js';
import { MAX_SIGNATURES } from '../limits.js';
import { baseName } from '../names.js';
import { outcomes } from '../outcomes.js';
import { judgeDocument, type JudgedDocument } from '../result.js';
import { isMatching } from '../rows.js';
import { isAltered, isStamp, type StampFinding } from '../stamp.js';
import { stampMismatch, warningsOfSignature } from '../warnings.js';
import type { CopyFinder } from './copies.js';
import type { Link } from './detached.js';
import type { Digests } from './digests.js';

export interface Candidates extends Omit<StampSearch, 'chooseLinks'> {
  readonly isOutsider: (link: Link) => boolean;
  /** The stamp files of identical documents. They are tried if no other stamp file dates the document. */
  readonly linksOfCopy: CopyFinder | null;
  /** Then no identical document may date it: it may have been overwritten with that document. */
  readonly hasStampOfItsName: boolean;
  /** Those of the stamped ZIP file in which the document lies. They are own stamps for rules 2 and 3. */
  readonly stampsOfZip: readonly StampFinding[];
}

export interface Counted {
  readonly examined: FoundStamps;
  readonly links: readonly Link[];
  /** The times of the stamps that match the document, if some of them may not count. */
  readonly matchingTimes?: readonly TaiNs[];
}

/** @param judge is asked only if the stamps of a document may disagree @throws only what `judge` throws */
export const findCountingStamps = (
  candidates: Candidates,
  digests: Digests,
  judge: Judge,
): Promise<Counted> => new StampChoice(candidates, digests, judge).find();

/** What one stamp file, or one stamp inside the document, says if it is taken alone. */
interface Voice extends Pick<JudgedDocument, 'integrity' | 'answer'> {
  readonly link: Link | undefined;
  readonly hasStamp: boolean;
}

/** The findings of a stamp with a Yes or a provisional answer, and the number of warnings that they cause. */
interface GoodStamp {
  readonly findings: readonly StampFinding[];
  readonly warningCount: number;
}

type Part = Pick<FoundStamps, 'findings' | 'warnings'> & Pick<Voice, 'link'>;

const isGood = ({ integrity }: Pick<Voice, 'integrity'>): boolean => integrity === 'unchanged';
const isBroken = ({ integrity, hasStamp }: Voice): boolean => integrity === 'altered' || !hasStamp;
const linksOf = (voices: readonly Voice[]): readonly Link[] => voices.flatMap(({ link }) => link ?? []);

const byClaimedTime = (a: Link, b: Link): number =>
  Number(a.claimedTime ?? Infinity) - Number(b.claimedTime ?? Infinity);

/** The one stamp that is kept of a flood: the earliest good one, or else the earliest of a known TSA, since anybody can make the others. */
function bestOf(voices: readonly Voice[]): readonly Link[] {
  const ofKnownTsas = voices.filter(
    ({ integrity, answer }) => isMatching(integrity) && answer !== 'noEvidence',
  );
  const best = ofKnownTsas.some(isGood) ? ofKnownTsas.filter(isGood) : ofKnownTsas;
  return linksOf(best).toSorted(byClaimedTime).slice(0, 1);
}

/** Only the judge knows the certificate of a token that carries none. */
const mayBeAltered = (finding: StampFinding): boolean =>
  isAltered(finding) || (isStamp(finding) && checkSignature(finding.token, []) !== 'sound');

class StampChoice {
  readonly #candidates: Candidates;
  readonly #digests: Digests;
  readonly #judge: Judge;
  /** The document with all its stamp files, or with none if they exceed the limit. */
  #first: Counted = { examined: { findings: [], sha256: null }, links: [] };
  #ofCopies: readonly Link[] = [];
  #goodOwnStamp: GoodStamp | null = null;

  constructor(candidates: Candidates, digests: Digests, judge: Judge) {
    this.#candidates = candidates;
    this.#digests = digests;
    this.#judge = judge;
  }

  async find(): Promise<Counted> {
    const { links: paired, isOutsider, bareLinks = [] } = this.#candidates;
    await this.#findFirstStamps();
    if (this.#first.examined.isUnread === true) return { ...this.#first, links: paired };
    if (!this.#mayDisagree()) return this.#first;

    let choice = await this.#choose(paired);
    if (!choice.isDated && !this.#candidates.hasStampOfItsName && this.#ofCopies.length > 0)
      choice = await this.#choose([...paired, ...this.#ofCopies]);
    const { links, mismatched } = choice;
    const signatures = this.#goodOwnStamp === null ? bareLinks : bareLinks.filter((one) => !isOutsider(one));
    const examined = await this.#findStampsWith(links, signatures);
    const warnings = mismatched
      .filter(({ claimsDocument }) => claimsDocument === true)
      .map(({ stampFile }) => stampMismatch(baseName(stampFile.name)));
    const matching = this.#first.examined.findings.filter(isStamp).filter(({ fault }) => fault === null);
    const matchingTimes = [
      ...matching.map(({ time }) => time),
      ...this.#ofCopies.flatMap(({ claimedTime }) => claimedTime ?? []),
    ];
    return {
      links,
      matchingTimes,
      examined: { ...examined, warnings: [...warnings, ...(examined.warnings ?? [])] },
    };
  }

  async #findFirstStamps(): Promise<void> {
    const { file, links: paired, linksOfCopy } = this.#candidates;
    let links = paired;
    const chooseLinks: StampSearch['chooseLinks'] = async (_paired, source) => {
      const known = new Set(paired.map(({ stampFile }) => stampFile));
      const ofCopies = (await linksOfCopy?.(file, source)) ?? [];
      this.#ofCopies = ofCopies.filter(({ stampFile }) => !known.has(stampFile));
      const all = paired.length > 0 ? paired : this.#ofCopies;
      links = all.length > MAX_SIGNATURES ? [] : all;
      return links;
    };
    const examined = await findStampsOfDocument({ ...this.#candidates, chooseLinks }, this.#digests);
    this.#first = { examined, links };
  }

  /** Nearly every document has one stamp, or only sound stamps of its own, and then needs no verdict here. */
  #mayDisagree(): boolean {
    const { links: paired, bareLinks = [], isOutsider, stampsOfZip } = this.#candidates;
    const { links, examined } = this.#first;
    if (links.length < paired.length + this.#ofCopies.length || bareLinks.some(isOutsider)) return true;
    const { findings } = examined;
    const places = new Set([...findings.map(({ link }) => link), ...stampsOfZip.slice(0, 1)]);
    if (places.size < 2) return false;
    return links.some(isOutsider) || findings.some((one) => one.link !== undefined && mayBeAltered(one));
  }

  async #choose(candidates: readonly Link[]) {
    const { isOutsider } = this.#candidates;
    const own = await this.#hearOwn(candidates.filter((link) => !isOutsider(link)));
    const isMatched = own.some(({ integrity }) => isMatching(integrity));
    const isOverruled = ({ integrity }: Voice): boolean => isMatched && integrity === 'altered';
    const hasOwnStamp = own.some(({ hasStamp }) => hasStamp) || this.#candidates.stampsOfZip.length > 0;
    const outsiders = await this.#chooseOutsiders(candidates.filter(isOutsider), hasOwnStamp);
    const beside = linksOf(own.filter((voice) => !isOverruled(voice)));
    return {
      links: await this.#withinLimit(beside, outsiders, hasOwnStamp),
      mismatched: linksOf(own.filter(isOverruled)),
      isDated: [...own, ...outsiders].some((voice) => voice.link !== undefined && isGood(voice)),
    };
  }

  async #hearOwn(beside: readonly Link[]): Promise<readonly Voice[]> {
    const voices: Voice[] = [];
    const inside = this.#first.examined.findings.filter(({ link }) => link === undefined);
    for (const finding of inside)
      voices.push(await this.#hearOwnPart({ findings: [finding], link: undefined }));
    for await (const part of this.#partsOf(beside)) voices.push(await this.#hearOwnPart(part));
    for (const stamp of this.#candidates.stampsOfZip)
      await this.#hearOwnPart({ findings: [stamp], link: undefined });
    return voices;
  }

  async #hearOwnPart(part: Part): Promise<Voice> {
    const judged = await this.#judgePart(part);
    if (isGood(judged))
      this.#goodOwnStamp ??= {
        findings: part.findings,
        warningCount: (await this.#judgePart({ findings: part.findings })).warnings.length,
      };
    return voiceOf(part, judged);
  }

  /** Rules 2 and 3. */
  async #chooseOutsiders(links: readonly Link[], hasOwnStamp: boolean): Promise<readonly Voice[]> {
    const good = this.#goodOwnStamp ?? (await this.#firstGoodStamp(links));
    const voices: Voice[] = [];
    for await (const part of this.#partsOf(links))
      if (await this.#spares(good, part)) voices.push(voiceOf(part, await this.#judgePart(part)));
    const sound = voices.filter((voice) => !isBroken(voice));
    return sound.length === 0 && !hasOwnStamp ? voices : sound;
  }

  /** A holder may keep all tokens in a folder of their own. */
  async #firstGoodStamp(links: readonly Link[]): Promise<GoodStamp | null> {
    for await (const part of this.#partsOf(links)) {
      const judged = await this.#judgePart(part);
      if (isGood(judged)) return { findings: part.findings, warningCount: judged.warnings.length };
    }
    return null;
  }

  async #spares(good: GoodStamp | null, { findings, warnings = [] }: Part): Promise<boolean> {
    if (good === null) return true;
    const together = await this.#judgePart({ findings: [...good.findings, ...findings], warnings });
    return isGood(together) && together.warnings.length <= good.warningCount;
  }

  /** Neither copies of one stamp file nor a flood of outsiders push a document over the limit of its stamps. */
  async #withinLimit(
    beside: readonly Link[],
    outsiders: readonly Voice[],
    hasOwnStamp: boolean,
  ): Promise<readonly Link[]> {
    const all = [...beside, ...linksOf(outsiders)];
    if (all.length <= MAX_SIGNATURES) return all;
    const byContents = new Map<string, Link>();
    for (const link of all) {
      const digest = await this.#digests.digestOf(link.stampFile, 'sha256');
      const contents = digest === undefined ? link.stampFile.name : hexOf(digest);
      if (!byContents.has(contents)) byContents.set(contents, link);
    }
    const distinct = [...byContents.values()];
    const kept = this.#goodOwnStamp === null ? bestOf(outsiders) : [];
    const isFlood = distinct.length > MAX_SIGNATURES && (hasOwnStamp || kept.length > 0);
    return isFlood ? [...distinct.filter((link) => !this.#candidates.isOutsider(link)), ...kept] : distinct;
  }

  /** The findings of each stamp file. Only as many are in memory as a document may have. */
  async *#partsOf(links: readonly Link[]): AsyncGenerator<Part, void> {
    for (let at = 0; at < links.length; at += MAX_SIGNATURES) {
      const batch = links.slice(at, at + MAX_SIGNATURES);
      const isExamined = batch.every((link) => this.#first.links.includes(link));
      const { findings, signatures = [] } = isExamined
        ? this.#first.examined
        : await this.#findStampsWith(batch, []);
      for (const link of batch) {
        const own = findings.filter((finding) => finding.link === link);
        const warnings = signatures.filter((one) => one.link === link).flatMap(warningsOfSignature);
        yield { link, findings: own.length > 0 ? own : [outcomes.noStamp], warnings };
      }
    }
  }

  async #findStampsWith(links: readonly Link[], bareLinks: readonly Link[]): Promise<FoundStamps> {
    const first = this.#first;
    const isSame =
      links.length === first.links.length &&
      links.every((link) => first.links.includes(link)) &&
      bareLinks.length === (this.#candidates.bareLinks?.length ?? 0);
    return isSame
      ? first.examined
      : findStampsOfDocument({ ...this.#candidates, links, bareLinks }, this.#digests);
  }

  #judgePart({ findings, warnings = [] }: Omit<Part, 'link'>): Promise<JudgedDocument> {
    return judgeDocument(this.#candidates.file.name, { findings, warnings, sha256: null }, this.#judge);
  }
}

const voiceOf = ({ link, findings }: Part, { integrity, answer }: JudgedDocument): Voice => ({
  link,
  integrity,
  answer,
  hasStamp: findings.some(isStamp),
});
