/** `--beside CHECKOUT`: this build and another one, each with its own nodes, SDK and systemd unit, measured in turns. */

import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import type * as Lab from '#lab/lab-cluster.js';
import { importFrom, setTiming } from '../../test/support/cluster/builds/other-builds.js';
import { hasPackagedRocksdb } from './engine.js';
import { BenchError } from './errors.js';
import { whenInterrupted } from './interrupt.js';
import { withOwnClient } from './own-client.js';
import { median, medianInterval, rounded } from './statistics.js';

export type Figures = Readonly<Record<string, number>>;

export class Build {
  readonly name: 'this' | 'beside';
  /** The top directory of its checkout. */
  readonly root: string;

  constructor(name: Build['name'], root: string) {
    this.name = name;
    this.root = root;
  }

  /** The module that a TSA imports. */
  get sdk(): string {
    return join(this.root, 'dist', 'src', 'sdk', 'index.js');
  }

  /**
   * Runs a node with the priority of its unit, and in a session of its own, because Linux shares the processors among sessions first.
   * Without the permission, `nice` only warns.
   */
  get asService(): readonly string[] {
    const unit = readFileSync(join(this.root, 'deploy', 'taad.service'), 'utf8');
    return ['nice', '-n', /^Nice=(-?\d+)$/m.exec(unit)?.[1] ?? '0', 'setsid'];
  }

  /** @param path below `dist`, such as `src/lab/lab-cluster.js` */
  import<Module>(path: string): Promise<Module> {
    return importFrom(this.root, path);
  }

  /**
   * A cluster made by this build's own laboratory, so with its newest state machine and the environment of its unit. The nodes end with
   * this process, however it ends.
   * @param adjust may change the cluster's files before the nodes start
   */
  async startCluster(
    options: Lab.LabClusterOptions,
    adjust?: (cluster: Lab.LabCluster) => void | Promise<void>,
  ): Promise<Lab.LabCluster> {
    const { LabCluster } = await this.import<typeof Lab>('src/lab/lab-cluster.js');
    const cluster = withOwnClient(await LabCluster.prepare(options));
    whenInterrupted(() => cluster.killAll());
    try {
      setTiming(cluster, 'wan');
      await adjust?.(cluster);
      await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }
}

/**
 * This build, and then the one that `--beside` names, unless that is empty.
 * @throws BenchError if the checkout is not built, or would use another storage engine
 */
export function buildsOf(beside: string): readonly [Build] | readonly [Build, Build] {
  const own = new Build('this', findPackageRoot());
  if (beside === '') return [own];
  const other = new Build('beside', resolve(beside));
  if (!existsSync(other.sdk))
    throw new BenchError(`${beside} is not a built checkout: run "npm ci" and "npm run build" there`, 2);
  if (hasPackagedRocksdb(own.root) !== hasPackagedRocksdb(other.root))
    throw new BenchError(
      'only one of the two checkouts has the RocksDB of the packages: run "npm run build-rocksdb" in both',
      2,
    );
  return [own, other];
}

/** Measures each side in every round. The sides take turns in going first. @returns for each round, the results in the order of `sides` */
export async function inTurns<Side, Result>(
  sides: readonly Side[],
  rounds: number,
  measure: (side: Side, round: number) => Promise<Result>,
): Promise<Result[][]> {
  const results: Result[][] = [];
  for (let round = 0; round < rounds; round++) {
    const row: Result[] = [];
    const order = [...sides.entries()];
    for (const [at, side] of round % 2 === 0 ? order : order.reverse()) row[at] = await measure(side, round);
    results.push(row);
  }
  return results;
}

/** Medians of each figure and of its ratio within a round, and where that ratio lies. @param pairs of this build and the other one */
export function compared(pairs: readonly (readonly Figures[])[]) {
  const each = <T>(pick: (one: number, theirs: number) => number, sum: (values: number[]) => T) =>
    Object.fromEntries(
      Object.keys(pairs[0]?.[0] ?? {}).map((name) => [
        name,
        sum(pairs.map(([one, theirs]) => pick(one?.[name] ?? NaN, theirs?.[name] ?? NaN))),
      ]),
    );
  const middle = (values: number[]): number => rounded(median(values));
  const ratio = (one: number, theirs: number): number => one / theirs;
  return {
    this: each((one) => one, middle),
    beside: each((_, theirs) => theirs, middle),
    ratio: each(ratio, middle),
    ratio95: each(ratio, (values) => medianInterval(values).map(rounded)),
  };
}
