/** Tests how a PKCS#11 session interprets the flags of a token and of its keys, in combinations that SoftHSM2 cannot produce. */

import { join } from 'node:path';
import test from 'ava';
import { CKA, CKF, CKK, type Cryptoki } from '#platform/pki/signers/pkcs11/cryptoki.js';
import type { TokenRequest } from '#platform/pki/signers/pkcs11/protocol.js';
import { TokenSession } from '#platform/pki/signers/pkcs11/token-session.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../support/directory-for.js';

const uri = parseTokenUri('pkcs11:token=safe;object=log?module-path=/usr/lib/token.so');
const request: TokenRequest = { operation: { kind: 'describe' }, uri, pin: btoa('1234') };

/** A token with one Ed25519 key, which counts the attempts to log in. */
function tokenWith(flags: number, attributes: Readonly<Record<number, boolean | null>> = {}) {
  const attempts = { count: 0 };
  const library: Partial<Cryptoki> = {
    slots: () => [{ id: 0, label: 'safe', manufacturer: '', model: '', serial: '1', flags }],
    openSession: () => 1,
    login: () => {
      attempts.count += 1;
    },
    find: () => [2],
    flag: (_session, _object, type) => attributes[type] ?? null,
    number: () => CKK.EC_EDWARDS,
    bytes: () => Buffer.alloc(32, 1),
  };
  return { library: library as Cryptoki, attempts };
}

test('a key counts as extractable if it is, if it once was, or if the token does not say', (t) => {
  const cases = [
    { local: true, now: false, never: true, extractable: false },
    { local: true, now: false, never: false, extractable: true },
    { local: true, now: true, never: false, extractable: true },
    { local: false, now: false, never: false, extractable: false },
    { local: false, now: true, never: false, extractable: true },
    { local: null, now: null, never: null, extractable: true },
  ];
  for (const { local, now, never, extractable } of cases) {
    const { library } = tokenWith(0, {
      [CKA.LOCAL]: local,
      [CKA.EXTRACTABLE]: now,
      [CKA.NEVER_EXTRACTABLE]: never,
    });
    const { custody } = new TokenSession(library, request, false).key(uri);
    t.like(custody, { extractable, imported: local !== true }, JSON.stringify({ local, now, never }));
  }
});

test('a service leaves the last attempt at a PIN to a person', (t) => {
  const ofService = { ...request, rejectedPinsFile: join(directoryFor(t), 'rejected') };
  const { library, attempts } = tokenWith(CKF.LOGIN_REQUIRED | CKF.USER_PIN_FINAL_TRY);
  t.throws(() => new TokenSession(library, ofService, false), {
    code: 'PKCS11_PIN_LOCKED',
    message: /one more wrong PIN/,
  });
  t.is(attempts.count, 0);
  t.notThrows(() => new TokenSession(library, request, false));
  t.is(attempts.count, 1);
  t.notThrows(() => new TokenSession(tokenWith(CKF.LOGIN_REQUIRED).library, ofService, false));
});
