/** Records the next renewal of an evidence record as the due date of a register entry, which lists, alarms and the compliance table then use. */

import { dayText } from '#platform/files/written-day.js';
import { DAY_S } from '#base/time/types.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import type { DocumentMaker } from '../../cluster-client/documents.js';
import { usageError } from '../../cluster-client/errors.js';
import { signAndSubmit, type CommittedOrder } from '../submit-order.js';
import { fetchEntry, withTexts, type EntryWithTexts } from './entries.js';
import { sendDocuments, textsDocument } from './entry-documents.js';

/** One line of the entry's note for each archive or file, so that several can share an entry. */
const RENEWAL_LINE = /^Renew the evidence records of (.+) by (\d{4}-\d\d-\d\d)\.$/;

/** @throws CliError usage unless the entry is an open one of the kind `record-keeping` */
export async function fetchRenewalEntry(connected: ClusterAccess, number: number): Promise<EntryWithTexts> {
  const entry = await fetchEntry(connected, number);
  if (entry.kind === 'record-keeping' && entry.closed === null) return withTexts(connected, entry);
  throw usageError(
    `--entry: ${number} is not an open entry of the kind record-keeping; taactl register list --kind record-keeping lists those`,
  );
}

/** @returns the note with the line of `name` added or replaced, and the earliest day of all its lines */
export function withRenewal(
  note: string,
  name: string,
  day: number,
): { readonly note: string; readonly due: number } {
  const plainName = name.replace(/\s+/g, ' ').normalize();
  const others =
    note === '' ? [] : note.split('\n').filter((line) => RENEWAL_LINE.exec(line)?.[1] !== plainName);
  const days = others.map((line) => Date.parse(RENEWAL_LINE.exec(line)?.[2] ?? '') / 1000 / DAY_S);
  return {
    note: [...others, `Renew the evidence records of ${plainName} by ${dayText(day)}.`].join('\n'),
    due: Math.min(day, ...days.filter((each) => each > 0)),
  };
}

/** @param name of the archive or file @param due POSIX seconds */
export async function orderNextRenewal(
  connected: ClusterAccess,
  number: number,
  name: string,
  due: number,
  make: DocumentMaker,
): Promise<CommittedOrder> {
  const entry = await fetchRenewalEntry(connected, number);
  const { kind, changed: after, stage, title, people, files } = entry;
  const next = withRenewal(entry.note, name, Math.floor(due / DAY_S));
  const texts = textsDocument({ title, people, note: next.note, files }, make);
  await sendDocuments(connected, [texts]);
  return signAndSubmit(connected.connection, connected.credentials.person, {
    command: 'changeEntry',
    entry: number,
    kind,
    after,
    stage,
    change: { due: next.due, texts: texts.hash },
  });
}
