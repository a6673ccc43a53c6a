/** Three real nodes that use every engine that loads, and TSAs whose audits are spread evenly over their interval. */

import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse, stringify } from 'yaml';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { LabCluster } from '#lab/lab-cluster.js';
import type { TsaClient } from '#sdk/index.js';
import type { DiskEngine } from '#node/store/engines/engine.js';
import { registerMany } from '../../test/support/crowd/crowd.js';
import { diskEngines } from '../../test/support/node/store/harness.js';
import { whenInterrupted } from '../support/interrupt.js';

export interface ClusterOptions {
  readonly directory: string;
  readonly version: number;
  readonly timing: string;
  readonly tsas: number;
}

export class AuditedCluster {
  readonly lab: LabCluster;
  certificates = 0;
  #holders: readonly CertificateHolder[] = [];
  readonly #clients: TsaClient[] = [];

  private constructor(lab: LabCluster) {
    this.lab = lab;
  }

  /** Starts the nodes and registers the TSAs, runs `work`, and stops everything. */
  static async run(
    { directory, version, timing, tsas }: ClusterOptions,
    intervalSeconds: number,
    work: (cluster: AuditedCluster) => Promise<void>,
  ): Promise<void> {
    const interval = intervalSeconds * 1e9;
    const policy = new Map([['audit', new Map(Object.entries({ interval, lease: 3 * interval }))]]);
    const lab = await LabCluster.prepare({ directory, policy, stateMachineVersion: version });
    const orderly = whenInterrupted(() => lab.killAll());
    const cluster = new AuditedCluster(lab);
    try {
      for (const node of lab.names)
        cluster.configure(node, { timing, store: { engine: cluster.engineOf(node) } });
      await Promise.all(lab.names.map((node) => lab.startNode(node)));
      cluster.#holders = await registerMany(
        lab,
        Array.from({ length: tsas }, (_, n) => `tsa-${n}`),
      );
      await work(cluster);
    } finally {
      await cluster.disconnect();
      await lab.close();
      orderly();
    }
  }

  engineOf(node: string): DiskEngine {
    return diskEngines[this.lab.names.indexOf(node)] ?? 'leveldb';
  }

  /** Replaces sections of a node's configuration for its next start. */
  configure(node: string, sections: object): void {
    const file = this.lab.files.configurations.get(node) as string;
    writeFileSync(file, stringify({ ...(parse(readFileSync(file, 'utf8')) as object), ...sections }));
  }

  /** Connects TSAs one after the other, which takes one interval. */
  async connect(everyMs: number, count = this.#holders.length): Promise<void> {
    const auditEveryNs = BigInt(Math.round(everyMs * 1e6));
    for (const holder of this.#holders.slice(0, count)) {
      const client = this.lab.connectTsa(holder, { auditEveryNs, clock: this.lab.hostClock() });
      client.on('certificate', () => (this.certificates += 1));
      // On a busy machine some audits come to nothing, and the next one follows.
      client.on('error', () => undefined);
      this.#clients.push(client);
      await sleep(everyMs / count);
    }
  }

  async disconnect(): Promise<void> {
    await Promise.all(this.#clients.splice(0).map((client) => client.close()));
  }
}
