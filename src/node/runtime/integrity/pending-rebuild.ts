/**
 * Schedules the rebuild of a ledger that has a damaged database table. The request for the rebuild waits until nothing prevents the rebuild
 * and the other voters have agreed (./rebuild-turn.ts). The next start then copies what is readable (src/node/store/damage/rebuild.ts).
 */

import { votersOf } from '#evidence/members/membership.js';
import type { NodeCore } from '../../core/node.js';
import { rebuildObstacle, requestRebuild } from '../../store/damage/rebuild.js';
import type { DirectoryLayout } from '../../store/directory-files.js';
import type { RepairPeers } from './peers.js';
import { RebuildTurn } from './rebuild-turn.js';
import { newRequestId } from './repair.js';
import type { Suspicions } from './suspicions.js';

/** An obstacle is looked for this rarely, because that lists every file of the ledger. */
const OBSTACLE_INTERVAL_MS = 30_000;

export interface PendingRebuildDeps {
  readonly core: NodeCore;
  readonly directory: DirectoryLayout;
  readonly suspicions: Suspicions;
  readonly peers: RepairPeers;
  /** Whether the node still completes the ledger of its last rebuild. */
  readonly isFetching: () => boolean;
}

export class PendingRebuild {
  readonly #deps: PendingRebuildDeps;
  readonly #turn: RebuildTurn;
  #delay: string | null = null;
  #obstacle: { readonly reason: string | null; readonly untilMs: number } = { reason: null, untilMs: 0 };

  constructor(deps: PendingRebuildDeps) {
    const { core, peers, isFetching } = deps;
    const { node } = core.options;
    this.#deps = deps;
    this.#turn = new RebuildTurn({
      node,
      otherVoters: () =>
        votersOf(core.stateMachine.membership().current)
          .map(({ id }) => id)
          .filter((id) => id !== node),
      // A node that cannot rebuild must not hold up the others.
      isWaiting: () => this.isRequested && this.#obstacle.reason === null,
      isDependable: () => core.impairments().length === 0 && core.catchUp.ledgerComplete && !isFetching(),
      ask: async (peer) => {
        const answer = await peers.ask(peer, { kind: 'askRebuild', id: newRequestId() });
        return answer?.kind === 'repair' && answer.parts !== null;
      },
    });
  }

  /** Why the requested rebuild has not begun; null if none is requested. */
  get delay(): string | null {
    return this.#delay;
  }

  get isRequested(): boolean {
    return this.#delay !== null;
  }

  request(): void {
    requestRebuild(this.#deps.directory);
    this.#delay ??= 'it asks the other nodes for its turn';
  }

  /** Whether this peer may leave to rebuild its own ledger. */
  grants(peer: string): boolean {
    return this.#turn.grants(peer);
  }

  /** @returns whether the node is to restart now */
  async takeTurn(): Promise<boolean> {
    if (!this.isRequested) return false;
    const { directory, suspicions } = this.#deps;
    if (performance.now() >= this.#obstacle.untilMs) {
      const reason = (await rebuildObstacle(directory)) ?? suspicions.rebuildFailure;
      this.#obstacle = { reason, untilMs: performance.now() + OBSTACLE_INTERVAL_MS };
    }
    const delay = this.#obstacle.reason ?? (await this.#turn.take());
    this.#delay = delay ?? this.#delay;
    return delay === null;
  }
}
