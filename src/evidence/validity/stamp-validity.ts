/**
 * Decides from the facts about its certificates (./stamp.ts) whether a time-stamp token is valid under the
 * reader's roots, by RFC 3161 §4. This says who made the token, and nothing about that TSA's clock.
 */

import type { PosixSeconds } from '#base/calendar.js';
import type { ForeignCertificate } from './certificate.js';
import { endOf, findDateFault, type PathFault } from './path.js';
import { CLOCK_SKEW_S, isCurrent, isIssuedBy, type RevocationState } from './revocation.js';
import type { Link, PathFacts, StampFacts } from './stamp.js';
import { firstLasting, isCompromise, type Revocation } from './status.js';

export interface RevokedCertificate extends Revocation {
  /** The labels of its subject and of its issuer. */
  readonly name: string;
  readonly issuer: string;
}

export const revokedAs = (
  certificate: ForeignCertificate,
  { at, reason }: Revocation,
): RevokedCertificate => ({
  at,
  reason,
  name: certificate.subjectName.label,
  issuer: certificate.issuerName.label,
});

export interface ValidStamp {
  readonly is: 'valid';
  readonly signer: ForeignCertificate;
  /** When the first certificate of the path ends. */
  readonly until: PosixSeconds;
  /** The covering stamps with which the token is valid. */
  readonly coveredAt: readonly PosixSeconds[];
  /** A later revocation on the path would not be known. Null if no certificate needs a list. */
  readonly knownAt: PosixSeconds | null;
}

export type StampValidity =
  | ValidStamp
  /** No certificate at hand is the signer's. */
  | { readonly is: 'noCertificate' }
  | { readonly is: 'future' }
  /** No path to a root was valid at the token's own time. */
  | { readonly is: 'untrusted'; readonly fault: PathFault }
  | { readonly is: 'revoked'; readonly revoked: RevokedCertificate; readonly isOfTsa: boolean }
  | { readonly is: 'expired'; readonly name: string; readonly at: PosixSeconds }
  /** Nothing clears this certificate. */
  | { readonly is: 'unknown'; readonly link: Link };

export interface StampTimes {
  /** The time that the token states. */
  readonly signedAt: PosixSeconds;
  /** The times of the later stamps that cover the token, and that are good themselves. */
  readonly coveredAt: readonly PosixSeconds[];
  readonly now: PosixSeconds;
}

/** If no path is valid at any time, the first cause in this order is named. */
const byPrecedence: readonly StampValidity['is'][] = ['revoked', 'unknown', 'expired'];

export const isInFuture = ({ signedAt, now }: StampTimes): boolean => signedAt > now + CLOCK_SKEW_S;

/**
 * One path that is cleared is enough.
 * @param isUnfetched whether the current list of a certificate was asked for in vain. No other list clears
 *   that certificate, because a thief would bring the last clean one
 */
export function decideValidity(
  { paths, fault }: StampFacts,
  times: StampTimes,
  isUnfetched: (certificate: ForeignCertificate) => boolean = () => false,
): StampValidity {
  if (fault !== null) return { is: 'untrusted', fault };
  if (paths.length === 0) return { is: 'noCertificate' };
  if (isInFuture(times)) return { is: 'future' };
  const results = paths.flatMap((path) =>
    [null, ...times.coveredAt].map((coveredAt) => decideAt(path, coveredAt, times, isUnfetched)),
  );
  const valid = results.filter((result) => result.is === 'valid');
  const [longest] = valid.toSorted((a, b) => b.until - a.until);
  if (longest !== undefined)
    return { ...longest, coveredAt: [...new Set(valid.flatMap((result) => result.coveredAt))] };
  results.sort((a, b) => byPrecedence.indexOf(a.is) - byPrecedence.indexOf(b.is));
  return results[0] as StampValidity;
}

/** @param coveredAt when a later stamp shows the token to have existed; null if only the reader's copy shows that, now */
function decideAt(
  { path, links }: PathFacts,
  coveredAt: PosixSeconds | null,
  { signedAt, now }: StampTimes,
  isUnfetched: (certificate: ForeignCertificate) => boolean,
): StampValidity {
  const found = findRevoked(links, signedAt, coveredAt);
  if (found !== null) return { is: 'revoked', ...found };
  const at = coveredAt ?? now;
  const ended = findDateFault(path, at);
  if (ended?.fault === 'expired') return { is: 'expired', name: ended.name, at: ended.at };
  const toClear = links.filter(({ needsClearing }) => needsClearing);
  const uncleared = toClear.find(
    ({ certificate, reports }) => isUnfetched(certificate) || !reports.some((one) => isCurrent(one, at, now)),
  );
  if (uncleared !== undefined) return { is: 'unknown', link: uncleared };
  return {
    is: 'valid',
    signer: path[0] as ForeignCertificate,
    until: endOf(path),
    coveredAt: coveredAt === null ? [] : [coveredAt],
    knownAt: toClear.length === 0 ? null : Math.min(...toClear.map((link) => newestReportAt(link, now))),
  };
}

/** @param state has a report that is not from the future */
export const newestReportAt = ({ reports }: RevocationState, now: PosixSeconds): PosixSeconds =>
  reports
    .filter((report) => isIssuedBy(report, now))
    .reduce((newest, { thisUpdate }) => Math.max(newest, thisUpdate), -Infinity);

/**
 * The revocation that counts against a token of this path. A TSA that merely gave up its certificate keeps
 * its earlier tokens. After any other revocation, only a token that is shown to have existed before it remains.
 * @param existedAt the time of a good stamp that covers the token
 */
export function findRevoked(
  links: readonly Link[],
  signedAt: PosixSeconds,
  existedAt: PosixSeconds | null,
): { readonly revoked: RevokedCertificate; readonly isOfTsa: boolean } | null {
  for (const [height, { certificate, revocations }] of links.entries()) {
    const isOfTsa = height === 0;
    const counts = (revocation: Revocation): boolean =>
      revocation.at <= (isOfTsa && !isCompromise(revocation) ? signedAt : (existedAt ?? Infinity));
    const found = firstLasting(revocations.filter(counts));
    if (found !== undefined) return { revoked: revokedAs(certificate, found), isOfTsa };
  }
  return null;
}
