#!/usr/bin/env node
/** The program beside a TSA (docs/guides/tsa/agent.md). Each command loads only what it needs, because `close` has a second to do its work. */

import { parseArgs } from 'node:util';
import { readAgentConfig } from '../src/agent/config.js';
import { operatorMessage, stackOf } from '../src/daemon/failure.js';
import { packageVersion } from '../src/daemon/version.js';

class UsageError extends Error {}

function commandLine() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        config: { type: 'string' },
        directory: { type: 'string' },
        name: { type: 'string' },
        unit: { type: 'string', multiple: true },
        out: { type: 'string' },
        'genesis-hash': { type: 'string' },
        help: { type: 'boolean' },
        version: { type: 'boolean' },
      },
    });
  } catch (error) {
    // What follows the first sentence is about arguments that begin with a dash.
    throw new UsageError((error as Error).message.split('. ', 1).join(''));
  }
}

/** @returns the exit code; null for a program that goes on running */
async function main(): Promise<number | null> {
  const { values, positionals } = commandLine();
  if (values.help === true) {
    const [{ helpText }, { agent }] = await Promise.all([
      import('./shared/help/text.js'),
      import('./taa-agent/help.js'),
    ]);
    process.stdout.write(helpText(agent, positionals));
    return 0;
  }
  if (values.version === true) {
    process.stdout.write(`${packageVersion()}\n`);
    return 0;
  }
  const [command = '', ...files] = positionals;
  const { name, 'genesis-hash': genesisHash, directory } = values;
  const config = () => readAgentConfig(values.config ?? null, directory);
  if (directory === '') throw new UsageError('--directory is empty');
  for (const [option, owner] of Object.entries({
    name: 'request',
    unit: 'request',
    out: 'request',
    'genesis-hash': 'enrol',
  }))
    if (option in values && command !== owner) throw new UsageError(`--${option} belongs to ${owner}`);
  if (!['enrol', 'announce'].includes(command) && files.length > 0)
    throw new UsageError('only enrol and announce take a file');
  switch (command) {
    case 'request':
      if (name === undefined) throw new UsageError('give the name of this TSA, such as --name tsa-1');
      (await import('./taa-agent/join.js')).requestCommand(config(), name, values.unit ?? [], values.out);
      return 0;
    case 'enrol':
      if (files[0] === undefined || files.length > 1)
        throw new UsageError("give one file, the operator's answer");
      (await import('./taa-agent/join.js')).enrolCommand(config(), files[0], genesisHash);
      return 0;
    case 'announce':
      if (files.length === 0) throw new UsageError('give the certificate of the time-stamping unit');
      (await import('./taa-agent/join.js')).announceCommand(config(), files);
      return 0;
    case 'run':
      await (await import('./taa-agent/run.js')).run(config());
      return null;
    case 'check':
      return (await import('./taa-agent/check.js')).check(config());
    case 'close':
      return (await import('./taa-agent/close.js')).close(values.config ?? null, directory);
    case '':
      throw new UsageError('give a command');
    default:
      throw new UsageError(`there is no command "${command}"`);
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
