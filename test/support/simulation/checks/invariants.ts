/**
 * Checks the invariants of a simulated cluster (a world) at every step. A violation names the invariant and what contradicted it.
 *
 * Names follow the Raft thesis where it has one. The oracle sees what no node can: every disk, and the true time. All
 * checks are incremental: their cost does not grow with the length of the world.
 */
import { createHash } from 'node:crypto';
import type { LedgerSnapshot, LedgerOrigin, WitnessState } from '#audit/storage.js';
import type { TreeHead } from '#audit/types.js';
import type { StateMachineEvent } from '#state-machine/api.js';
import type { LogBatch } from '#raft/storage.js';
import type { Entry, HardState } from '#raft/types.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';
import { LogOracle } from './log-oracle.js';
import { demand } from '../violation.js';

export { Violation } from '../violation.js';

export interface Disks {
  /** Whether the logs that a crash of every node at this instant would leave, and that are like that, make a quorum. */
  isQuorum(holds: (entries: readonly Entry[]) => boolean): boolean;
  /** An entry was first seen committed. */
  readonly committed?: (entry: Entry) => void;
}

interface Committed {
  readonly entry: Entry;
  readonly by: string;
}

/** What a released outcome says of a clock, and what is true of it. */
export interface Shown {
  /** Least and greatest device clock − UTC(NICT) that the device showed during the audit. */
  readonly low: bigint;
  readonly high: bigint;
  /** How far a fault of the world may have moved the measuring clock unnoticed; 0 while its assumptions held. */
  readonly allowance: bigint;
}

export class Invariants {
  readonly #leaders = new Map<number, string>();
  /** Who led last. */
  #leader: string | null = null;
  #leaderChanges = 0;
  readonly #votes = new Map<string, string>();
  readonly #committed: Committed[] = [];
  readonly #log = new LogOracle();
  readonly #heads = new Map<number, { root: string; by: string }>();
  readonly #snapshots = new Map<number, { state: Uint8Array; size: number; by: string }>();
  readonly #witnesses = new Map<string, WitnessState>();
  readonly #outcomes = new Map<string, string>();
  readonly #lastSequence = new Map<string, number>();
  readonly #terms = new Map<string, number>();
  /** Last index that this node has applied in this life. */
  readonly #applied = new Map<string, number>();
  /** Outcome that a client was told for (session, request): never another one later. */
  readonly #told = new Map<string, string>();
  readonly #commits = new Map<string, number>();
  readonly #disks: Disks;
  /** By node and device: a recovery has held it since its last audit, so that its next number may jump. */
  readonly #mayJump = new Set<string>();
  /** Counts, so that a run can show that it checked something. */
  checks = 0;

  constructor(disks: Disks) {
    this.#disks = disks;
  }

  get commits(): number {
    return this.#committed.length;
  }

  /** How often another node led than before: one that is elected again is no change. */
  get leaderChanges(): number {
    return this.#leaderChanges;
  }

  get leaderTerms(): number {
    return this.#leaders.size;
  }

