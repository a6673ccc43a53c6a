/** What browser and server agree on. Every question is a POST of flat JSON to /api/ and the name of its route. */

import type { InBoth } from './language.js';

export const TOKEN_HEADER = 'x-console-token';

export type Flat = Readonly<Record<string, string | number | boolean>>;
export type Nothing = Readonly<Record<string, never>>;

export interface Route<Asked extends Flat, Answer> {
  readonly name: string;
  /** Never set: it carries the types to both sides. */
  readonly types?: (asked: Asked) => Answer;
}

export const route = <Asked extends Flat, Answer>(name: string): Route<Asked, Answer> => ({ name });

export interface EncodedFile {
  readonly name: string;
  readonly base64: string;
}

export const fileRoute = <Asked extends Flat>(name: string): Route<Asked, EncodedFile> => ({ name });

export interface Ordered {
  /** Of its record. */
  readonly leaf: number;
  /** Signatures that it still waits for; 0: it took effect. */
  readonly missing: number;
}

export const orderRoute = <Asked extends Flat>(name: string): Route<Asked, Ordered> => ({ name });

/** `closed`: the console does not run any more. `stranger`: it does not know the token. */
export type FailureKind = 'unreachable' | 'denied' | 'failed' | 'closed' | 'stranger';

export interface Failure {
  readonly kind: FailureKind;
  readonly code: string;
  readonly message: string;
}

/** What a question is rejected with. */
export class Failed extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

export const failureOf = (error: unknown): Failure =>
  error instanceof Failed ? error.failure : { kind: 'failed', code: 'INTERNAL', message: String(error) };

export interface PageEntry {
  /** As in the address: #/overview. */
  readonly id: string;
  readonly title: InBoth<string>;
  /** Below src/console; it exports `open(visit)`. */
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

export const session = route<Nothing, Session>('session');
