/** Tests that `taactl ca` makes the user choose a genesis's policy and root certificates, and a strong passphrase for a new holder's first key. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { protectKey } from '#platform/pki/key-protection.js';
import { readKeyFile, readPassphrase } from '#platform/pki/key-store.js';
import '../../../support/platform/pki/decryption-cache.js';
import { isOneSentence, taactl, type Ran } from '../../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taactl-choices-'));
const at = (name: string): string => join(directory, name);
const put = (name: string, contents: string | Uint8Array): void =>
  writeFileSync(at(name), contents, { mode: 0o600 });
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

/** A word that begins with @ is a path in the test's directory. */
const run = (line: string): Promise<Ran> =>
  taactl(line.split(/ +/).map((word) => (word.startsWith('@') ? at(word.slice(1)) : word)));

async function succeed(line: string): Promise<Record<string, unknown>> {
  const ran = await run(`${line} -o json`);
  if (ran.code !== 0) throw new Error(`${line}: ${ran.err}`);
  return ran.json();
}

const AUTHORITY = '--authority @ca --authority-passphrase-file @good.pass --cluster a.example';

test.before(async () => {
  put('good.pass', '時刻認証の鍵は金庫に入れて三十年守る\n');
  put('weak.pass', 'a\n');
  put('silent.yaml', 'taaStop: 100ms\n');
  put('routine.yaml', 'approvals: { routine: 1 }\n');
  put('alone.yaml', 'approvals: { permits: 1 }\n');
  put('three.yaml', 'approvals: { permits: 3 }\n');
  for (const root of ['ca', 'ca2'])
    await succeed(`ca init --out @${root} --name ${root} --passphrase-file @good.pass`);
  put('roots.crt', Buffer.concat([readFileSync(at('ca/ca.crt')), readFileSync(at('ca2/ca.crt'))]));
  await succeed('node request --name tokyo --address 192.0.2.1 --directory @site');
  await succeed(
    `ca issue ${AUTHORITY} --role node --name tokyo --site tokyo --out @tokyo --passphrase-file @good.pass`,
  );
  for (const name of ['ann', 'bob']) {
    await succeed(`person request --name ${name} --directory @${name} --out @requests`);
    await succeed(
      `ca issue ${AUTHORITY} --role admin --name ${name} --public-key @requests/${name}.csr --out @${name}`,
    );
  }
  put('requests/tokyo.csr', readFileSync(at('site/tokyo.csr')));
});

const SIGNERS = '--cert @ann/ann.crt --key @ann/ann.key --passphrase-file @ann/ann.pass --admin @bob/bob.crt';
const founders = {
  enrol: {
    command: `ca enrol @requests ${AUTHORITY}`,
    oneRoot: '',
    twoRoots: '--spare-root @ca2/ca.crt',
  },
  genesis: {
    command: `ca genesis --cluster a.example --members @tokyo/member.yaml ${SIGNERS}`,
    oneRoot: '--ca @ca/ca.crt',
    twoRoots: '--ca @roots.crt',
  },
};

for (const [name, { command, oneRoot, twoRoots }] of Object.entries(founders)) {
  test.serial(`ca ${name} asks for two signatures unless a policy says otherwise`, async (t) => {
    t.like(await succeed(`${command} ${twoRoots} --out @${name}-two`), { signatures: { permits: 2 } });
    const alone = await succeed(`${command} ${oneRoot} --one-root --policy @alone.yaml --out @${name}-one`);
    t.like(alone, { signatures: { permits: 1 }, roots: { length: 1 } });
  });

  test.serial(`ca ${name} makes no genesis with an open choice, and says what to type`, async (t) => {
    for (const [flags, remedy] of [
      [oneRoot, /one root.*--one-root/],
      [`${twoRoots} --policy @silent.yaml`, /add "approvals: \{ permits: 2 \}"/],
      [`${twoRoots} --policy @routine.yaml`, /add "approvals: \{ permits: 2 \}"/],
      [`${twoRoots} --policy @three.yaml`, /too few people .* lower that number in a copy of .*three\.yaml/],
    ] as const) {
      const { code, err } = await run(`${command} ${flags} --out @refused`);
      t.is(code, 2, err);
      t.regex(err, remedy);
      t.false(existsSync(at('refused')));
    }
  });
}

test.serial('a root that is commented out is not a root of a new genesis', async (t) => {
  put(
    'one.crt',
    readFileSync(at('ca/ca.crt'), 'utf8') + readFileSync(at('ca2/ca.crt'), 'utf8').replace(/^/gm, '#'),
  );
  t.like(await succeed(`${founders.genesis.command} --ca @one.crt --one-root --out @commented`), {
    roots: { length: 1 },
  });
});

test.serial("a laboratory's genesis needs no choice", async (t) => {
  const made = await succeed(`${founders.genesis.command} --ca @ca/ca.crt --lab --out @laboratory`);
  t.like(made, { laboratory: true, signatures: { permits: 1 } });
});

const STRONG = 'the-first-key-7Kq2x9Lm4Zt8';
const unfit = [
  ['a\n', /is weak: it has fewer than 15/],
  ['passwordpassword', /is weak: it repeats/],
  [Buffer.from(`\x8e\x9e\x8d\x8f${STRONG}`, 'latin1'), /is not Unicode/],
  [`\x1b$B;~9o\x1b(B${STRONG}`, /is not Unicode/],
  // Without a byte order mark, the key would be encrypted with these very bytes.
  [Buffer.from(STRONG, 'utf16le'), /is not Unicode/],
] as const;

for (const line of [
  'ca init --name root --out @first',
  `ca issue ${AUTHORITY} --role admin --name eve --out @first`,
  `ca issue ${AUTHORITY} --role node --name osaka --site osaka --out @first`,
  'person request --name eve --directory @first --out @first',
  'node request --name osaka --address 192.0.2.2 --directory @first',
])
  test.serial(
    `a passphrase that is weak or not Unicode protects no first key: ${line.replace(AUTHORITY, '…')}`,
    async (t) => {
      for (const [passphrase, cause] of unfit) {
        put('unfit.pass', passphrase);
        const { code, err } = await run(`${line} --passphrase-file @unfit.pass`);
        t.is(code, 2, err);
        t.regex(err, cause);
        t.true(isOneSentence(err), err);
        t.false(existsSync(at('first')));
      }
    },
  );

test.serial(
  'a weak passphrase goes on serving the keys that it protects, and the next key of their node',
  async (t) => {
    const weaken = (key: string, passphraseFile: string): void =>
      put(key, protectKey(readKeyFile(at(key), readPassphrase(at(passphraseFile))), Buffer.from('a')));
    for (const key of ['issuing', 'log', 'tls']) weaken(`site/keys/${key}.key`, 'site/keys.pass');
    weaken('bob/bob.key', 'bob/bob.pass');
    put('site/tls.crt', readFileSync(at('tokyo/tls.crt')));
    for (const line of [
      'node request --name tokyo --address 192.0.2.1 --directory @site',
      'node request-issuing --directory @site',
      `ca renew-issuing ${AUTHORITY} --name tokyo --out @next`,
      'person request --name bob --directory @bob --out @requests',
    ])
      t.like(await run(`${line} --passphrase-file @weak.pass`), { code: 0, err: '' }, line);
  },
);
