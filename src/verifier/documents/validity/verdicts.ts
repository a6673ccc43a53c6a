/** Turns what the validator (src/evidence/validity) finds about a stamp into the answer about its token. */

import type { PosixSeconds } from '#base/calendar.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { answerFromFacts } from '#evidence/answer/from-facts.js';
import { noFacts, objection } from '#evidence/answer/token-facts.js';
import { withReasons, type Verdict } from '#evidence/answer/token-verdict.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { PathFault } from '#evidence/validity/path.js';
import type { KeyRevocationState } from '#evidence/validity/registered-key.js';
import type { RevokedCertificate, StampValidity } from '#evidence/validity/stamp.js';
import { isCompromise, isHold } from '#evidence/validity/status.js';
import type { ClockVerdict } from '../stamp-row.js';

export const taiOf = (seconds: PosixSeconds): TaiNs => taiFromDate(1000 * seconds);

/** A later stamp that covers the token, and that is good itself. */
export interface Cover {
  readonly at: PosixSeconds;
  /** Until when that stamp is valid; null if it has a Yes. */
  readonly validUntil: TaiNs | null;
}

function revocationReason(revoked: RevokedCertificate, isOfTsa: boolean): Reason {
  const values = { at: taiOf(revoked.at), revocation: revoked.reason };
  return isOfTsa && isCompromise(revoked)
    ? { code: 'TSA_KEY_REVOKED', ...values }
    : { code: 'CERTIFICATE_REVOKED', signer: revoked.name, ...values };
}

/** The hold may have ended since the CRL at hand, which is perhaps an old one in the document. */
const adviceOn = (revoked: RevokedCertificate): readonly Reason[] =>
  isHold(revoked) ? [{ code: 'ADD_CRL' }] : [];

const coveredBy = ({ at }: Cover): Reason => ({ code: 'COVERED_BY_LATER_STAMP', at: taiOf(at) });

/** Adds a revocation of the registered key to the facts of the TAAs, as one more source that objects. */
export function withKeyRevocation(
  verdict: Verdict,
  keyState: KeyRevocationState,
  covers: readonly Cover[],
): ClockVerdict {
  if (keyState.is === 'unknown') return verdict;
  const judged = { ...verdict, isRevocationJudged: true } as const;
  if (keyState.is === 'clear') return judged;
  const { revoked } = keyState;
  const isCompromised = keyState.is === 'compromised';
  const lifted = { ...judged, ...(isCompromised && { compromisedAt: taiOf(revoked.at) }) };
  // A later stamp with a Yes counts like a record. One that is merely Valid does not, because withheld data can give Valid.
  const cover = covers.find(({ at, validUntil }) => validUntil === null && at < revoked.at);
  if (isCompromised && cover !== undefined) return withReasons(lifted, [coveredBy(cover)]);
  const objecting = objectingVerdict(verdict, isCompromised, revocationReason(revoked, true));
  const source = { verdict: withReasons(objecting, adviceOn(revoked)) };
  const sum = answerFromFacts([{ verdict }, source]);
  return sum?.decidedBy === source ? { ...sum.verdict, isRevocationJudged: true } : lifted;
}

function objectingVerdict(verdict: Verdict, isCompromised: boolean, cause: Reason): Verdict {
  const { tsa, device, knownAt, taa, otherTaas, certificateEnds, closed, askAgainAt, reasons, facts } =
    verdict;
  // A record that is still missing would end the objection, so the advice on how to get that record stays.
  const mayBeRecorded =
    isCompromised && facts?.objections.some(({ kind }) => kind === 'missingRecord') === true;
  return {
    answer: 'inDoubt',
    reasons: [cause, ...(mayBeRecorded ? reasons : [])],
    facts: { ...noFacts, objections: [objection(isCompromised ? 'compromise' : 'revocation', 'everywhere')] },
    tsa,
    device,
    knownAt,
    ...(taa && { taa }),
    ...(otherTaas && { otherTaas }),
    ...(closed && { closed }),
    ...(certificateEnds !== undefined && { certificateEnds }),
    ...(mayBeRecorded && askAgainAt !== undefined && { askAgainAt }),
  };
}

