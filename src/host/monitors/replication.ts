/**
 * Whether what is committed arrives at this node. A node that hears its leader seems well, although the leader may not hear it: its
 * entries are then sent once and not again, and what clients order here is lost on the way. Consensus cannot tell, because each direction
 * has connections of its own. So the node asks the leader again and again how far the log goes, and waits until it has applied that much:
 * the question, the answer and the entries must all get through.
 */

import type { Raft } from '../../raft/driver-api.js';
import type { PeerLaneStatistics } from '../../rpc/peers/peers.js';
import type { Notifier } from '../../node/environment.js';

const LOOK_MS = 1_000;
/** A change of leader is over by then. */
const UNHEARD_MS = 5_000;
/** Where the connections stand, the machines may only be busy. */
const LATE_MS = 15_000;

/** A reason of the closed list, and a sentence that begins with it. */
export interface Impairment {
  readonly reason: 'NO_QUORUM' | 'CATCHING_UP';
  readonly detail: string;
}

export interface ServingWatchOptions {
  /** Null while the node takes no part. */
  readonly raft: () => Pick<Raft, 'status' | 'readIndex'> | null;
  /** After a start or a long absence, as the node itself says: then it is no news that entries are missing. */
  readonly isCatchingUp: () => boolean;
  readonly peers: () => readonly Pick<PeerLaneStatistics, 'peer' | 'lane' | 'sending'>[];
  /** Of the listener to which the peers connect. */
  readonly port: number;
  readonly notifier: Notifier;
  /** Unit: ms. */
  readonly now?: () => number;
}

export class ServingWatch {
  readonly #options: ServingWatchOptions;
  readonly #now: () => number;
  readonly #timer: NodeJS.Timeout;
  #isAsking = false;
  #failingSince: number | null = null;
  /** What the operator was told last. */
  #told: string | null = null;

  constructor(options: ServingWatchOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
    this.#timer = setInterval(() => this.look(), LOOK_MS);
  }

  /** Null while all is well, and while there is no leader: that is known otherwise. */
  get impairment(): Impairment | null {
    const leader = this.#options.raft()?.status().leader ?? null;
    if (leader === null || this.#failingSince === null) return null;
    const isHeard = this.#options
      .peers()
      .some(({ peer, lane, sending }) => peer === leader && lane === 'control' && sending);
    if (this.#now() - this.#failingSince < (isHeard ? LATE_MS : UNHEARD_MS)) return null;
    if (isHeard && this.#options.isCatchingUp()) return null;
    return isHeard
      ? {
          reason: 'CATCHING_UP',
          detail: `CATCHING_UP: what is committed does not arrive here from ${leader}, which leads, or too late; check the link between the two for lost packets, large ones above all, and the disk of this node`,
        }
      : {
          reason: 'NO_QUORUM',
          detail: `NO_QUORUM: ${leader} leads and does not hear this node, because it cannot connect to port ${this.#options.port} here (listen.peers); open this port for the other nodes`,
        };
  }

  look(): void {
    const raft = this.#options.raft();
    const { leader, role } = raft?.status() ?? { leader: null, role: 'follower' };
    // A leader whom nobody hears gives up by itself.
    if (raft === null || leader === null || role === 'leader') this.#failingSince = null;
    else if (!this.#isAsking) {
      this.#isAsking = true;
      raft.readIndex(({ status }) => {
        this.#isAsking = false;
        if (status === 'ready') this.#failingSince = null;
        else this.#failingSince ??= this.#now();
      });
    }
    // Without a leader nothing arrives either.
    if (leader !== null) this.#tell(this.impairment);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #tell(impairment: Impairment | null): void {
    const { notifier } = this.#options;
    if (impairment !== null && impairment.reason !== this.#told)
      notifier.notify({ severity: 'alarm', code: impairment.reason, message: impairment.detail });
    if (impairment === null && this.#told !== null)
      notifier.notify({
        severity: 'info',
        code: this.#told,
        message: 'what is committed arrives here again',
      });
    this.#told = impairment?.reason ?? null;
  }
}
