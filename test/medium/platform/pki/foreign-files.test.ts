/** Tests the advice for a key or certificate file in the wrong format. test/slow/platform/pki runs the commands that are advised. */

import test from 'ava';
import { bitString, integer, oid, sequence, explicit } from '#base/der.js';
import { certificatesOf, explainWrongFile, type ExpectedContent } from '#platform/pki/foreign-files.js';
import { encodePem } from '#platform/pki/pem.js';
import { unitCertificatesIn } from '#platform/files/unit-certificates.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { testCluster } from '../../../support/platform/pki/material.js';

const key = generateKey('ecdsa-p256');
const pkcs8 = key.export({ type: 'pkcs8', format: 'der' });
const certificate = testCluster().rootDer;
const headed = (label: string): Uint8Array => Buffer.from(`-----BEGIN ${label}-----\n`);

/** Only the outer structure of these is examined. */
const request = sequence(sequence(integer(0)), sequence(), bitString(Uint8Array.of(0)));
const pkcs7 = sequence(oid('1.2.840.113549.1.7.2'), explicit(0, sequence()));
const pkcs12 = sequence(integer(3), sequence(), sequence());

test('a file of another program is answered with the command for its format', (t) => {
  const rows: readonly (readonly [ExpectedContent, Uint8Array, RegExp])[] = [
    ['key', new Uint8Array(0), /^is empty; restore it/],
    ['key', pkcs8, /: openssl pkcs8 -topk8 -v2 aes-256-cbc .* -inform DER -in a -out a\.new$/],
    ['plainKey', pkcs8, /: openssl pkcs8 -topk8 -nocrypt -inform DER -in a -out a\.new$/],
    ['key', headed('OPENSSH PRIVATE KEY'), /: cp a a\.pem && ssh-keygen -p -m PEM -f a\.pem && openssl/],
    ['key', Buffer.from('PuTTY-User-Key-File-3:'), /: puttygen a -O private-openssh -o a\.pem && openssl/],
    ['key', Buffer.from('feedfeed', 'hex'), /: keytool -importkeystore .*, then taactl ca import a\.p12 /],
    ['key', pkcs12, /: taactl ca import a .* --passphrase-file FILE --out/],
    ['plainKey', Buffer.from('3080', 'hex'), /: taactl ca import a .* --lab --out/],
    ['key', certificate, /name the private key that belongs to it$/],
    ['certificate', request, /name the certificate that was issued for it$/],
    ['certificate', pkcs7, /: openssl pkcs7 -print_certs -inform DER -in a -out a\.pem$/],
    ['certificate', headed('TRUSTED CERTIFICATE'), /: openssl x509 -in a -out a\.pem$/],
    ['publicKey', certificate, /: openssl x509 -noout -pubkey -inform DER -in a > a\.pub$/],
    ['publicKey', spkiOf(key), /: openssl pkey -pubin -inform DER -in a -out a\.pub$/],
    ['publicKey', pkcs12, /: openssl pkcs12 -nokeys -in a \| /],
  ];
  for (const [wanted, bytes, advice] of rows) t.regex(explainWrongFile(wanted, 'a', bytes), advice);
});

test('a file in DER counts as a certificate only if it is one', (t) => {
  t.deepEqual(certificatesOf(certificate), [certificate]);
  for (const other of [request, pkcs8, headed('CERTIFICATE')]) t.deepEqual(certificatesOf(other), []);
});

test('a certificate that is commented out is ignored, and a file with no other is explained', (t) => {
  const pem = encodePem('CERTIFICATE', certificate);
  const commented = pem.replace(/^/gm, '# ');
  t.deepEqual(certificatesOf(Buffer.from(`\ufeff${commented}\n${pem.replace(/^/gm, '  ')}`, 'utf16le')), [
    certificate,
  ]);
  t.deepEqual(certificatesOf(Buffer.from(commented)), []);
  t.is(unitCertificatesIn(commented), null);
  t.regex(explainWrongFile('certificate', 'a', Buffer.from(commented)), /commented out or quoted; .* remove/);
});
