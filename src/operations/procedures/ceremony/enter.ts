/**
 * Puts the signed minutes of a key ceremony on record: one order copies them into the log, and two more orders file them in the register and
 * mark the ceremony as held. Each step is skipped if it is done already, so the procedure can be repeated after a crash or an approval.
 */

import { randomBytes } from 'node:crypto';
import { shellQuote } from '#base/safe-text.js';
import type { Order } from '#state-machine/orders/index.js';
import { recordAs } from '#state-machine/records/index.js';
import { bytesOf, equalBytes } from '#base/bytes.js';
import { requireVersion } from '../../cluster-client/answers.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { documentOf } from '../../cluster-client/documents.js';
import { usageError } from '../../cluster-client/errors.js';
import { findRecords } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import { fetchEntries } from '../../operator/register/entries.js';
import { sendDocuments, textsDocument } from '../../operator/register/entry-documents.js';
import { fetchOpenedNumbers } from '../../operator/register/steps.js';
import { signAndSubmit, type CommittedOrder } from '../../operator/submit-order.js';
import {
  decodeSignedMinutes,
  encodeSignedMinutes,
  type SignedMinutes,
} from '#state-machine/register/ceremony.js';
import { firstStage } from '#state-machine/register/kinds.js';
import { DAY_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { readMinutes, unsignedOf } from './minutes-file.js';
import { minutesText, titleOf } from './minutes-text.js';

/** So many of the newest ceremonies are searched for the same minutes. */
const SEARCHED = 256;

export interface EnteredMinutes {
  /** Of the `keyCeremony` record. */
  readonly leaf: number;
  /** Null while the order that opens the entry waits for approval. */
  readonly entry: number | null;
  /** The last order about the entry, which may wait for approval; null if none was needed. */
  readonly order: CommittedOrder | null;
}

/** @throws CliError usage unless everybody has signed */
export function readCompleteMinutes(file: string): SignedMinutes {
  const signed = readMinutes(file);
  const unsigned = unsignedOf(signed);
  const [next] = unsigned;
  if (next === undefined) return signed;
  throw usageError(
    `${unsigned.join(', ')} must sign first: taactl ceremony sign ${shellQuote(file)} ${shellQuote(next)}`,
  );
}

const submit = ({ connection, credentials }: ClusterAccess, order: Order): Promise<CommittedOrder> =>
  signAndSubmit(connection, credentials.person, order);

const kindOf = ({ minutes }: SignedMinutes) =>
  minutes.act === 'generated' ? 'key-ceremony' : 'key-destruction';

/** @throws CliError, RpcError */
export async function enterMinutes(access: ClusterAccess, signed: SignedMinutes): Promise<EnteredMinutes> {
  const leaf = await recordMinutes(access, signed);
  const kind = kindOf(signed);
  const note = `keyCeremony: leaf ${leaf}`;
  const hold = async (entry: number, after: number): Promise<EnteredMinutes> => {
    const step = { entry, kind, after, stage: 'held', change: {} } as const;
    return { leaf, entry, order: await submit(access, { command: 'changeEntry', ...step }) };
  };
  const known = (await fetchEntries(access.connection)).find(
    (entry) => entry.kind === kind && entry.note === note && (entry.outcome ?? 'done') === 'done',
  );
  if (known?.stage === firstStage(kind)) return hold(known.number, known.changed);
  if (known !== undefined) return { leaf, entry: known.number, order: null };
  const opened = await openEntry(access, signed, note);
  if (opened.waiting !== null) return { leaf, entry: null, order: opened };
  return hold(Number((await fetchOpenedNumbers(access, opened.leaf))['entry']), opened.leaf);
}

/** @returns the leaf of the record */
async function recordMinutes(access: ClusterAccess, signed: SignedMinutes): Promise<number> {
  const { connection } = access;
  const order: Order = { command: 'recordCeremony', minutes: encodeSignedMinutes(signed) };
  await requireVersion(connection, order);
  const log = openLog(connection);
  const filter = { type: 'keyCeremony' };
  const records = await findRecords(log, { filter, limit: SEARCHED, newest: true });
  const same = records.find(({ leaf }) => {
    const minutes = recordAs('keyCeremony', recordOf(leaf))?.minutes;
    return minutes !== undefined && equalBytes(decodeSignedMinutes(minutes).body, signed.body);
  });
  return same?.index ?? (await submit(access, order)).leaf;
}

async function openEntry(
  access: ClusterAccess,
  signed: SignedMinutes,
  note: string,
): Promise<CommittedOrder> {
  const { at, people } = signed.minutes;
  const make = (bytes: Uint8Array) => documentOf(randomBytes(32), bytes);
  const documents = [make(bytesOf(minutesText(signed))), make(encodeSignedMinutes(signed))];
  const files = ['minutes.txt', 'minutes'];
  const texts = textsDocument({ title: titleOf(signed), people: people.join(', '), note, files }, make);
  await sendDocuments(access, [...documents, texts]);
  const fields = {
    responsible: access.credentials.person.name,
    from: Math.floor(at / DAY_S),
    documents: documents.map(({ hash }) => hash),
    texts: texts.hash,
  };
  return submit(access, { command: 'openEntry', entries: [{ kind: kindOf(signed), fields }] });
}
