/** Whether a starting node is ready, and otherwise what it waits for, in words for a newcomer. */

import { get } from 'node:http';
import { text } from 'node:stream/consumers';

/** A busy machine may need seconds for one answer, and a node that never answers in time would never count as ready. */
const ANSWER_TIMEOUT_MS = 5_000;

export const NOT_LISTENING = 'has not opened its ports yet';

function inWords(code: string): string {
  if (code === 'NO_QUORUM') return 'waits for a leader';
  if (code === 'CATCHING_UP') return 'catches up with the log';
  return code.startsWith('CLOCK_') ? `waits for its clock (${code})` : `reports ${code}`;
}

/** @returns what keeps the node from being ready, such as "waits for a leader"; null if /readyz succeeds */
export function obstacleOf(metricsPort: number): Promise<string | null> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS);
    const failed = (error: NodeJS.ErrnoException): void =>
      resolve(error.code === 'ECONNREFUSED' ? NOT_LISTENING : 'does not answer');
    get({ host: '127.0.0.1', port: metricsPort, path: '/readyz', signal }, (response) => {
      // An empty line separates the codes from their details.
      const described = (body: string): string =>
        (body.trim().split('\n\n')[0] ?? '').split('\n').map(inWords).join(', and ');
      text(response).then((body) => resolve(response.statusCode === 200 ? null : described(body)), failed);
    }).on('error', failed);
  });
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
