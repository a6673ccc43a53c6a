/** Tests the loading of certificate and key files in the forms in which CAs send them and people assemble them. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import {
  certificatesIn,
  readCertificateFile,
  readCredentials,
} from '#operations/cluster-client/credentials.js';
import { initAuthority, issueHolder, openAuthorityDirectory } from '#operations/operator/issuing.js';
import { importPkcs12 } from '#operations/operator/pkcs12-import.js';
import { needs } from '../../../support/needs.js';
import { hasOpenssl } from '../../../support/openssl.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-credentials-'));
test.after.always(() => rmSync(directory, { recursive: true }));
const file = (name: string): string => join(directory, name);
const textIn = (name: string): string => readFileSync(file(name), 'utf8');

initAuthority({ directory, commonName: 'Root', organization: null, years: 1, passphrase: null });
const issue = (name: string, out = directory) =>
  issueHolder({
    authority: openAuthorityDirectory(directory, null),
    identity: { clusterId: 'taa.example.jp', role: 'admin', name },
    out,
    days: 30,
    passphrase: null,
    spki: null,
    dnsNames: [],
    ipAddresses: [],
  });
issue('yamada');
issue('suzuki');

const withCertificates = (content: string | Uint8Array) => {
  writeFileSync(file('given.crt'), content);
  const files = {
    ca: file('ca.crt'),
    cert: file('given.crt'),
    key: file('yamada.key'),
    passphraseFile: null,
  };
  return readCredentials(files);
};

test('the holder’s certificate is found at any position in its file', (t) => {
  const own = textIn('yamada.crt');
  const root = textIn('ca.crt');
  const wanted = [...certificatesIn(file('yamada.crt')), ...certificatesIn(file('ca.crt'))];
  t.deepEqual(withCertificates(root + own).tls.chain, wanted);
  t.deepEqual(withCertificates(own + root).tls.chain, wanted);
  t.deepEqual(withCertificates(textIn('suzuki.crt') + root + own).tls.chain, wanted, 'others are left out');
  t.is(readCertificateFile(file('given.crt').replace('given', 'yamada')).identity.name, 'yamada');
  t.throws(() => withCertificates(textIn('suzuki.crt')), { message: /is not the key of/ });
});

test('a file with the certificates of several holders is refused', (t) => {
  writeFileSync(file('both.crt'), textIn('ca.crt') + textIn('yamada.crt'));
  t.is(readCertificateFile(file('both.crt')).identity.name, 'yamada');
  writeFileSync(file('two.crt'), textIn('suzuki.crt') + textIn('yamada.crt'));
  t.throws(() => readCertificateFile(file('two.crt')), { message: /of several holders; leave one/ });
});

test('text around PEM, line ends and encodings make no difference', (t) => {
  const own = textIn('yamada.crt');
  const { chain } = withCertificates(own).tls;
  const attributes = 'Bag Attributes\n    friendlyName: 山田\nsubject=CN = yamada\n\nissuer=CN = Root\n\n';
  for (const text of [
    attributes + own,
    own.replaceAll('\n', '\r\n'),
    own.replaceAll('\n', '\r'),
    `\ufeff${own}`,
    own.trimEnd(),
    own.replaceAll('\n', ' \n'),
    own.replace(/^/gm, '    '),
  ]) {
    t.deepEqual(withCertificates(text).tls.chain, chain, JSON.stringify(text.slice(0, 60)));
    t.deepEqual(withCertificates(Buffer.from(`\ufeff${text}`, 'utf16le')).tls.chain, chain);
  }
});

(hasOpenssl ? test : needs('openssl', test.skip))(
  `a root without keyUsage is refused at import${hasOpenssl ? '' : ' (package openssl is not installed)'}`,
  (t) => {
    const run = (command: string) => execFileSync('bash', ['-c', command], { cwd: directory, stdio: 'pipe' });
    const subject = "/O=O'Hara \\/ Sons/CN=Root ü";
    writeFileSync(file('subject'), subject);
    run(
      'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout r.key -utf8 -subj "$(cat subject)" -out r.crt',
    );
    const imported = (out: string) => {
      run(`openssl pkcs12 -export -inkey r.key -in r.crt -passout pass:x -out r.p12`);
      const filePassphrase = Buffer.from('x');
      const bytes = readFileSync(file('r.p12'));
      importPkcs12({
        file: 'r.p12',
        bytes,
        filePassphrase,
        out: file(out),
        passphrase: null,
        passphraseFile: '',
      });
      return openAuthorityDirectory(file(out), null);
    };
    const { message } = t.throws(() => imported('refused'), {
      code: 'ISSUE_REFUSED',
      message: /keyUsage keyCertSign/,
    });
    const command = /: (openssl req .+)$/.exec(message)?.[1] ?? 'exit 9';
    const before = certificatesIn(file('r.crt'));
    run(command.replace('-key KEY', '-key r.key').replace('-out ca.crt', '-out r.crt'));
    t.notDeepEqual(certificatesIn(file('r.crt')), before);
    const subjectOf = (name: string) => run(`openssl x509 -in ${name} -noout -subject`).toString();
    t.regex(subjectOf('r.crt'), /O'Hara \/ Sons/);
    t.notThrows(() => imported('accepted').certificate);
  },
);
