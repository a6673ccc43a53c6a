/** The API of the Register and compliance page. */

import { fileRoute, orderRoute, route, type EmptyQuery } from '../api.js';
import type { Bilingual } from '../language.js';
import type { Matter } from '../matters.js';

export interface WaitingOrderView {
  readonly order: number;
  readonly command: string;
  readonly signer: string;
  readonly approvedBy: readonly string[];
  readonly approvers: readonly string[];
  readonly missing: number;
  /** When the order expires. Null if it was given before the cluster had a time; it then expires as soon as there is one. */
  readonly until: string | null;
}

/** The content of a waiting order whose signature has been verified. */
export interface OrderContent {
  readonly sha256: string;
  /** Why the cluster would refuse it if it were approved now. */
  readonly refusal: string | null;
  readonly fields: readonly (readonly [name: string, value: string])[];
  readonly changes: readonly {
    readonly what: string;
    readonly from: string | null;
    readonly to: string | null;
  }[];
}

/** Most urgent first. */
export const statuses = ['failed', 'expired', 'overdue', 'incomplete', 'soon', 'complete'] as const;

export interface Entry {
  readonly number: number;
  readonly kind: Bilingual;
  readonly title: string;
  /** For an incident: its cause, whom it concerns, and since when. */
  readonly incident: (Matter & { readonly stage: string }) | null;
  readonly status: (typeof statuses)[number];
  readonly lacks: readonly string[];
  readonly responsible: string;
  /** The day on which it is due or ends, whichever comes first. */
  readonly next: string | null;
  /** Leaf of its last step. */
  readonly changed: number;
  readonly documents: readonly { readonly hash: string; readonly name: string }[];
}

export type Colour = 'green' | 'amber' | 'red';

export type Basis = 'observed' | 'signed' | 'declared';

export interface FindingView {
  readonly basis: Basis | null;
  readonly signers: readonly string[];
  readonly colour: Colour;
  readonly says: Bilingual;
  readonly remedy: readonly string[];
  readonly records: readonly number[];
  readonly entries: readonly number[];
}

export interface Criterion {
  readonly id: string;
  readonly title: Bilingual;
  /** What was checked and what is left to the examiner, each with its label. */
  readonly scope: readonly { readonly label: Bilingual; readonly text: Bilingual }[];
  readonly colour: Colour;
  /** The weakest kind of its evidence. */
  readonly basis: Basis | null;
  readonly findings: readonly FindingView[];
}

export interface Criteria {
  readonly title: Bilingual;
  /** Of the last record; null while the cluster has never known the time. */
  readonly time: string | null;
  readonly sections: readonly { readonly title: Bilingual; readonly rows: readonly Criterion[] }[];
  /** The distinct findings that are not green, in the order in which to fix them. */
  readonly tasks: readonly (FindingView & {
    readonly rows: readonly string[];
    readonly lacksDocument: boolean;
  })[];
}

export const waitingOrders = route<EmptyQuery, readonly WaitingOrderView[]>('register/waiting');
export const orderContent = route<{ readonly order: number }, OrderContent>('register/order');
export const openEntries = route<
  EmptyQuery,
  { readonly entries: readonly Entry[]; readonly laboratory: boolean }
>('register/entries');
export const criteria = route<EmptyQuery, Criteria>('register/criteria');
export const documentFile = fileRoute<{ readonly hash: string; readonly name: string }>('register/document');

/** Signs only if the order has this hash, which is that of the order shown on the page. */
export const approve = orderRoute<{ readonly order: number; readonly sha256: string }>('register/approve');
export const reject = orderRoute<{ readonly order: number; readonly reason: string }>('register/reject');
export const withdraw = orderRoute<{ readonly order: number; readonly reason: string }>('register/withdraw');
