/** Builds documents stamped by units that an OpenSSL CA has certified, and checks them with `taactl check`, verify.html and `Verifier`. */

import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ExecutionContext } from 'ava';
import type { PosixSeconds } from '#base/calendar.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { bytesSource } from '#verifier/documents/source.js';
import { Verifier } from '#verifier/index.js';
import { bannerOfDocuments } from '#verifier/pages/banner/documents.js';
import { checkOnPage } from '#verifier/pages/checking.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { answerRequest } from '#verifier/pages/outcome.js';
import { readRootChoice, trustedRootsIn } from '#verifier/pages/roots.js';
import { directoryFor } from '../directory-for.js';
import type { Holder } from '../evidence/openssl-ca.js';
import { taactl } from '../taactl/run.js';
import { onDate } from '../today.js';
import { pdfText, withValidationData } from './documents/pdf-updates.js';
import { savedPage } from './pages/banners.js';

export type Files = Readonly<Record<string, Uint8Array>>;

/** A TSA that answers with this unit, and whose clock shows this time. */
export const tsaOf =
  ({ certificate, key }: Holder, at: PosixSeconds) =>
  (request: Uint8Array): Uint8Array =>
    answerTimeStampRequest(request, { certificate, key, root: certificate }, BigInt(at) * NS_PER_S);

export const invoiceOf = async (unit: Holder, at: PosixSeconds, comment = ''): Promise<Uint8Array> =>
  (await stampedPdf(tsaOf(unit, at), comment)) as Uint8Array;

/** Adds a document security store. */
export const withStore = (pdf: Uint8Array, ...items: readonly Uint8Array[]): Uint8Array =>
  withValidationData(pdf, items.map(pdfText));

export interface Question {
  readonly now: PosixSeconds;
  readonly genesis?: Uint8Array;
  readonly roots?: Uint8Array;
}

export interface Said {
  readonly rows: readonly number[];
  readonly file: string;
  readonly answer: string;
  readonly next: string;
  readonly reasonCodes: readonly string[];
  readonly warnings: readonly { readonly code: string; readonly text: string }[];
  readonly time: string;
  readonly askAgainAt: string | null;
  readonly validUntil: string | null;
  readonly revocationKnownAt: string | null;
  readonly reason: string;
  readonly tsa: string | null;
}

/** Runs `taactl check` on a folder with these files. */
export async function checkFiles(
  t: ExecutionContext,
  files: Files,
  { now, genesis, roots }: Question,
  flags: readonly string[] = [],
  environment: Record<string, string> = {},
) {
  const root = mkdtempSync(join(directoryFor(t), 'check-'));
  const write = (name: string, bytes: Uint8Array): string => {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), bytes);
    return join(root, name);
  };
  for (const [name, bytes] of Object.entries(files)) write(`files/${name}`, bytes);
  const words = [
    ...['check', join(root, 'files'), ...flags],
    ...(genesis === undefined ? [] : ['--genesis', write('genesis', genesis)]),
    ...(roots === undefined ? [] : ['--roots', write('roots', roots)]),
  ];
  const ran = await onDate(taiFromDate(now * 1000), () => taactl(words, environment));
  const documents = (): readonly Said[] =>
    (ran.json()['documents'] as Said[]).map((one) => ({
      ...one,
      file: one.file.slice(`${root}/files/`.length),
    }));
  return { ...ran, documents };
}

/** Asserts that all three interfaces say the same. @returns what they say about each document, and about the first */
export async function askEverywhere(t: ExecutionContext, files: Files, question: Question) {
  const { genesis, roots } = question;
  const date = new Date(question.now * 1000);
  const ran = await checkFiles(t, files, question, ['-o', 'json']);
  const documents = ran.documents();
  const gist = (all: readonly Pick<Said, 'file' | 'answer' | 'next' | 'reasonCodes'>[]) =>
    Object.fromEntries(all.map(({ file, answer, next, reasonCodes }) => [file, [answer, next, reasonCodes]]));

  const taa = genesis && { genesis, fingerprint: hashGenesisFile(genesis).fingerprint };
  const verifier = new Verifier(taa ? { ...taa, roots: roots && [roots] } : { roots: [roots as Uint8Array] });
  const given = Object.entries(files).map(([name, bytes]) => ({ name, open: () => bytes }));
  t.deepEqual(gist(await Array.fromAsync(verifier.checkFiles(given, date))), gist(documents), 'Verifier');

  const onDisk = (name: string, bytes: Uint8Array) => ({
    name,
    open: () => Promise.resolve(bytesSource(bytes)),
  });
  const chosen = await Promise.all(
    Object.entries(files).map(([name, bytes]) => readGivenFile(onDisk(name, bytes))),
  );
  const choice = await readRootChoice(roots === undefined ? [] : [onDisk('roots', roots)]);
  if ('reason' in choice) throw new Error('the page refuses the roots');
  const trust = trustedRootsIn(choice);
  const checkedAt = taiFromDate(date.getTime());
  const outcome = answerRequest(
    { files: chosen, builtIn: { genesis }, at: '', published: '', ...trust },
    checkedAt,
  );
  if (outcome.is !== 'documents') throw new Error(`the page sees no documents: ${outcome.is}`);
  const period = { checkedAt, from: null, until: null };
  const checked = await checkOnPage({
    files: chosen,
    trusted: outcome.trusted,
    pools: null,
    ...period,
    ...trust,
  });
  t.deepEqual(gist(checked.record.documents), gist(documents), 'the page');
  const banner = bannerOfDocuments(checked.record, outcome.distrust, savedPage);
  const answers = Object.fromEntries(documents.map(({ file, answer }) => [file, answer]));
  return {
    ...(documents[0] as Said),
    answers,
    exitCode: ran.code,
    note: ran.json()['note'] as string,
    banner,
  };
}
