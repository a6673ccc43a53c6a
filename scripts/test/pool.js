// Keeps the processors busy with test jobs without overloading them. Many tests wait for much of their time, so one job for each
// processor is too few. But a real cluster takes a quarter of a processor even while it waits. With too many clusters at once each takes
// longer, and all of them together take more processor time. So one cluster runs for each processor, and other jobs fill the gaps.
import { availableParallelism, cpus } from 'node:os';
import { clearInterval, setInterval } from 'node:timers';

const processors = Math.min(availableParallelism(), 8);
/** Reached only while several jobs do nothing but wait, for example for a lease to end. */
const MAX_JOBS = 3 * processors + 1;
const MAX_CLUSTERS = 2 * processors + 1;
const SAMPLE_MS = 2_000;
/** One more job starts when this much of a processor was idle during a sample. */
const IDLE_PROCESSORS = 0.25;

const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Runs the jobs of each kind in their order. @param run starts a job, and returns a promise that never rejects */
export function runInPool(jobs, run) {
  const clusters = jobs.filter(({ hasCluster }) => hasCluster);
  const others = jobs.filter(({ hasCluster }) => !hasCluster);
  const running = new Set();
  const runningClusters = () => [...running].filter(({ hasCluster }) => hasCluster).length;
  let idleBefore = idleMs();
  return new Promise((resolve) => {
    const start = (job) => {
      running.add(job);
      run(job).then(() => {
        running.delete(job);
        fill();
      });
    };
    const sampler = setInterval(() => {
      const idle = idleMs();
      const hasRoom = idle - idleBefore > IDLE_PROCESSORS * SAMPLE_MS && running.size < MAX_JOBS;
      idleBefore = idle;
      if (!hasRoom) return;
      const next = others.shift() ?? (runningClusters() < MAX_CLUSTERS ? clusters.shift() : undefined);
      if (next !== undefined) start(next);
    }, SAMPLE_MS);
    const fill = () => {
      while (runningClusters() < processors && clusters.length > 0) start(clusters.shift());
      while (running.size <= processors && others.length > 0) start(others.shift());
      if (running.size > 0) return;
      clearInterval(sampler);
      resolve();
    };
    fill();
  });
}
