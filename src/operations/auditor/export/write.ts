/**
 * Exports the folder for an accreditation examiner: the dossier as pages, each record that it cites with its proof, the documents and the
 * samples (docs/reference/formats.md). The manifest is written last, so that an unfinished folder does not verify.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { withPath } from '#platform/files/atomic-file.js';
import type { EntryFacts } from '#reporting/compliance/core/cluster-facts.js';
import { encodeManifest, summaryOf } from '#reporting/compliance/core/manifest.js';
import { diagramNames } from '#reporting/compliance/core/dossier/configuration.js';
import type { Cover, EnclosedSample, SampleKind } from '#reporting/compliance/core/dossier/cover.js';
import { dossierHtml, pageNames } from '#reporting/compliance/core/dossier/index.js';
import type { ExportedEntry } from '#reporting/compliance/core/dossier/register.js';
import { isDocumentKind } from '#reporting/compliance/core/remedies.js';
import { rowsOf, type Table } from '#reporting/compliance/core/table.js';
import { jsonOf } from '#reporting/compliance/core/table-json.js';
import { decodeTexts } from '#state-machine/register/texts.js';
import { formatTlogProof } from '#evidence/log/tlog-proof.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { checkpointIn, fetchProvenLeaf } from '../evidence/leaf-proof.js';
import { viewRecord } from '../record-view.js';
import { languages, type Language } from '#base/language.js';
import { diagramOf } from './diagram.js';
import type { Log } from '../../cluster-client/log/log.js';

export const MANIFEST = 'MANIFEST';

export interface KeptDocument {
  readonly salt: Uint8Array;
  readonly bytes: Uint8Array;
  /** The leaf of a record that refers to the document. */
  readonly leaf: number;
}

export interface ExportSource extends Log {
  readonly genesis: Uint8Array;
  /** Resolves to null if the document was erased. */
  document(hash: Uint8Array): Promise<KeptDocument | null>;
}

/** An item of documents.json. */
export interface ListedDocument {
  readonly path: string;
  readonly salt: string;
  readonly record: string;
}

/** A paper of one subscriber, as a PDF in each language. */
export interface Sample extends Pick<EnclosedSample, 'label'> {
  readonly kind: SampleKind;
  readonly pdfs: Readonly<Record<Language, Uint8Array>>;
}

/** What the applicant adds to the log's evidence. */
export interface Application extends Pick<Cover, 'applicant'> {
  readonly samples: readonly Sample[];
}

export interface WrittenExport {
  readonly records: number;
  readonly documents: number;
  /** The SHA-256 of the manifest, hexadecimal. */
  readonly checksum: string;
}

const jsonFile = (value: unknown): Uint8Array => bytesOf(`${JSON.stringify(value, null, 2)}\n`);

export const readableRecord = (leaf: Uint8Array): Uint8Array => jsonFile(viewRecord(leaf));

