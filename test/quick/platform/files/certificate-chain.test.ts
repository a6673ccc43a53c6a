import test from 'ava';
import { printedSubjectOf } from '#platform/files/certificate-chain.js';
import { createRoot } from '#platform/pki/ca.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';

const signer = softwareSigner(generateKey('ecdsa-p256'));
const validity = { notBefore: 1_795_000_000, notAfter: 1_796_000_000 };

test('a printed subject has the company’s name as the company writes it', (t) => {
  for (const organization of ['Example Co., Ltd.', 'A+B "Time"; <Tokyo>', '#1 例示株式会社', 'C:\\,']) {
    const der = createRoot({ commonName: 'TSU 1', organization, ...validity }, signer);
    t.is(printedSubjectOf(der), `O=${organization}, CN=TSU 1`);
  }
});
