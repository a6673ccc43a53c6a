/** Certificates, CRLs and OCSP responses that anybody may have supplied. Nothing in them is trusted before a signature ties it to a CA. */

import { readForeignCertificate, type ForeignCertificate } from './certificate.js';
import { readCrl, type Crl } from './crl.js';
import { readOcspResponse, type OcspResponse } from './ocsp.js';

export interface ValidationData {
  readonly certificates: readonly ForeignCertificate[];
  readonly crls: readonly Crl[];
  readonly responses: readonly OcspResponse[];
}

/** A CRL or an OCSP response. */
export type RevocationList = Crl | OcspResponse;

export const NO_DATA: ValidationData = { certificates: [], crls: [], responses: [] };

export const countItems = ({ certificates, crls, responses }: ValidationData): number =>
  certificates.length + crls.length + responses.length;

export const hasRevocationData = ({ crls, responses }: ValidationData): boolean =>
  crls.length + responses.length > 0;

export const listsIn = ({ crls, responses }: ValidationData): readonly RevocationList[] => [
  ...crls,
  ...responses,
];

/** Sorts DER items by what they are, and leaves out whatever is none of the three. Never throws. */
export function readValidationData(items: Iterable<Uint8Array>): ValidationData {
  const certificates: ForeignCertificate[] = [];
  const crls: Crl[] = [];
  const responses: OcspResponse[] = [];
  for (const der of items) {
    const item = readForeignCertificate(der) ?? readCrl(der) ?? readOcspResponse(der);
    if (item === null) continue;
    if ('spki' in item) certificates.push(item);
    else if ('producedAt' in item) responses.push(item);
    else crls.push(item);
  }
  return { certificates, crls, responses };
}

export const distinct = <T extends { readonly id: string }>(items: readonly T[]): readonly T[] => [
  ...new Map(items.map((item) => [item.id, item])).values(),
];

export const joinData = (...all: readonly ValidationData[]): ValidationData => ({
  certificates: distinct(all.flatMap(({ certificates }) => certificates)),
  crls: distinct(all.flatMap(({ crls }) => crls)),
  responses: distinct(all.flatMap(({ responses }) => responses)),
});
