import type { Reason } from '../reasons/reason.js';

/**
 * A source throws this if it will have its facts about a token only later. Otherwise the facts of the other
 * sources would decide, and their Yes could hide the No that is still to come.
 */
export class EvidenceNotReady extends Error {
  override readonly name = 'EvidenceNotReady';
  readonly reasons: readonly Reason[];

  constructor(reasons: readonly Reason[], options?: ErrorOptions) {
    super(reasons.map(({ code }) => code).join(', '), options);
    this.reasons = reasons;
  }
}
