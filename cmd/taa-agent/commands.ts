/**
 * The commands of `taa-agent`. Each loads only the modules that it needs, because `close` must finish within a second. Parsing is separate
 * from running, so that tests can validate the commands that error messages recommend.
 */

import { parseArgs } from 'node:util';
import { readAgentConfig } from '#agent/config.js';
import { packageVersion } from '#platform/program/version.js';
import { withHelpFlag } from '../shared/help/request.js';
import { commandNamed, withExample } from '../shared/help/description.js';
import { logging, type Action } from '../shared/output/standard-output.js';
import { asTyped } from '../shared/typed-arguments.js';
import { agent } from './help.js';

export class UsageError extends Error {}

const SEE_HELP = 'see taa-agent --help';

const usageError = (problem: string, remedy = SEE_HELP): UsageError =>
  new UsageError(`${problem}: ${remedy}`);

const missing = (command: string, wanted: string): UsageError =>
  new UsageError(withExample(wanted, commandNamed(agent, [command])));

/** Where the task of a command is done that other daemons have. */
function pointerFor(word: string): string {
  if (['start', 'stop', 'restart'].includes(word)) return `run systemctl ${word} taa-agent`;
  if (['status', 'health', 'doctor'].includes(word)) return 'run taa-agent check';
  if (['log', 'logs'].includes(word)) return 'run journalctl -u taa-agent';
  if (['init', 'join', 'enroll'].includes(word)) return 'use taa-agent request, and then taa-agent enrol';
  return SEE_HELP;
}

function commandLine(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...withHelpFlag(asTyped(args))],
      allowPositionals: true,
      options: {
        config: { type: 'string' },
        directory: { type: 'string' },
        name: { type: 'string' },
        unit: { type: 'string', multiple: true },
        out: { type: 'string' },
        'genesis-hash': { type: 'string' },
        'next-start': { type: 'boolean' },
        help: { type: 'boolean' },
        version: { type: 'boolean' },
      },
    });
  } catch (error) {
    // What follows the first sentence is about arguments that begin with a dash.
    throw usageError((error as Error).message.split('. ', 1).join(''));
  }
}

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
      const { helpText } = await import('../shared/help/text.js');
      process.stdout.write(helpText(agent, positionals, process.stdout.columns));
    });
  if (values.version === true || positionals.join() === 'version')
    return succeeding(() => process.stdout.write(`${packageVersion()}\n`));
  const [command = '', ...files] = positionals;
  const { name, 'genesis-hash': genesisHash, directory } = values;
  const config = () => readAgentConfig(values.config ?? null, directory);
  if (directory === '') throw usageError('--directory is empty');
  for (const [option, owner] of Object.entries({
    name: 'request',
    unit: 'request',
    out: 'request',
    'genesis-hash': 'enrol',
    'next-start': 'check',
  }))
    if (option in values && command !== owner) throw usageError(`--${option} belongs to ${owner}`);
  if (['request', 'run', 'check', 'close'].includes(command) && files.length > 0)
    throw usageError('only enrol and announce take a file');
  const [file] = files;
  switch (command) {
    case 'request':
      if (name === undefined) throw missing(command, 'give the name of this TSA');
      return succeeding(async () =>
        (await import('./join.js')).requestCommand(config(), name, values.unit ?? [], values.out),
      );
    case 'enrol':
      if (file === undefined || files.length > 1)
        throw missing(command, "give one file, the operator's answer");
      return succeeding(async () => (await import('./join.js')).enrolCommand(config(), file, genesisHash));
    case 'announce':
      if (file === undefined) throw missing(command, 'give the certificate of the time-stamping unit');
      return succeeding(async () => (await import('./join.js')).announceCommand(config(), files));
    case 'run':
      return logging(async () => {
        await (await import('./run.js')).run(config());
        return null;
      });
    case 'check':
      return async () => {
        const { check, checkBeforeStart } = await import('./check.js');
        return values['next-start'] === true ? checkBeforeStart(config()) : check(config());
      };
    case 'close':
      return logging(async () => (await import('./close.js')).close(values.config ?? null, directory));
    case '':
      throw usageError('give a command');
    default:
      throw usageError(`there is no command "${command}"`, pointerFor(command));
  }
}
