/**
 * Follows the host's chrony.conf while a client runs, because chrony may be installed or its file replaced at any time.
 *
 * An editor leaves the file empty or missing for a moment, so a change counts only if two polls in a row agree. A file that cannot be read
 * changes nothing: it closes no interlock, and it does not show that a fast slew was mended.
 */

import { isDeepStrictEqual } from 'node:util';
import { judgeSlew, type SlewSettings, type SlewVerdict } from './chrony-slew.js';
import type { ClientEvent } from './core/events.js';
import { SdkError } from './errors.js';

const POLL_MS = 5_000;

export interface SlewListener {
  readonly handle: (event: Extract<ClientEvent, { readonly kind: 'slewJudged' }>) => void;
  readonly error: (error: SdkError) => void;
}

export class SlewWatch {
  readonly #settings: SlewSettings;
  readonly #listener: SlewListener;
  /** What the last poll has found; null before the first. */
  #seen: SlewVerdict | null = null;
  #told: SlewVerdict | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(settings: SlewSettings, listener: SlewListener) {
    this.#settings = settings;
    this.#listener = listener;
  }

  /** Reads the files now, and again every few seconds. The first verdict counts at once. Never rejects. */
  async poll(): Promise<void> {
    const verdict = await judgeSlew(this.#settings);
    if (this.#isClosed) return;
    const isSettled = this.#seen === null || isDeepStrictEqual(verdict, this.#seen);
    this.#seen = verdict;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.poll(), POLL_MS).unref();
    if (isSettled && !isDeepStrictEqual(verdict, this.#told)) this.#tell(verdict);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #tell(verdict: SlewVerdict): void {
    this.#told = verdict;
    if (verdict.kind === 'unreadable')
      this.#listener.error(new SdkError('CHRONY_UNREADABLE', verdict.detail));
    else
      this.#listener.handle({ kind: 'slewJudged', slew: verdict.kind === 'tooFast' ? verdict.slew : null });
  }
}
