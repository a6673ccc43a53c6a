/**
 * Gets this node's commands committed, whichever node leads. A command is identified by its nonce. Its result is what the state machine
 * reported for that nonce when it applied the entry, and not Raft's response to the proposal. So a change of leader between proposal and
 * apply costs a retry, and never gives a wrong result.
 */

import type { StateMachineEvent } from '#state-machine/api.js';
import { decodeSignedCommand } from '#state-machine/commands/node-signature.js';
import type { ProposeResult, Raft } from '#raft/driver-api.js';
import type { Entry } from '#raft/types.js';
import { type DurNs, type MonoNs, type Timers, durNs, NS_PER_MS } from '#base/time/types.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { Progress } from '../health/stall-timer.js';

/** First wait before a refused proposal is tried again; doubled up to RETRY_MAX. */
const RETRY_MIN = durNs(20n * NS_PER_MS);
export const RETRY_MAX = durNs(500n * NS_PER_MS);

/**
 * The limit on waiting payload bytes. Raft refuses what it cannot hold, but only once it is asked: behind a stuck disk, or without a
 * leader, everything would wait in memory until it times out.
 */
export const MAX_WAITING_BYTES = 16 << 20;

export type CommandResult =
  | { readonly status: 'accepted'; readonly leaf: number | null; readonly raftIndex: number }
  | { readonly status: 'refused'; readonly reason: string; readonly detail: string }
  /** Too much waits to be committed, here or at the leader. The command is in no log. */
  | { readonly status: 'overloaded' }
  /** It would change a device's units while cluster time stands still (./unit-changes.ts). The command is in no log. */
  | { readonly status: 'noClusterTime' }
  /** The deadline passed. The command may still take effect. */
  | { readonly status: 'unknown'; readonly leader: string | null };

/** A command within a payload, and the callback for its result. */
export interface AwaitedCommand {
  readonly nonce: Uint8Array;
  readonly timeout: DurNs;
  /** Runs exactly once, after `timeout` at the latest. */
  readonly done: (result: CommandResult) => void;
}

/** A payload that is not yet answered completely. */
interface Waiting {
  readonly payload: Uint8Array;
  readonly begun: MonoNs;
  /** By nonce: the commands in it that have no answer yet. */
  readonly awaited: Map<
    string,
    { readonly done: AwaitedCommand['done']; readonly cancelDeadline: () => void }
  >;
  /** The applied payload that was last found to equal `payload`. Comparing again for each command of a batch would be quadratic. */
  applied: Uint8Array | null;
  wait: DurNs;
  leader: string | null;
  /** Raft's last answer; null while a proposal is outstanding. */
  last: ProposeResult['status'] | null;
  /** Whether an earlier attempt had an unknown result, and so may still commit. */
  mayCommit: boolean;
  cancelRetry: () => void;
}

export class Proposals {
  readonly #raft: Pick<Raft, 'propose' | 'readIndex'>;
  readonly #timers: Timers;
  readonly #mono: () => MonoNs;
  readonly #onCommit: (duration: DurNs) => void;
  /** By the nonce of each command. */
  readonly #waiting = new Map<string, Waiting>();
  #waitingBytes = 0;
  /** Commands that got an answer. A refusal for overload is one, and a timeout is none. */
  #answers = 0;
  #stopped = false;

  /** @param onCommit receives the time from the submission of an accepted command until it was applied here */
  constructor(
    raft: Pick<Raft, 'propose' | 'readIndex'>,
    timers: Timers,
    mono: () => MonoNs,
    onCommit: (duration: DurNs) => void,
  ) {
    this.#raft = raft;
    this.#onCommit = onCommit;
    this.#timers = timers;
    this.#mono = mono;
  }