  get highestTerm(): number {
    return Math.max(0, ...this.#leaders.keys());
  }

  /** Cluster time of the last committed entry. */
  get lastTime(): bigint {
    return this.#committed.at(-1)?.entry.time ?? 0n;
  }

  committedTime(index: number): bigint {
    return this.#committed[index - 1]?.entry.time ?? 0n;
  }

  committedPayload(index: number): Uint8Array | undefined {
    return this.#committed[index - 1]?.entry.payload;
  }

  /** ElectionSafety: at most one leader a term, over all history. LeaderVotedForItself, durably. */
  ledBy(node: string, term: number, durable: HardState): void {
    this.checks += 1;
    const other = this.#leaders.get(term);
    demand(
      other === undefined || other === node,
      'ElectionSafety',
      () => `${String(other)} and ${node} led term ${term}`,
    );
    this.#leaders.set(term, node);
    if (this.#leader !== null && this.#leader !== node) this.#leaderChanges += 1;
    this.#leader = node;
    demand(
      durable.term === term && durable.vote === node,
      'LeaderVotedForItself',
      () => `${node} leads ${term}; on its disk is term ${durable.term}, vote ${String(durable.vote)}`,
    );
  }

  /** A process started: it applies again from its snapshot on. */
  born(node: string): void {
    this.#applied.delete(node);
  }

  /**
   * The disk was replaced by an empty one: a node that starts on it is another incarnation, whose votes nobody counts.
   */
  emptied(node: string): void {
    this.lost(node);
    this.#terms.delete(node);
    for (const key of this.#votes.keys()) if (key.startsWith(`${node}/`)) this.#votes.delete(key);
  }

  /** A fault took entries from the disk that the node had acknowledged: its log is shorter now. */
  lost(node: string): void {
    this.#commits.delete(node);
  }

  /**
   * InstallOnlyForward, SnapshotIsCommitted: a snapshot takes the place of what a node had applied only if it holds more,
   * and it holds nothing but what is committed.
   * @param before the last entry that the ledger on its disk holds
   */
  installed(node: string, { appliedIndex, appliedTerm }: LedgerOrigin, before: number): void {
    this.checks += 1;
    const applied = Math.max(before, this.#applied.get(node) ?? 0);
    demand(
      appliedIndex > applied,
      'InstallOnlyForward',
      () => `${node} had applied ${applied} and takes a snapshot of ${appliedIndex}`,
    );
    const last = this.#committed[appliedIndex - 1]?.entry;
    demand(
      last?.term === appliedTerm,
      'SnapshotIsCommitted',
      () =>
        `${node} takes a snapshot of entry ${appliedIndex}, term ${appliedTerm}: ${String(last?.term)} is committed`,
    );
    this.#applied.delete(node);
    // It has no record any more of which audits it has seen.
    for (const key of this.#lastSequence.keys())
      if (key.startsWith(`${node}/`)) this.#lastSequence.delete(key);
  }

  /** TrimBelowLedgers: what a log gives up stands in its own ledger, on disk, and in those of a quorum. */
  trimmed(node: string, to: number, ledger: number, isInMost: boolean): void {
    this.checks += 1;
    demand(
      ledger >= to && isInMost,
      'TrimBelowLedgers',
      () =>
        `${node} trims its log up to ${to}, its ledger holds ${ledger}; in those of a quorum: ${isInMost}`,
    );
  }

  /** LinearizableRead: all that anyone had applied when a read began is applied where, and when, it is answered. */
  read(node: string, floor: number, index: number, applied: number): void {
    this.checks += 1;
    demand(
      index >= floor && applied >= index,
      'LinearizableRead',
      () => `${node} reads at ${index} and has applied ${applied}; ${floor} were applied when it was asked`,
    );
  }

  /** LeaderAppendOnly: asked of a write before it begins. */
  writes(node: string, batch: LogBatch, role: string, term: number): void {
    this.checks += 1;
    demand(
      // A write of another term says so.
      role !== 'leader' || batch.truncateFrom === undefined || (batch.hardState?.term ?? term) !== term,
      'LeaderAppendOnly',
      () => `${node} leads ${term} and cuts its log from ${String(batch.truncateFrom)} on`,
    );
  }

  /** OneVote, TermMonotone, LogMatching, TermsAscend, LeaderCompleteness: on what is durable. */
  durable(node: string, batch: LogBatch, state: HardState, entries: readonly Entry[]): void {
    this.checks += 1;
    const last = this.#terms.get(node) ?? 0;
    demand(state.term >= last, 'TermMonotone', () => `${node} went from term ${last} back to ${state.term}`);
    this.#terms.set(node, state.term);
    this.#vote(node, state);
    this.#log.appended(node, batch.entries, entries);
    for (const entry of batch.entries) {
      demand(
        entry.term <= state.term,
        'TermsAscend',
        () => `${node} stores entry ${entry.index} of term ${entry.term} in term ${state.term}`,
      );
      if (entry.kind === 'noop' && this.#leaders.get(entry.term) === node)
        this.#complete(node, entry, entries);
    }
    if (batch.truncateFrom !== undefined) this.#cut(node, batch.truncateFrom, entries);
    const commit = this.#commits.get(node) ?? 0;
    demand(
      state.commit >= commit,
      'CommitMonotone',
      () => `${node} stores commit ${state.commit} after ${commit}`,
    );
    this.#commits.set(node, state.commit);
  }

  #vote(node: string, state: HardState): void {
    if (state.vote === null) return;
    const key = `${node}/${state.term}`;
    const before = this.#votes.get(key);
    demand(
      before === undefined || before === state.vote,
      'OneVote',
      () => `${node} voted for ${String(before)} and ${String(state.vote)} in term ${state.term}`,
    );
    this.#votes.set(key, state.vote);
  }

  /** LeaderCompleteness: what was committed in earlier terms is in the log of a leader that opens its term. */
  #complete(node: string, noop: Entry, entries: readonly Entry[]): void {
    this.checks += 1;
    const known = this.#log.committedBefore(noop.term);
    if (known === null) return;
    // Log matching: the same entry there means the same log up to there. What a snapshot holds leaves a hole.
    const isInSnapshot = known.index <= entries.length && entries[known.index - 1] === undefined;
    demand(
      isInSnapshot || entries[known.index - 1]?.term === known.term,
      'LeaderCompleteness',
      () => `${node} leads ${noop.term} without entry ${known.index} of term ${known.term}`,
    );
  }

  /** CommittedStays: a log that is cut below what is committed leaves it on a majority of the other disks. */
  #cut(node: string, from: number, entries: readonly Entry[]): void {
    const known = this.#committed[from - 1]?.entry;
    if (known === undefined || entries[from - 1]?.term === known.term) return;
    demand(
      this.#isHeld(known),
      'CommittedStays',
      () => `${node} cut its log at ${from}, which is committed, and no quorum holds it any more`,
    );
  }

  #isHeld({ index, term }: Entry): boolean {
    return this.#disks.isQuorum((entries) => {
      const entry = entries[index - 1];
      // What came as a snapshot leaves no entry behind, and is held.
      return entry === undefined ? index <= entries.length : entry.term === term;
    });
  }

