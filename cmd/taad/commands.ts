/** The commands of `taad`. Parsing is separate from running, so that tests can validate the commands that error messages recommend. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { packageVersion } from '#platform/program/version.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { parseOptions, missingArgument, usageError, type Action } from './options.js';
import type * as Run from './run.js';
import { withHelpFlag } from '../shared/help/request.js';
import { logging } from '../shared/output/standard-output.js';
import { asTyped } from '../shared/typed-arguments.js';

/** Commands with options of their own. The laboratory and the script that compiles RocksDB read theirs when they start. */
const tools: Readonly<Record<string, (args: readonly string[]) => Action | Promise<Action>>> = {
  lab: (args) =>
    logging(async () => (await import('./lab.js')).laboratory({ arguments: args, name: 'taad lab' })),
  request: async (args) => (await import('./site.js')).requestCommand(args),
  up: async (args) => (await import('./site.js')).upCommand(args),
  'fill-safe': async (args) => (await import('./site.js')).fillSafeCommand(args),
  'unpack-safe': async (args) => (await import('./site.js')).unpackSafeCommand(args),
  ready: async (args) => (await import('./ready.js')).readyCommand(args),
  backup: async (args) => (await import('./backup.js')).backupCommand(args),
  offsite: async (args) => (await import('./backup.js')).offsiteCommand(args),
  restore: async (args) => (await import('./backup.js')).restoreCommand(args),
  completion: async (args) => (await import('./completion.js')).completionCommand(args),
  'build-rocksdb': (args) => () => {
    const program = join(findPackageRoot(), 'scripts', 'build-rocksdb.js');
    const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
    return Promise.resolve(status ?? 1);
  },
};

const printing =
  (text: () => string | Promise<string>): Action =>
  async () => {
    process.stdout.write(await text());
    return null;
  };

/** @throws a usage error */
export async function actionOf(given: readonly string[]): Promise<Action> {
  const args = withHelpFlag(asTyped(given));
  const [first = '', ...rest] = args;
  if (args.includes('--help'))
    return printing(async () => {
      const [{ helpText }, { taad }] = await Promise.all([
        import('../shared/help/text.js'),
        import('./help.js'),
      ]);
      return helpText(taad, [first], process.stdout.columns);
    });
  const tool = Object.hasOwn(tools, first) ? tools[first] : undefined;
  try {
    return await (tool === undefined ? nodeCommand(args) : tool(rest));
  } catch (error) {
    if (!(error instanceof Error && 'needsExample' in error)) throw error;
    const { commandNamed, withExample } = await import('../shared/help/description.js');
    throw usageError(withExample(error.message, commandNamed((await import('./help.js')).taad, [first])));
  }
}

/** Where the task of a command is done that other daemons have. */
function pointerFor(word: string): string {
  if (['start', 'stop', 'restart'].includes(word)) return `run systemctl ${word} taad`;
  if (['run', 'serve'].includes(word)) return 'run taad --config FILE';
  if (['status', 'health', 'doctor'].includes(word)) return 'run taactl status, or taactl doctor';
  if (['log', 'logs'].includes(word)) return 'run journalctl -u taad';
  return word === 'snapshot' ? 'see taad backup --help' : 'see taad --help';
}

function nodeCommand(args: readonly string[]): Action {
  const { values, positionals } = parseOptions({
    args: [...args],
    allowPositionals: true,
    options: {
      config: { type: 'string' },
      'check-config': { type: 'string' },
      recovery: { type: 'string' },
      'abandon-history': { type: 'boolean' },
      'history-later': { type: 'boolean' },
      version: { type: 'boolean' },
    },
  });
  const { config, recovery, 'check-config': checked } = values;
  const gapFlag = (['abandon-history', 'history-later'] as const).find((name) => values[name] === true);
  const command = positionals.join(' ');
  if (values.version === true || command === 'version') return printing(() => `${packageVersion()}\n`);
  if (!['', 'recover', 'move-ledger'].includes(command))
    throw usageError(`there is no command ${command}: ${pointerFor(positionals[0] ?? '')}`);
  if (config !== undefined && checked !== undefined)
    throw missingArgument('give either --config FILE or --check-config FILE');
  if (gapFlag !== undefined && recovery === undefined)
    throw usageError(`--${gapFlag} belongs to taad recover --config FILE --recovery FILE`);
  if (command === 'move-ledger') {
    if (config === undefined || recovery !== undefined)
      throw missingArgument('give taad move-ledger --config FILE');
    return printing(async () => {
      const { moveNodeLedger } = await import('#node/runtime/backup/move-ledger.js');
      return moveNodeLedger(config, (line) => process.stdout.write(line));
    });
  }
  if (command === 'recover' && config !== undefined)
    return printing(async () => {
      const { recover, recoveryOutline } = await import('#node/runtime/backup/recover.js');
      return recovery === undefined
        ? recoveryOutline(config)
        : recover(config, recovery, gapFlag !== undefined);
    });
  if (command === 'recover' || recovery !== undefined)
    throw missingArgument('give taad recover --config FILE, and --recovery FILE to carry it out');
  if (checked !== undefined)
    return printing(async () => (await import('#node/runtime/config/check.js')).checkConfiguration(checked));
  if (config === undefined) throw missingArgument('give --config FILE or --check-config FILE');
  return logging(async () => {
    // The same program in fewer files, made by scripts/join-programs.js.
    const { runNode } = (await import(new URL('../taad-joined/run.js', import.meta.url).href)) as typeof Run;
    await runNode(config, packageVersion());
    return null;
  });
}
