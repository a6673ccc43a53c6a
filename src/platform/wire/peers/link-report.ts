/** The report in which a node tells its peers what it receives from each member (docs/internals/node-formats.md, Link reports). */

import { isClosureCode, type Closures } from '../closures.js';
import type { ReachTally } from './reach-tally.js';

/** `all` also stands for a connected peer whose large messages were not tried. */
export type Reception = 'all' | 'small' | 'none';

/**
 * What a member can do for the service now, each level including those before it. `votes`: it makes entries durable and cosigns. `dates`:
 * its clock time-stamps checkpoints. `all`: whatever else its kind does.
 */
const contributions = ['nothing', 'votes', 'dates', 'all'] as const;
export type Contribution = (typeof contributions)[number];

/**
 * Why a member's clock would be slow to get its time back after a reboot. `requests`: its polling budget does not hold a start.
 * `reference`: its reference is silent, or refuses service.
 */
const clockObstacles = ['requests', 'reference'] as const;
export type ClockObstacle = (typeof clockObstacles)[number];

export interface LinkReport {
  readonly receptions: ReadonlyMap<string, Reception>;
  /** Of the sender; null for a level that only a later release knows. */
  readonly contribution: Contribution | null;
  /** Of the sender; absent if there is none. */
  readonly obstacle?: ClockObstacle;
  /** Of the sender's sessions; null if it has none. */
  readonly reach: ReachTally | null;
  /** Of the sender's sessions; absent if none is closed. */
  readonly closures?: Closures;
}

const linePattern = /^([a-z0-9-]{1,63}) (all|small|none)$/;
const connectedPattern = /^tsas: (\d{1,6})$/;
const reachPattern = /^reach: ([a-z0-9-]{1,63}) (\d{1,6}) (\d{1,6})$/;
const closedPattern = /^closed: (\S+) (.+)$/;
/** Has room for the ids of 50,000 closed TSAs. */
const MAX_BYTES = 1_000_000;

export function encodeLinkReport(report: LinkReport): Uint8Array {
  const { receptions, contribution, obstacle, reach, closures = [] } = report;
  const lines = [...receptions].map(([node, reception]) => `${node} ${reception}\n`);
  if (contribution !== null) lines.push(`contributes: ${contribution}\n`);
  if (obstacle !== undefined) lines.push(`restart lacks: ${obstacle}\n`);
  if (reach !== null && reach.connected > 0) {
    lines.push(`tsas: ${reach.connected}\n`);
    for (const [node, { reached, failed }] of reach.nodes)
      lines.push(`reach: ${node} ${reached} ${failed}\n`);
  }
  for (const [code, closed] of Map.groupBy(closures, ([, code]) => code))
    lines.push(`closed: ${code} ${closed.map(([device]) => device).join(' ')}\n`);
  return Buffer.from(lines.join(''), 'latin1');
}

/** Lines of another form are ignored, so that a later version can add some. */
export function decodeLinkReport(bytes: Uint8Array): LinkReport {
  const lines = Buffer.from(bytes.subarray(0, MAX_BYTES)).toString('latin1').split('\n');
  const receptions = new Map<string, Reception>();
  for (const line of lines) {
    const [, node, reception] = linePattern.exec(line) ?? [];
    if (node !== undefined) receptions.set(node, reception as Reception);
  }
  const contribution = contributions.find((level) => lines.includes(`contributes: ${level}`)) ?? null;
  const obstacle = clockObstacles.find((what) => lines.includes(`restart lacks: ${what}`));
  const closures = closuresIn(lines);
  return {
    receptions,
    contribution,
    ...(obstacle && { obstacle }),
    reach: reachIn(lines),
    ...(closures.size > 0 && { closures }),
  };
}

function closuresIn(lines: readonly string[]): Closures {
  const closures = new Map<string, string>();
  for (const line of lines) {
    const [, code = '', devices = ''] = closedPattern.exec(line) ?? [];
    if (isClosureCode(code)) for (const device of devices.split(' ')) closures.set(device, code);
  }
  return closures;
}

function reachIn(lines: readonly string[]): ReachTally | null {
  const matching = (pattern: RegExp): readonly RegExpExecArray[] =>
    lines.map((line) => pattern.exec(line)).filter((found) => found !== null);
  const [connected] = matching(connectedPattern);
  if (connected === undefined) return null;
  const nodes = matching(reachPattern).map(
    ([, node = '', reached, failed]) => [node, { reached: Number(reached), failed: Number(failed) }] as const,
  );
  return { connected: Number(connected[1]), nodes: new Map(nodes) };
}
