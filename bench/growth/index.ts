/**
 * What each feature costs for a usual input, and for ten times that input. A tiny input is measured too, because the fixed cost of
 * a start can hide a term that grows with the square.
 */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildsOf, inTurns, type Build } from '../support/builds.js';
import { BenchError } from '../support/errors.js';
import { whenInterrupted } from '../support/interrupt.js';
import { workDirectory } from '../support/machine.js';
import { optionError, optionsOf, positive } from '../support/options.js';
import { print } from '../support/print.js';
import { median, rounded } from '../support/statistics.js';
import { PAIRS, type Pair } from './evidence.js';
import { ROWS, type Row } from './rows.js';
import { Trial, type Cost } from './trial.js';

const NAMES = [...ROWS, ...PAIRS].map(({ name }) => name);
const USAGE = `--rows all (or beginnings of names, such as check,page, of ${NAMES.join(', ')}), --scale 1, --rounds 1, --beside CHECKOUT, --dir /var/tmp`;
/** Before it, a run of the size 1 lets `taactl` save its code cache, and the nodes load and compile what the feature needs. */
const LEAST = 2;
const GROWTH = 10;
/** The most that ten times the input may cost, relative to the usual input. */
const MAX_RATIO = 12;

interface Plan {
  readonly builds: readonly Build[];
  readonly scale: number;
  readonly rounds: number;
  readonly directory: string;
}

export async function growth(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    { rows: 'all', scale: '1', rounds: '1', beside: '', dir: '/var/tmp' },
    USAGE,
  );
  const names = values.rows === 'all' ? NAMES : selectNames(values.rows.split(','));
  const isSelected = ({ name }: Row | Pair): boolean => names.includes(name);
  const plan = {
    builds: buildsOf(values.beside),
    scale: positive('scale', values.scale, 0.001, USAGE),
    rounds: Math.floor(positive('rounds', values.rounds, 1, USAGE)),
    directory: workDirectory(values.dir),
  };
  whenInterrupted(() => rmSync(plan.directory, { recursive: true, force: true }));
  const misses: string[] = [];
  for (const row of ROWS.filter(isSelected))
    if ((await measureRow(row, plan)) > MAX_RATIO)
      misses.push(`${row.name}: ten times the input costs more than ${MAX_RATIO} times as much`);
  for (const pair of PAIRS.filter(isSelected))
    // With fewer documents, the reading of the evidence itself outweighs them.
    if ((await measurePair(pair, plan)) > pair.maxRatio && plan.scale >= 1)
      misses.push(
        `${pair.name}: "${pair.cases[1]}" costs more than ${pair.maxRatio} times "${pair.cases[0]}"`,
      );
  if (misses.length > 0) throw new BenchError(misses.join('; '));
}

function selectNames(beginnings: readonly string[]): readonly string[] {
  const unknown = beginnings.find((beginning) => !NAMES.some((name) => name.startsWith(beginning)));
  if (unknown !== undefined) throw optionError(`no row begins with ${unknown}`, USAGE);
  return NAMES.filter((name) => beginnings.some((beginning) => name.startsWith(beginning)));
}

/** Prints a result for each build. @returns the ratio of this build @throws BenchError if a run has not done all its work */
async function measurePair(pair: Pair, { builds, scale, rounds, directory }: Plan): Promise<number> {
  const { name, cases } = pair;
  const documents = Math.max(LEAST, Math.round(pair.documents * scale));
  const ratios: number[] = [];
  for (const build of builds) {
    const trial = new Trial(build, join(directory, 'inputs'), directory);
    const measure = async (isCheap: boolean): Promise<Cost> => {
      const cost = await pair.measure(trial, documents, isCheap);
      if (cost.done === documents) return cost;
      throw new BenchError(`${name} has done ${cost.done} of ${documents} documents in ${build.root}`);
    };
    // The first run lets `taactl` save its code cache.
    const costs = await measure(true)
      .then(() => inTurns([true, false], rounds, measure))
      .finally(() => trial.close());
    const medians = (figure: 'cpuSeconds' | 'peakMiB'): number[] =>
      [0, 1].map((at) => rounded(median(costs.map((round) => round[at]?.[figure] ?? NaN))));
    const cpuSeconds = medians('cpuSeconds');
    const [cheap = NaN, dear = NaN] = cpuSeconds;
    const ratio = rounded(dear / cheap);
    const figures = { cpuSeconds, ratio, peakMiB: medians('peakMiB') };
    print({ bench: 'growth', of: name, build: build.name, documents, cases, ...figures });
    ratios.push(ratio);
  }
  return ratios[0] ?? NaN;
}

/** Prints a result for each build. @returns the ratio of this build */
async function measureRow(row: Row, plan: Plan): Promise<number> {
  const builds = plan.builds.filter(({ root }) => existsSync(join(root, 'dist', row.needs ?? '')));
  const usual = Math.max(LEAST + 1, Math.round(row.usual * plan.scale));
  const sizes = [LEAST, usual, GROWTH * usual];
  const rounds = await inTurns(builds, plan.rounds, (build) => measureSizes(row, sizes, build, plan));
  const [own, other] = builds.map((_, side) => summarise(rounds.map((round) => round[side] ?? [])));
  const heading = { bench: 'growth', of: row.name, counts: row.counts, sizes };
  print({ ...heading, ...own });
  if (own !== undefined && other !== undefined) {
    const ratiosOf = (figure: 'cpuSeconds' | 'peakMiB'): readonly number[] =>
      own[figure].map((value, at) => rounded(value / (other[figure][at] ?? NaN)));
    const thisToBeside = { cpuSeconds: ratiosOf('cpuSeconds'), peakMiB: ratiosOf('peakMiB') };
    print({ ...heading, build: 'beside', ...other, thisToBeside });
  }
  return own?.ratio ?? NaN;
}

/** @throws BenchError if a run has not done all its work */
async function measureSizes(row: Row, sizes: readonly number[], build: Build, { directory }: Plan) {
  const trial = new Trial(build, join(directory, 'inputs'), directory);
  const costs: Cost[] = [];
  try {
    await row.measure(trial, 1);
    for (const size of sizes) {
      const cost = await row.measure(trial, size);
      if (cost.done !== size)
        throw new BenchError(`${row.name} has done ${cost.done} of ${size} ${row.counts} in ${build.root}`);
      costs.push(cost);
    }
  } finally {
    await trial.close();
  }
  return costs;
}

/** @param rounds for each round, the costs of the three sizes */
function summarise(rounds: readonly (readonly Cost[])[]) {
  const medians = (figure: (cost: Cost) => number): number[] =>
    [0, 1, 2].map((at) => rounded(median(rounds.map((costs) => figure(costs[at] as Cost)))));
  const cpuSeconds = medians((cost) => cost.cpuSeconds + (cost.nodeCpuSeconds ?? 0));
  const [least = NaN, usual = NaN, tenfold = NaN] = cpuSeconds;
  return {
    cpuSeconds,
    ofWhichNodes: medians((cost) => cost.nodeCpuSeconds ?? 0),
    ratio: rounded(tenfold / usual),
    // A small difference between two runs is mostly noise.
    ratioWithoutStart: usual > 1.25 * least ? rounded((tenfold - least) / (usual - least)) : null,
    peakMiB: medians((cost) => cost.peakMiB),
  };
}
