/**
 * Sums up what a CA has said about one of its certificates, in all the CRLs and OCSP responses at hand.
 *
 * Invariant: only the key that signed the certificate, or an OCSP responder that this key has appointed, can
 * revoke or clear it. A revocation outweighs any data that shows the certificate as good, because a thief
 * would present the last CRL from before the revocation. Only a suspension (`certificateHold`) can end.
 */

import { constantContentKey, rememberingEach } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { allows, isValidAt, Usage, type ForeignCertificate } from './certificate.js';
import { isUnforgeableKey } from './keys.js';
import {
  certificatesNamed,
  crlsOf,
  isResponder,
  respondersUnder,
  responsesAbout,
  type Layers,
} from './look-up.js';
import type { OcspResponse } from './ocsp.js';
import { asIncomplete, isCompromise, isHold, type Revocation, type Status } from './status.js';
import type { RevocationList, ValidationData } from './validation-data.js';

/** For how long a status without `nextUpdate` counts as current. Its issuer says that newer data can be had at any time. */
const UNDATED_LIFE_S = 30 * 60;
/** How far the clock of a CA or a TSA may be ahead of the reader's. */
export const CLOCK_SKEW_S = 5 * 60;

/** A revocation in a list that cannot be verified. The CA may have written it, or anybody else. */
export interface Claim extends Revocation {
  readonly certificate: ForeignCertificate;
  readonly list: RevocationList;
}

export interface RevocationState {
  /** The earliest first, without the holds that have ended. */
  readonly revocations: readonly Revocation[];
  /** The statuses that would show any revocation, with or without one. */
  readonly reports: readonly Status[];
  readonly claims: readonly Claim[];
}

export const NO_STATE: RevocationState = { revocations: [], reports: [], claims: [] };

type Dated = Pick<Status, 'thisUpdate' | 'nextUpdate'>;

export const currentUntil = ({ thisUpdate, nextUpdate }: Dated): PosixSeconds =>
  nextUpdate ?? thisUpdate + UNDATED_LIFE_S;

export const isIssuedBy = ({ thisUpdate }: Dated, now: PosixSeconds): boolean =>
  thisUpdate <= now + CLOCK_SKEW_S;

/**
 * Whether a list still spoke for its CA at `at`. It may be older than the token that it clears. Demanding a
 * younger list would stop no thief, because he can write an earlier date.
 */
export const isCurrent = (list: Dated, at: PosixSeconds, now: PosixSeconds): boolean =>
  isIssuedBy(list, now) && at <= currentUntil(list);

const oneForEachKey = (certificates: readonly ForeignCertificate[]): readonly ForeignCertificate[] => [
  ...new Map(certificates.map((one) => [constantContentKey(one.spki), one])).values(),
];

/** A sender can bring many namesakes of a CA, so their keys are tried once, and not for each document. */
const issuersIn = rememberingEach((data: ValidationData) =>
  rememberingEach((certificate: ForeignCertificate) =>
    oneForEachKey(certificatesNamed([data], certificate.issuerName.key))
      .filter(({ spki }) => isUnforgeableKey(spki) && certificate.isSignedBy(spki))
      .map((issuer) => ({ ...issuer, usage: issuer.usage | Usage.cRLSign })),
  ),
);

/**
 * The CAs that have signed this certificate, as far as that can be told without any root. One for each key.
 * Only that key is proven, so a key usage that a sender has written beside it restricts nothing.
 */
export const findIssuers = (certificate: ForeignCertificate, layers: Layers): readonly ForeignCertificate[] =>
  oneForEachKey(layers.flatMap((data) => issuersIn(data)(certificate)));

/** @param issuers have signed the certificate, and either lead to a root or come from `findIssuers` */
export function revocationStateOf(
  certificate: ForeignCertificate,
  issuers: readonly ForeignCertificate[],
  layers: Layers,
): RevocationState {
  const verified = issuers.flatMap((issuer) => {
    const direct = readByIssuer(certificate, issuer, layers);
    return [...direct, ...readByResponders(certificate, issuer, layers, direct)];
  });
  const statuses = verified.flatMap((reading) => reading.statuses);
  const verifiedLists = new Set(verified.map(({ list }) => list.id));
  const claims = listsAbout(certificate, layers)
    .filter(({ id }) => !verifiedLists.has(id))
    .flatMap((list) => {
      const claimed = revocationsInForce(certificate, list.claimsAbout(certificate), statuses);
      return claimed.map((revocation) => ({ ...revocation, certificate, list }));
    });
  return { ...sumUp(certificate, statuses), claims };
}

const listsAbout = (
  { issuerName, serial }: ForeignCertificate,
  layers: Layers,
): readonly RevocationList[] => [...crlsOf(layers, issuerName.key), ...responsesAbout(layers, serial)];

