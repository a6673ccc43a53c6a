/** Tests the enrolment of nodes and people. Every party has its own directory, and only public files pass between the parties. */

import { X509Certificate } from 'node:crypto';
import {
  chownSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { checkConfiguration } from '#node/runtime/config/check.js';
import { readConfig } from '#node/runtime/config/index.js';
import { openKeys, readIssuingFiles } from '#node/runtime/keys/credentials.js';
import { readCertificateFile } from '#operations/cluster-client/credentials.js';
import { readMemberFile } from '#operations/operator/genesis-making.js';
import { decodePem } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { generateKey, softwareSigner, type KeyKind } from '#platform/pki/signer.js';
import { openSigner } from '#platform/pki/signers/index.js';
import { formatEnrolment, parseEnrolment } from '#platform/files/enrolment-file.js';
import { encodeNodeRequest } from '#operations/operator/enrolment/join-request.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { needs } from '../../support/needs.js';
import '../../support/platform/pki/decryption-cache.js';
import { isOneSentence, taactl, type Ran } from '../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taactl-joining-'));
const at = (...names: string[]): string => join(directory, ...names);
const textAt = (...names: string[]): string => readFileSync(at(...names), 'utf8');
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

/** A word that begins with @ is a path in the test's directory. */
const run = (line: string): Promise<Ran> =>
  taactl(
    line.split(' ').map((word) => (word.startsWith('@') ? at(word.slice(1)) : word)),
    { HOME: at('home') },
  );

async function succeed(line: string): Promise<Record<string, unknown>> {
  const ran = await run(`${line} -o json`);
  if (ran.code !== 0) throw new Error(`${line}: ${ran.err}`);
  return ran.json();
}

const authority = '--authority @ca --authority-passphrase-file @ca.pass';
/** A cluster with one root, in which one administrator acts alone. */
const smallCluster = '--cluster taa.example.jp --one-root --policy @alone.yaml';
writeFileSync(at('alone.yaml'), 'approvals: { permits: 1 }\n');
/** The flag that names the first genesis. */
let ourTaa = '';
const requestOfTokyo = 'node request --name tokyo --address 192.0.2.1 --directory @tokyo';
let fingerprints: readonly unknown[];

