/** Looks time-stamping units up in one downloaded CRL. It runs in a process of its own, because a large CRL would stall consensus. */

import { readFile } from 'node:fs/promises';
import type { PosixSeconds } from '#base/calendar.js';
import { messageOf } from '#base/thrown.js';
import { readForeignCertificate, type ForeignCertificate } from '#evidence/validity/certificate.js';
import { MAX_ITEMS, readValidationFile } from '#evidence/validity/containers.js';
import { currentUntil } from '#evidence/validity/revocation.js';
import { StampValidator } from '#evidence/validity/stamp.js';
import { firstLasting, isCompromise, type Revocation } from '#evidence/validity/status.js';
import { joinData, readValidationData } from '#evidence/validity/validation-data.js';
import { oneLine } from '#platform/wire/http/network-errors.js';

export interface CrlQuestion {
  /** Each unit with the list in which it was registered, because TSAs register their chains. All are DER certificates. */
  readonly units: readonly { readonly certificate: Uint8Array; readonly list: readonly Uint8Array[] }[];
  /** The path of `revocation.issuers`. */
  readonly issuers: string | null;
  /** The downloaded files of the issuer and of the CRL. */
  readonly files: readonly Uint8Array[];
}

/** What one address says about one unit. */
export type Listing =
  | { readonly is: 'revoked'; readonly revocation: Revocation; readonly issuedAt: PosixSeconds }
  | { readonly is: 'clear'; readonly until: PosixSeconds; readonly issuedAt: PosixSeconds }
  /** `claim` is the file's entry for the unit. Anybody may have written it. */
  | { readonly is: 'withoutIssuer'; readonly why: string; readonly claim: Revocation | null }
  | { readonly is: 'unknown'; readonly why: string };

export const gravestOf = (revocations: readonly Revocation[]): Revocation | undefined =>
  revocations.find(isCompromise) ?? firstLasting(revocations);

/** @returns a listing for each unit */
export async function lookUp({ units, issuers, files }: CrlQuestion): Promise<readonly Listing[]> {
  const { trusted, fault } = await readIssuers(issuers);
  const downloaded = joinData(...files.map((file) => readValidationFile(file, MAX_ITEMS)));
  return units.map(({ certificate, list }): Listing => {
    const unit = readForeignCertificate(certificate) as ForeignCertificate;
    const validator = new StampValidator(trusted, joinData(readValidationData(list), downloaded));
    if (validator.issuersOf(unit).length > 0) return listingOf(unit, validator);
    const lack = `the certificate of its CA "${oneLine(unit.issuerName.label)}" is missing; add it to the file of revocation.issuers on each node`;
    const claim = gravestOf(validator.revocationStateOf(unit).claims);
    return {
      is: 'withoutIssuer',
      why: fault === null ? lack : `${lack}; ${fault}`,
      claim: claim === undefined ? null : { at: claim.at, reason: claim.reason },
    };
  });
}

function listingOf(unit: ForeignCertificate, validator: StampValidator): Listing {
  const { revocations, reports } = validator.revocationStateOf(unit);
  const issuedAt = Math.max(...reports.map(({ thisUpdate }) => thisUpdate));
  const revocation = gravestOf(revocations);
  if (revocation !== undefined) return { is: 'revoked', revocation, issuedAt };
  if (reports.length > 0) return { is: 'clear', until: Math.max(...reports.map(currentUntil)), issuedAt };
  return { is: 'unknown', why: 'the file there is no CRL of its CA that covers it' };
}

async function readIssuers(
  file: string | null,
): Promise<{ readonly trusted: readonly ForeignCertificate[]; readonly fault: string | null }> {
  if (file === null) return { trusted: [], fault: null };
  try {
    const trusted = readValidationFile(await readFile(file)).certificates;
    return {
      trusted,
      fault: trusted.length > 0 ? null : `${file} of revocation.issuers holds no certificate`,
    };
  } catch (error) {
    return { trusted: [], fault: `revocation.issuers cannot be read (${messageOf(error)})` };
  }
}
