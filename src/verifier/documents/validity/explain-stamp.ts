/** Chooses the reasons and warnings for a stamp, once its answer is decided (./decide-stamp.ts). No decision reads them. */

import { builtinLeapTable } from '#base/time/leap-table.js';
import { isCovered, shownAnswer, type Answer } from '#evidence/moment/rules/answer.js';
import { doubtReasons } from '#evidence/answer/doubt-reasons.js';
import { unitNotHeld } from '#evidence/answer/explain-token.js';
import { forgedToken, withReasons } from '#evidence/answer/outcome.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { onlyAdvice, withoutAdvice, type Reason } from '#evidence/reasons/reason.js';
import type { StampValidity } from '#evidence/validity/stamp-validity.js';
import { isCompromise, isHold } from '#evidence/validity/status.js';
import { algorithmNotJudged, outcomes } from '../outcomes.js';
import type { Warning } from '../warnings.js';
import {
  explainFailure,
  explainFault,
  explainRevocation,
  explainSuspicion,
  explainUncleared,
} from './certificate-reasons.js';
import {
  decideStamp,
  taiOf,
  type Context,
  type Ground,
  type StampDecision,
  type StampVerdict,
} from './decide-stamp.js';
import type { AskedToken, Cover } from './stamp-facts.js';

interface Remarks {
  readonly reasons: readonly Reason[];
  /** Why a revocation may be hidden, although the token keeps its answer. */
  readonly revocationWarnings?: readonly Warning[];
}

/** The answer about the clock and the key behind a stamp, with its reasons. */
export type ClockVerdict = StampVerdict & Remarks;

export const explainStamp = (decision: StampDecision): ClockVerdict => ({
  ...decision.verdict,
  ...findRemarks(decision),
});

/** For a token without a document, if the reader accepts only confirmed tokens. */
export function answerIfConfirmed(ofTaas: Verdict): Verdict & Pick<StampVerdict, 'lacksConfirmation'> {
  if (!isCovered(ofTaas.answer)) return ofTaas;
  const token = { isSignerKnown: true, ofTaas } as const;
  return explainStamp(decideStamp({ token, covers: [], demandsConfirmed: true })) as Verdict;
}

const coveredBy = ({ at }: Cover): Reason => ({ code: 'COVERED_BY_LATER_STAMP', at: taiOf(at) });

function findRemarks({ verdict, ground }: StampDecision): Remarks {
  switch (ground.is) {
    case 'token':
      return { reasons: explainAskedToken(ground.token) };
    case 'unconfirmed':
      return { reasons: explainUnconfirmed(explainStamp(ground.before)) };
    case 'covered':
      return withReasons(findRemarks(ground.before), [coveredBy(ground.cover)]);
    case 'revoked': {
      // The advice on how to get the record stays.
      const steps = ground.awaitingRecord === null ? [] : findRemarks(ground.awaitingRecord).reasons;
      return withReasons({ reasons: explainRevocation(ground.revoked, true) }, steps);
    }
    case 'suspected':
      return { reasons: explainSuspicion(ground.suspicion) };
    case 'warned':
      return explainWarned(ground);
    case 'theft':
      return { reasons: doubtReasons(ground.theft.doubt, builtinLeapTable) };
    case 'validity':
      return { reasons: explainValidity(verdict, ground.validity, ground.context) };
  }
}

function explainAskedToken(token: AskedToken): readonly Reason[] {
  if (token.isSignerKnown) return token.ofTaas.reasons;
  const { signature, isOwnUnit, ofTaas } = token;
  let { reasons } = isOwnUnit ? { reasons: unitNotHeld } : outcomes.noEvidence;
  if (signature === 'wrong') reasons = forgedToken.reasons;
  if (typeof signature === 'object') reasons = algorithmNotJudged(signature.notJudged).reasons;
  return withReasons({ reasons }, onlyAdvice(ofTaas?.reasons ?? [])).reasons;
}

const explainUnconfirmed = ({ answer, recordedAt, reasons }: ClockVerdict): readonly Reason[] => [
  // The TSA of a recorded token needs no replacing. Such a token is unconfirmed if, for example, only one site was in reach at its time.
  { code: recordedAt === undefined ? 'STAMP_AGAIN_WITH_RECORD' : 'STAMP_AGAIN_CONFIRMED' },
  { code: 'NOT_CONFIRMED' },
  { code: 'ANSWER_WITHOUT_DEMAND', answer: shownAnswer(answer as Answer, false) },
  ...withoutAdvice(reasons),
];

function explainWarned({ before, suspicion, failed }: Extract<Ground, { is: 'warned' }>): Remarks {
  const revocationWarnings: Warning[] = [];
  if (suspicion !== null)
    revocationWarnings.push({
      code: 'unverifiedRevocation',
      reasons: explainSuspicion(suspicion),
      ...(suspicion.origin !== 'elsewhere' && { next: 'review' }),
    });
  const failure = failed === null ? [] : explainFailure(failed.certificate, failed.failure);
  if (failed !== null)
    revocationWarnings.push({
      code: 'revocationNotFetched',
      reasons: [{ code: 'REVOCATION_NOT_JUDGED' }, ...onlyAdvice(failure)],
      next: 'fetchEvidence',
    });
  return { ...withReasons(findRemarks(before), withoutAdvice(failure)), revocationWarnings };
}

function explainValidity(
  { validUntil, revocationKnownAt }: StampVerdict,
  validity: StampValidity,
  { signedAt, now, covers, failures }: Context,
): readonly Reason[] {
  switch (validity.is) {
    case 'valid': {
      const at = validUntil ?? taiOf(validity.until);
      const used = covers.filter((cover) => validity.coveredAt.includes(cover.at)).slice(0, 1);
      return [
        { code: 'VALID_UNTIL', at, revocationKnownAt: revocationKnownAt ?? null },
        ...used.map(coveredBy),
      ];
    }
    case 'revoked': {
      const { revoked, isOfTsa } = validity;
      const reasons = [...explainRevocation(revoked, isOfTsa)];
      const isCaRetired = !isOfTsa && !isCompromise(revoked) && !isHold(revoked);
      if (isCaRetired && signedAt < revoked.at) reasons.push({ code: 'REVOKED_AFTER_STAMP' });
      return reasons;
    }
    case 'noCertificate':
      return [{ code: 'TSA_CERTIFICATE_MISSING' }];
    case 'untrusted':
      return [explainFault(validity.fault)];
    case 'future':
      return [{ code: 'STAMP_IN_FUTURE' }];
    case 'expired':
      return [{ code: 'CERTIFICATE_EXPIRED', signer: validity.name, at: taiOf(validity.at) }];
    case 'unknown': {
      const { link } = validity;
      const failure = failures.get(link.certificate.id);
      return failure === undefined ? explainUncleared(link, now) : explainFailure(link.certificate, failure);
    }
  }
}
