/** Gives the same files to each interface of the verifier, and converts the answers to one form. The code of verify.html runs in this process. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { summariseCertificate } from '#evidence/answer/certificate.js';
import { chooseNextStep } from '#evidence/answer/next-step.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { Verifier } from '#verifier/index.js';
import { bannerOfDocuments } from '#verifier/pages/banner/documents.js';
import { checkOnPage } from '#verifier/pages/checking.js';
import {
  findPrintedCertificate,
  readGivenFile,
  withClaimedDocuments,
  type PageFile,
} from '#verifier/pages/given-files.js';
import type { Banner } from '#verifier/pages/banner/banner.js';
import { requireBrief, savedPage } from './pages/banners.js';
import { answerRequest, type VerifyOutcome } from '#verifier/pages/outcome.js';
import { bannerOfAudits } from '#verifier/pages/banner/audits.js';
import { withFiles } from '#verifier/pages/same-names.js';
import { bytesSource } from '#verifier/documents/source.js';
import { taactl } from '../taactl/run.js';
import { onDate } from '../today.js';
import { zipOf } from './documents/zip.js';

export type NamedFiles = Readonly<Record<string, Uint8Array>>;

export interface Said {
  /** `refused` if the interface gives a refusal or a prompt in place of an answer. */
  readonly answer: string;
  readonly next: string | null;
  readonly overdue: string | null;
}

export interface SaidAboutOne extends Said {
  readonly exitCode?: number;
  /** The files that were set aside. */
  readonly setAside: readonly string[];
}

export interface SaidAboutDocuments {
  readonly results: Readonly<Record<string, Said>>;
  /** Every file that has a result, or that is named as used or as set aside. */
  readonly named: readonly string[];
  readonly setAside: readonly string[];
  readonly exitCode?: number;
  readonly banner?: Banner;
}

/** What a check of documents reports, in the JSON of `taactl check` and in the record of the page. */
interface Report {
  readonly documents: readonly (Said & { readonly file: string })[];
  readonly usedEvidence?: readonly string[];
  readonly strayProofs?: readonly string[];
  readonly skipped: readonly string[];
}

const refusal = { answer: 'refused', next: null, overdue: null, setAside: [] };

function summarise(
  report: Report,
  stampFiles: readonly string[],
  setAside: readonly string[],
  prefix = '',
): SaidAboutDocuments {
  const { documents, usedEvidence = [], strayProofs = [], skipped } = report;
  const short = (name: string): string => name.slice(prefix.length);
  const others = [...stampFiles, ...usedEvidence, ...strayProofs, ...skipped, ...setAside];
  return {
    results: Object.fromEntries(
      documents.map(({ file, answer, next, overdue }) => [short(file), { answer, next, overdue }]),
    ),
    named: [...documents.map(({ file }) => file), ...others].map(short),
    setAside: setAside.map(short),
  };
}

/** A reader who trusts one TAA, and whose clock shows `date`. */
export class Reader {
  readonly #genesis: Uint8Array;
  readonly #date: Date;
  readonly #now: TaiNs;

  constructor(genesis: Uint8Array, date: Date) {
    this.#genesis = genesis;
    this.#date = date;
    this.#now = taiFromDate(date.getTime());
  }

