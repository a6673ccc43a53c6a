/** Builds the orders that open, change and close one entry of the register, and sends their documents to the nodes. */

import type { EntryFields, Entry } from '#state-machine/register/entry.js';
import { usageError } from '../../cluster-client/errors.js';
import { USE_PRACTICE_PUBLISH } from '#state-machine/register/entry-list.js';
import { entryKinds, type EntryKind } from '#state-machine/register/kinds.js';
import { isDrill } from '#state-machine/register/drills.js';
import { today, withTexts, fetchEntry, keptDocuments, nextStepOf } from './entries.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { fetchKnownNames, resolveSites, resolveSubscribers, resolveResponsible } from './entry-names.js';
import { type DocumentFile, textsDocument, sendDocuments, warnOfFiles } from './entry-documents.js';
import type { DocumentMaker } from '../../cluster-client/documents.js';
import type { Order } from '#state-machine/orders/index.js';

/** What a person says of an entry. Whatever is undefined stays as it is, or empty in a new entry. */
export interface EntryInput {
  /** The fields that need no look-up in the cluster. */
  readonly fields: Partial<EntryFields>;
  readonly title?: string | undefined;
  readonly note?: string | undefined;
  readonly site?: readonly string[] | undefined;
  readonly subscriber?: readonly string[] | undefined;
  readonly responsible?: string | undefined;
  /** Whether a site at which no node stands is accepted. */
  readonly newSite: boolean;
}

type Warn = (text: string) => void;

/** Checks a new entry as far as that needs no cluster. @throws CliError usage */
export function checkNewEntry(kind: EntryKind, { fields, site }: EntryInput, warn: Warn): void {
  if (kind === 'taa-policy') throw usageError(USE_PRACTICE_PUBLISH);
  if (entryKinds[kind].each === 'site' && site === undefined)
    throw usageError(`a ${kind} belongs to a site; give --site`);
  checkDays({ kind, from: null }, fields, warn);
}

/** Checks the dates against the rules that the compliance table will apply. @throws CliError usage */
function checkDays(entry: Pick<Entry, 'kind' | 'from'>, fields: Partial<EntryFields>, warn: Warn): void {
  const { kind, from, until = null, since } = { kind: entry.kind, from: entry.from, ...fields };
  const { days } = entryKinds[kind];
  if (isDrill(kind) && since !== undefined)
    throw usageError(
      '--since: only the commands of taactl drill, which run a drill, state when it was run; give its day as --from',
    );
  if (days !== null && until !== null && until > (from ?? today()) + days)
    warn(`warning: a ${kind} is valid for at most ${days} days, whatever --until says`);
}

/** The sites, subscribers and person responsible that the input names. @throws CliError usage */
async function resolveNames(connected: ClusterAccess, kind: EntryKind, input: EntryInput) {
  const knownNames = await fetchKnownNames(connected, { subscribers: input.subscriber !== undefined });
  const sites = resolveSites(input.site ?? [], knownNames, input.newSite);
  if ('fault' in sites) throw usageError(`--site: ${sites.fault}`);
  const subscribers = resolveSubscribers(input.subscriber ?? [], knownNames, kind);
  if ('fault' in subscribers) throw usageError(`--subscriber: ${subscribers.fault}`);
  const who = input.responsible === undefined ? null : resolveResponsible(input.responsible, knownNames);
  const named = {
    ...(input.site === undefined ? {} : { sites }),
    ...(input.subscriber === undefined ? {} : { subscribers }),
    ...(who === null ? {} : { responsible: who.responsible }),
  };
  return { named, people: who?.people };
}

/** @throws CliError usage */
export async function prepareOpening(
  connected: ClusterAccess,
  kind: EntryKind,
  input: EntryInput,
  files: readonly DocumentFile[],
  make: DocumentMaker,
): Promise<Order> {
  const { title = '', note = '', fields } = input;
  const { named, people = '' } = await resolveNames(connected, kind, input);
  const texts = textsDocument({ title, people, note, files: files.map(({ name }) => name) }, make);
  await sendDocuments(connected, [...files, texts]);
  const documents = files.map(({ hash }) => hash);
  return {
    command: 'openEntry',
    entries: [{ kind, fields: { ...fields, ...named, documents, texts: texts.hash } }],
  };
}

/** @param files are added to the entry's documents @throws CliError */
export async function prepareChange(
  connected: ClusterAccess,
  input: EntryInput & { readonly number: number; readonly stage?: string | undefined },
  files: readonly DocumentFile[],
  make: DocumentMaker,
  warn: Warn,
): Promise<Order> {
  const entry = await withTexts(connected, await fetchEntry(connected, input.number));
  checkDays(entry, input.fields, warn);
  warnOfFiles(warn, [{ kind: entry.kind, files }]);
  const { named, people } = await resolveNames(connected, entry.kind, input);
  const all = files.length === 0 ? null : [...keptDocuments(entry), ...files];
  const newTexts = {
    title: input.title ?? entry.title,
    people: people ?? entry.people,
    note: input.note ?? entry.note,
    files: all?.map(({ name }) => name) ?? entry.files,
  };
  const changesTexts = files.length > 0 || [input.title, input.note, people].some((given) => given != null);
  const texts = changesTexts ? textsDocument(newTexts, make) : null;
  await sendDocuments(connected, texts === null ? files : [...files, texts]);
  return {
    command: 'changeEntry',
    ...nextStepOf(entry),
    stage: input.stage ?? entry.stage,
    change: {
      ...input.fields,
      ...named,
      ...(all === null ? {} : { documents: all.map(({ hash }) => hash) }),
      ...(texts === null ? {} : { texts: texts.hash }),
    },
  };
}
