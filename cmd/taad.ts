#!/usr/bin/env node
/**
 * The daemon: `taad --config FILE` runs a node, `taad --check-config FILE` says whether it could and what it would survive,
 * `taad backup` and `taad restore` keep its records elsewhere and bring them back,
 * `taad recover` goes on with one member after the majority was lost for good, `taad move-ledger` changes the engine of the ledger.
 * `taad lab` is the laboratory, and `taad build-rocksdb` compiles that engine: both exist in every kind of installation.
 */

import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { findPackageRoot } from '../src/files/package-root.js';
import { collectorFlags } from '../src/host/collector.js';
import { readConfig } from '../src/host/config.js';
import type { Daemon } from '../src/host/daemon.js';
import { operatorMessage, stackOf, startFailure } from '../src/host/failure.js';
import { journalLine, leadsToJournald, type JournalEntry } from '../src/host/journal.js';
import { LastEnd } from '../src/host/last-end.js';
import { preferThisSession } from '../src/host/processor-share.js';
import { packageVersion } from '../src/host/version.js';
import { endProcess } from '../src/store/index.js';
import { parsed, usageError } from './taad-options.js';

const version = packageVersion();

// The collector of the log may be gone, or its disk full. That must not end a node; later lines are written again.
process.stdout.on('error', () => undefined);

const isJournald = leadsToJournald(1, process.env['JOURNAL_STREAM']);
let node: string | null = null;

function log(entry: JournalEntry): void {
  process.stdout.write(journalLine(new Date(), entry, { node, isJournald }));
}

let ending = false;
let lastEnd: LastEnd | null = null;

/** A failed disk, a broken invariant, an error that nobody caught. Nothing may be acknowledged after it: not even a clean stop. */
function endAtOnce(error: unknown): void {
  if (ending) return;
  ending = true;
  const message = operatorMessage(error);
  log({ severity: 'alarm', code: 'FATAL', message, stack: stackOf(error) });
  endProcess(70, lastEnd?.ends(`with ${message}`));
}

/** With a terminal, SIGHUP means that it was closed, and the nodes of a laboratory must not outlive it. A service has none. */
function hasTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}

async function run(file: string): Promise<void> {
  const config = readConfig(file);
  node = config.node;
  for (const flag of collectorFlags(process.versions.node)) setFlagsFromString(flag);
  preferThisSession();
  // The bulk of the program is loaded only now, so that a mistake in the configuration is reported in half the time.
  const { startDaemon } = await import('../src/host/daemon.js');
  lastEnd = new LastEnd(config.dataDirectory);
  let daemon: Daemon | null = null;
  process.on('uncaughtException', (error) => {
    if (daemon === null) endAtOnce(error);
    else daemon.core.fail(error);
  });
  let stopping = false;
  const stop = (why: string): void => {
    if (stopping) return;
    stopping = true;
    log({ severity: 'info', code: 'STOPPING', message: `stopping on ${why}` });
    // A fatal error in the meantime ends the process by itself, with its own status.
    Promise.resolve(daemon?.stop()).then(
      () => {
        if (!ending) process.exit(0);
      },
      (error: unknown) => {
        log({ severity: 'alarm', code: 'STOP_FAILED', message: operatorMessage(error) });
        if (!ending) process.exit(1);
      },
    );
  };
  const inTerminal = hasTerminal();
  // By default SIGHUP ends the process without a hand-over, and systemd would take that for a clean exit and not restart it.
  process.on('SIGHUP', () => {
    if (inTerminal) stop('the end of its terminal');
    else if (daemon === null)
      log({
        severity: 'info',
        code: 'NOTHING_RELOADED',
        message: 'SIGHUP: the node is starting, and reads its files',
      });
    else void daemon.reload();
  });
  daemon = await startDaemon({
    config,
    version,
    lastEnd,
    notifier: { notify: (notice) => log({ ...notice }) },
    fatal: endAtOnce,
    removed: (detail) => {
      log({ severity: 'alarm', code: 'NODE_REMOVED', message: detail });
      stop('removal');
    },
  });
  process.on('SIGTERM', () => stop('SIGTERM'));
  process.on('SIGINT', () => stop('SIGINT'));
  log({ severity: 'info', code: 'STARTED', message: `${config.node} runs`, version, pid: process.pid });
}

/** In JSON like everything else in the journal. Databases may be open: a plain exit could abort in their destructors. */
function endUnstarted(error: unknown): void {
  log(startFailure(error));
  endProcess(1, lastEnd?.ends(`with ${operatorMessage(error)}`));
}

const USAGE = `taad --config FILE                            run a node with this configuration file
taad --check-config FILE                      check a configuration file and what the cluster survives
taad backup --config FILE --to DIR            bring the backup in DIR up to date, while the node runs
  [--keys-passphrase-file FILE]               with the keys of the node, encrypted with this passphrase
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
    const { laboratory } = await import('./lab.js');
    return laboratory({ arguments: args, name: 'taad lab' });
  },
  backup: async (args) => (await import('./backup.js')).backupCommand(args),
  restore: async (args) => (await import('./backup.js')).restoreCommand(args),
  completion: async (args) => (await import('./taad-completion.js')).printCompletion(args, USAGE),
  'build-rocksdb': (args) => {
    const program = join(findPackageRoot(), 'scripts', 'build-rocksdb.js');
    const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
    return Promise.resolve(status ?? 1);
  },
};

function commandLine() {
  const { values, positionals } = parsed({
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
  const isHelp = ['backup', 'restore', 'completion'].includes(first) && rest.includes('--help');
  const tool = Object.hasOwn(tools, first) && !isHelp ? tools[first] : undefined;
  // Connections and timers of a laboratory may be left over.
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
    const { moveNodeLedger } = await import('../src/host/move-ledger.js');
    process.stdout.write(await moveNodeLedger(config, (line) => process.stdout.write(line)));
  } else if (command === 'recover' && config !== undefined) {
    const { recover, recoveryOutline } = await import('../src/host/recover.js');
    process.stdout.write(
      await (recovery === undefined ? recoveryOutline(config) : recover(config, recovery)),
    );
  } else if (command === 'recover' || recovery !== undefined) {
    throw usageError('give taad recover --config FILE, and --recovery FILE to carry it out');
  } else if (checked !== undefined) {
    const { checkConfiguration } = await import('../src/host/check.js');
    process.stdout.write(await checkConfiguration(checked));
  } else if (config !== undefined) {
    await run(config).catch(endUnstarted);
  } else {
    throw usageError('give --config FILE or --check-config FILE');
  }
}

main().catch((error: unknown) => {
  const isUsage = (error as { usage?: boolean }).usage === true;
  process.stderr.write(`taad: ${operatorMessage(error)}\n${(isUsage ? undefined : stackOf(error)) ?? ''}`);
  process.exit(isUsage ? 2 : 1);
});
