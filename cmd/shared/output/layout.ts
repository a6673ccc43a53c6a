/** Decides the width of human-readable output, and whether to lay the output out for a terminal or for a pipe. */

import type { OutputFormat, Sink } from './output.js';
import { fitLines } from './prose.js';
import { withMaxWidth } from './table.js';

const PIPE_COLUMNS = 100;
const MIN_COLUMNS = 40;

type Environment = Readonly<Record<string, string | undefined>>;

/** A serial line, or a terminal that nobody has sized, reports 0 columns, and is treated as a pipe. */
export const isSized = ({ isTTY, columns = 0 }: Sink): boolean => isTTY === true && columns > 0;

/**
 * Whether a person reads the output on a terminal, and has not asked for everything with `-o wide`. Only such a screen opens with its
 * answer and folds equal rows, because scripts rely on what a pipe gets.
 */
export const isScreen = (sink: Sink, format: OutputFormat): boolean => format === 'table' && isSized(sink);

export function columnsOf(sink: Sink, environment: Environment): number {
  const asked = Number(environment['TAACTL_COLUMNS']);
  if (Number.isInteger(asked) && asked >= MIN_COLUMNS) return asked;
  return isSized(sink) ? Math.max(sink.columns ?? 0, MIN_COLUMNS) : PIPE_COLUMNS;
}

/** Tables always fit. Fields and sentences are wrapped only on a terminal, because a program that reads a pipe expects one on each line. */
export function renderFitted(
  { stdout, environment }: { readonly stdout: Sink; readonly environment: Environment },
  format: OutputFormat,
  render: () => string,
): string {
  if (format === 'wide') return render();
  const columns = columnsOf(stdout, environment);
  return isScreen(stdout, format)
    ? fitLines(withMaxWidth(columns, render, true), columns)
    : withMaxWidth(columns, render);
}

/** For errors and warnings. A prompt, which ends without a new line, stays as it is. */
export const fitMessage = (text: string, sink: Sink, environment: Environment): string =>
  isSized(sink) && text.endsWith('\n') ? fitLines(text, columnsOf(sink, environment)) : text;
