/** Tests the fields that the certificate authority sets by itself in a new X.509 certificate. test/quick/platform/pki tests those taken from the request. */

import test from 'ava';
import { parseCertificate } from '#base/x509.js';
import { createRoot, openAuthority } from '#platform/pki/ca.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';

const START = 1_800_000_000;
const END = START + 86_400;

test('a certificate begins a minute early for peers with slow clocks, but never before its root', (t) => {
  const signer = softwareSigner(generateKey('ecdsa-p256'));
  const root = createRoot({ commonName: 'Root', notBefore: START, notAfter: END }, signer);
  const identity = { clusterId: 'taa.test', role: 'node', name: 'tokyo-1' } as const;
  const startOf = (notBefore: number): number => {
    const request = { identity, purpose: 'tls', spki: signer.spki, notBefore, notAfter: END } as const;
    return parseCertificate(openAuthority(root, signer).issue(request)).notBefore;
  };
  t.is(startOf(START + 3_600), START + 3_540);
  t.is(startOf(START), START);
});
