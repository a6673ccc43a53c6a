/** Types and helpers for the server side of a page: handlers that return JSON, serve files or propose orders. */

import type { Order } from '#state-machine/orders/index.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import type { Details } from '#operations/operator/submit-order.js';
import type { Role } from '#evidence/identity.js';
import { DRILL_REASON_REFUSAL, isDrillReason } from '#reporting/notices/drill-reason.js';
import {
  MAX_REASON_BYTES,
  type EncodedFile,
  type FlatJson,
  type OrderResult,
  type PageEntry,
  type Route,
} from './view/api.js';

/** A refused request. The message is one sentence and includes the remedy. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The fields of a request from the browser. Each method throws a Refusal if the field has the wrong type. */
export class RequestFields<Asked extends FlatJson> {
  readonly #fields: ReadonlyMap<string, unknown>;

  constructor(fields: object) {
    this.#fields = new Map(Object.entries(fields));
  }

  has(name: keyof Asked & string): boolean {
    return this.#fields.has(name);
  }

  text(name: keyof Asked & string): string {
    const value = this.#fields.get(name);
    if (typeof value === 'string') return value;
    throw new Refusal('MALFORMED_MESSAGE', `${name} is a text`);
  }

  /** The reason that a person has typed for an order. */
  reason(name: keyof Asked & string): string {
    const reason = this.text(name).trim();
    if (reason === '') throw new Refusal('MALFORMED_MESSAGE', 'give a reason; spaces alone are not enough');
    if (Buffer.byteLength(reason) > MAX_REASON_BYTES)
      throw new Refusal(
        'MALFORMED_MESSAGE',
        `a reason has at most ${MAX_REASON_BYTES} bytes; a Japanese character takes 3`,
      );
    if (isDrillReason(reason)) throw new Refusal('MALFORMED_MESSAGE', DRILL_REASON_REFUSAL);
    return reason;
  }

  number(name: keyof Asked & string): number {
    const value = this.#fields.get(name);
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
    throw new Refusal('MALFORMED_MESSAGE', `${name} must be a whole number, at least 0`);
  }

  flag(name: keyof Asked & string): boolean {
    const value = this.#fields.get(name);
    if (typeof value === 'boolean') return value;
    throw new Refusal('MALFORMED_MESSAGE', `${name} is true or false`);
  }
}

export interface Proposal {
  readonly order: Order;
  readonly details?: Details;
  /** Context shown in the terminal beside the signed statement, such as the name behind an id or a consequence. */
  readonly notes?: readonly (readonly [name: string, value: string])[];
}

export interface Handler {
  readonly name: string;
  /** For a stop, whose reads must not wait for a quorum. */
  readonly isLocal?: boolean;
  /** @param propose the only way for a handler to get an order signed */
  readonly handle: (
    fields: object,
    connected: ClusterAccess,
    propose: (proposal: Proposal) => Promise<OrderResult>,
  ) => Promise<unknown>;
}

export interface ConsolePage extends PageEntry {
  /** Hides the page from roles that have no use for it. This is not access control, which the cluster enforces. */
  readonly isFor?: (role: Role) => boolean;
  readonly routes: readonly Handler[];
}

type RouteFunction<Asked extends FlatJson, Result> = (
  asked: RequestFields<Asked>,
  connected: ClusterAccess,
) => Result | Promise<Result>;

export const jsonHandler = <Asked extends FlatJson, Answer>(
  { name }: Route<Asked, Answer>,
  answer: RouteFunction<Asked, NoInfer<Answer>>,
): Handler => ({ name, handle: async (fields, connected) => answer(new RequestFields(fields), connected) });

export const fileHandler = <Asked extends FlatJson>(
  route: Route<Asked, EncodedFile>,
  file: RouteFunction<Asked, { readonly name: string; readonly bytes: Uint8Array }>,
): Handler =>
  jsonHandler(route, async (asked, connected) => {
    const { name, bytes } = await file(asked, connected);
    return { name, base64: Buffer.from(bytes).toString('base64') };
  });

export const orderHandler = <Asked extends FlatJson>(
  { name }: Route<Asked, OrderResult>,
  proposal: RouteFunction<Asked, Proposal>,
): Handler => ({
  name,
  handle: async (fields, connected, propose) => propose(await proposal(new RequestFields(fields), connected)),
});
