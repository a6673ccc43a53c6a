/**
 * Loaded into a measured `taad` through NODE_OPTIONS. On SIGUSR2 it writes the longest pause of the main thread since the last signal to
 * the file that TAA_BENCH_PAUSE_FILE names. The pause is also given in the thread's processor time, which other programs do not lengthen.
 */

import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const PROBE_MS = 10;
const file = process.env['TAA_BENCH_PAUSE_FILE'];

const clocks = () => ({
  wallMs: performance.now(),
  cpuMs: Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'latin1'), 10) / 1e6,
});

if (isMainThread && file !== undefined) {
  let last = clocks();
  let pauseMs = 0;
  let pauseCpuMs = 0;
  setInterval(() => {
    const now = clocks();
    pauseMs = Math.max(pauseMs, Math.round(now.wallMs - last.wallMs));
    pauseCpuMs = Math.max(pauseCpuMs, Math.round(now.cpuMs - last.cpuMs));
    last = now;
  }, PROBE_MS).unref();
  process.on('SIGUSR2', () => {
    const peakMB = Math.round((process.resourceUsage().maxRSS * 1024) / 1e6);
    writeFileSync(`${file}.new`, JSON.stringify({ pauseMs, pauseCpuMs, peakMB }));
    renameSync(`${file}.new`, file);
    pauseMs = 0;
    pauseCpuMs = 0;
  });
}