function sumUp(
  certificate: ForeignCertificate,
  statuses: readonly Status[],
): Omit<RevocationState, 'claims'> {
  return {
    revocations: revocationsInForce(certificate, statuses, statuses).toSorted((a, b) => a.at - b.at),
    // A CA may drop a certificate from its CRL once the certificate has ended.
    reports: statuses.filter(
      ({ isComplete, thisUpdate }) => isComplete && thisUpdate <= certificate.notAfter,
    ),
  };
}

/**
 * Leaves out the holds that a later list omits. That list may be from after the certificate's end, or else
 * the CRL of one day would suspend an ended certificate for ever.
 */
function revocationsInForce(
  { notBefore }: ForeignCertificate,
  listing: readonly Status[],
  verified: readonly Status[],
): readonly Revocation[] {
  const isOmittedAfter = (time: PosixSeconds): boolean =>
    verified.some((later) => later.isComplete && later.revocation === null && later.thisUpdate > time);
  return listing.flatMap(({ revocation, thisUpdate }) => {
    if (revocation === null) return [];
    return isHold(revocation) && isOmittedAfter(Math.max(thisUpdate, notBefore)) ? [] : [revocation];
  });
}

/** What a list whose signature has been verified says about one certificate. */
interface Reading {
  readonly list: RevocationList;
  readonly statuses: readonly Status[];
}

function readByIssuer(
  certificate: ForeignCertificate,
  issuer: ForeignCertificate,
  layers: Layers,
): readonly Reading[] {
  const statusesIn = (list: RevocationList): readonly Status[] => {
    if ('producedAt' in list) return list.statusesOf(certificate, issuer);
    const status = list.statusOf(certificate);
    return [allows(issuer, Usage.cRLSign) ? status : asIncomplete(status)];
  };
  return listsAbout(certificate, layers)
    .filter((list) => list.isSignedBy(issuer.spki))
    .map((list) => ({ list, statuses: statusesIn(list) }));
}

/** RFC 6960 §4.2.2.2. @param direct what the CA has signed itself */
function readByResponders(
  certificate: ForeignCertificate,
  issuer: ForeignCertificate,
  layers: Layers,
  direct: readonly Reading[],
): readonly Reading[] {
  const ofCrls = direct.filter(({ list }) => !('producedAt' in list)).flatMap(({ statuses }) => statuses);
  /** Nobody guards the key of a responder after its end, so its "revoked" yields to a CRL from after then. */
  const isOverruled = ({ notAfter }: ForeignCertificate): boolean =>
    ofCrls.some(
      (crl) => crl.isComplete && crl.thisUpdate > notAfter && isValidAt(certificate, crl.thisUpdate),
    );
  return responsesAbout(layers, certificate.serial).flatMap((list) => {
    const all = list.statusesOf(certificate, issuer);
    const responders = all.length === 0 ? [] : findResponders(list, issuer, layers);
    return responders.flatMap((responder) => {
      const said = all.filter(({ revocation }) => revocation === null || !isOverruled(responder));
      const statuses = limitTo(responder, said, list.producedAt, issuer, layers);
      return statuses === null ? [] : [{ list, statuses }];
    });
  });
}

/** The responders that the CA has appointed, and that have signed the response. */
function findResponders(
  response: OcspResponse,
  issuer: ForeignCertificate,
  layers: Layers,
): readonly ForeignCertificate[] {
  const hasSigned = (one: ForeignCertificate): boolean =>
    isResponder(one) &&
    one.issuerName.key === issuer.subjectName.key &&
    one.unknownCritical === null &&
    isValidAt(one, response.producedAt) &&
    one.isSignedBy(issuer.spki) &&
    response.isSignedBy(one.spki);
  const carried = response.certificates.filter(hasSigned);
  return carried.length > 0 ? carried : respondersUnder(layers, issuer.subjectName.key).filter(hasSigned);
}

/**
 * A responder clears no time after its own end. One whose own state is unknown, or that was retired after it
 * answered, can revoke, but clears nothing.
 * @returns null if the responder is revoked. Its "revoked" then stays a claim, or an old CRL could silence it
 */
function limitTo(
  responder: ForeignCertificate,
  statuses: readonly Status[],
  producedAt: PosixSeconds,
  issuer: ForeignCertificate,
  layers: Layers,
): readonly Status[] | null {
  const own = readByIssuer(responder, issuer, layers).flatMap((reading) => reading.statuses);
  const { revocations, reports } = sumUp(responder, own);
  if (revocations.some((one) => isCompromise(one) || one.at <= producedAt)) return null;
  const isCleared = responder.needsNoCheck || reports.some((report) => currentUntil(report) >= producedAt);
  const mayClear = isCleared && revocations.length === 0;
  return statuses.map((status) => ({
    ...status,
    nextUpdate: Math.min(currentUntil(status), responder.notAfter),
    isComplete: status.isComplete && mayClear && status.thisUpdate <= responder.notAfter,
  }));
}
