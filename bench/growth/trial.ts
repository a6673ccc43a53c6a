/** What a row of the benchmark works with: one build's programs, a folder, and a cluster of that build if the row needs one. */

import { existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { flagsOf } from '../check/scattered.js';
import { EXIT_CODES_OF_ANSWERS, timedScript } from '../check/timed.js';
import type { Build } from '../support/builds.js';
import { cpuSeconds } from '../support/machine.js';

export interface Usage {
  /** Of the user's side: the command, the program or the browser. */
  readonly cpuSeconds: number;
  readonly nodeCpuSeconds?: number;
  /** Of the largest process on the user's side. */
  readonly peakMiB: number;
}

export interface Cost extends Usage {
  /** How much work the output proves, such as the number of answers. It must equal the size. */
  readonly done: number;
}

export interface Run extends Usage {
  readonly output: string;
}

/** Generous limits, so that a busy machine still passes its audits. */
const AUDIT_POLICY = { interval: 60n * NS_PER_S, lease: 180n * NS_PER_S, maxDelay: 400n * NS_PER_MS };
const WINDOW_MS = 1_000;

/** A row measures its sizes in ascending order with one trial, so a cluster can grow from one size to the next. */
export class Trial {
  readonly build: Build;
  readonly folder: string;
  readonly #inputs: string;
  readonly #ends: (() => unknown)[] = [];
  #cluster: LabCluster | null = null;

  constructor(build: Build, inputs: string, parent: string) {
    this.build = build;
    this.#inputs = inputs;
    this.folder = mkdtempSync(join(parent, 'trial-'));
  }

  /** A folder that is written once, for all rows, builds and rounds. */
  async input(name: string, write: (folder: string) => void | Promise<void>): Promise<string> {
    const folder = join(this.#inputs, name);
    if (existsSync(folder)) return folder;
    mkdirSync(folder, { recursive: true });
    await write(folder);
    return folder;
  }

  /** Three real nodes, which the first call starts. */
  async cluster(): Promise<LabCluster> {
    const policy = new Map([['audit', new Map(Object.entries(AUDIT_POLICY))]]);
    this.#cluster ??= await this.build.startCluster({ directory: join(this.folder, 'taa'), policy });
    return this.#cluster;
  }

  /** Adds what the nodes use for the work. Their clocks and heartbeats cost in proportion to the wall time, and are left out. */
  async withNodes<Result extends Usage>(work: () => Promise<Result>): Promise<Result> {
    const cluster = await this.cluster();
    const pids = cluster.names.map((name) => cluster.process(name).pid);
    const idlePerMs = await awaitIdle(pids);
    const before = cpuSeconds(pids);
    const begunMs = performance.now();
    const result = await work();
    // Followers apply, fetch and index after the answer.
    await sleep(WINDOW_MS);
    const idle = idlePerMs * (performance.now() - begunMs);
    return { ...result, nodeCpuSeconds: Math.max(0, cpuSeconds(pids) - before - idle) };
  }

  get taactlFile(): string {
    return join(this.build.root, 'dist', 'cmd', 'taactl.js');
  }

  taactl(...args: readonly string[]): Promise<Run> {
    return timedScript(this.taactlFile, args, EXIT_CODES_OF_ANSWERS);
  }

  /** Runs `taactl` as the administrator of the cluster. */
  async taactlAtCluster(...args: readonly string[]): Promise<Run> {
    const flags = flagsOf(await this.cluster(), null);
    return this.withNodes(() => this.taactl(...args, ...flags));
  }

  /** For the helpers of the tests, which end what they have started in this way. */
  teardown(end: () => unknown): void {
    this.#ends.push(end);
  }

  async close(): Promise<void> {
    for (const end of this.#ends) await end();
    await this.#cluster?.close();
  }
}

/** Waits until the cost of the processes has stopped falling after their start, or after the last work. @returns seconds for each ms */
async function awaitIdle(pids: readonly number[]): Promise<number> {
  let previous = Infinity;
  for (;;) {
    const before = cpuSeconds(pids);
    await sleep(WINDOW_MS);
    const rate = (cpuSeconds(pids) - before) / WINDOW_MS;
    if (rate >= previous) return previous;
    previous = rate;
  }
}
