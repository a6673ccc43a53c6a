/**
 * A compact summary of a log segment: one line of text for each pair of a record type and a node or person that such a record names. A
 * query for something rare can then skip most segments without reading their subjects.
 */

import type { RecordFilter, RecordSubject } from './subject.js';

export function mentionsOf(subjects: readonly RecordSubject[]): string {
  const lines = subjects.flatMap(({ type, node, people }) =>
    [node, ...people].map((who) => `${type}\t${who}`),
  );
  return `\n${[...new Set(lines)].join('\n')}\n`;
}

/** Returns false only if no record of the segment can match. */
export function mayMatchFilter(mentions: string, { type, types, node, person }: RecordFilter): boolean {
  const named = [node, person].flatMap((who) => (who === undefined ? [] : [`${who}\n`]));
  const beginnings = (type === undefined ? types : [type])?.map((one) => `\n${one}\t`) ?? ['\t'];
  return beginnings.some((begin) => ['', ...named].every((end) => mentions.includes(begin + end)));
}
