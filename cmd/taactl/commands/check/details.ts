/** Collects the details of `taactl check --details`, and prints them below the result. */

import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { untranslated, type Bilingual, type Line } from '#evidence/messages/text.js';
import { asClauses } from '#evidence/messages/render.js';
import { ProofError } from '#operations/auditor/evidence/leaf-proof.js';
import { CliError } from '#operations/cluster-client/errors.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { CheckedDocument } from '#verifier/documents/check.js';
import type { Folder } from '#verifier/documents/folder.js';
import {
  gatherDetails,
  type DetailsBlock,
  type DetailsSource,
  type StampDetails,
} from '#verifier/documents/output/details/document.js';
import { stampTitle, withoutDetailsLine } from '#verifier/documents/output/details/messages.js';
import { byName, hasSeveralTaas } from '#verifier/documents/output/summary.js';
import type { CheckRecord } from '#verifier/documents/record.js';
import type { DocumentResult } from '#verifier/documents/rows.js';
import { renderFitted } from '../../../shared/output/layout.js';
import { renderFields } from '../../../shared/output/table.js';
import type { Session } from '../../cli/settings.js';
import { fingerprintLine } from '../cert/details.js';
import { detail, lineFields } from '../cert/moment-text.js';
import type { Evidence, EvidenceFlags, ProofSource } from './evidence.js';

type DetailsFlags = EvidenceFlags & { readonly confirmed: boolean };

export class CheckDetails {
  readonly ofDocuments = new Map<DocumentResult, readonly StampDetails[]>();
  readonly #flags: DetailsFlags;
  readonly #source: DetailsSource;

  constructor(flags: DetailsFlags, evidence: Evidence | (Evidence & ProofSource), folder: Folder) {
    this.#flags = flags;
    this.#source = {
      folder,
      hasGenesis: evidence.hasGenesis,
      demands: { confirmed: flags.confirmed, outsideDate: flags.tsaRoots !== undefined },
      evidence: 'partsFor' in evidence ? evidence : null,
      explainFailure,
    };
  }

  /** Passes the documents on, and keeps the details of each. */
  async *collect(checked: AsyncIterable<CheckedDocument>): AsyncGenerator<CheckedDocument, void> {
    for await (const document of checked) {
      yield document;
      const details = await gatherDetails(document, this.#source);
      if (document.result !== null && details !== null) this.ofDocuments.set(document.result, details);
    }
  }

  /** In the order of the table. */
  print(session: Session, record: CheckRecord, language: Language): void {
    const write = (render: () => string) =>
      session.stdout.write(renderFitted(session, this.#flags.output, render));
    for (const result of record.documents.toSorted(byName)) {
      const stamps = this.ofDocuments.get(result) ?? [];
      for (const [i, { row, blocks }] of stamps.entries()) {
        const title = safeText(stampTitle(result.file, row, i + 1, stamps.length)[language]);
        const fields = blocks.map((block) => lineFields(linesOf(block, record), language));
        write(() => `\n${title}\n${fields.map((one) => `\n${renderFields(one)}`).join('')}`);
      }
    }
    const without = record.documents.length - this.ofDocuments.size;
    if (without > 0) write(() => `\n${withoutDetailsLine(without)[language]}\n`);
  }
}

function explainFailure(error: unknown): Bilingual | null {
  if (error instanceof EvidenceNotReady) return asClauses(error.reasons, 'holder');
  const isOfLog = error instanceof RpcError || error instanceof CliError || error instanceof ProofError;
  return isOfLog ? untranslated(error.message) : null;
}

function linesOf({ taa, lines }: DetailsBlock, record: CheckRecord): readonly Line[] {
  if (taa === null) return lines;
  const isPinned = record.geneses.every(({ pinned }) => pinned);
  return [
    ...(hasSeveralTaas(record) ? [detail(untranslated('TAA'), taa.name)] : []),
    ...lines,
    fingerprintLine(taa.hash, !isPinned),
  ];
}
