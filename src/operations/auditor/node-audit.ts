/**
 * Verifies a node's whole log from outside, for an auditor who runs `taactl audit verify`. The verification
 * of an archive uses the same code, with the archive in place of the node. ("Audit" here means the audit of
 * the log, and not that of a clock.)
 *
 * Only the auditor's own genesis is trusted, and nothing that the node says. Every record is downloaded,
 * checked against the rules (./checks), and hashed again. The resulting root must be the one that a majority
 * of the sites signed. The other nodes must hold the same history: a smaller checkpoint is compared with the
 * computed tree directly, and a larger one is linked to it by a consistency proof.
 *
 * A finding is either `damage`, which shows that something is wrong, or a `gap`, which says that something
 * could not be checked.
 */

import { checkBody } from '#audit/fill.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { TreeEdge } from '#audit/tree.js';
import type { TreeHead } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { verifyCheckpoint, type Checkpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import { leafHash, verifyConsistency, verifyInclusion } from '#evidence/log/merkle.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  uncheckedBodiesFindings,
  newerVersionFindings,
  damage,
  gap,
  bodyMismatchFinding,
  rootMismatchFinding,
  verdictOf,
  type AuditFinding,
  type AuditReport,
} from './audit-report.js';
import { KeptCheckpoints, type KeptCheckpoint } from './checks/kept-checkpoints.js';
import { membersOf } from '../cluster-client/checkpoint-members.js';
import type { Log } from '../cluster-client/log/log.js';
import type { ProgressCallback } from './progress.js';
import { RecordChecks } from './checks/record-checks.js';
import type { Precheck } from './checks/precheck.js';
import type { StateFile } from './state/file.js';
import { isPrefix, StateKeeper } from './state/keeper.js';
import { CheckPool, runAhead } from './threads/pool.js';

export interface NodeAuditOptions {
  readonly genesis: Genesis;
  /** The node whose whole log is downloaded. */
  readonly primary: { readonly node: string; readonly reader: Log };
  readonly others: readonly { readonly node: string; readonly reader: Log }[];
  /** Checkpoints that the auditor has kept from earlier. The log must still contain the tree of each. */
  readonly earlier: readonly KeptCheckpoint[];
  /** The primary node could not prove that it is current. */
  readonly isPossiblyOld?: boolean;
  /** Called for every leaf. */
  readonly progress?: ProgressCallback;
  /**
   * Holds the progress of an earlier run. The verification continues from there, and keeps the file up to
   * date. The file's genesis must be the trusted one.
   */
  readonly state?: StateFile | undefined;
  /** The number of worker threads; by default one for each core. */
  readonly threads?: number | undefined;
  /** Returns monotonic milliseconds, which time the periodic saving of `state`. */
  readonly now?: () => number;
}

/** The newest checkpoint of another node. */
interface OtherHead {
  readonly node: string;
  readonly reader: Log;
  readonly checkpoint: Checkpoint;
}

export interface NodeAuditReport extends AuditReport {
  /** The other nodes whose newest checkpoint was held against the verified tree, whatever the result. */
  readonly comparedWith: readonly string[];
}

/** @throws RpcError when the primary node cannot be read */
export async function auditNode(options: NodeAuditOptions): Promise<NodeAuditReport> {
  const audit = new NodeAudit(options);
  return audit.run();
}

class NodeAudit {
  readonly #options: NodeAuditOptions;
  readonly #checks: RecordChecks;
  readonly #earlier: KeptCheckpoints;
  readonly #findings: AuditFinding[] = [];
  readonly #keeper: StateKeeper | null;
  /** The Merkle tree over the leaves that have been verified so far, of which only the right edge is kept. */
  #edge = new TreeEdge();
  /**
   * The size and root of the tree at a point within the log. The node's proofs are tested against this head.
   */
  #sample: TreeHead | null = null;
  /** The heads that the computed tree must match when it reaches their size, sorted by descending size. */
  #targets: (TreeHead & { readonly where: string; readonly code: string })[] = [];

  constructor(options: NodeAuditOptions) {
    this.#options = options;
    this.#checks = new RecordChecks(options.genesis);
    this.#keeper = options.state === undefined ? null : new StateKeeper(options.state, options.now);
    this.#earlier = new KeptCheckpoints([...options.earlier, ...(this.#keeper?.kept ?? [])]);
  }

