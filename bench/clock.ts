/**
 * `npm run bench -- clock`: compares this clock with the true time, beside chrony on the same server in the same run
 * (./clock/side-by-side.ts). `--rows chrony` ends after those rows. Rows that would take hours run on virtual time, with the production
 * discipline in the tests' simulated world.
 */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { startClock } from '#clock/index.js';
import { startReferenceServer } from '#lab/reference-server.js';
import type { ClockService } from '#clock/index.js';
import type { ClockState } from '#base/time/types.js';
import { chronydPath, serverIn } from '../test/support/clock/chronyd-launcher.js';
import type { ExchangesWanted } from './clock/clock-exchanges.js';
import { faultRows } from './clock/clock-faults.js';
import { simulatedRows } from './clock/clock-simulated.js';
import { saturate, sideBySideRows, TAI_MINUS_UTC_NS, truth, us } from './clock/side-by-side.js';
import { BenchError } from './support/errors.js';
import { optionsOf, positive } from './support/options.js';
import { print as printResult } from './support/print.js';
import { percentile, rounded } from './support/statistics.js';

const USAGE = '--seconds 10 --rows all|chrony';

/** One line of the table. Figures are in the unit that the row names. */
export interface ClockRow {
  readonly row: string;
  readonly unit: string;
  readonly target: string;
  readonly figures: Readonly<Record<string, number>>;
  /** chrony's figures on the same server at the same time, where it has any. */
  readonly chrony?: Readonly<Record<string, number>>;
  /** The medians of this clock, divided by chrony's. */
  readonly ratios?: {
    readonly of: string;
    readonly to: string;
    readonly values: Readonly<Record<string, number>>;
  };
}

function print(row: ClockRow): void {
  printResult({ bench: 'clock', ...row });
}

async function until(what: string, condition: () => boolean): Promise<void> {
  for (let waited = 0; !condition(); waited += 10) {
    if (waited > 60_000) throw new BenchError(`${what}: not within a minute; the machine may be too busy`);
    await sleep(10);
  }
}

const inState = (clock: ClockService, state: ClockState) => (): boolean => clock.reading().state === state;

/** How good one fast exchange is, before any estimator: made in a thread of its own, while this one is saturated. */
async function exchangesRow(port: number): Promise<ClockRow> {
  const known = truth();
  const wanted: ExchangesWanted = { port, rounds: 200 };
  const worker = new Worker(new URL('./clock/clock-exchanges.js', import.meta.url), { workerData: wanted });
  let done = false;
  const told = once(worker, 'message').finally(() => (done = true));
  await saturate(() => done);
  const [best] = (await told) as [readonly bigint[]];
  const errors = best.map((theta) => us(theta - known - TAI_MINUS_UTC_NS)).sort((a, b) => a - b);
  return {
    row: 'best of 8 exchanges in a row, in a worker, main thread saturated',
    unit: 'µs',
    target: 'error p95 ≤ 20, max ≤ 60',
    figures: {
      errorP50: rounded(percentile(errors, 0.5)),
      errorP95: rounded(percentile(errors, 0.95)),
      errorMax: rounded(errors.at(-1) ?? Number.NaN),
    },
  };
}

function nowCost(clock: ClockService): ClockRow {
  const perCall: number[] = [];
  for (let round = 0; round < 60; round++) {
    const start = process.hrtime.bigint();
    for (let i = 0; i < 10_000; i++) clock.reading();
    perCall.push(Number(process.hrtime.bigint() - start) / 10_000);
  }
  perCall.sort((a, b) => a - b);
  return {
    row: 'now() with its bound',
    unit: 'ns',
    target: '≤ 250',
    figures: { least: rounded(perCall[0] ?? Number.NaN), p50: rounded(percentile(perCall, 0.5)) },
  };
}

/** How long after a step of the reference by `ms` the clock reports a disruption. */
async function stepRow(ms: number): Promise<ClockRow> {
  const reference = await startReferenceServer();
  const clock = await startClock({
    sources: [{ name: 'lab', host: '127.0.0.1', port: reference.port, role: 'reference' }],
    profile: 'lab',
  });
  try {
    await until('synchronised', inState(clock, 'synchronised'));
    const { epoch } = clock.reading();
    const { samples } = clock.reading();
    const start = performance.now();
    reference.setOffset(BigInt(ms) * 1_000_000n);
    await until('disruption', () => clock.reading().epoch > epoch);
    const noticed = performance.now() - start;
    return {
      row: `a step of the reference by ${ms} ms is noticed`,
      unit: 'ms',
      target: 'next sample (polled each 250)',
      figures: { after: rounded(noticed), samplesBefore: samples },
    };
  } finally {
    await clock.stop();
    await reference.stop();
  }
}

async function startRow(port: number): Promise<{ clock: ClockService; row: ClockRow }> {
  const start = performance.now();
  const clock = await startClock({
    sources: [{ name: 'chronyd', host: '127.0.0.1', port, role: 'reference' }],
    profile: 'lab',
  });
  await until('synchronised', inState(clock, 'synchronised'));
  const row: ClockRow = {
    row: 'start to synchronised, laboratory profile',
    unit: 's',
    target: '≤ 60',
    figures: { after: rounded((performance.now() - start) / 1000) },
  };
  return { clock, row };
}

async function singleClockRows(port: number): Promise<void> {
  const { clock, row } = await startRow(port);
  try {
    print(row);
    print(await exchangesRow(port));
    print(nowCost(clock));
  } finally {
    await clock.stop();
  }
}

async function withServer(work: (directory: string, port: number) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'taa-bench-clock-'));
  const { server, files } = await serverIn(mkdtempSync(join(directory, 'server-')));
  try {
    await server.start();
    await work(directory, files.port);
  } finally {
    await server.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

export async function clock(args: readonly string[]): Promise<void> {
  const options = optionsOf(args, { seconds: '10', rows: 'all' }, USAGE);
  const seconds = positive('seconds', options.seconds, 1, USAGE);
  const { rows } = options;
  if (rows !== 'all' && rows !== 'chrony')
    throw new BenchError(`--rows takes all or chrony; usage: ${USAGE}`, 2);
  if (chronydPath === undefined)
    throw new BenchError('chronyd is not installed; on Debian: apt install chrony', 2);
  await withServer(async (directory, port) => {
    for (const row of await sideBySideRows(directory, port, seconds)) print(row);
    if (rows === 'all') await singleClockRows(port);
  });
  if (rows === 'chrony') return;
  for (const ms of [200, 20, 8]) print(await stepRow(ms));
  console.error('simulated days');
  simulatedRows(print);
  faultRows(print);
}
