/** Fetches entries of the register from a node, and converts them to the types of src/state-machine/register, with their texts. */

import { drillDaysIn, type DrillDays } from '#state-machine/register/drills.js';
import { type Entry, outcomes, readers, LAST_DAY } from '#state-machine/register/entry.js';
import { entryKindNames } from '#state-machine/register/kinds.js';
import { decodeTexts } from '#state-machine/register/texts.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes, usageError, notFoundError } from '../../cluster-client/errors.js';
import type { Answer } from '../../cluster-client/messages.js';
import { nullIfNotFound } from '../../cluster-client/refusals.js';
import { dayText, readDay } from '#platform/files/written-day.js';
import { WrittenValueError } from '#platform/files/written-value.js';

type RegisterEntry = Answer<'ListEntries'>['entries'][number];

export interface EntryWithTexts extends Entry {
  readonly title: string;
  readonly people: string;
  readonly note: string;
  /** The names of the entry's documents, in order; empty for an unknown name. */
  readonly files: readonly string[];
  readonly erased: readonly boolean[];
  /** The documents' sizes in bytes; 0 if the node lacks the document. */
  readonly sizes: readonly number[];
  readonly textsMissing: boolean;
}

/** Today, in days since 1970-01-01. */
export const today = (): number => Math.floor(Date.now() / 86_400_000);

/** @throws CliError for an entry that only a newer program understands */
function readEntry(entry: RegisterEntry): EntryWithTexts {
  const kind = entryKindNames.find((name) => name === entry.kind);
  const reader = readers.find((name) => name === entry.readers);
  if (kind === undefined || reader === undefined)
    throw new CliError(
      exitCodes.failed,
      'PROGRAM_OLDER',
      `this program does not know the kind ${entry.kind}; use the taactl of the nodes`,
    );
  return {
    number: Number(entry.number),
    kind,
    stage: entry.stage,
    of: Number(entry.of) || null,
    sites: entry.sites,
    subscribers: entry.subscribers,
    responsible: entry.responsible || null,
    from: entry.fromDay || null,
    until: entry.untilDay || null,
    due: entry.dueDay || null,
    since: entry.sinceTaiNs || null,
    expected: entry.expectedTaiNs || null,
    readers: reader,
    documents: entry.documents.map(({ hash }) => hash),
    texts: entry.texts.length === 0 ? null : entry.texts,
    opened: Number(entry.openedLeaf),
    changed: Number(entry.changedLeaf),
    closed: entry.closedTaiNs || null,
    outcome: outcomes.find((name) => name === entry.outcome) ?? null,
    title: entry.title,
    people: entry.people,
    note: entry.note,
    files: entry.documents.map(({ name }) => name),
    erased: entry.documents.map(({ erased }) => erased),
    sizes: entry.documents.map(({ size }) => Number(size)),
    textsMissing: entry.textsMissing,
  };
}

/** After its start, a node reads two or more files for each entry. A call for the whole of a large register would miss its deadline. */
const ENTRIES_PER_CALL = 256;

export async function listEntries(
  connection: ClusterAccess['connection'],
  options: { readonly withoutTexts?: boolean } = {},
): Promise<readonly RegisterEntry[]> {
  const listed: RegisterEntry[] = [];
  for (let start = 1; start > 0;) {
    const { entries, next } = (
      await connection.call('ListEntries', { ...options, start, count: ENTRIES_PER_CALL })
    ).value;
    listed.push(...entries);
    // `next` speaks only of the entries that were asked for.
    const rest = entries.length === ENTRIES_PER_CALL ? Number(entries.at(-1)?.number) + 1 : Number(next);
    start = rest > start ? rest : 0;
  }
  return listed;
}

export const fetchEntries = async (
  ...args: Parameters<typeof listEntries>
): Promise<readonly EntryWithTexts[]> => (await listEntries(...args)).map(readEntry);

/**
 * Fetches texts that this node still lacks from another node. Call it before rewriting the texts, or they would be replaced by empty ones.
 * @throws RpcError while no node has them, unless they were erased
 */
export async function withTexts(
  { connection }: ClusterAccess,
  entry: EntryWithTexts,
): Promise<EntryWithTexts> {
  if (!entry.textsMissing || entry.texts === null) return entry;
  const { fetchDocument } = await import('../../cluster-client/documents.js');
  const texts = await fetchDocument(connection, entry.texts).then(decodeTexts, nullIfNotFound);
  if (texts === null) return entry;
  return {
    ...entry,
    ...texts,
    files: entry.documents.map((_, n) => texts.files[n] ?? ''),
    textsMissing: false,
  };
}

/** The documents that a new list may name. Erased ones are left out, because an order waits until a majority has each document. */
export const keptDocuments = ({ documents, files, erased }: EntryWithTexts) =>
  documents.map((hash, n) => ({ hash, name: files[n] ?? '' })).filter((_, n) => erased[n] !== true);

export const fetchDrillDays = async ({ connection }: ClusterAccess): Promise<DrillDays> =>
  drillDaysIn((await connection.call('GetPolicy', {})).value.drillDays);

/** Null if the entry does not exist, or was closed more than 400 days ago. */
export async function findEntry(
  connection: ClusterAccess['connection'],
  number: number,
): Promise<EntryWithTexts | null> {
  const { value } = await connection.call('ListEntries', { start: number, count: 1 });
  const [found] = value.entries.map(readEntry);
  return found?.number === number ? found : null;
}

/** @throws CliError */
export async function fetchEntry({ connection }: ClusterAccess, number: number): Promise<EntryWithTexts> {
  const found = await findEntry(connection, entryNumber('NUMBER', number));
  if (found !== null) return found;
  throw notFoundError(
    `entry ${number} is not open, nor closed within the last 400 days; the audit log has all earlier entries: taactl audit tail`,
  );
}

/** @throws CliError usage */
export function entryNumber(name: string, number: number): number {
  if (Number.isSafeInteger(number) && number >= 1) return number;
  throw usageError(`${name} must be the number of an entry: taactl register list shows them`);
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

/** The fields with which an order names an entry. `after` makes the cluster refuse the order if the entry has changed since. */
export const nextStepOf = ({ number: entry, kind, changed }: Entry) =>
  ({ entry, kind, after: changed }) as const;
