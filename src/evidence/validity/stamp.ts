/**
 * Collects the facts about the certificates behind a time-stamp token: its paths to the reader's roots, with
 * the key usage of RFC 3161 §2.3, and what the CAs have said about each certificate. ./stamp-validity.ts and
 * ./registered-key.ts decide what follows from these facts.
 */

import { rememberingEach } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { oids } from '#base/oids.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import { isSignedByUnit } from '../token/signed-by.js';
import { allows, ANY_PURPOSE, isSelfIssued, Usage, type ForeignCertificate } from './certificate.js';
import { certificatesNamedBy, certificatesOfKey, type Layers } from './look-up.js';
import { CertificateGraph, findPathFault, MAX_EXPLAINED, type Path, type PathFault } from './path.js';
import { findIssuers, NO_STATE, revocationStateOf, type RevocationState } from './revocation.js';
import { isCompromise, type Revocation } from './status.js';
import { distinct, NO_DATA, type ValidationData } from './validation-data.js';

/** One certificate of a path. Its revocations include the compromises in other certificates of its key. */
export interface Link extends RevocationState {
  readonly certificate: ForeignCertificate;
  /** The stamp is valid only if a list clears this certificate. */
  readonly needsClearing: boolean;
  /** Whether the certificate of its CA is at hand, without which no list can be verified. */
  readonly hasIssuer: boolean;
  /** The certificates whose lists say something about this link. */
  readonly listed: readonly ForeignCertificate[];
}

export interface PathFacts {
  /** It was valid for time-stamping at the token's time. */
  readonly path: Path;
  /** One for each certificate of the path, and then for each of the reader's roots above its root. */
  readonly links: readonly Link[];
}

export interface StampFacts {
  /** The certificates whose key has signed the token. If any of them has a valid path, only those. */
  readonly signers: readonly ForeignCertificate[];
  readonly paths: readonly PathFacts[];
  /** Why no signer has a valid path; null if one has, or if there is no signer. */
  readonly fault: PathFault | null;
}

/** A certificate of a key that a TAA has registered. */
export interface KeyCertificate extends RevocationState {
  readonly certificate: ForeignCertificate;
  readonly isRegistered: boolean;
  /** It has a path that was valid for time-stamping at the token's time. */
  readonly hasPath: boolean;
}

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

/** Whether the path lets its first certificate appoint a TSA at that time. */
const isPathOfCa = (path: Path, at: PosixSeconds): boolean =>
  path[0]?.authority !== null && path.every(mayAppointTsa) && findPathFault(path, at) === null;

const isPathOfUnit = (path: Path, at: PosixSeconds): boolean => findSignerFault(path, at) === null;

/** CAs often withdraw the certificate of another CA without a reason, and then no key was stolen. */
const isStatedCompromise = (revocation: Revocation): boolean =>
  isCompromise(revocation) && revocation.reason !== null;

const asData = rememberingEach((certificates: readonly ForeignCertificate[]): ValidationData => ({
  ...NO_DATA,
  certificates,
}));

export class StampValidator {
  readonly #roots: readonly ForeignCertificate[];
  readonly #given: Layers;
  /** With the roots. */
  readonly #layers: Layers;
  readonly #graph: CertificateGraph;
  /** Each token of a TSA asks about the same certificates. */
  readonly #revocationUnder = rememberingEach((issuer: ForeignCertificate) =>
    rememberingEach((certificate: ForeignCertificate) =>
      revocationStateOf(certificate, [issuer], this.#layers),
    ),
  );

  constructor(roots: readonly ForeignCertificate[], ...layers: Layers) {
    this.#roots = roots;
    this.#given = layers;
    this.#layers = [asData(roots), ...layers];
    this.#graph = new CertificateGraph(roots, this.#layers);
  }

