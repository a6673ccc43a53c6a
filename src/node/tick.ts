/**
 * The periodic tasks of a node, which run at every tick even when no message arrives: recording changes of the clock, clock gossip, handing
 * over when the leader's clock is not trusted, publishing checkpoints, and committing spooled records.
 */

import { isServing } from '../clock/core/peer-relation.js';
import { logIndex, nodeId } from '../raft/types.js';
import { type ClockReading, HOUR } from '../time/types.js';
import { memberOf, votersOf } from '../verify/members/membership.js';
import { ClockHandover } from './cluster-time/clock-handover.js';
import { ClockWatch, type ClockChange } from './cluster-time/clock-watch.js';
import { Denials, type Denial } from './sessions/denials.js';
import { FormerRemoval } from './catch-up/former-ledger.js';
import { impairmentsOf } from './health/impairments.js';
import { OwedEntry } from './proposing/owed-entry.js';
import type { Foundation } from './components.js';
import { PublicationWatch, whyUnpublished } from './health/publication-watch.js';

export class Upkeep {
  readonly #node: Foundation;
  readonly #clockWatch: ClockWatch;
  readonly #clockHandover = new ClockHandover();
  readonly #publicationWatch = new PublicationWatch();
  readonly #owedEntry = new OwedEntry();
  readonly #denials: Denials;
  /** Reads of the log, which are summarised in the same way as denials. */
  readonly #readings: Denials;
  readonly #formerRemoval: FormerRemoval;
  #hasBeenReady = false;

  constructor(node: Foundation) {
    const { env, parts } = node;
    this.#node = node;
    this.#clockWatch = new ClockWatch(env.notifier);
    this.#denials = new Denials(env.mono, (denial, count) => parts().testimony.accessDenied(denial, count));
    this.#readings = new Denials(
      env.mono,
      (reading, count) => parts().testimony.logRead(reading, count),
      // For reading, which is no incident, and which some programs do all day.
      HOUR,
    );
    this.#formerRemoval = new FormerRemoval(env.storage.ledger, env.notifier);
  }

  /** Records that a caller was refused. */
  denied(denial: Denial): void {
    this.#denials.happened(denial);
  }

  /** Records that a person read log records about others. */
  logRead(reader: Omit<Denial, 'reason'>): void {
    this.#readings.happened({ ...reader, reason: '' });
  }

  /** Called when the clock reports a change of its state. */
  clockChanged(change: ClockChange): void {
    const { env, parts } = this.#node;
    this.#clockWatch.changed(change, env.clockReading(), parts().testimony);
  }

  look(): void {
    const { env, condition, clockWords, leapWatch, lastKnown, spool } = this.#node;
    const { replica, publication, catchUp, caughtUp, raft, authority, testimony, members, erasures } =
      this.#node.parts();
    const isLeader = raft.status().role === 'leader';
    const reading = env.clockReading();
    this.#clockWatch.look(reading, testimony);
    lastKnown.look(reading);
    if (raft.status().leader !== null) caughtUp.look();
    // The approval of the list may be among what is still to be applied.
    if (caughtUp.isSo) leapWatch.look(authority, testimony);
    clockWords.say(reading, members.peers());
    this.#handOver(isLeader, reading);
    this.#watchPublication();
    publication.tick();
    replica.tick();
    const { names } = authority.register();
    catchUp.tick(isLeader, names.erasure?.index);
    erasures.look({
      names,
      publishedSize: publication.publishedSize,
      isLedgerComplete: catchUp.ledgerComplete,
      eraseBodies: (hashes) => replica.erase(hashes),
      giveUpLog: (index) => raft.giveUp(logIndex(index)),
    });
    this.#node.documents?.tick(caughtUp.isSo);
    if (this.#owedEntry.isDue(authority, isLeader, reading, env.mono())) testimony.checkpoint();
    spool.drain();
    this.#denials.look();
    this.#readings.look();
    this.#formerRemoval.look({
      isWhole: catchUp.ledgerComplete && caughtUp.isSo && !condition.diverged,
      publishedSize: publication.publishedSize,
    });
    this.#tellReady();
  }

  /** Logged only once: every later impairment has an alarm of its own. */
  #tellReady(): void {
    const { env, options } = this.#node;
    if (this.#hasBeenReady || impairmentsOf(this.#node).length > 0) return;
    this.#hasBeenReady = true;
    env.notifier.notify({ severity: 'info', code: 'READY', message: `${options.node} takes part` });
  }

  #handOver(leads: boolean, reading: ClockReading): void {
    const { clusterTime, parts } = this.#node;
    const { authority, raft } = parts();
    const successor = this.#clockHandover.successor(leads, reading, () => {
      const { current } = authority.membership();
      return clusterTime.serving(reading.mono).filter((id) => memberOf(current, id)?.kind === 'full');
    });
    if (successor !== null) raft.transferLeadership(nodeId(successor), () => undefined);
  }

  #watchPublication(): void {
    const { env, condition, parts } = this.#node;
    const { publication, ledger, authority, raft } = parts();
    const { publishedSize } = publication;
    // Without a leader nothing is due; that is reported as an impairment of its own.
    const due = raft.status().leader === null ? publishedSize : ledger.size - authority.uncovered();
    if (!this.#publicationWatch.isStalled(due, publishedSize, env.mono())) {
      condition.clear('NOT_PUBLISHED');
      return;
    }
    const serving = this.#nodesWithTime();
    const voters = votersOf(authority.membership().current).map(({ id, kind }) => ({
      name: id,
      signed: publication.cosignedSize(id) > publishedSize,
      serves: kind === 'witness' ? null : serving.includes(id),
    }));
    condition.noteCause(
      'NOT_PUBLISHED',
      `no checkpoint was published after that of ${publishedSize} records, and no audit ends: ${whyUnpublished(voters)}`,
    );
  }

  /** Nodes whose clocks serve time, as far as this node has heard. */
  #nodesWithTime(): readonly string[] {
    const { env, options, clusterTime } = this.#node;
    const { state, mono } = env.clockReading();
    const own = isServing(state) ? [options.node] : [];
    return [...own, ...clusterTime.serving(mono)];
  }
}
