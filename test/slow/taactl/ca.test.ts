/** Tests how deploy/new-cluster.sh creates the certificate authority and the genesis of a production cluster, and which inputs are refused. */

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { checkConfiguration } from '#node/runtime/config/check.js';
import { readCredentials } from '#operations/cluster-client/credentials.js';
import { nodeVerifier } from '#base/crypto.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { tokenKeyAt } from '#platform/pki/signers/index.js';
import { directoryFor } from '../../support/directory-for.js';
import { hasSoftHsm, SoftHsm } from '../../support/hsm/softhsm.js';
import { needs } from '../../support/needs.js';
import { marks, runInShell, runnableBlocks } from '../../support/taactl/documents.js';
import { isOneSentence, taactl, type Ran } from '../../support/taactl/run.js';
import { hasOpenssl } from '../../support/openssl.js';

const directory = mkdtempSync(join(tmpdir(), 'taactl-ca-'));
const file = (...names: string[]): string => join(directory, ...names);
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

test.serial('deploy/new-cluster.sh makes a genesis that a node accepts', (t) => {
  const script = readFileSync(join(findPackageRoot(), 'deploy', 'new-cluster.sh'), 'utf8');
  const made = runInShell(script, directory);
  t.is(made.code, 0, made.err);
  t.regex(made.out, /keeps every private key with its passphrase/);
  t.regex(made.out, /the loss of any one site leaves the service running/);
  const { genesis } = verifyGenesis(new Uint8Array(readFileSync(file('genesis'))), nodeVerifier);
  t.false(genesis.lab);
  t.deepEqual(
    genesis.members.map(({ id }) => id),
    ['tokyo', 'osaka', 'fukuoka'],
  );
  t.deepEqual(genesis.trust, { quorum: 2, distinctSites: 2 });
  t.is(genesis.trustAnchors.length, 2);
  t.deepEqual(
    genesis.administrators.map(({ name, role }) => [name, role]),
    [
      ['yamada', 'admin'],
      ['suzuki', 'admin'],
      ['tanaka', 'admin'],
    ],
  );
  t.not(runInShell(script, directory).code, 0, 'a second run changes nothing');
});

const withSoftHsm = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);

withSoftHsm('new-cluster.sh and ca renew-issuing generate keys on the token that they are given', (t) => {
  const place = directoryFor(t, 'taactl-ca-token-');
  const token = new SoftHsm(join(place, 'hsm')).initToken('trial');
  const script = readFileSync(join(findPackageRoot(), 'deploy', 'new-cluster.sh'), 'utf8')
    .replace(/^sites=.*/m, "sites='tokyo=192.0.2.1'")
    .replace('key_uri() { :; }', () => `key_uri() { echo "${token.uri('$1')}"; }`);
  const renew = `taactl ca renew-issuing --authority ca --cluster taa.example.jp --name tokyo --out renewed --issuing-key '${token.uri('next')}'`;
  const made = runInShell(script + renew, place, { SOFTHSM2_CONF: process.env['SOFTHSM2_CONF'] ?? '' });
  t.is(made.code, 0, made.err);
  const keys = [
    'ca/ca',
    'ca2/ca',
    'nodes/tokyo/keys/issuing',
    'nodes/tokyo/keys/log',
    'renewed/tokyo-issuing',
  ];
  t.deepEqual(
    keys.map((key) => tokenKeyAt(join(place, `${key}.key`))?.uri.object),
    ['root', 'root2', 'tokyo-issuing', 'tokyo-log', 'next'],
  );
});

test.serial('each site gets a passphrase of its own', (t) => {
  const passphrases = ['tokyo', 'osaka', 'fukuoka'].map((site) =>
    readFileSync(file('nodes', site, 'keys.pass'), 'utf8'),
  );
  t.is(new Set(passphrases).size, 3);
});

test.serial('private keys are encrypted and readable by their owner only', (t) => {
  t.is(statSync(file('tokyo.tar')).mode & 0o777, 0o600, 'the archive of a site holds keys and passphrase');
  for (const key of [
    file('ca', 'ca.key'),
    file('people', 'yamada.key'),
    file('nodes', 'tokyo', 'keys', 'log.key'),
  ]) {
    t.is(statSync(key).mode & 0o777, 0o600, key);
    t.true(readFileSync(key, 'utf8').startsWith('-----BEGIN ENCRYPTED PRIVATE KEY-----'), key);
  }
});

