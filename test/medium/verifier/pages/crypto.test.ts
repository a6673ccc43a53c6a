/** Tests that the web pages' cryptography accepts and refuses the same signatures as the cryptography of the Node.js programs. */

import { createHash, generateKeyPairSync, privateEncrypt, sign, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import { ed25519, ED25519_TORSION_SUBGROUP } from '@noble/curves/ed25519.js';
import { p256 } from '@noble/curves/nist.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import test from 'ava';
import { allowList } from '#base/allow-list.js';
import { bytesOf, concat } from '#base/bytes.js';
import * as ofNode from '#base/crypto.js';
import { bitString, derNull, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import * as ofBrowser from '#verifier/pages/crypto.js';
import { trustOfGenesis, verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { askAudits } from '../../../support/evidence/asking.js';

type Case = readonly [spki: Uint8Array, message: Uint8Array, signature: Uint8Array];

const message = bytesOf('what was signed');
const rsa = (modulusLength: number): KeyObject => generateKeyPairSync('rsa', { modulusLength }).privateKey;
const keys = {
  'ecdsa-p256-sha256': [generateKey('ecdsa-p256'), 'sha256'],
  'ecdsa-p384-sha384': [generateKey('ecdsa-p384'), 'sha384'],
  'rsa-pkcs1-sha256': [rsa(3072), 'sha256'],
  ed25519: [generateKey('ed25519'), null],
} as const satisfies Record<ofNode.SignatureAlgorithm, readonly [KeyObject, string | null]>;
const algorithms = Object.keys(keys) as readonly ofNode.SignatureAlgorithm[];

const signed = (key: KeyObject, hash: string | null): Case => [
  spkiOf(key),
  message,
  new Uint8Array(sign(hash, message, key)),
];

const both = (algorithm: ofNode.SignatureAlgorithm, ...given: Case): readonly boolean[] =>
  [ofNode, ofBrowser].map(({ nodeVerifier }) => nodeVerifier.verify(algorithm, ...given));

const flipped = (bytes: Uint8Array, at: number): Uint8Array =>
  bytes.map((byte, i) => (i === at ? byte ^ (1 << (at % 8)) : byte));

/** The first bytes, which say how the rest is read, and some of the rest. */
function damaged([spki, text, signature]: Case): readonly Case[] {
  const places = [0, 1, 2, 3, 4, 31, 32, signature.length >> 1, signature.length - 1];
  const signatures = [
    ...places.map((at) => flipped(signature, at)),
    signature.subarray(1),
    signature.subarray(0, -1),
    concat([signature, Uint8Array.of(0)]),
    concat([Uint8Array.of(0), signature]),
    new Uint8Array(signature.length),
    new Uint8Array(signature.length).fill(0xff),
    new Uint8Array(0),
  ];
  return [
    ...signatures.map((other): Case => [spki, text, other]),
    [spki, flipped(text, 3), signature],
    ...[flipped(spki, 0), flipped(spki, spki.length - 9), spki.subarray(0, -1)].map((other): Case => [
      other,
      text,
      signature,
    ]),
  ];
}

test('every algorithm that signs evidence is compared', (t) => {
  const signing = allowList.algorithms.filter(
    ({ uses }) => uses.includes('command') || uses.includes('checkpoint'),
  );
  t.deepEqual(
    signing.map(({ name }) => name).filter((name) => name !== 'sha-256'),
    [...algorithms],
  );
});

for (const algorithm of algorithms)
  test(`${algorithm}: a browser accepts the signature, and refuses it damaged or under another algorithm, as Node does`, (t) => {
    const good = signed(keys[algorithm][0], keys[algorithm][1]);
    for (const asked of algorithms)
      t.deepEqual(both(asked, ...good), [asked === algorithm, asked === algorithm], asked);
    for (const [n, bad] of damaged(good).entries())
      t.deepEqual(both(algorithm, ...bad), [false, false], `damage ${n}`);
  });

/** V8 counts the calls, because the library's objects are frozen. */
function countCurveVerifications(work: () => void): number {
  const session = new Session();
  let count = 0;
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.startPreciseCoverage', { callCount: true });
  session.post('Profiler.takePreciseCoverage');
  work();
  session.post('Profiler.takePreciseCoverage', (_error, { result }) => {
    const functions = result.flatMap((script) => script.functions);
    count = functions.find(({ functionName }) => functionName === 'isEcdsaSigned')?.ranges[0]?.count ?? 0;
  });
  session.disconnect();
  return count;
}

test('a browser verifies the signature of a token once, however a check asks about it', (t) => {
  const given = signed(generateKey('ecdsa-p256'), 'sha256');
  const count = countCurveVerifications(() => {
    t.true(ofBrowser.isTokenSigned('sha256', ...given));
    t.true(ofBrowser.nodeVerifier.verify('ecdsa-p256-sha256', ...given));
  });
  t.is(count, 1);
});

test('a signature that is remembered for a token does not pass for evidence under a key of another kind', (t) => {
  for (const [key, algorithm] of [
    [generateKey('ecdsa-p384'), 'ecdsa-p256-sha256'],
    [rsa(2048), 'rsa-pkcs1-sha256'],
  ] as const) {
    const given = signed(key, 'sha256');
    t.true(ofBrowser.isTokenSigned('sha256', ...given));
    t.deepEqual(both(algorithm, ...given), [false, false]);
  }
});

test('tokens are verified alike with each hash and key that a TSA may have, and no weaker one', (t) => {
  const curve = (namedCurve: string): KeyObject => generateKeyPairSync('ec', { namedCurve }).privateKey;
  const rsa2048 = rsa(2048);
  const known = [rsa2048, curve('P-256'), curve('P-384'), curve('P-521')];
  for (const key of [...known, rsa(1024), curve('secp256k1')])
    for (const hash of ['sha256', 'sha384', 'sha512'] as const) {
      const [spki, text, signature] = signed(key, hash);
      for (const { isTokenSigned, tokenDigest } of [ofNode, ofBrowser]) {
        t.is(isTokenSigned(hash, spki, text, signature), known.includes(key));
        t.false(isTokenSigned(hash, spki, text, flipped(signature, 20)));
        t.deepEqual(tokenDigest(hash, text), new Uint8Array(createHash(hash).update(text).digest()));
      }
    }
  t.deepEqual(
    both('rsa-pkcs1-sha256', ...signed(rsa2048, 'sha256')),
    [false, false],
    'too short for the TAA itself',
  );
});

test('ECDSA accepts both high and low s', (t) => {
  const [spki, , der] = signed(keys['ecdsa-p256-sha256'][0], 'sha256');
  const { r, s } = p256.Signature.fromBytes(der, 'der');
  const other = new p256.Signature(r, p256.Point.Fn.ORDER - s).toBytes('der');
  t.deepEqual(both('ecdsa-p256-sha256', spki, message, other), [true, true]);
});

test('an RSA signature with trailing bytes after the hash is refused', (t) => {
  const [key] = keys['rsa-pkcs1-sha256'];
  const info = sequence(sequence(oid(oids.sha256), derNull()), octetString(ofNode.sha256(message)));
  const of = (block: Uint8Array) =>
    both('rsa-pkcs1-sha256', spkiOf(key), message, new Uint8Array(privateEncrypt(key, block)));
  t.deepEqual(of(info), [true, true]);
  t.deepEqual(of(concat([info, Uint8Array.of(0)])), [false, false]);
});

test('an RSA key with damaged parameters or an even modulus verifies nothing', (t) => {
  const info = sequence(sequence(oid(oids.sha256), derNull()), octetString(ofNode.sha256(message)));
  // With the exponent 1 the block is its own signature.
  const block = concat([
    Uint8Array.of(0, 1),
    new Uint8Array(381 - info.length).fill(0xff),
    Uint8Array.of(0),
    info,
  ]);
  const under = (modulus: bigint, ...parameters: readonly Uint8Array[]) => {
    const numbers = bitString(sequence(integer(modulus), integer(1n)));
    return both(
      'rsa-pkcs1-sha256',
      sequence(sequence(oid(oids.rsaEncryption), ...parameters), numbers),
      message,
      block,
    );
  };
  const odd = (1n << 3072n) - 1n;
  t.deepEqual(under(odd, derNull()), [true, true]);
  t.deepEqual(under(odd), [true, true]);
  t.deepEqual(under(odd - 1n, derNull()), [false, false]);
  t.deepEqual(under(odd, Uint8Array.of(5, 1, 0)), [false, false]);
  t.deepEqual(under(odd, derNull(), derNull()), [false, false]);
});

test('an Ed25519 line that holds only with the cofactor, or with s beyond the order, is refused by both', (t) => {
  const { Point } = ed25519;
  const order = Point.Fn.ORDER;
  const secret = 123_456_789n;
  const nonce = 987_654_321n;
  const key = Point.BASE.multiply(secret).toBytes();
  const spki = concat([spkiOf(keys.ed25519[0]).subarray(0, -32), key]);
  const line = (r: Uint8Array, beyond = 0n): Uint8Array => {
    const k = bytesToNumberLE(
      createHash('sha512')
        .update(concat([r, key, message]))
        .digest(),
    );
    return concat([r, numberToBytesLE(((nonce + k * secret) % order) + beyond, 32)]);
  };
  const honest = Point.BASE.multiply(nonce);
  const twisted = line(honest.add(Point.fromHex(ED25519_TORSION_SUBGROUP[1] ?? '')).toBytes());
  t.true(ed25519.verify(twisted, message, key), 'the library alone would accept it');
  t.deepEqual(both('ed25519', spki, message, line(honest.toBytes())), [true, true]);
  t.deepEqual(both('ed25519', spki, message, twisted), [false, false]);
  t.deepEqual(both('ed25519', spki, message, line(honest.toBytes(), order)), [false, false]);
});

test('the browser and Node judge the golden evidence alike', (t) => {
  const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(name)));
  const [inNode, inBrowser] = [ofNode, ofBrowser].map(({ nodeVerifier: verifier }) => {
    const trust = (name: string) => trustOfGenesis(verifyGenesis(golden(name), verifier).genesis);
    return [
      verifyCertificateBundle(
        null,
        golden('formats/receipt-members.cbor'),
        trust('formats/members-genesis.cbor'),
        verifier,
      ),
      askAudits(
        [golden('formats/bracket.cbor')],
        { token: golden('tokens/rsa.tsr') },
        trust('formats/bracket-genesis.cbor'),
        verifier,
      ),
    ];
  });
  t.like(inNode, [{ ok: true }, { covered: true }]);
  t.deepEqual(inBrowser, inNode);
});
