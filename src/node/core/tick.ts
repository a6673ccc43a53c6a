/**
 * The periodic tasks of a node, which run at every tick even when no message arrives: recording changes of the clock, clock gossip, handing
 * over when the leader has no time, publishing checkpoints, and committing spooled records.
 */

import { isServing } from '#clock/core/peer-relation.js';
import { logIndex, nodeId } from '#raft/types.js';
import { type ClockReading, NS_PER_S } from '#base/time/types.js';
import { memberOf, votersOf } from '#evidence/members/membership.js';
import { ClockHandover } from './cluster-time/clock-handover.js';
import { ClockStateMonitor, type ClockChange } from './cluster-time/clock-monitor.js';
import { Denials, type Denial } from './sessions/denials.js';
import { LogReads, type Reader } from './sessions/log-reads.js';
import { FormerLedgerRemoval } from './catch-up/former-ledger.js';
import { impairmentsOf } from './health/impairments.js';
import { IdleEntryTimer } from './proposing/idle-entry.js';
import { aloneRefusal } from './recovery/survivor.js';
import type { NodeContext } from './components.js';
import { StallTimer } from './health/stall-timer.js';
import { whyUnpublished } from './health/publication-monitor.js';

/** A signer process that is restarted, or a token that is plugged in again at once, is not worth an election. */
const SIGNER_HANDOVER_AFTER = 10n * NS_PER_S;

export class PeriodicTasks {
  readonly #node: NodeContext;
  readonly #clockMonitor: ClockStateMonitor;
  readonly #clockHandover = new ClockHandover();
  readonly #publicationTimer = new StallTimer();
  readonly #idleEntry = new IdleEntryTimer();
  readonly #denials: Denials;
  readonly #logReads: LogReads;
  readonly #formerRemoval: FormerLedgerRemoval;
  #hasBeenReady = false;
  #hasHandedOverForSigner = false;

  constructor(node: NodeContext) {
    const { env, components } = node;
    this.#node = node;
    this.#clockMonitor = new ClockStateMonitor(env.logger);
    this.#denials = new Denials(env.mono, (denial, count) =>
      components().nodeCommands.accessDenied(denial, count),
    );
    this.#logReads = new LogReads(env.mono, (reader, count, done) =>
      components().nodeCommands.logRead(reader, count, done),
    );
    this.#formerRemoval = new FormerLedgerRemoval(env.storage.ledger, env.logger);
  }

  /** Records that a caller was refused. */
  denied(denial: Denial): void {
    this.#denials.add(denial);
  }

  /** Records that a person read other people's data. */
  logRead(reader: Reader): void {
    this.#logReads.add(reader);
  }

  /** Called when the clock reports a change of its state. */
  clockChanged(change: ClockChange): void {
    const { env, components } = this.#node;
    this.#clockMonitor.changed(change, env.clockReading(), components().nodeCommands);
  }

  run(): void {
    const { env, condition, clusterTime, clockGossip, leapMonitor, lastKnown, spool } = this.#node;
    const { replica, publication, catchUp, caughtUp, raft, stateMachine, nodeCommands, members, erasures } =
      this.#node.components();
    const isLeader = raft.status().role === 'leader';
    const reading = env.clockReading();
    this.#clockMonitor.check(reading, nodeCommands);
    // A disruption is dated by the time before it, also if this thread stood still until the clock had another time.
    if (!this.#clockMonitor.isAheadOfRecords(reading)) lastKnown.update(reading);
    if (raft.status().leader !== null) caughtUp.check();
    // The approval of the list may be among what is still to be applied.
    if (caughtUp.isReached) leapMonitor.check(stateMachine, nodeCommands);
    const stamps = clusterTime.stamps(replica.appliedTime);
    clockGossip.send(reading, stamps, members.peers());
    this.#handOver(isLeader && !stamps, reading);
    this.#superviseSigner(isLeader);
    this.#checkPublication();
    publication.tick(this.#node.signer.logKeyLatency);
    replica.tick();
    const { names } = stateMachine.register();
    // A survivor with a gap can make no backup. Without a newer snapshot, the second member begins with that of the backup and replays all
    // entries since, so that no record exists on one disk only until the history has arrived.
    const keepsOldSnapshot = !catchUp.ledgerComplete && aloneRefusal(stateMachine) !== null;
    catchUp.tick(isLeader && !keepsOldSnapshot, names.erasure?.index);
    erasures.carryOut({
      names,
      publishedSize: publication.publishedSize,
      hasBodies: catchUp.hasBodies,
      eraseBodies: (hashes) => replica.erase(hashes),
      giveUpLog: (index) => raft.discardUpTo(logIndex(index)),
    });
    this.#node.documents?.tick(caughtUp.isReached);
    if (this.#idleEntry.isDue(stateMachine, isLeader, reading, env.mono())) nodeCommands.checkpoint();
    spool.drain();
    this.#denials.flush();
    this.#logReads.flush();
    this.#formerRemoval.removeIfDue({
      isWhole: catchUp.ledgerComplete && caughtUp.isReached && !condition.diverged,
      publishedSize: publication.publishedSize,
    });
    this.#reportReady();
  }

  /** Logged only once: every later impairment has an alarm of its own. */
  #reportReady(): void {
    const { env, options } = this.#node;
    if (this.#hasBeenReady || impairmentsOf(this.#node).length > 0) return;
    this.#hasBeenReady = true;
    env.logger.notify({ severity: 'info', code: 'READY', message: `${options.node} takes part` });
  }

  #handOver(leadsWithoutTime: boolean, reading: ClockReading): void {
    const { clusterTime, components } = this.#node;
    const { stateMachine, raft } = components();
    const successor = this.#clockHandover.successor(leadsWithoutTime, reading.mono, () => {
      const { current } = stateMachine.membership();
      return clusterTime.serving(reading.mono).filter((id) => memberOf(current, id)?.kind === 'full');
    });
    if (successor !== null) raft.transferLeadership(nodeId(successor), () => undefined);
  }

  /** A leader needs its log key for notices and reports. It hands over once in each outage, since the others may be no better off. */
  #superviseSigner(leads: boolean): void {
    const { signer, components } = this.#node;
    signer.tick();
    const outage = signer.outage('log');
    if (outage === null) this.#hasHandedOverForSigner = false;
    else if (leads && outage > SIGNER_HANDOVER_AFTER && !this.#hasHandedOverForSigner) {
      this.#hasHandedOverForSigner = true;
      components().raft.transferLeadership(null, () => undefined);
    }
  }

  #checkPublication(): void {
    const { env, condition, components } = this.#node;
    const { publication, ledger, stateMachine, raft } = components();
    const { publishedSize } = publication;
    // Without a leader nothing is due; that is reported as an impairment of its own.
    const hasLeader = raft.status().leader !== null;
    const isWaiting = hasLeader && ledger.size - stateMachine.uncovered() > publishedSize;
    if (!this.#publicationTimer.sample({ isWaiting, position: publishedSize }, env.mono()) || !hasLeader) {
      condition.clear('NOT_PUBLISHED');
      return;
    }
    const serving = this.#nodesWithTime();
    const voters = votersOf(stateMachine.membership().current).map(({ id, kind }) => ({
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
