/**
 * Tells the agent's main thread, for `/healthz`, whether the *token journal* can be written: the files that keep token hashes until the TAA
 * has recorded them.
 *
 * Only a client's token is ever written to the journal, and a load balancer sends no clients to an unhealthy host. So after a failed write,
 * this class writes a file of its own beside the journal, once a second, until a write succeeds. A hung disk needs no such trial, because
 * the write that hangs ends when the disk is back.
 */

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory } from '#platform/files/atomic-file.js';
import type { AcceptedTokens } from '#sdk/core/tokens/token-log.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import type { Timers } from './ports.js';

const TRIAL_EVERY_MS = 1_000;
/** A whole block, because a full disk may still take an empty or a very small file. */
const TRIAL_BYTES = 4_096;

/** Resolves if the folder of the journal in this store takes a new file. */
export async function tryJournalFolder(store: string): Promise<void> {
  const { directory } = new TokenJournal(store);
  const file = join(directory, 'trial');
  await makeDirectory(directory);
  try {
    await writeFile(file, new Uint8Array(TRIAL_BYTES), { mode: 0o600, flush: true });
  } finally {
    await rm(file, { force: true });
  }
}

export interface JournalWatchPorts {
  readonly timers: Timers;
  /** Rejects if the disk does not take a write. */
  readonly tryWrite: () => Promise<void>;
  /** Called when `isBroken` may have changed. */
  readonly changed: () => void;
}

export class JournalWatch {
  readonly #ports: JournalWatchPorts;
  #isStalled = false;
  #hasFailed = false;
  /** Null unless a trial is planned or under way. */
  #cancelTrial: (() => void) | null = null;
  #isStopped = false;

  constructor(ports: JournalWatchPorts) {
    this.#ports = ports;
  }

  /** Whether a token would be refused now, because the disk hangs or fails. */
  get isBroken(): boolean {
    return this.#isStalled || this.#hasFailed;
  }

  /** The gate's recorder has given up waiting for a write, or that write has ended after all. */
  setStalled(isStalled: boolean): void {
    this.#isStalled = isStalled;
    this.#ports.changed();
  }

  /** Takes note of what became of a batch of clients' tokens. */
  batchEnded({ accepted, refusal }: AcceptedTokens): void {
    if (refusal === 'TOKEN_NOT_STORED') this.#setFailed(true);
    else if (accepted > 0) this.#setFailed(false);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTrial?.();
  }

  #setFailed(hasFailed: boolean): void {
    if (hasFailed !== this.#hasFailed) {
      this.#hasFailed = hasFailed;
      this.#ports.changed();
    }
    if (hasFailed && this.#cancelTrial === null && !this.#isStopped)
      this.#cancelTrial = this.#ports.timers.after(TRIAL_EVERY_MS, () => void this.#runTrial());
  }

  async #runTrial(): Promise<void> {
    const hasFailed = await this.#ports.tryWrite().then(
      () => false,
      () => true,
    );
    this.#cancelTrial = null;
    // A client's token that was stored meanwhile counts for more than a failed trial.
    if (this.#hasFailed) this.#setFailed(hasFailed);
  }
}