/** For a Yes without a record, if a revocation may be hidden from the check. */
export const withUnreadRevocation = (verdict: Verdict, cause: Reason): ClockVerdict => ({
  ...objectingVerdict(verdict, false, cause),
  answer: 'notShown',
  reasons: [cause, { code: 'CHECK_WITH_CA_FILES' }],
});

/** The answer for a token whose TSA no TAA knows. */
export function verdictOfValidity(validity: StampValidity, covers: readonly Cover[]): ClockVerdict {
  return { ...outcomeOf(validity, covers), isOfUnknownTsa: true };
}

function outcomeOf(validity: StampValidity, covers: readonly Cover[]): ClockVerdict {
  const notShown = (...reasons: Reason[]): ClockVerdict => ({ answer: 'notShown', reasons });
  const untrusted = (reason: Reason): ClockVerdict => ({
    answer: 'noEvidence',
    reasons: [reason],
  });
  switch (validity.is) {
    case 'valid':
      return validVerdict(validity, covers);
    case 'revoked':
      return {
        answer: 'inDoubt',
        reasons: [revocationReason(validity.revoked, validity.isOfTsa), ...adviceOn(validity.revoked)],
        isRevocationJudged: true,
      };
    case 'noCertificate':
      return untrusted({ code: 'TSA_CERTIFICATE_MISSING' });
    case 'untrusted':
      return untrusted(faultReason(validity.fault));
    case 'future':
      return notShown({ code: 'STAMP_IN_FUTURE' });
    case 'expired':
      return notShown({ code: 'CERTIFICATE_EXPIRED', signer: validity.name, at: taiOf(validity.at) });
    case 'unknown': {
      const cause: Reason = { code: 'REVOCATION_UNKNOWN', signer: validity.name };
      if (validity.askAgainAt === null) return notShown(cause, { code: 'ADD_CRL' });
      const at = taiOf(validity.askAgainAt);
      return { ...notShown(cause, { code: 'ADD_CRL_AFTER', at }), askAgainAt: at };
    }
  }
}

/** A chain of stamps lasts as long as its last link. */
function validVerdict(
  { until, coveredAt }: Extract<StampValidity, { is: 'valid' }>,
  covers: readonly Cover[],
): ClockVerdict {
  const used = covers.filter(({ at }) => coveredAt.includes(at));
  const ends = [taiOf(until), ...used.flatMap(({ validUntil }) => validUntil ?? [])];
  const validUntil = ends.reduce((a, b) => (a > b ? a : b));
  const [cover] = used;
  return {
    answer: 'valid',
    reasons: [{ code: 'VALID_UNTIL', at: validUntil }, ...(cover === undefined ? [] : [coveredBy(cover)])],
    validUntil,
    isRevocationJudged: true,
  };
}

function faultReason(found: PathFault): Reason {
  const signer = found.name;
  switch (found.fault) {
    case 'noIssuer':
      return { code: 'NO_TRUSTED_ROOT', signer };
    case 'expired':
    case 'notYetValid':
      return { code: 'CERTIFICATE_NOT_VALID_THEN', signer };
    case 'algorithm':
      return { code: 'CERTIFICATE_NOT_ACCEPTED', signer, detail: found.algorithm };
    case 'criticalExtension':
      return { code: 'CERTIFICATE_NOT_ACCEPTED', signer, detail: `OID ${found.extension}` };
    case 'purpose':
      return { code: 'CERTIFICATE_NOT_ACCEPTED', signer, detail: 'RFC 3161 §2.3' };
    case 'constraint':
      return { code: 'CERTIFICATE_NOT_ACCEPTED', signer, detail: 'RFC 5280 §6.1' };
  }
}

export const crlNotFetched = (signer: string): ClockVerdict => ({
  answer: 'notShown',
  reasons: [{ code: 'CRL_NOT_FETCHED', signer }, { code: 'ADD_CRL' }],
  isOfUnknownTsa: true,
});
