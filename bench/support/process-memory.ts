/** How much memory a node has: as the kernel counts it, and as V8 does after a collection. */

import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { BenchError } from './errors.js';

const PROBE_TIMEOUT_MS = 30_000;

/** The resident memory, its peak, and its two parts. Mapped files are page cache, which the kernel can reclaim. */
export type ResidentField = 'VmRSS' | 'VmHWM' | 'RssAnon' | 'RssFile';

export function residentMiB(pid: number, field: ResidentField): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1024);
}

/** Unit: bytes. */
export interface Held {
  readonly rss: number;
  readonly heapUsed: number;
  readonly external: number;
}

/** Asks nodes for their memory, through ../heap-probe.ts. */
export class HeapProbes {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = join(directory, 'heap');
    mkdirSync(this.#directory);
  }

  environment(name: string): Readonly<Record<string, string>> {
    const probe = new URL('../heap-probe.js', import.meta.url).href;
    const options = `${process.env['NODE_OPTIONS'] ?? ''} --import=${probe}`.trim();
    return { NODE_OPTIONS: options, TAA_BENCH_HEAP_FILE: this.#fileOf(name) };
  }

  async ask(name: string, pid: number): Promise<Held> {
    const file = this.#fileOf(name);
    rmSync(file, { force: true });
    process.kill(pid, 'SIGUSR2');
    const deadline = performance.now() + PROBE_TIMEOUT_MS;
    while (performance.now() < deadline) {
      if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as Held;
      await sleep(20);
    }
    throw new BenchError(`${name} does not say how much memory it holds`);
  }

  #fileOf(name: string): string {
    return join(this.#directory, `${name}.json`);
  }
}
