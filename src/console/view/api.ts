/** The API types shared by browser and server. Every request is a POST of flat JSON to /api/ plus the route's name. */

import type { Bilingual } from './language.js';

export const TOKEN_HEADER = 'x-console-token';

/** The headers of an order's response are sent as soon as the order is signed, with this one. The body follows with the cluster's answer. */
export const SIGNED_HEADER = 'x-console-signed';

export type FlatJson = Readonly<Record<string, string | number | boolean>>;
export type EmptyQuery = Readonly<Record<string, never>>;

export interface Route<Asked extends FlatJson, Answer> {
  readonly name: string;
  /** Never set at run time; it only carries the request and answer types. */
  readonly types?: (query: Asked) => Answer;
}

export const route = <Asked extends FlatJson, Answer>(name: string): Route<Asked, Answer> => ({ name });

export interface EncodedFile {
  readonly name: string;
  readonly base64: string;
}

export const fileRoute = <Asked extends FlatJson>(name: string): Route<Asked, EncodedFile> => ({ name });

/** The longest reason of an order, in UTF-8. */
export const MAX_REASON_BYTES = 256;

export type OrderResult =
  /** `leaf` is the order's record. `missing` is the number of signatures still needed; 0 if the order took effect. */
  | { readonly outcome: 'committed'; readonly leaf: number; readonly missing: number }
  /** The order was found in the log, but the cluster no longer says what became of it. */
  | { readonly outcome: 'recorded'; readonly leaf: number }
  /** The order may still take effect. `followOrder` takes the `id`. */
  | { readonly outcome: 'unknown'; readonly id: string }
  /** The order is not in the log, and no node accepts it any more. `id` is null unless a site may still report that it carried the order out. */
  | { readonly outcome: 'expired'; readonly id: string | null };

export const orderRoute = <Asked extends FlatJson>(name: string): Route<Asked, OrderResult> => ({ name });

/** What has become of an order that was signed earlier. Nothing is signed again. */
export const followOrder = orderRoute<{ readonly id: string }>('order/follow');

/** `closed` means that the console is no longer running; `stranger` means that it rejected the token. */
export type FailureKind = 'unreachable' | 'unpublished' | 'denied' | 'failed' | 'closed' | 'stranger';

export interface Failure {
  readonly kind: FailureKind;
  readonly code: string;
  readonly message: string;
}

/** The error with which a failed API request rejects. */
export class RequestFailed extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

export const failureOf = (error: unknown): Failure =>
  error instanceof RequestFailed
    ? error.failure
    : { kind: 'failed', code: 'INTERNAL', message: String(error) };

export interface PageEntry {
  /** As in the address: #/overview. */
  readonly id: string;
  readonly title: Bilingual;
  /** The page's module, relative to src/console. It exports `open(visit)`. */
  readonly module: string;
  readonly style?: string;
}

export interface Session {
  readonly person: string;
  readonly role: string;
  readonly cluster: string;
  /** The orders that the role may give. */
  readonly mayOrder: readonly string[];
  readonly pages: readonly PageEntry[];
}

export const session = route<EmptyQuery, Session>('session');
