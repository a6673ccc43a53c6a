/**
 * Records a drill in the register. The entry is opened first, so that a drill that fails or is killed is on record too. The drill's
 * transcript (its "protocol") becomes the entry's document. Only a drill that passed reaches the stage `held` and is closed.
 */

import type { Target } from '../../operator/orders/target.js';
import type { Order } from '#state-machine/orders/index.js';
import { bytesOf } from '#base/bytes.js';
import type { CommittedOrder } from '../../operator/submit-order.js';
import { PASSED, protocolName } from '#state-machine/register/drills.js';
import type { EntryKind } from '#state-machine/register/kinds.js';
import { markedSubscribers } from '#state-machine/register/stop-drill.js';
import { taiFromDate } from '#base/time/leap-table.js';
import {
  fetchEntry,
  keptDocuments,
  nextStepOf,
  today,
  withTexts,
  type EntryWithTexts,
} from '../../operator/register/entries.js';
import { fetchOpenedNumbers } from '../../operator/register/steps.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { sendDocuments, textsDocument } from '../../operator/register/entry-documents.js';
import { requireVersion } from '../../cluster-client/answers.js';
import type { DocumentMaker } from '../../cluster-client/documents.js';

/** The connection and helpers that a running drill uses. */
export interface DrillContext extends ClusterAccess {
  /** Adds a line to the protocol, and prints it. */
  readonly note: (line: string) => void;
  /** Tells the person what to do now. */
  readonly ask: (line: string) => void;
  /** Signs and submits an order. If it waits for approvals, the protocol says so. */
  readonly order: (order: Order) => Promise<CommittedOrder>;
  /** After this call, Ctrl-C only aborts the waiting, so that the drill can undo what it has done. */
  readonly interruption: () => AbortSignal;
  /**
   * Polls until the result is not null.
   * @param what completes the message "waited … in vain for"
   * @throws CliError
   */
  readonly until: <T>(what: string, withinMs: number, poll: () => Promise<T | null>) => Promise<T>;
}

export interface Drill {
  readonly kind: EntryKind;
  readonly title: string;
  /** Shown in the result. The title goes on record, and therefore has only an id. */
  readonly target?: Target;
  readonly sites: readonly string[];
  /** The device that the drill stops, and how long the drill waits for each step. */
  readonly stops?: Readonly<{ subscriber: string; device: string; withinMs: number }>;
  /** Runs the drill, which has passed if the promise resolves. */
  readonly hold: (context: DrillContext) => Promise<void>;
}

export const drillFailed = (why: string): CliError => new CliError(exitCodes.failed, 'DRILL_FAILED', why);

/** Returns a function that formats the time elapsed since this call, such as "4.2 s". */
export function stopwatch(): () => string {
  const begun = performance.now();
  return () => `${((performance.now() - begun) / 1000).toFixed(1)} s`;
}

/** Only this command sets a drill's `since`, by which the compliance table tells a drill that was run from one that was only declared. */
const runMark = () => ({ since: taiFromDate(Date.now()) });

/** Opens the drill's entry; null if the order waits for approvals. */
export async function openDrillEntry(
  context: DrillContext,
  { kind, title, sites, stops }: Drill,
  make: DocumentMaker,
): Promise<EntryWithTexts | null> {
  const texts = textsDocument({ title, people: '', note: '', files: [] }, make);
  const fields = {
    sites,
    responsible: context.credentials.person.name,
    texts: texts.hash,
    ...runMark(),
    ...(stops && { subscribers: markedSubscribers([], stops) }),
  };
  const order: Order = { command: 'openEntry', entries: [{ kind, fields }] };
  await requireVersion(context.connection, order);
  await sendDocuments(context, [texts]);
  const { leaf, waiting } = await context.order(order);
  return waiting === null
    ? fetchEntry(context, Number((await fetchOpenedNumbers(context, leaf))['entry']))
    : null;
}

export async function fetchPlannedEntry(
  context: DrillContext,
  { kind }: Drill,
  number: number,
): Promise<EntryWithTexts> {
  const entry = await fetchEntry(context, number);
  if (entry.kind === kind && entry.stage === 'planned' && entry.closed === null) return entry;
  throw usageError(`--entry: ${number} is not a planned and open ${kind}; leave it out to open a new one`);
}

/**
 * Puts on record that the planned drill begins now, and with which device. Without this step, reports would count its stops as real ones.
 * @throws CliError if the step is not approved in time. Nothing has been stopped then
 */
export async function markPlannedEntry(
  context: DrillContext,
  entry: EntryWithTexts,
  stops: NonNullable<Drill['stops']>,
): Promise<void> {
  const change = { ...runMark(), subscribers: markedSubscribers(entry.subscribers, stops) };
  const order: Order = { command: 'changeEntry', ...nextStepOf(entry), stage: entry.stage, change };
  const { waiting } = await context.order(order);
  if (waiting === null) return;
  context.ask('the drill begins once that is approved; nothing is stopped until then');
  await context.until('the approval to begin the drill', stops.withinMs, async () => {
    const { changed } = await fetchEntry(context, entry.number);
    return changed === entry.changed ? null : changed;
  });
}

export async function attachProtocol(
  context: DrillContext,
  number: number,
  stage: 'planned' | 'held',
  protocol: readonly string[],
  make: DocumentMaker,
): Promise<CommittedOrder> {
  // Fetch the entry again, because it may have changed during the drill.
  const entry = await withTexts(context, await fetchEntry(context, number));
  const { kind, changed: after, title, people, note } = entry;
  const file = make(bytesOf(`${protocol.join('\n')}\n`));
  const all = [...keptDocuments(entry), { hash: file.hash, name: protocolName(entry.documents.length + 1) }];
  const texts = textsDocument({ title, people, note, files: all.map(({ name }) => name) }, make);
  await sendDocuments(context, [file, texts]);
  const day = stage === 'held' ? { from: today() } : {};
  const change = { ...day, ...runMark(), documents: all.map(({ hash }) => hash), texts: texts.hash };
  return context.order({ command: 'changeEntry', entry: number, kind, after, stage, change });
}

/** @returns whether the entry is closed; false while an order waits for approvals */
export async function closeDrillEntry(
  context: DrillContext,
  { number: entry, kind }: EntryWithTexts,
  protocol: readonly string[],
  make: DocumentMaker,
): Promise<boolean> {
  const { leaf: after, waiting } = await attachProtocol(context, entry, 'held', protocol, make);
  if (waiting !== null) return false;
  const closing = { entry, kind, after, outcome: 'done', reason: PASSED } as const;
  return (await context.order({ command: 'closeEntry', ...closing })).waiting === null;
}
