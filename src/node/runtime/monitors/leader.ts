/** Logs each change of the Raft leader, and logs when this node has been without a majority of voters for longer than an election takes. */

import type { Logger } from '../../core/environment.js';
import type { RaftStatus } from '#raft/driver-api.js';

/** The longest election timeout, and time for the votes. */
const ELECTION_MS = 5_000;
/** A starting node must first connect, and its peers may be starting too. */
const START_MS = 30_000;

export interface LeaderMonitorOptions {
  /** Null while the node takes no part in consensus. */
  readonly status: () => Pick<RaftStatus, 'id' | 'leader' | 'term'> | null;
  readonly logger: Logger;
  /** Unit: ms. */
  readonly now?: () => number;
}

export class LeaderMonitor {
  readonly #options: LeaderMonitorOptions;
  readonly #now: () => number;
  /** The leader and term that were logged last. */
  #lastLeader: { readonly leader: string; readonly term: number } | null = null;
  #leaderless: { readonly since: number; readonly timer: NodeJS.Timeout; isTold: boolean } | null = null;

  constructor(options: LeaderMonitorOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
  }

  /** To be called whenever role, term or leader have changed. */
  check(): void {
    const status = this.#options.status();
    if (status === null) this.close();
    else if (status.leader === null) this.#onNoLeader();
    else this.#onLeader(status.leader, status.term, status.leader === status.id);
  }

  close(): void {
    clearInterval(this.#leaderless?.timer);
    this.#leaderless = null;
  }

  #onNoLeader(): void {
    this.#leaderless ??= { since: this.#now(), timer: setInterval(() => this.check(), 1_000), isTold: false };
    const patienceMs = this.#lastLeader === null ? START_MS : ELECTION_MS;
    if (this.#leaderless.isTold || this.#now() - this.#leaderless.since < patienceMs) return;
    this.#leaderless.isTold = true;
    const remedy = 'nothing is certified here; bring back the other nodes, or the links to them';
    this.#options.logger.notify(
      // Only a warning at the start, because the first node of a cluster always waits for the second.
      this.#lastLeader === null
        ? { severity: 'warning', code: 'NO_QUORUM', message: `no quorum since the start: ${remedy}` }
        : {
            severity: 'alarm',
            code: 'NO_QUORUM',
            message: `the quorum is lost (${this.#lastLeader.leader} led last, in term ${this.#lastLeader.term}): ${remedy}`,
          },
    );
  }

  #onLeader(leader: string, term: number, isSelf: boolean): void {
    const { logger } = this.#options;
    if (this.#leaderless?.isTold === true) {
      const seconds = Math.round((this.#now() - this.#leaderless.since) / 1000);
      logger.notify({
        severity: 'info',
        code: 'NO_QUORUM',
        message: `there is a quorum again, after ${seconds} s`,
      });
    }
    this.close();
    const before = this.#lastLeader;
    if (before?.leader === leader && before.term === term) return;
    this.#lastLeader = { leader, term };
    const after = before === null || before.leader === leader ? '' : `, after ${before.leader}`;
    const message = `${leader}${isSelf ? ' (this node)' : ''} leads in term ${term}${after}`;
    logger.notify({ severity: 'info', code: 'LEADER_CHANGED', message });
  }
}
