/** `taad ready`: the readiness probe of a container. */

import { probeReadiness } from '#node/runtime/monitors/readiness-probe.js';
import { parseOptions, missingArgument, type Action } from './options.js';

/** The exit code is 0 if the node is ready. */
export function readyCommand(args: readonly string[]): Action {
  const { config } = parseOptions({ args: [...args], options: { config: { type: 'string' } } }).values;
  if (config === undefined) throw missingArgument('give taad ready --config FILE');
  return async () => {
    const { isReady, text } = await probeReadiness(config);
    process.stdout.write(`${text}\n`);
    return isReady ? 0 : 1;
  };
}
