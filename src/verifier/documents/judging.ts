/**
 * The second step of a check: asks the TAAs and the certificates about the stamps of each document. The TAAs are
 * asked once about each token. Certificates and CRLs within a document count only for that document, so
 * revocation is judged for each.
 */

import { contentKey } from '#base/caches/remember.js';
import type { TaiNs } from '#base/time/types.js';
import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import type { Candidate } from './concluding/counting.js';
import type { FoundStamps } from './document-stamps.js';
import { hasNoStamp, type FileWithStamps } from './folder-stamps.js';
import { MAX_SIGNATURES } from './limits.js';
import type { Link } from './matching/detached.js';
import { cached, groupBy } from './names.js';
import { outcomes } from './outcomes.js';
import { concludeDocument, type JudgedDocument } from './result.js';
import { judgeClock, type ClockVerdict } from './stamp-row.js';
import { hasClockJudged, isStamp, isWithoutDocument, type Found, type StampFinding } from './stamp.js';
import type { CertificateJudge, Clocked } from './validity/certificate-judge.js';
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
  /** Adds what certificates and their revocation say to the answers of the judge. */
  readonly certificates?: CertificateJudge;
}

/** Its methods throw only what the judge throws. */
export class StampJudge {
  readonly #judge: Judge;
  readonly #options: JudgeOptions;
  /** By the hash of the token's bytes, so that the answers keep no token in memory. */
  readonly #clocks = new Map<string, Promise<ClockVerdict>>();

  constructor(judge: Judge, options: JudgeOptions = {}) {
    this.#judge = judge;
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
    const byTaas: Clocked[] = [];
    for (const finding of findings) byTaas.push(await this.#askTaas(finding));
    return (await this.#options.certificates?.judge(byTaas, carriers, name)) ?? byTaas;
  }

  /** A stamp that the judge cannot answer yet fails its document, because its answer may turn out to be No. */
  async #askTaas(finding: StampFinding): Promise<Clocked> {
    if (!isStamp(finding) || !hasClockJudged(finding)) return { finding, clock: null };
    const ask = (): Promise<ClockVerdict> =>
      judgeClock(finding, this.#judge, this.#options.confirmed === true);
    try {
      return { finding, clock: await cached(this.#clocks, contentKey(finding.bytes), ask) };
    } catch (error) {
      if (!(error instanceof JudgeNotReady)) throw error;
      const { reasons } = error;
      if (isWithoutDocument(finding)) return { finding: { ...finding, remarks: reasons }, clock: null };
      return { finding: { ...finding, fault: { answer: 'cannotTell', reasons } }, clock: null };
    }
  }
}
