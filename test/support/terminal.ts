/** Runs a shell command in a pseudo-terminal, so that a test sees what a person sees, and compares that with a sample of the guides. */

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify, stripVTControlCharacters } from 'node:util';
import { findPackageRoot } from '#platform/files/package-root.js';

interface TerminalOptions {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  /** The samples of the guides are made for 100. */
  readonly columns?: number;
}

/** The arguments with which `script` of util-linux runs a command line in a terminal. */
export const scriptArguments = (line: string, columns = 100): readonly string[] => [
  '-qec',
  `stty cols ${columns}; ${line}`,
  '/dev/null',
];

export const visibleText = (output: string): string => stripVTControlCharacters(output).replaceAll('\r', '');

/** @returns standard output and standard error, as the terminal shows them. @throws Error if the command fails */
export async function inTerminal(line: string, { columns, ...options }: TerminalOptions): Promise<string> {
  const { stdout } = await promisify(execFile)('script', scriptArguments(line, columns), options);
  return visibleText(stdout);
}

/**
 * The screen that test/fixtures/screens keeps under this name, to be read. With TAA_WRITE_SCREENS=1, the present screen replaces it first.
 * @param typed the command line, which the file shows after a prompt
 */
export function keptScreen(name: string, typed: string, present: string): string {
  const file = join(findPackageRoot(), 'test/fixtures/screens', `${name}.txt`);
  const prompt = `$ ${typed}\n`;
  if (process.env['TAA_WRITE_SCREENS'] === '1') writeFileSync(file, prompt + present);
  return readFileSync(file, 'utf8').replace(prompt, '');
}

/** A line without what differs between runs: its numbers, and the padding that depends on them. */
const shapeOf = (line: string): string =>
  line
    .replaceAll(/[-+]?\d[\d.:-]*/g, '0')
    .replaceAll(/ +/g, ' ')
    .trim();

/** The lines of a sample that the screen does not have, whatever their numbers. A line with "…" stands for anything. */
export function linesNotShown(sample: string, screen: string): readonly string[] {
  const shown = new Set(screen.split('\n').map(shapeOf));
  return sample.split('\n').filter((line) => !line.includes('…') && !shown.has(shapeOf(line)));
}
