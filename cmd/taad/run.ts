/** Runs a node as the process `taad --config FILE`: sets up the log output, answers signals, and decides how the process ends. */

import { closeSync, openSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { SINGLE_THREAD_FLAGS, SMALL_HEAP_FLAGS } from '#node/runtime/process/gc-flags.js';
import { readConfig } from '#node/runtime/config/index.js';
import type { Daemon } from '#node/runtime/daemon.js';
import { exitProcess } from '#platform/program/exit.js';
import { operatorMessage, stackOf, startFailure } from '#platform/program/failure.js';
import { formatLogLine, isJournaldStream, type LogFields } from '#platform/program/logger.js';
import { LastExitFile } from '#node/runtime/process/last-exit.js';
import { raiseSessionPriority } from '#node/runtime/process/cpu-priority.js';
import { endKeyWorkers } from '#node/runtime/keys/key-worker.js';
import { endProcess } from '#node/store/index.js';

/** How long an aborted start waits for a disk that does not take its note. */
const NOTE_LIMIT_MS = 2_000;

const isJournald = isJournaldStream(1, process.env['JOURNAL_STREAM']);
let node: string | null = null;

function log(entry: LogFields): void {
  process.stdout.write(formatLogLine(new Date(), entry, { node, isJournald }));
}

let ending = false;
let lastEnd: LastExitFile | null = null;

/** Closes the databases first, because a plain exit could abort in their destructors. */
function exitWithFailure(code: number, message: string): void {
  endKeyWorkers();
  endProcess(code, lastEnd?.recordExit(`with ${message}`), exitProcess);
}

/**
 * Ends the process after a disk failure, a broken invariant or an uncaught error. Nothing may be acknowledged afterwards, not even a clean
 * stop.
 */
function exitOnFatalError(error: unknown): void {
  if (ending) return;
  ending = true;
  const message = operatorMessage(error);
  log({ severity: 'alarm', code: 'FATAL', message, stack: stackOf(error) });
  exitWithFailure(70, message);
}

/** A node that still starts has nothing to hand over. It only notes why it ends, and lets the signal end it, whatever is half open. */
async function abortStart(why: string, signal: NodeJS.Signals | undefined): Promise<void> {
  await Promise.race([lastEnd?.recordExit(`on ${why} during its start`), delay(NOTE_LIMIT_MS)]);
  if (signal === undefined) return;
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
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

async function run(file: string, version: string): Promise<void> {
  const config = readConfig(file);
  node = config.node;
  for (const flag of SINGLE_THREAD_FLAGS) setFlagsFromString(flag);
  raiseSessionPriority();
  // The bulk of the program is loaded only now, so that a mistake in the configuration is reported in half the time.
  const { startDaemon } = await import('#node/runtime/daemon.js');
  let daemon: Daemon | null = null;
  process.on('uncaughtException', (error) => {
    if (daemon === null) exitOnFatalError(error);
    else daemon.core.fail(error);
  });
  let stopping = false;
  const stop = (why: string, signal?: NodeJS.Signals): void => {
    if (stopping) return;
    stopping = true;
    log({ severity: 'info', code: 'STOPPING', message: `stopping on ${why}` });
    endKeyWorkers();
    // A fatal error in the meantime ends the process by itself, with its own status.
    (daemon?.stop() ?? abortStart(why, signal)).then(
      () => {
        if (!ending) void exitProcess(0);
      },
      (error: unknown) => {
        const message = operatorMessage(error);
        log({ severity: 'alarm', code: 'STOP_FAILED', message });
        if (!ending) exitWithFailure(1, message);
      },
    );
  };
  // Until the data directory is open, a signal ends the process by itself. A handler could not run while a key file hangs.
  lastEnd = new LastExitFile(config.dataDirectory, () => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stop(signal, signal));
  });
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
  const restart = async (): Promise<void> => {
    log({
      severity: 'info',
      code: 'STOPPING',
      message: 'stopping to rebuild the ledger; the node then starts again',
    });
    await daemon?.stop();
    daemon = null;
    if (!stopping && !ending) daemon = await startDaemon(options);
  };
  const options: Parameters<typeof startDaemon>[0] = {
    restart: () => void restart().catch(exitOnFatalError),
    config,
    configFile: file,
    version,
    lastEnd,
    logger: { notify: (notice) => log({ ...notice }) },
    fatal: exitOnFatalError,
    removed: (detail) => {
      log({ severity: 'alarm', code: 'NODE_REMOVED', message: detail });
      stop('removal');
    },
  };
  daemon = await startDaemon(options);
  for (const flag of SMALL_HEAP_FLAGS) setFlagsFromString(flag);
  log({ severity: 'info', code: 'STARTED', message: `${config.node} runs`, version, pid: process.pid });
}

/** Logs a failed start as JSON, like all other output. */
function exitOnStartFailure(error: unknown): void {
  log(startFailure(error));
  exitWithFailure(1, operatorMessage(error));
}

/** Resolves when the node runs; a node that cannot start ends the process. */
export const runNode = (file: string, version: string): Promise<void> =>
  run(file, version).catch(exitOnStartFailure);
