/** Tests which private key files open, and which are refused as weakly protected or damaged. */

import { execFileSync } from 'node:child_process';
import { createCipheriv, pbkdf2Sync } from 'node:crypto';
import test from 'ava';
import { derNull, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { openKey, protectKey, spellingThatOpens } from '#platform/pki/key-protection.js';
import { encodePem } from '#platform/pki/pem.js';
import { encryptSalted } from '#platform/pki/salted-file.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { needs } from '../../../support/needs.js';
import { hasOpenssl } from '../../../support/openssl.js';

const withOpenssl = hasOpenssl ? test : needs('openssl', test.skip);

const key = generateKey('ecdsa-p256');
const plain = key.export({ type: 'pkcs8', format: 'der' });
const passphrase = Buffer.from('correct horse');
const salt = Buffer.alloc(16, 1);
const iv = Buffer.alloc(16, 2);

const strong = {
  scheme: oids.pbes2 as string,
  derivation: oids.pbkdf2 as string,
  iterations: 600_000,
  prf: oids.hmacSha256 as string | null,
  cipher: oids.aes256Cbc as string,
};

/** A key file that states its key length, as Java writes it and our own files do not. */
function keyFile({ scheme, derivation, iterations, prf, cipher }: typeof strong, body: Uint8Array): string {
  const statedPrf = prf === null ? [] : [sequence(oid(prf), derNull())];
  const pbkdf2 = sequence(octetString(salt), integer(iterations), integer(32), ...statedPrf);
  const parameters = sequence(sequence(oid(derivation), pbkdf2), sequence(oid(cipher), octetString(iv)));
  return encodePem('ENCRYPTED PRIVATE KEY', sequence(sequence(oid(scheme), parameters), octetString(body)));
}

test('a key opens with a retyped passphrase, but not if one part of its protection is weaker', (t) => {
  const cipher = createCipheriv('aes-256-cbc', pbkdf2Sync(passphrase, salt, 600_000, 32, 'sha256'), iv);
  const body = Buffer.concat([cipher.update(plain), cipher.final()]);
  const retyped = Buffer.from('correct horse ');
  t.deepEqual(spkiOf(openKey(keyFile(strong, body), retyped, 'a.key')), spkiOf(key));

  const faults: readonly (readonly [Partial<typeof strong>, RegExp])[] = [
    [{ scheme: '1.2.840.113549.1.12.1.3' }, /in place of PBES2/],
    [{ derivation: '1.3.6.1.4.1.11591.4.11' }, /in place of PBKDF2/],
    [{ prf: null }, /HMAC-SHA-1 in place of HMAC-SHA-256/],
    [{ prf: '1.2.840.113549.2.7' }, /in place of HMAC-SHA-256/],
    [{ iterations: 599_999 }, /only 599999 iterations/],
    [{ cipher: '1.2.840.113549.3.7' }, /in place of AES-256-CBC/],
  ];
  for (const [fault, message] of faults)
    t.throws(() => openKey(keyFile({ ...strong, ...fault }, body), passphrase, 'a.key'), {
      code: 'KEY_WEAKLY_PROTECTED',
      message,
    });
});

test('a key with a damaged private half is refused, although its public half is right', (t) => {
  const damaged = Buffer.from(plain);
  const at = damaged.indexOf(Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url')) + 16;
  damaged.writeUInt8(damaged.readUInt8(at) ^ 1, at);
  t.throws(() => openKey(encodePem('PRIVATE KEY', damaged), null, 'a.key'), {
    code: 'KEY_UNREADABLE',
    message: /is damaged/,
  });
});

test('a key opens beside other blocks, and after an editor on Windows has saved it', (t) => {
  const text = `${encodePem('PUBLIC KEY', spkiOf(key))}a comment\n${protectKey(key, null)}`;
  const saved = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
  t.deepEqual(spkiOf(openKey(saved, null, 'a.key')), spkiOf(key));
});

test('a key in an older form is converted by a command that encrypts it, except in a laboratory', (t) => {
  const sec1 = key.export({ type: 'sec1', format: 'pem' });
  t.throws(() => openKey(sec1, passphrase, 'a.key'), { message: /-topk8 -v2 aes-256-cbc .* -iter 600000 / });
  t.throws(() => openKey(sec1, null, 'a.key'), { message: /-topk8 -nocrypt -in a\.key -out a\.key\.new$/ });
});

test('the spelling that has encrypted a key is found, and none for another passphrase', (t) => {
  const pem = Buffer.from(key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase }));
  t.deepEqual(spellingThatOpens(pem, Buffer.from('correct ｈｏｒｓｅ\n')), passphrase);
  t.is(spellingThatOpens(pem, Buffer.from('another horse')), null);
});

withOpenssl('openssl decrypts a salted file with the passphrase as a person types it', async (t) => {
  const input = await encryptSalted(Buffer.from('secret'), Buffer.from('\ufeffhorse\r\n', 'utf16le'));
  const command = ['enc', '-d', '-aes-256-cbc', '-pbkdf2', '-iter', '600000', '-pass', 'pass:horse'];
  t.is(execFileSync('openssl', command, { input, encoding: 'utf8' }), 'secret');
});