  /**
   * StateMachineSafety and CommittedImmutable: what one node applies at an index, every node applies there.
   * CommittedOnQuorum: at that moment the entry is on the durable storage of a majority.
   * AppliedInOrder: no node leaves an entry out.
   */
  applied(node: string, entry: Entry, term: number): void {
    this.checks += 1;
    const previous = this.#applied.get(node);
    demand(
      previous === undefined || entry.index === previous + 1,
      'AppliedInOrder',
      () => `${node} applied ${entry.index} after ${String(previous)}`,
    );
    this.#applied.set(node, entry.index);
    const known = this.#committed[entry.index - 1];
    if (known !== undefined) {
      demand(
        known.entry === entry || sameEntry(known.entry, entry),
        'StateMachineSafety',
        () => `${node} and ${known.by} applied different entries at ${entry.index}`,
      );
      return;
    }
    this.#commit(node, entry, term);
  }

  #commit(node: string, entry: Entry, term: number): void {
    const before = this.#committed.at(-1)?.entry;
    demand(
      entry.index === this.#committed.length + 1,
      'NoGap',
      () => `${node} applied ${entry.index} while only ${this.#committed.length} were committed`,
    );
    demand(
      before === undefined || (before.time <= entry.time && before.term <= entry.term),
      'ClusterTimeMonotone',
      () => `entry ${entry.index} is stamped ${entry.time}, the one before ${String(before?.time)}`,
    );
    demand(
      this.#isHeld(entry),
      'CommittedOnQuorum',
      () => `${node} applied entry ${entry.index} of term ${entry.term}, which no quorum held on its disks`,
    );
    this.#disks.committed?.(entry);
    this.#committed.push({ entry, by: node });
    this.#log.committed(entry, term);
  }

  /** OneRoot: one root a size, on every node, for ever. */
  boundary(node: string, head: TreeHead): void {
    this.checks += 1;
    const root = hexOf(head.root);
    const known = this.#heads.get(head.size);
    demand(
      known === undefined || known.root === root,
      'OneRoot',
      () => `${node} and ${String(known?.by)} computed different roots at size ${head.size}`,
    );
    if (known === undefined) this.#heads.set(head.size, { root, by: node });
  }

  /** OneState: the replicated state after an entry is the same bytes on every node. */
  snapshot(
    node: string,
    { appliedIndex, state, size }: Pick<LedgerSnapshot, 'appliedIndex' | 'state' | 'size'>,
  ): void {
    this.checks += 1;
    const known = this.#snapshots.get(appliedIndex);
    demand(
      known === undefined || (known.size === size && equalBytes(known.state, state)),
      'OneState',
      () => `${node} and ${String(known?.by)} hold different states after entry ${appliedIndex}`,
    );
    if (known === undefined) this.#snapshots.set(appliedIndex, { state, size, by: node });
  }

  /** WitnessMonotone: a witness never goes back, and never signs two roots of one size. */
  witness(node: string, state: WitnessState): void {
    this.checks += 1;
    const before = this.#witnesses.get(node);
    demand(
      before === undefined || state.size >= before.size,
      'WitnessMonotone',
      () => `${node} saved size ${state.size} after ${String(before?.size)}`,
    );
    demand(
      before?.size !== state.size || equalBytes(before.root, state.root),
      'WitnessMonotone',
      () => `${node} saved two roots of size ${state.size}`,
    );
    this.#witnesses.set(node, state);
  }

  /** WitnessBeforeLine: a node signs only what its durable witness covers. */
  signs(node: string, newest: number): void {
    this.checks += 1;
    const saved = this.#witnesses.get(node)?.size ?? 0;
    demand(
      newest <= saved,
      'WitnessBeforeLine',
      () => `${node} signed ${newest}, its witness holds ${saved}`,
    );
  }

  /** OnlyOrdered; SequenceWithoutGap, OneOutcome: audits of a device are 1…n but for a recovery, each with one outcome, on every node. */
  event(node: string, event: StateMachineEvent): void {
    if (event.kind === 'measured') {
      const { device, sequence, outcome } = event.audit;
      const nodeKey = `${node}/${device}`;
      const last = this.#lastSequence.get(nodeKey);
      const mayJump = this.#mayJump.delete(nodeKey);
      this.checks += 1;
      demand(
        last === undefined || sequence <= last + 1 || mayJump,
        'SequenceWithoutGap',
        () => `${device}: ${sequence} after ${String(last)} on ${node}`,
      );
      this.#lastSequence.set(nodeKey, Math.max(last ?? 0, sequence));
      if (outcome !== null) this.#decided(node, device, sequence, outcome.kind);
    } else if ('device' in event && event.device.held === true) {
      this.#mayJump.add(`${node}/${event.device.id}`);
    } else if (event.kind === 'membershipAnomaly') {
      demand(
        false,
        'OnlyOrdered',
        () => `${node} applied a configuration that nobody ordered: ${event.detail}`,
      );
    } else if (event.kind === 'issued' || event.kind === 'voided') {
      this.#decided(node, event.audit.device, event.audit.sequence, event.kind);
    }
  }

  #decided(node: string, device: string, sequence: number, outcome: string): void {
    this.checks += 1;
    const key = `${device}/${sequence}`;
    const known = this.#outcomes.get(key);
    demand(
      known === undefined || known === outcome,
      'OneOutcome',
      () => `${key} is ${String(known)} and, on ${node}, ${outcome}`,
    );
    this.#outcomes.set(key, outcome);
  }

  /**
   * HonestInterval: the interval that a released outcome states contains the clock that the device showed.
   * PassWithinLimit: a released pass never belongs to a clock outside the limit.
   * OneAnswer: a request of a session is never answered in two ways.
   */
  outcome(client: string, message: OutcomeMessage, shown: Shown | null, limit: bigint): void {
    this.checks += 1;
    if (message.sequence === 0) return;
    this.#oneAnswer(client, message);
    // A device that showed several clocks in one audit is judged by one of them.
    if (shown?.low !== shown?.high || shown === null) return;
    const { allowance } = shown;
    const truth = shown.low;
    if (message.verdict === 'pass' && message.receipt.length > 0) {
      demand(
        message.low - allowance <= truth && truth <= message.high + allowance,
        'HonestInterval',
        () => `outcome ${message.sequence} states [${message.low}, ${message.high}], the truth is ${truth}`,
      );
      demand(
        truth < limit + allowance && truth > -limit - allowance,
        'PassWithinLimit',
        () => `a pass was released for a clock that was ${truth} ns off`,
      );
    }
  }

  #oneAnswer(client: string, message: OutcomeMessage): void {
    const key = `${client}/${message.request}`;
    const said = `${message.sequence} ${message.verdict} ${message.low} ${message.high} ${String(message.voided)}`;
    const known = this.#told.get(key);
    demand(
      known === undefined || known === said,
      'OneAnswer',
      () => `${key}: ${String(known)}, then ${said}`,
    );
    this.#told.set(key, said);
  }

  /** A digest of everything that happened, for comparing two runs of one seed. */
  digest(): string {
    const hash = createHash('sha256');
    for (const { entry, by } of this.#committed)
      hash.update(`${entry.index} ${entry.term} ${entry.time} ${by}\n`).update(entry.payload);
    for (const [size, head] of this.#heads) hash.update(`${size} ${head.root}\n`);
    for (const [key, outcome] of this.#outcomes) hash.update(`${key} ${outcome}\n`);
    for (const [key, said] of this.#told) hash.update(`${key} ${said}\n`);
    return hash.digest('hex');
  }
}

const sameEntry = (a: Entry, b: Entry): boolean =>
  a.term === b.term && a.kind === b.kind && a.time === b.time && equalBytes(a.payload, b.payload);
