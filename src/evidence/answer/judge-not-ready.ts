import type { Reason } from '../reasons/reason.js';

/**
 * A judge throws this if it will know the answer about a token only later. It is no verdict, because a verdict would be weighed against
 * those of other judges, and a Yes of theirs could then hide the No that is still to come.
 */
export class JudgeNotReady extends Error {
  override readonly name = 'JudgeNotReady';
  readonly reasons: readonly Reason[];

  constructor(reasons: readonly Reason[], options?: ErrorOptions) {
    super(reasons.map(({ code }) => code).join(', '), options);
    this.reasons = reasons;
  }
}
