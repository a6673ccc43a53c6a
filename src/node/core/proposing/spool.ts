/**
 * The spool: a bounded queue in a synced file, in which the records of stops and faults wait while nothing can be committed. Stops and faults
 * take effect at once, and are recorded afterwards. Once a leader is known, the spooled records are proposed in order, each with the time of
 * its event, and the state machine marks them `delayed`.
 *
 * Invariants: a record leaves the queue only when the state machine has accepted or refused it. A record with an unknown result is proposed
 * again under the same nonce, which the state machine remembers, so it is recorded exactly once, even after a crash between the commit and
 * the clearing of the file. Records that do not fit are counted, and the count is recorded. The events of the clock are recorded in the order
 * in which they happened.
 */

import {
  decodeCommand,
  encodeCommand,
  type Command,
  type Happened,
} from '#state-machine/commands/commands.js';
import { MAX_DELAYED, SUPPORTED_VERSION } from '#state-machine/state.js';
import { durNs, NS_PER_S, type DurNs, type MonoNs } from '#base/time/types.js';
import type { SpoolStore } from '../environment.js';
import type { CommandResult } from './proposals.js';

/** The most records that may wait, not counting stop orders and failed audits. */
export const SPOOL_RECORDS = 256;
/** A record that is not committed within this timeout is written to the spool file. */
const FIRST_TIMEOUT: DurNs = durNs(2n * NS_PER_S);
const DRAIN_TIMEOUT: DurNs = durNs(5n * NS_PER_S);
/** A record that is committed this soon after its event is not marked as delayed. */
const DELAYED_AFTER: DurNs = durNs(5n * NS_PER_S);
/** Kinds of stored items. */
const TAG_RECORD = 1;
const TAG_LOST = 2;
/**
 * These are proposed one at a time, because a proposal that is retried can be overtaken. The state machine takes the last transition for the
 * clock's state, and would tell subscribers that a stopped clock is back.
 */
const CLOCK_EVENTS: ReadonlySet<Command['kind']> = new Set([
  'clockTransition',
  'clockAnomaly',
  'clockOutage',
]);

if (SPOOL_RECORDS * 2 > MAX_DELAYED)
  throw new RangeError('the state machine forgets nonces that still wait here');

export interface SpoolDeps {
  readonly node: string;
  readonly store: SpoolStore;
  readonly mono: () => MonoNs;
  readonly random: (length: number) => Uint8Array;
  /** Bound of this node's clock now. */
  readonly happened: () => Happened;
  readonly hasLeader: () => boolean;
  /** Whether apply would misread this record now. Later records then pass it. */
  readonly mustWait: (command: Command, happened: Happened) => boolean;
  readonly submit: (
    nonce: Uint8Array,
    payload: Uint8Array,
    timeout: DurNs,
    done: (result: CommandResult) => void,
  ) => void;
  /** Called if the file is damaged, or cannot be read or written. */
  readonly failed: (error: Error) => void;
}

interface Waiting {
  readonly command: Command;
  readonly happened: Happened;
  readonly nonce: Uint8Array;
  /** The payload without the mark `delayed`; null for a stop order, and for a record that was read from the file. */
  readonly prompt: Uint8Array | null;
  readonly delayed: Uint8Array;
  readonly since: MonoNs;
  /** Receives the state machine's result; null if nobody waits for it, as for a record of an earlier run. */
  readonly answered: ((result: CommandResult) => void) | null;
}

const isDecided = ({ status }: CommandResult): boolean => status === 'accepted' || status === 'refused';

export class Spool {
  readonly #deps: SpoolDeps;
  #queue: Waiting[] = [];
  /** The first attempts of clock events, of which only the oldest has begun. */
  readonly #clockAttempts: (() => void)[] = [];
  /** Records that did not fit since the queue was last empty. */
  #lost = 0;
  #lostReported = 0;
  #draining = false;
  #loaded = false;

  constructor(deps: SpoolDeps) {
    this.#deps = deps;
  }

