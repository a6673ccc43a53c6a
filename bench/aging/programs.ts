/** Runs a build's programs against a growing log, and says what they used. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { GrowingLog } from '../../test/support/growth/growing-log.js';
import type { Build } from '../support/builds.js';
import { BenchError } from '../support/errors.js';
import { whenInterrupted } from '../support/interrupt.js';
import { cpuSecondsOfChildren } from '../support/machine.js';
import { rounded } from '../support/statistics.js';

export const withGrowingLog: typeof GrowingLog.run = (options, work) =>
  GrowingLog.run(options, (log) => work(log).finally(whenInterrupted(() => log.cluster.killAll())));

/** @throws BenchError unless the program answers. An answer such as "not fully checked" has the exit code 6 */
export async function runProgram({ root }: Build, program: 'taactl' | 'taad', args: readonly string[]) {
  const startedMs = performance.now();
  const cpuBefore = cpuSecondsOfChildren();
  const child = spawn(process.execPath, [join(root, 'dist', 'cmd', `${program}.js`), ...args]);
  const [output, errors] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ]).finally(whenInterrupted(() => child.kill()));
  if (child.exitCode !== 0 && child.exitCode !== 6)
    throw new BenchError(`${program} ${args.join(' ')}: ${output}${errors}`);
  return {
    output,
    seconds: rounded((performance.now() - startedMs) / 1000),
    cpuSeconds: rounded(cpuSecondsOfChildren() - cpuBefore),
  };
}
