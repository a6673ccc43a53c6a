import { oneOf, orderFormat, orNull, text, uint, type Field } from '#evidence/order-fields.js';
import { readFields, writeFields, type EntryFields } from '../register/entry.js';
import { entryKindNames, entryKinds, firstStage, stagesOf, versionOfKind } from '../register/kinds.js';
import { checkAudienceKept, notifyEntryChange } from '../subscribers/entry-notices.js';
import { accept, refuse } from '../refusals.js';
import {
  documentsOf,
  checkEntryFields,
  registerDocument,
  checkDocumentLimit,
  findOpenEntry,
} from '../entries/register.js';
import { orderKind } from './kind.js';

const change: Field<Partial<EntryFields>> = {
  read: (reader, key) => reader.map(key, readFields),
  write: writeFields,
};

/** Moves a register entry to another stage, or corrects its fields. */
export const changeEntry = orderKind(
  orderFormat('changeEntry', {
    entry: uint(),
    kind: oneOf(entryKindNames),
    /** The leaf of the entry's last change that the signer saw. */
    after: uint(),
    stage: orNull(text({ min: 1, max: 64 })),
    change,
  }),
  {
    since: 6,
    requiredVersion: ({ kind }) => versionOfKind(kind),
    notes: { after: 'leaf of the last step that the signer saw', stage: '`null`: as it was' },
    roles: ['admin', 'operator', 'security-officer'],
    approval: 'routine',
    approvalOf: ({ kind, stage }) => entryKinds[kind].stages[stage ?? firstStage(kind)] ?? 'routine',
    record: 'entryChanged',
    recordFields: ({ entry, after, stage, change: fields }) => ({
      entry,
      after,
      stage,
      change: writeFields(fields),
    }),
    documents: (order) => documentsOf(order.change),
    apply: (context, order, { record }) => {
      const { register } = context.state;
      const found = findOpenEntry(register, order);
      if (!found.ok) return found.refusal;
      const { entry } = found;
      // An order without a stage has only collected the approvals that the first stage requires.
      if (order.stage === null && entry.stage !== firstStage(entry.kind))
        return refuse('ENTRY_NOT_ALLOWED', `the order must name its stage, which is ${entry.stage}`);
      const stage = order.stage ?? entry.stage;
      if (!stagesOf(entry.kind).includes(stage))
        return refuse('ENTRY_NOT_ALLOWED', `its stages are ${stagesOf(entry.kind).join(', ')}`);
      const named = documentsOf(order.change);
      const fault =
        checkEntryFields(context.state, order.change, entry) ??
        checkAudienceKept(entry, order.change.subscribers) ??
        checkDocumentLimit(register, named);
      if (fault !== null) return fault;
      const leaf = record();
      const changed = { ...entry, ...order.change, stage, changed: leaf };
      register.entries.set(entry.number, changed);
      for (const hash of named) registerDocument(context, { hash, leaf });
      notifyEntryChange(context, entry, changed, leaf);
      return accept(leaf);
    },
  },
);
