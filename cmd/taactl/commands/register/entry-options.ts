/** The command-line options of a register entry, and their conversion to the days, documents and texts of an order. */

import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import type { DocumentMaker } from '#operations/cluster-client/documents.js';
import { readers, type EntryFields } from '#state-machine/register/entry.js';
import { meansNone } from '#state-machine/register/entry-list.js';
import { parseInstant } from '../../cli/durations.js';
import { requireSetting, resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { entryNumber, parseDay } from '#operations/operator/register/entries.js';
import { optionalString, optionalStrings } from '../../../shared/options.js';

export const entryOptions = {
  site: optionalStrings('site that it is about; none: the whole TAA'),
  subscriber: optionalStrings('id of a subscriber that it is about; all: every subscriber'),
  responsible: optionalString('name of the person responsible, who need not be registered'),
  from: optionalString('first day on which it is valid, e.g. 2027-04-01'),
  until: optionalString('last day on which it is valid; "none" removes the date'),
  due: optionalString('day by which the next step has to be taken'),
  since: optionalString('when an incident began, if earlier than now'),
  expected: optionalString('when an incident is expected to be over; its subscribers are told'),
  file: optionalStrings('document that belongs to it, up to 20 MB each'),
  note: optionalString('free text'),
  of: { type: 'number', describe: 'entry to which it belongs, as a finding does to an audit' },
  readers: {
    choices: readers,
    describe:
      'who may read its documents; each choice includes those before it. subscribers: those of --subscriber, or all if the entry names none',
  },
} as const;

interface EntryFlags {
  readonly from?: string | undefined;
  readonly until?: string | undefined;
  readonly due?: string | undefined;
  readonly since?: string | undefined;
  readonly expected?: string | undefined;
  readonly of?: number | undefined;
  readonly readers?: EntryFields['readers'] | undefined;
  readonly title?: string | undefined;
}

/** The fields that flags alone decide. @throws CliError usage */
export function plainFields(flags: EntryFlags): Partial<EntryFields> {
  if (flags.title?.trim() === '') throw usageError('--title is empty; give the entry a title');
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
export async function documentMaker(given: GlobalFlags, session: Session): Promise<DocumentMaker> {
  const { documentOf } = await import('#operations/cluster-client/documents.js');
  const key = requireSetting(resolveFlags(given, session), 'key', 'it names your private key');
  const secret = readNamedFile(key, fileKinds.pem);
  return (bytes) => documentOf(secret, bytes);
}
