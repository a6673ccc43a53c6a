/** Tests that a file in another program's format is recognised when it is given as a key or certificate, and that the printed conversion command works. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { publicKeyIn } from '#operations/operator/issuing.js';
import { certificatesIn } from '#operations/cluster-client/credentials.js';
import { explainWrongFile, type ExpectedContent } from '#platform/pki/foreign-files.js';
import { readKeyFile } from '#platform/pki/key-store.js';
import { spkiOf } from '#platform/pki/signer.js';
import { needs } from '../../../support/needs.js';

const has = (program: string): boolean => spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
const directory = mkdtempSync(join(tmpdir(), "taa foreign's-"));
test.after.always(() => rmSync(directory, { recursive: true }));
const file = (name: string): string => join(directory, name);
const secret = Buffer.from('staple');
const run = (command: string): void => {
  execFileSync('bash', ['-c', command], { cwd: directory, stdio: ['ignore', 'ignore', 'pipe'] });
};

const ready = has('openssl');
const withOpenssl = ready ? test : needs('openssl', test.skip);

test.before(() => {
  if (!ready) return;
  const given = '-passout pass:staple';
  run(
    [
      'umask 077',
      'openssl ecparam -name prime256v1 -genkey -out ec.key',
      `openssl ec -in ec.key -aes256 ${given} -out proc-type.key`,
      `openssl pkcs8 -topk8 -in ec.key ${given} -out weak.key`,
      'openssl pkcs8 -topk8 -nocrypt -in ec.key -out plain.key',
      'openssl pkcs8 -topk8 -nocrypt -in ec.key -outform DER -out pkcs8.der',
      'openssl ec -in ec.key -outform DER -out sec1.der',
      `openssl pkcs8 -topk8 -in ec.key -outform DER ${given} -out encrypted.der`,
      'openssl req -new -key ec.key -subj /CN=yamada -out request.csr',
      'openssl req -in request.csr -outform DER -out request.der',
      'openssl req -x509 -key ec.key -subj /CN=yamada -days 30 -out own.crt',
      'openssl x509 -in own.crt -outform DER -out own.cer',
      'openssl x509 -in own.crt -trustout -out trusted.crt',
      'openssl crl2pkcs7 -nocrl -certfile own.crt -out own.p7b',
      'openssl crl2pkcs7 -nocrl -certfile own.crt -outform DER -out own-der.p7b',
      `openssl pkcs12 -export -inkey ec.key -in own.crt ${given} -out own.p12`,
      'openssl pkey -in ec.key -pubout -outform DER -out public.der',
      'openssl pkey -in ec.key -pubout -out right.pub',
    ].join(' && '),
  );
});

/** The command in the message, with the passphrases that openssl would ask for. */
function commandIn(wanted: ExpectedContent, name: string): string {
  const said = explainWrongFile(wanted, file(name), readFileSync(file(name)));
  const command = /; convert it: (.+)$/.exec(said)?.[1] ?? `: ${said}; exit 9`;
  const phrases = `-passin pass:staple${wanted === 'key' ? ' -passout pass:staple' : ''}`;
  return command
    .replace('pkcs8 -topk8', `pkcs8 -topk8 ${phrases}`)
    .replace('pkey -pubout', `pkey -pubout -passin pass:staple`);
}

withOpenssl('a private key in any form becomes one that is accepted', (t) => {
  const right = publicKeyIn(file('right.pub'));
  for (const name of ['ec.key', 'proc-type.key', 'pkcs8.der', 'sec1.der', 'encrypted.der']) {
    t.throws(() => readKeyFile(file(name), secret), { code: 'KEY_UNREADABLE' }, name);
    run(commandIn('key', name));
    t.deepEqual(spkiOf(readKeyFile(file(`${name}.new`), secret)), right, name);
    run(commandIn('plainKey', name));
    t.deepEqual(spkiOf(readKeyFile(file(`${name}.new`), null)), right, name);
  }
});

