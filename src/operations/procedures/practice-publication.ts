/** Publishes the TAA policy: records a new version as a change of its register entry, and exports the pages for a web server. */

import type { Order } from '#state-machine/orders/index.js';
import { bytesOf } from '#base/bytes.js';
import { dayText } from '#platform/files/written-day.js';
import { type DocumentMaker, fetchDocument } from '../cluster-client/documents.js';
import { isRepetition, pageName, pageOf } from '#reporting/practice/page.js';
import type { PracticeTerms } from '#reporting/practice/terms.js';
import {
  encodeVersion,
  MAX_SUMMARY,
  MAX_URL,
  nextVersion,
  type PracticeVersion,
} from '#reporting/practice/version.js';
import { MAX_FILES } from '#state-machine/register/entry.js';
import { policyTitle } from '#state-machine/register/policy-title.js';
import { resolveResponsible, fetchKnownNames } from '../operator/register/entry-names.js';
import { parseDay, keptDocuments, withTexts, nextStepOf } from '../operator/register/entries.js';
import {
  fetchPublishedPractice,
  fetchPracticeTerms,
  type PublishedPractice,
  type PracticeSource,
  fetchVersions,
} from './practice-versions.js';
import type { ClusterAccess } from '../cluster-client/connection.js';
import { usageError } from '../cluster-client/errors.js';
import { sendDocuments, textsDocument } from '../operator/register/entry-documents.js';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { readInstant } from '#platform/files/written-instant.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { makePublicDirectory, writePublicFile } from '#platform/files/atomic-file.js';
import { refuseExisting } from '../operator/new-files.js';

export interface PublicationInput {
  readonly url?: string | undefined;
  readonly from?: string | undefined;
  readonly summary?: string | undefined;
  readonly responsible?: string | undefined;
}

const JST_MS = 9 * 3_600_000;
const todayInJapan = (): number => Math.floor((Date.now() + JST_MS) / 86_400_000);

/**
 * The version that publishing these texts now would create.
 * @throws CliError usage
 */
export function versionOf(
  input: PublicationInput,
  written: readonly PracticeSource[],
  last: PracticeVersion | null,
  terms: PracticeTerms,
): PracticeVersion {
  const { summary = '' } = input;
  if (summary.length > MAX_SUMMARY) throw usageError(`--summary has at most ${MAX_SUMMARY} characters`);
  const from = input.from === undefined ? todayInJapan() : parseDay('--from', input.from);
  if (from < todayInJapan()) throw usageError('--from: a policy cannot be in force before it is published');
  return nextVersion(last, { from, summary, url: urlOf(input.url ?? last?.url ?? '') }, written, terms);
}

/** @throws CliError usage */
function urlOf(text: string): string {
  if (text === '') return text;
  const url = URL.parse(text.trim());
  if (url === null || !['https:', 'http:'].includes(url.protocol) || url.href.length > MAX_URL)
    throw usageError(`--url: ${text} is not the URL of a page; write it like https://taa.example.jp/policy/`);
  if (url.username !== '' || url.password !== '')
    throw usageError('--url: everybody must be able to read the page; give an address without a password');
  return url.href;
}

/** Sends the version and its page to the nodes. @returns the order that puts them in force @throws CliError usage */
export async function preparePublication(
  connected: ClusterAccess,
  input: PublicationInput,
  written: readonly PracticeSource[],
  make: DocumentMaker,
): Promise<Order> {
  const published = await fetchPublishedPractice(connected);
  const newest = published?.newest ?? null;
  const entry = published === null ? null : await withTexts(connected, published.entry);
  const version = versionOf(input, written, newest, await fetchPracticeTerms(connected));
  const lastPage = newest === null ? null : await fetchDocument(connected.connection, newest.page);
  requirePublishable(version, input, published, lastPage);
  const page = make(bytesOf(pageOf(version)));
  const before = newest === null ? null : (entry?.documents[0] ?? null);
  const document = make(encodeVersion({ ...version, page: page.hash, before }));
  const who =
    input.responsible === undefined
      ? entry
      : resolveResponsible(input.responsible, await fetchKnownNames(connected));
  // The oldest files drop out of the entry's list; later versions still refer to them.
  const kept = entry === null ? [] : keptDocuments(entry);
  const files = [
    { hash: document.hash, name: `version-${version.number}.cbor` },
    { hash: page.hash, name: pageName(version.number) },
    ...kept,
  ].slice(0, MAX_FILES);
  const title = policyTitle(version.number);
  const texts = textsDocument(
    { title, people: who?.people ?? '', note: version.summary, files: files.map(({ name }) => name) },
    make,
  );
  await sendDocuments(connected, [page, document, texts]);
  const fields = {
    responsible: who?.responsible ?? null,
    from: version.from,
    since:
      input.from === undefined ? null : readInstant(`${dayText(version.from)}T00:00+09:00`, builtinLeapTable),
    documents: files.map(({ hash }) => hash),
    texts: texts.hash,
  };
  return entry === null
    ? { command: 'openEntry', entries: [{ kind: 'taa-policy', fields }] }
    : {
        command: 'changeEntry',
        ...nextStepOf(entry),
        stage: entry.stage,
        change: fields,
      };
}

/** @throws CliError usage */
function requirePublishable(
  version: PracticeVersion,
  input: PublicationInput,
  published: PublishedPractice | null,
  lastPage: Uint8Array | null,
): void {
  if (version.url === '') throw usageError('give --url: the address at which everybody can read the policy');
  if (published === null && input.responsible === undefined)
    throw usageError('give --responsible: the person who reviews the policy once a year');
  const last = published?.newest ?? null;
  if (last === null || lastPage === null) return;
  if (isRepetition(version, last, lastPage))
    throw usageError(
      `version ${last.number} says the same; if you only reviewed it: taactl register change ${published?.entry.number} --from ${dayText(todayInJapan())}`,
    );
  if (version.summary === '') throw usageError('give --summary: what changed, for the list of revisions');
}

/**
 * An existing file is replaced if it is the page of some version, so that a directory that is being served can be updated. No other file is
 * overwritten.
 */
async function writePages(
  to: string,
  pages: readonly { name: string; contents: Uint8Array }[],
): Promise<readonly string[]> {
  const placed = pages.map(({ name, contents }) => ({ file: join(to, name), contents }));
  const files = placed.map(({ file }) => file);
  const isOurs = (file: string): boolean => {
    const there = existsSync(file) && statSync(file).isFile() ? readFileSync(file) : null;
    return pages.some(({ contents }) => there?.equals(contents));
  };
  refuseExisting(files.filter((file) => !isOurs(file)));
  await makePublicDirectory(to, { recursive: true });
  for (const { file, contents } of placed) await writePublicFile(file, contents);
  return files.sort();
}

/** Writes the page of every version, and the newest also as index.html. @returns the files, and the address at which they belong */
export async function exportPages(
  connected: ClusterAccess,
  to: string,
): Promise<{ readonly files: readonly string[]; readonly url: string }> {
  const versions = await fetchVersions(connected);
  const pages = [];
  for (const { number, page } of versions)
    pages.push({ name: pageName(number), contents: await fetchDocument(connected.connection, page) });
  const index = pages.slice(0, 1).map(({ contents }) => ({ name: 'index.html', contents }));
  return { files: await writePages(to, [...pages, ...index]), url: versions[0].url };
}
