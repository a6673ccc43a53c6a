/** `taa-agent close`: closes every output in place of an agent that has ended. */

import { readAgentConfig, readRemainingOutputs, type OutputsConfig } from '../../src/agent/config.js';
import { closeOutputs } from '../../src/agent/outputs/index.js';
import { log } from './log.js';

/** @returns the exit code @throws what is wrong with the configuration, after it has closed what it can */
export async function close(file: string | null): Promise<number> {
  let config: OutputsConfig;
  try {
    config = readAgentConfig(file);
  } catch (error) {
    await closeOutputs(readRemainingOutputs(file), log);
    throw error;
  }
  return (await closeOutputs(config, log)) ? 0 : 1;
}
