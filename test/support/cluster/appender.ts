/** Appends filler records to a laboratory's log through one node. Each Raft entry is acknowledged before the next is sent. */

import { randomBytes } from 'node:crypto';
import type { LabCluster } from '#lab/lab-cluster.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import type { LabAcknowledgement } from '#platform/wire/encoding/lab-messages.js';
import { leaderOf } from './one-node.js';

const RECORDS_AN_ENTRY = 8;
const RECORDS_PER_AUDIT = 3;
const RECORD_BYTES = 900;
const RANDOM_BYTES = 160;
const AUDITS_PER_ENTRY = 100;

export class Appender {
  readonly #connection: Connection;
  readonly #stream: ReturnType<Connection['nodes'][number]['lab']['Append']>;
  #nextId = 0;
  #failure: Error | null = null;

  /** @param node any node: a follower forwards to the leader */
  constructor(cluster: LabCluster, node: string) {
    this.#connection = cluster.connectTo(cluster.files.administrator, [node]);
    this.#stream = (this.#connection.nodes[0] as Connection['nodes'][number]).lab.Append();
    // A stream that fails between two appends would never answer the next one.
    this.#stream.on('error', (error) => (this.#failure = error));
  }

  /**
   * Resolves when the records are committed. If a busy host did not commit them in time, their outcome is unknown: they are sent
   * again, and may be in the log twice.
   */
  async append(records: readonly Uint8Array[]): Promise<void> {
    let refused: string;
    do refused = await this.#answer(records);
    while (refused === 'OUTCOME_UNKNOWN');
    if (refused !== '') throw new Error(`the append was refused: ${refused}`);
  }

  close(): void {
    // A channel that is closed lets its calls go on, and this one never ends.
    this.#stream.cancel();
    this.#connection.close();
  }

  #answer(records: readonly Uint8Array[]): Promise<string> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    return new Promise((resolve, reject) => {
      const heard = ({ refused }: LabAcknowledgement): void => {
        this.#stream.off('error', reject);
        resolve(refused);
      };
      this.#stream.once('data', heard);
      this.#stream.once('error', reject);
      this.#stream.write({ firstId: this.#nextId, records: records.map((record) => Buffer.from(record)) });
      this.#nextId += records.length;
    });
  }
}

/** Appends `entries` entries with eight records of this size each. */
export async function append(
  cluster: LabCluster,
  node: string,
  entries: number,
  recordBytes: number,
  recordOf: (bytes: number) => Buffer = randomBytes,
): Promise<void> {
  const appender = new Appender(cluster, node);
  try {
    for (let entry = 0; entry < entries; entry += 1)
      await appender.append(Array.from({ length: RECORDS_AN_ENTRY }, () => recordOf(recordBytes)));
  } finally {
    appender.close();
  }
}

/** Appends records that are as many and as large as those of so many audits, and compress as well. */
export async function appendAudits(cluster: LabCluster, audits: number): Promise<void> {
  const appender = new Appender(cluster, await leaderOf(cluster));
  const record = (): Buffer => Buffer.alloc(RECORD_BYTES, randomBytes(RANDOM_BYTES));
  for (let done = 0; done < audits; done += AUDITS_PER_ENTRY)
    await appender.append(Array.from({ length: AUDITS_PER_ENTRY * RECORDS_PER_AUDIT }, record));
  appender.close();
}
