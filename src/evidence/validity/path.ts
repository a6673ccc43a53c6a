/**
 * Finds the X.509 paths from a certificate to the user's roots, and validates them at a given time (RFC 5280 §6.1). ./revocation.ts adds what
 * the CAs have revoked.
 *
 * Invariant: a sender cannot hide a valid path by adding certificates. The search works down from the roots, and takes in only certificates
 * that a genuine CA has signed. A forged certificate costs just one signature check for each genuine CA that it names as its issuer.
 */

import { remembering, rememberingEach } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { unjudgedKey } from '../token/algorithms.js';
import { allows, bestAddress, isSelfIssued, Usage, type ForeignCertificate } from './certificate.js';
import { addTo, certificatesNamed, type Layers } from './look-up.js';
import { isWithin } from './names.js';
import { satisfiesPolicies } from './policies.js';

/** From a certificate up to a root. */
export type Path = readonly ForeignCertificate[];

/** Why a path is not valid. `name` is the label of the certificate that is at fault, or missing. */
export type PathFault = { readonly name: string } &
  /** `address`: where the certificate below says that the missing one is published. */
  (
    | { readonly fault: 'noIssuer'; readonly address: string | null }
    | { readonly fault: 'untrustedRoot' | 'rootIsNoCa' }
    | { readonly fault: 'constraint' | 'purpose' }
    | { readonly fault: 'expired' | 'notYetValid'; readonly at: PosixSeconds }
    | { readonly fault: 'algorithm'; readonly algorithm: string }
    | { readonly fault: 'criticalExtension'; readonly extension: string }
  );

const MAX_PATH_LENGTH = 8;
/** Even a mesh of genuine cross-certificates gives a TSA only a few paths. */
const MAX_SEARCH_STEPS = 1_000;
/** How many namesakes are tried only to word a refusal. Each may cost a signature check for each token. */
export const MAX_EXPLAINED = 8;

const isAuthority = (certificate: ForeignCertificate): boolean =>
  certificate.authority !== null && allows(certificate, Usage.keyCertSign);

const idsOf = rememberingEach(
  (certificates: readonly ForeignCertificate[]) => new Set(certificates.map(({ id }) => id)),
);

/**
 * The certificates that lead to the roots by their signatures, whatever their dates and constraints. A
 * question costs only the certificates above the one that it is about, however many others are at hand.
 */
