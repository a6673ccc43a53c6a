/**
 * The register (台帳) in the replicated state: open and recently closed entries, and the documents that every node keeps. The log has its
 * full history. The orders that change it are ../orders/open-entry.ts and its siblings.
 */

import type { LeafIndex } from '#audit/types.js';
import { hexOf } from '#base/bytes.js';
import {
  UNREGISTERED_PERSON,
  EVERYBODY,
  MAX_SUBSCRIBERS,
  type Entry,
  type EntryFields,
} from '../register/entry.js';
import { type IncidentCause, entryKinds, firstStage, type EntryKind } from '../register/kinds.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { personNamed } from '#evidence/members/people.js';
import { MAX_ENTRIES } from './entry-rows.js';
import { refuse, type CommandRefusal } from '../refusals.js';
import { MAX_DOCUMENTS, MAX_ERASED, type NamedDocument, type RegisterState } from './register-state.js';
import type { State } from '../state.js';
import type { ApplyContext } from '../apply-context.js';

/** Orders cannot use these last places, so that an incident can always be opened. */
export const RESERVED_FOR_INCIDENTS = 256;
/** How long a closed entry stays in the state: long enough for a yearly task to be visible until it is repeated. */
const CLOSED_ENTRY_RETENTION = 400n * 86_400n * NS_PER_S;

// ---- entries -------------------------------------------------------------------------------------------------------

export interface NewEntry {
  readonly kind: EntryKind;
  readonly fields: Partial<EntryFields>;
}

/** The entry of the TAA policy in force. */
export const practiceEntry = ({ entries }: RegisterState): Entry | undefined =>
  [...entries.values()].find(({ kind, closed }) => kind === 'taa-policy' && closed === null);

/** The reason why these entries cannot be opened now, or null. */
export function checkNewEntries(state: State, entries: readonly NewEntry[]): CommandRefusal | null {
  const { register } = state;
  // Closed entries do not count, because they are evicted when space is needed.
  const open = [...register.entries.values()].filter(({ closed }) => closed === null).length;
  if (open + entries.length > MAX_ENTRIES - RESERVED_FOR_INCIDENTS)
    return refuse('REGISTER_FULL', 'the limit of open entries is reached; close some');
  const policies = entries.filter(({ kind }) => kind === 'taa-policy').length;
  if (policies > (practiceEntry(register) === undefined ? 1 : 0))
    return refuse('ENTRY_NOT_ALLOWED', 'there is one TAA policy; publish a new version of it');
  for (const { fields } of entries) {
    const fault = checkEntryFields(state, fields);
    if (fault !== null) return fault;
  }
  return checkDocumentLimit(
    register,
    entries.flatMap(({ fields }) => documentsOf(fields)),
  );
}

/** @param before the entry that is changed */
export function checkEntryFields(
  state: State,
  fields: Partial<EntryFields>,
  before: Entry | null = null,
): CommandRefusal | null {
  const { register, people } = state;
  const { responsible, of, from, until } = { ...before, ...fields };
  const named = fields.responsible === UNREGISTERED_PERSON ? null : (fields.responsible ?? null);
  const person = named === null ? null : personNamed(people.known, named);
  if (person === undefined || person?.suspended === true)
    return refuse('ENTRY_NOT_ALLOWED', `${responsible} is not registered, or suspended; name somebody else`);
  if (person?.role === 'subscriber')
    return refuse('ENTRY_NOT_ALLOWED', `${responsible} belongs to a subscriber; name somebody of the TAA`);
  if (fields.of != null && (!register.entries.has(fields.of) || of === before?.number))
    return refuse('ENTRY_NOT_ALLOWED', `there is no entry ${of} to which it could belong`);
  if (from != null && until != null && from > until)
    return refuse('ENTRY_NOT_ALLOWED', 'its last day comes before its first');
  return null;
}

export function checkDocumentLimit(
  { documents }: RegisterState,
  hashes: readonly Uint8Array[],
): CommandRefusal | null {
  const added = new Set(hashes.map(hexOf).filter((name) => !documents.has(name)));
  return documents.size + added.size > MAX_DOCUMENTS
    ? refuse('REGISTER_FULL', 'the limit of documents is reached; erase some')
    : null;
}

/** The documents that an order names, including the entry's texts. */
export const documentsOf = ({ documents = [], texts }: Partial<EntryFields>): readonly Uint8Array[] =>
  texts == null ? documents : [texts, ...documents];

