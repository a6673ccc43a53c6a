/** Tests the refusals of a PKCS#11 session, on a fake token that the test can put into any state. */

import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import {
  CKA,
  CKF,
  CKK,
  CKO,
  CryptokiError,
  type Cryptoki,
  type Slot,
} from '#platform/pki/signers/pkcs11/cryptoki.js';
import type { TokenRequest } from '#platform/pki/signers/pkcs11/protocol.js';
import { TokenSession } from '#platform/pki/signers/pkcs11/token-session.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../../../support/directory-for.js';
import { unitCertificate } from '../../../../../support/evidence/token-maker.js';

const LOCATION = 'pkcs11:token=safe;object=log?module-path=/usr/lib/token.so';
const uri = parseTokenUri(LOCATION);
const request: TokenRequest = { operation: { kind: 'describe' }, uri };
const slot: Slot = { id: 0, label: 'safe', manufacturer: '', model: '', serial: '1', flags: 0 };

/** Return values of PKCS#11. */
const CKR = {
  GENERAL_ERROR: 0x5,
  DEVICE_REMOVED: 0x32,
  PIN_INCORRECT: 0xa0,
  PIN_EXPIRED: 0xa3,
  PIN_LOCKED: 0xa4,
  TEMPLATE_INCONSISTENT: 0xd1,
};

const returning = (value: number) => (): never => {
  throw new CryptokiError('a function of the library', value);
};

/** Every search finds that many objects, and no certificate. */
const holding = (privateKeys: number, publicKeys: number): Partial<Cryptoki> => ({
  find: (_session, template) => {
    const counts = new Map<unknown, number>([
      [CKO.PRIVATE_KEY, privateKeys],
      [CKO.PUBLIC_KEY, publicKeys],
    ]);
    const count = counts.get(new Map(template).get(CKA.CLASS)) ?? 0;
    return Array.from({ length: count }, (_, handle) => handle);
  },
});

/** The public key is an RSA key with a modulus of that many bits. */
const rsaKey = (bits: number): Partial<Cryptoki> => ({
  number: () => CKK.RSA,
  bytes: (_session, _object, type) =>
    type === CKA.MODULUS ? Buffer.alloc(bits / 8, 0xff) : Buffer.of(1, 0, 1),
});

/** The public key is only in a certificate, and its curve is not allowed. */
const certifiedP521: Partial<Cryptoki> = {
  find: (_session, template) => (new Map(template).get(CKA.CLASS) === CKO.PUBLIC_KEY ? [] : [0]),
  bytes: () => Buffer.from(unitCertificate(generateKeyPairSync('ec', { namedCurve: 'P-521' }).privateKey)),
};

/** Without changes, the token has one Ed25519 key, and wants no PIN. */
function sessionWith(changes: Partial<Cryptoki>, given = request): TokenSession {
  const library: Partial<Cryptoki> = {
    slots: () => [slot],
    openSession: () => 1,
    ...holding(1, 1),
    flag: () => null,
    number: () => CKK.EC_EDWARDS,
    bytes: () => Buffer.alloc(32, 1),
    destroy: () => undefined,
    signInit: () => undefined,
    sign: () => Buffer.alloc(64),
    ...changes,
  };
  return new TokenSession(library as Cryptoki, given, true);
}

test('a key is used only if the URI names one token, and one pair of an allowed type', (t) => {
  t.is(sessionWith({}).key(uri).algorithm, 'ed25519');
  t.is(sessionWith(rsaKey(3072)).key(uri).algorithm, 'rsa-pkcs1-sha256');
  const tokens: readonly (readonly [string, Partial<Cryptoki>, string])[] = [
    ['another token', { slots: () => [{ ...slot, label: 'other' }] }, 'PKCS11_TOKEN_ABSENT'],
    ['two tokens', { slots: () => [slot, { ...slot, serial: '2' }] }, 'PKCS11_AMBIGUOUS'],
    ['no private key', holding(0, 1), 'PKCS11_KEY_MISSING'],
    ['no public key', holding(1, 0), 'PKCS11_KEY_MISSING'],
    ['two private keys', holding(2, 1), 'PKCS11_AMBIGUOUS'],
    ['two public keys', holding(1, 2), 'PKCS11_AMBIGUOUS'],
    ['an unknown curve', { number: () => CKK.EC }, 'PKCS11_KEY_TYPE'],
    ['a certificate of another curve', certifiedP521, 'PKCS11_KEY_TYPE'],
    ['a short RSA key', rsaKey(2048), 'PKCS11_KEY_TYPE'],
  ];
  for (const [what, token, code] of tokens) t.throws(() => sessionWith(token).key(uri), { code }, what);
});

