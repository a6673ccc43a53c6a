/** Saves the agent's state about tokens (./monitor.ts) after each change, one write at a time. If the disk is slow, intermediate states are skipped. */

import { isDeepStrictEqual } from 'node:util';
import { errorText, throttled, type Log } from '../log.js';
import type { MonitorPorts, TokenState } from './ports.js';

/** An unchanged state is written this often, which shows `taa-agent check` that the agent runs. */
export const REWRITE_MS = 60_000;

type State = Omit<TokenState, 'writtenMs'>;

export class StateWriter {
  readonly #ports: MonitorPorts;
  readonly #log: Log;
  /** Null after a failure, so that the next `save` tries again. */
  #saved: { readonly state: State; readonly atMs: number } | null = null;
  #next: State | null = null;
  #isWriting = false;
  readonly #waiting: (() => void)[] = [];

  constructor(ports: MonitorPorts) {
    this.#ports = ports;
    this.#log = throttled(ports.log, () => ports.timers.nowMs());
  }

  save(state: State): void {
    const saved = this.#saved;
    const atMs = this.#ports.timers.nowMs();
    if (saved !== null && atMs - saved.atMs < REWRITE_MS && isDeepStrictEqual(state, saved.state)) return;
    this.#saved = { state, atMs };
    this.#next = state;
    if (!this.#isWriting) this.#writeNext();
  }

  whenIdle(done: () => void): void {
    if (this.#isWriting) this.#waiting.push(done);
    else done();
  }

  #writeNext(): void {
    const state = this.#next;
    this.#next = null;
    this.#isWriting = state !== null;
    if (state === null) {
      for (const done of this.#waiting.splice(0)) done();
      return;
    }
    this.#ports.store.write({ ...state, writtenMs: this.#ports.wallMs() }, (error) => {
      if (error !== null) {
        this.#saved = null;
        const message = `tokens.json cannot be written: ${errorText(error)}`;
        this.#log({ severity: 'alarm', code: 'STORE_UNUSABLE', message });
      }
      this.#writeNext();
    });
  }
}
