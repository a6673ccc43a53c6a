/**
 * `npm run simulate -- …`
 *
 *   --seeds N --from BASE --minutes M --jobs J   N worlds from seed BASE on, or as many as fit into M minutes, on J processes
 *   --seed N --trace                             one world, with everything of note that happens in it
 *   --world FILE|JSON --trace                    one described world, such as the shrinker prints
 *   --consensus                                  with --seeds or --seed: worlds of consensus alone
 *   --token-audits                               with --seeds: leave out the seeds whose world has no TSA that is audited by token
 *
 * Exit status 1 if an invariant was violated.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { CommandLine } from '../command-line.js';
import type { Summary } from './campaign.js';
import { emptySummary, merge, report, runConsensus, runNodes } from './campaign.js';
import type { WorldDescription } from './description.js';
import { describe, describeSeed } from './description.js';
import { shrink } from './shrink.js';
import { runWorld } from './world.js';

/** So many failing seeds are shrunk; the others are only named. */
const SHRUNK_MAX = 3;
const PROGRESS_EVERY = 5000;

const line = new CommandLine(
  'usage: npm run simulate -- [--seeds N] [--from SEED] [--minutes M] [--jobs J], or --seed N [--trace], or --world FILE [--trace]; ' +
    'M is a positive number, the others are whole ones, and the JSON may stand in the place of FILE. --consensus, with --seeds or ' +
    '--seed: worlds of consensus alone, which have no trace. --token-audits, with --seeds: only worlds that also audit a TSA by token',
);
const { values } = line.read({
  options: {
    seeds: { type: 'string', default: '500' },
    from: { type: 'string', default: '1' },
    minutes: { type: 'string', default: '60' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    seed: { type: 'string' },
    world: { type: 'string' },
    trace: { type: 'boolean', default: false },
    consensus: { type: 'boolean', default: false },
    'token-audits': { type: 'boolean', default: false },
    part: { type: 'string' },
  },
});

const seeds = line.wholeNumber('seeds', values.seeds);
const from = line.wholeNumber('from', values.from);
const jobs = Math.max(1, Math.min(line.wholeNumber('jobs', values.jobs), Math.max(1, seeds)));
const minutes = line.number('minutes', values.minutes, (value) => value > 0);
if (values.consensus && values['token-audits'])
  line.refuse('worlds of consensus alone have no audits by token');
const started = performance.now();
const deadline = started + minutes * 60_000;

/** The seeds of one part of a campaign, in the order in which it runs them. */
function* seedsOf(part: number): Generator<number> {
  for (let seed = from, taken = 0; taken < seeds; seed += 1) {
    if (values['token-audits'] && describeSeed(seed).tokenTsa === undefined) continue;
    if (taken++ % jobs === part) yield seed;
  }
}

function readDescription(text: string): WorldDescription {
  try {
    const json = text.trimStart().startsWith('{') ? text : readFileSync(text, 'utf8');
    const world = JSON.parse(json) as WorldDescription;
    return { ...describe(world.seed), ...world };
  } catch (error) {
    return line.refuse(`--world: ${(error as Error).message}`);
  }
}

function show(description: WorldDescription): void {
  const result = runWorld(description, {
    trace: (at, who, what) => {
      if (values.trace)
        process.stdout.write(`${(at / 1e6).toFixed(3).padStart(10)} ms  ${who.padEnd(7)} ${what}\n`);
    },
  });
  process.stdout.write(`${JSON.stringify(description)}\n`);
  const { commits, leaderTerms, certificates, digest, violation } = result;
  process.stdout.write(
    `commits ${commits}, terms led ${leaderTerms}, certificates ${certificates}, digest ${digest.slice(0, 16)}\n`,
  );
  process.stdout.write(violation === null ? 'no violation\n' : `${violation.message}\n`);
  process.exitCode = violation === null ? 0 : 1;
}

function showConsensus(seed: number): void {
  const one = runConsensus(seed);
  process.stdout.write(`${report(one, (performance.now() - started) / 1000)}\n`);
  for (const { message } of one.violations) process.stdout.write(`${message}\n`);
  process.exitCode = one.violations.length === 0 ? 0 : 1;
}

/** Of a failing seed: how to replay it and, unless it is one of consensus alone, the smallest world that fails alike. */
function explain(seed: number, message: string): string {
  if (values.consensus)
    return `seed ${seed}: ${message}\n  replay: npm run simulate -- --consensus --seed ${seed}`;
  const replay = `seed ${seed}: ${message}\n  replay: npm run simulate -- --seed ${seed} --trace`;
  const judge = (world: WorldDescription): string | null => runWorld(world).violation?.invariant ?? null;
  const shrunk = shrink(describeSeed(seed), judge);
  if (shrunk === null) return replay;
  const { description, runs } = shrunk;
  return `${replay}\n  smallest after ${runs} runs: npm run simulate -- --trace --world '${JSON.stringify(description)}'`;
}

/** Adds what the worlds of one part say to the total. @returns what is to be said if one of them ended the process, or '' */
async function runPart(part: number, total: Summary): Promise<string> {
  const child = fork(import.meta.filename, [...process.argv.slice(2), '--part', String(part)], {
    execArgv: [
      // What worlds leave behind does not last, and each process has a processor: its collector needs no helpers.
      '--single-threaded-gc',
      '--min-semi-space-size=16',
      '--max-semi-space-size=16',
      // A world runs the whole node for a moment only: compiling it with less inlining costs less than it saves.
      '--max-inlined-bytecode-size-cumulative=300',
    ],
  });
  let ran = 0;
  child.on('message', (one) => {
    ran += 1;
    const summary = one as Summary;
    merge(total, summary);
    // A campaign takes an hour: what it finds is told at once, and where it stands each so many worlds.
    for (const { seed, message } of summary.violations) process.stderr.write(`seed ${seed}: ${message}\n`);
    if (total.seeds % PROGRESS_EVERY === 0) process.stderr.write(`${total.seeds} worlds\n`);
  });
  const [exit] = await Promise.all([once(child, 'exit'), once(child, 'disconnect')]);
  const [code, signal] = exit as [number | null, NodeJS.Signals | null];
  if (code === 0) return '';
  const seed = String([...seedsOf(part)][ran]);
  const kind = values.consensus ? '--consensus ' : '';
  return `seed ${seed} ended its process: ${String(signal ?? code)}\n  replay: npm run simulate -- ${kind}--seed ${seed}\n`;
}

async function campaign(): Promise<void> {
  const total = emptySummary();
  const ended = await Promise.all(Array.from({ length: jobs }, (_, part) => runPart(part, total)));
  const seconds = (performance.now() - started) / 1000;
  total.violations.sort((a, b) => a.seed - b.seed);
  total.violations.forEach(({ seed, message }, at) => {
    const text = at < SHRUNK_MAX ? explain(seed, message) : `seed ${seed}: ${message}`;
    process.stdout.write(`${text}\n`);
  });
  process.stdout.write(`${ended.join('')}${report(total, seconds)}\n`);
  process.exitCode = total.violations.length === 0 && ended.every((text) => text === '') ? 0 : 1;
}

if (values.world !== undefined) show(readDescription(values.world));
else if (values.seed !== undefined) {
  const seed = line.wholeNumber('seed', values.seed);
  if (values.consensus) showConsensus(seed);
  else show(describeSeed(seed));
} else if (values.part !== undefined) {
  const run = values.consensus ? runConsensus : runNodes;
  const master = process.ppid;
  for (const seed of seedsOf(line.wholeNumber('part', values.part))) {
    if (performance.now() >= deadline) break;
    const one = run(seed);
    // Between worlds nothing else tells that whoever started this was killed.
    if (process.ppid !== master) process.exit(1);
    process.send?.(one);
  }
} else await campaign();
