import type { Bilingual } from './text.js';

/**
 * A `TokenJudge` throws this if it will know the answer about a token only later. It is no verdict, because a verdict would be weighed
 * against those of other judges, and a Yes of theirs could then hide the No that is still to come.
 */
export class JudgeNotReady extends Error {
  override readonly name = 'JudgeNotReady';
  /** A clause without a final stop. */
  readonly reason: Bilingual;

  constructor(reason: Bilingual, options?: ErrorOptions) {
    super(reason.en, options);
    this.reason = reason;
  }
}
