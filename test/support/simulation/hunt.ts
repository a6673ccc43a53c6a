/**
 * `node …/hunt.js consensus|nodes|recoveries BASE…`: counts the seeds, from each starting seed BASE on, until a simulation breaks an
 * invariant. In a build with a planted bug, the count shows how soon the bug is caught. In the unaltered build, no seed may fail. Prints
 * one JSON array, with null for a base from which no seed failed.
 */
import { runScenario } from '../raft/scenario.js';
import { describeRecovery } from './description.js';
import { runSeed, runWorld } from './world.js';

export interface Found {
  readonly seeds: number;
  readonly invariant: string;
}

const [kind, most, ...bases] = process.argv.slice(2);

function violationOf(seed: number): string | null {
  try {
    if (kind === 'nodes') return runSeed(seed).violation?.message ?? null;
    if (kind === 'recoveries') return runWorld(describeRecovery(seed)).violation?.message ?? null;
    return runScenario(seed).violations[0] ?? null;
  } catch (error) {
    // A mutant may break the world itself.
    return `Thrown: ${error instanceof Error ? error.message : String(error)}`;
  }
}

function hunt(base: number): Found | null {
  for (let seeds = 1; seeds <= Number(most); seeds += 1) {
    const violation = violationOf(base + seeds - 1);
    if (violation !== null) return { seeds, invariant: violation.split(':')[0] ?? violation };
  }
  return null;
}

process.stdout.write(`${JSON.stringify(bases.map((base) => hunt(Number(base))))}\n`);
