/** Fetches the CRLs for one check through a function that the caller supplies. Each URL is requested once. */

import type { PosixSeconds } from '#base/calendar.js';
import { crlAddresses, type ForeignCertificate } from '#evidence/validity/certificate.js';
import { readValidationFile } from '#evidence/validity/containers.js';
import { revocationStateOf } from '#evidence/validity/revocation.js';
import { isCurrent } from '#evidence/validity/stamp.js';
import { joinData, NO_DATA, type ValidationData } from '#evidence/validity/validation-data.js';

/** @returns the file at this address, or null if it cannot be had */
export type FetchCrl = (address: string) => Promise<Uint8Array | null>;

export interface Fetched {
  readonly data: ValidationData;
  /** The certificate names an address, and no address gave a current CRL for it. */
  readonly hasFailed: boolean;
}

/** Real certificates name one or two. */
const MAX_ADDRESSES = 4;

export class FetchedCrls {
  readonly #fetch: FetchCrl;
  readonly #byAddress = new Map<string, ValidationData>();

  constructor(fetch: FetchCrl) {
    this.#fetch = fetch;
  }

  /** @param certificate must lead to the reader's roots, through `issuers` */
  async fetchFor(
    certificate: ForeignCertificate,
    issuers: readonly ForeignCertificate[],
    now: PosixSeconds,
  ): Promise<Fetched> {
    const addresses = crlAddresses(certificate).filter((address) => /^https?:\/\//i.test(address));
    let data = NO_DATA;
    // A CA drops an ended certificate from its CRL.
    if (addresses.length === 0 || now > certificate.notAfter) return { data, hasFailed: false };
    for (const address of addresses.slice(0, MAX_ADDRESSES)) {
      data = joinData(data, await this.#get(address));
      const reports = issuers.flatMap((issuer) => revocationStateOf(certificate, issuer, data).reports);
      if (reports.some((report) => isCurrent(report, -Infinity, now, now))) return { data, hasFailed: false };
    }
    return { data, hasFailed: true };
  }

  async #get(address: string): Promise<ValidationData> {
    const known = this.#byAddress.get(address);
    if (known !== undefined) return known;
    const file = await this.#fetch(address);
    const data = { ...NO_DATA, crls: file === null ? [] : readValidationFile(file).crls };
    this.#byAddress.set(address, data);
    return data;
  }
}
