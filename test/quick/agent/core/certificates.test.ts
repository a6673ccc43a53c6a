/** Tests the agent's advice about problems with the gate's TLS certificate, or with the client certificate for SignServer. */

import test from 'ava';
import { judgeCertificate, type CertificateUser } from '#agent/core/certificates.js';

const validity = { notBefore: 0, notAfter: 600, endsWithIssuer: true };
const BEFORE_THE_END = 599;
const AFTER_THE_END = 601;

function adviceAt(user: CertificateUser, now: number): string {
  const { findings } = judgeCertificate({ user, file: 'tls.crt', validity, refusal: null }, now);
  return findings[0]?.message ?? '';
}

test('the advice to remove an issuer asks for a restart only if the running agent would refuse the file', (t) => {
  t.regex(adviceAt('gate', BEFORE_THE_END), /or remove that certificate.*Restart the agent/);
  t.regex(adviceAt('gate', AFTER_THE_END), /needs no restart/);
  t.regex(adviceAt('signServer', BEFORE_THE_END), /needs no restart/);
});
