/**
 * The second step of a check: asks the TAAs and the certificates about the stamps of each document. The TAAs are
 * asked once about each token. Certificates and CRLs within a document count only for that document, so
 * revocation is judged for each.
 */

import { contentKey } from '#base/caches/remember.js';
import type { TaiNs } from '#base/time/types.js';
import { isYes } from '#evidence/moment/rules/answer.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { checkOwnSignature } from '#evidence/token/signed-by.js';
import type { Candidate } from './concluding/counting.js';
import type { FoundStamps } from './document-stamps.js';
import { hasNoStamp, type FileWithStamps } from './folder-stamps.js';
import { MAX_SIGNATURES } from './limits.js';
import type { Link } from './matching/detached.js';
import { cached, groupBy } from './names.js';
import { outcomes } from './outcomes.js';
import { concludeDocument, type Clocked, type JudgedDocument } from './result.js';
import { hasClockJudged, isStamp, isWithoutDocument, type Found, type StampFinding } from './stamp.js';
import type { CertificateGatherer } from './validity/certificate-gatherer.js';
import { covers, type Stamp } from './validity/covering.js';
import { decideStamp } from './validity/decide-stamp.js';
import { explainStamp, type ClockVerdict } from './validity/explain-stamp.js';
import type { AskedToken, Cover } from './validity/stamp-facts.js';
import { warningsOfSignature } from './warnings.js';

export interface JudgeOptions {
  /**
   * Counts only confirmed stamps, whose time two sites have agreed with. A document is then dated by its
   * earliest confirmed stamp. Any other stamp gets `notShown` in place of a yes or a provisional answer, and
   * so does a document without a confirmed stamp.
   */
  readonly confirmed?: boolean;
  /** The present time. Without it, the `next` of a result is `wait` even if its `askAgainAt` has passed. */
  readonly now?: TaiNs;
  /** Supplies the facts about certificates and their revocation. */
  readonly certificates?: CertificateGatherer;
}

/** Its methods throw only what `askTaas` throws. */
export class StampJudge {
  readonly #askTaas: AskTaas;
  readonly #options: JudgeOptions;
  /** By the hash of the token's bytes, so that the answers keep no token in memory. */
  readonly #tokens = new Map<string, Promise<AskedToken>>();

  constructor(askTaas: AskTaas, options: JudgeOptions = {}) {
    this.#askTaas = askTaas;
    this.#options = options;
  }