  verifier(): Verifier {
    return new Verifier({ genesis: this.#genesis, fingerprint: hashGenesisFile(this.#genesis).fingerprint });
  }

  /** Runs a command in a folder with these files. @param words the names of the files, and `.`, become paths */
  async taactl(files: NamedFiles, words: readonly string[]) {
    const root = mkdtempSync(join(tmpdir(), 'taa-reader-'));
    const folder = join(root, 'files');
    try {
      for (const [name, bytes] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, name)), { recursive: true });
        writeFileSync(join(folder, name), bytes);
      }
      writeFileSync(join(root, 'genesis'), this.#genesis);
      const paths = words.map((word) => (word in files || word === '.' ? join(folder, word) : word));
      const ran = await onDate(this.#now, () => taactl([...paths, '--genesis', join(root, 'genesis')]));
      return { ...ran, prefix: `${folder}/` };
    } finally {
      rmSync(root, { recursive: true });
    }
  }

  async check(files: NamedFiles, ...flags: readonly string[]): Promise<SaidAboutDocuments> {
    const { json, code, prefix } = await this.taactl(files, ['check', '.', '-o', 'json', ...flags]);
    const report = json() as unknown as Report & Record<'rows' | 'refusedEvidence', { file: string }[]>;
    const namesIn = (list: readonly { file: string }[]) => list.map(({ file }) => file);
    return {
      ...summarise(report, namesIn(report.rows), namesIn(report.refusedEvidence), prefix),
      exitCode: code,
    };
  }

  /** `Verifier` takes one document, so the files travel in a ZIP file. None of them may be a ZIP file itself. */
  async checkInVerifier(files: NamedFiles): Promise<SaidAboutDocuments> {
    const bytes = zipOf(Object.entries(files));
    const answer = await this.verifier().checkDocument({ name: 'all.zip', bytes }, this.#date);
    const setAside = answer.refusedEvidence.map(({ file }) => file);
    // The answer for a document includes its stamp files.
    const stampFiles = Object.keys(files)
      .filter((name) => name.endsWith('.tsr'))
      .map((name) => `all.zip/${name}`);
    return summarise({ ...answer, documents: answer.contents }, stampFiles, setAside, 'all.zip/');
  }

  /** @param token its name among the files; without it, the files are those of a certificate */
  async certVerify(files: NamedFiles, token?: string, ...flags: readonly string[]): Promise<SaidAboutOne> {
    const given = Object.keys(files).filter((name) => name !== token);
    const question = token === undefined ? [] : ['--token', token];
    const { out, json, code, prefix } = await this.taactl(files, [
      'cert',
      'verify',
      ...given,
      ...question,
      ...flags,
      '-o',
      'json',
    ]);
    if (out === '' || json()['verified'] !== true) return { ...refusal, exitCode: code };
    const { answer, next, overdue, refusedEvidence } = json() as unknown as Said & {
      refusedEvidence: { file: string }[];
    };
    return {
      answer,
      next,
      overdue,
      exitCode: code,
      setAside: refusedEvidence.map(({ file }) => file.slice(prefix.length)),
    };
  }

  /** @param choices the visitor gives them one after the other */
  async checkOnPage(...choices: readonly NamedFiles[]): Promise<SaidAboutDocuments> {
    const { files, outcome } = await this.#openPage(choices);
    if (outcome.is !== 'documents')
      return { results: {}, named: [], setAside: [], banner: this.#bannerOf(outcome) };
    const period = { checkedAt: this.#now, from: null, until: null };
    const checked = await checkOnPage({ files, trusted: outcome.trusted, pools: null, ...period });
    const { record } = checked;
    const stampFiles = record.documents.flatMap(({ rows }) => rows.map(({ file }) => file));
    const banner = requireBrief(bannerOfDocuments(record, outcome.distrust, savedPage));
    return { ...summarise(record, stampFiles, [...record.refusedEvidence.keys()]), banner };
  }

  #bannerOf(outcome: VerifyOutcome): Banner {
    return requireBrief(bannerOfAudits(outcome, this.#now, savedPage));
  }

  /** For a token or a certificate. The answer is `documents` if the page takes one of the files for a document. */
  async askPage(files: NamedFiles): Promise<SaidAboutOne & { readonly banner: Banner }> {
    const { outcome } = await this.#openPage([files]);
    const banner = this.#bannerOf(outcome);
    if (outcome.is === 'documents') return { ...refusal, answer: 'documents', banner };
    if (!('setAside' in outcome)) return { ...refusal, banner };
    const setAside = outcome.setAside.flatMap(({ name }) => name ?? []);
    if (!('verdict' in outcome)) {
      const { answer, overdue = null } = outcome.judged;
      return {
        answer,
        next: chooseNextStep(summariseCertificate(outcome.judged)),
        overdue,
        setAside,
        banner,
      };
    }
    if (outcome.verdict === null) return { ...refusal, banner };
    const { answer, overdue = null } = outcome.verdict;
    return { answer, next: chooseNextStep(outcome.verdict, this.#now), overdue, setAside, banner };
  }

  /** Takes the steps of check-page.ts. */
  async #openPage(choices: readonly NamedFiles[]) {
    let files: readonly PageFile[] = [];
    for (const choice of choices) {
      const added = Object.entries(choice).map(([name, bytes]) =>
        readGivenFile({ name, open: () => Promise.resolve(bytesSource(bytes)) }),
      );
      files = await withFiles(files, await Promise.all(added));
    }
    const sorted = await withClaimedDocuments(files);
    const printed = await findPrintedCertificate(sorted);
    const request = { files: sorted, printed, builtIn: { genesis: this.#genesis }, at: '', published: '' };
    return { files, outcome: answerRequest(request, this.#now) };
  }
}
