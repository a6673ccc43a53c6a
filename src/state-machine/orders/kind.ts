/** The interface that defines one kind of order. Each kind has a file in this folder, and ./index.ts lists them. */

import type { LeafIndex } from '#audit/types.js';
import type { OrderFormat } from '#evidence/order-fields.js';
import type { SignedOrder } from '#evidence/orders.js';
import type { People, Person } from '#evidence/members/people.js';
import type { PersonRole } from '#evidence/members/person-orders.js';
import type { Approvals } from '../model.js';
import type { RecordFields, RecordType } from '../records.js';
import type { CommandOutcome } from '../refusals.js';
import type { ApplyContext } from '../apply-context.js';
import type { Exact } from '../records/fields.js';
import type { CborObject } from '#base/cbor.js';

/**
 * Restrictions (`atOnce`) take effect with one signature. Permissions and rule changes (`permits`) and operators' routine work (`routine`)
 * need as many signatures as the policy sets for the class.
 */
export type ApprovalClass = 'atOnce' | keyof Approvals;

export type Vote = 'approved' | 'rejected' | 'withdrawn';

/** What an order's `apply` gets besides its values. The signature, role and expiry have already been checked. */
export interface OrderContext<More = object> {
  readonly by: Person;
  readonly signed: SignedOrder;
  readonly nonce: Uint8Array;
  /** The detached body that the order names; empty if it names none. */
  readonly body: Uint8Array;
  /** The record of its proposal, if it had to wait for more signatures. */
  readonly proposal?: LeafIndex;
  /**
   * Appends the order's record: its `recordFields`, the signature, and the fields in `more`.
   * @throws RecordTooLong so call it before changing the state
   */
  readonly record: (more?: More) => LeafIndex;
  /**
   * Counts a vote on a waiting order, and carries that order out once it has its signatures.
   * @param waiting SHA-256 of its statement
   */
  readonly vote: (waiting: Uint8Array, vote: Vote, given: GivenFor<'orderVote'>) => CommandOutcome;
}

/** For an effect that several orders share. */
export type GivenFor<T extends RecordType> = OrderContext<Partial<RecordFields<T>>>;

/** The fields of the record that neither repeat the order nor come from its signature. */
type Remaining<T extends RecordType, Repeated> = Omit<RecordFields<T>, keyof Repeated | keyof SignedOrder>;

/** The effect must hand in each required field that remains. */
type GivenWith<T extends RecordType, Repeated> =
  Partial<Remaining<T, Repeated>> extends Remaining<T, Repeated>
    ? GivenFor<T>
    : Omit<OrderContext, 'record'> & { readonly record: (more: Remaining<T, Repeated>) => LeafIndex };

interface Rules<N extends string, V, T = RecordType, Repeated = CborObject, G = OrderContext> {
  /** The state machine version that introduced the order; absent if all supported versions know it. */
  readonly since?: number;
  /** The state machine version that these values need, if it is later than `since`. */
  readonly requiredVersion?: (order: V) => number;
  /** Markdown notes on fields whose names do not explain them, for the order's row in docs/reference/access.md. */
  readonly notes?: { readonly [K in keyof V]?: string };
  /** The roles that may give the order. */
  readonly roles: readonly PersonRole[];
  readonly approval: ApprovalClass;
  /** Overrides `approval` if the class depends on the order's values. */
  readonly approvalOf?: (order: V) => ApprovalClass;
  /** Whether an order of the class `atOnce` takes as many signatures as a permission does. */
  readonly needsFullApproval?: (order: V, people: People, approvals: Approvals) => boolean;
  /**
   * The fields of the waiting orders that this order ends, because they would lift its restriction. They must be proposed again, so that
   * the approvers know of the restriction.
   */
  readonly supersedes?: (order: V) => Readonly<Record<string, string | Uint8Array>>;
  /** Whether a closed cluster still accepts the order: it erases, adds a doubt, or is a step towards either. */
  readonly outlivesClosing?: (order: V) => boolean;
  /** The public keys that the order introduces. None of them may be compromised or retired. */
  readonly introducedKeys?: (order: V, body: Uint8Array, version: number) => readonly Uint8Array[];
  readonly record: T;
  /** The fields that the record copies from the order. Auditors compare them with what was signed. */
  readonly recordFields: (order: { readonly command: N } & V, nonce: Uint8Array) => Repeated;
  /** Set if the statement names a client, and is therefore stored outside the log. */
  readonly namesClient?: true;
  /** The detached body that the order names: SHA-256(salt ‖ body), or null. */
  readonly details?: (order: V) => Uint8Array | null;
  /**
   * The salted hashes of the documents (files outside the log) that the order names. A node proposes it once a majority has them on disk.
   */
  readonly documents?: (order: V) => readonly Uint8Array[];
  /** Makes every check, then appends the record, then changes the state. ./dry-run.ts relies on this sequence. */
  readonly apply: (context: ApplyContext, order: { readonly command: N } & V, given: G) => CommandOutcome;
}

export interface OrderKind<N extends string, V> extends OrderFormat<N, V>, Rules<N, V> {}

/** Checks `repeats` and `obey` against the declaration of the record. The result drops those types, so that one table holds all orders. */
export const orderKind = <
  N extends string,
  V,
  T extends RecordType,
  Repeated extends Partial<RecordFields<T>>,
>(
  format: OrderFormat<N, V>,
  rules: Rules<
    N,
    V,
    T,
    Repeated & NoInfer<Exact<Repeated, RecordFields<T>>>,
    NoInfer<GivenWith<T, Repeated>>
  >,
): OrderKind<N, V> => ({ ...format, ...(rules as unknown as Rules<N, V>) });
