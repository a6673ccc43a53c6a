/** Creates a server's certificate below an intermediate CA, and the certificates that people put into its chain file. */

import type { PosixSeconds } from '#base/calendar.js';
import { assembleSigned, certificateToBeSigned, encodeName } from '#platform/pki/certificate-encoding.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';

const DAY_S = 86_400;

type Holder = 'old root' | 'root' | 'intermediate' | 'next intermediate' | 'server';

/** Each certificate begins `daysOld` before `now`, and ends `daysLeft` after it. Certificates and key are in PEM. */
export function intermediateCa(now: PosixSeconds) {
  const keys = {
    'old root': generateKey('ecdsa-p256'),
    root: generateKey('ecdsa-p256'),
    intermediate: generateKey('ecdsa-p256'),
    'next intermediate': generateKey('ecdsa-p256'),
    server: generateKey('ecdsa-p256'),
  };
  let serial = 0n;
  const issue = (subject: Holder, issuer: Holder, daysLeft: number, daysOld = 100): string => {
    const signer = softwareSigner(keys[issuer]);
    const isServer = subject === 'server';
    serial += 1n;
    const toBeSigned = certificateToBeSigned({
      serial,
      issuer: encodeName(issuer),
      subject: encodeName(subject),
      notBefore: now - daysOld * DAY_S,
      notAfter: now + daysLeft * DAY_S,
      spki: softwareSigner(keys[subject]).spki,
      issuerSpki: signer.spki,
      authority: isServer ? null : { pathLength: 2 },
      keyUsage: isServer ? ['digitalSignature'] : ['keyCertSign'],
      extendedKeyUsage: [],
      uris: [],
      dnsNames: [],
      addresses: isServer ? [Uint8Array.of(127, 0, 0, 1)] : [],
    });
    return encodePem('CERTIFICATE', assembleSigned(toBeSigned, signer.algorithm, signer.signNow(toBeSigned)));
  };
  return { issue, key: keys.server.export({ type: 'pkcs8', format: 'pem' }).toString() };
}
