/** Holds a drill in a terminal. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Order } from '../../../../src/authority/orders/index.js';
import { signAndSubmit, type CommittedOrder } from '../../../../src/operator/submit-order.js';
import { RpcError } from '../../../../src/wire/rpc-error.js';
import { documentMaker } from '../register/entry-options.js';
import { messageOf } from '../../../shared/outcome.js';
import { print, withConnection, type GlobalFlags, type Session } from '../../cli/settings.js';
import { printable, renderFields } from '../../../shared/output/table.js';
import { noteWaiting } from '../../order/waiting.js';
import type { ClusterAccess } from '../../../../src/operator/connection.js';
import { exitCodes } from '../../../../src/operator/errors.js';
import {
  type DrillContext,
  type Drill,
  drillFailed,
  openDrillEntry,
  fetchPlannedEntry,
  attachProtocol,
  finish,
} from '../../../../src/drills/entry.js';
import { requireVersion } from '../../../../src/operator/answers.js';

const POLL_INTERVAL_MS = 500;

export type DrillFlags = GlobalFlags & { readonly entry?: number | undefined };

/** @param plan prepares the drill, and refuses one that cannot pass or would do harm before anything is recorded */
export async function runDrill(
  flags: DrillFlags,
  session: Session,
  plan: (connected: ClusterAccess) => Promise<Drill>,
): Promise<void> {
  const make = await documentMaker(flags, session);
  await withConnection(flags, session, async (connected) => {
    const drill = await plan(connected);
    const protocol: string[] = [];
    const context = createDrillContext(connected, session, protocol);
    const entry =
      flags.entry === undefined
        ? await openDrillEntry(context, drill, make)
        : await fetchPlannedEntry(context, drill, flags.entry);
    if (entry === null) {
      context.ask('once that is approved, repeat this command with --entry NUMBER (taactl register list)');
      return;
    }
    context.note(`${drill.title}: entry ${entry.number}, held by ${connected.credentials.person.name}`);
    try {
      await drill.hold(context);
    } catch (error) {
      context.note(`FAILED: ${messageOf(error)}`);
      await attachProtocol(context, entry.number, 'planned', protocol, make).catch((lost: unknown) =>
        context.ask(`the protocol is not on record: ${messageOf(lost)}`),
      );
      context.ask(`entry ${entry.number} stays open; to try again, add --entry ${entry.number}`);
      throw error;
    }
    context.note('passed');
    // Any order that waited for approvals during the drill has got them by now.
    session.exitCode = exitCodes.ok;
    const isClosed = await finish(context, entry, protocol, make);
    const document = { kind: drill.kind, entry: entry.number, closed: isClosed, protocol };
    print(session, flags, document, () =>
      renderFields([
        ['drill', `${drill.title}: passed`],
        ['entry', `${entry.number}, ${isClosed ? 'closed' : 'open'}; taactl register show ${entry.number}`],
      ]),
    );
  });
}

function createDrillContext(connected: ClusterAccess, session: Session, protocol: string[]): DrillContext {
  const ask = (line: string): void => void session.stderr.write(`${printable(line)}\n`);
  const note = (line: string): void => {
    const dated = `${new Date().toISOString()}  ${line}`;
    protocol.push(dated);
    ask(dated);
  };
  const order = async (given: Order): Promise<CommittedOrder> => {
    await requireVersion(connected.connection, given);
    const committed = await signAndSubmit(connected.connection, connected.credentials.person, given);
    const [waits] = noteWaiting(committed, session)?.fields ?? [];
    if (waits !== undefined) note(`the order ${given.command} ${waits.join(' ')}`);
    return committed;
  };
  let signal: AbortSignal | undefined;
  const interruption = (): AbortSignal => (signal ??= session.interrupted());
  const until: DrillContext['until'] = async (what, withinMs, poll) => {
    const interrupted = interruption();
    const end = performance.now() + withinMs;
    while (!interrupted.aborted) {
      // Nodes are expected to be unreachable for a while during a drill.
      const found = await poll().catch(nullIfRetryable);
      if (found !== null) return found;
      if (performance.now() > end) throw drillFailed(`waited ${withinMs / 1000} s in vain for ${what}`);
      await delay(POLL_INTERVAL_MS);
    }
    throw drillFailed(`interrupted while waiting for ${what}`);
  };
  return { ...connected, note, ask, order, interruption, until };
}

function nullIfRetryable(error: unknown): null {
  if (error instanceof RpcError && error.retryable) return null;
  throw error;
}
