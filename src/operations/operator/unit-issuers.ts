/**
 * Tells the certificates of CAs from those of units in a TSA's list. The state machine takes every certificate
 * that has issued no other one of the list for a unit, so a CA's certificate must leave with its last unit.
 */

import { includesUnit, withoutIssuers, type Units } from '#evidence/moment/units.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { readForeignCertificate } from '#evidence/validity/certificate.js';

/** A self-signed unit may call itself a CA, but has the critical purpose that RFC 3161 §2.3 demands. */
function isOfCa(der: Uint8Array): boolean {
  const certificate = readForeignCertificate(der);
  return certificate !== null && certificate.authority !== null && !certificate.arePurposesCritical;
}

/** The certificates that the state machine counts as units. */
const countedIn = (list: Units): Units =>
  withoutIssuers(list.flatMap((der) => readUnitCertificate(der) ?? [])).map(({ der }) => der);

/** Whether this certificate of the list has issued another one. */
export const isIssuerIn = (list: Units, der: Uint8Array): boolean => !includesUnit(countedIn(list), der);

/** The certificates of CAs that count as units, because the list has no certificate of theirs. */
export const strayIssuersIn = (list: Units): Units => countedIn(list).filter(isOfCa);

/** The list without these certificates, and without the CAs that were there only for them. */
export function withoutUnits(list: Units, removed: Units): Units {
  const rest = list.filter((der) => !includesUnit(removed, der));
  const orphans = strayIssuersIn(rest).filter((der) => isIssuerIn(list, der));
  return orphans.length === 0 ? rest : withoutUnits(rest, orphans);
}
