/** The result of verifying a log: the same for a running node and for a copied data directory. */

import type { TreeHead } from '#audit/types.js';
import { hexOf } from '#base/bytes.js';
import type { RecordChecks, RecordCounts } from './checks/record-checks.js';
import type { StateReport } from './state/keeper.js';

/** `intact`: everything was checked and is valid. `incomplete`: some data could not be checked, and the rest is valid. */
export type AuditVerdict = 'intact' | 'incomplete' | 'damaged';

export interface AuditFinding {
  /** A stable code, such as `earlierMismatch`. */
  readonly code: string;
  /** Where it was found: a file, a tile, a leaf, a node. */
  readonly where: string;
  readonly detail: string;
  /** True if something could not be checked; false if something contradicts the records. */
  readonly isGap: boolean;
}

export interface AuditReport {
  readonly verdict: AuditVerdict;
  /** The verified tree. */
  readonly head: TreeHead;
  /** Size of the newest verified published checkpoint. */
  readonly published: number;
  /** That checkpoint, for the auditor to keep. Absent if a previously kept checkpoint covers more leaves. */
  readonly checkpoint?: Uint8Array;
  readonly records: RecordCounts;
  readonly findings: readonly AuditFinding[];
  /** Absent if no state file was named, or the directory could not be opened. */
  readonly state?: StateReport;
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
export const rootMismatchFinding = (
  code: string,
  where: string,
  claimed: Uint8Array,
  computed: Uint8Array,
): AuditFinding =>
  damage(code, where, `its root is ${hexOf(claimed)}, that of the leaves is ${hexOf(computed)}`);
export const gap = (code: string, where: string, detail: string): AuditFinding => ({
  code,
  where,
  detail,
  isGap: true,
});

export const TAA_NOT_NAMED = 'taaNotNamed';

/** For a log that was checked against its own genesis. A forger's log passes that check too, so it is never intact. */
export function withUnnamedTaa<Report extends Pick<AuditReport, 'verdict' | 'findings'>>(
  report: Report,
  remedy: string,
): Report {
  const unnamed = gap(TAA_NOT_NAMED, 'genesis', `it came with the log, and anybody can make one; ${remedy}`);
  const findings = [...report.findings, unnamed];
  return { ...report, findings, verdict: verdictOf(findings) };
}

export const PROGRAM_TOO_OLD = 'programTooOld';

/** A finding that the log goes on under newer rules; empty if it does not. */
export const newerVersionFindings = ({
  newerVersion,
}: Pick<RecordChecks, 'newerVersion'>): readonly AuditFinding[] =>
  newerVersion === null
    ? []
    : [
        gap(
          PROGRAM_TOO_OLD,
          `leaf ${newerVersion.leaf}`,
          `this program is too old for this log, which has state machine version ${newerVersion.version} from here on; verify it with a newer release`,
        ),
      ];

/** A detached body that does not match the hash in its record. */
export const bodyMismatchFinding = (where: string, hash: string): AuditFinding =>
  damage('bodyMismatch', where, `the stored body does not match its hash ${hash}`);

/** A finding that some detached bodies were not checked because the limit was reached; empty if all were. */
export const uncheckedBodiesFindings = ({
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
