/**
 * Decides whether a verification may continue from the progress that `audit verify --state` saved (a *state*), and saves new states. Invariants:
 *
 * - A state covers only leaves that passed every check and that a verified checkpoint contains.
 * - A run continues only if consistency proofs show that the log contains the state, and that the state contains every known smaller tree
 *   head, which a full run would compare with the log. Otherwise the whole log is read, as if no state had been saved.
 * - A state whose checkpoint the log does not contain is never replaced, because that state proves a rollback or a fork.
 */

import { TreeEdge } from '#audit/tree.js';
import type { TreeHead, TreeSize } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { verifyConsistency } from '#evidence/log/merkle.js';
import { restoreChecks, saveChecks } from '../checks/check-state.js';
import type { KeptCheckpoint } from '../checks/kept-checkpoints.js';
import type { RecordChecks } from '../checks/record-checks.js';
import { verifierDigest, writeStateFile, type StateFile } from './file.js';

/** The log that is about to be verified. Neither member is trusted. */
export interface ShownLog {
  readonly head: TreeHead;
  consistencyProof(first: TreeSize, second: TreeSize): Promise<readonly Uint8Array[]>;
}

/** Why the whole log was read although a state file was named. */
export type NotResumed = 'noState' | 'otherVerifier' | 'notInLog' | 'otherFindings';

export interface StateReport {
  readonly file: string;
  /** The leaves at the start of the log that were not read again; 0 if all were read. */
  readonly skipped: TreeSize;
  readonly notResumed: NotResumed | null;
  /** The leaves that the file covers now; 0 if there is no file. */
  readonly saved: TreeSize;
  /** Why the last attempt to write the file failed, or null. */
  readonly saveError: string | null;
}

const SAVE_INTERVAL_MS = 10_000;
/** A large state is saved less often, so that saving takes at most this share of the time. */
const MAX_SAVING_SHARE = 0.02;

export class StateKeeper {
  readonly #file: StateFile;
  readonly #now: () => number;
  #report: StateReport;
  #mayReplace: boolean;
  #nextSave: number;

  constructor(file: StateFile, now: () => number = () => performance.now()) {
    const { path, saved } = file;
    this.#file = file;
    this.#now = now;
    this.#nextSave = now() + SAVE_INTERVAL_MS;
    this.#mayReplace = saved === null;
    const notResumed = saved === null ? 'noState' : 'otherFindings';
    this.#report = { file: path, skipped: 0, notResumed, saved: saved?.size ?? 0, saveError: null };
  }

  get report(): StateReport {
    return this.#report;
  }

  /** The state's checkpoint, which the log must contain like any that the auditor kept. */
  get kept(): readonly KeptCheckpoint[] {
    const { path, saved } = this.#file;
    return saved === null ? [] : [{ name: path, note: saved.checkpoint }];
  }

  /** Whether it is time to save, so that an interruption loses little. */
  get isDue(): boolean {
    return this.#mayReplace && this.#now() >= this.#nextSave;
  }

  /**
   * @param checks newly constructed; they are restored if the run can continue
   * @param heads the tree heads that the log must pass through. The caller need not compare those up to the state's size again
   * @returns the tree to continue with, or null to begin at the first leaf
   * @throws whatever `consistencyProof` throws
   */
  async resume(checks: RecordChecks, log: ShownLog, heads: readonly TreeHead[]): Promise<TreeEdge | null> {
    const { saved } = this.#file;
    if (saved === null) return null;
    const edge = TreeEdge.restore(saved.size, saved.edge);
    const head = { size: edge.size, root: edge.root() };
    const signed = readCheckpoint(saved.checkpoint)?.checkpoint ?? head;
    this.#mayReplace = (await isPrefix(signed, log.head, log)) && (await isPrefix(head, signed, log));
    if (!this.#mayReplace) return this.#startOver('notInLog');
    if (!equalBytes(saved.verifier, verifierDigest())) return this.#startOver('otherVerifier');
    for (const earlier of heads)
      if (earlier.size <= head.size && !(await isPrefix(earlier, head, log)))
        return this.#startOver('otherFindings');
    try {
      restoreChecks(checks, saved.checks);
    } catch (error) {
      if (error instanceof TypeError) throw error;
      // An older Node cannot read what a newer one serialised. Nothing has been restored in that case.
      return this.#startOver('otherVerifier');
    }
    this.#report = { ...this.#report, skipped: head.size, notResumed: null };
    return edge;
  }

  /**
   * Saves the state. A file that cannot be written does not end the verification; the report says so.
   * @param checks after exactly the leaves of `edge`, without a finding, and before any detached body
   * @param note a verified checkpoint whose tree contains `edge`
   */
  async save(checks: RecordChecks, edge: TreeEdge, note: Uint8Array): Promise<void> {
    if (!this.#mayReplace || edge.size <= this.#report.skipped) return;
    const begun = this.#now();
    const before = this.#file.saved?.checkpoint ?? note;
    // A run that began again at the first leaf must not give up the proof of a larger tree.
    const checkpoint = sizeOf(before) > sizeOf(note) ? before : note;
    const state = {
      verifier: verifierDigest(),
      size: edge.size,
      edge: edge.hashes(),
      checkpoint,
      checks: saveChecks(checks),
    };
    try {
      await writeStateFile(this.#file, state);
      this.#report = { ...this.#report, saved: state.size, saveError: null };
    } catch (error) {
      this.#report = { ...this.#report, saveError: (error as Error).message };
    }
    const now = this.#now();
    this.#nextSave = now + Math.max(SAVE_INTERVAL_MS, (now - begun) / MAX_SAVING_SHARE);
  }

  #startOver(notResumed: NotResumed): null {
    this.#report = { ...this.#report, notResumed };
    return null;
  }
}

/** Whether the second tree contains the first. @throws whatever `consistencyProof` throws */
export async function isPrefix(
  first: TreeHead,
  second: TreeHead,
  log: Pick<ShownLog, 'consistencyProof'>,
): Promise<boolean> {
  if (first.size < 1 || first.size > second.size) return false;
  const path = first.size === second.size ? [] : await log.consistencyProof(first.size, second.size);
  return verifyConsistency(first.size, second.size, path, first.root, second.root);
}

const sizeOf = (note: Uint8Array): TreeSize => readCheckpoint(note)?.checkpoint.size ?? 0;
