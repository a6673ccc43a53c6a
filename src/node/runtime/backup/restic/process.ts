/** Runs restic, and kills it and its children when it makes no progress. Neither restic nor ssh times out on a frozen connection. */

import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { untilExplained } from './messages.js';

/** Less than this is no progress, because a restic that hangs still renews its lock, and ssh may send keepalives. */
const PROGRESS_BYTES = 256 * 1024;
const SAMPLES = 30;
/** As in `[1:05] 20.00%  5 / 25 files deleted`. Deleting takes next to no I/O, so there the count shows the progress. */
const COUNTER = /^\[[\d:]+\] (.*)/;
const MAX_ERROR_TEXT = 65_536;

export interface ResticOptions {
  readonly cwd: string;
  readonly environment: NodeJS.ProcessEnv;
  /** How long restic may go without progress. */
  readonly stallMs: number;
  /** Whether it is also ended where the system shows no I/O of processes, for a command that has little to do. */
  readonly isBrief?: boolean;
  readonly onErrorLine?: (line: string) => void;
}

export interface ResticResult {
  /** The exit code, or the signal. */
  readonly end: number | NodeJS.Signals | 'stalled';
  readonly stdout: string;
  /** Only its beginning, if it is long. */
  readonly stderr: string;
}

/** Empty if the process has ended meanwhile. */
function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'latin1');
  } catch {
    return '';
  }
}

/** A process and its descendants. restic gives ssh and rclone process groups of their own. */
function processTree(root: number): readonly number[] {
  const pids = (existsSync('/proc') ? readdirSync('/proc') : []).map(Number).filter(Number.isInteger);
  const parents = pids.map((pid) => Number(/^PPid:\s*(\d+)/m.exec(procFile(pid, 'status'))?.[1]));
  const tree = new Set([root]);
  for (const member of tree)
    for (const [at, pid] of pids.entries()) if (parents[at] === member) tree.add(pid);
  return [...tree];
}

const bytesMovedBy = (pids: readonly number[]): number =>
  pids
    .flatMap((pid) => procFile(pid, 'io').match(/(?<=^[rw]char: )\d+/gm) ?? [])
    .reduce((sum, bytes) => sum + Number(bytes), 0);

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended by itself.
  }
}

/** Counts samples instead of reading a clock, so that a machine that was paused ends nothing. */
function watch(
  pid: number,
  options: ResticOptions,
  counter: () => string,
  onStall: () => void,
): NodeJS.Timeout {
  let last = { bytes: 0, counter: '' };
  let idleSamples = 0;
  return setInterval(() => {
    const tree = processTree(pid);
    const now = { bytes: bytesMovedBy(tree), counter: counter() };
    const isUnknown = now.bytes === 0 && options.isBrief !== true;
    if (isUnknown || Math.abs(now.bytes - last.bytes) >= PROGRESS_BYTES || now.counter !== last.counter) {
      last = now;
      idleSamples = 0;
    } else if (++idleSamples === SAMPLES) {
      for (const member of tree) kill(member);
      onStall();
    }
  }, options.stallMs / SAMPLES);
}

/** @throws if restic cannot be started */
export const runRestic = (args: readonly string[], options: ResticOptions): Promise<ResticResult> =>
  untilExplained(() => runOnce(args, options));

function runOnce(args: readonly string[], options: ResticOptions): Promise<ResticResult> {
  const { cwd, environment, stallMs, onErrorLine } = options;
  const env = { ...environment, RESTIC_PROGRESS_FPS: String((1000 * SAMPLES) / stallMs) };
  return new Promise((resolve, reject) => {
    const child = spawn('restic', args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] }).on('error', reject);
    if (child.pid === undefined) return;
    let stdout = '';
    let stderr = '';
    let counter = '';
    createInterface(child.stdout).on('line', (line) => {
      const count = COUNTER.exec(line)?.[1];
      if (count === undefined) stdout += `${line}\n`;
      // The estimate of the remaining time changes while nothing happens.
      else counter = count.replace(/ETA.*/, '');
    });
    createInterface(child.stderr).on('line', (line) => {
      if (stderr.length < MAX_ERROR_TEXT) stderr += `${line}\n`;
      onErrorLine?.(line);
    });
    const finish = (end: ResticResult['end']): void => {
      clearInterval(timer);
      // A process that waits for a hung mount may outlive even SIGKILL.
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
      child.unref();
      resolve({ end, stdout, stderr });
    };
    const timer = watch(
      child.pid,
      options,
      () => counter,
      () => finish('stalled'),
    );
    child.on('close', (code, signal) => finish(signal ?? code ?? 1));
  });
}
