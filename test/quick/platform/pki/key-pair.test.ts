/** Tests the shared check of TLS certificates that people install as files: whether the key matches, and when the warning of expiry begins. */

import { createPrivateKey, generateKeyPairSync } from 'node:crypto';
import test from 'ava';
import { checkKeyPair } from '#platform/pki/key-pair.js';
import { describeRenewal, describeValidity, validityAt } from '#platform/pki/validity.js';
import { directoryFor } from '../../../support/directory-for.js';
import { privateCa } from '../../../support/node/runtime/delivery/private-ca.js';
import { intermediateCa } from '../../../support/platform/pki/intermediate-ca.js';

const HOUR_S = 3_600;
const DAY_S = 86_400;

test('an outside certificate warns in the last sixth of its lifetime, and at most 30 days ahead', (t) => {
  for (const [lifetime, warning] of [
    [DAY_S, 4 * HOUR_S],
    [6 * DAY_S, DAY_S],
    [90 * DAY_S, 15 * DAY_S],
    [3_650 * DAY_S, 30 * DAY_S],
  ] as const) {
    const period = { notBefore: 0, notAfter: lifetime };
    const moments = [-1, 0, lifetime - warning, lifetime - warning + 1, lifetime, lifetime + 1];
    t.deepEqual(
      moments.map((now) => validityAt(period, now)),
      ['invalid', 'valid', 'valid', 'ending', 'ending', 'invalid'],
    );
  }
});

test('the words about an outside certificate tell its end from a start that has not come', (t) => {
  const period = { notBefore: DAY_S, notAfter: 2 * DAY_S };
  t.regex(describeValidity(period, 0), /^is not valid before 1970-01-02.*clock/);
  t.regex(describeValidity(period, DAY_S), /^expires at 1970-01-03/);
  t.regex(describeValidity(period, 3 * DAY_S), /^expired at 1970-01-03/);
});

test('a TLS key must belong to its certificate, whatever its type', (t) => {
  const ca = privateCa(directoryFor(t));
  const { cert, key } = ca.issue();
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  t.notThrows(() => checkKeyPair({ cert, key }));
  t.notThrows(() => checkKeyPair({ cert, key: cert + key }), 'one file holds both');
  t.throws(() => checkKeyPair({ cert, key: ca.issue().key }));
  t.throws(() => checkKeyPair({ cert, key: rsa.export({ type: 'pkcs8', format: 'pem' }) }));
});

test('a TLS key that is encrypted with the empty passphrase is taken, and one with another passphrase is refused', (t) => {
  const { issue, key } = intermediateCa(1_800_000_000);
  const cert = issue('server', 'root', 60);
  const encrypted = (passphrase: string): string | Buffer =>
    createPrivateKey(key).export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase });
  t.notThrows(() => checkKeyPair({ cert, key: encrypted('') }));
  t.throws(() => checkKeyPair({ cert, key: encrypted('secret') }));
});

test('a pair ends with the intermediate certificate that a peer needs, and with no other certificate of its chain', (t) => {
  const now = 1_800_000_000;
  const { issue, key } = intermediateCa(now);
  const own = issue('server', 'intermediate', 60);
  const belowRoot = issue('server', 'root', 60);
  const current = issue('intermediate', 'root', 300);
  const expired = issue('intermediate', 'root', -1);
  const expiredCross = issue('root', 'old root', -1);
  const expiredRoot = issue('root', 'root', -1);
  const chains: readonly (readonly [title: string, chain: readonly string[], daysLeft: number])[] = [
    ['no chain', [own], 60],
    ['a current intermediate', [own, current], 60],
    ['an expired intermediate', [own, expired], -1],
    ['an intermediate that ends first', [own, issue('intermediate', 'root', 5)], 5],
    ['an expired intermediate after the root', [own, issue('root', 'root', 300), expired], -1],
    ['the old and the renewed intermediate', [own, expired, current], 60],
    ['the renewed and the old intermediate', [own, current, expired], 60],
    ['an expired cross-certificate', [own, current, expiredCross], 60],
    ['an old copy of the root', [own, current, expiredRoot], 60],
    ['an old copy of the root that is the issuer', [belowRoot, expiredRoot], 60],
    ['the expired cross-certificate of the issuing root', [belowRoot, expiredCross], -1],
    ['the issuing root with its expired cross-certificate', [belowRoot, expiredCross, expiredRoot], 60],
  ];
  for (const [title, chain, daysLeft] of chains) {
    const { validity } = checkKeyPair({ cert: chain.join(''), key });
    t.is(validity.notAfter, now + daysLeft * DAY_S, title);
    t.is(describeValidity(validity, now).includes('intermediate CA'), daysLeft !== 60, title);
    t.is(/current chain.*or remove that/.test(describeRenewal(validity, 'tls.crt')), daysLeft !== 60, title);
  }
});
