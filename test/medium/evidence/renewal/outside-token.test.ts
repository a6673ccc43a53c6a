/** Tests the validation of the certificate chain from an outside service's time-stamp token to a root that the verifier trusts. */

import { sign, type KeyObject } from 'node:crypto';
import test from 'ava';
import { bytesOf, concat } from '#base/bytes.js';
import { encode, explicit, integer, octetString, oid, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { NS_PER_S } from '#base/time/types.js';
import { readOutsideToken, verifyOutsideToken } from '#evidence/renewal/outside-token.js';
import { toDer } from '#evidence/renewal/to-der.js';
import { encodeGenTime, signToken } from '#lab/rfc3161/token.js';
import {
  assembleSigned,
  certificateToBeSigned,
  encodeName,
  type CertificateFields,
} from '#platform/pki/certificate-encoding.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { indefinite, makeToken } from '../../../support/evidence/token-maker.js';

const NOW = 1_800_000_000;

interface Holder {
  readonly name: string;
  readonly key: KeyObject;
}

const holder = (name: string): Holder => ({ name, key: generateKey('ecdsa-p256') });
const root = holder('Root');
const middle = holder('Middle');
const tsa = holder('TSA');

function certificate(subject: Holder, issuer: Holder, change: Partial<CertificateFields> = {}): Uint8Array {
  const toBeSigned = certificateToBeSigned({
    serial: 1n,
    issuer: encodeName(issuer.name),
    subject: encodeName(subject.name),
    notBefore: NOW - 1_000,
    notAfter: NOW + 1_000,
    spki: spkiOf(subject.key),
    issuerSpki: spkiOf(issuer.key),
    authority: subject === tsa ? null : { pathLength: subject === root ? 1 : 0 },
    keyUsage: [subject === tsa ? 'digitalSignature' : 'keyCertSign'],
    extendedKeyUsage: subject === tsa ? [oids.timeStamping] : [],
    uris: [],
    dnsNames: [],
    addresses: [],
    ...change,
  });
  return assembleSigned(toBeSigned, 'ecdsa-p256-sha256', sign('sha256', toBeSigned, issuer.key));
}

const ofRoot = certificate(root, root);
const ofMiddle = certificate(middle, root);
const ofTsa = certificate(tsa, middle);

function outcomeOf(token: Uint8Array, roots: readonly Uint8Array[] | null): string {
  const read = readOutsideToken(token);
  if (typeof read === 'string') return read;
  const issuer = verifyOutsideToken(read, roots);
  return 'cause' in issuer ? `${issuer.cause}: ${issuer.reason}` : `${issuer.name} ${issuer.expires - NOW}`;
}

function tokenCarrying(certificates: readonly Uint8Array[]): Uint8Array {
  const imprint = sequence(sequence(oid(oids.sha256)), octetString(new Uint8Array(32)));
  const genTime = encodeGenTime(BigInt(NOW) * NS_PER_S, 0);
  return signToken(sequence(integer(1), oid('1.2.3'), imprint, integer(1), genTime), {
    hash: { name: 'sha256', oid: oids.sha256 },
    signerId: sequence(encodeName(middle.name), integer(1)),
    algorithm: sequence(oid(oids.ecdsaSha256)),
    attributes: [],
    certificate: concat(certificates),
    sign: (message) => sign('sha256', message, tsa.key),
  });
}

const withMiddle = (change: Partial<CertificateFields>) => [ofTsa, certificate(middle, root, change)];
const NOT_CERTIFIED = /^untrusted: .* is not certified/;

const paths: readonly (readonly [string, carried: Uint8Array[], roots: Uint8Array[], RegExp])[] = [
  ['a path through an authority', [ofTsa, ofMiddle], [ofRoot], /^TSA 1000$/],
  ['an authority that ends first', withMiddle({ notAfter: NOW + 5 }), [ofRoot], /^TSA 5$/],
  ['its own certificate as the root', [], [ofTsa], /^TSA 1000$/],
  ['unreadable certificates beside the path', [sequence(), ofTsa, ofMiddle], [bytesOf('x'), ofRoot], /^TSA/],
  ['an expired and a renewed authority', [...withMiddle({ notAfter: NOW - 1 }), ofMiddle], [ofRoot], /^TSA/],
  ['a future and a present authority', [...withMiddle({ notBefore: NOW + 1 }), ofMiddle], [ofRoot], /^TSA/],
  ['an expired authority', withMiddle({ notAfter: NOW - 1 }), [ofRoot], /^untrusted: .*"Middle" had expired/],
  [
    'a future authority',
    withMiddle({ notBefore: NOW + 1 }),
    [ofRoot],
    /^untrusted: .*"Middle" was not valid before/,
  ],
  ['an authority of that very second', withMiddle({ notBefore: NOW, notAfter: NOW }), [ofRoot], /^TSA 0$/],
  [
    'an authority that another key signed',
    [ofTsa, certificate(middle, holder('Root'))],
    [ofRoot],
    NOT_CERTIFIED,
  ],
  ['a missing authority', [ofTsa], [ofRoot], NOT_CERTIFIED],
  ['an issuer that is no authority', withMiddle({ authority: null }), [ofRoot], NOT_CERTIFIED],
  ['an issuer that may sign no certificates', withMiddle({ keyUsage: ['cRLSign'] }), [ofRoot], NOT_CERTIFIED],
  ['an issuer of another name', withMiddle({ subject: encodeName('Other') }), [ofRoot], NOT_CERTIFIED],
  [
    'a root that only the token carries',
    [ofTsa, ofMiddle, ofRoot],
    [],
    /the certificate of "Root" is needed/,
  ],
  [
    'a root that allows no authority below it',
    [ofTsa, ofMiddle],
    [certificate(root, root, { authority: { pathLength: 0 } })],
    NOT_CERTIFIED,
  ],
  [
    'the certificate of a web server',
    [certificate(tsa, middle, { extendedKeyUsage: [oids.serverAuth] }), ofMiddle],
    [ofRoot],
    /^untrusted: .* not for time-stamping/,
  ],
  ['no certificate of its signer', [ofMiddle], [ofRoot], /^untrusted: .* neither in the token/],
];

for (const [what, carried, roots, outcome] of paths)
  test(`an outside token with ${what} is ${outcome.source.startsWith('^TSA') ? 'accepted' : 'not trusted'}`, (t) => {
    t.regex(outcomeOf(tokenCarrying(carried), roots), outcome);
  });

test('an outside token that is signed with SHA-1 is unsupported, and not damaged', (t) => {
  t.regex(outcomeOf(makeToken(tsa.key, { hash: 'sha1' }), null), /^unsupported: it is signed with SHA-1/);
});

test('a time-stamp in BER is hashed in the form that DER gives it', (t) => {
  const segments = indefinite(0x24, octetString(bytesOf('ab')), octetString(bytesOf('c')));
  const unsorted = indefinite(Tag.set, integer(2), integer(1));
  const sorted = encode(Tag.set, concat([integer(1), integer(2)]));
  t.deepEqual(
    toDer(indefinite(Tag.sequence, segments, unsorted, explicit(0, integer(0)))),
    sequence(octetString(bytesOf('abc')), sorted, explicit(0, integer(0))),
  );
  for (const bytes of [new Uint8Array(0), concat([sequence(), sequence()])])
    t.throws(() => toDer(bytes), { message: /exactly one element/ });
});
