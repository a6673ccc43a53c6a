/**
 * Finds the X.509 paths from a certificate to the user's roots, and validates them at a given time (RFC 5280 §6.1). ./revocation.ts adds what
 * the CAs have revoked.
 *
 * Invariant: a sender cannot hide a valid path by adding certificates. The search works down from the roots, and takes in only certificates
 * that a genuine CA has signed. A forged certificate costs just one signature check for each genuine CA that it names as its issuer.
 */

import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { unjudgedKey } from '../token/algorithms.js';
import { allows, isSelfIssued, Usage, type ForeignCertificate } from './certificate.js';
import { isWithin } from './names.js';
import { satisfiesPolicies } from './policies.js';

/** From a certificate up to a root. */
export type Path = readonly ForeignCertificate[];

/** Why a path is not valid. `name` is the label of the certificate that is at fault, or missing. */
export type PathFault = { readonly name: string } & (
  | { readonly fault: 'noIssuer' | 'constraint' | 'purpose' }
  | { readonly fault: 'expired' | 'notYetValid'; readonly at: PosixSeconds }
  | { readonly fault: 'algorithm'; readonly algorithm: string }
  | { readonly fault: 'criticalExtension'; readonly extension: string }
);

const MAX_PATH_LENGTH = 8;
/** Even a mesh of genuine cross-certificates gives a TSA only a few paths. */
const MAX_SEARCH_STEPS = 1_000;

const isAuthority = (certificate: ForeignCertificate): boolean =>
  certificate.authority !== null && allows(certificate, Usage.keyCertSign);

/** The certificates that lead to the roots by their signatures, whatever their dates and constraints. */
export class CertificateGraph {
  readonly #roots: ReadonlySet<string>;
  readonly #all: readonly ForeignCertificate[];
  readonly #certified = new Map<string, ForeignCertificate>();
  readonly #issuers = new Map<string, ForeignCertificate[]>();

  constructor(roots: readonly ForeignCertificate[], others: readonly ForeignCertificate[]) {
    this.#roots = new Set(roots.map(({ id }) => id));
    this.#all = [...new Map([...roots, ...others].map((one) => [one.id, one])).values()];
    const byIssuer = new Map<string, ForeignCertificate[]>();
    for (const one of this.#all) if (!this.#isRoot(one)) append(byIssuer, one.issuerName.key, one);
    for (const root of roots) this.#certified.set(root.id, root);
    // The loop also visits the certificates that it adds.
    for (const issuer of this.#certified.values()) {
      if (!this.#mayIssue(issuer)) continue;
      for (const child of byIssuer.get(issuer.subjectName.key) ?? []) {
        if (!child.isSignedBy(issuer.spki)) continue;
        append(this.#issuers, child.id, issuer);
        this.#certified.set(child.id, child);
      }
    }
  }

  isCertified({ id }: ForeignCertificate): boolean {
    return this.#certified.has(id);
  }

  /** The certified CAs that have signed this certificate. A root has none. */
  issuersOf({ id }: ForeignCertificate): readonly ForeignCertificate[] {
    return this.#issuers.get(id) ?? [];
  }

  certificatesOfKey(spki: Uint8Array): readonly ForeignCertificate[] {
    return [...this.#certified.values()].filter((one) => equalBytes(one.spki, spki));
  }

  /** The shortest first. */
  pathsFrom(certificate: ForeignCertificate): readonly Path[] {
    const paths: Path[] = [];
    const open = [{ top: certificate, path: [certificate] }];
    for (const { top, path } of open) {
      if (this.#isRoot(top)) paths.push(path);
      if (path.length === MAX_PATH_LENGTH || open.length > MAX_SEARCH_STEPS) continue;
      for (const issuer of this.issuersOf(top))
        if (!path.some(({ id }) => id === issuer.id)) open.push({ top: issuer, path: [...path, issuer] });
    }
    return paths;
  }

  /** Why a certificate has no path. Follows the names upwards, to tell the reader which certificate to add. */
  explainMissingPath(certificate: ForeignCertificate): PathFault {
    let child = certificate;
    for (let length = 1; length < MAX_PATH_LENGTH; length++) {
      const { issuerName, subjectName, unjudgedScheme, isSignedBy } = child;
      const named = this.#all.filter((one) => one.subjectName.key === issuerName.key && this.#mayIssue(one));
      const issuer = named.find(({ spki }) => isSignedBy(spki));
      const [algorithm] = named.flatMap(({ spki }) => unjudgedScheme ?? unjudgedKey(spki) ?? []);
      if (issuer === undefined && algorithm !== undefined)
        return { fault: 'algorithm', name: subjectName.label, algorithm };
      if (issuer === undefined) break;
      child = issuer;
      if (isSelfIssued(issuer)) break;
    }
    return { fault: 'noIssuer', name: child.issuerName.label };
  }

  #isRoot({ id }: ForeignCertificate): boolean {
    return this.#roots.has(id);
  }

  #mayIssue(certificate: ForeignCertificate): boolean {
    return isAuthority(certificate) || (certificate.isVersion1 && this.#isRoot(certificate));
  }
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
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
