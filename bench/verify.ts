/**
 * `taactl audit verify` on a backup with real signatures: its speed beside another build, a second run with `--state` after 1 % more
 * audits, and its memory for a tenth of the log. The backups are made once and kept.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { writeAuditLogs } from '../test/support/operations/auditor/audit-log.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { cpuSeconds } from './support/machine.js';
import { numbersOf, optionError, optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';

const USAGE = '--audits 200000, --replayed 100, --beside CHECKOUT, --threads 1,2, --dir /var/tmp';
const SAMPLE_INTERVAL_MS = 50;

interface Run {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The peak resident memory of the largest process, which is the one that verifies. */
  readonly peakMiB: number;
}

export async function verify(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    { audits: '200000', replayed: '100', beside: '', threads: '', dir: '/var/tmp' },
    USAGE,
  );
  const audits = Math.floor(positive('audits', values.audits, 100, USAGE));
  const replayed = Math.floor(positive('replayed', values.replayed, 1, USAGE));
  const tenth = Math.floor(audits / 10);
  const more = audits + Math.ceil(audits / 100);
  if (replayed > more - audits) throw optionError('--replayed is at most 1 % of --audits', USAGE);
  const threads = values.threads === '' ? [] : numbersOf('threads', values.threads, USAGE);
  const logs = keptLogs(values.dir, [tenth, audits, more], replayed);
  const own = join(import.meta.dirname, '..', '..');
  const measure = async (
    of: string,
    build: string,
    count: number,
    ...flags: readonly string[]
  ): Promise<Run> => {
    const run = await timedVerify(build, logs, count, flags);
    const rates = {
      auditsPerSecond: rounded(count / run.seconds),
      cpuMsPerAudit: rounded((1000 * run.cpuSeconds) / count),
    };
    print({ bench: 'verify', of, audits: count, ...run, ...rates });
    return run;
  };
  const state = join(logs, 'state');
  rmSync(state, { force: true });
  const small = await measure('a tenth', own, tenth, '--state', state);
  rmSync(state);
  const first = await measure('first run', own, audits, '--state', state);
  const again = await measure('1 % more', own, more, '--state', state);
  for (const count of threads) await measure(`${count} threads`, own, audits, '--threads', String(count));
  const beside = values.beside === '' ? null : await measure('beside', resolve(values.beside), audits);
  print({
    bench: 'verify',
    cores: availableParallelism(),
    timesAsFast: beside === null ? null : rounded(beside.seconds / first.seconds),
    cpuRatio: beside === null ? null : rounded(first.cpuSeconds / beside.cpuSeconds),
    againRatio: rounded(again.seconds / first.seconds),
    memoryRatio: rounded(first.peakMiB / small.peakMiB),
  });
}

/** The folder gets its name only when it is complete, so an interrupted run is never taken for a log. */
export function keptLogs(parent: string, counts: readonly number[], replayed: number): string {
  const logs = resolve(parent, `taa-verify-${counts.join('-')}-${replayed}`);
  if (existsSync(logs)) return logs;
  console.error(`writing ${logs}; later runs use it again`);
  const unfinished = `${logs}.unfinished`;
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { recursive: true });
  writeAuditLogs(unfinished, counts, replayed);
  renameSync(unfinished, logs);
  return logs;
}

/** @throws BenchError unless the log is intact and every certificate was counted */
export async function timedVerify(
  build: string,
  logs: string,
  audits: number,
  flags: readonly string[],
): Promise<Run> {
  const target = ['--data-dir', join(logs, String(audits)), '--genesis', join(logs, 'genesis')];
  const args = [
    join(build, 'dist', 'cmd', 'taactl.js'),
    'audit',
    'verify',
    ...target,
    '--output',
    'json',
    ...flags,
  ];
  const begun = performance.now();
  const taactl = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const orderly = whenInterrupted(() => taactl.kill());
  const usage = new Map<number, { readonly cpu: number; readonly peak: number }>();
  const sampler = setInterval(() => sample(taactl.pid ?? 0, usage), SAMPLE_INTERVAL_MS);
  const [output] = await Promise.all([text(taactl.stdout), once(taactl, 'exit')]);
  const seconds = (performance.now() - begun) / 1000;
  clearInterval(sampler);
  orderly();
  const report = taactl.exitCode === 0 ? (JSON.parse(output) as { records: { certificates: string } }) : null;
  if (report?.records.certificates !== String(audits))
    throw new BenchError(`${build} did not verify the log: ${output}`);
  const all = [...usage.values()];
  return {
    seconds: rounded(seconds),
    cpuSeconds: rounded(all.reduce((sum, { cpu }) => sum + cpu, 0)),
    peakMiB: rounded(Math.max(...all.map(({ peak }) => peak))),
  };
}

/** Notes what a process and its children have used so far. */
function sample(pid: number, usage: Map<number, { readonly cpu: number; readonly peak: number }>): void {
  try {
    const peak = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
    if (peak > 0) usage.set(pid, { cpu: cpuSeconds([pid]), peak });
    for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [])
      sample(Number(child), usage);
  } catch {
    // The process has just ended, and its last sample stands.
  }
}
