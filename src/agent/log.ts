/** Defines the agent's log events and its error class, and limits how often a repeated event is logged. */

export interface AgentEvent {
  readonly severity: 'info' | 'warning' | 'alarm';
  readonly code: string;
  readonly message: string;
  /** How many events with this code were left out since the last one that was logged. */
  readonly omitted?: number;
}

export type Log = (event: AgentEvent) => void;

const THROTTLE_MS = 60_000;

/** Logs each code at most once a minute. A lasting fault repeats itself with every request or attempt. */
export function throttled(log: Log, nowMs = (): number => performance.now()): Log {
  const seen = new Map<string, { readonly atMs: number; omitted: number }>();
  return (event) => {
    const last = seen.get(event.code);
    const atMs = nowMs();
    if (last !== undefined && atMs - last.atMs < THROTTLE_MS) {
      last.omitted += 1;
      return;
    }
    seen.set(event.code, { atMs, omitted: 0 });
    log(last === undefined || last.omitted === 0 ? event : { ...event, omitted: last.omitted });
  };
}

/** A condition that the operator of the TSA can correct. The message names cause and remedy. */
export class AgentError extends Error {
  override readonly name = 'AgentError';
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** A refused connection to a name with several addresses is an AggregateError without a message. */
export const errorText = (error: unknown): string =>
  error instanceof AggregateError
    ? error.errors.map(errorText).join(', ')
    : error instanceof Error
      ? error.message
      : String(error);
