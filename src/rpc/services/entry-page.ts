/** Splits the register's entries into pages. With long notes, the whole list is far larger than a client accepts. */

import { countOf } from '#platform/wire/fields.js';
import type { ListEntriesRequest__Output } from '#platform/wire/gen/taa/v1/ListEntriesRequest.js';
import type { RegisterBackend } from '../backend.js';

/** A character takes at most three bytes, and a client accepts 16 MiB. */
const MAX_PAGE_CHARACTERS = 4_000_000;
/** The overhead of an entry and of a document besides their texts, in characters. */
const PER_ENTRY = 100;
const PER_DOCUMENT = 16;

type Listed = Awaited<ReturnType<RegisterBackend['entries']>>[number];

const lengthOf = ({ title, people, note, sites, subscribers, documents }: Listed): number =>
  [title, people, note, ...sites, ...subscribers, ...documents.map(({ name }) => name)].reduce(
    (sum, text) => sum + text.length,
    PER_ENTRY + PER_DOCUMENT * documents.length,
  );

export async function entryPage(
  register: Pick<RegisterBackend, 'entries'>,
  { withoutTexts, start, count }: ListEntriesRequest__Output,
): Promise<{ readonly entries: Listed[]; readonly next: string }> {
  const options = { withoutTexts, start: countOf('start', start), count: count === 0 ? Infinity : count };
  const wanted = await register.entries(options);
  let taken = 0;
  const beyond = wanted.findIndex((entry) => (taken += lengthOf(entry)) > MAX_PAGE_CHARACTERS);
  return { entries: wanted.slice(0, beyond < 0 ? undefined : beyond), next: wanted[beyond]?.number ?? '0' };
}
