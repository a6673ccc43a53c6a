/** What people say of an entry on the command line, and what an order makes of it: days, people, sites, documents, texts. */

import { basename } from 'node:path';
import { fileKinds, readNamedFile } from '../../src/files/named-file.js';
import { readDay } from '../../src/files/written-day.js';
import { WrittenValueError } from '../../src/files/written-value.js';
import type { Document } from '../../src/operator/documents.js';
import { ELSEWHERE, readers, type EntryFields } from '../../src/register/entry.js';
import type { Fault } from '../../src/register/entry-list.js';
import { encodeTexts, MAX_TITLE, type EntryTexts } from '../../src/register/texts.js';
import { parseInstant } from './durations.js';
import { CliError, exitCodes, usageError } from './outcome.js';
import { optional } from './options.js';
import { required, resolveFlags, type Connected, type GlobalFlags, type Session } from './settings.js';

const several = (describe: string) => ({ type: 'string', array: true, describe }) as const;

export const entryOptions = {
  site: several('site that it is about; none: the whole TAA'),
  subscriber: several('id of a subscriber that it is about; all: every subscriber'),
  responsible: optional('who sees to it: the name of a registered person, or anybody else'),
  from: optional('first day on which it is valid, e.g. 2027-04-01'),
  until: optional('last day on which it is valid'),
  due: optional('day by which the next step has to be taken'),
  since: optional('since when an incident lasts, if earlier than now'),
  expected: optional('when an incident is expected to be over; its subscribers are told'),
  file: several('document that belongs to it, up to 20 MB each'),
  note: optional('whatever else there is to say'),
  of: { type: 'number', describe: 'entry to which it belongs, as a finding does to an audit' },
  readers: { choices: readers, describe: 'who may read its documents, each with those before' },
} as const;

export interface EntryFlags {
  readonly site?: readonly string[] | undefined;
  readonly subscriber?: readonly string[] | undefined;
  readonly responsible?: string | undefined;
  readonly from?: string | undefined;
  readonly until?: string | undefined;
  readonly due?: string | undefined;
  readonly since?: string | undefined;
  readonly expected?: string | undefined;
  readonly file?: readonly string[] | undefined;
  readonly note?: string | undefined;
  readonly of?: number | undefined;
  readonly readers?: EntryFields['readers'] | undefined;
  readonly title?: string | undefined;
}

/** @param name the flag or column, for the message @throws CliError usage */
export function parseDay(name: string, text: string): number {
  try {
    return readDay(text);
  } catch (cause) {
    if (!(cause instanceof WrittenValueError)) throw cause;
    throw usageError(`${name}: ${cause.message}`, { cause });
  }
}

/** The fields that flags alone decide. @throws CliError usage */
export function plainFields(flags: EntryFlags): Partial<EntryFields> {
  const given = <T>(key: keyof EntryFields, value: T | undefined, as: (value: T) => unknown) =>
    value === undefined ? {} : { [key]: as(value) };
  const day = (name: 'from' | 'until' | 'due') =>
    given(name, flags[name], (text) => parseDay(`--${name}`, text));
  const instant = (name: 'since' | 'expected') =>
    given(name, flags[name], (text) => parseInstant(`--${name}`, text));
  return {
    ...given('of', flags.of, (of) => of),
    ...given('sites', flags.site, (sites) => [...sites]),
    ...given('subscribers', flags.subscriber, (subscribers) => [...subscribers]),
    ...day('from'),
    ...day('until'),
    ...day('due'),
    ...instant('since'),
    ...instant('expected'),
    ...given('readers', flags.readers, (reader) => reader),
  };
}

/** Who may stand in the log, and where members stand. */
export interface Surrounding {
  readonly people: readonly string[];
  readonly sites: readonly string[];
}

export async function surroundingOf({ connection }: Connected): Promise<Surrounding> {
  const { people } = (await connection.call('ListPeople', {})).value;
  const { nodes } = (await connection.call('GetStatus', {})).value;
  return {
    // Also who is suspended: the cluster refuses that name, which would otherwise pass for that of an outsider.
    people: people.map(({ name }) => name),
    sites: [...new Set(nodes.map(({ site }) => site))],
  };
}

/**
 * The sites as the cluster writes them: nobody looks for the papers of one that is misspelt.
 * @param isNew take also those at which no node stands yet
 */
export function sitesAs(
  named: readonly string[],
  { sites }: Surrounding,
  isNew: boolean,
): readonly string[] | Fault {
  const plain = (text: string): string => text.normalize('NFKC').trim().toLowerCase();
  const found = named.map(
    (name) => sites.find((site) => plain(site) === plain(name)) ?? (isNew ? name : null),
  );
  const unknown = named[found.indexOf(null)];
  return unknown === undefined
    ? found.filter((site) => site !== null)
    : {
        fault: `no node stands at ${JSON.stringify(unknown)}; the sites are ${sites.join(', ')}. For one that is to come: --new-site`,
      };
}

/** Registered people are named in the log; anybody else only in the texts, which can be erased. */
export const responsibleAs = (
  name: string,
  { people }: Surrounding,
): { readonly responsible: string | null; readonly people: string } =>
  people.includes(name)
    ? { responsible: name, people: '' }
    : { responsible: name === '' ? null : ELSEWHERE, people: name };

// ---- documents -----------------------------------------------------------------------------------------------------

export interface NamedDocument extends Document {
  readonly name: string;
}

/** Makes documents of bytes, for this person. */
export async function documentMaker(
  given: GlobalFlags,
  session: Session,
): Promise<(bytes: Uint8Array) => Document> {
  const { documentOf } = await import('../../src/operator/documents.js');
  const key = required(resolveFlags(given, session), 'key', 'it proves who you are');
  const secret = readNamedFile(key, fileKinds.pem);
  return (bytes) => documentOf(secret, bytes);
}

/** @throws NamedFileError, and CliError for an empty file and one that changes meanwhile */
export function readDocument(path: string, make: (bytes: Uint8Array) => Document): NamedDocument {
  const read = () => make(new Uint8Array(readNamedFile(path, fileKinds.document)));
  const document = read();
  if (document.bytes.length === 0) throw usageError(`${path} is empty; name another file`);
  // Somebody may be saving it: half of the old and half of the new would be on record for good.
  if (Buffer.compare(read().hash, document.hash) !== 0)
    throw new CliError(
      exitCodes.failed,
      'FILE_CHANGED',
      `${path} changed while it was read; close the program that writes it, and repeat this`,
    );
  return { ...document, name: basename(path) };
}

/** @throws CliError usage for a title that is too long */
export function textsDocument(texts: EntryTexts, make: (bytes: Uint8Array) => Document): NamedDocument {
  if (texts.title.length > MAX_TITLE)
    throw usageError(`the title has ${texts.title.length} characters, and at most ${MAX_TITLE} are possible`);
  return { ...make(encodeTexts(texts)), name: '' };
}

export async function sendAll(connected: Connected, documents: readonly Document[]): Promise<void> {
  if (connected.connection.isReadOnly) return;
  const { sendDocument } = await import('../../src/operator/documents.js');
  for (const document of documents) await sendDocument(connected.connection, document);
}
