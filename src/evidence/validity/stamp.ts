/**
 * Validates a time-stamp token under the reader's roots: its path, the key usage of RFC 3161 §2.3, and revocation by RFC 3161 §4. This says
 * who made the token, and nothing about that TSA's clock.
 */

import { rememberingEach } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { oids } from '#base/oids.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { isSignedByUnit } from '../token/signed-by.js';
import { allows, isSelfIssued, Usage, type ForeignCertificate } from './certificate.js';
import { CertificateGraph, endOf, findDateFault, findPathFault, type Path, type PathFault } from './path.js';
import { currentUntil, findIssuers, revocationStateOf, type RevocationState } from './revocation.js';
import { firstLasting, isCompromise, type Revocation, type Status } from './status.js';
import { joinData, NO_DATA, type ValidationData } from './validation-data.js';

export interface RevokedCertificate extends Revocation {
  /** The label of its subject. */
  readonly name: string;
}

export type StampValidity =
  /** `until`: when the first certificate of the path ends. `coveredAt`: the covering stamps with which the token is valid. */
  | { readonly is: 'valid'; readonly until: PosixSeconds; readonly coveredAt: readonly PosixSeconds[] }
  /** No certificate at hand is the signer's. */
  | { readonly is: 'noCertificate' }
  | { readonly is: 'future' }
  /** No path to a root was valid at the token's own time. */
  | { readonly is: 'untrusted'; readonly fault: PathFault }
  | { readonly is: 'revoked'; readonly revoked: RevokedCertificate; readonly isOfTsa: boolean }
  | { readonly is: 'expired'; readonly name: string; readonly at: PosixSeconds }
  /** `askAgainAt`: the data is current, but older than the token, and its CA has promised newer data by then. */
  | { readonly is: 'unknown'; readonly name: string; readonly askAgainAt: PosixSeconds | null };

/** How far the clock of a CA or a TSA may be ahead of the reader's. */
const CLOCK_SKEW_S = 5 * 60;
const ANY_PURPOSE = '2.5.29.37.0';

/** The certificates that the token names, and whose key has signed it. */
export const findSigners = (token: TimeStampToken, data: ValidationData): readonly ForeignCertificate[] =>
  data.certificates.filter((certificate) => isSignedByUnit(token, certificate));

const isForTimeStamping = (signer: ForeignCertificate): boolean =>
  signer.arePurposesCritical &&
  signer.purposes?.length === 1 &&
  signer.purposes[0] === oids.timeStamping &&
  allows(signer, Usage.digitalSignature | Usage.nonRepudiation);

/** A public root also has CAs that are limited to web servers or e-mail, and these must not appoint a TSA. */
const mayAppointTsa = ({ purposes }: ForeignCertificate): boolean =>
  purposes === null || purposes.includes(oids.timeStamping) || purposes.includes(ANY_PURPOSE);

/** @returns null if the path lets its first certificate sign time-stamps at that time */
export function findSignerFault(path: Path, at: PosixSeconds): PathFault | null {
  const unfit = path.find((one, height) => !(height === 0 ? isForTimeStamping(one) : mayAppointTsa(one)));
  return unfit === undefined ? findPathFault(path, at) : { fault: 'purpose', name: unfit.subjectName.label };
}

/** Whether this status rules out a revocation up to `at` that would touch what was signed at `signedAt`. */
export const isCurrent = (
  report: Status,
  signedAt: PosixSeconds,
  at: PosixSeconds,
  now: PosixSeconds,
): boolean =>
  signedAt <= report.thisUpdate && report.thisUpdate <= now + CLOCK_SKEW_S && at <= currentUntil(report);

/** When a token is shown to have existed, and whether only the reader's possession shows that. */
interface Sighting {
  readonly at: PosixSeconds;
  readonly isNow: boolean;
}

/** If no path is valid at any time, the first cause in this order is named. */
const byPrecedence: readonly StampValidity['is'][] = ['revoked', 'unknown', 'expired'];

