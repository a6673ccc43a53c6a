/** The records of the register: its entries, their steps and their documents. */

import { evidence, ordered, reason } from './declaration.js';
import { array, bytes, int64, map, nullable, oneOf, optional, text, uint } from './fields.js';

const entry = uint('The number of the entry. Entries are numbered from 1, without a gap.');
const after = uint('The leaf of the previous step of the entry.');
const sites = array(text('The sites that the entry concerns.'));
const subscribers = array(text('The subscribers that the entry concerns; `all` stands for all.'));

const entryFields = {
  of: optional(nullable(uint('The entry to which this one belongs.'))),
  sites: optional(sites),
  subscribers: optional(subscribers),
  responsible: optional(nullable(text('The responsible person; `-` if the texts name somebody.'))),
  from: optional(nullable(uint('The first day, in days since 1970-01-01 UTC.'))),
  until: optional(nullable(uint('The last day, in days since 1970-01-01 UTC.'))),
  due: optional(nullable(uint('The day on which something is due, in days since 1970-01-01 UTC.'))),
  since: optional(nullable(int64('When the incident began, in TAI ns.'))),
  expected: optional(nullable(int64('When the incident is expected to end, in TAI ns.'))),
  readers: optional(oneOf(['team', 'auditors', 'subscribers', 'everybody'], 'Who may read its files.')),
  documents: optional(array(bytes('The salted hashes of its documents.'))),
  texts: optional(nullable(bytes('The salted hash of the file with its title, people and note.'))),
};

export const registerRecords = {
  entryOpened: ordered(6, 'Entries of the register were opened; the signed order.', {
    first: uint('The number of the first new entry; the others follow it.'),
    entries: array(map('The new entries.', { kind: text('The kind of entry.'), ...entryFields })),
  }),
  entryChanged: ordered(
    6,
    'An entry of the register came to another stage, or was corrected; the signed order.',
    {
      entry,
      after,
      stage: nullable(text('The new stage of the entry; null if it stays.')),
      change: map('The fields that are replaced; null clears a field.', entryFields),
    },
  ),
  entryClosed: ordered(6, 'An entry of the register was closed; the signed order.', {
    entry,
    after,
    outcome: oneOf(['done', 'replaced', 'mistaken'], 'How the entry ended.'),
    reason,
  }),
  documentErased: ordered(6, 'A document was erased at every node; the signed order.', {
    document: bytes('The salted hash of the document.'),
    reason,
  }),
  incident: evidence(6, 'An incident was opened in the register because of another record.', {
    entry,
    cause: text('The kind of event that opened the incident.'),
    because: uint('The leaf of the record of that event.'),
    sites,
    subscribers,
  }),
};
