/** Nodes and people join by request: every party has a directory of its own, and only public files pass between them. */

import {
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
import { nodeVerifier } from '../../../src/base/crypto.js';
import { checkConfiguration } from '../../../src/host/config/check.js';
import { readMemberFile } from '../../../src/operator/genesis-making.js';
import { decodePem, encodePem } from '../../../src/pki/pem.js';
import { verifyGenesis } from '../../../src/verify/genesis.js';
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

const spoilers: readonly (readonly [string, () => string, RegExp])[] = [
  ['a private key', () => textAt('tokyo', 'keys', 'tls.key'), /more\.csr holds a private key/],
  ['a name twice', () => textAt('tokyo', 'tokyo.csr'), /have the same name tokyo/],
  ['an altered request', () => withOtherAddress(textAt('tokyo', 'tokyo.csr')), /so it was changed/],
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
  const { genesisHash } = await succeed(
    `ca enrol @requests --cluster taa.example.jp ${authority} --out @answers`,
  );
  const enrol = 'node enrol @answers/tokyo.enrolment --directory @tokyo';
  t.regex((await run(enrol)).err, /no administrator has signed/);
  t.regex(
    (await run(`person enrol @answers --genesis-hash ${'a'.repeat(64)}`)).err,
    /not that of --genesis-hash/,
  );
  t.regex((await run(enrol)).err, /no administrator has signed/);
  t.false(existsSync(at('tokyo', 'genesis')));

  t.like(await succeed(`person enrol @answers --genesis-hash ${String(genesisHash)}`), { signedFiles: 2 });
  t.like(await succeed(enrol), { genesisHash, changed: true, join: false });
  t.regex(await checkConfiguration(at('tokyo', 'taad.yaml')), /node tokyo of cluster taa\.example\.jp/);
  const { genesis } = verifyGenesis(readFileSync(at('tokyo', 'genesis')), nodeVerifier);
  t.like(genesis.administrators, [{ name: 'yamada', role: 'admin' }]);
  for (const file of readdirSync(at('answers'))) t.notRegex(textAt('answers', file), /PRIVATE/);
});

test.serial('a repeated enrolment keeps the configuration that the operator has edited', async (t) => {
  const edited = `${textAt('tokyo', 'taad.yaml')}# edited\n`;
  writeFileSync(at('tokyo', 'taad.yaml'), edited);
  t.like(await succeed('node enrol @answers --directory @tokyo'), { changed: false });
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
  t.like(await succeed('node enrol @later-answers --directory @tokyo-2'), { join: true });
  t.regex(await checkConfiguration(at('tokyo-2', 'taad.yaml')), /node tokyo-2 of cluster/);

  await succeed(`${request} @elsewhere`);
  t.regex((await run('node enrol @later-answers --directory @elsewhere')).err, /is for other keys/);
});