type Found =
  | { readonly ok: true; readonly entry: Entry }
  | { readonly ok: false; readonly refusal: CommandRefusal };

/** Finds the open entry that an order names. Refuses if the entry has changed since the signer saw it. */
export function findOpenEntry(
  { entries }: RegisterState,
  named: { readonly entry: number; readonly kind: EntryKind; readonly after: LeafIndex },
): Found {
  const entry = entries.get(named.entry);
  const refused = (...why: Parameters<typeof refuse>): Found => ({ ok: false, refusal: refuse(...why) });
  if (entry?.kind !== named.kind) return refused('ENTRY_UNKNOWN', `there is no ${named.kind} ${named.entry}`);
  if (entry.closed !== null) return refused('ENTRY_CLOSED');
  return entry.changed === named.after ? { ok: true, entry } : refused('ENTRY_CHANGED');
}

/** @param leaf the record that opens it */
export function addEntry(context: ApplyContext, { kind, fields }: NewEntry, leaf: LeafIndex): Entry {
  const { register } = context.state;
  evictClosedEntries(register, context.time);
  register.last += 1;
  const entry: Entry = {
    of: null,
    sites: [],
    subscribers: [],
    responsible: null,
    from: null,
    until: null,
    due: null,
    since: kind === 'incident' ? context.time : null,
    expected: null,
    readers: entryKinds[kind].readers,
    documents: [],
    texts: null,
    ...fields,
    number: register.last,
    kind,
    stage: firstStage(kind),
    opened: leaf,
    changed: leaf,
    closed: null,
    outcome: null,
  };
  register.entries.set(register.last, entry);
  for (const hash of documentsOf(fields)) registerDocument(context, { hash, leaf });
  return entry;
}

const isForgotten = ({ closed }: Entry, time: TaiNs): boolean =>
  closed !== null && closed + CLOSED_ENTRY_RETENTION <= time;

function evictClosedEntries({ entries }: RegisterState, time: TaiNs): void {
  for (const [number, entry] of entries) if (isForgotten(entry, time)) entries.delete(number);
  if (entries.size < MAX_ENTRIES) return;
  const oldest = [...entries.values()].find(({ closed }) => closed !== null);
  if (oldest !== undefined) entries.delete(oldest.number);
}

// ---- incidents -----------------------------------------------------------------------------------------------------

/** The cause of an incident that is opened automatically. */
export interface Incident {
  readonly cause: IncidentCause;
  /** The record of what happened. */
  readonly leaf: LeafIndex;
  /** Empty or absent: no site, or no subscriber, in particular. */
  readonly sites?: readonly string[];
  readonly subscribers?: readonly string[];
}

/**
 * Opens an incident because of an order or a node command. Call it after `ApplyContext.record`.
 * @returns the incident's number in the register; null before version 6, and when too many entries are open
 */
export function openIncident(context: ApplyContext, incident: Incident): number | null {
  const { version, register } = context.state;
  if (!hasFeature(version, 'register')) return null;
  evictClosedEntries(register, context.time);
  if (register.entries.size >= MAX_ENTRIES) return null;
  const { cause, leaf: because, sites = [], subscribers: named = [] } = incident;
  const subscribers = named.length > MAX_SUBSCRIBERS ? [EVERYBODY] : named;
  const leaf = context.record('incident', { entry: register.last + 1, cause, because, sites, subscribers });
  return addEntry(context, { kind: 'incident', fields: { sites, subscribers } }, leaf).number;
}

// ---- documents -----------------------------------------------------------------------------------------------------

/**
 * Adds a document to those that every node keeps and that a new node fetches from the others. The proposer has made sure that a majority
 * has it on disk (src/node/core/catch-up/documents.ts). An erased document may be added again.
 * @returns false if the list is full
 */
export function registerDocument({ state }: ApplyContext, document: NamedDocument): boolean {
  const { documents, erased } = state.register;
  const name = hexOf(document.hash);
  if (documents.has(name)) return true;
  if (documents.size >= MAX_DOCUMENTS) return false;
  erased.delete(name);
  documents.set(name, document);
  return true;
}

/** Makes every node remove the file, even if an entry still names it. */
export function eraseDocument({ state }: ApplyContext, document: NamedDocument): void {
  const { documents, erased } = state.register;
  const name = hexOf(document.hash);
  documents.delete(name);
  erased.set(name, document);
  const [oldest] = erased.keys();
  if (erased.size > MAX_ERASED && oldest !== undefined) erased.delete(oldest);
}
