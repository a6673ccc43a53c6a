/** The key and certificate with which the laboratory's TSA signs tokens. A throw-away root, which nobody else trusts, issues the certificate. */

import type { KeyObject } from 'node:crypto';
import { oids } from '#base/oids.js';
import { createRoot, type Validity } from '#platform/pki/ca.js';
import { assembleSigned, certificateToBeSigned, encodeName } from '#platform/pki/certificate-encoding.js';
import { generateKey, softwareSigner, spkiOf } from '#platform/pki/signer.js';
import { DAY_S } from '#base/time/types.js';

export interface TimeStampingUnit {
  /** DER certificate of the root: the `-CAfile` of `openssl ts -verify`. */
  readonly root: Uint8Array;
  /** DER certificate of the unit: what `taactl client add-unit` registers. */
  readonly certificate: Uint8Array;
  /** ECDSA P-256. */
  readonly key: KeyObject;
}

function tenYearsFromYesterday(): Validity {
  const now = Math.floor(Date.now() / 1000);
  return { notBefore: now - DAY_S, notAfter: now + 3650 * DAY_S };
}

export function createUnit(name: string, validity: Validity = tenYearsFromYesterday()): TimeStampingUnit {
  const rootSigner = softwareSigner(generateKey('ecdsa-p256'));
  const key = generateKey('ecdsa-p256');
  const commonName = `${name} root`;
  const toBeSigned = certificateToBeSigned({
    ...validity,
    serial: 1n,
    issuer: encodeName(commonName),
    subject: encodeName(name),
    spki: spkiOf(key),
    issuerSpki: rootSigner.spki,
    authority: null,
    keyUsage: ['digitalSignature'],
    extendedKeyUsage: [oids.timeStamping],
    uris: [],
    dnsNames: [],
    addresses: [],
  });
  return {
    root: createRoot({ commonName, ...validity }, rootSigner),
    certificate: assembleSigned(toBeSigned, rootSigner.algorithm, rootSigner.signNow(toBeSigned)),
    key,
  };
}