class Folder {
  readonly summaries = new Map<string, string>();
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  write(path: string, bytes: Uint8Array): void {
    const file = join(this.#root, path);
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    try {
      writeFileSync(file, bytes, { flag: 'wx' });
    } catch (error) {
      throw withPath(error, file);
    }
    this.summaries.set(path, summaryOf(bytes));
  }
}

/**
 * @param root a directory that is empty or does not exist yet
 * @throws RpcError, ProofError, errors of the file system
 */
export async function writeExport(
  root: string,
  table: Table,
  evidence: ExportSource,
  { applicant, samples }: Application,
): Promise<WrittenExport> {
  const folder = new Folder(root);
  const findings = rowsOf(table).flatMap((row) => row.findings);
  const named = new Set(findings.flatMap((found) => found.entries));
  const listed: ListedDocument[] = [];
  const entries: ExportedEntry[] = [];
  const { facts, histories } = table.scene;
  // The examiner sees all work, and not only the best of it: also drills that failed, and entries that were closed as mistakes.
  for (const entry of facts.entries.filter(({ number, kind }) => named.has(number) || !isDocumentKind(kind)))
    entries.push(await writeEntry(folder, entry, evidence, listed));
  const steps = entries.flatMap(({ entry }) => histories.get(entry.number)?.steps ?? []);
  const leaves = new Set([
    ...findings.flatMap(({ records }) => records),
    ...steps.flatMap(({ leaf, approvals }) => [leaf, ...approvals]),
    ...table.reports.map(({ record }) => record.leaf),
    ...listed.map(({ record }) => Number(record)),
  ]);
  await writeRecords(
    folder,
    [...leaves].sort((a, b) => a - b),
    evidence,
  );
  folder.write('genesis', evidence.genesis);
  folder.write('documents.json', jsonFile(listed));
  folder.write('table.json', jsonFile(jsonOf(table)));
  const fingerprint = hexOf(verifyGenesis(evidence.genesis, nodeVerifier).hash);
  const cover = { applicant, fingerprint, samples: writeSamples(folder, samples) };
  for (const language of languages) {
    folder.write(diagramNames[language], bytesOf(diagramOf(table, language)));
    folder.write(pageNames[language], bytesOf(dossierHtml({ table, cover, entries }, language)));
  }
  const sums = [...folder.summaries].map(([path, summary]) => `${summary.slice(0, 64)}  ${path}\n`);
  folder.write('SHA256SUMS', bytesOf(sums.join('')));
  const manifest = encodeManifest(folder.summaries);
  folder.write(MANIFEST, manifest);
  return { records: leaves.size, documents: listed.length, checksum: hexOf(sha256(manifest)) };
}

/** Samples have their own folder, because every release's verifier demands a record for each file in `documents`. */
function writeSamples(folder: Folder, samples: readonly Sample[]): Cover['samples'] {
  const enclosed: Partial<Record<SampleKind, EnclosedSample>> = {};
  for (const { kind, label, pdfs } of samples) {
    const paths = { en: `samples/${kind}.en.pdf`, ja: `samples/${kind}.ja.pdf` };
    for (const language of languages) folder.write(paths[language], pdfs[language]);
    enclosed[kind] = { label, paths };
  }
  return enclosed;
}

/** A name that every file system accepts and that cannot escape the folder. The end is kept, because it holds the extension. */
const safeFileName = (name: string): string =>
  Array.from(name.normalize('NFC').replace(/[^\p{L}\p{N}._-]+/gu, '_'))
    .slice(-60)
    .join('')
    .replace(/\.+$/, '');

async function writeEntry(
  folder: Folder,
  entry: EntryFacts,
  evidence: ExportSource,
  listed: ListedDocument[],
): Promise<ExportedEntry> {
  const kept = entry.texts === null ? null : await evidence.document(entry.texts);
  const { title = '', files = [] } = (kept && decodeTexts(kept.bytes)) ?? {};
  const documents = [];
  for (const [place, hash] of entry.documents.entries()) {
    const name = files[place] ?? String(place + 1);
    const document = entry.readers === 'team' ? null : await evidence.document(hash);
    const path = `documents/${entry.number}/${place + 1}-${safeFileName(name)}`;
    const size = document?.bytes.length ?? entry.sizes[place] ?? 0;
    documents.push({ name, path: document === null ? null : path, size, hash: hexOf(hash) });
    if (document === null) continue;
    folder.write(path, document.bytes);
    listed.push({ path, salt: hexOf(document.salt), record: String(document.leaf) });
  }
  return { entry, title, documents };
}

/** @param leaves ascending */
async function writeRecords(folder: Folder, leaves: readonly number[], log: Log): Promise<void> {
  const { note, members } = await log.checkpoint((leaves.at(-1) ?? 0) + 1);
  const checkpoint = checkpointIn(note);
  folder.write('checkpoint', note);
  folder.write('members', members);
  for (const index of leaves) {
    const { leaf, path } = await fetchProvenLeaf(log, index, checkpoint);
    folder.write(`records/${index}.cbor`, leaf);
    folder.write(`records/${index}.json`, readableRecord(leaf));
    folder.write(`records/${index}.tlog-proof`, formatTlogProof({ index, path, checkpoint: note }));
  }
}