test('a key that the token cannot generate, import or destroy is not reported as done', (t) => {
  const ed25519 = generateKeyPairSync('ed25519').privateKey.export({ format: 'jwk' });
  const generate = (session: TokenSession) => session.generate(uri, 'ed25519');
  const importKey = (session: TokenSession) => session.import(uri, ed25519, request);
  const importP521 = (session: TokenSession) => session.import(uri, { kty: 'EC', crv: 'P-521' }, request);
  const destroy = (session: TokenSession) => session.destroy(uri, session.key(uri));
  const refusing = returning(CKR.TEMPLATE_INCONSISTENT);
  const operations = [
    ['the name is taken', holding(1, 1), generate, 'PKCS11_KEY_EXISTS'],
    ['no template generates', { ...holding(0, 0), generateKeyPair: refusing }, generate, 'PKCS11_FAILED'],
    ['no template imports', { ...holding(0, 0), create: refusing }, importKey, 'PKCS11_FAILED'],
    ['the curve is not allowed', holding(0, 0), importP521, 'PKCS11_KEY_TYPE'],
    ['another private key has the name', holding(1, 0), importKey, 'PKCS11_KEY_DIFFERS'],
    ['the key stays', holding(1, 1), destroy, 'PKCS11_FAILED'],
  ] as const;
  for (const [what, token, operation, code] of operations)
    t.throws(() => operation(sessionWith(token)), { code }, what);
});

/** A token that wants a PIN, and answers every login with this return value. */
function tokenAnswering(value: number, flags = 0) {
  const logins = { count: 0 };
  const token: Partial<Cryptoki> = {
    slots: () => [{ ...slot, flags: CKF.LOGIN_REQUIRED | flags }],
    login: () => {
      logins.count += 1;
      returning(value)();
    },
  };
  return { token, logins };
}

test('a PIN that cannot be read, or is locked, costs no attempt', (t) => {
  const directory = directoryFor(t);
  const inFile = (name: string, contents: string): string => {
    writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return `&pin-source=file:${join(directory, name)}`;
  };
  const sources = [
    ['', 0, 'PKCS11_PIN_MISSING'],
    [`&pin-source=file:${join(directory, 'absent')}`, 0, 'PKCS11_PIN_MISSING'],
    [inFile('blank', ' \n'), 0, 'PKCS11_PIN_MISSING'],
    [inFile('two-lines', 'PIN:\n1234\n'), 0, 'PKCS11_PIN_MISSING'],
    ['&pin-source=credential:pin', 0, 'PKCS11_PIN_MISSING'],
    [inFile('right', '1234\n'), CKF.USER_PIN_LOCKED, 'PKCS11_PIN_LOCKED'],
  ] as const;
  for (const [source, flags, code] of sources) {
    const { token, logins } = tokenAnswering(CKR.PIN_INCORRECT, flags);
    t.throws(
      () => sessionWith(token, { ...request, uri: parseTokenUri(LOCATION + source) }),
      { code },
      source,
    );
    t.is(logins.count, 0, source);
  }
});

test('a service that starts twice offers a PIN again only if the token cannot have rejected it', (t) => {
  const answers = [
    [CKR.PIN_INCORRECT, { code: 'PKCS11_PIN_WRONG' }, 1],
    [CKR.GENERAL_ERROR, { code: 'PKCS11_PIN_WRONG' }, 1],
    [CKR.PIN_LOCKED, { code: 'PKCS11_PIN_LOCKED' }, 2],
    [CKR.PIN_EXPIRED, { code: 'PKCS11_PIN_LOCKED' }, 2],
    [CKR.DEVICE_REMOVED, { instanceOf: CryptokiError }, 2],
  ] as const;
  for (const [value, error, count] of answers) {
    const { token, logins } = tokenAnswering(value);
    const ofService = { ...request, pin: btoa('4321'), rejectedPinsFile: join(directoryFor(t), 'rejected') };
    for (let start = 0; start < 2; start++) t.throws(() => sessionWith(token, ofService), error);
    t.is(logins.count, count, `return value ${value}`);
  }
});
