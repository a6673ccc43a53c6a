// Keeps the processors busy with test jobs without overloading them. Many tests wait for much of their time, so one job for each
// processor is too few. Too many jobs would slow the real clusters, whose nodes use processor time for as long as they run.
import { availableParallelism, cpus } from 'node:os';
import { clearInterval, setInterval } from 'node:timers';

const processors = Math.min(availableParallelism(), 8);
const MAX_JOBS = 2 * processors + 1;
const SAMPLE_MS = 500;
/** One more job starts when this much of a processor was idle during a sample. */
const IDLE_PROCESSORS = 0.25;

const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Runs the jobs in their order. @param run starts a job, and returns a promise that never rejects */
export function runInPool(jobs, run) {
  const waiting = [...jobs];
  let running = 0;
  let idleBefore = idleMs();
  return new Promise((resolve) => {
    const startNext = () => {
      running += 1;
      run(waiting.shift()).then(() => {
        running -= 1;
        fill();
      });
    };
    const sampler = setInterval(() => {
      const idle = idleMs();
      const hasRoom = idle - idleBefore > IDLE_PROCESSORS * SAMPLE_MS && running < MAX_JOBS;
      idleBefore = idle;
      if (hasRoom && waiting.length > 0) startNext();
    }, SAMPLE_MS);
    const fill = () => {
      while (running <= processors && waiting.length > 0) startNext();
      if (running > 0) return;
      clearInterval(sampler);
      resolve();
    };
    fill();
  });
}
