/** Reads the history of a register entry from the log. Each step is a record that refers to the previous step. */

import type { Order } from '#state-machine/orders/index.js';
import { taiNs } from '#base/time/types.js';
import type { Connection, ClusterAccess } from '../../cluster-client/connection.js';
import { fetchRecord } from '../orders/proposal.js';
import type { EntryWithTexts } from './entries.js';
import { utc } from '../time-text.js';
import { commonOf, fieldsOf, recordAs } from '#state-machine/records/index.js';

export interface EntryStep {
  readonly leaf: number;
  readonly time: string;
  /** The same in TAI ns. */
  readonly recorded: bigint;
  readonly by: string;
  readonly what: string;
}

/** Far more steps than any entry has. The limit stops a node that answers nonsense from causing an endless loop. */
const MAX_STEPS = 1_000;

/** Oldest first. */
export async function stepsOf(
  connection: Connection,
  { opened, changed }: EntryWithTexts,
): Promise<readonly EntryStep[]> {
  const steps: EntryStep[] = [];
  for (let leaf = changed; steps.length < MAX_STEPS;) {
    const record = await fetchRecord(connection, leaf);
    const { type = '', time = 0n, signer = '', node = '', reason = '' } = commonOf(record);
    const { stage, after: before } = fieldsOf('entryChanged', record);
    const outcome = recordAs('entryClosed', record)?.outcome;
    const cause = recordAs('incident', record)?.cause;
    const details = [stage ?? '', outcome ?? '', reason, cause ?? ''].filter((part) => part !== '');
    steps.unshift({
      leaf,
      time: utc(taiNs(time)),
      recorded: time,
      by: signer || node,
      what: [verbs[type] ?? type, ...details].join(' · '),
    });
    if (leaf === opened || before === undefined) break;
    leaf = before;
  }
  return steps;
}

/** The numbers of the entries that a record opened. */
export async function fetchOpenedNumbers(
  { connection }: ClusterAccess,
  leaf: number,
): Promise<Readonly<Record<string, string>>> {
  const record = await fetchRecord(connection, leaf);
  const { first, entries } = fieldsOf('entryOpened', record);
  if (first === undefined || entries === undefined) return {};
  return entries.length === 1
    ? { entry: String(first) }
    : { entries: `${first} to ${first + entries.length - 1}` };
}

const verbs: Readonly<Record<string, string>> = {
  entryOpened: 'opened',
  entryChanged: 'changed',
  entryClosed: 'closed',
  incident: 'began by itself',
};

/** Fetches the texts that an order names only by hash, for its approver to read. */
export async function fetchOrderTexts(
  connection: Connection,
  order: Order,
): Promise<readonly (readonly [name: string, value: string])[]> {
  const hashes =
    order.command === 'openEntry'
      ? order.entries.map(({ fields }) => fields.texts)
      : order.command === 'changeEntry'
        ? [order.change.texts]
        : [];
  const named = hashes.filter((hash) => hash != null);
  if (named.length === 0) return [];
  const { fetchDocument } = await import('../../cluster-client/documents.js');
  const { decodeTexts } = await import('#state-machine/register/texts.js');
  return Promise.all(
    named.map(async (hash, n) => {
      const texts = await fetchDocument(connection, hash).then(decodeTexts, () => null);
      const { title, people, note, files } = texts ?? {
        title: 'no node shows it',
        people: '',
        note: '',
        files: [],
      };
      return [
        `texts ${n + 1}`,
        [title, people, note, ...files].filter((part) => part !== '').join(' · '),
      ] as const;
    }),
  );
}
