/** Watches a cluster from outside while something else happens: how long nothing was committed, and how often leaders were elected. */

import type { LabCluster } from '#lab/lab-cluster.js';
import { AppendStream } from './append-stream.js';
import { recordOf } from './records.js';

/** Interval of the appends, to the nodes in turn, and so the resolution of the gap: few, since they share the machine. */
const APPEND_EVERY_MS = 100;
/** A node that was killed is tried again so often. */
const AGAIN_MS = 500;

export interface Watched {
  /** Terms that began. */
  readonly elections: number;
  /** The longest time between two commits. */
  readonly longestGapMs: number;
}

export class CommitMonitor {
  readonly #cluster: LabCluster;
  readonly #term: number;
  readonly #timer: NodeJS.Timeout;
  readonly #streams = new Map<string, { readonly stream: AppendStream; readonly since: number }>();
  #last = performance.now();
  #longest = 0;
  #next = 0;

  private constructor(cluster: LabCluster, term: number) {
    this.#cluster = cluster;
    this.#term = term;
    this.#timer = setInterval(() => this.#append(), APPEND_EVERY_MS);
  }

  static async start(cluster: LabCluster): Promise<CommitMonitor> {
    return new CommitMonitor(cluster, await termOf(cluster));
  }

  async stop(): Promise<Watched> {
    clearInterval(this.#timer);
    this.#committed();
    for (const { stream } of this.#streams.values()) stream.close();
    return { elections: (await termOf(this.#cluster)) - this.#term, longestGapMs: this.#longest };
  }

  #append(): void {
    const { names } = this.#cluster;
    const number = this.#next++;
    this.#streamTo(names[number % names.length] as string).append(recordOf(number), (error) => {
      if (error === null) this.#committed();
    });
  }

  #committed(): void {
    const now = performance.now();
    this.#longest = Math.max(this.#longest, now - this.#last);
    this.#last = now;
  }

  #streamTo(name: string): AppendStream {
    const known = this.#streams.get(name);
    const now = performance.now();
    if (known !== undefined && (!known.stream.broken || now - known.since < AGAIN_MS)) return known.stream;
    const node = this.#cluster.operator.nodes.find(({ endpoint }) => endpoint.node === name);
    if (node === undefined) throw new Error(`${name} has no address`);
    const stream = new AppendStream(node.lab);
    this.#streams.set(name, { stream, since: now });
    return stream;
  }
}

/** The highest that any node names: one that was away may know an older one. */
export async function termOf(cluster: LabCluster): Promise<number> {
  const answers = await cluster.operator.callAll('GetStatus', {});
  return Math.max(0, ...answers.flatMap((answer) => ('value' in answer ? [Number(answer.value.term)] : [])));
}
