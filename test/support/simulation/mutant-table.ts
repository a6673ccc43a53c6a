/**
 * `npm run mutants`: plants each known bug in a copy of the build, runs the simulator from five starting seeds (bases), and notes in
 * docs/internals/testing.md after how many seeds the bug was caught. For example, `E3 (7)` means that the bug with the id E3 needed a
 * median of 7 seeds. `npm run mutants -- E1 L4` hunts only the bugs E1 and L4. `--most N` gives up a base after N seeds.
 */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { alteredBuild, type Alteration } from '../cluster/builds/altered-build.js';
import { CommandLine } from '../command-line.js';
import type { Found } from './hunt.js';
import { controls, mutants, simulatorParts, type Mutant } from './mutants.js';

const BASES = [1, 10_001, 20_001, 30_001, 40_001];
/** So many seeds are tried from each base. */
const MOST = { consensus: 400, nodes: 100, recoveries: 100 };
const PAGE = join('docs', 'internals/testing.md');

function hunted(
  directory: string,
  world: Mutant['world'],
  bases: readonly number[],
  most: number,
): Promise<readonly (Found | null)[]> {
  const program = join(directory, 'dist', 'test', 'support', 'simulation', 'hunt.js');
  const args = [program, world, String(most), ...bases.map(String)];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  return new Promise((resolve, reject) => {
    child.on('close', () => {
      try {
        resolve(JSON.parse(output) as readonly (Found | null)[]);
      } catch (error) {
        reject(new Error(`the hunt ended without a result: ${output}`, { cause: error }));
      }
    });
  });
}

async function inCopy<T>(
  alterations: readonly Alteration[],
  task: (directory: string) => Promise<T>,
): Promise<T> {
  const build = alteredBuild(alterations, simulatorParts);
  try {
    return await task(build.directory);
  } finally {
    build.remove();
  }
}

/** @param bases where to hunt from; five for the table, one for a quick look */
export function huntMutant(
  mutant: Mutant,
  bases = BASES,
  most = MOST[mutant.world],
): Promise<readonly (Found | null)[]> {
  return inCopy(mutant.alterations, (directory) => hunted(directory, mutant.world, bases, most));
}

/** Seeds of the median base, or null when three bases or more did not catch it. */
export function median(found: readonly (Found | null)[]): number | null {
  const seeds = found.map((one) => one?.seeds ?? Infinity).sort((a, b) => a - b);
  const middle = seeds[seeds.length >> 1] ?? Infinity;
  return Number.isFinite(middle) ? middle : null;
}

interface Row {
  readonly mutant: Mutant;
  readonly found: readonly (Found | null)[];
  /** Seeds tried from each base. */
  readonly most: number;
}

const isControl = ({ id }: Mutant): boolean => controls.some((control) => control.id === id);

/** As it should be: a mutant was caught from most bases, a control from none. */
const isRight = ({ mutant, found }: Row): boolean =>
  isControl(mutant) ? found.every((one) => one === null) : median(found) !== null;

const figure = (id: string): RegExp => new RegExp(`(?<=\\b${id} \\()[^)]*(?=\\))`);

/** What the page says of a mutant; undefined if it does not mention it. */
export const figureOf = (page: string, id: string): string | undefined => figure(id).exec(page)?.[0];

function note({ mutant, found, most }: Row): void {
  const { id, world } = mutant;
  const seeds = median(found) ?? `none in ${most * found.length} worlds of ${world}`;
  writeFileSync(PAGE, readFileSync(PAGE, 'utf8').replace(figure(id), String(seeds)));
}

async function main(): Promise<void> {
  const line = new CommandLine(
    'usage: npm run mutants -- [--most SEEDS] [ID …]; the ids stand in docs/internals/testing.md',
  );
  const { positionals: named, values } = line.read({
    allowPositionals: true,
    options: { most: { type: 'string' } },
  });
  const seeds = values.most === undefined ? null : line.wholeNumber('most', values.most, 1);
  const all = [...controls, ...mutants];
  const stranger = named.find((name) => all.every(({ id }) => id !== name));
  if (stranger !== undefined) line.refuse(`there is no mutant ${stranger}`);
  const chosen = named.length === 0 ? all : all.filter(({ id }) => named.includes(id));
  const waiting = [...chosen];
  const rows: Row[] = [];
  const work = async (): Promise<void> => {
    for (let mutant = waiting.shift(); mutant !== undefined; mutant = waiting.shift()) {
      const most = seeds ?? MOST[mutant.world];
      const found = await huntMutant(mutant, BASES, most);
      const row = { mutant, found, most };
      rows.push(row);
      // A shorter hunt than usual that caught nothing says nothing.
      if (isRight(row) || most >= MOST[mutant.world]) note(row);
      process.stdout.write(
        `${mutant.id}: ${found.map((one) => one?.seeds ?? '–').join(' ')}  ${found.find((one) => one !== null)?.invariant ?? 'not caught'}\n`,
      );
    }
  };
  await Promise.all(Array.from({ length: named.length === 1 ? 1 : availableParallelism() }, work));
  const wrong = rows.filter((row) => !isRight(row)).map(({ mutant }) => mutant.id);
  process.stdout.write(
    `${rows.length} copies; mutants not caught, or controls not green: ${wrong.length === 0 ? 'none' : wrong.join(', ')}\n`,
  );
  process.exitCode = wrong.length === 0 ? 0 : 1;
}

if (process.argv[1] === import.meta.filename) void main();
