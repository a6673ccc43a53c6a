/** Runs one `taactl` command line in the test process, and returns the output and the exit code. */

import { stripVTControlCharacters } from 'node:util';
import { widthOf } from '../../../cmd/shared/output/text-width.js';
import { runTaactl } from '../../../cmd/taactl/program.js';

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  /** The JSON document on standard output. */
  readonly json: () => Record<string, unknown>;
}

export async function taactl(
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
  interrupted: AbortSignal = new AbortController().signal,
  run = runTaactl,
): Promise<Ran> {
  let out = '';
  let err = '';
  const code = await run(
    { arguments: args, version: '0.0.0-test' },
    {
      stdout: { write: (text) => (out += text) },
      stderr: { write: (text) => (err += text) },
      // Nobody's own context file plays a part, and no text is broken across lines unless a test asks for it.
      environment: { HOME: '/nonexistent', TAACTL_COLUMNS: '1000', ...environment },
      interrupted: () => interrupted,
    },
  );
  return resultOf(code, out, err);
}

/** A command that fails prints no JSON, and its standard error says why. So `json` quotes that text when it throws. */
export function resultOf(code: number, out: string, err: string): Ran {
  const json = (): Record<string, unknown> => {
    try {
      return JSON.parse(out) as Record<string, unknown>;
    } catch (cause) {
      throw new Error(`taactl printed no JSON, and exited with ${code}:\n${err}${out}`, { cause });
    }
  };
  return { code, out, err, json };
}

/** Like `taactl`, but the output goes to a terminal. @throws Error if a line is wider than the terminal, which would break it inside a word */
export async function taactlOnScreen(args: readonly string[], columns = 80): Promise<Ran> {
  const ran = await taactl(args, { TAACTL_COLUMNS: '' }, undefined, (options, context) =>
    runTaactl(options, { ...context, stdout: { ...context.stdout, isTTY: true, columns } }),
  );
  const lines = stripVTControlCharacters(ran.out).split('\n');
  if (lines.some((line) => widthOf(line) > columns)) throw new Error(`too wide:\n${ran.out}`);
  return ran;
}

/** An operator's mistake never shows a stack, and the message is one line. */
export const isOneSentence = (text: string): boolean =>
  /^taactl: [^\n]+\n$/.test(text) && !/\n\s+at /.test(text);