test.serial(
  'the root shows the fingerprints that the senders saw, also after a journey through Windows',
  async (t) => {
    const tokyo = await succeed(requestOfTokyo);
    const yamada = await succeed('person request --name yamada --out @requests');
    fingerprints = [tokyo['fingerprint'], yamada['fingerprint']];
    const mailed = `\uFEFFDear root,\n\n${textAt('tokyo', 'tokyo.csr')}`.replaceAll('\n', '\r\n');
    writeFileSync(at('requests', 'TOKYO.CSR.txt'), mailed);
    writeFileSync(at('requests', 'yamada.csr'), `\uFEFF${textAt('requests', 'yamada.csr')}`, 'utf16le');
    writeFileSync(at('requests', 'Thumbs.db'), Uint8Array.of(0xd0, 0xcf, 0x11, 0xe0));
    writeFileSync(at('requests', '._yamada.csr'), Uint8Array.of(0, 5, 0x16, 7));
    const listed = await run('ca enrol @requests --list -o json');
    const requests = listed.json()['requests'] as readonly { fingerprint: string }[];
    t.deepEqual(
      requests.map(({ fingerprint }) => fingerprint),
      fingerprints,
    );
    t.regex(listed.err, /Thumbs\.db" is no request/);
  },
);

test.serial('a repeated request changes nothing, and another node does not get the same keys', async (t) => {
  const before = textAt('tokyo', 'tokyo.csr');
  t.like(await succeed(requestOfTokyo), { changed: false, fingerprint: fingerprints[0] });
  t.is(textAt('tokyo', 'tokyo.csr'), before);
  t.regex((await run(requestOfTokyo.replace('tokyo', 'tokyo-2'))).err, /holds the keys of the node tokyo/);
});

function withOtherAddress(pem: string): string {
  const der = Buffer.from(decodePem(pem)[0]?.der ?? []);
  der.write('192.0.2.9', der.indexOf('192.0.2.1'));
  return encodePem('CERTIFICATE REQUEST', der);
}

const signerOf = (kind: KeyKind) => softwareSigner(generateKey(kind));
const keyOfTokyo = (name: string) =>
  openSigner(at('tokyo', 'keys', `${name}.key`), readPassphrase(at('tokyo', 'keys.pass')));

/** A request that its sender's program has signed, whatever it says. */
const requestOfOsaka = (details = {}, keys = {}): string =>
  encodeNodeRequest(
    {
      role: 'node',
      name: 'osaka',
      site: 'osaka',
      kind: 'full',
      address: '192.0.2.2:7401',
      administration: '192.0.2.2:7403',
      ...details,
    },
    { tls: signerOf('ecdsa-p256'), issuing: signerOf('ecdsa-p256'), log: signerOf('ed25519'), ...keys },
  );
const withoutPrivateKey = (kind: KeyKind) => ({ ...signerOf(kind), spki: signerOf(kind).spki });

/** A key that can only repeat the proof which it gave in the request for another TLS key. */
function withCopiedProof() {
  const log = signerOf('ed25519');
  let proof: Uint8Array;
  requestOfOsaka({}, { log: { ...log, signNow: (message: Uint8Array) => (proof = log.signNow(message)) } });
  return { ...log, signNow: () => proof };
}

const spoilers: readonly (readonly [string, () => string, RegExp])[] = [
  ['a private key', () => textAt('tokyo', 'keys', 'tls.key'), /more\.csr holds a private key/],
  ['a name twice', () => textAt('tokyo', 'tokyo.csr'), /have the same name tokyo/],
  ['an altered request', () => withOtherAddress(textAt('tokyo', 'tokyo.csr')), /so it was changed/],
  ['an address twice', () => requestOfOsaka({ address: '192.0.2.1:7401' }), /the same address/],
  ['a path as a name', () => requestOfOsaka({ name: '../osaka' }), /not valid/],
  ['an address without a port', () => requestOfOsaka({ administration: 'osaka' }), /not valid/],
  ['a TLS key twice', () => requestOfOsaka({}, { tls: keyOfTokyo('tls') }), /the same key/],
  ['an issuing key twice', () => requestOfOsaka({}, { issuing: keyOfTokyo('issuing') }), /the same key/],
  ['a log key twice', () => requestOfOsaka({}, { log: keyOfTokyo('log') }), /the same key/],
  [
    'a log key that its sender lacks',
    () => requestOfOsaka({}, { log: withoutPrivateKey('ed25519') }),
    /not signed by the log key/,
  ],
  [
    'an issuing key that its sender lacks',
    () => requestOfOsaka({}, { issuing: withoutPrivateKey('ecdsa-p256') }),
    /not signed by the issuing key/,
  ],
  [
    'the proof of another request',
    () => requestOfOsaka({}, { log: withCopiedProof() }),
    /not signed by the log key/,
  ],
  ['an empty request', () => '', /is empty/],
  ['half a request', () => textAt('tokyo', 'tokyo.csr').slice(0, 300), /cut short/],
];
for (const [what, contents, cause] of spoilers)
  test.serial(`a folder of requests with ${what} is refused`, async (t) => {
    cpSync(at('requests'), at(what), { recursive: true });
    writeFileSync(at(what, 'more.csr'), contents());
    const { code, err } = await taactl(['ca', 'enrol', at(what), '--list']);
    t.is(code, 2);
    t.regex(err, cause);
    t.true(isOneSentence(err), err);
  });

test.serial('a node takes the genesis only after an administrator has signed it', async (t) => {
  await succeed('ca init --out @ca --name root --passphrase-file @ca.pass --new-passphrase');
  const { genesisHash } = await succeed(`ca enrol @requests ${smallCluster} ${authority} --out @answers`);
  ourTaa = `--genesis-hash ${String(genesisHash)}`;
  const enrol = `node enrol @answers/tokyo.enrolment --directory @tokyo ${ourTaa}`;
  t.regex((await run(enrol)).err, /no administrator has signed/);
  t.regex(
    (await run(`person enrol @answers --genesis-hash ${'a'.repeat(64)}`)).err,
    /--genesis-hash: .* not the expected/,
  );
  t.regex((await run(enrol)).err, /no administrator has signed/);
  t.false(existsSync(at('tokyo', 'genesis')));

  t.like(await succeed(`person enrol @answers ${ourTaa}`), { signedFiles: 2 });
  t.like(await succeed(enrol), { genesisHash, changed: true, join: false });
  t.regex(await checkConfiguration(at('tokyo', 'taad.yaml')), /node tokyo of cluster taa\.example\.jp/);
  const { genesis } = verifyGenesis(readFileSync(at('tokyo', 'genesis')), nodeVerifier);
  t.like(genesis.administrators, [{ name: 'yamada', role: 'admin' }]);
  for (const file of readdirSync(at('answers'))) t.notRegex(textAt('answers', file), /PRIVATE/);
});

test.serial('neither a node nor a person takes a genesis without its fingerprint', async (t) => {
  for (const holder of ['node enrol @answers --directory @tokyo', 'person enrol @answers'])
    for (const missing of ['', ' --genesis-hash=']) {
      const { code, err } = await run(holder + missing);
      t.is(code, 2);
      t.regex(err, /--genesis-hash/);
    }
});

test.serial('a node gets the addresses for peers and three years, a person those for people and one', (t) => {
  const answerOf = (name: string) => {
    const { endpoints, certificate } = parseEnrolment(textAt('answers', `${name}.enrolment`));
    const { validFrom, validTo } = new X509Certificate(certificate);
    return [endpoints[0]?.address, Math.round((Date.parse(validTo) - Date.parse(validFrom)) / 86_400_000)];
  };
  t.deepEqual(answerOf('tokyo'), ['192.0.2.1:7401', 1095]);
  t.deepEqual(answerOf('yamada'), ['192.0.2.1:7403', 365]);
});

test.serial('a repeated enrolment keeps the configuration that the operator has edited', async (t) => {
  const edited = `${textAt('tokyo', 'taad.yaml')}# edited\n`;
  writeFileSync(at('tokyo', 'taad.yaml'), edited);
  t.like(await succeed(`node enrol @answers --directory @tokyo ${ourTaa}`), { changed: false });
  t.is(textAt('tokyo', 'taad.yaml'), edited);
});

test.serial('a later node gets a file for its order, and only its own keys accept its answer', async (t) => {
  const request = 'node request --name tokyo-2 --site tokyo --address 192.0.2.7:7501 --directory';
  await succeed(`${request} @tokyo-2`);
  mkdirSync(at('later'));
  copyFileSync(at('tokyo-2', 'tokyo-2.csr'), at('later', 'tokyo-2.csr'));
  await succeed(`ca enrol @later --genesis @tokyo/genesis ${authority} --out @later-answers`);
  t.like(readMemberFile(at('later-answers', 'tokyo-2.member.yaml'), 'taa.example.jp', null), {
    id: 'tokyo-2',
    site: 'tokyo',
    address: '192.0.2.7:7501',
  });
  t.like(await succeed(`node enrol @later-answers --directory @tokyo-2 ${ourTaa}`), { join: true });
  t.regex(await checkConfiguration(at('tokyo-2', 'taad.yaml')), /node tokyo-2 of cluster/);

  await succeed(`${request} @elsewhere`);
  t.regex((await run(`node enrol @later-answers --directory @elsewhere ${ourTaa}`)).err, /is for other keys/);
});

test.serial('a genesis needs a node and an administrator, and takes no subscriber', async (t) => {
  const found = (path: string) =>
    run(`ca enrol ${path} --cluster taa.example.jp ${authority} --out @refused`);
  t.regex((await found('@requests/yamada.csr')).err, /no request of a node/);
  await succeed('person request --name olga --role operator --directory @olga --out @no-admin');
  copyFileSync(at('tokyo', 'tokyo.csr'), at('no-admin', 'tokyo.csr'));
  t.regex((await found('@no-admin')).err, /no request of an administrator/);
  await succeed('person request --name acme --role subscriber --directory @acme --out @acme');
  t.regex((await found('@acme/acme.csr')).err, /can only join a running cluster/);
  t.false(existsSync(at('refused')));
});

test.serial('a genesis needs as many administrators as its policy asks signatures of', async (t) => {
  mkdirSync(at('alone'));
  copyFileSync(at('tokyo', 'tokyo.csr'), at('alone', 'tokyo.csr'));
  copyFileSync(at('requests', 'yamada.csr'), at('alone', 'yamada.csr'));
  const found = `ca enrol @alone --cluster taa.example.jp --one-root ${authority} --out @pair`;
  const { code, err } = await run(found);
  t.is(code, 2);
  t.regex(err, /asks for 2 signatures.*too few people/);
  t.false(existsSync(at('pair')));
  await succeed('person request --name sato --directory @sato --out @alone');
  await succeed(found);
});

test.serial(
  'maker and signer see whom a genesis empowers, and are warned if one person can act alone',
  async (t) => {
    for (const [policy, signatures] of [
      [' --policy @alone.yaml', 1],
      ['', 2],
    ] as const) {
      cpSync(at('sato'), at(`signer-${signatures}`), { recursive: true });
      const made = await run(
        `ca enrol @alone --cluster taa.example.jp --one-root ${authority} --out @shown-${signatures}${policy}`,
      );
      const hash = /^genesisHash +(\w+)/m.exec(made.out)?.[1] ?? '';
      const signed = await run(
        `person enrol @shown-${signatures} --genesis-hash ${hash} --directory @signer-${signatures}`,
      );
      for (const { out, err } of [made, signed]) {
        t.regex(
          out,
          new RegExp(`^person +sato .*\nperson +yamada \\(admin\\), key ${String(fingerprints[1])}$`, 'm'),
        );
        t.regex(out, /^root +CN=root, until/m);
        t.regex(
          out,
          new RegExp(`^signatures +${signatures} for orders that permit something, 1 for routine`, 'm'),
        );
        t.is(err.includes('one administrator alone'), signatures === 1);
      }
    }
  },
);

test.serial('a running cluster admits no name of its genesis, and nobody through another root', async (t) => {
  const later = '--genesis @tokyo/genesis --out @refused';
  t.regex((await run(`ca enrol @tokyo/tokyo.csr ${later} ${authority}`)).err, /names are never reused/);
  await succeed('ca init --out @other-ca --name other --passphrase-file @ca.pass');
  const other = authority.replace('@ca ', '@other-ca ');
  t.regex((await run(`ca enrol @later ${later} ${other}`)).err, /not a root of the cluster/);
  t.false(existsSync(at('refused')));
});

test.serial('an auditor cannot sign a genesis, and an enrolled node takes no second one', async (t) => {
  await succeed('person request --name sven --role auditor --directory @sven --out @requests');
  const other = authority.replace('@ca ', '@other-ca ');
  const { genesisHash } = await succeed(`ca enrol @requests ${smallCluster} ${other} --out @second`);
  const secondTaa = `--genesis-hash ${String(genesisHash)}`;
  t.regex(
    (await run(`person enrol @second --directory @sven ${secondTaa}`)).err,
    /no administrator has signed/,
  );
  cpSync(at('home/.config/taactl'), at('laptop'), {
    recursive: true,
    filter: (path) => !/genesis|\.crt$/.test(path),
  });
  copyFileSync(at('later-answers', 'tokyo-2.enrolment'), at('second', 'stray.enrolment'));
  await succeed(`person enrol @second --directory @laptop ${secondTaa}`);
  t.is(textAt('second', 'stray.enrolment'), textAt('later-answers', 'tokyo-2.enrolment'));
  const before = textAt('tokyo', 'genesis');
  t.regex((await run(`node enrol @second --directory @tokyo ${secondTaa}`)).err, /is another genesis/);
  t.is(textAt('tokyo', 'genesis'), before);
});

test.serial('a folder with two answers for one node is refused', async (t) => {
  cpSync(at('answers'), at('both'), { recursive: true });
  copyFileSync(at('second', 'tokyo.enrolment'), at('both', 'tokyo (2).enrolment'));
  t.regex((await run(`node enrol @both --directory @tokyo ${ourTaa}`)).err, /may be meant; name one of them/);
});

const asRoot = process.getuid?.() === 0 ? test.serial : needs('the root account', test.serial.skip);

asRoot('root makes no keys in the directory of another user, who could not read them', async (t) => {
  mkdirSync(at('foreign'));
  chownSync(at('foreign'), 4242, 4242);
  t.regex((await run(requestOfTokyo.replace('@tokyo', '@foreign'))).err, /belongs to user 4242/);
  t.deepEqual(readdirSync(at('foreign')), []);
});

test.serial('an answer is refused if its certificate is from another root', async (t) => {
  const { certificate } = parseEnrolment(textAt('second', 'tokyo.enrolment'));
  const mixed = formatEnrolment({ ...parseEnrolment(textAt('answers', 'tokyo.enrolment')), certificate });
  writeFileSync(at('mixed.enrolment'), mixed);
  t.regex(
    (await run(`node enrol @mixed.enrolment --directory @tokyo ${ourTaa}`)).err,
    /not from a root of its genesis/,
  );
});

test.serial('an answer is refused if its holder has made a key anew since the request', async (t) => {
  cpSync(at('tokyo'), at('new-log-key'), { recursive: true, filter: (path) => !path.endsWith('log.key') });
  await succeed(requestOfTokyo.replace('@tokyo', '@new-log-key'));
  t.regex((await run(`node enrol @answers --directory @new-log-key ${ourTaa}`)).err, /is for other keys/);
  await succeed('person request --name yamada --directory @new-laptop --out @new-laptop');
  t.regex((await run(`person enrol @answers --directory @new-laptop ${ourTaa}`)).err, /is for other keys/);
});

test.serial('a later person must be told the address of a node', async (t) => {
  await succeed(`ca enrol @requests/sven.csr --genesis @tokyo/genesis ${authority} --out @for-sven`);
  t.regex((await run(`person enrol @for-sven --directory @sven ${ourTaa}`)).err, /--endpoints is missing/);
  const enrolled = await succeed(
    `person enrol @for-sven --directory @sven --endpoints 192.0.2.1:7403 ${ourTaa}`,
  );
  t.false('people' in enrolled, 'the people of the genesis may have changed since');
  t.regex(textAt('sven', 'config.yaml'), /endpoints: 192\.0\.2\.1:7403/);
});

test.serial('a repeated enrolment keeps a certificate that has been renewed since', async (t) => {
  await succeed(
    `ca renew @tokyo/tls.crt --genesis @tokyo/genesis ${authority} --days 2000 --out @renewed-tls`,
  );
  copyFileSync(at('renewed-tls', 'node-tokyo.crt'), at('tokyo', 'tls.crt'));
  await succeed(`node enrol @answers --directory @tokyo ${ourTaa}`);
  t.is(textAt('tokyo', 'tls.crt'), textAt('renewed-tls', 'node-tokyo.crt'));
});

test.serial('keys that exist get no new passphrase, and do not pass for keys on a token', async (t) => {
  t.regex((await run(`${requestOfTokyo} --passphrase-file @absent.pass`)).err, /name its passphrase/);
  t.false(existsSync(at('absent.pass')));
  const uri = 'pkcs11:token=tokyo;object=log?module-path=/absent.so';
  t.regex((await run(`${requestOfTokyo} --log-key ${uri}`)).err, /exists and is not on a token/);
});

const nextKey = at('tokyo', 'keys', 'issuing.next.key');

test.serial(
  'a next issuing key is made only for an enrolled node, and only with its passphrase',
  async (t) => {
    t.regex((await run('node request-issuing --directory @elsewhere')).err, /holds no node/);
    const { code, err } = await run('node request-issuing --directory @tokyo --passphrase-file @ca.pass');
    t.not(code, 0);
    t.regex(err, /passphrase/);
    t.false(existsSync(nextKey));
  },
);

test.serial('the next issuing key stays at the site, and the root certifies that key', async (t) => {
  const { fingerprint, changed } = await succeed('node request-issuing --directory @tokyo');
  t.true(changed);
  t.like(await succeed('node request-issuing --directory @tokyo'), { fingerprint, changed: false });
  const renew = `ca renew-issuing @tokyo/tokyo-issuing.csr ${authority} --cluster taa.example.jp --out @renewed`;
  t.like(await succeed(`${renew} --name tokyo`), { fingerprint });
  t.deepEqual(readdirSync(at('renewed')), ['tokyo-issuing.crt']);
  const { next } = readIssuingFiles(openKeys(readConfig(at('tokyo', 'taad.yaml'))));
  t.deepEqual(readCertificateFile(at('renewed', 'tokyo-issuing.crt')).certificate.spki, next?.spki);

  t.regex((await run(`${renew} --name osaka`)).err, /the request of "tokyo", not of osaka/);
  writeFileSync(at('half.csr'), textAt('tokyo', 'tokyo-issuing.csr').slice(0, 200));
  t.regex((await run(`${renew.replace('tokyo/tokyo-issuing', 'half')} --name tokyo`)).err, /cut short/);
  const ofJoining = `${renew.replace('tokyo-issuing.csr', 'tokyo.csr')} --name tokyo`;
  t.regex((await run(ofJoining)).err, /is a request to join/);
  t.regex((await run('ca enrol @tokyo/tokyo-issuing.csr --list')).err, /taactl ca renew-issuing/);
});
