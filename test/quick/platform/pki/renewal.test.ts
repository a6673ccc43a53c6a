/** Tests which X.509 certificates the offline root CA renews, and which certificate a holder accepts as the renewal of its own. */

import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { statementOf } from '#state-machine/orders/index.js';
import { nodeVerifier } from '#base/crypto.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import { storeRenewal, withRenewal } from '#platform/files/renewed-certificate.js';
import { requireUnexpiredIssuer } from '#node/runtime/backends/expiry.js';
import { describeCertificate, readHolderCertificates } from '#operations/operator/renewal/certificates.js';
import { planRenewals, signRenewals, type RenewalRequest } from '#operations/operator/renewal/sign.js';
import { createRoot, openAuthority, type CertificateAuthority, type IssueRequest } from '#platform/pki/ca.js';
import { generateKey, softwareSigner, spkiOf } from '#platform/pki/signer.js';
import { DAY_S, taiNs } from '#base/time/types.js';
import { isRenewalOf } from '#evidence/certificate-expiry.js';
import { directoryFor } from '../../../support/directory-for.js';

const now = Math.floor(Date.now() / 1000);
const day = (days: number): number => now + days * DAY_S;

function newRoot(commonName: string, days: number): CertificateAuthority {
  const signer = softwareSigner(generateKey('ecdsa-p256'));
  return openAuthority(
    createRoot({ commonName, notBefore: day(-3000), notAfter: day(days) }, signer),
    signer,
  );
}

const first = newRoot('first', 500);
const second = newRoot('second', 5000);
const foreign = newRoot('first', 5000);
const roots = [first.certificate.der, second.certificate.der];
const identity = { clusterId: 'taa.test', role: 'node', name: 'tokyo' } as const;
const spki = spkiOf(generateKey('ecdsa-p256'));

const issued = (from: number, until: number, more: Partial<IssueRequest> = {}, root = first): Certificate =>
  parseCertificate(
    root.issue({ identity, spki, purpose: 'tls', notBefore: day(from), notAfter: day(until), ...more }),
  );

const request: RenewalRequest = {
  genesis: { clusterId: 'taa.test', trustAnchors: roots },
  authority: second,
  days: 425,
  untilRootEnds: false,
  out: '',
  now,
};

const plan = (certificate: Certificate, more: Partial<RenewalRequest> = {}) =>
  planRenewals([describeCertificate(certificate, 'file')], { ...request, ...more });

test('a renewal keeps key, names and addresses, and a life of three years', (t) => {
  const out = directoryFor(t);
  const old = issued(-1000, 95, { dnsNames: ['a.example'], ipAddresses: ['192.0.2.1', '2001:db8::1'] });
  signRenewals(plan(old, { out }), { ...request, out });
  writeFileSync(join(out, '._node-tokyo.crt'), 'of macOS');
  const renewed = readHolderCertificates([out])[0]?.certificate as Certificate;
  t.is(renewed.notAfter, day(1095));
  t.is(new X509Certificate(renewed.der).subjectAltName, new X509Certificate(old.der).subjectAltName);
  t.true(isRenewalOf(renewed, old, roots, now, nodeVerifier));
  t.is(plan(issued(-900, -535))[0]?.notAfter, day(425));
});

test('the root refuses what the genesis does not cover, and names the root that lasts long enough', (t) => {
  const old = issued(-1000, 95);
  t.throws(() => plan(issued(-1, 9, {}, foreign)), { message: /not issued by a root of the genesis/ });
  t.throws(() => plan(issued(-1, 9, { identity: { ...identity, clusterId: 'b.test' } })), {
    message: /cluster b\.test/,
  });
  t.throws(() => plan(old, { authority: foreign }), { message: /not a root of this genesis/ });
  t.throws(() => plan(old, { now: day(-1001) }), { message: /set the clock/ });
  t.throws(() => plan(old, { authority: first }), { message: /use the root CN=second/ });
  const untilItEnds = { authority: first, untilRootEnds: true };
  t.is(plan(old, untilItEnds)[0]?.notAfter, day(500));
  t.throws(() => plan(issued(-1, 600, {}, second), untilItEnds), { message: /this root ends/ });
});

test('a holder presents a stored certificate only if it renews the configured one', async (t) => {
  const file = join(directoryFor(t), 'renewed.crt');
  const configured = [issued(-300, 65).der];
  const unfit = {
    key: issued(0, 425, { spki: first.certificate.spki }),
    name: issued(0, 425, { identity: { ...identity, name: 'osaka' } }),
    purpose: issued(0, 425, { purpose: 'statement' }),
    root: issued(0, 425, {}, foreign),
    shorter: issued(0, 64),
    older: issued(-301, 425),
    future: issued(1, 425),
  };
  for (const [fault, { der }] of Object.entries(unfit)) {
    await storeRenewal(file, der);
    t.is(withRenewal(configured, file, roots), configured, fault);
  }
  writeFileSync(file, 'damaged');
  t.is(withRenewal(configured, file, roots), configured);
  const { der } = issued(0, 425, {}, second);
  await storeRenewal(file, der);
  t.deepEqual(withRenewal(configured, file, roots), [der]);
});

test('a holder whose certificate has expired finds its own among those of an exported file', (t) => {
  const file = join(directoryFor(t), 'renewed.crt');
  const own = issued(-30, 395);
  const blocks = [issued(-30, 395, { spki: first.certificate.spki }), own].map(
    ({ der }) => `node/tokyo\n${new X509Certificate(der).toString()}`,
  );
  writeFileSync(file, blocks.join('').replaceAll('\n', '\r\n'));
  t.deepEqual(withRenewal([issued(-370, -5).der], file, roots), [own.der]);
});

test('a node proposes no issuing certificate that has expired or is not valid yet', (t) => {
  const submit = (from: number, until: number) => () => {
    const order = {
      command: 'renewIssuer',
      node: 'tokyo',
      certificate: issued(from, until, { purpose: 'statement' }).der,
    } as const;
    requireUnexpiredIssuer(
      statementOf({ cluster: 'taa.test', nonce: new Uint8Array(16), expires: taiNs(1n), order }),
    );
  };
  t.throws(submit(-2500, -2190), { message: /expired on/ });
  t.throws(submit(1, 365), { message: /not valid before/ });
  t.notThrows(submit(0, 365));
});
