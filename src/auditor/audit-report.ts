/** The result of verifying a log: the same for a running node and for a copied data directory. */

import type { TreeHead } from '../audit/types.js';
import { hexOf } from '../base/bytes.js';
import type { RecordChecks, RecordCounts } from './checks/record-checks.js';

/** `intact`: everything was there and is in order. `incomplete`: what was there is in order. */
export type AuditVerdict = 'intact' | 'incomplete' | 'damaged';

export interface AuditFinding {
  /** Stable; see docs/guides/auditor.md. */
  readonly code: string;
  /** Where it was found: a file, a tile, a leaf, a node. */
  readonly where: string;
  readonly detail: string;
  /** Something could not be checked; nothing contradicts the records. */
  readonly isGap: boolean;
}

export interface AuditReport {
  readonly verdict: AuditVerdict;
  /** The verified tree. */
  readonly head: TreeHead;
  /** Size of the newest verified published checkpoint. */
  readonly published: number;
  /** That checkpoint, for the auditor to keep; absent if one kept earlier covers more. */
  readonly checkpoint?: Uint8Array;
  readonly records: RecordCounts;
  readonly findings: readonly AuditFinding[];
}

export function verdictOf(findings: readonly AuditFinding[]): AuditVerdict {
  if (findings.some(({ isGap }) => !isGap)) return 'damaged';
  return findings.length > 0 ? 'incomplete' : 'intact';
}

export const damage = (code: string, where: string, detail: string): AuditFinding => ({
  code,
  where,
  detail,
  isGap: false,
});
/** A checkpoint whose root is not that of the verified leaves. */
export const otherRoot = (code: string, where: string, said: Uint8Array, made: Uint8Array): AuditFinding =>
  damage(code, where, `its root is ${hexOf(said)}, that of the leaves is ${hexOf(made)}`);
export const gap = (code: string, where: string, detail: string): AuditFinding => ({
  code,
  where,
  detail,
  isGap: true,
});

/** A detached body that does not match the hash in its record. */
export const otherBody = (where: string, hash: string): AuditFinding =>
  damage('bodyMismatch', where, `the stored body does not match its hash ${hash}`);

/** The detached bodies of some records were not checked. */
export const bodiesLeftOut = ({
  bodies,
  furtherBodies,
}: Pick<RecordChecks, 'bodies' | 'furtherBodies'>): readonly AuditFinding[] =>
  furtherBodies === 0
    ? []
    : [
        gap(
          'notLookedAt',
          'bodies',
          `only the first ${bodies.size} were checked; ${furtherBodies} more are named by records`,
        ),
      ];
