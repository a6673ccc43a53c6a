/** `taa-agent run`: the process of the agent, with its signals and its end. */

import { startAgent } from '../../src/agent/agent.js';
import { checkHostFiles } from '../../src/agent/check.js';
import type { AgentConfig } from '../../src/agent/config.js';
import { operatorMessage, stackOf } from '../../src/host/process/failure.js';
import { log } from './log.js';

/** EX_SOFTWARE, as for `taad`. */
const FATAL_EXIT = 70;

function fatal(error: unknown): void {
  log({ severity: 'alarm', code: 'FATAL', message: stackOf(error) ?? operatorMessage(error) });
  process.exit(FATAL_EXIT);
}

/** Resolves when the agent runs. */
export async function run(config: AgentConfig): Promise<void> {
  for (const { level, code, message } of checkHostFiles(config))
    if (level === 'problem') log({ severity: 'warning', code, message });
  const agent = await startAgent(config, { log, fatal });
  process.on('uncaughtException', (error) => void agent.fail(error));
  process.on('SIGHUP', () => agent.reload());
  for (const signal of ['SIGTERM', 'SIGINT'])
    process.on(signal, () => void agent.stop().then(() => process.exit(0)));
  log({ severity: 'info', code: 'STARTED', message: 'the agent runs' });
}
