/** `Visit`, the services that the console offers to the open page. A visit ends when the URL or the language changes, which aborts the page's requests. */

import type { EncodedFile, FlatJson, OrderResult, Route, Session } from './api.js';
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
  /** The label of the submit button. */
  readonly action: string;
  /** Label of the field for a reason, if the order has one. */
  readonly reason?: string;
  /** What holds while the order waits for more signatures. */
  readonly whileWaiting?: Child;
  readonly send: (reason: string) => Promise<OrderResult>;
}

export interface Visit {
  readonly language: Language;
  readonly session: Session;
  readonly params: Readonly<Record<string, string | undefined>>;
  request<Asked extends FlatJson, Answer>(
    route: Route<Asked, Answer>,
    query: NoInfer<Asked>,
  ): Promise<Answer>;
  /**
   * Loads and renders the page. If loading fails, the last view stays and is marked as stale.
   * @param everyMs the pause between loads while the page is visible; null to load once
   */
  live<Value>(load: () => Promise<Value>, view: (value: Value) => Child, everyMs: number | null): Live;
  /** Downloads a file, or says why not. */
  save<Asked extends FlatJson>(route: Route<Asked, EncodedFile>, query: NoInfer<Asked>): void;
  /** Resolves when the dialog is closed, whatever became of the order. */
  order(dialog: OrderDialog): Promise<void>;
  /** Opens a page. If that page is open already with these parameters, it is loaded anew. */
  go(page: string, params?: Params): void;
  /** Updates the URL without navigating, so that a reload restores the same view. */
  replaceParams(params: Params): void;
  /** Shows a toast for a few seconds, which screen readers also announce. */
  announce(text: Child): void;
  /** Shows a toast if the promise rejects. */
  attempt(work: Promise<unknown>): void;
}
