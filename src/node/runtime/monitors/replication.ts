/**
 * Checks that committed entries reach this node, and makes the node unready if they do not. Each direction of a link has its own
 * connections, so a node may hear its leader while the leader does not hear the node, and consensus does not notice. Entries are then never
 * resent, and commands proposed here are lost. So the node repeatedly requests a read index and waits until that index is applied, which
 * succeeds only if request, answer and entries all get through.
 */

import type { Raft } from '#raft/driver-api.js';
import type { PeerLaneStatistics } from '#rpc/peers/peers.js';
import type { Logger } from '../../core/environment.js';
import type { BrokenLink } from '#evidence/members/membership.js';
import type { LinkMonitor } from './links.js';

const CHECK_MS = 1_000;
/**
 * A probe costs the cluster six messages, so this many checks go without one while all seems well. A failure then counts from the first
 * of these checks, and is reported no later for it.
 */
const SKIPPED_CHECKS = 2;
/** The limit while the leader does not hear this node; long enough for a change of leader. */
const UNHEARD_MS = 5_000;
/** The limit while the connections are up; longer, because the machines may only be busy. */
const LATE_MS = 15_000;

/** A reason from the fixed list, and a sentence that begins with it. */
export interface Impairment {
  readonly reason: 'NO_QUORUM' | 'CATCHING_UP';
  readonly detail: string;
}

/** The same without the reason in its sentence, because a line of the journal has the code in a field of its own. */
interface Fault {
  readonly reason: Impairment['reason'];
  readonly message: string;
}

export interface ReplicationMonitorOptions {
  /** Null while the node takes no part in consensus. */
  readonly raft: () => Pick<Raft, 'status' | 'readIndex'> | null;
  /** True while the node catches up after a start or a long absence, when missing entries are expected. */
  readonly isCatchingUp: () => boolean;
  readonly peers: () => readonly Pick<PeerLaneStatistics, 'peer' | 'lane' | 'sending'>[];
  readonly links?: Pick<LinkMonitor, 'broken' | 'describe'>;
  /** The port of the peers listener. */
  readonly port: number;
  readonly logger: Logger;
  /** Unit: ms. */
  readonly now?: () => number;
}

export class ReplicationMonitor {
  readonly #options: ReplicationMonitorOptions;
  readonly #now: () => number;
  readonly #timer: NodeJS.Timeout;
  #isProbing = false;
  #failingSince: number | null = null;
  /** Checks without a probe since the last one. */
  #skipped = 0;
  /** The leader that answered the last probe; null after a failure. */
  #answeredBy: string | null = null;
  #loggedReason: string | null = null;

  constructor(options: ReplicationMonitorOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
    this.#timer = setInterval(() => this.check(), CHECK_MS);
  }

  /** Null while replication works, and while there is no leader, which is reported elsewhere. */
  get impairment(): Impairment | null {
    const fault = this.#fault();
    return fault && { reason: fault.reason, detail: `${fault.reason}: ${fault.message}` };
  }

  check(): void {
    const raft = this.#options.raft();
    const { leader, role } = raft?.status() ?? { leader: null, role: 'follower' };
    // A leader needs no probe: it steps down by itself if nobody hears it.
    if (raft === null || leader === null || role === 'leader') this.#failingSince = null;
    else if (!this.#isProbing) this.#probeIfDue(raft, leader);
    // Without a leader nothing arrives either, so the alarm must not be cleared then.
    if (leader !== null) this.#logChange(this.#fault());
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #fault(): Fault | null {
    const leader = this.#options.raft()?.status().leader ?? null;
    if (leader === null) return null;
    const fault = this.#blockingFault();
    const { links } = this.#options;
    if (fault !== undefined && links !== undefined)
      return {
        reason: 'NO_QUORUM',
        message: `records of this node cannot commit: ${links.describe(fault).message}`,
      };
    if (this.#failingSince === null) return null;
    const isHeard = this.#isHeardBy(leader);
    if (this.#now() - this.#failingSince < (isHeard ? LATE_MS : UNHEARD_MS)) return null;
    if (isHeard && this.#options.isCatchingUp()) return null;
    return isHeard
      ? {
          reason: 'CATCHING_UP',
          message: `what is committed does not arrive here from ${leader}, which leads, or too late; the link between the two is slow or loses packets, or one of the machines or its disk is busy`,
        }
      : {
          reason: 'NO_QUORUM',
          message: `${leader} leads and does not hear this node: it has yet to connect to port ${this.#options.port} here (listen.peers); if this lasts for a minute, check that the other nodes may reach this port`,
        };
  }

  #probeIfDue(raft: Pick<Raft, 'readIndex'>, leader: string): void {
    const hasAnswered = this.#answeredBy === leader;
    if (hasAnswered && this.#skipped < SKIPPED_CHECKS && this.#isHeardBy(leader)) {
      this.#skipped += 1;
      return;
    }
    const skippedMs = hasAnswered ? this.#skipped * CHECK_MS : 0;
    this.#skipped = 0;
    this.#isProbing = true;
    raft.readIndex(({ status }) => {
      this.#isProbing = false;
      this.#answeredBy = status === 'ready' ? leader : null;
      if (status === 'ready') this.#failingSince = null;
      else this.#failingSince ??= this.#now() - skippedMs;
    });
  }

  #isHeardBy(leader: string): boolean {
    return this.#options
      .peers()
      .some(({ peer, lane, sending }) => peer === leader && lane === 'control' && sending);
  }

  /**
   * A link that loses large messages between this follower and its leader, or between this leader and a majority. Reads do not show it
   * while the log is idle, nor if only forwarded proposals are lost.
   */
  #blockingFault(): BrokenLink | undefined {
    const status = this.#options.raft()?.status();
    const faults = (this.#options.links?.broken ?? []).filter((link) => link.passesSmallMessages);
    if (status === undefined || faults.length === 0) return undefined;
    const { id, leader, role, peers } = status;
    if (role !== 'leader')
      return faults.find(({ from, to }) => (from === leader && to === id) || (from === id && to === leader));
    const voters = peers.filter(
      ({ participation }) => participation === 'voter' || participation === 'witness',
    );
    const faultTo = (peer: string): BrokenLink | undefined =>
      faults.find(({ from, to }) => from === id && to === peer);
    const served = voters.filter((peer) => peer.recentlyActive && faultTo(peer.id) === undefined);
    if (2 * (served.length + 1) > voters.length + 1) return undefined;
    return voters.map((peer) => faultTo(peer.id)).find((fault) => fault !== undefined);
  }

  #logChange(fault: Fault | null): void {
    const { logger } = this.#options;
    if (fault !== null && fault.reason !== this.#loggedReason)
      logger.notify({ severity: 'alarm', code: fault.reason, message: fault.message });
    if (this.#loggedReason !== null && fault?.reason !== this.#loggedReason)
      logger.notify({
        severity: 'info',
        code: this.#loggedReason,
        message: fault === null ? 'what is committed arrives here again' : `the cause is now ${fault.reason}`,
      });
    this.#loggedReason = fault?.reason ?? null;
  }
}
