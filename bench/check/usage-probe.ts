/** Loaded into the measured `taactl` with `--import`. It ends the output with the processor time in µs and the peak memory in KiB. */

import { readFileSync } from 'node:fs';

process.once('beforeExit', () => {
  const { user, system } = process.cpuUsage();
  const peak = /VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '';
  process.stdout.write(`${user + system} ${peak}`);
});
