/**
 * Finds out why a CRL that a visitor has given to the verification page clears no stamp. This only explains:
 * the answers come from ../documents/validity, where such a CRL can still show a revocation.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import type { Crl } from '#evidence/validity/crl.js';
import { readName } from '#evidence/validity/names.js';
import { joinData, readValidationData, type ValidationData } from '#evidence/validity/validation-data.js';
import { addTo } from '../documents/names.js';
import type { FoundStamp, StampFinding } from '../documents/stamp.js';

export type CrlFault =
  /** Its CA has issued none of the certificates of the stamps. */
  | 'otherCa'
  /** It bears the name of such a CA, but no certificate of that name verifies its signature. */
  | 'otherKey'
  | 'ended';

export interface UncountedCrl {
  readonly file: string;
  readonly fault: CrlFault;
}

type Stamp = StampFinding & FoundStamp;

/**
 * @param files the visitor's files of certificates and revocation data, by their names
 * @returns the files in which each CRL has a fault
 */
export function findUncountedCrls(
  files: ReadonlyMap<string, ValidationData>,
  roots: readonly ForeignCertificate[],
  stamps: readonly Stamp[],
  now: PosixSeconds,
): readonly UncountedCrl[] {
  const withCrls = [...files].filter(([, { crls }]) => crls.length > 0);
  if (withCrls.length === 0 || stamps.length === 0) return [];
  const bySubject = new Map<string, ForeignCertificate[]>();
  for (const certificate of [...roots, ...joinData(...files.values(), ...stamps.map(dataIn)).certificates])
    addTo(bySubject, certificate.subjectName.key, certificate);
  const authorities = new Set(stamps.flatMap(issuersOf));
  // A set visits the names that are added meanwhile, so this climbs to the top of each chain.
  for (const name of authorities)
    for (const { issuerName } of bySubject.get(name) ?? []) authorities.add(issuerName.key);

  const faultOf = (crl: Crl): CrlFault | null => {
    if (!authorities.has(crl.issuerName.key)) return 'otherCa';
    if (bySubject.get(crl.issuerName.key)?.some(({ spki }) => crl.isSignedBy(spki)) === false)
      return 'otherKey';
    return crl.nextUpdate !== null && crl.nextUpdate < now ? 'ended' : null;
  };
  return withCrls.flatMap(([file, { crls }]) => {
    const faults = crls.map(faultOf);
    const [fault] = faults;
    return fault == null || faults.includes(null) ? [] : [{ file, fault }];
  });
}

const dataIn = ({ token, carried = [] }: Stamp): ValidationData =>
  readValidationData([...token.signer.certificates, ...carried.flat()]);

/** The keys of the names of the CAs that may have certified the stamp's TSA. */
function issuersOf(stamp: Stamp): readonly string[] {
  const { issuer } = stamp.token.signer;
  const name = issuer && unlessMalformed(() => readName(issuer));
  return name === null ? dataIn(stamp).certificates.map(({ issuerName }) => issuerName.key) : [name.key];
}
