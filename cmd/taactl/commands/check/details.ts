/** Prints the details of `taactl check --details` below the result. Whatever happens here, the answers and the exit code stay as they are. */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import { untranslated, type Line } from '#evidence/messages/text.js';
import { asClauses } from '#evidence/messages/render.js';
import { ProofError } from '#operations/auditor/evidence/leaf-proof.js';
import { CliError } from '#operations/cluster-client/errors.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { CheckedDocument } from '#verifier/documents/check.js';
import {
  linesOfDetails,
  linesOfFailure,
  linesOfForeignStamp,
  linesWithoutEvidence,
  linesWithoutGenesis,
  stampTitle,
  withoutDetailsLine,
} from '#verifier/documents/output/details/messages.js';
import {
  detailsOfStamp,
  isForDocument,
  judgedStamps,
  type JudgedStamp,
  type TaaDetails,
} from '#verifier/documents/output/details/stamps.js';
import type { Folder } from '#verifier/documents/folder.js';
import { byName } from '#verifier/documents/output/summary.js';
import { isMatching } from '#verifier/documents/rows.js';
import { renderFitted } from '../../../shared/output/layout.js';
import { renderFields } from '../../../shared/output/table.js';
import type { Session } from '../../cli/settings.js';
import { fingerprintLine } from '../cert/details.js';
import { detail, lineFields } from '../cert/moment-text.js';
import type { Evidence, EvidenceFlags, ProofSource } from './evidence.js';
import { proofPathOf } from './proofs.js';

type DetailsFlags = EvidenceFlags & { readonly confirmed: boolean };

/** The lines about one stamp that stand together: those of one TAA, or those that say why there are none. */
type Block = readonly Line[];

export class DetailsPrinter {
  readonly #flags: DetailsFlags;
  readonly #session: Session;
  readonly #language: Language;
  readonly #evidence: Evidence | (Evidence & ProofSource);
  /** Only the text is kept, because the evidence of a stamp takes tens of kilobytes. */
  readonly #texts: { readonly file: string; readonly text: string }[] = [];
  #documentsWithout = 0;

  constructor(
    flags: DetailsFlags,
    session: Session,
    language: Language,
    evidence: Evidence | (Evidence & ProofSource),
  ) {
    this.#flags = flags;
    this.#session = session;
    this.#language = language;
    this.#evidence = evidence;
  }

  /** Passes the documents on, and keeps the details of each. */
  async *collect(
    checked: AsyncIterable<CheckedDocument>,
    folder: Folder,
  ): AsyncGenerator<CheckedDocument, void> {
    for await (const document of checked) {
      yield document;
      if (document.result === null) continue;
      // The evidence says Yes about the token of an altered document too, and details would seem to vouch for that document.
      if (isMatching(document.result.integrity))
        await this.#keep(document, proofPathOf(document.file, folder));
      else this.#documentsWithout += 1;
    }
  }

  /** In the order of the table. */
  print(): void {
    const { stdout } = this.#session;
    for (const { text } of this.#texts.toSorted(byName)) stdout.write(text);
    if (this.#documentsWithout > 0)
      stdout.write(this.#fitted(() => `\n${withoutDetailsLine(this.#documentsWithout)[this.#language]}\n`));
  }

  async #keep(document: CheckedDocument, proofFile: string): Promise<void> {
    const file = document.file.name;
    const stamps = judgedStamps(document);
    for (const [i, stamp] of stamps.entries()) {
      const title = safeText(stampTitle(file, stamp, i + 1, stamps.length)[this.#language]);
      const blocks = await this.#blocksOf(stamp, proofFile);
      const fields = blocks.map((lines) => lineFields(lines, this.#language));
      const text = this.#fitted(
        () => `\n${title}\n${fields.map((one) => `\n${renderFields(one)}`).join('')}`,
      );
      this.#texts.push({ file, text });
    }
  }

  async #blocksOf(judged: JudgedStamp, proofFile: string): Promise<readonly Block[]> {
    if (!isForDocument(judged.row)) return [linesOfForeignStamp(judged.row)];
    const hasGenesis = this.#evidence.hasGenesis;
    if (!hasGenesis) return [linesWithoutGenesis(judged.row, proofFile)];
    let ofTaas: readonly TaaDetails[];
    try {
      ofTaas = await this.#fetch(judged);
    } catch (error) {
      // The check may have its answer from a coverage statement, and so may never have met this failure.
      if (error instanceof JudgeNotReady) return [linesOfFailure(asClauses(error.reasons, 'holder'))];
      if (error instanceof RpcError || error instanceof CliError || error instanceof ProofError)
        return [linesOfFailure(untranslated(error.message))];
      throw error;
    }
    if (ofTaas.length === 0) return [linesWithoutEvidence(judged, proofFile)];
    return ofTaas.map((details) => this.#blockOf(judged, details, proofFile));
  }

  async #fetch(judged: JudgedStamp): Promise<readonly TaaDetails[]> {
    const evidence = this.#evidence;
    if (!('partsFor' in evidence)) return [];
    const parts = await evidence.partsFor(judged.stamp.token, judged.stamp.bytes);
    const demands = { confirmed: this.#flags.confirmed, outsideDate: this.#flags.tsaRoots !== undefined };
    return detailsOfStamp(judged, parts, evidence.newPlainPools(), demands);
  }

  #blockOf(judged: JudgedStamp, details: TaaDetails, proofFile: string): Block {
    const { taa } = details;
    const { geneses } = this.#evidence;
    const isPinned = geneses.every(({ pinned }) => pinned);
    return [
      ...(geneses.length > 1 ? [detail(untranslated('TAA'), taa.name)] : []),
      ...linesOfDetails(judged, details, proofFile),
      fingerprintLine(taa.hash, !isPinned),
    ];
  }

  #fitted(render: () => string): string {
    return renderFitted(this.#session, this.#flags.output, render);
  }
}
