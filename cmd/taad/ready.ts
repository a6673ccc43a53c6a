/** `taad ready`: the readiness probe of a container. */

import { probeReadiness } from '../../src/host/monitors/readiness-probe.js';
import { parseOptions, usageError } from './options.js';

/** @returns 0 if the node is ready */
export async function readyCommand(args: readonly string[]): Promise<number> {
  const { config } = parseOptions({ args: [...args], options: { config: { type: 'string' } } }).values;
  if (config === undefined) throw usageError('give taad ready --config FILE');
  const { isReady, text } = await probeReadiness(config);
  process.stdout.write(`${text}\n`);
  return isReady ? 0 : 1;
}
