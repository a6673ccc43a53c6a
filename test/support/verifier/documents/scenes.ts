/**
 * Plays the scenes in ../scenes. A scene has a title, a listing of files and flags, `----`, and the lines that a
 * check gives:
 *
 *     # an edited document beside its token is Altered
 *     a.txt       edited
 *     a.txt.tsr   token(invoice, 10)
 *     ----
 *     a.txt: altered, 10 April
 *
 * Two spaces end a name. `x.zip/a.txt` lies in a ZIP file, and `a.txt <- b.txt` was given to the page as `b.txt`.
 * The contents are a word, which stands for itself, `@NAME` of an earlier file, or a call of one of `makers`. A
 * number is a day of April 2026, also in the flag `--on 10`, which limits the report to that day.
 *
 * A line has the answer, the date, the number of rows unless that is 1, and the warnings. An expected line may end
 * with reason codes in brackets, which the result must have.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NS_PER_MS, type TaiNs } from '#base/time/types.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { carriedCertificates } from '#evidence/time-stamp-token.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import type { DocumentResult } from '#verifier/documents/rows.js';
import { readSignedData, readSignerInfo } from '#verifier/documents/signatures/signed-data.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import {
  april,
  askOn,
  eachResult,
  replaced,
  requestFor,
  tokenOver,
  trustingJudge,
  withAnswer,
} from './documents.js';
import { appendRevision, stream, withAmountChanged, withStamp, withValidationData } from './pdf-updates.js';
import {
  attribute,
  bareTokenOver,
  SIGNATURE_TIME_STAMP,
  signatureOf,
  signatureOver,
  signerOver,
} from './signatures.js';
import { zipOf } from './zip.js';

const validity = { notBefore: 1e9, notAfter: 2e9 };
const units = {
  doubted: createUnit('Doubted TSA', validity),
  unknown: createUnit('Unknown TSA', validity),
  stolen: createUnit('Stolen TSA', validity),
};

const tokenOf =
  (unit: keyof typeof units) =>
  (bytes: Uint8Array, day = 1) =>
    answerTimeStampRequest(requestFor(bytes), units[unit], BigInt(Date.UTC(2026, 3, day)) * NS_PER_MS);

const judge: AskTaas = async (token, bytes) => {
  const isOf = (unit: keyof typeof units): boolean =>
    carriedCertificates(token).some(({ der }) => Buffer.from(der).equals(units[unit].certificate));
  const verdict = isOf('unknown') ? null : await trustingJudge(token, bytes);
  if (verdict === null) return null;
  if (isOf('stolen')) return { ...verdict, theftReportedAt: april(29) };
  return isOf('doubted') ? withAnswer(verdict, 'inDoubt') : verdict;
};

const stampedOn = (day: number) => ({
  unsigned: (value: Uint8Array) => [attribute(SIGNATURE_TIME_STAMP, bareTokenOver(value, day))],
});

const makers = {
  /** A token with a Yes. */
  token: tokenOver,
  doubted: tokenOf('doubted'),
  /** Of a TSA that the evidence does not know. */
  unknown: tokenOf('unknown'),
  /** A Yes with the warning `stolenKey`. */
  stolen: tokenOf('stolen'),
  /** The token with a wrong signature. */
  damaged: (token: Uint8Array) => token.with(-3, (token.at(-3) ?? 0) ^ 1),
  cut: (bytes: Uint8Array) => bytes.subarray(0, 200),
  refusal: () => Buffer.from('30053003020102', 'hex'),
  /** A detached signature, which has a stamp if a day is given. */
  signature: (bytes: Uint8Array, day?: number) =>
    signatureOver(bytes, day === undefined ? {} : stampedOn(day)),
  /** A detached signature with a stamp, and a second signer who has signed other bytes. */
  withSignerOf: (bytes: Uint8Array, other: Uint8Array, day: number) =>
    signatureOf([signerOver(bytes, stampedOn(day)), signerOver(other)]),
  /** A CAdES file that holds the document. */
  signed: (bytes: Uint8Array, day: number) => signatureOver(bytes, { isAttached: true, ...stampedOn(day) }),
  signatureValue: (file: Uint8Array) => readSignerInfo(readSignedData(file).signers[0]).signature,
  /** An invoice with a document time-stamp. */
  pdf: (day: number) => stampedPdf(askOn(day)),
  restamped: (pdf: Uint8Array, day: number) => withStamp(pdf, askOn(day)),
  withValidationData: (pdf: Uint8Array) => withValidationData(pdf),
  /** A later revision changes the amount. */
  revised: withAmountChanged,
  overwritten: (pdf: Uint8Array) => replaced(pdf, '10000 yen', '90000 yen'),
  /** A later revision adds the copy of the document that LibreOffice opens. */
  withOfficeCopy: (pdf: Uint8Array) =>
    appendRevision(
      pdf,
      { 99: stream('a copy') },
      { trailer: '/Root 1 0 R /AdditionalStreams [/odt 99 0 R]' },
    ),
  /** Digits follow the token in `/Contents`. */
  withDigitsAfterToken: (pdf: Uint8Array) => replaced(pdf, '00000000>', '90000000>'),
  withLineEndsInToken: (pdf: Uint8Array) => replaced(pdf, /(Contents <\w{9})(\w*)00>/, '$1\r\n$2>'),
  /** The token of a PDF's first stamp. */
  tokenIn: (pdf: Uint8Array) =>
    Buffer.from(/\/Contents <(\w+)>/.exec(Buffer.from(pdf).toString('latin1'))?.[1] ?? '', 'hex'),
};

