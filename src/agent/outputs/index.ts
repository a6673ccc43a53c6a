/** The outputs that a configuration switches on. */

import type { OutputsConfig } from '../config.js';
import { closedBy } from '../core/status.js';
import { errorText, type Log } from '../log.js';
import { readHostClocks } from '../shared-state.js';
import { Commands } from './commands.js';
import type { Output } from './output.js';
import { SignServerStatus } from './sign-server.js';
import { StatusFile } from './status-file.js';

const factories = ({ commands, signServer, statusFile }: OutputsConfig, log: Log): (() => Output)[] => [
  ...(commands === null ? [] : [() => new Commands(commands, log)]),
  ...(signServer === null ? [] : [() => new SignServerStatus(signServer, log)]),
  ...(statusFile === null ? [] : [() => new StatusFile(statusFile, log)]),
];

/** @throws NamedFileError, AgentError */
export const createOutputs = (config: OutputsConfig, log: Log): readonly Output[] =>
  factories(config, log).map((create) => create());

/**
 * Closes every output in place of an agent that no longer can. One that fails does not keep the others open.
 * @returns whether all were closed
 */
export async function closeOutputs(config: OutputsConfig, log: Log): Promise<boolean> {
  const results = factories(config, log).map(async (create) => {
    try {
      const output = create();
      output.update(closedBy('AGENT_STOPPED'), readHostClocks());
      await output.finish();
      return !output.health.isFailing;
    } catch (error) {
      log({ severity: 'alarm', code: 'OUTPUT_FAILED', message: errorText(error) });
      return false;
    }
  });
  return (await Promise.all(results)).every(Boolean);
}
