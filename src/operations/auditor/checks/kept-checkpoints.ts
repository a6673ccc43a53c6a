/**
 * Checks a log against the checkpoints that an auditor kept from earlier verifications. Those checkpoints are the only protection against a
 * rollback or a validly signed fork: even a log that is consistent in itself must contain their trees.
 */

import type { TreeEdge } from '#audit/tree.js';
import type { TreeHead, TreeSize } from '#audit/types.js';
import { equalBytes } from '#base/bytes.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import { damage, gap, rootMismatchFinding, type AuditFinding } from '../audit-report.js';
import type { RecordChecks } from './record-checks.js';

export interface KeptCheckpoint {
  /** The file name, shown in findings. */
  readonly name: string;
  readonly note: Uint8Array;
}

type Sized = KeptCheckpoint & { readonly size: TreeSize };

export class KeptCheckpoints {
  /** The largest size of a kept checkpoint; 0 if there is none. */
  readonly size: TreeSize;
  readonly #kept: readonly Sized[];
  readonly #sizes: ReadonlySet<TreeSize>;
  /** Roots of the verified tree at the sizes of these checkpoints. */
  readonly #roots = new Map<TreeSize, Uint8Array>();

  constructor(kept: readonly KeptCheckpoint[]) {
    this.#kept = kept.map((one) => ({ ...one, size: readCheckpoint(one.note)?.checkpoint.size ?? 0 }));
    this.#sizes = new Set(this.#kept.map(({ size }) => size));
    this.size = this.#kept.reduce((most, { size }) => Math.max(most, size), 0);
  }

  /** The tree heads that the checkpoints state. */
  get heads(): readonly TreeHead[] {
    return this.#kept.flatMap(({ note }) => readCheckpoint(note)?.checkpoint ?? []);
  }

  /** To be called if the leaves up to this size are skipped, once the `heads` among them have been proven to be their prefixes. */
  skipTo(size: TreeSize): void {
    for (const head of this.heads) if (head.size <= size) this.#roots.set(head.size, head.root);
  }

  /** To be called after every leaf of the verified tree. */
  captureRoot(edge: TreeEdge): void {
    if (this.#sizes.has(edge.size)) this.#roots.set(edge.size, edge.root());
  }

  /**
   * To be called after all leaves.
   * @param members the signature policy for each tree size, and the policies of all memberships
   * @param beyond makes the finding for a checkpoint that covers more than the `size` verified leaves
   */
  findings(
    size: TreeSize,
    members: Pick<RecordChecks, 'policyAt' | 'policies'>,
    beyond: (kept: Sized) => AuditFinding,
  ): readonly AuditFinding[] {
    return this.#kept.flatMap((kept) => {
      const verdict = verifyCheckpoint(kept.note, members.policyAt(kept.size), nodeVerifier);
      const isBeyond = kept.size > size;
      const root = this.#roots.get(kept.size);
      // A log that lacks a membership change cannot tell whose signatures are valid after that change.
      const isOfLaterMembers =
        root === undefined && !verdict.ok && verdict.reasons.includes('otherMembership');
      if (!verdict.ok && !isOfLaterMembers) {
        // If records were lost and replaced, this checkpoint proves it, even if the log now has other members at that size.
        const isOfOthers = members.policies.some(
          (policy) => verifyCheckpoint(kept.note, policy, nodeVerifier).ok,
        );
        return isOfOthers
          ? damage(
              'earlierMismatch',
              kept.name,
              'it was signed by earlier members for a tree that this log does not contain. Keep it: it is the proof',
            )
          : damage('checkpointInvalid', kept.name, verdict.reasons.join(', '));
      }
      if (isBeyond) return beyond(kept);
      if (root === undefined) return gap('notLookedAt', kept.name, 'leaves that it covers are missing');
      const said = verdict.checkpoint?.root ?? new Uint8Array(0);
      return equalBytes(said, root) ? [] : rootMismatchFinding('earlierMismatch', kept.name, said, root);
    });
  }
}