  /** The result that all these stamps give together. @param found with at least one finding */
  async judgeDocument(name: string, found: FoundStamps): Promise<JudgedDocument> {
    const clocked = await this.#judgeStamps(name, found.findings, found.signatures ?? []);
    return concludeDocument(name, found, clocked, this.#options.now);
  }

  /** The result that the stamps inside the document give; null if there are none. */
  async judgeInside(document: FileWithStamps): Promise<JudgedDocument | null> {
    const inside = { ...document, findings: document.findings.filter(({ link }) => link === undefined) };
    return hasNoStamp(inside) ? null : this.judgeDocument(document.file.name, inside);
  }

  /** The result that each stamp file gives alone. Only as many are in memory as a document may have. */
  async judgeEach(document: FileWithStamps, links: readonly Link[]): Promise<readonly Candidate[]> {
    const candidates: Candidate[] = [];
    for (let at = 0; at < links.length; at += MAX_SIGNATURES) {
      const batch = links.slice(at, at + MAX_SIGNATURES);
      const isCompared = batch.every((link) => document.links.includes(link));
      const compared = isCompared ? document : await document.compareWith(batch);
      candidates.push(...(await this.#judgeAlone(compared, batch)));
    }
    return candidates;
  }

  /** Each stamp file is judged with the document's own validation data, and with the tokens that renew it. */
  async #judgeAlone(document: FileWithStamps, links: readonly Link[]): Promise<readonly Candidate[]> {
    const { file, findings, signatures = [] } = document;
    const findingsByLink = groupBy(findings, ({ link }) => link);
    const signaturesByLink = groupBy(signatures, ({ link }) => link);
    const renewalsByFile = groupBy(findings, ({ link }) => link?.via);
    const inside = [...findings, ...signatures].filter(({ link }) => link === undefined);
    const candidates: Candidate[] = [];
    for (const link of links) {
      const own = findingsByLink.get(link) ?? [outcomes.noStamp];
      const renewals = renewalsByFile.get(link.stampFile) ?? [];
      const clocked = await this.#judgeStamps(file.name, [...own, ...renewals], inside);
      const warnings = (signaturesByLink.get(link) ?? []).flatMap(warningsOfSignature);
      const alone = concludeDocument(file.name, { warnings, sha256: null }, clocked.slice(0, own.length));
      candidates.push({ link, alone });
    }
    return candidates;
  }

  /** @param carriers whose certificates and CRLs count too */
  async #judgeStamps(
    name: string,
    findings: readonly StampFinding[],
    carriers: readonly Found[],
  ): Promise<readonly Clocked[]> {
    const asked = new Map<Stamp, AskedToken>();
    const all: StampFinding[] = [];
    for (const finding of findings) all.push(await this.#noteToken(finding, asked));
    const certificates = await this.#options.certificates?.gather(asked, [...all, ...carriers], name);
    const demandsConfirmed = this.#options.confirmed === true;
    const clocks = new Map<StampFinding, ClockVerdict>();
    // Only stamps that are decided already can cover another, so no two stamps vouch for each other.
    const newestFirst = [...asked].reverse().sort(([a], [b]) => Number(b.time - a.time));
    for (const [stamp, token] of newestFirst) {
      const ofStamp = certificates?.get(stamp);
      const later = ofStamp === undefined ? [] : newestFirst.filter(([other]) => covers(other, stamp));
      const covering = later.flatMap(([other]) => asCover(other, clocks.get(other))).reverse();
      clocks.set(
        stamp,
        explainStamp(decideStamp({ token, certificates: ofStamp, covers: covering, demandsConfirmed })),
      );
    }
    return all.map((finding) => ({ finding, clock: clocks.get(finding) ?? null }));
  }

  /** A stamp that the TAAs cannot answer yet fails its document, because its answer may turn out to be No. */
  async #noteToken(finding: StampFinding, asked: Map<Stamp, AskedToken>): Promise<StampFinding> {
    if (!isStamp(finding) || !hasClockJudged(finding)) return finding;
    try {
      asked.set(
        finding,
        await cached(this.#tokens, contentKey(finding.bytes), () => this.#askAbout(finding)),
      );
      return finding;
    } catch (error) {
      if (!(error instanceof EvidenceNotReady)) throw error;
      const { reasons } = error;
      if (isWithoutDocument(finding)) return { ...finding, remarks: reasons };
      return { ...finding, fault: { answer: 'cannotTell', reasons } };
    }
  }

  async #askAbout({ token, bytes }: Stamp): Promise<AskedToken> {
    const ofTaas = await this.#askTaas(token, bytes);
    if (ofTaas !== null && ofTaas.isSignerUnknown !== true) return { isSignerKnown: true, ofTaas };
    const signature = checkOwnSignature(token);
    const isSound = signature === 'sound' || signature === 'noCertificate';
    // Only the log of a subscriber knows a signer, and still gives no verdict.
    const isOwnUnit = isSound && (await this.#askTaas.knowsSigner?.(token)) === true;
    return { isSignerKnown: false, ofTaas, signature, isOwnUnit };
  }
}

function asCover({ token }: Stamp, clock: ClockVerdict | undefined): readonly Cover[] {
  if (clock === undefined || !(isYes(clock.answer) || clock.answer === 'valid')) return [];
  return [{ at: token.seconds, validUntil: clock.validUntil ?? null }];
}