withOpenssl('a weakly encrypted or unencrypted key is refused with the whole command that fixes it', (t) => {
  for (const name of ['weak.key', 'plain.key']) {
    const { message } = t.throws(() => readKeyFile(file(name), secret));
    const command = /: (openssl pkcs8 .+)$/.exec(message)?.[1] ?? 'exit 9';
    run(`${command} -passin pass:staple -passout pass:staple`);
    t.notThrows(() => readKeyFile(file(`${name}.new`), secret));
  }
});

withOpenssl('certificates in any form are read, or become ones that are', (t) => {
  const right = certificatesIn(file('own.crt'));
  t.deepEqual(certificatesIn(file('own.cer')), right, 'DER, as Windows exports it');
  for (const name of ['own.p7b', 'own-der.p7b', 'trusted.crt']) {
    t.throws(() => certificatesIn(file(name)), { message: /convert it: openssl/ }, name);
    run(commandIn('certificate', name));
    t.deepEqual(certificatesIn(file(`${name}.pem`)), right, name);
  }
  t.throws(() => certificatesIn(file('request.csr')), { message: /certificate request.* issued for it$/ });
  t.throws(() => certificatesIn(file('ec.key')), { message: /private key.*name the certificate/ });
  t.throws(() => certificatesIn(file('own.p12')), { message: /taactl ca import / });
});

withOpenssl('a public key is extracted from any file that contains one', (t) => {
  const right = publicKeyIn(file('right.pub'));
  for (const name of ['request.csr', 'request.der']) t.deepEqual(publicKeyIn(file(name)), right, name);
  const sources = ['own.crt', 'own.cer', 'trusted.crt', 'ec.key', 'proc-type.key', 'public.der'];
  for (const name of sources) {
    t.throws(() => publicKeyIn(file(name)), { message: /convert it: openssl/ }, name);
    run(commandIn('publicKey', name));
    t.deepEqual(publicKeyIn(file(`${name}.pub`)), right, name);
  }
});

const hasSsh = ready && has('ssh-keygen');
(hasSsh ? test : needs('ssh-keygen', test.skip))(
  `keys of OpenSSH and PuTTY are recognised${hasSsh ? '' : ' (package openssh-client is not installed)'}`,
  (t) => {
    run('ssh-keygen -q -t ecdsa -N "" -C yamada -f ssh');
    run(commandIn('publicKey', 'ssh.pub'));
    const right = publicKeyIn(file('ssh.pub.pub'));
    run(commandIn('key', 'ssh').replace('-p -m PEM', '-p -P "" -N "" -m PEM'));
    t.deepEqual(spkiOf(readKeyFile(file('ssh.pem.new'), secret)), right);
    const putty = explainWrongFile(
      'key',
      'id.ppk',
      Buffer.from('PuTTY-User-Key-File-3: ecdsa-sha2-nistp256\r\n'),
    );
    t.regex(
      putty,
      /^holds a private key of PuTTY; convert it: puttygen id\.ppk -O private-openssh -o id\.ppk\.pem && openssl/,
    );
  },
);

test('a file that cannot be converted is still identified', (t) => {
  const says = (text: string | Uint8Array): string => explainWrongFile('key', 'a.key', Buffer.from(text));
  t.is(says(''), 'is empty; restore it from a copy');
  t.is(says('hello'), 'holds no private key in PEM; name another file');
  t.is(says('<!DOCTYPE html><title>Sign in'), 'holds a web page, not a private key; name another file');
  t.regex(
    says('-----BEGIN CERTIFICATE-----\n'),
    /a certificate, not a private key; name the private key that/,
  );
  t.regex(says('-----BEGIN CERTIFICATE REQUEST-----\n'), /name the private key that belongs to it$/);
  t.regex(says(Buffer.from('feedfeed00000002', 'hex')), /Java \(JKS\); convert it: keytool -importkeystore /);
  t.regex(says('-----BEGIN PGP PRIVATE KEY BLOCK-----\n'), /OpenPGP key, not a private key/);
});
