/** Runs programs without blocking, so that several machines can work at once. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';

export interface Result {
  readonly code: number;
  readonly stdout: string;
  /** Both streams, in the order of their arrival. */
  readonly output: string;
}

export async function attempt(command: readonly string[], input: string | Uint8Array = ''): Promise<Result> {
  const [program = '', ...args] = command;
  const child = spawn(program, args);
  let stdout = '';
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    output += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text));
  // A program that fails early does not read its input. Its exit code reports the failure.
  child.stdin.on('error', () => undefined).end(input);
  const [code] = (await once(child, 'close')) as [number | null];
  return { code: code ?? 128, stdout, output };
}

/** @returns the standard output @throws if the exit code is not 0 */
export async function run(command: readonly string[], input?: string | Uint8Array): Promise<string> {
  const { code, stdout, output } = await attempt(command, input);
  if (code !== 0) throw new Error(`${command.join(' ')} exited with ${code}:\n${output}`);
  return stdout;
}

export const bash = (script: string, ...args: readonly string[]): readonly string[] => [
  'bash',
  '-euo',
  'pipefail',
  '-c',
  script,
  'bash',
  ...args,
];
