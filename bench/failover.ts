/**
 * How long writes stop when the leader is killed. A client appends to every node that is up at a steady pace, over a stream to
 * each. The leader is killed with SIGKILL, and the gap is the longest time between two acknowledgements around the kill. The
 * killed node is started again, and the next leader is killed once all three nodes agree.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabCluster } from '../src/lab/lab-cluster.js';
import { Acknowledged } from './support/acknowledged.js';
import { AppendStream } from './support/append-stream.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { fdatasyncMs, watchOthers, workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { recordOf } from './support/records.js';
import { percentile, rounded } from './support/statistics.js';
import { startCluster } from './support/taa-target.js';
import { stopAndWalk } from './stored-logs.js';

const USAGE = '--kills 20, --dir /var/tmp';
/** Interval of the appends to each node, and so the resolution of the gap. */
const APPEND_EVERY_MS = 5;
const WARM_MS = 3_000;
/** How long the load is observed after a kill: acknowledgements have surely resumed by then. */
const AFTER_KILL_MS = 3_000;
const WHOLE_TIMEOUT_MS = 60_000;

interface Options {
  readonly kills: number;
  readonly directory: string;
}

export async function failover(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  let cluster: LabCluster | null = null;
  try {
    cluster = await startCluster({ directory: join(directory, 'taa'), policy: new Map() });
    const load = new SteadyLoad(cluster);
    await sleep(WARM_MS);
    const gaps: number[] = [];
    const others: number[] = [];
    const syncMs = fdatasyncMs(directory);
    for (let kill = 1; kill <= options.kills; kill++) {
      const one = await killLeader(cluster, load);
      gaps.push(one.gapMs);
      others.push(one.otherCpu);
      console.error(
        `kill ${kill}: ${one.leader} led; ${rounded(one.gapMs)} ms without a commit (others ${rounded(one.otherCpu * 100)} % CPU)`,
      );
    }
    load.stop();
    const ascending = gaps.sort((a, b) => a - b);
    process.stdout.write(
      `${JSON.stringify({
        bench: 'failover',
        kills: gaps.length,
        gapP50Ms: rounded(percentile(ascending, 0.5)),
        gapP90Ms: rounded(percentile(ascending, 0.9)),
        gapMaxMs: rounded(ascending.at(-1) ?? Number.NaN),
        gapsMs: ascending.map(rounded),
        appendsPerSecond: (1000 / APPEND_EVERY_MS) * cluster.names.length,
        fdatasyncP50Ms: rounded(syncMs),
        otherCpu: rounded(
          percentile(
            [...others].sort((a, b) => a - b),
            0.5,
          ),
        ),
      })}\n`,
    );
    const walked = await stopAndWalk(cluster, load.acknowledged);
    process.stdout.write(`${JSON.stringify({ bench: 'failover', verified: true, ...walked })}\n`);
  } finally {
    await cluster?.close();
    orderly();
    removeDirectory();
  }
}

async function killLeader(
  cluster: LabCluster,
  load: SteadyLoad,
): Promise<{ readonly leader: string; readonly gapMs: number; readonly otherCpu: number }> {
  const leader = await whole(cluster);
  // The pace must be steady before the kill, or an earlier disturbance would be measured.
  await sleep(500);
  const survivors = cluster.names.filter((name) => name !== leader);
  const others = watchOthers(survivors.map((name) => cluster.process(name).pid));
  const before = performance.now();
  load.leave(leader);
  await cluster.process(leader).kill();
  await sleep(AFTER_KILL_MS);
  // Otherwise a gap that is still open would be cut short.
  await load.nextAcknowledgement();
  const gapMs = load.longestGap(before);
  const otherCpu = others();
  await cluster.startNode(leader);
  load.join(leader);
  return { leader, gapMs, otherCpu };
}

/** Resolves with the leader once all nodes name it and have nearly the same log. */
async function whole(cluster: LabCluster): Promise<string> {
  const deadline = performance.now() + WHOLE_TIMEOUT_MS;
  while (performance.now() < deadline) {
    const answers = await cluster.operator.callAll('GetStatus', {});
    const views = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
    const leaders = new Set(views.map(({ leader }) => leader));
    const indices = views.map(({ appliedIndex }) => Number(appliedIndex));
    const [leader = ''] = leaders;
    const level = Math.max(...indices) - Math.min(...indices) < 50;
    if (views.length === cluster.names.length && leaders.size === 1 && leader !== '' && level) return leader;
    await sleep(50);
  }
  throw new BenchError('the three nodes did not come together again; see taad.log of the nodes');
}

/** Appends single records at a steady pace to every node that is up, and notes when each was acknowledged. */
class SteadyLoad {
  readonly acknowledged = new Acknowledged();
  readonly #cluster: LabCluster;
  readonly #streams = new Map<string, AppendStream>();
  readonly #timer: NodeJS.Timeout;
  #times: number[] = [];
  #next = 0;

  constructor(cluster: LabCluster) {
    this.#cluster = cluster;
    for (const name of cluster.names) this.join(name);
    this.#timer = setInterval(() => this.#append(), APPEND_EVERY_MS);
  }

  join(name: string): void {
    const node = this.#cluster.operator.nodes.find(({ endpoint }) => endpoint.node === name);
    if (node === undefined) throw new BenchError(`${name} has no address`);
    this.#streams.set(name, new AppendStream(node.lab));
  }

  leave(name: string): void {
    this.#streams.get(name)?.close();
    this.#streams.delete(name);
  }

  /** The longest time between two acknowledgements, or since the last one. Unit: ms. */
  longestGap(since: number): number {
    const times = [...this.#times.filter((time) => time >= since), performance.now()];
    const before = this.#times.findLast((time) => time < since) ?? since;
    let longest = 0;
    let previous = before;
    for (const time of times) {
      longest = Math.max(longest, time - previous);
      previous = time;
    }
    this.#times = this.#times.filter((time) => time >= since);
    return longest;
  }

  async nextAcknowledgement(): Promise<void> {
    const [known, deadline] = [this.#times.length, performance.now() + WHOLE_TIMEOUT_MS];
    while (this.#times.length === known) {
      if (performance.now() > deadline) throw new BenchError('the survivors commit nothing');
      await sleep(10);
    }
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const name of this.#cluster.names) this.leave(name);
  }

  #append(): void {
    for (const stream of this.#streams.values()) {
      const number = this.#next++;
      stream.append(recordOf(number), (error, leaf) => {
        // Refused, or the outcome is unknown: the next appends are already on their way.
        if (error !== null) return;
        this.acknowledged.set(number, leaf);
        this.#times.push(performance.now());
      });
    }
  }
}

function readOptions(args: readonly string[]): Options {
  const values = optionsOf(
    args,
    {
      kills: '20',
      dir: '/var/tmp',
    },
    USAGE,
  );
  return { kills: Math.floor(positive('kills', values.kills, 1, USAGE)), directory: values.dir };
}