export class StampValidator {
  /** With the roots. */
  readonly data: ValidationData;
  readonly #graph: CertificateGraph;
  /** Each token of a TSA asks about the same certificates. */
  readonly #revocationUnder = rememberingEach((issuer: ForeignCertificate) =>
    rememberingEach((certificate: ForeignCertificate) => revocationStateOf(certificate, issuer, this.data)),
  );

  constructor(roots: readonly ForeignCertificate[], data: ValidationData) {
    this.data = joinData({ ...NO_DATA, certificates: roots }, data);
    this.#graph = new CertificateGraph(roots, data.certificates);
  }

  /** @param coveredAt the times of the later stamps that cover this one, and that are good themselves */
  validate(token: TimeStampToken, coveredAt: readonly PosixSeconds[], now: PosixSeconds): StampValidity {
    const signers = findSigners(token, this.data);
    if (signers.length === 0) return { is: 'noCertificate' };
    const paths = this.findPaths(signers, token.seconds);
    if ('fault' in paths) return { is: 'untrusted', fault: paths };
    if (token.seconds > now + CLOCK_SKEW_S) return { is: 'future' };
    const sightings = [{ at: now, isNow: true }, ...coveredAt.map((at) => ({ at, isNow: false }))];
    const results = paths.flatMap((path) =>
      sightings.map((seen) => this.#validateAt(path, token, seen, now)),
    );
    const valid = results.filter((result) => result.is === 'valid');
    if (valid.length > 0) {
      const until = Math.max(...valid.map((result) => result.until));
      return { is: 'valid', until, coveredAt: [...new Set(valid.flatMap((result) => result.coveredAt))] };
    }
    return results.sort(
      (a, b) => byPrecedence.indexOf(a.is) - byPrecedence.indexOf(b.is),
    )[0] as StampValidity;
  }

  /** @param signers at least one @returns the paths that were valid at that time, or why there is none */
  findPaths(signers: readonly ForeignCertificate[], at: PosixSeconds): readonly Path[] | PathFault {
    const paths = signers.flatMap((signer) => this.#graph.pathsFrom(signer));
    const faults = paths.map((path) => findSignerFault(path, at));
    const valid = paths.filter((_path, i) => faults[i] === null);
    if (valid.length > 0) return valid;
    return faults[0] ?? this.#graph.explainMissingPath(signers[0] as ForeignCertificate);
  }

  /**
   * The revocation that counts against a token of this path. A TSA that merely gave up its certificate keeps its earlier tokens. After any
   * other revocation, only a token that is shown to have existed before it remains.
   * @param existedAt the time of a good stamp that covers the token
   */
  findRevoked(path: Path, signedAt: PosixSeconds, existedAt: PosixSeconds | null): RevokedCertificate | null {
    for (const [height, certificate] of path.entries()) {
      const counts = (revocation: Revocation): boolean =>
        revocation.at <= (height === 0 && !isCompromise(revocation) ? signedAt : (existedAt ?? Infinity));
      const own = this.#revocationStateIn(path, height)?.revocations ?? [];
      const found = firstLasting([...own, ...this.#compromisesOfKey(path, height)].filter(counts));
      if (found !== undefined) return { ...found, name: certificate.subjectName.label };
    }
    return null;
  }

  /**
   * The first certificate of the path that nothing clears up to `at`. The data about a CA may be older than the token, because a root
   * issues its CRL only about once a year.
   */
  findUncleared(
    path: Path,
    signedAt: PosixSeconds,
    at: PosixSeconds,
    now: PosixSeconds,
  ): StampValidity | null {
    for (const [height, { subjectName }] of path.entries()) {
      const reports = this.#revocationStateIn(path, height)?.reports;
      const since = height === 0 ? signedAt : -Infinity;
      if (reports === undefined || reports.some((report) => isCurrent(report, since, at, now))) continue;
      const promises = reports.filter((report) => isCurrent(report, -Infinity, now, now)).map(currentUntil);
      const askAgainAt = promises.length === 0 ? null : Math.min(...promises);
      return { is: 'unknown', name: subjectName.label, askAgainAt };
    }
    return null;
  }

  /** The certificates whose CRLs a verdict about the token needs. Each leads to a root, so no stranger has chosen its addresses. */
  certificatesToClear(token: TimeStampToken): readonly ForeignCertificate[] {
    const signers = findSigners(token, this.data);
    const paths = signers.length === 0 ? [] : this.findPaths(signers, token.seconds);
    if ('fault' in paths) return [];
    return [...new Set(paths.flatMap((path) => path.slice(0, Math.max(1, path.length - 1))))];
  }

  /** Whether the certificate leads to a root by its signatures, whatever its dates. */
  isCertified(certificate: ForeignCertificate): boolean {
    return this.#graph.isCertified(certificate);
  }

  /** Unlike `isCertified`, this is false for a root. */
  hasCertifiedIssuer(certificate: ForeignCertificate): boolean {
    return this.#graph.issuersOf(certificate).length > 0;
  }

  /** The CAs that have signed the certificate: those under a root, or else those whose key no forger can have made. */
  issuersOf(certificate: ForeignCertificate): readonly ForeignCertificate[] {
    const certified = this.#graph.issuersOf(certificate);
    return certified.length > 0 ? certified : findIssuers(certificate, this.data);
  }

  /** @param certificate is known to be genuine. Anybody can issue himself a certificate for a TSA's key, and revoke that. */
  revocationStateOf(certificate: ForeignCertificate): RevocationState {
    const states = this.issuersOf(certificate).map((issuer) =>
      revocationStateOf(certificate, issuer, this.data),
    );
    return {
      revocations: states.flatMap(({ revocations }) => revocations).sort((a, b) => a.at - b.at),
      reports: states.flatMap(({ reports }) => reports),
    };
  }

  #validateAt(path: Path, { seconds }: TimeStampToken, seen: Sighting, now: PosixSeconds): StampValidity {
    const revoked = this.findRevoked(path, seconds, seen.isNow ? null : seen.at);
    if (revoked !== null)
      return { is: 'revoked', revoked, isOfTsa: revoked.name === path[0]?.subjectName.label };
    const ended = findDateFault(path, seen.at);
    if (ended?.fault === 'expired') return { is: 'expired', name: ended.name, at: ended.at };
    return (
      this.findUncleared(path, seconds, seen.at, now) ?? {
        is: 'valid',
        until: endOf(path),
        coveredAt: seen.isNow ? [] : [seen.at],
      }
    );
  }

  /** Null for a root, which nobody can revoke. A TSA's own certificate among the roots still has a CA, unless it is self-signed. */
  #revocationStateIn(path: Path, height: number): RevocationState | null {
    const certificate = path[height] as ForeignCertificate;
    const issuer = path[height + 1];
    if (issuer !== undefined) return this.#revocationUnder(issuer)(certificate);
    return height === 0 && !isSelfIssued(certificate) ? this.revocationStateOf(certificate) : null;
  }

  /**
   * Those in the other certificates of the same key, because a thief would bring the one that is not revoked. For a CA the compromise must
   * be stated, because CAs often withdraw a cross-certificate without a reason.
   */
  #compromisesOfKey(path: Path, height: number): readonly Revocation[] {
    const certificate = path[height] as ForeignCertificate;
    return this.#graph
      .certificatesOfKey(certificate.spki)
      .filter(({ id }) => id !== certificate.id)
      .flatMap((one) => this.revocationStateOf(one).revocations)
      .filter((one) => isCompromise(one) && (height === 0 || one.reason !== null));
  }
}
