#!/usr/bin/env node
/** The program beside a TSA (docs/guides/agent.md). Each command loads only what it needs, because `close` has a second to do its work. */

import { parseArgs } from 'node:util';
import { readAgentConfig } from '../src/agent/config.js';
import { operatorMessage, stackOf } from '../src/host/process/failure.js';
import { packageVersion } from '../src/host/process/version.js';
import { log } from './taa-agent/log.js';

const USAGE = `taa-agent check                   say what is wrong with the configuration and the host; exit code 1 if anything is
taa-agent run                     run the agent
taa-agent close                   close every output in place of an agent that has ended
  [--config FILE]                 for every command: the configuration; by default /etc/taa-agent/agent.yaml, if it exists
taa-agent --help | --version
`;

class UsageError extends Error {}

function commandLine() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: { config: { type: 'string' }, help: { type: 'boolean' }, version: { type: 'boolean' } },
    });
  } catch (error) {
    // What follows the first sentence is about arguments that begin with a dash.
    throw new UsageError((error as Error).message.split('. ', 1).join(''));
  }
}

/** @returns the exit code; null for a program that goes on running */
async function main(): Promise<number | null> {
  const { values, positionals } = commandLine();
  if (values.help === true || values.version === true) {
    process.stdout.write(values.help === true ? USAGE : `${packageVersion()}\n`);
    return 0;
  }
  const config = () => readAgentConfig(values.config ?? null);
  switch (positionals.join(' ')) {
    case 'run':
      await (await import('./taa-agent/run.js')).run(config());
      return null;
    case 'check':
      return (await import('./taa-agent/check.js')).check(config());
    case 'close':
      return (await (await import('../src/agent/outputs/index.js')).closeOutputs(config(), log)) ? 0 : 1;
    case '':
      throw new UsageError('give a command');
    default:
      throw new UsageError(`there is no command "${positionals.join(' ')}"`);
  }
}

// The collector of the log may be gone, which must not end the agent.
process.stdout.on('error', () => undefined);
// By default SIGUSR1 opens Node's debugger to every user of this host, and this process holds a private key.
process.on('SIGUSR1', () => undefined);

main().then(
  (code) => {
    if (code !== null) process.exitCode = code;
  },
  (error: unknown) => {
    const isUsage = error instanceof UsageError;
    const text = isUsage
      ? `${error.message}: see taa-agent --help\n`
      : `${operatorMessage(error)}\n${stackOf(error) ?? ''}`;
    process.stderr.write(`taa-agent: ${text}`);
    process.exit(isUsage ? 2 : 1);
  },
);
