/** Tests opening PKCS#12 files as other programs write them, with passphrases that are not ASCII. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { readPkcs12 } from '#platform/pki/pkcs12.js';
import { needs } from '../../../support/needs.js';
import { hasOpenssl } from '../../../support/openssl.js';

const withOpenssl = hasOpenssl ? test : needs('openssl', test.skip);

const directory = mkdtempSync(join(tmpdir(), 'taa-pkcs12-'));
// Not a hook: ava runs none when every test of the file is skipped.
process.on('exit', () => rmSync(directory, { recursive: true }));
const openssl = (...args: readonly string[]): Buffer =>
  execFileSync('openssl', args, { cwd: directory, stdio: ['ignore', 'pipe', 'pipe'] });

test.before(() => {
  if (!hasOpenssl) return;
  const made = ['-nodes', '-keyout', 'key.pem', '-out', 'crt.pem', '-subj', '/CN=Yamada', '-days', '30'];
  openssl('req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', ...made);
});

function exported(passphrase: string | Uint8Array, ...how: readonly string[]): Uint8Array {
  writeFileSync(join(directory, 'passphrase'), passphrase);
  const files = ['-inkey', 'key.pem', '-in', 'crt.pem', '-passout', 'file:passphrase', '-out', 'made.p12'];
  openssl('pkcs12', '-export', ...files, ...how);
  return readFileSync(join(directory, 'made.p12'));
}

const old = 'PBE-SHA1-3DES';
const schemes = {
  'AES, as openssl 3 exports': [],
  'triple DES, as Windows exports': ['-certpbe', old, '-keypbe', old, '-macalg', 'sha1'],
  'certificates in the old scheme, the key in the new': ['-certpbe', old, '-keypbe', 'AES-256-CBC'],
  'the key in the old scheme': ['-certpbe', 'AES-128-CBC', '-keypbe', old, '-macalg', 'sha512'],
  'no MAC': ['-nomac'],
} as const;

withOpenssl('a passphrase that is not ASCII opens a PKCS#12 file with AES', (t) => {
  for (const passphrase of ['café', 'パスワード１', 'correct horse']) {
    for (const [scheme, how] of Object.entries(schemes)) {
      const { key, certificate } = readPkcs12(exported(passphrase, ...how), Buffer.from(passphrase), 'a.p12');
      t.is(key.asymmetricKeyType, 'ec', `${passphrase}, ${scheme}`);
      t.is(certificate.authority?.pathLength, null);
    }
  }
});

withOpenssl(
  'a passphrase is the same with composed or decomposed accents, and with a byte order mark',
  (t) => {
    const apart = 'café'.normalize('NFD');
    const file = exported('café');
    t.notThrows(() => readPkcs12(file, Buffer.from(apart), 'a.p12'));
    t.notThrows(() => readPkcs12(file, Buffer.from('\ufeffcafé'), 'a.p12'));
    t.notThrows(() => readPkcs12(file, Buffer.from('\ufeffcafé\r\n', 'utf16le'), 'a.p12'));
    t.notThrows(() => readPkcs12(exported(apart), Buffer.from('café'), 'a.p12'));
  },
);

withOpenssl('a wrong passphrase and a wrong file are told apart', (t) => {
  const says = (file: Uint8Array, passphrase: string, message: RegExp) =>
    t.throws(() => readPkcs12(file, Buffer.from(passphrase), 'a.p12'), {
      code: 'PKCS12_UNREADABLE',
      message,
    });
  const file = exported('café');
  says(file, 'cafe', /^a\.p12: the passphrase is wrong, or the file is damaged$/);
  says(exported('café', '-nomac'), 'cafe', /^a\.p12: the passphrase is wrong/);
  says(readFileSync(join(directory, 'crt.pem')), 'café', /^a\.p12 holds a certificate, not a PKCS#12 file; /);
  const changed = Uint8Array.from(file);
  changed[200] = (changed[200] ?? 0) ^ 1;
  says(changed, 'café', /^a\.p12: the passphrase is wrong, or the file is damaged$/);
});

withOpenssl('a PKCS#12 file that cannot be used is refused with its cause', (t) => {
  const plain = Buffer.from(exported('secret', '-nomac', '-keypbe', 'NONE', '-certpbe', 'NONE'));
  // The key follows the certificate. Its algorithm becomes an OID that nobody has assigned.
  const ecPublicKey = Buffer.from('2a8648ce3d0201', 'hex');
  plain[plain.lastIndexOf(ecPublicKey) + ecPublicKey.length - 1] = 0x7f;
  const emptySequence = Uint8Array.of(0x30, 0);
  const files = [
    [exported('secret', '-nokeys'), /holds 0 keys/],
    [exported('secret', '-nocerts'), /holds no certificate of its key/],
    [exported('secret', '-macalg', 'sha224'), /the MAC of the file is of an unsupported type/],
    [exported('secret', '-keypbe', 'CAMELLIA-256-CBC'), /unsupported method, though the passphrase is right/],
    [plain, /the key in the file is of an unsupported type/],
    [emptySequence, /PKCS#12/],
  ] as const;
  for (const [file, message] of files)
    t.throws(() => readPkcs12(file, Buffer.from('secret'), 'a.p12'), { code: 'PKCS12_UNREADABLE', message });
});

withOpenssl('the certificate of the key is told from the other certificates in a PKCS#12 file', (t) => {
  const made = ['-nodes', '-keyout', 'ca.key', '-out', 'ca.pem', '-subj', '/CN=Authority', '-days', '30'];
  openssl('req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', ...made);
  const derOf = (name: string): Uint8Array => new Uint8Array(openssl('x509', '-in', name, '-outform', 'DER'));
  const file = exported('secret', '-certfile', 'ca.pem');
  const { certificate, authorities } = readPkcs12(file, Buffer.from('secret'), 'a.p12');
  t.deepEqual(certificate.der, derOf('crt.pem'));
  t.deepEqual(
    authorities.map(({ der }) => der),
    [derOf('ca.pem')],
  );
});
