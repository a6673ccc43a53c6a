/**
 * Full load for a long time, during which the leader must not change: an election means that the timers are too tight for a
 * machine that is this busy. Fails if the term rose.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { closedLoop } from './support/closed-loop.js';
import { BenchError } from './support/errors.js';
import { whenInterrupted } from './support/interrupt.js';
import { fdatasyncMs, requireRoom, workDirectory } from './support/machine.js';
import { optionsOf, positive } from './support/options.js';
import { print } from './support/print.js';
import { rounded } from './support/statistics.js';
import { TaaTarget } from './support/taa-target.js';

const USAGE = '--minutes 30, --concurrency 256, --dir /var/tmp';
const LOOK_MS = 1_000;

interface Options {
  readonly minutes: number;
  readonly concurrency: number;
  readonly directory: string;
}

export async function steady(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const directory = workDirectory(options.directory);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  let taa: TaaTarget | null = null;
  try {
    taa = await TaaTarget.start(join(directory, 'taa'));
    await taa.followLeader();
    const syncMs = fdatasyncMs(directory);
    const terms = new TermMonitor(taa, directory);
    const load = closedLoop(taa, options.concurrency, { warmMs: 0, runMs: options.minutes * 60_000 });
    const { opsPerSecond, p50Ms, p99Ms, otherCpu, errors } = await Promise.race([load, terms.failure]);
    const elections = await terms.stop();
    print({
      bench: 'steady',
      minutes: options.minutes,
      concurrency: options.concurrency,
      elections,
      opsPerSecond: rounded(opsPerSecond),
      p50Ms: rounded(p50Ms),
      p99Ms: rounded(p99Ms),
      fdatasyncP50Ms: rounded(syncMs),
      otherCpu: rounded(otherCpu),
      errors,
    });
    print({ bench: 'steady', verified: true, ...(await taa.stopAndWalk()) });
    if (elections > 0) throw new BenchError(`${elections} elections at full load`);
  } finally {
    await taa?.close();
    orderly();
    removeDirectory();
  }
}

/** Watches the term, each increase of which is an election, and the free space on the disk. */
class TermMonitor {
  /** Rejects when the benchmark cannot go on. */
  readonly failure: Promise<never>;
  readonly #taa: TaaTarget;
  readonly #directory: string;
  readonly #watching: Promise<number>;
  #stopped = false;

  constructor(taa: TaaTarget, directory: string) {
    this.#taa = taa;
    this.#directory = directory;
    this.#watching = this.#watch();
    this.failure = new Promise((_, reject) => {
      this.#watching.catch(reject);
    });
  }

  stop(): Promise<number> {
    this.#stopped = true;
    return this.#watching;
  }

  async #watch(): Promise<number> {
    const first = await this.#term();
    let last = first;
    for (let stopped = false; !stopped;) {
      await sleep(LOOK_MS);
      // Once more after the end: an election in the last second counts.
      stopped = this.#stopped;
      requireRoom(this.#directory);
      const term = await this.#term();
      if (term > last) console.error(`term ${last} → ${term}`);
      last = term;
    }
    return last - first;
  }

  async #term(): Promise<number> {
    const { value } = await this.#taa.cluster.status();
    return Number(value.term);
  }
}

function readOptions(args: readonly string[]): Options {
  const values = optionsOf(
    args,
    {
      minutes: '30',
      concurrency: '256',
      dir: '/var/tmp',
    },
    USAGE,
  );
  return {
    minutes: positive('minutes', values.minutes, 0.1, USAGE),
    concurrency: Math.floor(positive('concurrency', values.concurrency, 1, USAGE)),
    directory: values.dir,
  };
}
