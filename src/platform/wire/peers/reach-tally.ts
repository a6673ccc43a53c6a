/** Counts how many TSAs report that they can or cannot reach each node. Each node tallies its own sessions, and adds the tallies of its peers. */

import type { ReachReport } from '../messages.js';

export interface ReachTally {
  /** Also those that report nothing. */
  readonly connected: number;
  /** By node: how many TSAs have reached it, and how many tried and failed. */
  readonly nodes: ReadonlyMap<string, ReachCounts>;
}

export interface ReachCounts {
  readonly reached: number;
  readonly failed: number;
}

const UNTRIED: ReachCounts = { reached: 0, failed: 0 };

/** @param reports one for each TSA that is connected to `own`, which it has therefore reached */
export function tallyReports(own: string, reports: readonly ReachReport[]): ReachTally {
  const nodes = new Map<string, ReachCounts>();
  for (const { reached, failed } of reports) {
    for (const node of reached) add(nodes, node, { reached: 1, failed: 0 });
    for (const node of failed) add(nodes, node, { reached: 0, failed: 1 });
  }
  nodes.set(own, { reached: reports.length, failed: 0 });
  return { connected: reports.length, nodes };
}

export function sumTallies(tallies: readonly ReachTally[]): ReachTally {
  const nodes = new Map<string, ReachCounts>();
  for (const tally of tallies) for (const [node, counts] of tally.nodes) add(nodes, node, counts);
  return { connected: tallies.reduce((sum, { connected }) => sum + connected, 0), nodes };
}

export const countsFor = ({ nodes }: ReachTally, node: string): ReachCounts => nodes.get(node) ?? UNTRIED;

/** Silence proves nothing, because in a sound cluster the third site may get no requests. */
export const isUnreachable = ({ failed }: ReachCounts, connected: number): boolean => 2 * failed > connected;

function add(nodes: Map<string, ReachCounts>, node: string, { reached, failed }: ReachCounts): void {
  const before = nodes.get(node) ?? UNTRIED;
  nodes.set(node, { reached: before.reached + reached, failed: before.failed + failed });
}
