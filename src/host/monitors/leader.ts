/** Logs changes of leader, and when this node has had no majority for longer than an election takes. */

import type { Notifier } from '../../node/environment.js';
import type { RaftStatus } from '../../raft/driver-api.js';

/** The longest election timeout, and time for the votes. */
const ELECTION_MS = 5_000;

export interface LeaderWatchOptions {
  /** Null while the node takes no part in consensus. */
  readonly status: () => Pick<RaftStatus, 'id' | 'leader' | 'term'> | null;
  readonly notifier: Notifier;
  /** Unit: ms. */
  readonly now?: () => number;
}

export class LeaderWatch {
  readonly #options: LeaderWatchOptions;
  readonly #now: () => number;
  /** The leader and term that were logged last. */
  #led: { readonly leader: string; readonly term: number } | null = null;
  #without: { readonly since: number; readonly timer: NodeJS.Timeout; isTold: boolean } | null = null;

  constructor(options: LeaderWatchOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
  }

  /** To be called whenever role, term or leader have changed. */
  look(): void {
    const status = this.#options.status();
    if (status === null) this.close();
    else if (status.leader === null) this.#missLeader();
    else this.#seeLeader(status.leader, status.term, status.leader === status.id);
  }

  close(): void {
    clearInterval(this.#without?.timer);
    this.#without = null;
  }

  #missLeader(): void {
    this.#without ??= { since: this.#now(), timer: setInterval(() => this.look(), 1_000), isTold: false };
    if (this.#without.isTold || this.#now() - this.#without.since < ELECTION_MS) return;
    this.#without.isTold = true;
    const remedy = 'nothing is certified here; bring back the other nodes, or the links to them';
    this.#options.notifier.notify(
      // Only a warning at the start, because the first node of a cluster always waits for the second.
      this.#led === null
        ? { severity: 'warning', code: 'NO_QUORUM', message: `no quorum since the start: ${remedy}` }
        : {
            severity: 'alarm',
            code: 'NO_QUORUM',
            message: `the quorum is lost (${this.#led.leader} led last, in term ${this.#led.term}): ${remedy}`,
          },
    );
  }

  #seeLeader(leader: string, term: number, isSelf: boolean): void {
    const { notifier } = this.#options;
    if (this.#without?.isTold === true) {
      const seconds = Math.round((this.#now() - this.#without.since) / 1000);
      notifier.notify({
        severity: 'info',
        code: 'NO_QUORUM',
        message: `there is a quorum again, after ${seconds} s`,
      });
    }
    this.close();
    const before = this.#led;
    if (before?.leader === leader && before.term === term) return;
    this.#led = { leader, term };
    const after = before === null || before.leader === leader ? '' : `, after ${before.leader}`;
    const message = `${leader}${isSelf ? ' (this node)' : ''} leads in term ${term}${after}`;
    notifier.notify({ severity: 'info', code: 'LEADER_CHANGED', message });
  }
}