test('English and Japanese documents hold the same commands', (t) => {
  for (const name of [
    'operator',
    'people',
    'certificates',
    'members',
    'audit/auditor',
    'audit/other-verifiers',
    'audit/verify-log',
    'audit/archiving',
  ]) {
    t.true(marks.some((mark) => runnableBlocks(`guides/${name}.md`, mark).length > 0));
    for (const mark of marks)
      t.deepEqual(runnableBlocks(`ja/${name}.md`, mark), runnableBlocks(`guides/${name}.md`, mark));
  }
});

const issueUnder = (root: string, ...args: string[]): string[] => [
  ...['ca', 'issue', '--authority', file(root), '--authority-passphrase-file', file(`${root}.pass`)],
  ...['--cluster', 'taa.example.jp', ...args],
];
const issue = (...args: string[]): string[] => issueUnder('ca', ...args);

test.serial(
  'nothing is overwritten, nothing is issued beyond what may be, and each mistake is one sentence',
  async (t) => {
    const tokyo = ['--members', file('nodes', 'tokyo', 'member.yaml')];
    const signer = [
      '--ca',
      file('ca', 'ca.crt'),
      '--cert',
      file('people', 'yamada.crt'),
      '--key',
      file('people', 'yamada.key'),
    ];
    const genesis = ['ca', 'genesis', '--cluster', 'taa.example.jp', ...tokyo, ...signer];
    const passphrase = ['--passphrase-file', file('yamada.pass')];
    writeFileSync(file('absurd.yaml'), 'audit: { limit: 500 }\n');
    writeFileSync(file('unknown.yaml'), 'limit: 500ms\n');
    writeFileSync(file('rare.yaml'), 'audit: { interval: 10m }\napprovals: { permits: 1 }\n');
    writeFileSync(file('open.pass'), 'secret\n', { mode: 0o644 });
    copyFileSync(file('ca.pass'), file('short.pass'));
    const shortRoot = ['--out', file('short'), '--passphrase-file', file('short.pass'), '--years', '10'];
    await taactl(['ca', 'init', '--name', 'short', ...shortRoot]);
    const cases: readonly (readonly [args: readonly string[], code: number, says: RegExp])[] = [
      [['ca', 'init', '--out', file('ca'), '--name', 'again', '--lab'], 1, /exists and is not overwritten/],
      [['ca', 'init', '--out', file('ca-2'), '--name', 'x'], 2, /--passphrase-file is missing/],
      [
        ['ca', 'init', '--out', file('ca-2'), '--name', 'x', '--passphrase-file', file('open.pass')],
        2,
        /KEY_FILE_MODE/,
      ],
      [['ca', 'init', '--out', file('ca-2'), '--name', 'x', '--lab', '--years', '99'], 2, /--years/],
      [
        issue('--role', 'admin', '--name', 'yamada', '--out', file('people'), ...passphrase),
        1,
        /not overwritten/,
      ],
      [
        issue('--role', 'admin', '--name', 'Yamada!', '--out', file('people'), ...passphrase),
        2,
        /IDENTITY_MALFORMED/,
      ],
      [issue('--role', 'emperor', '--name', 'x', '--out', file('people')), 2, /role/],
      [
        issue('--role', 'node', '--name', 'sapporo', '--out', file('n'), ...passphrase),
        2,
        /--site is missing/,
      ],
      [
        issueUnder(
          'short',
          '--role',
          'client',
          '--name',
          'x',
          '--out',
          file('n'),
          '--days',
          '3653',
          ...passphrase,
        ),
        1,
        /ISSUE_REFUSED.*under a root of the genesis that ends later/,
      ],
      [
        [
          'ca',
          'issue',
          '--authority',
          file('ca'),
          '--authority-passphrase-file',
          file('yamada.pass'),
          '--cluster',
          'a.example',
          '--role',
          'client',
          '--name',
          'x',
          '--out',
          file('n'),
          ...passphrase,
        ],
        2,
        /PASSPHRASE_WRONG/,
      ],
      [[...genesis, '--out', file('genesis'), ...passphrase], 1, /not overwritten/],
      [
        [...genesis, '--out', file('g'), '--policy', file('absurd.yaml'), ...passphrase],
        2,
        /not a length of time/,
      ],
      [
        [...genesis, '--out', file('g'), '--policy', file('unknown.yaml'), ...passphrase],
        2,
        /limit is not a known key/,
      ],
      [
        [...genesis, '--out', file('g'), '--policy', file('rare.yaml'), ...passphrase],
        2,
        /every 10 m and a lease of 3 m, TSAs could not issue/,
      ],
      [[...genesis, '--out', file('g'), '--quorum', '2', ...passphrase], 1, /quorum must be a majority/],
      [[...genesis, '--out', file('g'), '--quorum', 'abc', ...passphrase], 2, /--quorum is a whole number/],
      [
        issue('--role', 'node', '--name', 'to_kyo', '--out', file('n'), '--site', 'n', ...passphrase),
        2,
        /--name: "to_kyo" cannot be the name of a node/,
      ],
      ...['', 'To kyo', 'Tokyo'].map(
        (site) =>
          [
            issue('--role', 'node', '--name', 'n', '--out', file('n'), '--site', site, ...passphrase),
            2,
            /--site: ".*" cannot be a name/,
          ] as const,
      ),
      [
        issue(
          ...['--role', 'node', '--name', 'n', '--out', file('n'), '--site', 'n'],
          '--dns',
          'a b',
          ...passphrase,
        ),
        2,
        /--dns: "a b" is not a DNS name/,
      ],
      [
        issue(
          ...['--role', 'node', '--name', 'n', '--out', file('n'), '--site', 'n'],
          ...['--dns', '192.0.2.1', ...passphrase],
        ),
        2,
        /--dns: "192\.0\.2\.1" is not a DNS name; an address is given with --ip/,
      ],
      [
        issue(
          ...['--role', 'node', '--name', 'n', '--out', file('n'), '--site', 'n'],
          ...['--dns', 'tokyo.taa.example.jp'],
          ...passphrase,
        ),
        2,
        /--dns: clients would take n for the node whose name is tokyo/,
      ],
      [
        [
          'ca',
          'genesis',
          '--cluster',
          'other.example',
          ...tokyo,
          ...signer,
          '--out',
          file('g'),
          ...passphrase,
        ],
        2,
        /not a node of other\.example/,
      ],
    ];
    for (const [args, code, says] of cases) {
      const ran = await taactl(args);
      t.is(ran.code, code, `${args.slice(0, 2).join(' ')}: ${ran.err}`);
      t.regex(ran.err, says);
      t.true(isOneSentence(ran.err), ran.err);
    }
    for (const name of ['ca-2', 'n', 'g']) t.false(existsSync(file(name)), `${name} was not begun`);
  },
);

