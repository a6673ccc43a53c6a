/** A data directory with the ledger of a busy month and its history, kept by the same parts as in a node. */

import { setTimeout as sleep } from 'node:timers/promises';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import type { FindRecords } from '#reporting/compliance/gather.js';
import { recordFinder } from '#node/runtime/monitors/compliance.js';
import { NodeHistory } from '#node/runtime/backends/node-history.js';
import { indexedLog } from '#reporting/reports/indexed.js';
import type { ReportLog } from '#reporting/reports/derive.js';
import {
  promisifyCall,
  chooseEngine,
  historyDirectoryOf,
  openDataDirectory,
  type DataDirectory,
} from '#node/store/index.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export class MonthDirectory {
  readonly history: NodeHistory;
  readonly #store: DataDirectory;
  readonly #ledger: Ledger;
  #grown: () => void = () => undefined;

  private constructor(path: string, store: DataDirectory, snapshot: LedgerSnapshot | null) {
    this.#store = store;
    this.#ledger = Ledger.restore(snapshot, store.ledger);
    this.history = new NodeHistory({
      directory: historyDirectoryOf(path),
      ledger: () => this.#ledger,
      store: store.ledger,
      onGrowth: (listener) => {
        this.#grown = listener;
        return () => undefined;
      },
      logger: { notify: ({ message }) => console.error(message) },
    });
  }

  /** Makes it, or opens it again. */
  static async open(path: string): Promise<MonthDirectory> {
    const { engine } = await chooseEngine({});
    const names = { clusterId: 'month.example', nodeId: 'n1' };
    const store = await openDataDirectory({ path, engine, ...names, genesisBytes: new Uint8Array(1) });
    const snapshot = await promisifyCall<LedgerSnapshot | null>((done) => store.ledger.loadSnapshot(done));
    return new MonthDirectory(path, store, snapshot);
  }

  get size(): number {
    return this.#ledger.size;
  }

  get log(): ReportLog {
    const ledger = this.#ledger;
    return indexedLog(
      (start, count) => promisifyCall((done) => ledger.leaves(start, count, done)),
      this.history,
      ledger.size,
    );
  }

  get find(): FindRecords {
    return recordFinder(this.#ledger, this.history);
  }

  async append(leaves: readonly Uint8Array[]): Promise<void> {
    for (const leaf of leaves) this.#ledger.append(leaf);
    const parts = this.#ledger.takeWrites();
    await promisifyCall((done) => this.#store.ledger.write({ ...parts, bodies: [], checkpoints: [] }, done));
    this.#ledger.written(parts);
    this.#grown();
  }

  /** Resolves when the history answers questions. */
  async caughtUp(): Promise<void> {
    for (;;) {
      try {
        await this.history.clocks({ start: 0, end: 0 });
        return;
      } catch (error) {
        if (!(error instanceof RpcError) || error.reason !== 'CATCHING_UP') throw error;
        await sleep(200);
      }
    }
  }

  async close(): Promise<void> {
    await this.history.close();
    const snapshot = this.#ledger.snapshot(1, 0n, new Uint8Array(0));
    const nothing = { bundles: [], tiles: [], bodies: [], checkpoints: [] };
    await promisifyCall((done) => this.#store.ledger.write({ ...nothing, snapshot }, done));
    await promisifyCall((done) => this.#store.ledger.sync(done));
    await this.#store.close();
  }
}
