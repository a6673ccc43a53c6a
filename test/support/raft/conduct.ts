/**
 * Checks the rules that each single Raft node must obey, whatever the other nodes do. The check uses the messages that the node sends, and
 * an observer's record of which peers the node has heard. A bug breaks these rules long before it loses a committed entry. One or two
 * simulations therefore find a bug that would take thousands of simulations to cause the loss shown in figure 8 of the Raft paper.
 */

import type { Message } from '#raft/core/messages.js';
import type { Entry, NodeId } from '#raft/types.js';

/** The part of a simulated node that is looked at. */
export interface Observed {
  readonly id: NodeId;
  readonly term: number;
  readonly store: {
    readonly durable: { readonly entries: readonly Entry[]; readonly hardState: { readonly commit: number } };
  };
  readonly raft: {
    status(): { readonly role: string; readonly leader: NodeId | null; readonly commitIndex: number };
    membership(): {
      readonly stable: {
        readonly membership: { readonly voters: readonly { readonly incarnation: string | null }[] };
      };
    };
  } | null;
  readonly company: Company;
}

/** What a node has heard lately; a crash, a pause or a lost connection resets it. Instants in ns. */
export interface Company {
  /** `isQuiet`: the host has hinted since then that this leader is quiet. */
  heardLeader: {
    readonly id: NodeId;
    readonly term: number;
    readonly at: number;
    readonly isQuiet?: boolean;
  } | null;
  heardAnyone: number;
  /** When the write under way began; null between writes. */
  writingSince: number | null;
}

export interface ConductLimits {
  readonly electionMin: number;
  readonly electionMax: number;
  /** How long stickiness must last under a hint. */
  readonly quietLoyalty: number;
  readonly maxUncommittedBytes: number;
}

const LARGEST_BATCH_BYTES = 180;

export class Conduct {
  readonly #limits: ConductLimits;
  readonly #now: () => number;
  readonly #broken: (invariant: string, detail: string) => void;
  /** The highest commit index that any node is known to have reached by the rules. */
  #commit = 0;
  /** Term of the entry that the leader of a term has at an index, as far as it has sent it. */
  readonly #sentAs = new Map<string, number>();

  constructor(limits: ConductLimits, now: () => number, broken: (invariant: string, detail: string) => void) {
    this.#limits = limits;
    this.#now = now;
    this.#broken = broken;
  }

  /** A commit index that a node had before its new role, or on its disk, was counted earlier. */
  knows(node: Observed): void {
    const commit = Math.max(node.raft?.status().commitIndex ?? 0, node.store.durable.hardState.commit);
    this.#commit = Math.max(this.#commit, commit);
  }

  sent(node: Observed, message: Message): void {
    switch (message.kind) {
      case 'preVoteReply':
        if (message.granted) this.#sticky(node);
        return;
      case 'append':
        this.#commitTold(node, message.term, message.commit);
        this.#changes(node, message.term, message.entries);
        this.#sentAs.set(`${message.term}/${message.prevIndex}`, message.prevTerm);
        for (const { index, term } of message.entries) this.#sentAs.set(`${message.term}/${index}`, term);
        return;
      case 'appendOk':
        this.#acknowledges(node, message.term, message.match);
        return;
      case 'heartbeat':
        this.#mayStillLead(node);
        this.#commitTold(node, message.term, message.commit);
        return;
      case 'commitNotice':
        this.#commitTold(node, message.term, message.commit);
        return;
      default:
        return;
    }
  }

  /** AckOfWhatWasSent: the disk holds the leader's entry, not one that it is about to replace (pitfall L5). */
  #acknowledges(node: Observed, term: number, match: number): void {
    const sent = this.#sentAs.get(`${term}/${match}`);
    const held = node.store.durable.entries[match - 1]?.term;
    if (match > 0 && sent !== undefined && held !== sent)
      this.#broken(
        'AckOfWhatWasSent',
        `${node.id} acknowledged ${match} of term ${sent}, has ${held ?? 'none'}`,
      );
  }

  /** BoundedUncommitted: what a leader holds beyond the commit index stays within its limit (pitfall C4). */
  persisted(node: Observed): void {
    const status = node.raft?.status();
    if (status?.role !== 'leader') return;
    const { entries } = node.store.durable;
    let bytes = 0;
    for (let at = entries.length - 1; at >= status.commitIndex; at--) {
      const entry = entries[at];
      if (entry?.term !== node.term) break;
      if (entry.kind === 'command') bytes += entry.payload.length;
    }
    // One batch is let through when nothing waits.
    if (bytes > this.#limits.maxUncommittedBytes + LARGEST_BATCH_BYTES) {
      this.#broken('BoundedUncommitted', `${node.id} holds ${bytes} uncommitted bytes`);
    }
  }

  /**
   * CommitOwnTerm: a leader that raises the commit index beyond what was known has counted an entry of its own term
   * (thesis 3.6.2, figure 8).
   */
  #commitTold(node: Observed, term: number, commit: number): void {
    if (commit <= this.#commit) return;
    this.#commit = commit;
    const counted = node.store.durable.entries[commit - 1];
    if (counted !== undefined && counted.term < term) {
      this.#broken('CommitOwnTerm', `${node.id} committed ${commit} of term ${counted.term} in ${term}`);
    }
  }

  /** Stickiness: a node that hears the leader of its term does not help to replace it (pitfalls E5, E6). */
  #sticky(node: Observed): void {
    const heard = node.company.heardLeader;
    if (heard === null || node.raft?.status().leader !== heard.id || heard.term !== node.term) return;
    const { electionMin, quietLoyalty } = this.#limits;
    // Ten milliseconds for what was heard at the same instant as something else.
    if (this.#now() - heard.at < (heard.isQuiet === true ? quietLoyalty : electionMin) - 10e6) {
      this.#broken('Stickiness', `${node.id} hears ${heard.id} and grants a pre-vote`);
    }
  }

  /** CheckQuorum: a leader that hears nobody falls silent. StalledDisk: so does one that cannot write (pitfall L17). */
  #mayStillLead(node: Observed): void {
    const { heardAnyone, writingSince } = node.company;
    const timeout = 3 * this.#limits.electionMax;
    const silence = this.#now() - heardAnyone;
    const alone = node.raft?.membership().stable.membership.voters.length === 1;
    if (silence > timeout && !alone)
      this.#broken('CheckQuorum', `${node.id} leads on, ${silence / 1e6} ms without a word`);
    if (writingSince !== null && this.#now() - writingSince > timeout) {
      this.#broken('StalledDisk', `${node.id} leads on a disk that does not answer`);
    }
  }

  /**
   * ChangeAfterOwnCommit (pitfall M1): a leader changes the membership only after an entry of its own term is committed.
   */
  #changes(node: Observed, term: number, entries: readonly Entry[]): void {
    const first = entries.find((entry) => entry.kind === 'config' && entry.term === term);
    // At its birth a cluster only records who its members are: no change.
    const newborn = node.raft?.membership().stable.membership.voters.some((one) => one.incarnation === null);
    if (first === undefined || newborn !== false) return;
    const commit = node.raft?.status().commitIndex ?? 0;
    // Undefined: the disks of others were faster than its own.
    if ((node.store.durable.entries[commit - 1]?.term ?? term) !== term) {
      this.#broken('ChangeAfterOwnCommit', `${node.id} changes the membership at ${first.index} in ${term}`);
    }
  }
}
