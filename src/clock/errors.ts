/** Errors of the clock module. Each message includes a remedy. */

export type ClockErrorCode = 'CLOCK_CONFIG_INVALID' | 'CLOCK_WORKER_FAILED' | 'CLOCK_REFERENCE_UNAVAILABLE';

export class ClockError extends Error {
  readonly code: ClockErrorCode;
  constructor(code: ClockErrorCode, message: string, options?: { cause?: unknown }) {
    super(`${code}: ${message}`, options);
    this.name = 'ClockError';
    this.code = code;
  }
}

/** Thrown for options with which the clock cannot run. */
export class ClockConfigError extends ClockError {
  readonly problem: string;
  readonly remedy: string;
  constructor(problem: string, remedy: string) {
    super('CLOCK_CONFIG_INVALID', `${problem}; ${remedy}`);
    this.problem = problem;
    this.remedy = remedy;
  }
}
