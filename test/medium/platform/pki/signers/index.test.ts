/** Tests the refusals of the key commands, for keys in files and on a real PKCS#11 token. test/slow/platform/pki has the rest of the tokens' behaviour. */

import { spawnSync } from 'node:child_process';
import fs, { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { readKeyFile } from '#platform/pki/key-store.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { destroySigner, importSigner, keyReference, openSigner } from '#platform/pki/signers/index.js';
import { openTokenKey } from '#platform/pki/signers/pkcs11/index.js';
import { longMessageProblem, tryToken } from '#platform/pki/signers/pkcs11/trial.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { giveToAnotherUser } from '../../../../support/another-owner.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { hasCompiler, quirkyLibrary } from '../../../../support/hsm/libraries.js';
import { hasSoftHsm, SoftHsm, SOFTHSM_LIBRARY } from '../../../../support/hsm/softhsm.js';
import { needs } from '../../../../support/needs.js';
import { generateSigner } from '../../../../support/platform/pki/generate-signer.js';
import { replaceFs, systemError } from '../../../../support/replaced-fs.js';

const withToken = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);
const withQuirks = hasSoftHsm && hasCompiler ? test.serial : needs('SoftHSM and cc', test.serial.skip);

function secretFile(t: ExecutionContext, contents: string): string {
  const file = join(directoryFor(t), 'secret');
  writeFileSync(file, contents, { mode: 0o600 });
  return file;
}

const emptyToken = (t: ExecutionContext) => new SoftHsm(directoryFor(t)).initToken('tokyo');

/** @returns a function that makes a URI of SoftHSM2 name the same key behind a library with these quirks */
function withQuirk(t: ExecutionContext, quirk: string): (uri: string) => string {
  const library = quirkyLibrary(directoryFor(t));
  process.env['TOKEN_QUIRKS'] = quirk;
  t.teardown(() => delete process.env['TOKEN_QUIRKS']);
  return (uri) => uri.replace(SOFTHSM_LIBRARY, library);
}

test('a key on a token is refused where the private key itself is needed', (t) => {
  const uri = 'pkcs11:token=safe;object=tls?module-path=/usr/lib/token.so';
  const reference = secretFile(t, keyReference(uri, spkiOf(generateKey('ecdsa-p256'))));
  t.throws(() => readKeyFile(reference, null), { code: 'KEY_NAME' });
  const { message } = t.throws(() => readKeyFile(`${uri}&pin-value=73911`, null), { code: 'KEY_NAME' });
  t.false(message.includes('73911'), 'the PIN is not repeated');
});

test('a URI of several lines, or a reference with a faulty URI, is refused', (t) => {
  t.throws(() => openSigner('pkcs11:object=log?module-path=/a.so\npin-source=pin', null), {
    code: 'PKCS11_URI_INVALID',
  });
  const reference = secretFile(t, 'pkcs11:object=log\n');
  const { message } = t.throws(() => openSigner(reference, null), { code: 'PKCS11_URI_INVALID' });
  t.true(message.startsWith(reference));
});

test('only the key that was confirmed is destroyed', (t) => {
  const file = join(directoryFor(t), 'log.key');
  generateSigner(file, 'ed25519');
  t.throws(() => destroySigner(file, null, new Uint8Array(32)), { code: 'KEY_NAME' });
  t.notThrows(() => openSigner(file, null));
});

test.serial('a key file of another user is refused', (t) => {
  const file = join(directoryFor(t), 'log.key');
  generateSigner(file, 'ed25519');
  giveToAnotherUser(t, file);
  t.throws(() => openSigner(file, null), { code: 'KEY_FILE_MODE' });
});

