/**
 * The machine on which a figure was taken: how long its disk takes for a sync, and how much of its processors other programs
 * used. Without these two a figure means nothing.
 */

import {
  closeSync,
  fdatasyncSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  writeSync,
} from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { BenchError } from './errors.js';
import { percentile } from './statistics.js';

/** Clock ticks a second in /proc: USER_HZ is 100 on every Linux that Node supports. */
const TICKS_PER_SECOND = 100;
const PROBES = 64;
const PROBE_BYTES = 600;

/** statfs(2) types that keep files in memory, where a sync costs nothing. */
const MEMORY_FILE_SYSTEMS = new Map([
  [0x0102_1994, 'tmpfs'],
  [0x8584_58f6, 'ramfs'],
]);

/** The absolute path of a new directory below `parent`. @throws BenchError if that is in memory */
export function workDirectory(parent: string): string {
  const memory = MEMORY_FILE_SYSTEMS.get(statfsSync(parent).type);
  if (memory !== undefined) {
    throw new BenchError(`${parent} is a ${memory}: give a directory on a real disk with --dir`, 2);
  }
  return mkdtempSync(resolve(parent, 'taa-bench-'));
}

const GIB = 2 ** 30;
/** With less free space, the next minute of full load could fill the disk. */
const ROOM = 4 * GIB;

/** For long loads. @throws BenchError when little space is left, before a node ends because of it */
export function requireRoom(directory: string): void {
  const { bavail, bsize } = statfsSync(directory);
  const free = bavail * bsize;
  if (free >= ROOM) return;
  throw new BenchError(
    `the load fills the disk: ${(free / GIB).toFixed(1)} GiB are left; give fewer --minutes, a lower --concurrency, or another --dir`,
  );
}

/** Median time of a small append followed by fdatasync, one after the other. Unit: ms. */
export function fdatasyncMs(directory: string): number {
  const file = resolve(directory, 'fdatasync-probe');
  const descriptor = openSync(file, 'a', 0o600);
  const bytes = new Uint8Array(PROBE_BYTES);
  try {
    const times: number[] = [];
    for (let probe = 0; probe < PROBES; probe++) {
      writeSync(descriptor, bytes);
      const begun = performance.now();
      fdatasyncSync(descriptor);
      times.push(performance.now() - begun);
    }
    return percentile(
      times.sort((a, b) => a - b),
      0.5,
    );
  } finally {
    closeSync(descriptor);
    rmSync(file);
  }
}

/** User and system time of processes so far. Unit: seconds. @throws BenchError when one of them is gone */
export function cpuSeconds(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + cpuOf(pid), 0);
}

/** Of the children of this process that have ended, and of their children. */
export function cpuSecondsOfChildren(): number {
  const stat = readFileSync('/proc/self/stat', 'latin1');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

function cpuOf(pid: number): number {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  } catch {
    throw new BenchError(`process ${pid} ended during the measurement; see its log`);
  }
  // The name in parentheses may hold anything; the fields after it are numbers.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

/** A file of /proc about each thread of these processes, by thread id. A thread that has just ended is left out. */
function ofThreads(pids: readonly number[], file: string): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const pid of pids)
    for (const thread of readdirSync(`/proc/${pid}/task`))
      try {
        texts.set(thread, readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'latin1'));
      } catch {
        continue;
      }
  return texts;
}

/** Of the threads that still run. `cpuSeconds` counts in steps of 10 ms, which is what an idle agent uses in seconds. */
export const processorMs = (pid: number): number =>
  [...ofThreads([pid], 'schedstat').values()].reduce((sum, text) => sum + parseInt(text) / 1e6, 0);

/** Starts counting. @returns a function that tells how often the threads that still run have slept and woken since */
export function watchWakeUps(pids: readonly number[]): () => number {
  const sleeps = (status = ''): number => Number(/^voluntary_ctxt_switches:\s*(\d+)/m.exec(status)?.[1] ?? 0);
  const before = ofThreads(pids, 'status');
  return () =>
    [...ofThreads(pids, 'status')].reduce(
      (sum, [thread, status]) => sum + sleeps(status) - sleeps(before.get(thread)),
      0,
    );
}

/** Starts watching. @returns a function that tells which share of all processors other processes have used since. 0 … 1 */
export function watchOthers(pids: readonly number[]): () => number {
  const ours = [process.pid, ...pids];
  const busyBefore = busySeconds();
  const oursBefore = cpuSeconds(ours);
  const begun = performance.now();
  return () => {
    const others = busySeconds() - busyBefore - (cpuSeconds(ours) - oursBefore);
    return Math.max(0, others / ((performance.now() - begun) / 1000) / availableParallelism());
  };
}

/** Measurements wait while other programs use more than this share of the processors. */
const QUIET = 0.1;
const LOOK_MS = 300;

/** Waits for moments in which nothing else uses the machine, for a limited time in total. */
export class QuietMoments {
  #leftMs: number;

  constructor(timeoutMs: number) {
    this.#leftMs = timeoutMs;
  }

  /** Resolves when the machine is quiet, or after the timeout. */
  async next(pids: readonly number[]): Promise<void> {
    while (this.#leftMs > 0) {
      const others = watchOthers(pids);
      await sleep(LOOK_MS);
      this.#leftMs -= LOOK_MS;
      if (others() < QUIET) return;
    }
  }
}

function busySeconds(): number {
  const [first = ''] = readFileSync('/proc/stat', 'latin1').split('\n', 1);
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = first
    .trim()
    .split(/\s+/)
    .slice(1)
    .map(Number);
  return (user + nice + system + irq + softirq + steal) / TICKS_PER_SECOND;
}
