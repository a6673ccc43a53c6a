/**
 * What all drills share. The entry of the register is opened first, so that a drill that fails, or whose command is killed, is on record as
 * well. The protocol becomes its document; only a drill that passed reaches the stage `held`, and is closed.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Order } from '../../../../src/authority/orders/index.js';
import { bytesOf } from '../../../../src/base/bytes.js';
import type { Document } from '../../../../src/operator/documents.js';
import { signAndSubmit, type Committed } from '../../../../src/operator/ordering.js';
import { PASSED, protocolName } from '../../../../src/register/drills.js';
import type { EntryKind } from '../../../../src/register/kinds.js';
import { taiFromDate } from '../../../../src/time/leap-table.js';
import { RpcError } from '../../../../src/wire/rpc-error.js';
import { documentMaker, sendAll, textsDocument } from '../register/entry-options.js';
import { requireVersion } from '../../order/submit.js';
import { CliError, exitCodes, messageOf, usageError } from '../../cli/outcome.js';
import { entryNumbered, keptDocuments, today, withTexts, type KnownEntry } from '../register/entries.js';
import { numbersIn } from '../register/steps.js';
import { print, withConnection, type Connected, type GlobalFlags, type Session } from '../../cli/settings.js';
import { printable, renderFields } from '../../cli/output/table.js';
import { waitingIn } from '../../order/waiting.js';

const ASK_AGAIN_MS = 500;

export type DrillFlags = GlobalFlags & { readonly entry?: number | undefined };

/** What a drill is held with. */
export interface Holding extends Connected {
  /** A line of the protocol. */
  readonly note: (line: string) => void;
  /** What the person has to do now. */
  readonly ask: (line: string) => void;
  /** Signed by the person. If it waits for approvals, the protocol and the exit code say so. */
  readonly order: (order: Order) => Promise<Committed>;
  /** From now on Ctrl-C only ends the waiting, so that what the drill has done can be undone. */
  readonly interruption: () => AbortSignal;
  /** Asks until there is an answer other than null. @param what to follow "waited in vain for" @throws CliError */
  readonly until: <T>(what: string, withinMs: number, look: () => Promise<T | null>) => Promise<T>;
}

export interface Drill {
  readonly kind: EntryKind;
  readonly title: string;
  readonly sites: readonly string[];
  /** It has passed if this resolves. */
  readonly hold: (holding: Holding) => Promise<void>;
}

export const drillFailed = (why: string): CliError => new CliError(exitCodes.failed, 'DRILL_FAILED', why);

/** Says how long it is since now: "4.2 s". */
export function stopwatch(): () => string {
  const begun = performance.now();
  return () => `${((performance.now() - begun) / 1000).toFixed(1)} s`;
}

/** @param plan refuses what cannot pass or would do harm, before anything is on record */
export async function holdDrill(
  flags: DrillFlags,
  session: Session,
  plan: (connected: Connected) => Promise<Drill>,
): Promise<void> {
  const make = await documentMaker(flags, session);
  await withConnection(flags, session, async (connected) => {
    const drill = await plan(connected);
    const protocol: string[] = [];
    const holding = holdingOf(connected, session, protocol);
    const entry =
      flags.entry === undefined
        ? await opened(holding, drill, make)
        : await planned(holding, drill, flags.entry);
    if (entry === null) {
      holding.ask('once that is approved, repeat this command with --entry NUMBER (taactl register list)');
      return;
    }
    holding.note(`${drill.title}: entry ${entry.number}, held by ${connected.credentials.person.name}`);
    try {
      await drill.hold(holding);
    } catch (error) {
      holding.note(`FAILED: ${messageOf(error)}`);
      await attach(holding, entry.number, 'planned', protocol, make).catch((lost: unknown) =>
        holding.ask(`the protocol is not on record: ${messageOf(lost)}`),
      );
      holding.ask(`entry ${entry.number} stays open; to try again, add --entry ${entry.number}`);
      throw error;
    }
    holding.note('passed');
    // Whatever waited for approvals on the way has got them.
    session.exitCode = exitCodes.ok;
    const isClosed = await finish(holding, entry, protocol, make);
    const document = { kind: drill.kind, entry: entry.number, closed: isClosed, protocol };
    print(session, flags, document, () =>
      renderFields([
        ['drill', `${drill.title}: passed`],
        ['entry', `${entry.number}, ${isClosed ? 'closed' : 'open'}; taactl register show ${entry.number}`],
      ]),
    );
  });
}