withToken('a key on a token is refused unless it is the expected one, and can be reached', (t) => {
  const token = emptyToken(t);
  const uri = token.uri('log');
  const { spki } = generateSigner(uri, 'ed25519');
  const reference = secretFile(t, keyReference(uri, spki));
  const toAnotherKey = secretFile(t, keyReference(uri, spkiOf(generateKey('ed25519'))));
  const withoutLibrary = uri.replace(SOFTHSM_LIBRARY, `${reference}.so`);
  const name = { uri: parseTokenUri(uri), spki };
  const mistakes = [
    [() => openSigner(toAnotherKey, null), 'PKCS11_KEY_DIFFERS'],
    [() => openTokenKey(name, { algorithm: 'ecdsa-p256-sha256' }), 'PKCS11_KEY_TYPE'],
    [() => importSigner(reference, null, token.uri('spare')), 'KEY_NAME'],
    [() => destroySigner(withoutLibrary, null, new Uint8Array(32)), 'PKCS11_LIBRARY_UNUSABLE'],
    [() => tryToken(parseTokenUri(token.uri('log', secretFile(t, 'not-the-pin')))), 'PKCS11_PIN_WRONG'],
  ] as const;
  for (const [mistake, code] of mistakes) t.throws(mistake, { code });
});

withToken('without a terminal, or with an empty line typed, the PIN is missing and not wrong', (t) => {
  const uri = emptyToken(t).uri('log', null);
  const program = secretFile(
    t,
    `import('${import.meta.resolve('#platform/pki/signers/index.js')}')
      .then(({ openSigner }) => openSigner('${uri}', null))
      .catch(({ code }) => console.log(code));`,
  );
  const command = `'${process.execPath}' '${program}'`;
  const { stdout } = spawnSync('script', ['-qec', command, '/dev/null'], { input: '\n', encoding: 'utf8' });
  t.regex(stdout, /PIN of .*\s+PKCS11_PIN_MISSING/);

  const { openSync } = fs;
  replaceFs(t, fs, 'openSync', (...args: Parameters<typeof openSync>) => {
    if (args[0] === '/dev/tty') throw systemError('ENXIO');
    return openSync(...args);
  });
  t.throws(() => openSigner(uri, null), { code: 'PKCS11_PIN_MISSING' });
});

withToken('a pasted PIN is read without the markers of the terminal', (t) => {
  const program = secretFile(
    t,
    `import('${import.meta.resolve('#platform/pki/signers/pkcs11/terminal-pin.js')}')
      .then(({ askForPin }) => console.log('read', JSON.stringify(String(askForPin('PIN: ')))));`,
  );
  const command = `'${process.execPath}' '${program}'`;
  const input = '\x1b[200~2468\x1b[201~\n';
  const { stdout } = spawnSync('script', ['-qec', command, '/dev/null'], { input, encoding: 'utf8' });
  t.regex(stdout, /read "2468"/);
});

withQuirks('a signature of a token that does not verify is not handed out', (t) => {
  const uri = emptyToken(t).uri('log');
  generateSigner(uri, 'ed25519');
  const key = openSigner(withQuirk(t, 'wrong-signatures')(uri), null);
  t.throws(() => key.signNow(Uint8Array.of(1)), { code: 'PKCS11_FAILED', message: /does not verify/ });
});

withQuirks('a token whose keys can be extracted passes the trial for no key, and keeps only its own', (t) => {
  const hsm = new SoftHsm(directoryFor(t));
  const uri = withQuirk(t, 'stays-extractable')(hsm.initToken('tokyo').uri('log;id=%01'));
  const { spki } = generateSigner(uri, 'ed25519');
  const trials = tryToken(parseTokenUri(uri));
  const unfit = { canHold: false, canGenerate: false, canImport: false };
  t.like(trials, [unfit, unfit, unfit]);
  for (const { problems } of trials)
    t.regex(problems.join(), /^generate: .* cannot be extracted,import: .* extracted$/);
  t.is(hsm.countObjects(), 2);
  t.deepEqual(openSigner(uri, null).spki, spki);
});

withQuirks('a log key is reported if its token signs only short messages', (t) => {
  const uri = emptyToken(t).uri('log');
  t.is(longMessageProblem(generateSigner(uri, 'ed25519')), null);
  const limited = openSigner(withQuirk(t, 'short-messages')(uri), null);
  t.regex(longMessageProblem(limited) ?? '', /does not sign a message of 1 MiB/);
});

withQuirks('a library that does not list its functions is unusable', (t) => {
  const uri = withQuirk(t, 'no-functions')(emptyToken(t).uri('log'));
  t.throws(() => openSigner(uri, null), { code: 'PKCS11_LIBRARY_UNUSABLE', message: /C_GetFunctionList/ });
});