  get progress(): Progress {
    return { isWaiting: this.#waiting.size > 0, position: this.#answers };
  }

  now(): MonoNs {
    return this.#mono();
  }

  /** Runs a task after `delay`, never synchronously. Returns a function that cancels it. */
  after(delay: DurNs, task: () => void): () => void {
    return this.#timers.after(delay, task);
  }

  /**
   * `done` runs exactly once, after `timeout` at the latest. Raft may take longer to report an unknown result, and a node that stops, and
   * could lead as soon as it is back, must not wait for that.
   */
  submit(
    nonce: Uint8Array,
    payload: Uint8Array,
    timeout: DurNs,
    done: (result: CommandResult) => void,
  ): void {
    this.submitBatch(payload, [{ nonce, timeout, done }]);
  }

  /** Submits a payload with several commands, each of which gets its own result. */
  submitBatch(payload: Uint8Array, commands: readonly AwaitedCommand[]): void {
    if (this.#waitingBytes + payload.length > MAX_WAITING_BYTES) {
      this.#answers += commands.length;
      for (const { done } of commands) this.#timers.after(durNs(0n), () => done({ status: 'overloaded' }));
      return;
    }
    const waiting: Waiting = {
      payload,
      begun: this.#mono(),
      awaited: new Map(),
      applied: null,
      wait: RETRY_MIN,
      leader: null,
      last: null,
      mayCommit: false,
      cancelRetry: () => undefined,
    };
    for (const { nonce, timeout, done } of commands) {
      const key = hexOf(nonce);
      const giveUp = (): void => this.#finish(key, outcomeAtDeadline(waiting));
      waiting.awaited.set(key, { done, cancelDeadline: this.#timers.after(timeout, giveUp) });
      this.#waiting.set(key, waiting);
    }
    this.#waitingBytes += payload.length;
    this.#propose(waiting);
  }

  /** Called for every event of an applied entry. */
  applied(event: StateMachineEvent, { index, payload }: Pick<Entry, 'index' | 'payload'>): void {
    // Fast path: the commands of all nodes pass through here, and mostly this node waits for none.
    if (this.#waiting.size === 0 || (event.kind !== 'accepted' && event.kind !== 'refused')) return;
    const key = hexOf(event.nonce);
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return;
    if (waiting.applied !== payload && equalBytes(payload, waiting.payload)) waiting.applied = payload;
    if (waiting.applied !== payload && !isAnswer(event.kind, payload, waiting.payload)) return;
    if (event.kind === 'accepted') {
      this.#onCommit(durNs(this.#mono() - waiting.begun));
      this.#finish(key, { status: 'accepted', leaf: event.leaf, raftIndex: index });
    } else this.#finish(key, { status: 'refused', reason: event.reason, detail: event.detail });
  }

  stop(): void {
    this.#stopped = true;
    for (const key of [...this.#waiting.keys()]) this.#finish(key, { status: 'unknown', leader: null });
  }

  #propose(waiting: Waiting): void {
    if (this.#stopped) {
      for (const key of [...waiting.awaited.keys()]) this.#finish(key, { status: 'unknown', leader: null });
      return;
    }
    waiting.last = null;
    this.#raft.propose([waiting.payload], (result) => this.#answered(waiting, result));
  }

  #answered(waiting: Waiting, result: ProposeResult): void {
    // Already answered by apply: the usual case, since apply runs before consensus answers.
    if (waiting.awaited.size === 0) return;
    waiting.last = result.status;
    if (result.status === 'notLeader') waiting.leader = result.leader;
    else if (result.status === 'unknown') waiting.mayCommit = true;
    // `applied` without a result from apply: a signed batch was committed twice, and the first time answered the callers of that time.
    // Trying again is safe.
    this.#retry(waiting);
  }

  #retry(waiting: Waiting): void {
    const { wait } = waiting;
    waiting.wait = durNs(wait * 2n > RETRY_MAX ? RETRY_MAX : wait * 2n);
    waiting.cancelRetry = this.#timers.after(wait, () => {
      if (waiting.mayCommit) this.#proposeIfLost(waiting);
      else this.#propose(waiting);
    });
  }

  /**
   * An entry whose fate is unknown may have been committed. The state machine
   * recognises a payload that it has seen before, but not for ever, and a node that
   * was cut off may be far behind. So it first applies everything that was committed.
   */
  #proposeIfLost(waiting: Waiting): void {
    this.#raft.readIndex(({ status }) => {
      if (waiting.awaited.size === 0) return;
      if (status === 'ready') this.#propose(waiting);
      else this.#retry(waiting);
    });
  }

  #finish(key: string, result: CommandResult): void {
    const waiting = this.#waiting.get(key);
    const answered = waiting?.awaited.get(key);
    if (waiting === undefined || answered === undefined) return;
    this.#waiting.delete(key);
    waiting.awaited.delete(key);
    if (waiting.awaited.size === 0) {
      this.#waitingBytes -= waiting.payload.length;
      waiting.cancelRetry();
    }
    if (result.status !== 'unknown') this.#answers += 1;
    answered.cancelDeadline();
    answered.done(result);
  }
}

/**
 * Whether an event answers our command. The nonce is not enough: a leader sees the nonces of others, and could use one in a command of its
 * own. An accepted command may carry the signature of an earlier attempt. A refusal may be due to the signature, so it counts only for
 * exactly the same bytes.
 */
const isAnswer = (kind: 'accepted' | 'refused', payload: Uint8Array, proposed: Uint8Array): boolean =>
  equalBytes(payload, proposed) ||
  (kind === 'accepted' &&
    equalBytes(decodeSignedCommand(payload).payload, decodeSignedCommand(proposed).payload));

function outcomeAtDeadline({ last, mayCommit, leader }: Waiting): CommandResult {
  return last === 'overloaded' && !mayCommit ? { status: 'overloaded' } : { status: 'unknown', leader };
}
