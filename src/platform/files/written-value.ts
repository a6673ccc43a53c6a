/**
 * The error for a date, duration or other value that a person wrote unreadably or ambiguously. Its message says what is wrong, and what to
 * write instead.
 */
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
