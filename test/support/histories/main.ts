/**
 * `npm run histories -- --minutes M`: records the operations of clients on real clusters under faults, and checks that each such history is
 * linearizable. `--check FILE` checks a history that was recorded before, here or elsewhere. See docs/internals/testing.md.
 *
 * Exit status: 0 no violation, 1 a violation, 2 wrong use or no history, 3 no result.
 */

import { accessSync, constants, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandLine } from '../command-line.js';
import { check } from './checker.js';
import { parseForeignHistory } from './foreign.js';
import type { History } from './history.js';
import { faultKinds, recordHistory } from './record.js';
import { summarise } from './summary.js';

const line = new CommandLine(
  'usage: npm run histories -- [--minutes 5] [--from SEED] [--out DIR], which keeps every history, or --check FILE',
);
const FAULTS = 8;

function judge(history: History, name: string): number {
  const violations = check(history);
  console.log(JSON.stringify({ history: name, ...summarise(history), violations: violations.length }));
  for (const { rule, detail } of violations.slice(0, 10)) console.error(`${rule}: ${detail}`);
  return violations.length;
}

function readHistory(file: string): History {
  try {
    return parseForeignHistory(readFileSync(file, 'utf8'));
  } catch (error) {
    return line.refuse(`--check ${file}: ${(error as Error).message}`);
  }
}

/** Before the first recording, which takes half a minute and cannot be repeated. */
function requireDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    line.refuse(`--out ${directory}: ${code === 'EEXIST' ? 'this is a file; name a directory' : message}`);
  }
}

async function main(): Promise<number> {
  const { values } = line.read({
    options: {
      minutes: { type: 'string', default: '5' },
      from: { type: 'string', default: '1' },
      out: { type: 'string' },
      check: { type: 'string' },
    },
  });
  if (values.check !== undefined) return judge(readHistory(values.check), values.check);
  const minutes = line.number('minutes', values.minutes, (value) => value > 0);
  const kept = values.out ?? '.';
  requireDirectory(kept);
  const end = performance.now() + minutes * 60_000;
  let seed = line.wholeNumber('from', values.from);
  let histories = 0;
  let operations = 0;
  let violations = 0;
  while (performance.now() < end) {
    // Every kind of fault; each seed begins with another one.
    const faults = Array.from(
      { length: FAULTS },
      (_, at) => faultKinds[(seed + at) % faultKinds.length] ?? 'kill',
    );
    const history = await recordHistory({ seed, faults, faultMs: 1_500, calmMs: 700 });
    const found = judge(history, `seed ${seed}`);
    if (values.out !== undefined || found > 0) keep(kept, seed, history);
    histories += 1;
    operations += history.operations.length;
    violations += found;
    seed += 1;
  }
  console.log(`histories ${histories}, operations ${operations}, violations ${violations}`);
  return violations;
}

function keep(directory: string, seed: number, history: History): void {
  const file = join(directory, `history-${seed}.json`);
  writeFileSync(file, JSON.stringify(history));
  console.error(`kept as ${file}`);
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(130));
try {
  process.exitCode = (await main()) > 0 ? 1 : 0;
} catch (error) {
  console.error(error);
  process.exit(3);
}
