/** Asks the Linux kernel whether the holder of the SDK store's lock is still alive: both the process, and the thread that ran the SDK. */

import { readFileSync, readlinkSync } from 'node:fs';
import { codeOf } from '#base/thrown.js';
import { readBootId } from './boot.js';

/** A thread of a process. The start times, in ticks since boot, tell it from a later one with the same id. */
export interface Task {
  readonly pid: number;
  /** When the process started; empty if that is not known. */
  readonly began: string;
  /** Absent in a file of a release up to 0.10.0. */
  readonly thread?: { readonly id: number; readonly began: string } | undefined;
}

/** The scope in which a process id is valid: one PID namespace in one boot of one machine. */
export interface PidNamespace {
  readonly name: string;
  /** The calling thread. */
  readonly self: Task;
  /**
   * Null if the kernel does not tell.
   * @throws the system's error, for example without a free file descriptor
   */
  readonly isRunning: (task: Task) => boolean | null;
}

/** Each worker thread loads its own copy of this module, so the cache is per thread. */
let own: PidNamespace | undefined;

export const ownPidNamespace = (): PidNamespace => (own ??= readPidNamespace());

/** Outside Linux a reused process id cannot be detected, so nothing is known about any holder. */
function readPidNamespace(): PidNamespace {
  const { pid } = process;
  const unknown = { name: '', self: { pid, began: '' }, isRunning: () => null };
  try {
    const [shownPid, , id] = readlinkSync('/proc/thread-self').split('/').map(Number);
    // Such a /proc shows the processes of another namespace.
    if (shownPid !== pid || id === undefined) return unknown;
    const boot = readBootId();
    const thread = { id, began: statOf(pid, id)?.began ?? '' };
    return {
      name: `${boot} ${readlinkSync('/proc/self/ns/pid')}`,
      self: { pid, began: statOf(pid, pid)?.began ?? '', thread },
      isRunning,
    };
  } catch {
    return unknown;
  }
}

function isRunning({ pid, began, thread = { id: pid, began } }: Task): boolean | null {
  const stat = statOf(pid, thread.id);
  if (stat !== null) return stat.began === thread.began && !stat.isZombie;
  // A /proc with the option `hidepid` leaves out processes that do run.
  return statOf(pid, pid) === null && exists(pid) ? null : false;
}

/** Null if /proc shows no such thread. */
function statOf(pid: number, thread: number): { readonly began: string; readonly isZombie: boolean } | null {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'latin1');
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EPERM', 'EACCES'].includes(codeOf(error))) return null;
    throw error;
  }
  // The name in parentheses may contain any character. The state is field 3, and the start time field 22 (proc_pid_stat(5)).
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return { began: fields[19] ?? '', isZombie: fields[0] === 'Z' || fields[0] === 'X' };
}

function exists(pid: number): boolean {
  try {
    // The signal 0 is only checked, and never sent.
    return process.kill(pid, 0);
  } catch (error) {
    return codeOf(error) !== 'ESRCH';
  }
}
