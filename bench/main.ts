/**
 * `npm run bench -- NAME`: measurements of whole clusters of real processes. Results are JSON, one object a line, on
 * standard output; progress and explanations go to standard error. See docs/reference/benchmarks.md.
 */

import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { LARGE_HEAP_FLAGS } from '#node/runtime/process/gc-flags.js';
import { aging } from './aging/index.js';
import { audit } from './audit.js';
import { backups } from './aging/backups.js';
import { capacity } from './capacity.js';
import { catchUp } from './catch-up.js';
import { check } from './check/index.js';
import { clock } from './clock.js';
import { crowd } from './crowd.js';
import { disk } from './disk.js';
import { engineOfRun } from './support/engine.js';
import { BenchError } from './support/errors.js';
import { optionError, takeOption } from './support/options.js';
import { print } from './support/print.js';
import { LEAST_RUNS, repeat } from './support/runs.js';
import { failover } from './failover.js';
import { gate } from './gate.js';
import { growth } from './growth/index.js';
import { headRestore } from './aging/head-restore.js';
import { idle } from './idle.js';
import { month } from './month.js';
import { replicate } from './replicate.js';
import { verify } from './verify.js';
import { tokenLog } from './token-log.js';

const benches: Readonly<Record<string, (args: readonly string[]) => Promise<void>>> = {
  aging,
  audit,
  backups,
  capacity,
  'catch-up': catchUp,
  check,
  clock,
  crowd,
  disk,
  failover,
  gate,
  growth,
  'head-restore': headRestore,
  idle,
  month,
  replicate,
  'token-log': tokenLog,
  verify,
};

/** These open no database. */
const WITHOUT_ENGINE = ['clock', 'verify'];

const COMMON_USAGE = `--runs 1 (or ${LEAST_RUNS} and more), --engine packaged|any`;
const usage = `usage: npm run bench -- NAME [OPTION …]; each has the options ${COMMON_USAGE}; NAME is one of ${Object.keys(benches).join(', ')}`;

/**
 * The load generator shares the processors with what it measures. Messages are outside V8's heap but count against it: by
 * default, a third of the generator's time went into full collections of a heap in which nothing had changed. The nodes use the
 * same setting; see src/node/runtime/process/gc-flags.ts.
 */
for (const flag of LARGE_HEAP_FLAGS) setFlagsFromString(flag);

async function main([name = '', ...args]: readonly string[]): Promise<void> {
  const bench = benches[name];
  if (bench === undefined) throw new BenchError(usage, 2);
  const runs = takeOption(args, 'runs', '1');
  if (!/^\d+$/.test(runs.value) || (runs.value !== '1' && Number(runs.value) < LEAST_RUNS))
    throw optionError(`--runs is 1, or a whole number from ${LEAST_RUNS} on`, COMMON_USAGE);
  if (runs.value !== '1')
    return repeat(Number(runs.value), fileURLToPath(import.meta.url), [name, ...runs.rest]);
  const engine = takeOption(runs.rest, 'engine', 'packaged');
  if (!['packaged', 'any'].includes(engine.value))
    throw optionError('--engine is packaged or any', COMMON_USAGE);
  const storage = WITHOUT_ENGINE.includes(name) ? {} : await engineOfRun(engine.value === 'any');
  print({ bench: name, node: process.versions.node, processors: availableParallelism(), ...storage });
  await bench(engine.rest);
}

try {
  if (process.argv[2] === '--help') console.log(usage);
  else await main(process.argv.slice(2));
} catch (error) {
  // An expected error is one sentence; anything else needs its stack trace.
  console.error(error instanceof BenchError ? error.message : error);
  // An abandoned load may still be running.
  process.exit(error instanceof BenchError ? error.exitCode : 1);
}
