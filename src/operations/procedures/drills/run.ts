/** Runs a drill: opens the drill's register entry, performs the drill, attaches the transcript, and closes the entry if the drill passed. */

import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import {
  type Drill,
  openDrillEntry,
  fetchPlannedEntry,
  markPlannedEntry,
  attachProtocol,
  closeDrillEntry,
  type DrillContext,
  drillFailed,
} from './entry.js';
import type { DocumentMaker } from '../../cluster-client/documents.js';
import type { Order } from '#state-machine/orders/index.js';
import { type CommittedOrder, signAndSubmit } from '../../operator/submit-order.js';
import { requireVersion } from '../../cluster-client/answers.js';
import { missingSignaturesText } from '../../operator/orders/waiting.js';
import { RpcError } from '#platform/wire/rpc-error.js';

const POLL_INTERVAL_MS = 500;

/** How a drill talks to the person who holds it. */
export interface DrillTerminal {
  readonly print: (line: string) => void;
  /** After this call, Ctrl-C only aborts the returned signal. */
  readonly interrupted: () => AbortSignal;
  readonly describeError: (error: unknown) => string;
}

export interface PassedDrill {
  readonly entry: number;
  /** False while an order that completes the entry waits for approvals. */
  readonly closed: boolean;
  readonly protocol: readonly string[];
}

/**
 * @param planned the number of an entry that plans this drill; undefined opens a new one
 * @returns null if the new entry waits for approvals, in which case the drill has not begun
 * @throws the cause for which the drill failed, after its protocol has been attached to the entry
 */
export async function runDrill(
  connected: ClusterAccess,
  drill: Drill,
  planned: number | undefined,
  make: DocumentMaker,
  terminal: DrillTerminal,
): Promise<PassedDrill | null> {
  const protocol: string[] = [];
  const context = createDrillContext(connected, terminal, protocol);
  const entry =
    planned === undefined
      ? await openDrillEntry(context, drill, make)
      : await fetchPlannedEntry(context, drill, planned);
  if (entry === null) {
    context.ask('once that is approved, repeat this command with --entry NUMBER (taactl register list)');
    return null;
  }
  if (planned !== undefined && drill.stops !== undefined) await markPlannedEntry(context, entry, drill.stops);
  context.note(`${drill.title}: entry ${entry.number}, held by ${connected.credentials.person.name}`);
  try {
    await drill.hold(context);
  } catch (error) {
    context.note(`FAILED: ${terminal.describeError(error)}`);
    await attachProtocol(context, entry.number, 'planned', protocol, make).catch((lost: unknown) =>
      context.ask(`the protocol is not on record: ${terminal.describeError(lost)}`),
    );
    context.ask(`entry ${entry.number} stays open; to try again, add --entry ${entry.number}`);
    throw error;
  }
  context.note('passed');
  return { entry: entry.number, closed: await closeDrillEntry(context, entry, protocol, make), protocol };
}

function createDrillContext(
  connected: ClusterAccess,
  terminal: DrillTerminal,
  protocol: string[],
): DrillContext {
  const ask = terminal.print;
  const note = (line: string): void => {
    const dated = `${new Date().toISOString()}  ${line}`;
    protocol.push(dated);
    ask(dated);
  };
  const order = async (given: Order): Promise<CommittedOrder> => {
    await requireVersion(connected.connection, given);
    const committed = await signAndSubmit(connected.connection, connected.credentials.person, given);
    const { waiting } = committed;
    if (waiting !== null) note(`the order ${given.command} waits for ${missingSignaturesText(waiting)}`);
    return committed;
  };
  let signal: AbortSignal | undefined;
  const interruption = (): AbortSignal => (signal ??= terminal.interrupted());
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