function holdingOf(connected: Connected, session: Session, protocol: string[]): Holding {
  const ask = (line: string): void => void session.stderr.write(`${printable(line)}\n`);
  const note = (line: string): void => {
    const dated = `${new Date().toISOString()}  ${line}`;
    protocol.push(dated);
    ask(dated);
  };
  const order = async (given: Order): Promise<Committed> => {
    await requireVersion(connected.connection, given);
    const committed = await signAndSubmit(connected.connection, connected.credentials.person, given);
    const [waits] = waitingIn(committed, session)?.fields ?? [];
    if (waits !== undefined) note(`the order ${given.command} ${waits.join(' ')}`);
    return committed;
  };
  let signal: AbortSignal | undefined;
  const interruption = (): AbortSignal => (signal ??= session.interrupted());
  const until: Holding['until'] = async (what, withinMs, look) => {
    const interrupted = interruption();
    const end = performance.now() + withinMs;
    while (!interrupted.aborted) {
      // Nodes that do not answer for a while are what drills are about.
      const found = await look().catch(nullIfPassing);
      if (found !== null) return found;
      if (performance.now() > end) throw drillFailed(`waited ${withinMs / 1000} s in vain for ${what}`);
      await delay(ASK_AGAIN_MS);
    }
    throw drillFailed(`interrupted while waiting for ${what}`);
  };
  return { ...connected, note, ask, order, interruption, until };
}

function nullIfPassing(error: unknown): null {
  if (error instanceof RpcError && error.retryable) return null;
  throw error;
}

/** Only this command sets `since` of a drill: by that, the table of the criteria tells a drill that was run from one that was declared. */
const runMark = () => ({ since: taiFromDate(Date.now()) });

type Make = (bytes: Uint8Array) => Document;

/** Null: the order waits for approvals. */
async function opened(
  holding: Holding,
  { kind, title, sites }: Drill,
  make: Make,
): Promise<KnownEntry | null> {
  const texts = textsDocument({ title, people: '', note: '', files: [] }, make);
  const fields = { sites, responsible: holding.credentials.person.name, texts: texts.hash, ...runMark() };
  const order: Order = { command: 'openEntry', entries: [{ kind, fields }] };
  await requireVersion(holding.connection, order);
  await sendAll(holding, [texts]);
  const { leaf, waiting } = await holding.order(order);
  return waiting === null ? entryNumbered(holding, Number((await numbersIn(holding, leaf))['entry'])) : null;
}

async function planned(holding: Holding, { kind }: Drill, number: number): Promise<KnownEntry> {
  const entry = await entryNumbered(holding, number);
  if (entry.kind === kind && entry.stage === 'planned' && entry.closed === null) return entry;
  throw usageError(
    `--entry: ${number} is no ${kind} that is planned and open; leave it out to open a new one`,
  );
}

async function attach(
  holding: Holding,
  number: number,
  stage: 'planned' | 'held',
  protocol: readonly string[],
  make: Make,
): Promise<Committed> {
  // Somebody may have changed it meanwhile.
  const entry = await withTexts(holding, await entryNumbered(holding, number));
  const { kind, changed: after, title, people, note } = entry;
  const file = make(bytesOf(`${protocol.join('\n')}\n`));
  const all = [...keptDocuments(entry), { hash: file.hash, name: protocolName(entry.documents.length + 1) }];
  const texts = textsDocument({ title, people, note, files: all.map(({ name }) => name) }, make);
  await sendAll(holding, [file, texts]);
  const day = stage === 'held' ? { from: today() } : {};
  const change = { ...day, ...runMark(), documents: all.map(({ hash }) => hash), texts: texts.hash };
  return holding.order({ command: 'changeEntry', entry: number, kind, after, stage, change });
}

/** @returns whether the entry is closed, which it is not while an order waits for approvals */
async function finish(
  holding: Holding,
  { number: entry, kind }: KnownEntry,
  protocol: readonly string[],
  make: Make,
): Promise<boolean> {
  const { leaf: after, waiting } = await attach(holding, entry, 'held', protocol, make);
  if (waiting !== null) return false;
  const closing = { entry, kind, after, outcome: 'done', reason: PASSED } as const;
  return (await holding.order({ command: 'closeEntry', ...closing })).waiting === null;
}
