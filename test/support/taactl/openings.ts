/** Reads the summary sentence that a command prints first on a terminal, and compares the rest of the screen with the command's piped output. */

import type { ExecutionContext } from 'ava';
import { taactl, taactlOnScreen } from './run.js';

/** As wide as the pipe of `taactl`, so that nothing is wrapped. */
const UNWRAPPED = 1_000;

export interface Opened<Document> {
  readonly opening: string;
  readonly json: Document;
  readonly code: number;
}

/** @param args a command that changes nothing, about a state that stands still */
export async function openingOf<Document>(
  t: ExecutionContext,
  args: readonly string[],
): Promise<Opened<Document>> {
  const screen = await taactlOnScreen(args, UNWRAPPED);
  const pipe = await taactl(args);
  const [opening = ''] = screen.out.split('\n');
  t.is(screen.out, `${opening}\n\n${pipe.out}`, screen.err);
  t.is(screen.code, pipe.code);
  const json = await taactlOnScreen([...args, '-o', 'json'], UNWRAPPED);
  return { opening, json: json.json() as Document, code: screen.code };
}