  async run(): Promise<NodeAuditReport> {
    const { primary, others } = this.#options;
    const { note: newestNote, members } = await primary.reader.checkpoint();
    const newest = this.#verifyCheckpoint(`${primary.node}: newest checkpoint`, newestNote, members);
    const followed = newest === null ? null : membersOf(this.#options.genesis, members, newestNote);
    const former = followed?.ok === true ? followed.membership.former.map(({ id }) => id) : [];
    const heads = (
      await Promise.all(others.map((other) => this.#otherHead(other, former.includes(other.node))))
    ).filter((head) => head !== undefined);
    const comparedWith: string[] = [];
    if (newest !== null) {
      this.#addTarget(newest, `${primary.node}: checkpoint of size ${newest.size}`, 'rootMismatch');
      for (const head of heads) {
        if (head !== null && head.checkpoint.size <= newest.size) {
          this.#addTarget(
            head.checkpoint,
            `${head.node}: checkpoint of size ${head.checkpoint.size}`,
            'fork',
          );
        }
      }
      await this.#resume(newest);
      await this.#download(newest, newestNote);
      if (this.#edge.size < newest.size) {
        const detail = `it published ${newest.size} leaves but gives no more than these; name another node first in --endpoints`;
        this.#addFinding(gap('leavesWithheld', `${primary.node}: leaf ${this.#edge.size}`, detail));
      }
      this.#findings.push(...newerVersionFindings(this.#checks));
      const isWhole = equalBytes(this.#edge.root(), newest.root);
      const fault = isWhole ? this.#checks.faultAtEnd(newest) : null;
      if (fault !== null) this.#addFinding(damage('leafRefused', `leaf ${newest.size - 1}`, fault));
      await this.#bodies(heads.filter((head) => head !== null));
      for (const head of heads) {
        if (head !== null && (await this.#finishComparison(head, newest))) comparedWith.push(head.node);
      }
      await this.#checkProofService(newest);
    }
    this.#compareEarlier(newest === null ? [] : heads);
    if (this.#options.isPossiblyOld === true) {
      const detail = `it cannot prove that it is current, so the records from ${this.#edge.size} on may be missing`;
      this.#addFinding(gap('possiblyOld', primary.node, detail));
    }
    const isShorter = this.#edge.size < Math.max(newest?.size ?? 0, this.#earlier.size);
    return {
      verdict: verdictOf(this.#findings),
      head: { size: this.#edge.size, root: this.#edge.root() },
      published: newest?.size ?? 0,
      ...(newest === null || isShorter ? {} : { checkpoint: newestNote }),
      records: this.#checks.counts,
      findings: this.#findings,
      comparedWith,
      ...(this.#keeper === null ? {} : { state: this.#keeper.report }),
    };
  }

  /**
   * Reports the auditor's earlier checkpoints that do not fit the verified tree.
   * @param heads the newest checkpoints of the other nodes, with null where a node did not answer
   */
  #compareEarlier(heads: readonly (OtherHead | null)[]): void {
    const { size } = this.#edge;
    const { node } = this.#options.primary;
    const policyAt = (at: number): CheckpointPolicy => this.#checks.policyAt(at);
    const answered = [node, ...heads.flatMap((head) => head?.node ?? [])];
    const haveAllAnswered =
      !heads.includes(null) && policyAt(size).nodes.every(({ name }) => answered.includes(name));
    const findings = this.#earlier.findings(size, this.#checks, (kept) => {
      const covers = `it covers ${kept.size} leaves, the verified tree has only ${size}`;
      const keep = 'Keep this checkpoint: it is the proof';
      // One node may lag behind. But a quorum signed the kept checkpoint, so if all members have a smaller
      // tree, the log was rolled back.
      return haveAllAnswered && heads.every((head) => head !== null && head.checkpoint.size < kept.size)
        ? damage('rolledBack', kept.name, `${covers}, and no node has it any more. ${keep}`)
        : gap('beyondLog', kept.name, `${covers}: ${node} is behind, or the log was rolled back. ${keep}`);
    });
    for (const finding of findings) this.#addFinding(finding);
  }

  /** Skips the part of the log that an earlier run has verified, if the state file allows that. */
  async #resume(newest: Checkpoint): Promise<void> {
    const { reader } = this.#options.primary;
    const log = { head: newest, consistencyProof: reader.consistencyProof.bind(reader) };
    const verified = await this.#keeper?.resume(this.#checks, log, [
      ...this.#earlier.heads,
      ...this.#targets,
    ]);
    if (verified == null) return;
    this.#edge = verified;
    this.#sample = { size: verified.size, root: verified.root() };
    this.#earlier.skipTo(verified.size);
    this.#targets = this.#targets.filter(({ size }) => size > verified.size);
  }

  async #download(newest: Checkpoint, note: Uint8Array): Promise<void> {
    const { genesis, primary, threads } = this.#options;
    const pool = new CheckPool(genesis, this.#checks, threads);
    const batches = inBatches(primary.reader.leaves(this.#edge.size, newest.size));
    try {
      for await (const [leaves, known] of runAhead(batches, pool.depth, (batch) => pool.precheck(batch))) {
        leaves.forEach((leaf, at) => this.#take(leaf, known[at] ?? null, newest.size));
        if (this.#keeper?.isDue === true || this.#edge.size === newest.size)
          await this.#saveState(newest, note);
      }
    } finally {
      await pool.close();
    }
  }

  #take(leaf: Uint8Array, known: Precheck | null, total: number): void {
    const index = this.#edge.size;
    const hash = leafHash(leaf);
    this.#edge.append(hash, () => undefined);
    if (this.#edge.size === Math.max(1, Math.floor(total / 2))) {
      this.#sample = { size: this.#edge.size, root: this.#edge.root() };
    }
    const refusal = this.#checks.inspect(index, leaf, known, hash);
    if (refusal !== null) this.#addFinding(damage('leafRefused', `leaf ${index}`, refusal));
    this.#compare();
    this.#earlier.captureRoot(this.#edge);
    this.#options.progress?.(this.#edge.size, total);
  }

  /**
   * Saves the progress, if the leaves so far are those that the cluster signed. Before the end of the log,
   * the root cannot be compared with the checkpoint, so the node must show that with a consistency proof.
   */
  async #saveState(newest: Checkpoint, note: Uint8Array): Promise<void> {
    if (this.#keeper === null || verdictOf(this.#findings) === 'damaged') return;
    const head = { size: this.#edge.size, root: this.#edge.root() };
    // If the node does not answer, the next batch tries again.
    const isSigned = await isPrefix(head, newest, this.#options.primary.reader).catch(() => false);
    if (isSigned) await this.#keeper.save(this.#checks, this.#edge, note);
  }

  /**
   * Fetches and checks the *detached bodies*, which are stored beside the log and which records name by their
   * hash. They include the signed orders for registrations.
   */
  async #bodies(heads: readonly OtherHead[]): Promise<void> {
    const nodes = [this.#options.primary, ...heads];
    for (const [hash, leaf] of this.#checks.bodies) {
      const body = await this.#bodyOf(hash, leaf, nodes);
      const refused = body === null ? null : this.#checks.inspectBody(hash, body);
      if (refused !== null) this.#addFinding(damage('leafRefused', `leaf ${refused.leaf}`, refused.detail));
    }
    for (const { leaf, detail } of this.#checks.finalFaults())
      this.#addFinding(damage('leafRefused', `leaf ${leaf}`, detail));
    this.#findings.push(...uncheckedBodiesFindings(this.#checks));
  }

  /** Fetches a body from the first node that has it, because a restarted node catches up on bodies last. */
  async #bodyOf(
    hash: string,
    leaf: number,
    nodes: readonly { readonly node: string; readonly reader: Log }[],
  ): Promise<Uint8Array | null> {
    const named = Buffer.from(hash, 'hex');
    const refusals: string[] = [];
    for (const { node, reader } of nodes) {
      try {
        const { salt, body } = await reader.body(named);
        if (checkBody({ hash: named, salt, bytes: body })) return body;
        this.#addFinding(bodyMismatchFinding(`${node}: leaf ${leaf}`, hash));
      } catch (error) {
        refusals.push(`${node}: ${RpcError.from(error).reason}`);
      }
    }
    // A node that gave a wrong body is reported already.
    if (refusals.length > 0)
      this.#addFinding(
        gap('bodyWithheld', `leaf ${leaf}`, `no node gives the body ${hash} (${refusals.join(', ')})`),
      );
    return null;
  }

  /** Checks the proofs that the node gives to others against the tree that was computed here. */
  async #checkProofService(newest: Checkpoint): Promise<void> {
    const sample = this.#sample;
    if (sample === null) return;
    const { node, reader } = this.#options.primary;
    const given = await Promise.all([
      reader.consistencyProof(sample.size, newest.size),
      reader.inclusionProof(sample.size - 1, newest.size),
    ]).catch((error: unknown) => RpcError.from(error));
    if (given instanceof RpcError) {
      // The findings about the log itself are still reported.
      this.#addFinding(gap('notReached', `${node}: proofs`, given.message));
      return;
    }
    const [path, proven] = given;
    if (!verifyConsistency(sample.size, newest.size, path, sample.root, newest.root)) {
      const where = `${node}: ${sample.size} → ${newest.size}`;
      this.#addFinding(damage('consistencyInvalid', where, 'the proof does not verify'));
    }
    const hash = leafHash(proven.leaf);
    if (!verifyInclusion(sample.size - 1, newest.size, hash, proven.path, newest.root)) {
      const where = `${node}: leaf ${sample.size - 1}`;
      this.#addFinding(damage('inclusionInvalid', where, 'the proof does not verify'));
    }
  }

  /** @returns whether the other node's checkpoint could be compared with the verified tree */
  async #finishComparison(head: OtherHead, newest: Checkpoint): Promise<boolean> {
    // The download has compared a smaller checkpoint, if it came that far.
    if (head.checkpoint.size <= newest.size) return head.checkpoint.size <= this.#edge.size;
    const where = `${head.node}: ${newest.size} → ${head.checkpoint.size}`;
    try {
      const path = await head.reader.consistencyProof(newest.size, head.checkpoint.size);
      const { size, root } = head.checkpoint;
      if (!verifyConsistency(newest.size, size, path, newest.root, root)) {
        this.#addFinding(damage('fork', where, 'its log is not a continuation of this one'));
      }
      return true;
    } catch (error) {
      this.#addFinding(gap('notReached', where, RpcError.from(error).message));
      return false;
    }
  }

  /**
   * The newest checkpoint of another node, or null after reporting why there is none.
   * @returns undefined for a former member that does not answer. That is no finding: a node stops when it is
   *   removed, so its silence hides nothing
   */
  async #otherHead(
    other: Omit<OtherHead, 'checkpoint'>,
    isFormer: boolean,
  ): Promise<OtherHead | null | undefined> {
    try {
      const checkpoint = await this.#checkpointOf(other.node, other.reader);
      return checkpoint === null ? null : { ...other, checkpoint };
    } catch (error) {
      if (isFormer) return undefined;
      this.#addFinding(gap('notReached', other.node, RpcError.from(error).message));
      return null;
    }
  }

  async #checkpointOf(node: string, reader: Log): Promise<Checkpoint | null> {
    const { note, members } = await reader.checkpoint();
    return this.#verifyCheckpoint(`${node}: newest checkpoint`, note, members);
  }

  #verifyCheckpoint(where: string, note: Uint8Array, members: Uint8Array): Checkpoint | null {
    const followed = membersOf(this.#options.genesis, members, note);
    if (!followed.ok) {
      this.#addFinding(damage('membersInvalid', where, followed.detail));
      return null;
    }
    const verdict = verifyCheckpoint(note, followed.policy, nodeVerifier);
    if (verdict.ok) return verdict.checkpoint;
    this.#addFinding(damage('checkpointInvalid', where, verdict.reasons.join(', ')));
    return null;
  }

  #addTarget(head: TreeHead, where: string, code: string): void {
    this.#targets.push({ ...head, where, code });
    this.#targets.sort((a, b) => b.size - a.size);
  }

  /** Compares the computed root with each target whose size the tree has just reached. */
  #compare(): void {
    for (;;) {
      const target = this.#targets.at(-1);
      if (target === undefined || target.size > this.#edge.size) return;
      this.#targets.pop();
      const root = this.#edge.root();
      if (equalBytes(target.root, root)) continue;
      this.#addFinding(rootMismatchFinding(target.code, target.where, target.root, root));
    }
  }

  #addFinding(finding: AuditFinding): void {
    this.#findings.push(finding);
  }
}

async function* inBatches(leaves: ReturnType<Log['leaves']>): AsyncGenerator<readonly Uint8Array[]> {
  const batch: Uint8Array[] = [];
  for await (const { leaf } of leaves) if (batch.push(leaf) === TILE_WIDTH) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}
