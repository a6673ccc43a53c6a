/**
 * What a stretch of the log mentions: each type of record with the nodes and people that such records name, as lines of one text. Who
 * asks for something rare, or for something that never happened, need not read the subjects of every stretch.
 */

import type { RecordFilter, Subject } from './subject.js';

export function mentionsOf(subjects: readonly Subject[]): string {
  const lines = subjects.flatMap(({ type, node, people }) =>
    [node, ...people].map((who) => `${type}\t${who}`),
  );
  return `\n${[...new Set(lines)].join('\n')}\n`;
}

/** False only if no record is meant. */
export function mayBeAbout(mentions: string, { type, types, node, person }: RecordFilter): boolean {
  const named = [node, person].flatMap((who) => (who === undefined ? [] : [`${who}\n`]));
  const beginnings = (type === undefined ? types : [type])?.map((one) => `\n${one}\t`) ?? ['\t'];
  return beginnings.some((begin) => ['', ...named].every((end) => mentions.includes(begin + end)));
}
