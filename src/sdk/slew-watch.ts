/**
 * Watches the host's chrony.conf while a client runs, because chrony may be installed or its file replaced at any time.
 *
 * An editor leaves the file empty or missing for a moment, so a change counts only if two polls in a row agree. A file that cannot be read
 * closes the interlock, unless the file limited the slew rate when it was last read, because a running chronyd keeps that rate.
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
  #seen: readonly SlewVerdict[] | null = null;
  #told: readonly SlewVerdict[] | null = null;
  /** The files that limited the slew when they were last read. */
  #limiting: ReadonlySet<string> = new Set();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(settings: SlewSettings, listener: SlewListener) {
    this.#settings = settings;
    this.#listener = listener;
  }

  /** Reads the files now, and again every few seconds. The first verdict counts at once. Never rejects. */
  async poll(): Promise<void> {
    const verdicts = await judgeSlew(this.#settings);
    if (this.#isClosed) return;
    const isSettled = this.#seen === null || isDeepStrictEqual(verdicts, this.#seen);
    this.#seen = verdicts;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.poll(), POLL_MS).unref();
    if (isSettled && !isDeepStrictEqual(verdicts, this.#told)) this.#tell(verdicts);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #tell(verdicts: readonly SlewVerdict[]): void {
    this.#told = verdicts;
    const limits = ({ kind, file }: SlewVerdict): boolean =>
      kind === 'covered' || (kind === 'unreadable' && this.#limiting.has(file));
    const objection = verdicts.find((verdict) => !limits(verdict));
    this.#limiting = new Set(verdicts.filter(limits).map(({ file }) => file));
    for (const verdict of verdicts)
      if (verdict.kind === 'unreadable')
        this.#listener.error(new SdkError('CHRONY_UNREADABLE', verdict.slew.reason));
    const isLimited = verdicts.length > 0 && objection === undefined;
    this.#listener.handle({ kind: 'slewJudged', slew: objection?.slew ?? null, isLimited });
  }
}
