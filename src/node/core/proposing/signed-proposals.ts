/**
 * Signs node commands with the node's log key (its key for commands and checkpoints) and proposes them. From state machine version 6 on, a
 * busy node collects commands for a moment and proposes them as one signed batch, because each entry costs every node a synced write, a
 * verification and several messages. A node with few commands never waits.
 */

import {
  joinPayloads,
  MAX_BATCH_COMMANDS,
  encodeSignedCommand,
  encodeSignedBatch,
  commandToBeSigned,
  batchToBeSigned,
  logKeyInput,
} from '#state-machine/commands/node-signature.js';
import { type DurNs, type MonoNs, durNs, NS_PER_MS } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { NodeSigner } from '../environment.js';
import type { AwaitedCommand, CommandResult, Proposals } from './proposals.js';

/** A node sends at most two batches within this window, which is as many as one audit needs. */
const WINDOW = durNs(60n * NS_PER_MS);

/** The window while a crowd of TSAs is admitted. Larger batches then serve the last one sooner, although each audit takes longer. */
const CROWD_WINDOW = durNs(200n * NS_PER_MS);
const CROWD_LASTS = durNs(1_000n * NS_PER_MS);

/** The pause before commands are signed again that the log key has failed to sign. */
const SIGN_AGAIN = durNs(250n * NS_PER_MS);

type Done = (result: CommandResult) => void;

/** An encoded command that is not signed yet. */
export interface UnsignedCommand extends AwaitedCommand {
  readonly payload: Uint8Array;
}

export class SignedProposals {
  readonly #proposals: Pick<Proposals, 'submit' | 'submitBatch' | 'after' | 'now'>;
  readonly #signer: Pick<NodeSigner, 'signCommand'>;
  readonly #version: () => number;
  readonly #applied: () => number;
  /** The queued commands, in groups that must not be split. */
  #waiting: (readonly UnsignedCommand[])[] = [];
  /** Signatures that a token is still making. Commands collect meanwhile, so that a slow token signs few, large batches. */
  #signing = 0;
  #isSendScheduled = false;
  #crowdUntil: bigint | null = null;
  /** When the last two batches were sent. */
  #sentAt: readonly [MonoNs | null, MonoNs | null] = [null, null];

  /**
   * @param version the state machine version in force
   * @param applied the last entry that this node has applied
   */
  constructor(
    proposals: Pick<Proposals, 'submit' | 'submitBatch' | 'after' | 'now'>,
    signer: Pick<NodeSigner, 'signCommand'>,
    version: () => number,
    applied: () => number,
  ) {
    this.#proposals = proposals;
    this.#signer = signer;
    this.#version = version;
    this.#applied = applied;
  }

  /** Like `Proposals.submit`: signs and proposes one command at once, without batching. */
  submit(nonce: Uint8Array, payload: Uint8Array, timeout: DurNs, done: Done): void {
    const applied = this.#applied();
    const again = (left: readonly UnsignedCommand[]): void => {
      for (const command of left) this.submit(nonce, payload, command.timeout, done);
    };
    this.#sign(
      commandToBeSigned(payload, applied),
      [{ nonce, payload, timeout, done }],
      again,
      (signature) => {
        this.#proposals.submit(nonce, encodeSignedCommand(payload, applied, signature), timeout, (result) => {
          if (isOutdated(result)) this.submit(nonce, payload, timeout, done);
          else done(result);
        });
      },
    );
  }

  /** @param group commands that only make sense together, in this order */
  submitBatched(group: readonly UnsignedCommand[]): void {
    if (!hasFeature(this.#version(), 'signedBatches')) {
      for (const { nonce, payload, timeout, done } of group) this.submit(nonce, payload, timeout, done);
      return;
    }
    this.#waiting.push(group);
    this.#scheduleSend();
  }

  /** Commands collect for longer during the next second. */
  expectCrowd(): void {
    this.#crowdUntil = this.#proposals.now() + CROWD_LASTS;
  }

  #scheduleSend(): void {
    if (this.#isSendScheduled || this.#signing > 0 || this.#waiting.length === 0) return;
    this.#isSendScheduled = true;
    const now = this.#proposals.now();
    const [beforeLast] = this.#sentAt;
    const window = now < (this.#crowdUntil ?? now) ? CROWD_WINDOW : WINDOW;
    const free = beforeLast === null ? now : beforeLast + window;
    // Even without a delay, commands from the same turn of the event loop share a batch.
    this.#proposals.after(durNs(free > now ? free - now : 0n), () => this.#send());
  }

  #send(): void {
    this.#isSendScheduled = false;
    this.#sentAt = [this.#sentAt[1], this.#proposals.now()];
    const entries: (readonly UnsignedCommand[])[] = [];
    while (this.#waiting.length > 0) entries.push(this.#next());
    // Propose only after emptying the queue: a callback may run at once and submit a new command.
    for (const commands of entries) this.#propose(commands);
  }

  #next(): readonly UnsignedCommand[] {
    const taken: UnsignedCommand[] = [];
    let groups = 0;
    for (const group of this.#waiting) {
      if (groups > 0 && taken.length + group.length > MAX_BATCH_COMMANDS) break;
      taken.push(...group);
      groups += 1;
    }
    this.#waiting = this.#waiting.slice(groups);
    return taken;
  }

  #propose(commands: readonly UnsignedCommand[]): void {
    const [first] = commands;
    if (first !== undefined && commands.length === 1)
      this.submit(first.nonce, first.payload, first.timeout, first.done);
    else this.#proposeBatch(commands);
  }

  #proposeBatch(commands: readonly UnsignedCommand[]): void {
    const applied = this.#applied();
    const payload = joinPayloads(commands.map((one) => one.payload));
    const awaited = commands.map((one) => ({
      ...one,
      done: (result: CommandResult) => {
        if (isOutdated(result)) this.submitBatched([one]);
        else one.done(result);
      },
    }));
    this.#sign(
      batchToBeSigned(payload, applied),
      commands,
      (left) => this.submitBatched(left),
      (signature) => this.#proposals.submitBatch(encodeSignedBatch(payload, applied, signature), awaited),
    );
  }

  /**
   * A key that cannot sign is treated like a missing leader: each command is tried again until its timeout ends, so that a token which
   * is away for a moment costs no record.
   * @param again gets the commands that have time left, with that time as their timeout
   */
  #sign(
    message: Uint8Array,
    commands: readonly UnsignedCommand[],
    again: (left: readonly UnsignedCommand[]) => void,
    signed: (signature: Uint8Array) => void,
  ): void {
    const begun = this.#proposals.now();
    this.#signing += 1;
    this.#signer.signCommand(logKeyInput(message, this.#version()), (error, signature) => {
      this.#signing -= 1;
      this.#scheduleSend();
      if (error === null && signature !== undefined) {
        signed(signature);
        return;
      }
      const spent = this.#proposals.now() - begun + SIGN_AGAIN;
      const left = commands.flatMap((one) =>
        one.timeout > spent ? [{ ...one, timeout: durNs(one.timeout - spent) }] : [],
      );
      if (left.length > 0) this.#proposals.after(SIGN_AGAIN, () => again(left));
      for (const { timeout, done } of commands)
        if (timeout <= spent) done({ status: 'unknown', leader: null });
    });
  }
}

/** Whether this node was too far behind when it signed. Having applied the refusal, it has caught up, and can sign again. */
const isOutdated = (result: CommandResult): boolean =>
  result.status === 'refused' && result.reason === 'SEAL_OUTDATED';
