import { orderFormat, type Field } from '#evidence/order-fields.js';
import { readFields, writeFields } from '../register/entry.js';
import { entryKindNames, entryKinds, firstStage, strictest, versionOfKind } from '../register/kinds.js';
import { notifyEntryChange } from '../subscribers/entry-notices.js';
import { accept, refuse } from '../refusals.js';
import { addEntry, documentsOf, checkNewEntries, type NewEntry } from '../entries/register.js';
import { orderKind } from './kind.js';
import type { RecordFields } from '../records.js';

/** The most entries in one order. An import is a single order, so that it takes effect completely or not at all. */
export const MAX_OPENED = 100;

const entriesBody = (entries: readonly NewEntry[]): RecordFields<'entryOpened'>['entries'] =>
  entries.map(({ kind, fields }) => ({ kind, ...writeFields(fields) }));

const newEntries: Field<readonly NewEntry[]> = {
  read: (reader, key) =>
    reader.maps(
      key,
      (entry) => ({ kind: entry.oneOf('kind', entryKindNames), fields: readFields(entry) }),
      MAX_OPENED,
    ),
  write: entriesBody,
};

/** Opens entries of the register. They get the next numbers, beginning with `first` of the record. */
export const openEntry = orderKind(orderFormat('openEntry', { entries: newEntries }), {
  since: 6,
  requiredVersion: ({ entries }) => Math.max(0, ...entries.map(({ kind }) => versionOfKind(kind))),
  notes: { entries: '1 to 100 of `{kind, …}`, see [Register](formats.md#register)' },
  roles: ['admin', 'operator', 'security-officer'],
  approval: 'routine',
  approvalOf: ({ entries }) =>
    strictest(entries.map(({ kind }) => entryKinds[kind].stages[firstStage(kind)] ?? 'routine')),
  record: 'entryOpened',
  recordFields: ({ entries }) => ({ entries: entriesBody(entries) }),
  documents: ({ entries }) => entries.flatMap(({ fields }) => documentsOf(fields)),
  apply: (context, { entries }, { record }) => {
    if (entries.length === 0) return refuse('ENTRY_NOT_ALLOWED', 'the order names no entry');
    const fault = checkNewEntries(context.state, entries);
    if (fault !== null) return fault;
    const leaf = record({ first: context.state.register.last + 1 });
    const opened = entries.map((entry) => addEntry(context, entry, leaf));
    for (const entry of opened) notifyEntryChange(context, null, entry, leaf);
    return accept(leaf);
  },
});