  /** Loads the records that an earlier run left. */
  load(): void {
    this.#deps.store.load((error, items) => {
      if (error !== null) this.#deps.failed(error);
      const earlier: Waiting[] = [];
      for (const item of items ?? []) {
        if (item[0] === TAG_LOST) this.#lost = Math.max(this.#lost, lostOf(item));
        const waiting = item[0] === TAG_RECORD ? this.#waitingOf(item.subarray(1)) : null;
        if (waiting !== null) earlier.push(waiting);
      }
      this.#queue = [...earlier, ...this.#queue];
      this.#loaded = true;
    });
  }

  get length(): number {
    return this.#queue.length;
  }

  /** Records a restriction or a fault: at once if there is a leader, otherwise as soon as there is one. */
  record(statement: Command, answered: ((result: CommandResult) => void) | null = null): void {
    const { node, random, mono } = this.#deps;
    const happened = this.#deps.happened();
    const nonce = random(16);
    const prompt = encodeCommand(node, nonce, statement);
    const isOrder = statement.kind === 'signed';
    const waiting: Waiting = {
      command: statement,
      happened,
      nonce,
      // A stop that has waited is dated however short the wait, or the tokens of those seconds would get a yes.
      prompt: isOrder ? null : prompt,
      delayed: encodeCommand(node, nonce, statement, happened),
      since: mono(),
      answered,
    };
    // Nothing else knows of a failed audit, so it is written down before the first attempt.
    if (statement.kind === 'tokenFailure') {
      this.#keep(waiting, true);
      this.drain();
      return;
    }
    if (!CLOCK_EVENTS.has(statement.kind)) {
      this.#firstAttempt(waiting, prompt, isOrder);
      return;
    }
    const attempts = this.#clockAttempts;
    const beginNext = (): void => {
      attempts.shift();
      attempts[0]?.();
    };
    attempts.push(() => this.#firstAttempt(waiting, prompt, false, beginNext));
    if (attempts.length === 1) attempts[0]?.();
  }

  /** @param ended runs when the record has its answer or is in the queue */
  #firstAttempt(waiting: Waiting, prompt: Uint8Array, alwaysFits: boolean, ended?: () => void): void {
    const isOverdue = this.#deps.mono() - waiting.since >= FIRST_TIMEOUT;
    if (isOverdue || this.#queue.length > 0 || !this.#deps.hasLeader()) {
      this.#keep(waiting, alwaysFits);
      ended?.();
      return;
    }
    this.#deps.submit(waiting.nonce, prompt, FIRST_TIMEOUT, (result) => {
      if (isDecided(result)) waiting.answered?.(result);
      else this.#keep(waiting, alwaysFits);
      ended?.();
    });
  }

  /** Called periodically: proposes the waiting records one after another. */
  drain(): void {
    if (this.#draining || !this.#loaded || !this.#deps.hasLeader()) return;
    const next = this.#queue.find(({ command, happened }) => !this.#deps.mustWait(command, happened));
    if (next === undefined) return;
    this.#draining = true;
    const late = this.#deps.mono() - next.since >= DELAYED_AFTER;
    const payload = next.prompt === null || late ? next.delayed : next.prompt;
    this.#deps.submit(next.nonce, payload, DRAIN_TIMEOUT, (result) => {
      this.#draining = false;
      // A refusal also counts as an answer, because it is recorded.
      if (!isDecided(result)) return;
      this.#queue.splice(this.#queue.indexOf(next), 1);
      next.answered?.(result);
      if (this.#queue.length > 0) this.drain();
      else this.#emptied();
    });
  }

  #emptied(): void {
    const lost = this.#lost;
    this.#lost = 0;
    this.#lostReported = 0;
    if (lost === 0) {
      this.#clear();
      return;
    }
    const detail = `${lost} records of restrictions and faults did not fit while nothing could be committed`;
    // Keep the file until the loss is recorded too: nothing else knows of it.
    this.record({ kind: 'clockAnomaly', code: 'spoolOverflow', source: '', detail }, () => {
      if (this.#queue.length === 0) this.#clear();
    });
  }

  #clear(): void {
    this.#deps.store.clear((error) => {
      if (error !== null) this.#deps.failed(error);
    });
  }

  /** @param alwaysFits true for a person's stop order and for a failed audit, of which there is about one for each device */
  #keep(waiting: Waiting, alwaysFits: boolean): void {
    if (this.#queue.length >= SPOOL_RECORDS && !alwaysFits) {
      this.#lost++;
      // The count is written each time it doubles: the file stays small, and a restart knows the size of the loss.
      if (this.#lost < this.#lostReported * 2) return;
      this.#lostReported = this.#lost;
      this.#append(lostItem(this.#lost));
      return;
    }
    this.#queue.push(waiting);
    const item = new Uint8Array(1 + waiting.delayed.length);
    item[0] = TAG_RECORD;
    item.set(waiting.delayed, 1);
    this.#append(item);
  }

  #append(item: Uint8Array): void {
    this.#deps.store.append(item, (cause) => {
      if (cause === null) return;
      const message = `${cause.message}; records of restrictions are lost if this process ends before they are committed`;
      this.#deps.failed(new Error(message, { cause }));
    });
  }

  /** Returns null for an item that is not a command of this node, such as one written by another version. */
  #waitingOf(delayed: Uint8Array): Waiting | null {
    const decoded = decodeCommand(delayed, SUPPORTED_VERSION);
    if (!decoded.ok || decoded.envelope.node !== this.#deps.node) return null;
    const { nonce, command, happened = this.#deps.happened() } = decoded.envelope;
    return { command, happened, nonce, prompt: null, delayed, since: this.#deps.mono(), answered: null };
  }
}

function lostItem(lost: number): Uint8Array {
  const item = new Uint8Array(9);
  item[0] = TAG_LOST;
  new DataView(item.buffer).setBigUint64(1, BigInt(lost));
  return item;
}

function lostOf(item: Uint8Array): number {
  if (item.length !== 9) return 0;
  const lost = new DataView(item.buffer, item.byteOffset, item.length).getBigUint64(1);
  return lost > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : Number(lost);
}
