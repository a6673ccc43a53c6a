/** Asks a starting node of the laboratory whether it is ready, and tells the person who waits what the node still lacks. */

import { requestDirectly } from './direct-request.js';

/** A busy machine may need seconds for one answer, and a node that never answers in time would never count as ready. */
const ANSWER_TIMEOUT_MS = 5_000;

export const NOT_LISTENING = 'has not opened its ports yet';

function inWords(code: string): string {
  if (code === 'NO_QUORUM') return 'waits for a leader';
  if (code === 'CATCHING_UP') return 'catches up with the log';
  return code.startsWith('CLOCK_') ? `waits for its clock (${code})` : `reports ${code}`;
}

/** @returns what keeps the node from being ready, such as "waits for a leader"; null if /readyz succeeds */
export async function obstacleOf(metricsPort: number): Promise<string | null> {
  try {
    const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS);
    const { status, body } = await requestDirectly(`http://127.0.0.1:${metricsPort}/readyz`, { signal });
    if (status === 200) return null;
    // An empty line separates the codes from their details.
    const [codes = ''] = body.toString().trim().split('\n\n');
    return codes.split('\n').map(inWords).join(', and ');
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ECONNREFUSED' ? NOT_LISTENING : 'does not answer';
  }
}

/** The code and the sentence in a node's log line. A line that is no JSON, or has no sentence, stays as it is. */
export function messageIn(logLine: string): string {
  try {
    const { code, message } = JSON.parse(logLine) as { readonly code?: unknown; readonly message?: unknown };
    if (typeof message !== 'string') return logLine;
    return typeof code === 'string' ? `${code}: ${message}` : message;
  } catch {
    return logLine;
  }
}

export interface StartingNode {
  readonly name: string;
  readonly obstacle: string | null;
}

/** A start on an idle machine ends sooner, and so prints nothing. */
const SLOW_START_MS = 8_000;
/** An unchanged report is repeated this often, to show that the laboratory is alive. */
const REPEAT_MS = 30_000;

/** Decides when a slow start says what it waits for. */
export class StartReport {
  #last = { said: '', atMs: 0 };

  /** @returns the line to print, or null */
  lineAt(elapsedMs: number, nodes: readonly StartingNode[]): string | null {
    const said = nodes
      .flatMap(({ name, obstacle }) => (obstacle === null ? [] : `${name} ${obstacle}`))
      .join('; ');
    const isNews = said !== this.#last.said || elapsedMs - this.#last.atMs >= REPEAT_MS;
    if (elapsedMs < SLOW_START_MS || said === '' || !isNews) return null;
    this.#last = { said, atMs: elapsedMs };
    return `still starting after ${Math.round(elapsedMs / 1000)} s: ${said}`;
  }
}
