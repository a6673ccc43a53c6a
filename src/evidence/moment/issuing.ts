/**
 * Decides whether the TSA was allowed to issue at a moment, which is one part of the answer about a token. The permission begins when an
 * audit is certified. It ends with the audit's lease, or earlier with a failed audit, a stop or a refused key. The permission is provisional
 * for two days, because a node that was cut off may record a stop that late. A *restriction*, such as a stop, ends the permission at its
 * recorded time, but proves a prohibition only from the latest time at which it can have begun (./frozen-time.ts).
 *
 * A confirmed token passed a gate that knew the time and held a lease. So the end of the lease or a failed audit counts against that token
 * only if it came before the whole moment. A stop counts in any part of the moment.
 *
 * A TSA that is audited by token never has a permission. For such a TSA, the answer says only whether something forbade issuing, and that
 * answer is provisional in the same way.
 */

import type { TaiInterval } from '#base/time/types.js';
import {
  beginningOf,
  failureBetween,
  isFailedThroughout,
  isUnbroken,
  leaseEndOf,
  mayHavePassedSince,
  passesBetween,
  type AuditsAround,
} from './audits.js';
import type { Evidence, FailedAudit, PassedAudit } from './evidence.js';
import { STOPS_SETTLE_AFTER, type Restriction } from './restriction.js';
import { lapseDuring } from './device-state.js';

/** Whether the TSA was permitted to issue at a moment, and if not, why. */
export type IssuingAnswer =
  | {
      readonly permitted: true;
      /** It is too late for a stop that was in effect then to be recorded. */
      readonly settled: boolean;
      /** The token is confirmed, and the permission covers only a part of its moment. */
      readonly inPart?: true;
    }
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
      /** The reason is not shown to hold for the whole moment, so the TSA may have been permitted for a part of it. */
      readonly partly?: true;
      /** Only with `partly`: the evidence shows the reason, but may lack a release or a pass that followed before the moment's end. */
      readonly soFar?: true;
      /** Only with `NO_INTERLOCK`: it is too late for a stop, a failed audit or a wrong signer of that time to be recorded. */
      readonly settled?: boolean;
    };

/** A measurement from this time on settles the answer. A failure may be overtaken by the audit after the moment, so the wait begins there. */
export const settlesAt = (moment: TaiInterval, tokenAuditAfter: TaiInterval | null): bigint =>
  (tokenAuditAfter ?? moment).latest + STOPS_SETTLE_AFTER;

export type NotPermitted = Extract<IssuingAnswer, { permitted: false }>;

const no = (
  because: NotPermitted['because'],
  isThroughout = true,
  restriction: Restriction | null = null,
): NotPermitted => ({
  permitted: false,
  because,
  restriction,
  ...(!isThroughout && { partly: true }),
});

/**
 * @param lag how far the clock that gave the moment may have been behind, in ns
 * @param mayBeInPart whether a lease for the beginning of the moment is enough, as for a confirmed token
 * @param weigh takes back an objection that the evidence is too old or too incomplete to support
 */
export function judgeIssuing(
  around: AuditsAround,
  evidence: Evidence,
  moment: TaiInterval,
  lag: bigint,
  mayBeInPart: boolean,
  weigh: (objection: NotPermitted) => NotPermitted,
): { readonly answer: IssuingAnswer; readonly failure: FailedAudit | null } {
  const { before, after, inForce } = around;
  // Without a lease it does not matter when the certificate came.
  const isByToken = (before ?? inForce)?.tokenAudit != null;
  const audit = isByToken ? before : inForce;
  if (audit === null) {
    const hadLease = (lapseDuring(evidence.lapses, moment)?.since ?? 0n) > 0n;
    return {
      answer: no(hadLease ? 'LEASE_ENDED' : before === null ? 'NO_AUDIT_BEFORE' : 'NOT_YET_CERTIFIED'),
      failure: null,
    };
  }
  const failure = failureBetween(evidence, audit, after);
  // A clock that is behind, although within its limit, dates a token from just after a stop before it.
  const imminentRestrictions = restrictionsAt(evidence, audit, moment.latest + lag).map((restriction) =>
    no('RESTRICTED', false, restriction),
  );
  const inAnyPart = [...objectionsTo(audit, failure, around, evidence, moment), ...imminentRestrictions];
  const atBeginning = objectionsTo(audit, failure, around, evidence, beginningOf(moment));
  // If a part of the moment is enough, a restriction still counts in any part, and another objection only if it held at the beginning.
  const objections = inAnyPart.filter(
    ({ because }) =>
      !mayBeInPart || because === 'RESTRICTED' || atBeginning.some((early) => early.because === because),
  );
  const weighed = objections.map(weigh);
  // An objection that holds for the whole moment comes first, and then one that holds as far as the evidence goes.
  const strongest =
    weighed.find(({ partly }) => partly !== true) ?? weighed.find(({ soFar }) => soFar) ?? weighed[0];
  if (strongest !== undefined) return { answer: strongest, failure };
  // Nothing objects. That is final once a late enough record counts the restrictions, and the evidence has each of them.
  const settlement = settlesAt(moment, isByToken ? (after?.measured ?? null) : null);
  const settled = evidence.standings.some(
    ({ time, restrictions }) => time >= settlement && hasRestrictionsUpTo(restrictions, evidence, audit),
  );
  if (isByToken) return { answer: { ...no('NO_INTERLOCK'), settled }, failure };
  return {
    answer: lacksRestriction(evidence, audit, after)
      ? no('RESTRICTED_BETWEEN')
      : { permitted: true, settled, ...(inAnyPart.length > 0 && { inPart: true as const }) },
    failure,
  };
}

