/** Runs the simulator for a range of seeds, and sums up the results. */
import { runScenario } from '../raft/scenario.js';
import { clockFaults } from './description.js';
import { runSeed } from './world.js';

export interface Summary {
  seeds: number;
  violations: { readonly seed: number; readonly message: string }[];
  commits: number;
  certificates: number;
  checks: number;
  simulatedSeconds: number;
  /** Seeds with at least 100 commits, with a change of leader, with three kinds of fault or more; and with all three. */
  committed100: number;
  changedLeader: number;
  threeKinds: number;
  eventful: number;
  faults: Record<string, number>;
  /** Worlds with trimmed logs, with changes of the members, with faults of clocks; and what happened in them. */
  trimmed: number;
  changed: number;
  clocks: number;
  events: Record<string, number>;
}

export const emptySummary = (): Summary => ({
  seeds: 0,
  violations: [],
  commits: 0,
  certificates: 0,
  checks: 0,
  simulatedSeconds: 0,
  committed100: 0,
  changedLeader: 0,
  threeKinds: 0,
  eventful: 0,
  faults: {},
  trimmed: 0,
  changed: 0,
  clocks: 0,
  events: {},
});

const counted = [
  'seeds',
  'commits',
  'certificates',
  'checks',
  'simulatedSeconds',
  'committed100',
  'changedLeader',
  'threeKinds',
  'eventful',
  'trimmed',
  'changed',
  'clocks',
] as const;

/** What every kind of world has. */
function eventsOf(
  commits: number,
  leaderChanges: number,
  faults: Readonly<Record<string, number>>,
): Partial<Summary> {
  const committed = commits >= 100;
  const changed = leaderChanges >= 1;
  const various = Object.keys(faults).length >= 3;
  return {
    seeds: 1,
    commits,
    committed100: Number(committed),
    changedLeader: Number(changed),
    threeKinds: Number(various),
    eventful: Number(committed && changed && various),
    faults: { ...faults },
  };
}

/** A world of whole nodes. */
export function runNodes(seed: number): Summary {
  const result = runSeed(seed);
  const { violation } = result;
  return {
    ...emptySummary(),
    ...eventsOf(result.commits, result.leaderChanges, result.faults),
    // A restore or an outage of the clocks is event enough.
    ...((result.description.restores ?? result.description.clockOutage) === undefined ? {} : { eventful: 1 }),
    violations: violation === null ? [] : [{ seed, message: violation.message }],
    certificates: result.certificates,
    checks: result.checks,
    simulatedSeconds: result.simulatedSeconds,
    trimmed: Number(result.description.trims),
    changed: Number(result.description.spares > 0),
    clocks: Number(clockFaults.some((kind) => (result.faults[kind] ?? 0) > 0)),
    events: { ...result.events },
  };
}

/** A world of consensus alone. The first leader is no change of leader. */
export function runConsensus(seed: number): Summary {
  const { committed, leaderChanges, memberships, reads, faults, violations, virtualSeconds } =
    runScenario(seed);
  return {
    ...emptySummary(),
    ...eventsOf(committed, leaderChanges - 1, Object.fromEntries(faults)),
    violations: violations.slice(0, 1).map((message) => ({ seed, message })),
    simulatedSeconds: virtualSeconds,
    changed: Number(memberships > 0),
    events: { memberships, reads },
  };
}

export function merge(into: Summary, other: Summary): void {
  for (const field of counted) into[field] += other[field];
  into.violations.push(...other.violations);
  sumUp(into.faults, other.faults);
  sumUp(into.events, other.events);
}

function sumUp(into: Record<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [kind, count] of Object.entries(counts)) into[kind] = (into[kind] ?? 0) + count;
}

/** @param seconds that the campaign took */
export function report(summary: Summary, seconds: number): string {
  const { seeds, violations, commits, certificates, checks, simulatedSeconds, faults } = summary;
  const listed = (counts: Readonly<Record<string, number>>): string =>
    Object.entries(counts)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([kind, count]) => `${kind} ${count}`)
      .join(', ');
  const share = (of: number): string => `${seeds === 0 ? 0 : ((100 * of) / seeds).toFixed(1)} %`;
  return [
    `faults: ${listed(faults)}`,
    `worlds with trimmed logs ${summary.trimmed}, with ordered members ${summary.changed}, with faults of clocks ${summary.clocks}: ${listed(summary.events)}`,
    `worlds with ≥ 100 commits ${share(summary.committed100)}, ≥ 1 change of leader ${share(summary.changedLeader)}, ` +
      `≥ 3 kinds of fault ${share(summary.threeKinds)}, all three ${share(summary.eventful)}`,
    `${Math.round((60 * seeds) / Math.max(seconds, 1e-9))} seeds a minute`,
    `seeds ${seeds}, violations ${violations.length}, commits ${commits}, certificates ${certificates}, checks ${checks}, simulated hours ${(simulatedSeconds / 3600).toFixed(2)}`,
  ].join('\n');
}
