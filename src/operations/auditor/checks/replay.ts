/**
 * Replays the consensus log through the state machine and compares the result with the ledger. The replay must reproduce every stored leaf,
 * the state in the ledger snapshot byte for byte, and every tree that this node cosigned or that was published.
 *
 * It starts from the genesis or, if the log was trimmed, from the snapshot that the node keeps for its peers. That snapshot need not be
 * trusted: the log has a record of its digest under a published checkpoint, and the replay must reproduce that record.
 *
 * The stored commit index is only a lower bound, because it is written lazily. Raft entries beyond it are replayed only as far as a stored,
 * cosigned or published tree shows that they were committed.
 */

import type { RecordedState } from '#audit/kept-snapshot.js';
import type { LedgerSnapshot, LedgerStore, WitnessState } from '#audit/storage.js';
import { TreeEdge } from '#audit/tree.js';
import type { TreeHead } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import { bootstrapStateMachine, restoreStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { readStateDigestRecord } from '#evidence/log/audit-records.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import { leafHash } from '#evidence/log/merkle.js';
import { damage, gap, type AuditFinding } from '../audit-report.js';
import { outlineOf, readEntries, type ConsensusLog } from '../offline/consensus-log.js';
import type { Entry } from '#raft/types.js';

export interface ReplayOptions {
  readonly log: ConsensusLog;
  readonly store: Pick<LedgerStore, 'readCheckpoint'>;
  readonly genesis: Genesis;
  /** The tree head computed from the ledger's stored leaves. */
  readonly stored: TreeHead;
  readonly witness: WitnessState | null;
  readonly snapshot: LedgerSnapshot | null;
  /** The snapshot that the node keeps for its peers. */
  readonly kept: RecordedState | null;
  /** Size of the newest verified checkpoint. */
  readonly published: number;
  /** Called for every leaf that the log makes, in order. */
  readonly leaf: (index: number, leaf: Uint8Array) => void;
}

export interface ReplayResult {
  readonly head: TreeHead;
  /** The last entry before the replay, if the log was trimmed; 0 if the replay started from the genesis. */
  readonly beganAfter: number;
  readonly appliedIndex: number;
  readonly lastIndex: number;
  readonly findings: readonly AuditFinding[];
  /** Hashes (hex) of bodies made after the snapshot, which the ledger may not have written yet. */
  readonly unwrittenBodies: ReadonlySet<string>;
}

interface Target extends TreeHead {
  readonly what: string;
  readonly code: string;
}

/** @throws StoreError when the log cannot be read */
export async function replayLog(options: ReplayOptions): Promise<ReplayResult> {
  const { hardState, firstIndex, lastIndex } = await outlineOf(options.log);
  const start = firstIndex === 1 ? startFromGenesis(options.genesis) : startFromSnapshot(options, firstIndex);
  if ('code' in start) return notReplayed(options.stored, firstIndex - 1, lastIndex, start);
  const replay = new Replay(options, start, await targetsOf(options));
  const mustApply = Math.max(hardState.commit, options.snapshot?.appliedIndex ?? 0);
  while (replay.appliedIndex < lastIndex && (replay.appliedIndex < mustApply || replay.isShort)) {
    for (const entry of await readEntries(options.log, replay.appliedIndex + 1, lastIndex)) {
      if (replay.appliedIndex >= mustApply && !replay.isShort) break;
      replay.apply(entry);
    }
  }
  return replay.result(lastIndex);
}

interface ReplayStart {
  readonly stateMachine: StateMachine;
  readonly edge: TreeEdge;
  readonly appliedIndex: number;
  readonly appliedTime: bigint;
  /** The initial records, which no log entry produces. */
  readonly leaves: readonly Uint8Array[];
  /** The record that proves this state, which the replay must reproduce; null when starting from the genesis. */
  readonly proof: Pick<RecordedState, 'leaf' | 'leafIndex'> | null;
}

const deps = { verifier: nodeVerifier, statements: statementCodec };

function startFromGenesis(genesis: Genesis): ReplayStart {
  const { authority: stateMachine, leaves } = bootstrapStateMachine(genesis, deps);
  return { stateMachine, leaves, edge: new TreeEdge(), appliedIndex: 0, appliedTime: 0n, proof: null };
}

function startFromSnapshot(
  { kept, genesis, published, stored }: ReplayOptions,
  firstIndex: number,
): ReplayStart | AuditFinding {
  const isReached = kept !== null && kept.index + 1 >= firstIndex;
  if (!isReached || kept.leafIndex >= Math.min(published, stored.size)) {
    const detail = `the log was trimmed up to entry ${firstIndex - 1}, and no published snapshot is kept from which it could be replayed; the records themselves are checked by tiles and checkpoints`;
    return gap('logBegins', 'raft', detail);
  }
  const { index, size, edge, state, leaf, leafIndex } = kept;
  const record = readStateDigestRecord(leaf);
  if (record?.index !== index + 1 || record.size !== size || !equalBytes(record.state, sha256(state)))
    return damage('snapshotDamaged', 'kept snapshot', 'its state does not match its record');
  return {
    stateMachine: restoreStateMachine(state, genesis, deps),
    edge: TreeEdge.restore(size, edge),
    appliedIndex: index,
    appliedTime: record.time,
    leaves: [],
    proof: { leaf, leafIndex },
  };
}

const notReplayed = (
  head: TreeHead,
  beganAfter: number,
  lastIndex: number,
  finding: AuditFinding,
): ReplayResult => ({
  head,
  beganAfter,
  appliedIndex: beganAfter,
  lastIndex,
  findings: [finding],
  unwrittenBodies: new Set(),
});

class Replay {
  readonly findings: AuditFinding[] = [];
  appliedIndex: number;
  readonly #options: ReplayOptions;
  readonly #start: ReplayStart;
  readonly #stateMachine: StateMachine;
  readonly #edge: TreeEdge;
  /** Sorted by descending size. */
  readonly #targets: Target[];
  readonly #unwrittenBodies = new Set<string>();

  constructor(options: ReplayOptions, start: ReplayStart, targets: readonly Target[]) {
    this.#options = options;
    this.#start = start;
    this.#stateMachine = start.stateMachine;
    this.#edge = start.edge;
    this.appliedIndex = start.appliedIndex;
    // Smaller trees were compared with the stored leaves.
    this.#targets = targets.filter(({ size }) => size > this.#edge.size).sort((a, b) => b.size - a.size);
    for (const leaf of start.leaves) this.#append(leaf);
    this.#compareSnapshot(start.appliedTime);
  }

  /** True while there is a known tree that the replay has not reached. */
  get isShort(): boolean {
    return this.#targets.length > 0;
  }

  apply(entry: Entry): void {
    this.appliedIndex = entry.index;
    const given = toApplicableEntry(entry);
    if (given !== null) {
      const { leaves, bodies } = this.#stateMachine.apply(given, this.#edge.size);
      for (const leaf of leaves) this.#append(leaf);
      if (given.index > (this.#options.snapshot?.appliedIndex ?? 0)) {
        for (const { hash } of bodies) this.#unwrittenBodies.add(hexOf(hash));
      }
    }
    this.#compareSnapshot(entry.time);
  }

  result(lastIndex: number): ReplayResult {
    for (const { what } of this.#targets) {
      const detail = `the log leads to a tree of only ${this.#edge.size} leaves; copy the directory of a stopped node`;
      this.findings.push(gap('behind', what, detail));
    }
    const { snapshot } = this.#options;
    if (snapshot !== null && this.appliedIndex < snapshot.appliedIndex) {
      this.findings.push(gap('behind', 'image', `the log ends at entry ${lastIndex}, the image is later`));
    }
    return {
      head: { size: this.#edge.size, root: this.#edge.root() },
      beganAfter: this.#start.appliedIndex,
      appliedIndex: this.appliedIndex,
      lastIndex,
      findings: this.findings,
      unwrittenBodies: this.#unwrittenBodies,
    };
  }

  #append(leaf: Uint8Array): void {
    const index = this.#edge.size;
    this.#edge.append(leafHash(leaf), () => undefined);
    this.#options.leaf(index, leaf);
    const { proof } = this.#start;
    if (index === proof?.leafIndex && !equalBytes(leaf, proof.leaf))
      this.findings.push(
        damage('snapshotDamaged', 'kept snapshot', 'replaying the log gives another record of its state'),
      );
    for (;;) {
      const target = this.#targets.at(-1);
      if (target === undefined || target.size > this.#edge.size) return;
      this.#targets.pop();
      if (equalBytes(target.root, this.#edge.root())) continue;
      this.findings.push(
        damage(target.code, target.what, 'replaying the log gives another tree of this size'),
      );
    }
  }

  #compareSnapshot(time: bigint): void {
    const { snapshot } = this.#options;
    if (snapshot === null || snapshot.appliedIndex !== this.appliedIndex) return;
    const report = (detail: string): unknown => this.findings.push(damage('imageDamaged', 'image', detail));
    if (snapshot.size !== this.#edge.size)
      report(`it has ${snapshot.size} leaves, the replayed log ${this.#edge.size}`);
    if (this.appliedIndex > 0 && snapshot.appliedTime !== time) report('its time is not that of its entry');
    if (!equalBytes(snapshot.state, this.#stateMachine.snapshot()))
      report('its state is not that of the replayed log');
  }
}

/** The tree heads that the replay must pass through. */
async function targetsOf({ store, stored, witness }: ReplayOptions): Promise<readonly Target[]> {
  const targets: Target[] = [];
  if (stored.size > 0)
    targets.push({ ...stored, what: `ledger of ${stored.size} leaves`, code: 'ledgerMismatch' });
  if (witness !== null) {
    targets.push({ ...witness, what: `witness of size ${witness.size}`, code: 'witnessMismatch' });
  }
  // Checkpoints within the stored tree were compared with it.
  for (let size = stored.size + 1; ;) {
    const note = await checkpointFrom(store, size);
    const checkpoint = note === null ? null : (readCheckpoint(note)?.checkpoint ?? null);
    if (checkpoint === null || checkpoint.size < size) return targets;
    targets.push({
      ...checkpoint,
      what: `checkpoint of size ${checkpoint.size}`,
      code: 'checkpointMismatch',
    });
    size = checkpoint.size + 1;
  }
}

/** Null also on a read error, which the verification of the ledger has reported already. */
function checkpointFrom(
  store: Pick<LedgerStore, 'readCheckpoint'>,
  size: number,
): Promise<Uint8Array | null> {
  return new Promise((resolve) => {
    store.readCheckpoint(size, (error, note) => resolve(error === null ? (note ?? null) : null));
  });
}
