/** Times a program, or one run of `taactl check`. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { BenchError } from '../support/errors.js';
import { whenInterrupted } from '../support/interrupt.js';
import { rounded } from '../support/statistics.js';

export const TAACTL = join(import.meta.dirname, '../../cmd/taactl.js');
/** An altered document and a provisional answer are answers too. */
export const EXIT_CODES_OF_ANSWERS = [0, 4, 6];

/** @throws BenchError unless the program ends with one of the exit codes */
export async function timed(
  program: string,
  args: readonly string[],
  exitCodes: readonly number[] = [0],
  variables: NodeJS.ProcessEnv = {},
): Promise<{ readonly seconds: number; readonly output: string }> {
  const begun = performance.now();
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...variables },
  });
  const orderly = whenInterrupted(() => child.kill());
  const [output] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  orderly();
  if (!exitCodes.includes(child.exitCode ?? -1))
    throw new BenchError(`${program} exited with ${String(child.exitCode)}: ${output.slice(-1_000)}`);
  return { seconds: rounded((performance.now() - begun) / 1000), output };
}

type Usage = Readonly<Record<'seconds' | 'cpuSeconds' | 'peakMiB', number>>;

/** Runs `taactl` or another script with a probe that adds its processor time and its memory as a last line. */
export async function timedScript(
  script: string,
  args: readonly string[],
  exitCodes?: readonly number[],
  variables?: NodeJS.ProcessEnv,
): Promise<Usage & { readonly output: string }> {
  const probe = new URL('usage-probe.js', import.meta.url).href;
  const { seconds, output } = await timed(
    process.execPath,
    ['--import', probe, script, ...args],
    exitCodes,
    variables,
  );
  const lastLine = output.lastIndexOf('\n');
  const [cpuMicroseconds = 0, peakKiB = 0] = output.slice(lastLine).split(' ').map(Number);
  return {
    seconds,
    cpuSeconds: rounded(cpuMicroseconds / 1e6),
    peakMiB: rounded(peakKiB / 1024),
    output: output.slice(0, lastLine),
  };
}

/** @throws BenchError unless every file was vouched for */
export async function timedCheck(
  path: string,
  files: number,
  flags: readonly string[],
  taactl = TAACTL,
  variables?: NodeJS.ProcessEnv,
): Promise<Usage> {
  const { output, ...usage } = await timedScript(
    taactl,
    ['check', path, ...flags],
    EXIT_CODES_OF_ANSWERS,
    variables,
  );
  if (!new RegExp(`: ${files} (Yes|Yes, by audits|Provisional)\\.`).test(output))
    throw new BenchError(`not every file was checked: ${output.slice(-1_000)}`);
  return usage;
}