test.serial(
  'a genesis refuses a root given twice, a person as a root, and an administrator under another root',
  async (t) => {
    const root = readFileSync(file('ca', 'ca.crt'), 'utf8');
    const person = readFileSync(file('people', 'yamada.crt'), 'utf8');
    const make = (out: string, ...roots: readonly string[]): Promise<Ran> => {
      writeFileSync(file('given.crt'), roots.join(''));
      const members = ['tokyo', 'osaka', 'fukuoka'].map((name) => file('nodes', name, 'member.yaml'));
      return taactl([
        ...[
          'ca',
          'genesis',
          '--cluster',
          'taa.example.jp',
          '--members',
          ...members,
          '--ca',
          file('given.crt'),
        ],
        ...['--cert', file('people', 'yamada.crt'), '--key', file('people', 'yamada.key')],
        ...['--passphrase-file', file('yamada.pass'), '--out', file(out), '-o', 'json'],
        ...['--one-root', '--admin', file('people', 'suzuki.crt')],
      ]);
    };
    const twice = await make('twice', root, root);
    t.is(twice.code, 2);
    t.regex(twice.err, /holds the root .*CN=Example K\.K\. TAA root twice; give each one once/);
    const wrong = await make('wrong', root, person);
    t.is(wrong.code, 2);
    t.regex(wrong.err, /the certificate of .*CN=yamada is not a root certificate; give the ca\.crt/);
    const foreign = await make('foreign', readFileSync(file('ca2', 'ca.crt'), 'utf8'));
    t.is(foreign.code, 2);
    t.regex(foreign.err, /yamada\.crt does not verify with the roots in .*given\.crt: no trust anchor/);
    const made = await make('shown', root);
    t.is(made.code, 0, made.err);
    const notAfter = new Date(new X509Certificate(root).validTo).toISOString().replace('.000', '');
    t.deepEqual(made.json()['roots'], [{ subject: 'O=Example K.K., CN=Example K.K. TAA root', notAfter }]);
  },
);

