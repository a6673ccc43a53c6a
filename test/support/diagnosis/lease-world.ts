/**
 * Simulates TSAs that come and go on virtual time, and a node's `ServiceMonitor`, which watches their leases. Only the part of the node
 * that `ServiceMonitor` reads is modelled, so that thousands of histories take seconds.
 */

import type { NodeCore } from '#node/core/node.js';
import { FindingBoard, type ActiveFinding } from '#node/runtime/findings/board.js';
import type { ServiceMonitor } from '#node/runtime/monitors/service.js';
import { NS_PER_S } from '#base/time/types.js';

export const INTERVAL_S = 20;
export const LEASE_S = 60;

const ns = (seconds: number): bigint => BigInt(seconds) * NS_PER_S;
const policy = { interval: ns(INTERVAL_S), lease: ns(LEASE_S), voidAfter: 0n };

export interface Tsa {
  readonly id: string;
  state: 'running' | 'vanished' | 'shutDown';
  /** Unit: s. */
  certifiedAt: number;
}

export class LeaseWorld {
  /** Unit: s. */
  now = 1_800_000_000;
  isSuspended = false;
  readonly tsas: readonly Tsa[];
  readonly #timers = new Map<() => void, number>();

  constructor(count: number) {
    this.tsas = Array.from({ length: count }, (_, i) => ({
      id: `tsa-${i}`,
      state: 'running',
      certifiedAt: this.now - 3 * i,
    }));
  }

  passSecond(): void {
    this.now += 1;
    for (const tsa of this.tsas)
      if (tsa.state === 'running' && !this.isSuspended && this.now - tsa.certifiedAt >= INTERVAL_S)
        tsa.certifiedAt = this.now;
    for (const [run, due] of [...this.#timers]) {
      if (due > this.now) continue;
      this.#timers.delete(run);
      run();
    }
  }

  /** @param shutDowns what the node's process has seen of shutdowns and new sessions */
  core(shutDowns: ReadonlyMap<string, bigint | null>): NodeCore {
    const after = (delay: bigint, run: () => void) => {
      this.#timers.set(run, this.now + Number(delay / NS_PER_S));
      return () => this.#timers.delete(run);
    };
    const clockReading = () => ({ state: 'synchronised', earliest: ns(this.now) });
    const stateMachine = {
      devices: () =>
        this.tsas.map(({ id }) => ({
          id,
          identity: `taa://taa.example/client/${id}`,
          credentials: [{ suspended: false }],
          stop: this.isSuspended ? {} : null,
          lastSequence: 1,
        })),
      audit: (id: string) => ({
        outcome: { kind: 'certified', leaf: 0 },
        judgement: { verdict: 'pass' },
        deadline: ns(this.tsas.find((tsa) => tsa.id === id)?.certifiedAt ?? 0),
        policy,
      }),
      policyFor: () => policy,
      evidenceGap: () => null,
      interruptions: () => [],
      uncovered: () => 0,
    };
    return {
      shutDowns,
      closures: new Map(),
      stateMachine,
      clusterTimeNow: 0n,
      ledger: { size: 1 },
      publication: { publishedSize: 1 },
      impairments: () => [],
      work: () => ({ apply: { isWaiting: false } }),
      options: { environment: { mono: () => ns(this.now), clockReading, timers: { after } } },
    } as unknown as NodeCore;
  }
}

export class WatchingNode {
  readonly shutDowns = new Map<string, bigint | null>();
  board!: FindingBoard;
  monitor!: ServiceMonitor;
  readonly #world: LeaseWorld;
  readonly #Monitor: typeof ServiceMonitor;
  #kept: readonly ActiveFinding[] = [];

  /** @param Monitor of this program, or of a release */
  constructor(world: LeaseWorld, Monitor: typeof ServiceMonitor) {
    this.#world = world;
    this.#Monitor = Monitor;
    this.#start();
  }

  get isAlarmed(): boolean {
    return this.board.active('SERVICE_LOST').length > 0;
  }

  /** The new monitor knows the findings that were kept on disk, and whatever the caller leaves in `shutDowns`. */
  restart(): void {
    this.monitor.close();
    this.#start();
  }

  recordShutDown({ id }: Tsa): void {
    this.shutDowns.set(id, ns(this.#world.now));
  }

  dismiss(): void {
    this.board.dismiss(this.board.dismissible('SERVICE_LOST'), 'an operator', 'known');
  }

  #start(): void {
    this.board = new FindingBoard({ notify: () => undefined }, () => 0);
    this.board.restore({ kept: this.#kept, save: (findings) => void (this.#kept = findings) });
    this.monitor = new this.#Monitor({
      core: this.#world.core(this.shutDowns),
      findings: this.board,
      replication: { impairment: null },
      links: {
        announceReach: () => undefined,
        peerReach: [],
        announceClosures: () => undefined,
        peerClosures: new Map(),
      },
    });
  }
}
