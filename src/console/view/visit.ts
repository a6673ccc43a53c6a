/** What the shell does for a page. A visit ends when the address or the language changes, and its questions with it. */

import type { EncodedFile, Flat, Ordered, Route, Session } from './api.js';
import type { Child, Params } from './html.js';
import type { Language } from './language.js';

export interface Live {
  /** Loads again now; an answer that is still on its way is dropped. */
  refresh(): void;
  /** Draws the last answer again. */
  redraw(): void;
}

export interface OrderDialog {
  readonly title: Child;
  readonly explanation: Child;
  /** On its button. */
  readonly action: string;
  /** Label of the field for a reason, if the order has one. */
  readonly reason?: string;
  readonly send: (reason: string) => Promise<Ordered>;
}

export interface Visit {
  readonly language: Language;
  readonly session: Session;
  readonly params: Readonly<Record<string, string | undefined>>;
  ask<Asked extends Flat, Answer>(route: Route<Asked, Answer>, asked: NoInfer<Asked>): Promise<Answer>;
  /**
   * Fills the page. When loading fails the last picture stays, marked as old.
   * @param everyMs pause between two loads while the page can be seen; null: only once
   */
  live<Value>(load: () => Promise<Value>, view: (value: Value) => Child, everyMs: number | null): Live;
  /** Downloads a file, or says why not. */
  save<Asked extends Flat>(route: Route<Asked, EncodedFile>, asked: NoInfer<Asked>): void;
  /** Resolves when the dialog is closed, whatever became of the order. */
  order(dialog: OrderDialog): Promise<void>;
  go(page: string, params?: Params): void;
  /** Changes the address and stays, so that a reload comes back to the same. */
  remember(params: Params): void;
  /** For some seconds, and to screen readers. */
  announce(text: Child): void;
  /** Announces it if the work fails. */
  attempt(work: Promise<unknown>): void;
}
