/**
 * Decides when the client leaves its current node for another node. Invariant: a node that cannot issue audit certificates is left only for a
 * node that has reported, after the trouble began, that it can issue them. Older reports do not count, because the client's whole site may be
 * cut off. A client that left could then not return to its node, because opening a session needs a commit and therefore a quorum.
 */

import { type DurNs, type MonoNs, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { ErrorReason } from '#platform/wire/reasons.js';
import type { Endpoints } from './endpoints.js';

/** How long a node may be without time or unable to certify before the client searches for another. */
const UNFIT_TIMEOUT: DurNs = durNs(NS_PER_S);
/** Interval between surveys of the other nodes during a search. */
const SURVEY_INTERVAL: DurNs = durNs(2n * NS_PER_S);
/** Time within which a fit node answers a survey. */
const SURVEY_TIMEOUT: DurNs = durNs(NS_PER_S);
/** A node that claims to be fit but makes no progress is left after this time even if no other answers, since its session may be stuck. */
const SEARCH_TIMEOUT: DurNs = durNs(5n * NS_PER_S);

export type FailoverDecision =
  | { readonly kind: 'stay' }
  /** Ask the other nodes. */
  | { readonly kind: 'survey' }
  /** `successor`: the node to connect to next; null: the best one known. */
  | {
      readonly kind: 'leave';
      readonly code: string;
      readonly detail: string;
      readonly successor: string | null;
    };

export class NodeMonitor {
  readonly #node: string;
  readonly #endpoints: Endpoints;
  /** Null while the node has time and can certify. */
  #unfit: { readonly since: MonoNs; readonly reason: ErrorReason; told: boolean } | null = null;
  /** When the search for another node began, and when the next survey is due; null while there is no search. */
  #search: { readonly since: MonoNs; askAt: MonoNs } | null = null;

  constructor(node: string, endpoints: Endpoints) {
    this.#node = node;
    this.#endpoints = endpoints;
  }

  /** True if the node has time and can certify, and no search is in progress. */
  get isContent(): boolean {
    return this.#unfit === null && this.#search === null;
  }

  /**
   * Records whether the node can certify, as stated in its time response.
   * @param reason why it cannot; null if it can
   * @returns whether the node has just recovered
   */
  setFitness(reason: ErrorReason | null, now: MonoNs): boolean {
    const couldNot = this.#unfit !== null;
    if (reason === null) this.#unfit = null;
    else if (reason !== this.#unfit?.reason) this.#unfit = { since: now, reason, told: false };
    return couldNot && reason === null;
  }

  /** @param stalled what the node makes no progress with; null if there is nothing */
  decide(stalled: string | null, now: MonoNs): FailoverDecision {
    const why = this.#reasonToLeave(stalled, now);
    if (why === null) {
      this.stopSearch();
      return { kind: 'stay' };
    }
    this.#search ??= { since: now, askAt: now };
    const { since, askAt } = this.#search;
    const successor = this.#endpoints.seenFit(since, this.#node, now);
    if (successor !== null || (this.#unfit === null && now - since > SEARCH_TIMEOUT)) {
      return { kind: 'leave', ...why, successor };
    }
    if (now < askAt) return { kind: 'stay' };
    this.#search.askAt = monoNs(now + SURVEY_INTERVAL);
    return { kind: 'survey' };
  }

  stopSearch(): void {
    this.#search = null;
  }

  /** Returns why this node cannot certify, once it is known that no other can either. Returned once; otherwise null. */
  takeUnfitReason(now: MonoNs): ErrorReason | null {
    if (this.#unfit === null || this.#unfit.told || this.#search === null) return null;
    if (now - this.#search.since <= SURVEY_TIMEOUT) return null;
    this.#unfit.told = true;
    return this.#unfit.reason;
  }

  #reasonToLeave(
    stalled: string | null,
    now: MonoNs,
  ): { readonly code: string; readonly detail: string } | null {
    if (this.#unfit !== null) {
      const { since, reason } = this.#unfit;
      if (now - since <= UNFIT_TIMEOUT) return null;
      return { code: reason, detail: `${this.#node} cannot certify now` };
    }
    if (stalled === null) return null;
    return { code: 'DEADLINE_EXCEEDED', detail: `${this.#node} makes no progress with ${stalled}` };
  }
}