test.serial('five nodes at three sites get a genesis that survives the loss of any site', async (t) => {
  const more = ['tokyo', 'osaka'].map((site) => `${site}-2`);
  for (const name of more) {
    const node = ['--role', 'node', '--name', name, '--site', name.slice(0, 5), '--out', file('more', name)];
    const issued = await taactl(issue(...node, '--passphrase-file', file('yamada.pass')));
    t.is(issued.code, 0, issued.err);
  }
  const members = [
    ...['tokyo', 'osaka', 'fukuoka'].map((name) => file('nodes', name, 'member.yaml')),
    ...more.map((name) => file('more', name, 'member.yaml')),
  ];
  const made = await taactl([
    ...['ca', 'genesis', '--cluster', 'taa.example.jp', '--members', ...members],
    ...[
      '--ca',
      file('roots.crt'),
      '--cert',
      file('people', 'yamada.crt'),
      '--admin',
      file('people', 'suzuki.crt'),
    ],
    ...['--key', file('people', 'yamada.key'), '--passphrase-file', file('yamada.pass')],
    ...['--out', file('five'), '-o', 'json'],
  ]);
  t.is(made.code, 0, made.err);
  t.like(made.json(), {
    quorum: 3,
    distinctSites: 2,
    losses: 'the loss of any one site leaves the service running',
  });
});

