/** Puts what is found about the certificate of a TSA into reasons: the true cause, and a step that can work. */

import type { PosixSeconds } from '#base/calendar.js';
import type { Reason } from '#evidence/reasons/reason.js';
import {
  bestAddress,
  crlAddresses,
  isHttpAddress,
  revocationAddress,
  type ForeignCertificate,
} from '#evidence/validity/certificate.js';
import type { PathFault } from '#evidence/validity/path.js';
import type { Link } from '#evidence/validity/stamp.js';
import type { RevokedCertificate } from '#evidence/validity/stamp-validity.js';
import { isCompromise, isHold } from '#evidence/validity/status.js';
import type { Suspicion } from './claims.js';
import { taiOf } from './decide-stamp.js';
import type { WhyUnfetched } from './stamp-facts.js';

const addIssuerOf = ({ issuerName, issuerAddresses }: ForeignCertificate): Reason => ({
  code: 'CHECK_WITH_CA_FILES',
  issuer: issuerName.label,
  address: bestAddress(issuerAddresses),
});

/** The cause, and then the advice. */
export function explainSuspicion({
  claim: { certificate, list },
  isIssuerKnown,
}: Suspicion): readonly Reason[] {
  const signer = certificate.subjectName.label;
  const issuer = certificate.issuerName.label;
  const algorithm = list.unjudgedScheme;
  if (algorithm === null && !isIssuerKnown)
    return [{ code: 'CA_CERTIFICATE_MISSING', signer }, addIssuerOf(certificate)];
  return [
    { code: 'LIST_NOT_VERIFIABLE', signer, issuer, algorithm },
    { code: 'ASK_CA', issuer },
  ];
}

export function explainRevocation(revoked: RevokedCertificate, isOfTsa: boolean): readonly Reason[] {
  const values = { at: taiOf(revoked.at), revocation: revoked.reason };
  if (isOfTsa && isCompromise(revoked)) return [{ code: 'TSA_KEY_REVOKED', ...values }];
  const cause: Reason = { code: 'CERTIFICATE_REVOKED', signer: revoked.name, ...values };
  // The hold may have ended since the CRL at hand, which is perhaps an old one in the document.
  return isHold(revoked) ? [cause, { code: 'ADD_CRL', issuer: revoked.issuer, address: null }] : [cause];
}

export function explainFault(found: PathFault): Reason {
  const signer = found.name;
  switch (found.fault) {
    case 'noIssuer':
      return { code: 'NO_TRUSTED_ROOT', signer, isAtHand: false, address: found.address };
    case 'untrustedRoot':
      return { code: 'NO_TRUSTED_ROOT', signer, isAtHand: true, address: null };
    case 'rootIsNoCa':
      return { code: 'ROOT_IS_NO_CA', signer };
    case 'expired':
    case 'notYetValid':
      return { code: 'CERTIFICATE_NOT_VALID_THEN', signer };
    case 'algorithm':
    case 'criticalExtension':
    case 'purpose':
    case 'constraint':
      return { code: 'CERTIFICATE_NOT_ACCEPTED', found };
  }
}

/** The cause, and then the advice. */
export function explainFailure(certificate: ForeignCertificate, failure: WhyUnfetched): readonly Reason[] {
  const signer = certificate.subjectName.label;
  const issuer = certificate.issuerName.label;
  const address = revocationAddress(certificate);
  switch (failure) {
    case 'notFetched':
      return [
        { code: 'CRL_NOT_FETCHED', signer, address },
        { code: 'ADD_CRL', issuer, address: null },
      ];
    case 'notUsable':
      return [
        { code: 'CRL_NOT_USABLE', signer, address },
        { code: 'ASK_CA', issuer },
      ];
    case 'noIssuer':
      return [{ code: 'ISSUER_MISSING', signer }, addIssuerOf(certificate)];
    case 'notAsked':
      return [{ code: 'CRL_NOT_ASKED', signer }, addIssuerOf(certificate)];
  }
}

/** Why no list clears a certificate, if no request for it has failed. */
export function explainUncleared({ certificate, hasIssuer }: Link, now: PosixSeconds): readonly Reason[] {
  const signer = certificate.subjectName.label;
  const issuer = certificate.issuerName.label;
  const unknown: Reason = { code: 'REVOCATION_UNKNOWN', signer };
  if (!hasIssuer) return [{ code: 'ISSUER_MISSING', signer }, addIssuerOf(certificate)];
  if (now > certificate.notAfter) return [unknown, { code: 'ASK_FOR_OLD_CRL' }];
  if (!certificate.namesRevocationSource)
    return [
      { code: 'NO_REVOCATION_SOURCE', signer },
      { code: 'ADD_CRL_OR_TRUST', issuer },
    ];
  const addresses = crlAddresses(certificate);
  if (revocationAddress(certificate) === null)
    return [unknown, { code: 'ADD_CRL_BY_HAND', issuer, address: bestAddress(addresses) }];
  return [
    unknown,
    { code: 'ADD_CRL', issuer, address: addresses.find(isHttpAddress) ?? null },
    { code: 'USE_FETCH_CRLS' },
  ];
}
