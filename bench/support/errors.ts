/** An error for the person who started the benchmark: one sentence with the remedy, printed without a stack trace. */
export class BenchError extends Error {
  readonly code = 'BENCH_FAILED';
  /** 1 failed, 2 usage. */
  readonly exitCode: number;

  constructor(message: string, exitCode = 1) {
    super(message);
    this.name = 'BenchError';
    this.exitCode = exitCode;
  }
}