test.serial('a key that was made elsewhere is certified without being seen', async (t) => {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(file('tsa.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
  const ran = await taactl(
    issue(
      '--role',
      'client',
      '--name',
      'tsa-1',
      '--out',
      file('clients'),
      '--public-key',
      file('tsa.pub'),
      '-o',
      'json',
    ),
  );
  t.is(ran.code, 0, ran.err);
  t.deepEqual(ran.json(), {
    identity: 'taa://taa.example.jp/client/tsa-1',
    certificate: file('clients', 'tsa-1.crt'),
    key: null,
  });
});

test.serial('a node whose TLS certificate has expired gets a new one for the same key', async (t) => {
  const old = new X509Certificate(readFileSync(file('nodes', 'tokyo', 'tls.crt')));
  writeFileSync(file('tokyo.pub'), old.publicKey.export({ type: 'spki', format: 'pem' }));
  const node = ['--role', 'node', '--name', 'tokyo', '--public-key', file('tokyo.pub')];
  const ran = await taactl(issue(...node, '--days', '1400', '--out', file('again')));
  t.is(ran.code, 0, ran.err);
  const renewed = new X509Certificate(readFileSync(file('again', 'tokyo.crt')));
  t.is(renewed.subjectAltName, old.subjectAltName);
  t.true(renewed.publicKey.equals(old.publicKey));
  t.true(Date.parse(renewed.validTo) > Date.parse(old.validTo));
  copyFileSync(file('again', 'tokyo.crt'), file('nodes', 'tokyo', 'tls.crt'));
  t.regex(await checkConfiguration(file('nodes', 'tokyo', 'taad.yaml')), /node tokyo of cluster/);
});

test.serial('a person or a node whose certificate ends gets another one over the same key', (t) => {
  const [renewal = ''] = runnableBlocks('guides/certificates.md');
  copyFileSync(file('people', 'yamada.crt'), file('yamada.crt'));
  copyFileSync(file('nodes', 'tokyo', 'tls.crt'), file('tls.crt'));
  const ran = runInShell(renewal, directory);
  t.is(ran.code, 0, ran.err);
  for (const [before, after] of [
    ['people/yamada.crt', 'admin-yamada.crt'],
    ['nodes/tokyo/tls.crt', 'node-tokyo.crt'],
  ] as const) {
    const [old, renewed] = [file(before), file('renewed', after)].map(
      (path) => new X509Certificate(readFileSync(path)),
    ) as [X509Certificate, X509Certificate];
    t.true(renewed.publicKey.equals(old.publicKey));
    t.is(renewed.subjectAltName, old.subjectAltName);
    t.not(renewed.serialNumber, old.serialNumber);
    t.true(Date.parse(renewed.validTo) > Date.parse(old.validTo));
  }
});

test.serial('a node accepts a certificate of ten years from the spare root', async (t) => {
  const osaka = new X509Certificate(readFileSync(file('nodes', 'osaka', 'tls.crt')));
  writeFileSync(file('osaka.pub'), osaka.publicKey.export({ type: 'spki', format: 'pem' }));
  const node = ['--role', 'node', '--name', 'osaka', '--public-key', file('osaka.pub')];
  const ran = await taactl(issueUnder('ca2', ...node, '--days', '3653', '--out', file('second')));
  t.is(ran.code, 0, ran.err);
  copyFileSync(file('second', 'osaka.crt'), file('nodes', 'osaka', 'tls.crt'));
  t.regex(await checkConfiguration(file('nodes', 'osaka', 'taad.yaml')), /node osaka of cluster/);
});

test.serial('a full disk leaves no keys or certificates in the way of the next attempt', async (t) => {
  const lab = ['--lab', '--name', 'x'];
  const authority = file('begun', 'ca');
  const node = file('begun', 'node');
  const made = (...names: string[]): boolean => existsSync(file('begun', ...names));
  // The last file of each cannot be written: a link that leads nowhere has its name.
  mkdirSync(authority, { recursive: true });
  symlinkSync('nowhere', join(authority, 'ca.crt'));
  t.is((await taactl(['ca', 'init', '--out', authority, ...lab])).code, 1);
  t.false(made('ca', 'ca.key'));
  mkdirSync(node);
  symlinkSync('nowhere', join(node, 'member.yaml'));
  const passphrase = ['--passphrase-file', file('keys-tokyo.pass')];
  const sapporo = ['--role', 'node', '--name', 'sapporo', '--site', 'sapporo', ...passphrase];
  t.is((await taactl(issue(...sapporo, '--out', node))).code, 1);
  t.false(made('node', 'keys'));
  t.false(made('node', 'tls.crt'));
});

test.serial('a file where a directory should be made is told as such', async (t) => {
  writeFileSync(file('occupied'), '');
  for (const out of [file('occupied'), file('occupied', 'ca')]) {
    const ran = await taactl(['ca', 'init', '--lab', '--name', 'x', '--out', out]);
    t.is(ran.code, 1);
    t.true(isOneSentence(ran.err), ran.err);
    t.regex(ran.err, /occupied.* cannot be a directory, because a file has that name; choose another --out/);
  }
});

(hasOpenssl ? test.serial : needs('openssl', test.skip))(
  'a PKCS#12 file of another program is taken over',
  async (t) => {
    writeFileSync(file('p12.pass'), 'secret\n', { mode: 0o600 });
    const exported = (name: string, path: string, passphrase: string): string => {
      const key = `${path}.key`;
      const certificate = `${path}.crt`;
      const p12 = file(`${name}.p12`);
      const holds = ['-inkey', key, '-passin', `file:${file(passphrase)}`, '-in', certificate];
      const root = ['-certfile', file('ca', 'ca.crt'), '-passout', `file:${file('p12.pass')}`];
      execFileSync('openssl', ['pkcs12', '-export', ...holds, ...root, '-out', p12]);
      return p12;
    };
    const imported = (p12: string, passphrase = 'p12.pass'): Promise<Ran> =>
      taactl([
        ...['ca', 'import', p12, '--import-passphrase-file', file(passphrase)],
        ...['--out', file('imported'), '--passphrase-file', file('keys-tokyo.pass')],
      ]);

    const person = exported('yamada', file('people', 'yamada'), 'yamada.pass');
    const weakly = ['--import-passphrase-file', file('p12.pass'), '--passphrase-file', file('p12.pass')];
    t.regex((await taactl(['ca', 'import', person, ...weakly, '--out', file('weak')])).err, /is weak/);
    copyFileSync(file('nodes', 'tokyo', 'tls.crt'), file('node.crt'));
    copyFileSync(file('nodes', 'tokyo', 'keys', 'tls.key'), file('node.key'));
    const node = exported('tokyo', file('node'), 'keys-tokyo.pass');
    const nextKey = await taactl(['ca', 'import', node, ...weakly, '--out', file('weak')]);
    t.is(nextKey.code, 0, "a node's key takes the passphrase of its other keys");
    t.is((await imported(person)).code, 0);
    t.is(
      readFileSync(file('imported', 'yamada.crt'), 'utf8'),
      readFileSync(file('people', 'yamada.crt'), 'utf8'),
    );
    const { isKeyEncrypted, identity } = readCredentials({
      ca: file('ca', 'ca.crt'),
      cert: file('imported', 'yamada.crt'),
      key: file('imported', 'yamada.key'),
      passphraseFile: file('keys-tokyo.pass'),
    });
    t.true(isKeyEncrypted);
    t.is(identity.name, 'yamada');
    t.regex((await imported(person)).err, /exists and is not overwritten/);
    const wrong = await imported(person, 'keys-tokyo.pass');
    t.true(isOneSentence(wrong.err), wrong.err);
    t.regex(wrong.err, /PKCS12_UNREADABLE.*passphrase is wrong/);

    t.is((await imported(exported('root', file('ca', 'ca'), 'ca.pass'))).code, 0);
    const issued = await taactl([
      ...[
        'ca',
        'issue',
        '--authority',
        file('imported'),
        '--authority-passphrase-file',
        file('keys-tokyo.pass'),
      ],
      ...['--cluster', 'taa.example.jp', '--role', 'auditor', '--name', 'sato', '--out', file('people')],
      ...['--passphrase-file', file('keys-tokyo.pass')],
    ]);
    t.is(issued.code, 0, issued.err);
  },
);
