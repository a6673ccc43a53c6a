/**
 * An entry of the register (台帳) as replicated state: what decisions need of it. Its texts (title, names of people, notes) and its
 * documents are files beside the log, named by salted hashes, so that they can be erased. The records hold its history.
 */

import { asBytes, asText, type CborReader } from '../base/cbor-reader.js';
import type { EntryKind } from './kinds.js';

/** Days since 1970-01-01, UTC. */
export type Day = number;

/** Who may read the documents of an entry, each with those before: the team that runs the TAA, auditors, subscribers, everybody. */
export const readers = ['team', 'auditors', 'subscribers', 'everybody'] as const;
export type Readers = (typeof readers)[number];

/** No name of a registered person is like this. */
export const ELSEWHERE = '-';

/** In the place of ids: every subscriber. */
export const EVERYBODY = 'all';

/** What people say of an entry, and can change. */
export interface EntryFields {
  /** The entry to which it belongs, as a finding does to an audit. */
  readonly of: number | null;
  /** Empty: the whole TAA. */
  readonly sites: readonly string[];
  /** Opaque ids. Empty: none in particular. */
  readonly subscribers: readonly string[];
  /** Registered name of the person responsible; `ELSEWHERE` for somebody whom only the texts name. */
  readonly responsible: string | null;
  readonly from: Day | null;
  /** The last day on which it is valid. */
  readonly until: Day | null;
  /** The day by which the next step has to be taken. */
  readonly due: Day | null;
  /** Since when an incident lasts or a version of the TAA policy is in force, and when an incident is expected to be over. TAI ns. */
  readonly since: bigint | null;
  readonly expected: bigint | null;
  readonly readers: Readers;
  /** Salted hashes of its documents. */
  readonly documents: readonly Uint8Array[];
  /** Salted hash of its texts (./texts.ts); null for an incident that began by itself, until somebody writes some. */
  readonly texts: Uint8Array | null;
}

export interface Entry extends EntryFields {
  /** 1, 2, 3 … in the order in which entries were opened. */
  readonly number: number;
  readonly kind: EntryKind;
  /** One of its kind's. */
  readonly stage: string;
  /** The record that opened it, and that of its last step. */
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

// ---- as CBOR: fields that are not there say nothing ---------------------------------------------------------------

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
