/**
 * `npm run bench -- NAME`: measurements of whole clusters of real processes. Results are JSON, one object a line, on
 * standard output; progress and explanations go to standard error. See docs/reference/benchmarks.md.
 */

import { setFlagsFromString } from 'node:v8';
import { messageGcFlags } from '../src/host/process/gc-flags.js';
import { aging } from './aging/index.js';
import { audit } from './audit.js';
import { backups } from './aging/backups.js';
import { capacity } from './capacity.js';
import { catchUp } from './catch-up.js';
import { check } from './check/index.js';
import { clock } from './clock.js';
import { crowd } from './crowd.js';
import { disk } from './disk.js';
import { BenchError } from './support/errors.js';
import { failover } from './failover.js';
import { gate } from './gate.js';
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
  'head-restore': headRestore,
  idle,
  month,
  replicate,
  'token-log': tokenLog,
  verify,
};

const usage = `usage: npm run bench -- NAME [OPTION …]; NAME is one of ${Object.keys(benches).join(', ')}`;

/**
 * The load generator shares the processors with what it measures. Messages are outside V8's heap but count against it: by
 * default, a third of the generator's time went into full collections of a heap in which nothing had changed. The nodes use the
 * same setting; see src/host/process/gc-flags.ts.
 */
for (const flag of messageGcFlags(process.versions.node)) setFlagsFromString(flag);

async function main([name = '', ...args]: readonly string[]): Promise<void> {
  const bench = benches[name];
  if (bench !== undefined) await bench(args);
  else if (name === '--help') console.log(usage);
  else throw new BenchError(usage, 2);
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  // An expected error is one sentence; anything else needs its stack trace.
  console.error(error instanceof BenchError ? error.message : error);
  // An abandoned load may still be running.
  process.exit(error instanceof BenchError ? error.exitCode : 1);
}
