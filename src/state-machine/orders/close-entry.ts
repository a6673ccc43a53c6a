import { oneOf, orderFormat, reason, uint } from '#evidence/order-fields.js';
import { outcomes } from '../register/entry.js';
import { entryKindNames, entryKinds, versionOfKind } from '../register/kinds.js';
import { notifyEntryChange } from '../subscribers/entry-notices.js';
import { accept } from '../refusals.js';
import { findOpenEntry } from '../entries/register.js';
import { orderKind } from './kind.js';

/** Closes an entry of the register. It stays in the log, and for a year in the state. */
export const closeEntry = orderKind(
  orderFormat('closeEntry', {
    entry: uint(),
    kind: oneOf(entryKindNames),
    /** The leaf of the entry's last change that the signer saw. */
    after: uint(),
    outcome: oneOf(outcomes),
    reason,
  }),
  {
    since: 6,
    requiredVersion: ({ kind }) => versionOfKind(kind),
    notes: { outcome: '`done`, `replaced`, `mistaken`' },
    roles: ['admin', 'operator', 'security-officer'],
    approval: 'routine',
    approvalOf: ({ kind }) => entryKinds[kind].closing,
    record: 'entryClosed',
    recordFields: (order) => ({
      entry: order.entry,
      after: order.after,
      outcome: order.outcome,
      reason: order.reason,
    }),
    apply: (context, order, { record }) => {
      const { register } = context.state;
      const found = findOpenEntry(register, order);
      if (!found.ok) return found.refusal;
      const leaf = record();
      const closed = { ...found.entry, changed: leaf, closed: context.time, outcome: order.outcome };
      register.entries.set(order.entry, closed);
      notifyEntryChange(context, found.entry, closed, leaf);
      return accept(leaf);
    },
  },
);