  /** The same validator with further data. */
  readonly adding = rememberingEach(
    (data: ValidationData): StampValidator => new StampValidator(this.#roots, ...this.#given, data),
  );

  /** @param certificate is known to be genuine. Anybody can issue himself a certificate for a TSA's key, and revoke that. */
  readonly revocationStateOf = rememberingEach((certificate: ForeignCertificate): RevocationState =>
    revocationStateOf(certificate, this.issuersOf(certificate), this.#layers),
  );

  examine(token: TimeStampToken): StampFacts {
    const named = certificatesNamedBy(this.#layers, token);
    const hasSigned = (certificate: ForeignCertificate): boolean => isSignedByUnit(token, certificate);
    // The paths come first, so that a sender's namesakes cost no check of the token's signature.
    const candidates = named
      .flatMap((certificate) => this.#graph.pathsFrom(certificate))
      .filter(([signer]) => hasSigned(signer as ForeignCertificate));
    const valid = candidates.filter((path) => isPathOfUnit(path, token.seconds));
    const signersOf = (paths: readonly Path[]) => distinct(paths.flatMap((path) => path.slice(0, 1)));
    if (valid.length > 0) {
      const paths = valid.flatMap((path) => this.#examinePath(path, token.seconds));
      return { signers: signersOf(valid), paths, fault: null };
    }
    const [first] = candidates;
    if (first !== undefined)
      return { signers: signersOf(candidates), paths: [], fault: findSignerFault(first, token.seconds) };
    const signers = named.slice(0, MAX_EXPLAINED).filter(hasSigned);
    const [signer] = signers;
    return {
      signers,
      paths: [],
      fault: signer === undefined ? null : this.#graph.explainMissingPath(signer),
    };
  }

  /**
   * The registered certificates of a key, and the others for time-stamping that have a valid path, or that
   * the same CA has issued.
   */
  examineKey(registered: readonly ForeignCertificate[], at: PosixSeconds): readonly KeyCertificate[] {
    const isOfSameCa = (other: ForeignCertificate): boolean =>
      other.purposes?.includes(oids.timeStamping) === true &&
      registered.some((one) => this.issuersOf(one).some(({ spki }) => other.isSignedBy(spki)));
    const others = registered.flatMap(({ spki }) => certificatesOfKey(this.#layers, spki));
    return distinct([...registered, ...others]).flatMap((certificate) => {
      const isRegistered = registered.some(({ id }) => id === certificate.id);
      const hasPath = this.#hasSoundPath(certificate, (path) => isPathOfUnit(path, at));
      if (!isRegistered && !hasPath && !isOfSameCa(certificate)) return [];
      return [{ ...this.revocationStateOf(certificate), certificate, isRegistered, hasPath }];
    });
  }

  /** The CAs under the roots that have signed the certificate. */
  certifiedIssuersOf(certificate: ForeignCertificate): readonly ForeignCertificate[] {
    return this.#graph.issuersOf(certificate);
  }

  /** The CAs that have signed the certificate: those under a root, or else those whose key no forger can have made. */
  issuersOf(certificate: ForeignCertificate): readonly ForeignCertificate[] {
    const certified = this.#graph.issuersOf(certificate);
    return certified.length > 0 ? certified : findIssuers(certificate, this.#layers);
  }

  #examinePath(path: Path, at: PosixSeconds): readonly PathFacts[] {
    return this.#graph.continuationsOf(path).map((chain) => ({
      path,
      links: chain.map((certificate, height) =>
        this.#examineLink(certificate, chain[height + 1], height === 0, at),
      ),
    }));
  }

  #examineLink(
    certificate: ForeignCertificate,
    issuer: ForeignCertificate | undefined,
    isUnit: boolean,
    at: PosixSeconds,
  ): Link {
    // Nobody can revoke the last root. But a TSA's own certificate still has a CA, unless it is self-signed.
    const hasCa = issuer !== undefined || (isUnit && !isSelfIssued(certificate));
    let own = NO_STATE;
    if (issuer !== undefined) own = this.#revocationUnder(issuer)(certificate);
    else if (hasCa) own = this.revocationStateOf(certificate);
    // A thief would bring the one certificate of a key that is not revoked.
    const twins = this.#twinsOf(certificate, isUnit, at);
    const ofTwins = twins.map((twin) => this.revocationStateOf(twin));
    const counts = isUnit ? isCompromise : isStatedCompromise;
    const isTrustedAsItIs = this.#graph.isRoot(certificate) && !(isUnit && certificate.namesRevocationSource);
    return {
      certificate,
      revocations: [...own.revocations, ...ofTwins.flatMap(({ revocations }) => revocations).filter(counts)],
      claims: [...own.claims, ...ofTwins.flatMap(({ claims }) => claims).filter(counts)],
      reports: own.reports,
      needsClearing: hasCa && !isTrustedAsItIs && !certificate.isNeverListed,
      hasIssuer: issuer !== undefined || (hasCa && this.issuersOf(certificate).length > 0),
      listed: hasCa ? [certificate, ...twins] : twins,
    };
  }

  /**
   * The other certificates of the same key that could serve a stamp of that time. Anybody can buy an e-mail
   * certificate for a TSA's public key and cancel it, so no other certificate says anything about the key.
   */
  #twinsOf(
    certificate: ForeignCertificate,
    isUnit: boolean,
    at: PosixSeconds,
  ): readonly ForeignCertificate[] {
    const isValid = (path: Path): boolean => (isUnit ? isPathOfUnit(path, at) : isPathOfCa(path, at));
    return certificatesOfKey(this.#layers, certificate.spki).filter(
      (twin) =>
        twin.id !== certificate.id &&
        this.#graph.issuersOf(twin).length > 0 &&
        this.#hasSoundPath(twin, isValid),
    );
  }

  /** The thief of a CA's key could certify and revoke any key, so a path through a stolen CA is not sound. */
  #hasSoundPath(certificate: ForeignCertificate, isValid: (path: Path) => boolean): boolean {
    const isStolen = (ca: ForeignCertificate): boolean =>
      this.revocationStateOf(ca).revocations.some(isStatedCompromise);
    return this.#graph
      .pathsFrom(certificate)
      .some((path) => isValid(path) && !path.slice(1, -1).some(isStolen));
  }
}
