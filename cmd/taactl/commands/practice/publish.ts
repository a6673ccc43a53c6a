/** `taactl practice publish`: records a new version of the TAA policy as a change of its entry in the register. */

import type { Order } from '../../../../src/authority/orders/index.js';
import { bytesOf } from '../../../../src/base/bytes.js';
import { dayText } from '../../../../src/files/written-day.js';
import type { Document } from '../../../../src/operator/documents.js';
import { pageName, pageOf } from '../../../../src/practice/page.js';
import type { PracticeTerms } from '../../../../src/practice/terms.js';
import {
  encodeVersion,
  MAX_SUMMARY,
  MAX_URL,
  nextVersion,
  type PracticeVersion,
} from '../../../../src/practice/version.js';
import { MAX_FILES } from '../../../../src/register/entry.js';
import { entryKinds } from '../../../../src/register/kinds.js';
import { parseInstant } from '../../cli/durations.js';
import { resolveResponsible, fetchKnownNames } from '../../../../src/operator/register/entry-names.js';
import { parseDay } from '../register/entry-options.js';
import { keptDocuments, withTexts } from '../../../../src/operator/register/entries.js';
import {
  fetchPublishedPractice,
  fetchPracticeTerms,
  type PublishedPractice,
  type PracticeSource,
} from '../../../../src/procedures/practice-versions.js';
import type { ClusterAccess } from '../../../../src/operator/connection.js';
import { usageError } from '../../../../src/operator/errors.js';
import { sendDocuments, textsDocument } from '../../../../src/operator/register/entry-documents.js';

export interface PublishFlags {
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
  flags: PublishFlags,
  written: readonly PracticeSource[],
  last: PracticeVersion | null,
  terms: PracticeTerms,
): PracticeVersion {
  const { summary = '' } = flags;
  if (summary.length > MAX_SUMMARY) throw usageError(`--summary has at most ${MAX_SUMMARY} characters`);
  const from = flags.from === undefined ? todayInJapan() : parseDay('--from', flags.from);
  if (from < todayInJapan()) throw usageError('--from: a policy cannot be in force before it is published');
  return nextVersion(last, { from, summary, url: urlOf(flags.url ?? last?.url ?? '') }, written, terms);
}

/** @throws CliError usage */
function urlOf(text: string): string {
  if (text === '') return text;
  const url = URL.parse(text.trim());
  if (url === null || !['https:', 'http:'].includes(url.protocol) || url.href.length > MAX_URL)
    throw usageError(`--url: ${text} is no address of a page; write it like https://taa.example.jp/policy/`);
  if (url.username !== '' || url.password !== '')
    throw usageError('--url: everybody must be able to read the page; give an address without a password');
  return url.href;
}

/** Sends the version and its page to the nodes. @returns the order that puts them in force @throws CliError usage */
export async function preparePublication(
  connected: ClusterAccess,
  flags: PublishFlags,
  written: readonly PracticeSource[],
  make: (bytes: Uint8Array) => Document,
): Promise<Order> {
  const published = await fetchPublishedPractice(connected);
  const newest = published?.newest ?? null;
  const entry = published === null ? null : await withTexts(connected, published.entry);
  const version = versionOf(flags, written, newest, await fetchPracticeTerms(connected));
  requirePublishable(version, flags, published);
  const page = make(bytesOf(pageOf(version)));
  const before = newest === null ? null : (entry?.documents[0] ?? null);
  const document = make(encodeVersion({ ...version, page: page.hash, before }));
  const who =
    flags.responsible === undefined
      ? entry
      : resolveResponsible(flags.responsible, await fetchKnownNames(connected));
  // The oldest files drop out of the entry's list; later versions still refer to them.
  const kept = entry === null ? [] : keptDocuments(entry);
  const files = [
    { hash: document.hash, name: `version-${version.number}.cbor` },
    { hash: page.hash, name: pageName(version.number) },
    ...kept,
  ].slice(0, MAX_FILES);
  const title = `${entryKinds['taa-policy'].ja} ${entryKinds['taa-policy'].en} ${version.number}`;
  const texts = textsDocument(
    { title, people: who?.people ?? '', note: version.summary, files: files.map(({ name }) => name) },
    make,
  );
  await sendDocuments(connected, [page, document, texts]);
  const fields = {
    responsible: who?.responsible ?? null,
    from: version.from,
    since: flags.from === undefined ? null : parseInstant('--from', `${dayText(version.from)}T00:00+09:00`),
    documents: files.map(({ hash }) => hash),
    texts: texts.hash,
  };
  return entry === null
    ? { command: 'openEntry', entries: [{ kind: 'taa-policy', fields }] }
    : {
        command: 'changeEntry',
        entry: entry.number,
        kind: entry.kind,
        after: entry.changed,
        stage: entry.stage,
        change: fields,
      };
}

/** @throws CliError usage */
function requirePublishable(
  version: PracticeVersion,
  flags: PublishFlags,
  published: PublishedPractice | null,
): void {
  if (version.url === '') throw usageError('give --url: the address at which everybody can read the policy');
  if (published === null && flags.responsible === undefined)
    throw usageError('give --responsible: who looks at the policy again once a year');
  const last = published?.newest ?? null;
  if (last === null) return;
  const said = ({ url, texts }: PracticeVersion): string =>
    JSON.stringify([url, texts.map(({ text }) => text)]);
  if (said(last) === said(version))
    throw usageError(
      `version ${last.number} says the same; if you only reviewed it: taactl register change ${published?.entry.number} --from ${dayText(todayInJapan())}`,
    );
  if (version.summary === '') throw usageError('give --summary: what changed, for the list of revisions');
}