/** Everything that had ended the permission of this audit by the end of the moment. */
function objectionsTo(
  audit: PassedAudit,
  failure: FailedAudit | null,
  around: AuditsAround,
  evidence: Evidence,
  moment: TaiInterval,
): readonly NotPermitted[] {
  const { after } = around;
  const objections = restrictionsAt(evidence, audit, moment.latest).map((restriction) => {
    const { kind, leaf } = restriction;
    // Only a release ends a stop. The other restrictions end with the next audit that is passed.
    const mayHaveEnded =
      kind === 'stopped'
        ? lacksRestriction(evidence, audit, after)
        : mayHavePassedSince(
            (later) => later.leaf > (kind === 'released' ? leaf : audit.leaf),
            evidence,
            around,
            moment,
          );
    // The restriction holds throughout if it was certainly in effect at the beginning, and nothing can have ended it.
    return no('RESTRICTED', hasBegunBy(restriction, moment.earliest) && !mayHaveEnded, restriction);
  });
  // A failed audit ends the lease at once.
  if (failure !== null && (failure.time === null || failure.time <= moment.latest))
    objections.push(no('AUDIT_FAILED', isFailedThroughout(failure, evidence, around, moment)));
  const leases = passesBetween(evidence, audit, after);
  if (audit.tokenAudit === null && moment.latest > leaseEndOf(leases)) {
    // Records from before version 8 state no lapse, so their audit numbers must show that no renewal is left out.
    const missesMoment = ({ issued, leaseEnd }: PassedAudit): boolean =>
      leaseEnd < moment.earliest || issued > moment.latest;
    const isShownByNumbers =
      audit.number === null && after !== null && isUnbroken(leases) && leases.every(missesMoment);
    objections.push(no('LEASE_ENDED', isShownByNumbers || lapseDuring(evidence.lapses, moment) !== null));
  }
  return objections;
}

/** A release forbids only what its stop forbade. So it does not matter how late the release came, if that stop had begun. */
function hasBegunBy({ from, by = from, undated }: Restriction, time: bigint): boolean {
  if (by > time) return false;
  if (undated === undefined) return true;
  return undated.latest <= time || (undated.stoppedBy !== null && undated.stoppedBy <= time);
}

/** The restrictions that were recorded after the audit, and were in effect at `latest`. */
function restrictionsAt(
  { restrictions }: Evidence,
  audit: PassedAudit,
  latest: bigint,
): readonly Restriction[] {
  // A refused key matters only if it signed this audit: replacing a key suspends the old one while the device continues.
  const concerns = ({ spki }: Restriction): boolean => spki === null || audit.isSignedWith(spki);
  // Ignore a further record of a stop that had already ended when the audit was passed.
  const isOver = ({ extends: first }: Restriction): boolean => first !== null && first < audit.leaf;
  const inEffect = restrictions
    .filter((one) => one.leaf > audit.leaf && one.from <= latest && !isOver(one) && concerns(one))
    .sort((a, b) => Number(a.from - b.from));
  // A released stop still ends the permission, but the reader needs to be told of the release.
  const lifted = inEffect.findLastIndex(({ kind }) => kind === 'released');
  return lifted === inEffect.length - 1 ? inEffect.slice(-1) : inEffect.slice(lifted + 1);
}

const lacksRestriction = (evidence: Evidence, audit: PassedAudit, after: PassedAudit | null): boolean =>
  after?.standing != null &&
  audit.standing !== null &&
  !hasRestrictionsUpTo(after.standing.restrictions, evidence, audit);

/**
 * Whether the evidence has the record of every restriction after the audit, up to number `count`. One recorded late may have taken effect
 * early.
 */
export function hasRestrictionsUpTo(
  count: number,
  evidence: Evidence,
  { standing: history }: PassedAudit,
): boolean {
  if (history === null) return false;
  const isCounted = (number: number): boolean => number > history.restrictions && number <= count;
  const given = new Set(evidence.restrictionNumbers.filter(isCounted));
  return given.size >= count - history.restrictions;
}
