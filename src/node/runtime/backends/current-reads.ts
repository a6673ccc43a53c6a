/** Proves to the gRPC services and to a backup that this node's state is current, or says how old the state is. */

import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S } from '#base/time/types.js';
import type { ClockService } from '#clock/index.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { OldState } from '#platform/wire/consistency.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { commonOf } from '#state-machine/records/index.js';
import type { NodeCore } from '../../core/node.js';
import { READ_TIMEOUT, readWhenCurrent } from '../../core/proposing/linearizable-read.js';
import { ReadBarrier, type BarrierNode, type BarrierOutcome } from '../../core/proposing/read-barrier.js';
import { promisifyCall } from '../../store/index.js';

export class CurrentReads {
  readonly #core: NodeCore;
  readonly #clock: Pick<ClockService, 'reading'>;
  readonly #node: BarrierNode;
  readonly #barrier: ReadBarrier;

  constructor(core: NodeCore, clock: Pick<ClockService, 'reading'>) {
    const { mono, timers } = core.options.environment;
    this.#core = core;
    this.#clock = clock;
    this.#node = {
      mono,
      timers,
      raft: () => (core.isShuttingDown ? null : core.raft),
      logSize: () => core.ledger.size,
      publishedSize: () => core.publication.publishedSize,
      whenPublished: (size, done) => core.publication.whenPublished(size, done),
    };
    this.#barrier = new ReadBarrier(this.#node);
  }

  probe(): void {
    this.#barrier.probe();
  }

  async freshness(needsCheckpoint: boolean): Promise<'current' | OldState> {
    const outcome = await new Promise<BarrierOutcome>((done) => this.#barrier.wait(needsCheckpoint, done));
    if (outcome === 'current') return outcome;
    const logSize = needsCheckpoint ? this.#node.publishedSize() : this.#node.logSize();
    const ageSeconds = await this.#ageOf(logSize - 1).catch(() => null);
    return { logSize, ageSeconds, isWorthRetrying: outcome === 'late' };
  }

  /** For a caller who wants an error in place of an old answer. @throws RpcError */
  async require(): Promise<void> {
    const status = await new Promise((done) => readWhenCurrent(this.#node, READ_TIMEOUT, done));
    if (status === 'overloaded') throw new RpcError('OVERLOADED');
    if (status !== 'ready')
      throw new RpcError('NO_QUORUM', 'no leader confirmed in time how far the log goes');
  }

  async #ageOf(index: number): Promise<number | null> {
    const leaf = await promisifyCall<Uint8Array>((done) => this.#core.ledger.leaf(index, done));
    const { time = 0n } = commonOf(recordOf(leaf));
    // A clock that has no time reads 0.
    const now = this.#clock.reading().best || taiFromDate(Date.now());
    return time === 0n || time > now ? null : Number((now - time) / NS_PER_S);
  }
}
