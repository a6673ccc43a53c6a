/** Tests the signer interface against SoftHSM2, with OpenSC's pkcs11-tool as a second program on the same PKCS#11 token. */

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, linkSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { readKeyFile } from '#platform/pki/key-store.js';
import {
  destroySigner,
  importSigner,
  moveToToken,
  openSigner,
  type StoredKey,
} from '#platform/pki/signers/index.js';
import { TokenConnection } from '#platform/pki/signers/pkcs11/connection.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import { openTokenKey } from '#platform/pki/signers/pkcs11/index.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../support/directory-for.js';
import { hasSoftHsm, SoftHsm, SOFTHSM_LIBRARY } from '../../../support/hsm/softhsm.js';
import { needs } from '../../../support/needs.js';
import { generateSigner } from '../../../support/platform/pki/generate-signer.js';
import { taactl } from '../../../support/taactl/run.js';

const withToken = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);
const withOpenSc = hasSoftHsm && existsSync('/usr/bin/pkcs11-tool') ? test.serial : test.serial.skip;
const message = new Uint8Array(100_000).fill(7);

function emptyToken(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa-signers-');
  const hsm = new SoftHsm(directory);
  const token = hsm.initToken('東京 1');
  const pkcs11Tool = (...options: string[]): string =>
    execFileSync('pkcs11-tool', ['--module', SOFTHSM_LIBRARY, '--login', '--pin', token.pin, ...options], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
  return { at: (name: string) => join(directory, name), hsm, token, pkcs11Tool };
}

const signs = (key: StoredKey): boolean =>
  nodeVerifier.verify(key.algorithm, key.spki, message, key.signNow(message));

withToken('keys of every kind are generated on a token, sign there, and are destroyed', (t) => {
  const { token } = emptyToken(t);
  for (const kind of ['ecdsa-p256', 'ecdsa-p384', 'ed25519'] as const) {
    const key = generateSigner(token.uri(kind), kind);
    t.true(signs(key), kind);
    t.like(key.custody, { kind: 'token', extractable: false, imported: false, token: { label: '東京 1' } });
  }
  const uri = token.uri('ed25519');
  t.throws(() => generateSigner(uri, 'ed25519'), { code: 'PKCS11_KEY_EXISTS' });
  const digest = sha256(openSigner(uri, null).spki);
  t.throws(() => destroySigner(token.uri('ecdsa-p256'), null, digest), {
    message: /not the one that was confirmed/,
  });
  destroySigner(uri, null, digest);
  t.notThrows(() => destroySigner(uri, null, digest), 'it can be repeated');
  t.throws(() => openSigner(uri, null), { code: 'PKCS11_KEY_MISSING' });
});

withToken('a key moves from its file to a token, and the file is overwritten', (t) => {
  const { at, token } = emptyToken(t);
  for (const kind of ['ecdsa-p384', 'ed25519'] as const) {
    const file = at(`${kind}.key`);
    const { spki } = generateSigner(file, kind);
    linkSync(file, at(`${kind}.blocks`));
    // As after a crash between the import and the destruction of the file.
    importSigner(file, null, token.uri(kind));
    t.like(moveToToken(file, null, token.uri(kind)).custody, { extractable: false, imported: true });
    t.true(readFileSync(at(`${kind}.blocks`)).every((byte) => byte === 0));
    const moved = openSigner(file, null);
    t.deepEqual(moved.spki, spki);
    t.true(signs(moved));
    t.throws(() => readKeyFile(file, null), { message: /refers to a key on a PKCS#11 token/ });
  }
  t.notThrows(() => moveToToken(at('ed25519.key'), null, token.uri('ed25519')), 'it can be repeated');
  t.throws(() => importSigner(at('ed25519.key'), null, token.uri('spare')), { message: /cannot be copied/ });
  generateSigner(at('other.key'), 'ed25519');
  t.throws(() => moveToToken(at('other.key'), null, token.uri('ed25519')), { code: 'PKCS11_KEY_DIFFERS' });
  t.is(openSigner(at('other.key'), null).custody.kind, 'file', 'a refused import keeps the file');
});

withOpenSc('OpenSC sees our key as never extractable, and its keys sign for us', (t) => {
  const { token, pkcs11Tool } = emptyToken(t);
  generateSigner(token.uri('ours'), 'ecdsa-p256');
  t.regex(pkcs11Tool('--list-objects'), /Access: +sensitive, always sensitive, never extractable, local/);
  const generate = (type: string, id: string, ...more: string[]): string => {
    pkcs11Tool('--keypairgen', '--key-type', type, '--id', id, '--label', id, ...more);
    return token.uri(id);
  };
  t.true(signs(openSigner(generate('EC:edwards25519', '01'), null)));
  t.true(signs(openSigner(generate('EC:prime256v1', '02', '--always-auth'), null)), 'as on a smart card');
  t.like(openSigner(generate('EC:secp384r1', '03', '--extractable'), null).custody, { extractable: true });
  t.true(signs(openSigner(generate('rsa:3072', '04'), null)));
  t.throws(() => openSigner(generate('EC:secp256k1', '05'), null), { code: 'PKCS11_KEY_TYPE' });
  t.throws(() => openSigner(generate('rsa:2048', '06'), null), { message: /2048 bits, but at least 3072/ });
});

withOpenSc(
  'pairs that share an id are told apart by label, and a slot may be written in hexadecimal',
  (t) => {
    const { token, pkcs11Tool } = emptyToken(t);
    for (const label of ['first', 'second'])
      pkcs11Tool('--keypairgen', '--key-type', 'EC:prime256v1', '--id', '01', '--label', label);
    const [, slot] =
      /^Slot 0 \((0x\w+)\)/m.exec(
        execFileSync('pkcs11-tool', ['--module', SOFTHSM_LIBRARY, '-L']).toString(),
      ) ?? [];
    destroySigner(token.uri('first'), null, sha256(openSigner(token.uri('first'), null).spki));
    t.true(signs(openSigner(token.uri('second').replace(/token=[^;]*/, `slot-id=${slot}`), null)));
  },
);

withOpenSc('an import that was killed between its two objects can be repeated', (t) => {
  const { at, token, pkcs11Tool } = emptyToken(t);
  const uri = token.uri('log;id=%01');
  generateSigner(at('log.key'), 'ed25519');
  importSigner(at('log.key'), null, uri);
  for (const type of ['privkey', 'pubkey']) {
    pkcs11Tool('--delete-object', '--type', type, '--id', '01');
    t.notThrows(() => importSigner(at('log.key'), null, uri), type);
  }
  pkcs11Tool('--delete-object', '--type', 'pubkey', '--id', '01');
  generateSigner(at('other.key'), 'ed25519');
  t.throws(() => importSigner(at('other.key'), null, uri), { code: 'PKCS11_KEY_DIFFERS' });
  t.notThrows(() => importSigner(at('log.key'), null, uri), 'the refused key has left nothing behind');
});

withToken('each mistake about a token has its own message', (t) => {
  const { at, hsm, token } = emptyToken(t);
  const uri = token.uri('log');
  generateSigner(uri, 'ed25519');
  const fails = (location: string, code: string, message: RegExp): void =>
    void t.throws(() => openSigner(location, null), { code, message });
  fails(uri.replace(SOFTHSM_LIBRARY, at('absent.so')), 'PKCS11_LIBRARY_UNUSABLE', /absent\.so.*module-path/);
  fails(token.uri('log', at('absent.pin')), 'PKCS11_PIN_MISSING', /absent\.pin does not exist/);
  const withPin = (contents: string | Buffer): string => {
    writeFileSync(at('typed.pin'), contents, { mode: 0o600 });
    return token.uri('log', at('typed.pin'));
  };
  t.notThrows(() => openSigner(withPin(Buffer.from(`\ufeff${token.pin}\r\n\r\n`, 'utf16le')), null));
  fails(withPin(`PIN:\n${token.pin}\n`), 'PKCS11_PIN_MISSING', /has several lines/);
  fails(withPin(`${token.pin} \n`), 'PKCS11_PIN_WRONG', /begins or ends with a space/);
  t.throws(() => openTokenKey({ uri: parseTokenUri(uri), spki: null }, { algorithm: 'ecdsa-p256-sha256' }), {
    message: /is a key for ed25519, but one for ecdsa-p256-sha256 is needed/,
  });
  hsm.initToken('other');
  fails(uri.replace(/token=[^;]*;/, ''), 'PKCS11_AMBIGUOUS', /add token=LABEL/);
  token.unplug();
  fails(uri, 'PKCS11_TOKEN_ABSENT', /is not present .*"other"/);
});

withOpenSc('a service offers a wrong PIN to the token once, however often it starts', (t) => {
  const { at, token } = emptyToken(t);
  generateSigner(token.uri('log'), 'ed25519');
  writeFileSync(at('wrong.pin'), 'not-the-pin\n', { mode: 0o600 });
  const start = (pinFile: string): StoredKey =>
    openTokenKey(
      { uri: parseTokenUri(token.uri('log', pinFile)), spki: null },
      { rejectedPinsFile: at('rejected') },
    );
  // The token raises this flag at a wrong PIN, and clears it at the right one.
  const hasSeenWrongPin = (): boolean =>
    spawnSync('pkcs11-tool', ['--module', SOFTHSM_LIBRARY, '-L']).stdout.includes('user PIN count low');
  t.throws(() => start(at('wrong.pin')), { code: 'PKCS11_PIN_WRONG' });
  t.true(hasSeenWrongPin());
  start(token.pinFile);
  t.throws(() => start(at('wrong.pin')), { code: 'PKCS11_PIN_WRONG', message: /not tried again/ });
  t.false(hasSeenWrongPin());
  t.false(readFileSync(at('rejected'), 'utf8').includes('not-the-pin'));
});

withToken('a PIN comes from a systemd credential, or from the terminal without being shown', async (t) => {
  const { at, token } = emptyToken(t);
  generateSigner(token.uri('log'), 'ed25519');
  const asCredential = `${token.uri('log', null)}&pin-source=credential:pin`;
  t.throws(() => openSigner(asCredential, null), { message: /LoadCredentialEncrypted=pin/ });
  writeFileSync(at('pin'), token.pin, { mode: 0o400 });
  process.env['CREDENTIALS_DIRECTORY'] = at('');
  t.teardown(() => delete process.env['CREDENTIALS_DIRECTORY']);
  t.notThrows(() => openSigner(asCredential, null));

  const signers = new URL('../../../../src/platform/pki/signers/index.js', import.meta.url).href;
  writeFileSync(
    at('sign.mjs'),
    `import { openSigner } from '${signers}';
     console.log('signed', openSigner('${token.uri('log', null)}', null).signNow(new Uint8Array(1)).length);`,
  );
  const terminal = spawn('script', ['-qec', `${process.execPath} ${at('sign.mjs')}`, '/dev/null']);
  t.teardown(() => terminal.kill());
  let screen = '';
  terminal.stdout.on('data', (text: Buffer) => {
    screen += text.toString();
    if (/PIN of \S+: $/.test(screen)) terminal.stdin.write(`${token.pin}\n`);
  });
  await once(terminal, 'close');
  t.regex(screen, /^PIN of pkcs11:token=\S+: \s+signed \S*64\S*\s*$/);
});

withToken('a signer process that hangs is killed, and the next request gets a new one', async (t) => {
  const { at, token } = emptyToken(t);
  generateSigner(token.uri('log'), 'ed25519');
  const connection = new TokenConnection(3_000);
  t.teardown(() => connection.close());
  const describe = (pinFile: string) =>
    new Promise((resolve) =>
      connection.request(
        { operation: { kind: 'describe' }, uri: parseTokenUri(token.uri('log', pinFile)) },
        resolve,
      ),
    );
  // Opening a pipe that nobody writes to blocks for ever.
  execFileSync('mkfifo', ['-m', '600', at('blocking.pin')]);
  t.regex(String(await describe(at('blocking.pin'))), /did not answer for 3 s and was killed/);
  while ((await describe(token.pinFile)) instanceof TokenError) t.log('the machine is busy');
});

withToken(
  'a refused taactl ca leaves no key on the token, and key import never destroys a TLS key',
  async (t) => {
    const { at, token } = emptyToken(t);
    generateSigner(token.uri('root'), 'ecdsa-p384');
    const init = [
      'ca',
      'init',
      '--out',
      at('ca'),
      '--name',
      'Root',
      '--years',
      '1',
      '--root-key',
      token.uri('root'),
    ];
    t.regex((await taactl(init)).err, /PKCS11_KEY_EXISTS/);
    t.is((await taactl([...init, '--existing-keys'])).code, 0);
    const issue = (days: string) =>
      taactl([
        ...[
          'ca',
          'issue',
          '--lab',
          '--authority',
          at('ca'),
          '--authority-key',
          token.uri('root'),
          '--days',
          days,
        ],
        ...['--cluster', 'taa.test', '--role', 'node', '--name', 'n1', '--site', 's1', '--out', at('n1')],
        ...['--log-key', token.uri('log')],
      ]);
    t.regex((await issue('1000')).err, /reaches beyond that of the root/);
    t.is((await issue('100')).code, 0, 'the name of the log key is free again');
    t.is((await taactl(['key', 'import', at('n1/keys/tls.key'), '--to', token.uri('tls')])).code, 2);
    t.notThrows(() => readKeyFile(at('n1/keys/tls.key'), null));
  },
);
