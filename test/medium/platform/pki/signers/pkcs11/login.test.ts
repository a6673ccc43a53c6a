/**
 * Tests which PIN is sent to a PKCS#11 token, and how often. Too many attempts with a wrong PIN lock the token, but a node that gives up on
 * the right PIN cannot sign.
 */

import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { CKF, CryptokiError, type Slot } from '#platform/pki/signers/pkcs11/cryptoki.js';
import { logIn } from '#platform/pki/signers/pkcs11/login.js';
import type { TokenRequest } from '#platform/pki/signers/pkcs11/protocol.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../../../support/directory-for.js';

const LOCATION = 'pkcs11:token=safe;object=log?module-path=/usr/lib/token.so';
const slot: Slot = { id: 0, label: 'safe', manufacturer: '', model: '', serial: '1', flags: 0 };
const withKeypad: Slot = { ...slot, flags: CKF.PROTECTED_AUTHENTICATION_PATH };
const ofCommand: TokenRequest = { operation: { kind: 'describe' }, uri: parseTokenUri(LOCATION) };

/** Return values of PKCS#11. */
const CKR = { OK: 0, DEVICE_ERROR: 0x30, PIN_INCORRECT: 0xa0, USER_ALREADY_LOGGED_IN: 0x100 };

/** The process remembers PINs, so each test has its own. */
function withPinFile(t: ExecutionContext, contents: string | Uint8Array) {
  const directory = directoryFor(t);
  const file = join(directory, 'pin');
  writeFileSync(file, contents, { mode: 0o600 });
  const request = { ...ofCommand, uri: parseTokenUri(`${LOCATION}&pin-source=file:${file}`) };
  return { directory, file, request };
}

/** The PINs that reach a token which gives this answer, and the error, if any. */
function login(request: TokenRequest, answer: number, token = slot) {
  const offered: (string | null)[] = [];
  try {
    logIn(token, request, (pin) => {
      offered.push(pin === null ? null : Buffer.from(pin).toString());
      if (answer !== CKR.OK) throw new CryptokiError('C_Login', answer);
    });
    return { offered, error: null };
  } catch (error) {
    return { offered, error };
  }
}

const wrong = { code: 'PKCS11_PIN_WRONG' };
const failed = { returned: 'CKR_DEVICE_ERROR' };

test.serial('a PIN comes from a file in any encoding, from a systemd credential, or from a keypad', (t) => {
  const { directory, request } = withPinFile(t, Buffer.from('\ufeff\r\n 1001\r\n \r\n', 'utf16le'));
  process.env['CREDENTIALS_DIRECTORY'] = directory;
  t.teardown(() => delete process.env['CREDENTIALS_DIRECTORY']);
  const credential = { ...ofCommand, uri: parseTokenUri(`${LOCATION}&pin-source=credential:pin`) };
  t.deepEqual(login(request, CKR.OK), { offered: [' 1001'], error: null });
  t.deepEqual(login(credential, CKR.OK), { offered: [' 1001'], error: null });
  t.deepEqual(login(ofCommand, CKR.OK, withKeypad), { offered: [null], error: null });
});

test('a token at which the user is logged in already has not rejected the PIN', (t) => {
  t.is(login(withPinFile(t, '1002').request, CKR.USER_ALREADY_LOGGED_IN).error, null);
});

test('a general failure is blamed on the PIN, unless this process has logged in with it', (t) => {
  const { request } = withPinFile(t, '1003');
  t.like(login(request, CKR.DEVICE_ERROR).error, wrong);
  login(request, CKR.OK);
  t.like(login(request, CKR.DEVICE_ERROR).error, failed);
  t.like(login(request, CKR.PIN_INCORRECT).error, wrong, 'the PIN of the token has been changed');
});

test('a PIN file has worked only if it is older than the first success of the service', (t) => {
  const { file, request } = withPinFile(t, '1004');
  const { ctimeMs } = statSync(file);
  t.like(login({ ...request, pinWorkedAt: ctimeMs + 1 }, CKR.DEVICE_ERROR).error, failed);
  t.like(login({ ...request, pinWorkedAt: ctimeMs - 1 }, CKR.DEVICE_ERROR).error, wrong);
});

test('a service with a keypad asks again after a wrong PIN, and blames no failure on the PIN', (t) => {
  const request = { ...ofCommand, rejectedPinsFile: join(directoryFor(t), 'rejected') };
  t.like(login(request, CKR.PIN_INCORRECT, withKeypad).error, wrong);
  t.like(login(request, CKR.DEVICE_ERROR, withKeypad).error, failed);
  t.deepEqual(login(request, CKR.OK, withKeypad), { offered: [null], error: null });
});

test('a rejected PIN is stored unreadably, and holds back neither its correction nor another token', (t) => {
  const { directory, file, request } = withPinFile(t, 'mistyped');
  const rejectedPinsFile = join(directory, 'rejected');
  const ofService = { ...request, rejectedPinsFile };
  login(ofService, CKR.PIN_INCORRECT);
  t.regex(readFileSync(rejectedPinsFile, 'utf8'), /^[0-9a-f]{32}\n$/);
  t.deepEqual(login(ofService, CKR.OK, { ...slot, serial: '2' }).offered, ['mistyped']);
  writeFileSync(file, 'corrected');
  t.deepEqual(login(ofService, CKR.OK).offered, ['corrected']);
});

test('a rejected PIN is not offered again, even if the disk cannot record it', (t) => {
  const { directory, request } = withPinFile(t, '1005');
  const ofService = { ...request, rejectedPinsFile: join(directory, 'absent', 'rejected') };
  t.like(login(ofService, CKR.PIN_INCORRECT), { offered: ['1005'], error: wrong });
  const again = login(ofService, CKR.PIN_INCORRECT);
  t.deepEqual(again.offered, []);
  t.like(again.error, wrong);
});

test('the message about a wrong PIN names its file and its unseen characters, and never the PIN', (t) => {
  const rows = [
    ['horse', '; check it'],
    ['horse ', ', which begins or ends with a space'],
    ['horse１', ', which has full-width'],
  ] as const;
  for (const [pin, hint] of rows) {
    const { file, request } = withPinFile(t, pin);
    const message = String(login(request, CKR.PIN_INCORRECT).error);
    t.true(message.includes(`rejected the PIN in ${file}${hint}`), message);
    t.false(message.includes('horse'));
  }
});
