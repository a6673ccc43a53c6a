/**
 * An entry of the register (台帳) as replicated state, with only the fields that decisions need. Its texts (title, names of people, notes)
 * and its documents are files outside the log, named by salted hashes, so that they can be erased. The records hold its history.
 */

import { asBytes, asText, type CborReader } from '#base/cbor-reader.js';
import type { EntryKind } from './kinds.js';

/** Days since 1970-01-01, UTC. */
export type Day = number;

/** Who may read an entry's documents. Each level includes the previous ones; `team` is the team that runs the TAA. */
export const readers = ['team', 'auditors', 'subscribers', 'everybody'] as const;
export type Readers = (typeof readers)[number];

/** Stands for a person who is not registered. No registered person can have this name. */
export const UNREGISTERED_PERSON = '-';

/** Stands for all subscribers in a list of subscriber ids. */
export const EVERYBODY = 'all';

/** The fields of an entry that orders set and can change. */
export interface EntryFields {
  /** The number of the parent entry, such as the audit to which a finding belongs. */
  readonly of: number | null;
  /** Empty: the whole TAA. */
  readonly sites: readonly string[];
  /** Opaque ids. Empty: none in particular. */
  readonly subscribers: readonly string[];
  /** The registered name of the person responsible; `UNREGISTERED_PERSON` for somebody whom only the texts name. */
  readonly responsible: string | null;
  readonly from: Day | null;
  /** The last day on which it is valid. */
  readonly until: Day | null;
  /** The day by which the next step has to be taken. */
  readonly due: Day | null;
  /** When an incident began or a version of the TAA policy comes into force, and when an incident is expected to end. TAI ns. */
  readonly since: bigint | null;
  readonly expected: bigint | null;
  readonly readers: Readers;
  /** Salted hashes of its documents. */
  readonly documents: readonly Uint8Array[];
  /** The salted hash of the entry's texts (./texts.ts); null for an automatically opened incident until somebody adds texts. */
  readonly texts: Uint8Array | null;
}

export interface Entry extends EntryFields {
  /** 1, 2, 3 … in the order in which entries were opened. */
  readonly number: number;
  readonly kind: EntryKind;
  /** One of the stages of the entry's kind. */
  readonly stage: string;
  /** The leaves of the records that opened the entry and that last changed it. */
  readonly opened: number;
  readonly changed: number;
  /** Cluster time at which it was closed, TAI ns; null while it is open. */
  readonly closed: bigint | null;
  /** How it ended; null while it is open. */
  readonly outcome: Outcome | null;
}

/** How entries end. */
export const outcomes = ['done', 'replaced', 'mistaken'] as const;
export type Outcome = (typeof outcomes)[number];

export const MAX_SITES = 64;
export const MAX_SUBSCRIBERS = 64;
export const MAX_FILES = 64;
/** The year 2243. */
export const LAST_DAY = 100_000;
/** The length of a site, a subscriber's id or a person's name. */
export const NAME = { min: 1, max: 64 } as const;

// ---- CBOR encoding: absent fields are left unset --------------------------------------------------------------------

export const writeFields = (fields: Partial<EntryFields>): Partial<EntryFields> => ({ ...fields });

/** @throws CborError */
export function readFields(reader: CborReader): Partial<EntryFields> {
  const given = <T>(key: keyof EntryFields, read: () => T) => (reader.has(key) ? { [key]: read() } : {});
  const orNull = <T>(key: string, read: () => T) => (reader.value(key) === null ? null : read());
  const day = (key: 'from' | 'until' | 'due') =>
    given(key, () => orNull(key, () => reader.uint(key, LAST_DAY)));
  const names = (key: 'sites' | 'subscribers', max: number) =>
    given(key, () => reader.array(key, (value, path) => asText(value, NAME, path), max));
  return {
    ...given('of', () => orNull('of', () => reader.uint('of'))),
    ...names('sites', MAX_SITES),
    ...names('subscribers', MAX_SUBSCRIBERS),
    ...given('responsible', () => orNull('responsible', () => reader.text('responsible', NAME))),
    ...day('from'),
    ...day('until'),
    ...day('due'),
    ...given('since', () => orNull('since', () => reader.int64('since'))),
    ...given('expected', () => orNull('expected', () => reader.int64('expected'))),
    ...given('readers', () => reader.oneOf('readers', readers)),
    ...given('documents', () =>
      reader.array('documents', (value, path) => asBytes(value, { length: 32 }, path), MAX_FILES),
    ),
    ...given('texts', () => orNull('texts', () => reader.bytes('texts', { length: 32 }))),
  };
}
