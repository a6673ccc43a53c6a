/** Tests the commands that move, replace and destroy keys: no copy stays behind, and no key is lost before its successor works. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chownSync,
  linkSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { sha256 } from '#base/crypto.js';
import { rotateKeyFile } from '#platform/pki/key-store.js';
import { replaceFileKey } from '#platform/pki/signers/file/index.js';
import {
  custodyText,
  destroySigner,
  importSigner,
  moveToToken,
  openSigner,
} from '#platform/pki/signers/index.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { hasCompiler, quirkyLibrary } from '../../../../support/hsm/libraries.js';
import { hasSoftHsm, SoftHsm, SOFTHSM_LIBRARY } from '../../../../support/hsm/softhsm.js';
import { needs } from '../../../../support/needs.js';
import { generateSigner } from '../../../../support/platform/pki/generate-signer.js';

const withToken = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);
const withQuirks = hasSoftHsm && hasCompiler ? test.serial : needs('SoftHSM and cc', test.serial.skip);
const asRoot = process.getuid?.() === 0 ? test : needs('the root account', test.skip);

function keyInFile(t: ExecutionContext) {
  const directory = directoryFor(t);
  const file = join(directory, 'log.key');
  const { spki } = generateSigner(file, 'ed25519');
  // A hard link shows what remains of the file on the disk.
  const blocks = join(directoryFor(t), 'blocks');
  linkSync(file, blocks);
  const isOverwritten = (): boolean => readFileSync(blocks).every((byte) => byte === 0);
  return { directory, file, spki, isOverwritten };
}

test('a rotation overwrites the old key, also after an attempt that ended before the rename', (t) => {
  const { directory, file, isOverwritten } = keyInFile(t);
  const next = generateSigner(join(directory, 'next.key'), 'ed25519');
  linkSync(file, join(directory, 'log.spent.key'));
  rotateKeyFile(directory, 'log', 'next');
  t.true(isOverwritten());
  t.deepEqual(openSigner(file, null).spki, next.spki);
});

test('a key behind a symbolic link is destroyed with its link, and the command can be repeated', (t) => {
  const { directory, file, spki, isOverwritten } = keyInFile(t);
  const link = join(directory, 'link.key');
  symlinkSync(file, link);
  destroySigner(link, null, sha256(spki));
  t.true(isOverwritten());
  t.deepEqual(readdirSync(directory), []);
  t.notThrows(() => destroySigner(link, null, sha256(spki)));

  // As after a crash between the overwriting and the removal.
  writeFileSync(file, new Uint8Array(100), { mode: 0o600 });
  destroySigner(file, null, sha256(spki));
  t.deepEqual(readdirSync(directory), []);
});

asRoot('a key file that root replaces still belongs to the account of the service', (t) => {
  const { file } = keyInFile(t);
  chownSync(file, 54_321, 54_322);
  replaceFileKey(file, 'reference');
  t.like(statSync(file), { uid: 54_321, gid: 54_322 });
});

withToken('a key moves to a token and is destroyed there, and each step can be repeated', (t) => {
  const { directory, file, spki, isOverwritten } = keyInFile(t);
  const uri = new SoftHsm(directoryFor(t)).initToken('tokyo').uri('log');
  t.regex(custodyText(openSigner(file, null).custody), /log\.key, NOT encrypted$/);
  t.regex(custodyText(moveToToken(file, null, uri).custody), /, imported, not extractable$/);
  t.true(isOverwritten());
  t.deepEqual(moveToToken(file, null, uri).spki, spki);

  destroySigner(file, null, sha256(spki));
  t.deepEqual(readdirSync(directory), []);
  // Another digest would be refused if the token still had the key.
  t.notThrows(() => destroySigner(uri, null, new Uint8Array(32)));
});

withQuirks('a key stays in its file if the token has another key of that name, or signs wrongly', (t) => {
  const { file, spki } = keyInFile(t);
  const token = new SoftHsm(directoryFor(t)).initToken('tokyo');
  generateSigner(token.uri('taken'), 'ed25519');
  t.throws(() => moveToToken(file, null, token.uri('taken')), { code: 'PKCS11_KEY_DIFFERS' });

  // With its public key in place, the pair is not tried by the import itself.
  importSigner(file, null, token.uri('log'));
  process.env['TOKEN_QUIRKS'] = 'wrong-signatures';
  t.teardown(() => delete process.env['TOKEN_QUIRKS']);
  const faulty = token.uri('log').replace(SOFTHSM_LIBRARY, quirkyLibrary(directoryFor(t)));
  t.throws(() => moveToToken(file, null, faulty), { message: /does not verify/ });
  t.like(openSigner(file, null), { spki, custody: { kind: 'file' } });
});

withToken('a typed PIN is not shown, and is asked for again only if it was wrong', async (t) => {
  const directory = directoryFor(t);
  const token = new SoftHsm(directory).initToken('tokyo');
  generateSigner(token.uri('log'), 'ed25519');
  const program = join(directory, 'sign.mjs');
  writeFileSync(
    program,
    `import { openSigner } from '${import.meta.resolve('#platform/pki/signers/index.js')}';
    const open = () => openSigner('${token.uri('log', null)}', null);
    try { open(); } catch ({ code }) { console.log(code); }
    open().signNow(Uint8Array.of(1));
    console.log('signed');`,
  );
  const terminal = spawn('script', ['-qec', `'${process.execPath}' '${program}'; stty -a`, '/dev/null']);
  t.teardown(() => terminal.kill());
  const pins = ['mistyped', token.pin];
  let screen = '';
  terminal.stdout.on('data', (text: Buffer) => {
    screen += text.toString();
    if (/PIN of \S+: $/.test(screen)) terminal.stdin.write(`${pins.shift() ?? ''}\n`);
  });
  await once(terminal, 'close');
  t.regex(screen, /^PIN of \S+: \s+PKCS11_PIN_WRONG\s+PIN of \S+: \s+signed\s/);
  t.regex(screen, /\secho\s/, 'the terminal shows what is typed afterwards');
});
