/**
 * Sums up what a CA has said about one of its certificates, in all the CRLs and OCSP responses at hand.
 *
 * Invariant: only the key that signed the certificate, or an OCSP responder that this key has appointed, can revoke or clear it. A
 * revocation outweighs any data that shows the certificate as good, because a thief would present the last CRL from before the revocation.
 * Only a suspension (`certificateHold`) can end.
 */

import { contentKey } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { allows, isValidAt, Usage, type ForeignCertificate } from './certificate.js';
import { isUnforgeableKey } from './keys.js';
import type { OcspResponse } from './ocsp.js';
import { asIncomplete, isCompromise, isHold, type Revocation, type Status } from './status.js';
import type { ValidationData } from './validation-data.js';

const OCSP_SIGNING = '1.3.6.1.5.5.7.3.9';
/** For how long a status without `nextUpdate` counts as current. Its issuer says that newer data can be had at any time. */
const UNDATED_LIFE_S = 30 * 60;

export interface RevocationState {
  /** The earliest first, without the holds that have ended. */
  readonly revocations: readonly Revocation[];
  /** The statuses that would show any revocation, with or without one. */
  readonly reports: readonly Status[];
}

export const currentUntil = ({ thisUpdate, nextUpdate }: Status): PosixSeconds =>
  nextUpdate ?? thisUpdate + UNDATED_LIFE_S;

/**
 * Whether any of this data lists a revocation of the unit that would count against a token of that time. Nothing is verified, so anybody may
 * have written that.
 */
export const isClaimedRevoked = (
  unit: ForeignCertificate,
  signedAt: PosixSeconds,
  data: ValidationData,
): boolean =>
  [...data.crls, ...data.responses]
    .flatMap((item) => item.claimsAbout(unit))
    .some((revocation) => isCompromise(revocation) || revocation.at <= signedAt);

/**
 * The CAs that have signed this certificate, as far as that can be told without any root. One for each key. Only that key is proven, so a
 * key usage that a sender has written beside it restricts nothing.
 */
export function findIssuers(
  certificate: ForeignCertificate,
  data: ValidationData,
): readonly ForeignCertificate[] {
  const carried = data.responses.flatMap(({ certificates }) => certificates);
  const issuers = [...data.certificates, ...carried].filter(
    ({ subjectName, spki }) =>
      subjectName.key === certificate.issuerName.key &&
      isUnforgeableKey(spki) &&
      certificate.isSignedBy(spki),
  );
  const byKey = new Map(issuers.map((issuer) => [contentKey(issuer.spki), issuer]));
  return [...byKey.values()].map((issuer) => ({ ...issuer, usage: issuer.usage | Usage.cRLSign }));
}

/** @param issuer has signed the certificate, and either leads to a root or comes from `findIssuers` */
export function revocationStateOf(
  certificate: ForeignCertificate,
  issuer: ForeignCertificate,
  data: ValidationData,
): RevocationState {
  const delegated = data.responses.flatMap((response) =>
    statusesByResponder(response, certificate, issuer, data),
  );
  return sumUp(certificate, [...statusesByIssuer(certificate, issuer, data), ...delegated]);
}

function sumUp({ notBefore, notAfter }: ForeignCertificate, statuses: readonly Status[]): RevocationState {
  // A CA drops a certificate from its CRL once the certificate has ended.
  const reports = statuses.filter(({ isComplete, thisUpdate }) => isComplete && thisUpdate <= notAfter);
  const hasEnded = ({ revocation, thisUpdate }: Status): boolean =>
    revocation !== null &&
    isHold(revocation) &&
    reports.some((later) => later.thisUpdate > Math.max(thisUpdate, notBefore) && later.revocation === null);
  const revocations = statuses.filter((one) => !hasEnded(one)).flatMap(({ revocation }) => revocation ?? []);
  return { revocations: revocations.sort((a, b) => a.at - b.at), reports };
}

function statusesByIssuer(
  certificate: ForeignCertificate,
  issuer: ForeignCertificate,
  { crls, responses }: ValidationData,
): readonly Status[] {
  const listed = crls
    .filter((crl) => crl.issuerName.key === certificate.issuerName.key && crl.isSignedBy(issuer.spki))
    .map((crl) => crl.statusOf(certificate))
    .map((status) => (allows(issuer, Usage.cRLSign) ? status : asIncomplete(status)));
  const answered = responses.flatMap((response) => {
    const statuses = response.statusesOf(certificate, issuer);
    return statuses.length > 0 && response.isSignedBy(issuer.spki) ? statuses : [];
  });
  return [...listed, ...answered];
}

/** RFC 6960 §4.2.2.2. A responder whose own revocation state is unknown, or that was retired after it answered, can revoke, but clears nothing. */
function statusesByResponder(
  response: OcspResponse,
  certificate: ForeignCertificate,
  issuer: ForeignCertificate,
  data: ValidationData,
): readonly Status[] {
  const statuses = response.statusesOf(certificate, issuer);
  if (statuses.length === 0) return [];
  const { producedAt } = response;
  const responders = [...response.certificates, ...data.certificates].filter(
    (one) =>
      one.purposes?.includes(OCSP_SIGNING) === true &&
      one.issuerName.key === certificate.issuerName.key &&
      one.unknownCritical === null &&
      isValidAt(one, producedAt) &&
      one.isSignedBy(issuer.spki) &&
      response.isSignedBy(one.spki),
  );
  return responders.flatMap((responder) => {
    const { revocations, reports } = sumUp(responder, statusesByIssuer(responder, issuer, data));
    if (revocations.some((one) => isCompromise(one) || one.at <= producedAt)) return [];
    const isCleared = responder.needsNoCheck || reports.some((report) => currentUntil(report) >= producedAt);
    return isCleared && revocations.length === 0 ? statuses : statuses.map(asIncomplete);
  });
}
