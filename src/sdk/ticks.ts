/**
 * One timer drives the ticks of all clients in a program. With hundreds of clients, separate timers would cost more than the work they
 * trigger.
 */

import type { LocalClocks } from './core/interlock.js';
import { readLocalClocks } from './local-clocks.js';

export const TICK_MS = 50;

type Task = (clocks: LocalClocks) => void;

const tasks = new Set<Task>();
let timer: NodeJS.Timeout | undefined;

/** Runs the task every `TICK_MS`. @returns a function that stops it */
export function everyTick(task: Task): () => void {
  tasks.add(task);
  timer ??= setInterval(() => setImmediate(runAll), TICK_MS);
  return () => {
    tasks.delete(task);
    if (tasks.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}

/**
 * Runs after the event loop has polled its sockets. If this process was delayed, a node's response may be waiting there, and the node must
 * not count as silent.
 */
function runAll(): void {
  const clocks = readLocalClocks();
  for (const task of tasks) task(clocks);
}
