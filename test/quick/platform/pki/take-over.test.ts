/** Tests when a renewed TLS key and certificate replace the pair in use. */

import test from 'ava';
import { checkKeyPair, type KeyPair } from '#platform/pki/key-pair.js';
import { decideTakeOver, describeRefusal, type PairRefusal, type TakeOver } from '#platform/pki/take-over.js';
import { intermediateCa } from '../../../support/platform/pki/intermediate-ca.js';

const DAY_S = 86_400;
const NOW = 1_800_000_000;
const { issue, key } = intermediateCa(NOW);
const pairOf = (...chain: readonly string[]): KeyPair => checkKeyPair({ cert: chain.join(''), key });

const root = issue('root', 'root', 900);
const intermediate = issue('intermediate', 'root', 300);
const expiredIntermediate = issue('intermediate', 'root', -1);
const leaf = issue('server', 'intermediate', 60);
const belowRoot = issue('server', 'root', 60);
const belowNext = issue('server', 'next intermediate', 60);

const full = pairOf(issue('server', 'intermediate', 20), intermediate);
const renewed = pairOf(leaf, intermediate);
const bare = pairOf(leaf);
const expired = pairOf(issue('server', 'intermediate', -1), intermediate);
const fromTomorrow = pairOf(issue('server', 'intermediate', 90, -1), intermediate);
const misfit = new Error('key values mismatch');

type Kind = TakeOver['kind'];
type Row = readonly [title: string, inUse: KeyPair | null, offered: KeyPair | Error, expected: Kind];

const sameForAll: readonly Row[] = [
  ['an ordinary renewal', full, renewed, 'takesOver'],
  ['a renewal that ends earlier', renewed, full, 'takesOver'],
  ['files that do not fit', full, misfit, 'doesNotFit'],
  ['files that do not fit, after the end of the pair in use', expired, misfit, 'doesNotFit'],
  ['files that do not fit, at a start', null, misfit, 'doesNotFit'],
  ['an expired pair', full, expired, 'notValidNow'],
  ['a pair that begins tomorrow', full, fromTomorrow, 'notValidNow'],
  ['an expired intermediate', full, pairOf(leaf, expiredIntermediate), 'notValidNow'],
  [
    'an intermediate that begins tomorrow',
    full,
    pairOf(leaf, issue('intermediate', 'root', 300, -1)),
    'notValidNow',
  ],
  [
    'an expired intermediate beside its renewal',
    full,
    pairOf(leaf, expiredIntermediate, intermediate),
    'takesOver',
  ],
  [
    'an expired cross-certificate of the root',
    full,
    pairOf(leaf, intermediate, issue('root', 'old root', -1)),
    'takesOver',
  ],
  ['a pair that begins tomorrow, after the end of the pair in use', expired, fromTomorrow, 'takesOver'],
  ['an expired pair, at a start', null, expired, 'takesOver'],
  ['a pair that begins tomorrow, at a start', null, fromTomorrow, 'takesOver'],
  ['a bare leaf, at a start', null, bare, 'takesOver'],
  ['a bare leaf after a bare leaf', pairOf(issue('server', 'intermediate', 20)), bare, 'takesOver'],
  ['a bare leaf, after the end of the pair in use', expired, bare, 'takesOver'],
  ['a bare leaf of another CA', full, pairOf(belowNext), 'takesOver'],
  ['a chain of another CA', full, pairOf(belowNext, issue('next intermediate', 'root', 300)), 'takesOver'],
  ['a chain without its root', pairOf(leaf, intermediate, root), renewed, 'takesOver'],
  ['a leaf without the root that has issued it', pairOf(belowRoot, root), pairOf(belowRoot), 'takesOver'],
  ['a self-signed leaf', full, pairOf(issue('server', 'server', 60)), 'takesOver'],
  [
    'a leaf of the root, whose cross-certificate in the chain in use has expired',
    pairOf(leaf, intermediate, issue('root', 'old root', -1)),
    pairOf(belowRoot),
    'takesOver',
  ],
];

const withoutIntermediate: readonly (readonly [title: string, offered: KeyPair])[] = [
  ['a bare leaf', bare],
  ['the root in place of the intermediate', pairOf(leaf, root)],
  ['the intermediate of another CA', pairOf(leaf, issue('next intermediate', 'root', 300))],
];

test('a new pair takes over unless it does not fit, or is not valid while the pair in use is valid', (t) => {
  for (const needsIntermediate of [true, false])
    for (const [title, inUse, offered, expected] of sameForAll)
      t.is(decideTakeOver({ inUse, offered, needsIntermediate }, NOW).kind, expected, title);
});

test('only the gate keeps its pair if the new file has lost the intermediate certificate', (t) => {
  for (const [title, offered] of withoutIntermediate) {
    const renewal = { inUse: full, offered };
    t.is(decideTakeOver({ ...renewal, needsIntermediate: true }, NOW).kind, 'lostIntermediate', title);
    t.is(decideTakeOver({ ...renewal, needsIntermediate: false }, NOW).kind, 'takesOver', title);
  }
});

test('a refused pair takes over once its day has come, or once the pair in use has ended', (t) => {
  const kindAfter = (days: number, offered: KeyPair): Kind =>
    decideTakeOver({ inUse: full, offered, needsIntermediate: true }, NOW + days * DAY_S).kind;
  t.is(kindAfter(0.9, fromTomorrow), 'notValidNow');
  t.is(kindAfter(1, fromTomorrow), 'takesOver');
  t.is(kindAfter(20, bare), 'lostIntermediate');
  t.is(kindAfter(20.1, bare), 'takesOver');
});

test('the words about a refused pair give the cause, and say what a restart would do', (t) => {
  const words = (refusal: PairRefusal): string => describeRefusal(refusal, 'tls.crt', NOW);
  t.regex(words({ kind: 'doesNotFit', error: misfit }), /^key values mismatch\. A restart .* fails/);
  t.regex(
    words({ kind: 'notValidNow', validity: expired.validity }),
    /tls\.crt expired at .* A restart takes/,
  );
  t.regex(words({ kind: 'lostIntermediate' }), /^tls\.crt lacks .* A restart takes/);
});
