/** The steps of an entry, read from the log: each record names the one before. */

import type { Order } from '../../authority/orders/index.js';
import { integerOf } from '../../verify/log/audit-records.js';
import { taiNs } from '../../time/types.js';
import type { Connection, Connected } from '../connection.js';
import { recordAt } from '../orders/proposal.js';
import type { KnownEntry } from './entries.js';
import { utc } from '../time-text.js';

export interface Step {
  readonly leaf: number;
  readonly time: string;
  readonly by: string;
  readonly what: string;
}

/** Far more than anybody takes; a node that answers nonsense does not keep the command for ever. */
const MOST = 1_000;

/** Oldest first. */
export async function stepsOf(
  connection: Connection,
  { opened, changed }: KnownEntry,
): Promise<readonly Step[]> {
  const steps: Step[] = [];
  for (let leaf = changed; steps.length < MOST;) {
    const record = await recordAt(connection, leaf);
    const text = (key: string): string => {
      const value = record.get(key);
      return typeof value === 'string' ? value : '';
    };
    const details = [text('stage'), text('outcome'), text('reason'), text('cause')].filter(
      (part) => part !== '',
    );
    steps.unshift({
      leaf,
      time: utc(taiNs(integerOf(record.get('time')) ?? 0n)),
      by: text('signer') || text('node'),
      what: [verbs[text('type')] ?? text('type'), ...details].join(' · '),
    });
    const before = record.get('after');
    if (leaf === opened || typeof before !== 'number') break;
    leaf = before;
  }
  return steps;
}

/** The numbers of the entries that a record opened. */
export async function numbersIn(
  { connection }: Connected,
  leaf: number,
): Promise<Readonly<Record<string, string>>> {
  const record = await recordAt(connection, leaf);
  const [first, entries] = [record.get('first'), record.get('entries')];
  if (typeof first !== 'number' || !Array.isArray(entries)) return {};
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

/** What an order says in texts that only its hashes name, for whoever is to approve it. */
export async function textsNamedBy(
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
  const { fetchDocument } = await import('../documents.js');
  const { decodeTexts } = await import('../../register/texts.js');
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
