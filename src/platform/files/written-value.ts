/** The error for an unreadable or ambiguous value: what is wrong with it, and what to write instead. */
export class WrittenValueError extends Error {
  override readonly name = 'WrittenValueError';
  readonly code = 'VALUE_INVALID';
  /** A phrase that follows the value in the message. */
  readonly problem: string;
  readonly remedy: string;

  constructor(text: string, problem: string, remedy: string) {
    super(`${JSON.stringify(text)} ${problem}; ${remedy}`);
    this.problem = problem;
    this.remedy = remedy;
  }
}
