/**
 * Decides whether the TSA was allowed to issue at a moment. Permission begins when an audit is certified, and ends with its lease or
 * earlier with a failed audit, a stop or a refused key. It is provisional as long as a stop that was in effect then could still be
 * recorded.
 *
 * A TSA that is audited by token never has a permission. For it, the answer says only whether something forbade it to issue, and
 * that is provisional in the same way.
 */

import type { TaiInterval } from '../../time/types.js';
import { failureBetween, type AuditsAround } from './audits.js';
import type { Evidence, FailedAudit, PassedAudit } from './evidence.js';
import { STOPS_SETTLE_AFTER, type Restriction } from './restriction.js';

export type IssuingAnswer =
  /** `settled`: it is too late for a stop that was in effect then to be recorded. */
  | { readonly permitted: true; readonly settled: boolean }
  | {
      readonly permitted: false;
      readonly because:
        | 'NO_AUDIT_BEFORE'
        /** The audit before the moment was certified only after it, and no earlier audit is given. */
        | 'NOT_YET_CERTIFIED'
        | 'LEASE_ENDED'
        | 'AUDIT_FAILED'
        | 'RESTRICTED'
        | 'RESTRICTED_BETWEEN'
        /** The TSA is audited by token, so it gets no lease. No stop or failed audit in the evidence forbade it to issue. */
        | 'NO_INTERLOCK';
      /** The stop or the suspended key that was in effect, where its record was given. */
      readonly restriction: Restriction | null;
      /** Only with `NO_INTERLOCK`: it is too late for a stop, a failed audit or a wrong signer of that time to be recorded. */
      readonly settled?: boolean;
    };

/** A measurement from this time on settles the answer. A failure may be overtaken by the audit after the moment, so the wait begins there. */
export const settlesAt = (moment: TaiInterval, tokenAuditAfter: TaiInterval | null): bigint =>
  (tokenAuditAfter ?? moment).latest + STOPS_SETTLE_AFTER;

export function judgeIssuing(
  { before, after, inForce }: AuditsAround,
  evidence: Evidence,
  moment: TaiInterval,
): { readonly answer: IssuingAnswer; readonly failure: FailedAudit | null } {
  const { latest } = moment;
  // Without a lease it does not matter when the certificate came.
  const isByToken = (before ?? inForce)?.tokenAudit != null;
  const audit = isByToken ? before : inForce;
  const failure = audit === null ? null : failureBetween(evidence, audit, after);
  const no = (
    because: Extract<IssuingAnswer, { permitted: false }>['because'],
    restriction: Restriction | null = null,
  ) => ({ answer: { permitted: false, because, restriction } as const, failure });
  if (audit === null) return no(before === null ? 'NO_AUDIT_BEFORE' : 'NOT_YET_CERTIFIED');
  const inEffect = restrictionAt(evidence, audit, latest);
  if (inEffect !== undefined) return no('RESTRICTED', inEffect);
  // A failed audit ends the lease at once.
  if (failure !== null && (failure.time === null || failure.time <= latest)) return no('AUDIT_FAILED');
  const from = settlesAt(moment, isByToken ? (after?.measured ?? null) : null);
  const settled = evidence.histories.some(
    ({ time, restrictions }) => time >= from && hasRestrictionsUpTo(restrictions, evidence, audit),
  );
  if (isByToken) return { answer: { ...no('NO_INTERLOCK').answer, settled }, failure };
  if (latest > leaseEnd(evidence, audit, after)) return no('LEASE_ENDED');
  const count = after?.standing?.restrictions;
  if (count !== undefined && audit.standing !== null && !hasRestrictionsUpTo(count, evidence, audit))
    return no('RESTRICTED_BETWEEN');
  return { answer: { permitted: true, settled }, failure };
}

/** The restriction that was recorded after the audit and had taken effect by `latest`, if any. */
function restrictionAt(
  { restrictions }: Evidence,
  audit: PassedAudit,
  latest: bigint,
): Restriction | undefined {
  // A refused key matters only if it signed this audit: replacing a key suspends the old one while the device continues.
  const concerns = ({ spki }: Restriction): boolean => spki === null || audit.isSignedWith(spki);
  // Ignore a further record of a stop that had already ended when the audit was passed.
  const isOver = ({ extends: first }: Restriction): boolean => first !== null && first < audit.leaf;
  const inEffect = restrictions
    .filter((one) => one.leaf > audit.leaf && one.from <= latest && !isOver(one) && concerns(one))
    .sort((a, b) => Number(a.from - b.from));
  // A released stop still ends the permission, but the reader needs to be told of the release.
  const lifted = inEffect.findLastIndex(({ kind }) => kind === 'released');
  return inEffect[lifted + 1] ?? inEffect[lifted];
}

/** The end of the permission. Each later audit extends it if it was certified before the permission ended. */
function leaseEnd({ passes }: Evidence, inForce: PassedAudit, after: PassedAudit | null): bigint {
  let end = inForce.leaseEnd;
  for (const pass of passes)
    if (pass.sequence > inForce.sequence && pass.sequence <= (after?.sequence ?? Infinity))
      if (pass.issued <= end && pass.leaseEnd > end) end = pass.leaseEnd;
  return end;
}

/**
 * Whether the evidence has the record of every restriction after the audit, up to number `count`. One recorded late may have taken effect
 * early.
 */
function hasRestrictionsUpTo(count: number, evidence: Evidence, { standing }: PassedAudit): boolean {
  if (standing === null) return false;
  const isCounted = (number: number): boolean => number > standing.restrictions && number <= count;
  const given = new Set(evidence.restrictionNumbers.filter(isCounted));
  return given.size >= count - standing.restrictions;
}
