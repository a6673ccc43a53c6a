/**
 * The commands of `taa-agent`. Each loads only what it needs, because `close` has a second to do its work. A command line is checked before
 * anything is done, so that tests can check the commands that remedies name.
 */

import { parseArgs } from 'node:util';
import { readAgentConfig } from '#agent/config.js';
import { packageVersion } from '#platform/program/version.js';

export class UsageError extends Error {}

function commandLine(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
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
type Action = () => Promise<number | null>;

const succeeding =
  (work: () => unknown): Action =>
  async () => {
    await work();
    return 0;
  };

/** @throws UsageError */
export function actionOf(args: readonly string[]): Action {
  const { values, positionals } = commandLine(args);
  if (values.help === true)
    return succeeding(async () => {
      const [{ helpText }, { agent }] = await Promise.all([
        import('../shared/help/text.js'),
        import('./help.js'),
      ]);
      process.stdout.write(helpText(agent, positionals));
    });
  if (values.version === true) return succeeding(() => process.stdout.write(`${packageVersion()}\n`));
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
  const [file] = files;
  switch (command) {
    case 'request':
      if (name === undefined) throw new UsageError('give the name of this TSA, such as --name tsa-1');
      return succeeding(async () =>
        (await import('./join.js')).requestCommand(config(), name, values.unit ?? [], values.out),
      );
    case 'enrol':
      if (file === undefined || files.length > 1)
        throw new UsageError("give one file, the operator's answer");
      return succeeding(async () => (await import('./join.js')).enrolCommand(config(), file, genesisHash));
    case 'announce':
      if (file === undefined) throw new UsageError('give the certificate of the time-stamping unit');
      return succeeding(async () => (await import('./join.js')).announceCommand(config(), files));
    case 'run':
      return async () => {
        await (await import('./run.js')).run(config());
        return null;
      };
    case 'check':
      return async () => (await import('./check.js')).check(config());
    case 'close':
      return async () => (await import('./close.js')).close(values.config ?? null, directory);
    case '':
      throw new UsageError('give a command');
    default:
      throw new UsageError(`there is no command "${command}"`);
  }
}
