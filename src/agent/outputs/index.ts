/**
 * Creates the agent's configured *outputs*, such as a status file or a command, which tell a TSA whether it may issue. This file can also
 * *close* them all, which tells the TSA to stop.
 */

import type { KeyPairOptions } from '#platform/pki/key-pair.js';
import type { OutputsConfig } from '../config.js';
import { closedBy } from '../core/status.js';
import { errorText, type Log } from '../log.js';
import { readHostClocks } from '../shared-state.js';
import { Commands } from './commands.js';
import type { Output } from './output.js';
import { StatusFile } from './status-file.js';

/** SignServer's output is loaded on demand: Node's HTTP and TLS modules would double the time until `taa-agent close` runs its command. */
const factories = (
  { commands, signServer, statusFile }: OutputsConfig,
  log: Log,
  keyPair: KeyPairOptions | null,
): (() => Promise<Output>)[] => [
  ...(commands === null ? [] : [() => Promise.resolve(new Commands(commands, log))]),
  ...(signServer === null
    ? []
    : [async () => (await import('./sign-server.js')).openSignServerStatus(signServer, log, keyPair)]),
  ...(statusFile === null ? [] : [() => Promise.resolve(new StatusFile(statusFile, log))]),
];

/** @param keyPair the client certificate for SignServer @throws NamedFileError, AgentError */
export const createOutputs = (
  config: OutputsConfig,
  log: Log,
  keyPair: KeyPairOptions | null,
): Promise<readonly Output[]> => Promise.all(factories(config, log, keyPair).map((create) => create()));

/**
 * Closes every output in place of an agent that no longer can. One that fails does not keep the others open.
 * @param keyPair the client certificate for SignServer, if the agent still has it
 * @returns whether all were closed
 */
export async function closeOutputs(
  config: OutputsConfig,
  log: Log,
  keyPair: KeyPairOptions | null = null,
): Promise<boolean> {
  const results = factories(config, log, keyPair).map(async (create) => {
    try {
      const output = await create();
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
