#!/usr/bin/env node
/**
 * The daemon. `taad --config FILE` runs a node, and `--check-config FILE` checks the configuration and which failures it survives. `backup`
 * and `restore` copy the records, `recover` continues with one member after the majority was lost for good, and `move-ledger` changes the
 * ledger's engine. `lab` (the laboratory) and `build-rocksdb` exist in every kind of installation.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { findPackageRoot } from '../src/files/package-root.js';
import { operatorMessage, stackOf } from '../src/daemon/failure.js';
import { packageVersion } from '../src/daemon/version.js';
import { parseOptions, usageError } from './taad/options.js';
import type * as Run from './taad/run.js';

const version = packageVersion();

// The log collector may be gone, or its disk full. That must not end a node; later lines are still attempted.
process.stdout.on('error', () => undefined);

const USAGE = `taad --config FILE                            run a node with this configuration file
taad --check-config FILE                      check a configuration file and what the cluster survives
taad ready --config FILE                      ask the running node whether it is ready; exit code 0 if it is
taad backup --config FILE --to DIR            bring the backup in DIR up to date, while the node runs
  [--full]                                    check all old files, not only those whose monthly turn has come
  [--keys-passphrase-file FILE]               with the keys of the node, encrypted with this passphrase
  [--spare-log-key URI]                       with a reference to its log key on a spare PKCS#11 token
taad offsite --data-dir DIR --from DIR        copy a backup into the restic repository that RESTIC_REPOSITORY names
  --keep-days DAYS                            remove older snapshots with their data, so that erasures reach the repository
taad restore --config FILE --from DIR         make the data directory of a new member, or for a recovery, from a backup
  [--checkpoint FILE…]                        compare it with checkpoints, receipts or other backups, and name what is lost
taad recover --config FILE                    what is to be ordered so that this node can go on alone
taad recover --config FILE --recovery FILE    go on alone by the signed recovery file, after the majority was lost for good
taad move-ledger --config FILE                move the ledger of a stopped node to the engine in its configuration, or to LevelDB
taad lab [--once] [--dir DIR]                 a laboratory: three nodes on this machine, a reference clock and two TSAs
taad build-rocksdb                            compile RocksDB for this version of Node.js
taad completion bash|zsh                      a script for your shell that completes these commands
taad --help | --version
`;

/** Commands with options of their own. @returns the exit code */
const tools: Readonly<Record<string, (args: readonly string[]) => Promise<number>>> = {
  lab: async (args) => {
    const { laboratory } = await import('./taad/lab.js');
    return laboratory({ arguments: args, name: 'taad lab' });
  },
  ready: async (args) => (await import('./taad/ready.js')).readyCommand(args),
  backup: async (args) => (await import('./taad/backup.js')).backupCommand(args),
  offsite: async (args) => (await import('./taad/backup.js')).offsiteCommand(args),
  restore: async (args) => (await import('./taad/backup.js')).restoreCommand(args),
  completion: async (args) => (await import('./taad/completion.js')).printCompletion(args, USAGE),
  'build-rocksdb': (args) => {
    const program = join(findPackageRoot(), 'scripts', 'build-rocksdb.js');
    const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
    return Promise.resolve(status ?? 1);
  },
};

function commandLine() {
  const { values, positionals } = parseOptions({
    allowPositionals: true,
    options: {
      config: { type: 'string' },
      'check-config': { type: 'string' },
      recovery: { type: 'string' },
      help: { type: 'boolean' },
      version: { type: 'boolean' },
    },
  });
  return { ...values, command: positionals.join(' ') };
}

async function main(): Promise<void> {
  // By default SIGUSR1 opens Node's debugger to every user of this host, and this process holds decrypted keys.
  process.on('SIGUSR1', () => undefined);
  const [first = '', ...rest] = process.argv.slice(2);
  const isHelp =
    ['ready', 'backup', 'offsite', 'restore', 'completion'].includes(first) && rest.includes('--help');
  const tool = Object.hasOwn(tools, first) && !isHelp ? tools[first] : undefined;
  // Exit explicitly, because a laboratory may leave connections and timers behind.
  if (tool !== undefined) process.exit(await tool(rest));
  const { command, config, recovery, 'check-config': checked, ...asked } = commandLine();
  if (asked.help === true) {
    process.stdout.write(USAGE);
  } else if (asked.version === true) {
    process.stdout.write(`${version}\n`);
  } else if (!['', 'recover', 'move-ledger'].includes(command)) {
    throw usageError(`there is no command ${command}: see taad --help`);
  } else if (config !== undefined && checked !== undefined) {
    throw usageError('give either --config FILE or --check-config FILE');
  } else if (command === 'move-ledger') {
    if (config === undefined || recovery !== undefined)
      throw usageError('give taad move-ledger --config FILE');
    const { moveNodeLedger } = await import('../src/host/backup/move-ledger.js');
    process.stdout.write(await moveNodeLedger(config, (line) => process.stdout.write(line)));
  } else if (command === 'recover' && config !== undefined) {
    const { recover, recoveryOutline } = await import('../src/host/backup/recover.js');
    process.stdout.write(
      await (recovery === undefined ? recoveryOutline(config) : recover(config, recovery)),
    );
  } else if (command === 'recover' || recovery !== undefined) {
    throw usageError('give taad recover --config FILE, and --recovery FILE to carry it out');
  } else if (checked !== undefined) {
    const { checkConfiguration } = await import('../src/host/config/check.js');
    process.stdout.write(await checkConfiguration(checked));
  } else if (config !== undefined) {
    // The same program in fewer files, made by scripts/join-programs.js.
    const { runNode } = (await import(new URL('taad-joined/run.js', import.meta.url).href)) as typeof Run;
    await runNode(config, version);
  } else {
    throw usageError('give --config FILE or --check-config FILE');
  }
}

main().catch((error: unknown) => {
  const isUsage = (error as { usage?: boolean }).usage === true;
  process.stderr.write(`taad: ${operatorMessage(error)}\n${(isUsage ? undefined : stackOf(error)) ?? ''}`);
  process.exit(isUsage ? 2 : 1);
});
