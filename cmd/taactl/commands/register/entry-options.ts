/** The command-line options of an entry, and their conversion to the days, documents and texts of an order. */

import { basename } from 'node:path';
import { equalBytes } from '../../../../src/base/bytes.js';
import { fileKinds, readNamedFile } from '../../../../src/files/named-file.js';
import { dayText, readDay } from '../../../../src/files/written-day.js';
import { WrittenValueError } from '../../../../src/files/written-value.js';
import type { Document } from '../../../../src/operator/documents.js';
import { LAST_DAY, readers, type EntryFields } from '../../../../src/register/entry.js';
import { meansNone } from '../../../../src/register/entry-list.js';
import { parseInstant } from '../../cli/durations.js';
import { requireSetting, resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';
import { CliError, exitCodes, usageError } from '../../../../src/operator/errors.js';
import { entryNumber } from '../../../../src/operator/register/entries.js';
import type { DocumentFile } from '../../../../src/operator/register/entry-documents.js';
import { optionalString } from '../../../shared/options.js';

const several = (describe: string) => ({ type: 'string', array: true, describe }) as const;

export const entryOptions = {
  site: several('site that it is about; none: the whole TAA'),
  subscriber: several('id of a subscriber that it is about; all: every subscriber'),
  responsible: optionalString('who sees to it: the name of a registered person, or anybody else'),
  from: optionalString('first day on which it is valid, e.g. 2027-04-01'),
  until: optionalString('last day on which it is valid; none takes a day back'),
  due: optionalString('day by which the next step has to be taken'),
  since: optionalString('since when an incident lasts, if earlier than now'),
  expected: optionalString('when an incident is expected to be over; its subscribers are told'),
  file: several('document that belongs to it, up to 20 MB each'),
  note: optionalString('whatever else there is to say'),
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
    const day = readDay(text);
    if (day >= 1 && day <= LAST_DAY) return day;
    const remedy = day < 1 ? 'put it into the note' : 'name a nearer day, or none';
    throw new WrittenValueError(text, `is not between ${dayText(1)} and ${dayText(LAST_DAY)}`, remedy);
  } catch (cause) {
    if (!(cause instanceof WrittenValueError)) throw cause;
    throw usageError(`${name}: ${cause.message}`, { cause });
  }
}

/** The fields that flags alone decide. @throws CliError usage */
export function plainFields(flags: EntryFlags): Partial<EntryFields> {
  if (flags.title?.trim() === '') throw usageError('--title is empty; say what the entry is called');
  const given = <T>(key: keyof EntryFields, value: T | undefined, as: (value: T) => unknown) =>
    value === undefined ? {} : { [key]: as(value) };
  const day = (name: 'from' | 'until' | 'due') =>
    given(name, flags[name], (text) => (meansNone(text) ? null : parseDay(`--${name}`, text)));
  const instant = (name: 'since' | 'expected') =>
    given(name, flags[name], (text) => parseInstant(`--${name}`, text));
  return {
    ...given('of', flags.of, (of) => entryNumber('--of', of)),
    ...day('from'),
    ...day('until'),
    ...day('due'),
    ...instant('since'),
    ...instant('expected'),
    ...given('readers', flags.readers, (reader) => reader),
  };
}

/** Returns a function that turns bytes into a document, salted with the caller's key. */
export async function documentMaker(
  given: GlobalFlags,
  session: Session,
): Promise<(bytes: Uint8Array) => Document> {
  const { documentOf } = await import('../../../../src/operator/documents.js');
  const key = requireSetting(resolveFlags(given, session), 'key', 'it proves who you are');
  const secret = readNamedFile(key, fileKinds.pem);
  return (bytes) => documentOf(secret, bytes);
}

/** @throws NamedFileError, and CliError for an empty file */
export function readDocument(path: string, make: (bytes: Uint8Array) => Document): DocumentFile {
  const read = () => make(readNamedFile(path, fileKinds.document));
  const { hash, bytes } = read();
  const size = bytes.length;
  if (size === 0) throw usageError(`${path} is empty; name another file`);
  const readAgain = (): Document => {
    const document = read();
    // Somebody may be saving the file, and a mix of old and new contents would be on record for good.
    if (equalBytes(document.hash, hash)) return document;
    throw new CliError(
      exitCodes.failed,
      'FILE_CHANGED',
      `${path} changed while it was read; close the program that writes it, and repeat this`,
    );
  };
  return { name: basename(path), hash, size, readAgain };
}