export class CertificateGraph {
  readonly #roots: ReadonlySet<string>;
  readonly #layers: Layers;
  readonly #authoritiesNamed = remembering(
    (name: string) => this.#findAuthorities(name),
    (name) => name,
    Infinity,
  );

  /** @param layers include the roots */
  constructor(roots: readonly ForeignCertificate[], layers: Layers) {
    this.#roots = idsOf(roots);
    this.#layers = layers;
  }

  isRoot({ id }: ForeignCertificate): boolean {
    return this.#roots.has(id);
  }

  /** The CAs that have signed this certificate, and that lead to a root. */
  issuersOf(certificate: ForeignCertificate): readonly ForeignCertificate[] {
    return this.#authoritiesNamed(certificate.issuerName.key).filter(
      ({ id, spki }) => id !== certificate.id && certificate.isSignedBy(spki),
    );
  }

  /** Each ends at the first root that it meets. The shortest come first. */
  pathsFrom(certificate: ForeignCertificate): readonly Path[] {
    const climbed = climb([certificate], (top) => (this.isRoot(top) ? [] : this.issuersOf(top)));
    return climbed.filter((path) => this.isRoot(topOf(path)));
  }

  /**
   * A file of roots often holds a whole chain. This continues a path through the roots that have issued its
   * root, because they can revoke it. Only the reader's certificates take part, so no sender lengthens a path.
   */
  continuationsOf(path: Path): readonly Path[] {
    return climb(path, (top) =>
      isSelfIssued(top) ? [] : this.issuersOf(top).filter((issuer) => this.isRoot(issuer)),
    );
  }

  /** Why a certificate has no path. Follows the names upwards, to tell the reader which certificate to add. */
  explainMissingPath(certificate: ForeignCertificate): PathFault {
    let child = certificate;
    for (let length = 1; length < MAX_PATH_LENGTH; length++) {
      const { issuerName, subjectName, unjudgedScheme, isSignedBy } = child;
      const named = certificatesNamed(this.#layers, issuerName.key).slice(0, MAX_EXPLAINED);
      const signers = named.filter(({ spki }) => isSignedBy(spki));
      const issuer = signers.find((one) => this.#mayIssue(one));
      if (issuer !== undefined && isSelfIssued(issuer))
        return { fault: 'untrustedRoot', name: issuerName.label };
      if (issuer !== undefined) {
        child = issuer;
        continue;
      }
      if (signers.some((one) => this.isRoot(one))) return { fault: 'rootIsNoCa', name: issuerName.label };
      if (signers.length > 0 && isSelfIssued(child))
        return { fault: 'untrustedRoot', name: issuerName.label };
      if (signers.length > 0) return { fault: 'constraint', name: issuerName.label };
      const [algorithm] = named.flatMap(({ spki }) => unjudgedScheme ?? unjudgedKey(spki) ?? []);
      if (algorithm !== undefined) return { fault: 'algorithm', name: subjectName.label, algorithm };
      break;
    }
    return { fault: 'noIssuer', name: child.issuerName.label, address: bestAddress(child.issuerAddresses) };
  }

  /** The CAs of this name that lead to a root. */
  #findAuthorities(name: string): readonly ForeignCertificate[] {
    const certified = new Set<ForeignCertificate>();
    const byIssuer = new Map<string, ForeignCertificate[]>();
    // Both loops also visit what they add. The first goes up by names, and the second down by signatures.
    const names = new Set([name]);
    for (const subject of names)
      for (const one of certificatesNamed(this.#layers, subject)) {
        if (!this.#mayIssue(one)) continue;
        if (this.isRoot(one)) {
          certified.add(one);
        } else {
          addTo(byIssuer, one.issuerName.key, one);
          names.add(one.issuerName.key);
        }
      }
    for (const issuer of certified)
      for (const child of byIssuer.get(issuer.subjectName.key) ?? [])
        if (child.isSignedBy(issuer.spki)) certified.add(child);
    return [...certified].filter(({ subjectName }) => subjectName.key === name);
  }

  #mayIssue(certificate: ForeignCertificate): boolean {
    return isAuthority(certificate) || (certificate.isVersion1 && this.isRoot(certificate));
  }
}

const topOf = (path: Path): ForeignCertificate => path.at(-1) as ForeignCertificate;

/** The paths that begin with `start`, and that `issuersOf` cannot lengthen. */
function climb(
  start: Path,
  issuersOf: (top: ForeignCertificate) => readonly ForeignCertificate[],
): readonly Path[] {
  const ended: Path[] = [];
  const open = [start];
  for (const path of open) {
    const mayGrow = path.length < MAX_PATH_LENGTH && open.length <= MAX_SEARCH_STEPS;
    const issuers = mayGrow ? issuersOf(topOf(path)) : [];
    const further = issuers.filter((issuer) => !path.some(({ id }) => id === issuer.id));
    if (further.length === 0) ended.push(path);
    for (const issuer of further) open.push([...path, issuer]);
  }
  return ended;
}

/** The dates, extensions and constraints of the root count too. @returns null if the path is valid at that time */
export const findPathFault = (path: Path, at: PosixSeconds): PathFault | null =>
  findUnknownExtension(path) ?? findBrokenConstraint(path) ?? findDateFault(path, at);

function findUnknownExtension(path: Path): PathFault | null {
  for (const { subjectName, unknownCritical } of path)
    if (unknownCritical !== null)
      return { fault: 'criticalExtension', name: subjectName.label, extension: unknownCritical };
  return null;
}

export function findDateFault(path: Path, at: PosixSeconds): PathFault | null {
  for (const { subjectName, notBefore, notAfter } of path) {
    if (at > notAfter) return { fault: 'expired', name: subjectName.label, at: notAfter };
    if (at < notBefore) return { fault: 'notYetValid', name: subjectName.label, at: notBefore };
  }
  return null;
}

function findBrokenConstraint(path: Path): PathFault | null {
  for (const [height, { subjectName, authority, nameConstraints }] of path.entries()) {
    // A CA's certificate for its own next key does not count (§6.1).
    const below = path.slice(0, height).filter((one, at) => at === 0 || !isSelfIssued(one));
    const isTooLong = below.length - 1 > (authority?.pathLength ?? Infinity);
    const hasForeignName =
      nameConstraints !== null &&
      below.some(({ names }) => names.some((name) => !isWithin(name, nameConstraints)));
    if (isTooLong || hasForeignName) return { fault: 'constraint', name: subjectName.label };
  }
  const steps = path.slice(0, -1).map((one) => ({ policies: one.policies, isSelfIssued: isSelfIssued(one) }));
  return satisfiesPolicies(steps.reverse())
    ? null
    : { fault: 'constraint', name: path[1]?.subjectName.label ?? '' };
}

/** When the first certificate of the path ends. */
export const endOf = (path: Path): PosixSeconds => Math.min(...path.map(({ notAfter }) => notAfter));
