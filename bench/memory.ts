/**
 * Does a node's memory grow? The cluster runs at half of its full load for a long time, and the memory of each node is sampled
 * every minute: RSS as it is, and the heap after a forced collection. The result compares the last sample with the tenth minute
 * (or a quarter of a shorter run), when caches and compiled code have reached their size.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { closedLoop } from './support/closed-loop.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { requireRoom, workDirectory } from './support/machine.js';
import { HeapProbes, type Held } from './support/process-memory.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';
import { TaaTarget } from './support/taa-target.js';

const USAGE = '--minutes 60, --sample 60, --concurrency 64, --dir /var/tmp';
const FULL_LOAD_MS = 10_000;
const SETTLED_AFTER_MINUTES = 10;
const PACE_MS = 20;
const PAUSE_AFTER_ERROR_MS = 100;
const MIB = 1 << 20;

interface Options {
  readonly minutes: number;
  readonly sampleMs: number;
  readonly concurrency: number;
  readonly directory: string;
}

interface Sample {
  readonly minute: number;
  readonly nodes: readonly Held[];
}

export async function memory(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  const probes = new HeapProbes(directory);
  let taa: TaaTarget | null = null;
  try {
    taa = await TaaTarget.start(join(directory, 'taa'), {
      nodeEnvironment: (name) => probes.environment(name),
    });
    await taa.followLeader();
    const full = await closedLoop(taa, options.concurrency, { warmMs: FULL_LOAD_MS, runMs: FULL_LOAD_MS });
    const pace = new Pace(taa, full.opsPerSecond / 2, options.concurrency);
    const samples = await observe(options, taa, probes);
    const paced = await pace.stop();
    print({ bench: 'memory', ...summary(samples), halfPerSecond: rounded(full.opsPerSecond / 2), ...paced });
    print({ bench: 'memory', verified: true, ...(await taa.stopAndWalk()) });
  } finally {
    await taa?.close();
    orderly();
    removeDirectory();
  }
}

async function observe(options: Options, taa: TaaTarget, probes: HeapProbes): Promise<readonly Sample[]> {
  const { minutes, sampleMs } = options;
  const begun = performance.now();
  const samples: Sample[] = [];
  for (let next = 1; next * sampleMs <= minutes * 60_000; next++) {
    await sleep(Math.max(0, begun + next * sampleMs - performance.now()));
    const { cluster } = taa;
    requireRoom(options.directory);
    const nodes = await Promise.all(cluster.names.map((name) => probes.ask(name, cluster.process(name).pid)));
    const minute = (performance.now() - begun) / 60_000;
    samples.push({ minute, nodes });
    print({
      bench: 'memory',
      minute: rounded(minute),
      rssMiB: nodes.map(({ rss }) => rounded(rss / MIB)),
      heapMiB: nodes.map(({ heapUsed }) => rounded(heapUsed / MIB)),
      externalMiB: nodes.map(({ external }) => rounded(external / MIB)),
    });
  }
  return samples;
}

/** Compares the last sample with the settled state, for the node that grew most. */
function summary(samples: readonly Sample[]) {
  const last = samples.at(-1);
  const settledAt = Math.min(SETTLED_AFTER_MINUTES, (last?.minute ?? 0) / 4);
  const settled = samples.find(({ minute }) => minute >= settledAt);
  if (last === undefined || settled === undefined)
    throw new BenchError('no sample was taken; give more --minutes');
  const growth = (of: (held: Held) => number): number =>
    Math.max(...last.nodes.map((held, node) => of(held) / of(settled.nodes[node] as Held)));
  return {
    fromMinute: rounded(settled.minute),
    toMinute: rounded(last.minute),
    rssGrowth: rounded(growth(({ rss }) => rss)),
    heapGrowth: rounded(growth(({ heapUsed }) => heapUsed)),
  };
}

/** Appends at a fixed rate, whatever the cluster does, but never with more than `limit` records in flight. */
class Pace {
  readonly #target: TaaTarget;
  readonly #perSecond: number;
  readonly #limit: number;
  readonly #begun = performance.now();
  readonly #timer: NodeJS.Timeout;
  #sent = 0;
  #following = false;
  #inFlight = 0;
  #acknowledged = 0;
  #refused = 0;
  #over = false;

  constructor(target: TaaTarget, perSecond: number, limit: number) {
    this.#target = target;
    this.#perSecond = perSecond;
    this.#limit = limit;
    this.#timer = setInterval(() => this.#append(), PACE_MS);
  }

  /** @returns how many records were acknowledged per second, and how many were refused in total */
  async stop(): Promise<{ readonly perSecond: number; readonly refused: number }> {
    clearInterval(this.#timer);
    this.#over = true;
    const perSecond = rounded((1000 * this.#acknowledged) / (performance.now() - this.#begun));
    while (this.#inFlight > 0) await sleep(PACE_MS);
    return { perSecond, refused: this.#refused };
  }

  #append(): void {
    const due = Math.floor(((performance.now() - this.#begun) / 1000) * this.#perSecond);
    // A backlog of more than a tenth of a second is dropped: the rate is an upper bound.
    this.#sent = Math.max(this.#sent, due - Math.ceil(this.#perSecond / 10));
    while (this.#sent < due && this.#inFlight < this.#limit && !this.#over) {
      this.#sent += 1;
      this.#inFlight += 1;
      this.#target.append((error) => {
        this.#inFlight -= 1;
        // With the timer alone, each tick could send no more than `limit`.
        if (error === null) {
          this.#acknowledged += 1;
          this.#append();
        } else {
          this.#refused += 1;
          this.#follow();
        }
      });
    }
  }

  /** The leader changed, or the stream broke: connects to the current leader, as a client would. */
  #follow(): void {
    if (this.#following) return;
    this.#following = true;
    const over = (): void => {
      this.#following = false;
    };
    sleep(PAUSE_AFTER_ERROR_MS)
      .then(() => this.#target.followLeader())
      .then(over, over);
  }
}

function readOptions(args: readonly string[]): Options {
  const values = optionsOf(
    args,
    {
      minutes: '60',
      sample: '60',
      concurrency: '64',
      dir: '/var/tmp',
    },
    USAGE,
  );
  return {
    minutes: positive('minutes', values.minutes, 0.1, USAGE),
    sampleMs: 1000 * positive('sample', values.sample, 1, USAGE),
    concurrency: Math.floor(positive('concurrency', values.concurrency, 1, USAGE)),
    directory: values.dir,
  };
}
