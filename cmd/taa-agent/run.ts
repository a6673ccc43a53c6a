/** `taa-agent run`: runs the agent as a process, and handles signals and shutdown. */

import { startAgent } from '#agent/agent.js';
import { checkConfigFile, checkHostFiles } from '#agent/check.js';
import type { AgentConfig } from '#agent/config.js';
import { exitProcess } from '#platform/program/exit.js';
import { operatorMessage, stackOf } from '#platform/program/failure.js';
import { log } from './log.js';

/** EX_SOFTWARE, as for `taad`. */
const FATAL_EXIT = 70;

function fatal(error: unknown): void {
  log({ severity: 'alarm', code: 'FATAL', message: stackOf(error) ?? operatorMessage(error) });
  void exitProcess(FATAL_EXIT);
}

/** Resolves when the agent runs. */
export async function run(config: AgentConfig): Promise<void> {
  for (const { code, message } of checkConfigFile(config)) log({ severity: 'warning', code, message });
  for (const { level, code, message } of await checkHostFiles(config))
    if (level === 'problem') log({ severity: 'warning', code, message });
  const starting = startAgent(config, { log, fatal });
  // Some outputs open while others still start, so a signal must already close them. A failed start is reported by the caller.
  const whenStarted = (action: (agent: Awaited<typeof starting>) => unknown) => (): void =>
    void starting.then(action, () => undefined);
  process.on(
    'SIGHUP',
    whenStarted((agent) => agent.reload()),
  );
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.on(
      signal,
      whenStarted((agent) => agent.stop().then(() => exitProcess(0, signal))),
    );
  const agent = await starting;
  process.on('uncaughtException', (error) => void agent.fail(error));
  log({ severity: 'info', code: 'STARTED', message: 'the agent runs' });
}