type Maker = (...values: readonly unknown[]) => Uint8Array | Promise<Uint8Array>;

class Listing {
  readonly #files = new Map<string, Uint8Array>();
  readonly #givenNames = new Map<string, string>();

  async add(line: string): Promise<void> {
    const [names = '', contents = ''] = line.split(/ {2,}/);
    const [name = '', givenName] = names.split(' <- ');
    if (givenName !== undefined) this.#givenNames.set(name, givenName);
    const words = [...contents.matchAll(/@[^,)]+|\w+\(?|\)/g)].map(([word]) => word);
    this.#files.set(name, (await this.#evaluate(words)) as Uint8Array);
  }

  get files(): readonly DocumentFile[] {
    const names = new Set([...this.#files.keys()].map((name) => /^.*?\.zip(?=\/)/.exec(name)?.[0] ?? name));
    return [...names].map((name) => {
      const source = bytesSource(this.#contentsOf(name));
      return { name, givenName: this.#givenNames.get(name) ?? name, open: () => Promise.resolve(source) };
    });
  }

  #contentsOf(name: string): Uint8Array {
    const packed = [...this.#files].filter(([path]) => path.startsWith(`${name}/`));
    if (packed.length > 0) return zipOf(packed.map(([path, bytes]) => [path.slice(name.length + 1), bytes]));
    const bytes = this.#files.get(name);
    if (bytes === undefined) throw new Error(`the scene has no earlier file ${name}`);
    return bytes;
  }

  async #evaluate(words: string[]): Promise<unknown> {
    const word = words.shift() ?? '';
    if (word.startsWith('@')) return this.#contentsOf(word.slice(1));
    if (!word.endsWith('(')) return /^\d+$/.test(word) ? Number(word) : Buffer.from(word);
    const values: unknown[] = [];
    while (words.length > 0 && words[0] !== ')') values.push(await this.#evaluate(words));
    words.shift();
    return (makers[word.slice(0, -1) as keyof typeof makers] as Maker)(...values);
  }
}

export interface Scene {
  readonly title: string;
  readonly listing: readonly string[];
  readonly expected: readonly string[];
}

export function readScenes(): readonly Scene[] {
  const folder = join(findPackageRoot(), 'test/support/verifier/scenes');
  const linesOf = (text = ''): readonly string[] => text.split('\n').filter((line) => line !== '');
  return readdirSync(folder).flatMap((file) =>
    readFileSync(join(folder, file), 'utf8')
      .split(/^# /m)
      .slice(1)
      .map((text) => {
        const [before, after] = text.split('\n----\n');
        const [title = '', ...listing] = linesOf(before);
        return { title, listing, expected: linesOf(after) };
      }),
  );
}

const dayOf = (time: TaiNs): bigint => (time - april(1)) / (april(2) - april(1)) + 1n;

function lineOf(
  { file, answer, time, rows, warnings, reasonCodes }: DocumentResult,
  expected: string,
): string {
  const words = [
    answer,
    ...(time === null ? [] : [`${dayOf(time)} April`]),
    ...(rows.length === 1 ? [] : [`${rows.length} rows`]),
    ...warnings.map(({ code }) => code),
  ];
  const codes = reasonCodes.filter((code) => expected.includes(code));
  return `${file}: ${words.join(', ')}${codes.length === 0 ? '' : ` [${codes.join(' ')}]`}`;
}

/** The lines of the check, sorted. */
export async function playScene(
  { listing, expected }: Scene,
  isReversed: boolean,
): Promise<readonly string[]> {
  const folder = new Listing();
  for (const line of listing.filter((one) => !one.startsWith('--'))) await folder.add(line);
  const day = listing.find((line) => line.startsWith('--on '))?.slice('--on '.length);
  const period = day === undefined ? {} : { from: april(Number(day)), until: april(Number(day) + 1) };
  const files = isReversed ? folder.files.toReversed() : folder.files;
  const results = await Array.fromAsync(eachResult(files, judge, period));
  const expectedOf = (file: string): string => expected.find((line) => line.startsWith(`${file}: `)) ?? '';
  return results.map((result) => lineOf(result, expectedOf(result.file))).sort();
}
