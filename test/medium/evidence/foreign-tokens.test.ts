/**
 * Tests verifying time-stamp tokens in the forms that TSAs and signing tools write. test/fixtures/tokens/pss.tst was made by `openssl cms
 * -sign -cades -keyid`.
 */

import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { MAX_BER_DEPTH, MAX_BER_ELEMENTS, berElementAt, berReader } from '#base/ber.js';
import { bytesOf, concat, hexOf } from '#base/bytes.js';
import * as ofNode from '#base/crypto.js';
import { bitString, integer, octetString, oid, sequence, utf8String } from '#base/der.js';
import { oids } from '#base/oids.js';
import * as ofBrowser from '#verifier/pages/crypto.js';
import { NS_PER_S } from '#base/time/types.js';
import { readSignedData } from '#evidence/certificate/cms.js';
import { looksLikeToken } from '#evidence/file-kinds.js';
import { judgeSigner } from '#evidence/moment/signer.js';
import {
  checkSignature,
  isTokenOf,
  readToken,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '#evidence/time-stamp-token.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { MAX_TOKEN_BYTES } from '#evidence/token/envelope.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { inBer, indefinite, makeToken, unitCertificate } from '../../support/evidence/token-maker.js';

const rsa = (modulusLength: number): KeyObject => generateKeyPairSync('rsa', { modulusLength }).privateKey;
const ec = (namedCurve: string): KeyObject => generateKeyPairSync('ec', { namedCurve }).privateKey;
const p256 = ec('P-256');
const rsa2048 = rsa(2048);
const plain = makeToken(p256);

const unitOf = (key: KeyObject): UnitCertificate =>
  readUnitCertificate(unitCertificate(key)) as UnitCertificate;
const flipped = (bytes: Uint8Array, at: number): Uint8Array => bytes.with(at, (bytes.at(at) ?? 0) ^ 1);

function token(bytes: Uint8Array): TimeStampToken {
  const read = readToken(bytes);
  if ('fault' in read) throw new Error(read.en);
  return read;
}

function faultOf(bytes: Uint8Array): string {
  const read = readToken(bytes);
  return 'fault' in read ? `${read.fault}: ${read.en}` : 'read';
}

const statement = (): Uint8Array =>
  decodeReceipt(decodeBracket(readFileSync(fixture('formats/bracket.cbor'))).receipts[0] as Uint8Array)
    .certificate;

test('a token is verified in every encoding in which people have it', (t) => {
  const ber = inBer(plain, 'indefinite');
  const base64 = Buffer.from(ber).toString('base64');
  const pem = (label: string, bytes: Uint8Array): string =>
    `-----BEGIN ${label}-----\r\n${Buffer.from(bytes).toString('base64')}\r\n-----END ${label}-----\r\n`;
  const forms = {
    'indefinite lengths': ber,
    'padded lengths': inBer(plain, 'padded'),
    'response in BER': indefinite(0x30, indefinite(0x30, integer(0)), ber),
    'granted with modifications': sequence(sequence(integer(1), sequence(utf8String('ok'))), plain),
    'zero padding': concat([plain, new Uint8Array(20_001)]),
    'BER and zero padding': concat([ber, new Uint8Array(7)]),
    'line feed': concat([plain, bytesOf('\n')]),
    'CR LF': concat([ber, bytesOf('\r\n')]),
    hexadecimal: bytesOf(`${hexOf(plain).replace(/.{60}/g, '$&\n')}\n`),
    'with colons': bytesOf(hexOf(plain).replace(/..(?!$)/g, '$&:')),
    '/Contents': bytesOf(`/Contents <${hexOf(ber).toUpperCase()}00000>`),
    Base64: bytesOf(base64),
    'Base64 of URLs': bytesOf(Buffer.from(ber).toString('base64url')),
    'UTF-16': Buffer.from(`\ufeff${base64}\r\n`, 'utf16le'),
    'PEM behind its certificate': bytesOf(pem('CERTIFICATE', unitCertificate(p256)) + pem('CMS', ber)),
  };
  for (const [name, bytes] of Object.entries(forms)) {
    t.true(isTokenOf(token(bytes), unitOf(p256)), name);
    t.deepEqual(token(bytes).made, token(plain).made, name);
    t.true(looksLikeToken(bytes), name);
  }
});

test('a time-audit certificate is still refused in BER or with padding', (t) => {
  t.notThrows(() => readSignedData(statement()));
  t.throws(() => readSignedData(inBer(statement(), 'indefinite')));
  t.throws(() => readSignedData(concat([statement(), Uint8Array.of(0)])));
});

test('RSASSA-PSS is verified, by Node and by the browser alike', (t) => {
  const odd = rsa(2049);
  const tokens = [
    readFileSync(fixture('tokens/pss.tst')),
    ...[0, 20, 32, 222].map((pssSaltBytes) => makeToken(rsa2048, { pssSaltBytes })),
    makeToken(odd, { hash: 'sha512', pssSaltBytes: 64 }),
  ];
  for (const { signer } of tokens.map(token)) {
    const { scheme, signed, signature, certificates } = signer;
    const { spki } = readUnitCertificate(certificates[0] as Uint8Array) as UnitCertificate;
    if ('notJudged' in scheme) throw new Error(scheme.notJudged);
    const {
      hashes: [hash = 'sha256'],
      pssSaltBytes = NaN,
    } = scheme;
    for (const { isTokenSigned } of [ofNode, ofBrowser]) {
      t.true(isTokenSigned(hash, spki, signed, signature, pssSaltBytes));
      t.false(isTokenSigned(hash, spki, flipped(signed, 9), signature, pssSaltBytes));
      t.false(isTokenSigned(hash, spki, signed, flipped(signature, 9), pssSaltBytes));
      for (const other of [undefined, pssSaltBytes + 1, 1_000, 2 ** 40])
        t.false(isTokenSigned(hash, spki, signed, signature, other));
    }
  }
  const onlyPss = generateKeyPairSync('rsa-pss', { modulusLength: 2048 }).privateKey;
  for (const bytes of [...tokens, makeToken(onlyPss, { pssSaltBytes: 32 })])
    t.is(checkSignature(token(bytes), []), 'sound');
});

test('an algorithm that is not judged is named, and its token is neither altered nor of another signer', (t) => {
  const short = rsa(1024);
  const tokens = {
    'SHA-1': makeToken(rsa2048, { hash: 'sha1' }),
    'RSA-1024': makeToken(short),
    brainpoolP256r1: makeToken(ec('brainpoolP256r1')),
    'RSASSA-PSS (MGF/trailer)': makeToken(rsa2048, { pssSaltBytes: 32, maskHash: 'sha1' }),
  };
  for (const [algorithm, bytes] of Object.entries(tokens)) {
    t.is(token(bytes).genTime, '20261223000626Z');
    t.deepEqual(judgeSigner(token(bytes), null, [], ofNode.nodeVerifier), {
      registered: false,
      because: 'ALGORITHM_NOT_JUDGED',
      algorithm,
    });
  }
  const bare = token(makeToken(short, { withoutCertificate: true }));
  t.deepEqual(checkSignature(bare, [unitOf(short)]), { notJudged: 'RSA-1024' });
  t.false(isTokenOf(bare, unitOf(short)));
});

test('a token is altered only if its digest or its signature is wrong', (t) => {
  t.regex(faultOf(flipped(plain, Buffer.from(plain).indexOf('0626Z'))), /^altered: /);
  t.like(judgeSigner(token(flipped(plain, -1)), null, [], ofNode.nodeVerifier), {
    because: 'SIGNATURE_WRONG',
  });
  for (const byKeyId of [false, true]) {
    const bare = makeToken(p256, { withoutCertificate: true, byKeyId });
    t.is(checkSignature(token(bare), []), 'noCertificate');
    t.is(checkSignature(token(bare), [unitOf(p256)]), 'sound');
    t.is(checkSignature(token(flipped(bare, -1)), [unitOf(p256)]), 'wrong');
  }
  t.is(
    checkSignature(token(plain), [unitOf(rsa2048)]),
    'sound',
    'another unit has the same issuer and serial number',
  );
  t.regex(faultOf(plain.subarray(0, -1)), /^notAToken: .*incomplete or malformed/);
  t.regex(faultOf(concat([plain, plain])), /^notAToken: .*other data follow the token/);
});

test('a file that is no token is named as what it is', (t) => {
  const refusal = sequence(
    integer(2),
    sequence(utf8String('try\u202e\nlater')),
    bitString(Uint8Array.of(0, 2), 1),
  );
  const imprint = sequence(sequence(oid(oids.sha256)), octetString(new Uint8Array(32)));
  const cades = makeToken(p256, { contentType: '1.2.840.113549.1.7.1' });
  const files: readonly (readonly [Uint8Array, RegExp, isMeantAsToken: boolean])[] = [
    [bytesOf(`%PDF-1.7\n<</Contents <${hexOf(plain)}>>>`), /a PDF document/, true],
    [concat([bytesOf('%PDF-1.7\n'), new Uint8Array(MAX_TOKEN_BYTES)]), /a PDF document/, true],
    [cades, /CAdES signature/, true],
    [inBer(cades, 'indefinite'), /CAdES signature/, true],
    [sequence(refusal), /refused to issue .*\(rejection, timeNotAvailable, "try later"\)/, true],
    [sequence(integer(1), imprint), /a time-stamp request/, true],
    [bytesOf('PK\x03\x04mimetype'), /ASiC/, true],
    [bytesOf('\ufeff<?xml version="1.0"?>'), /XAdES/, true],
    [sequence(oid('1.2.840.113549.1.9.16.1.31')), /TimeStampedData/, true],
    [unitCertificate(p256), /an X.509 certificate/, false],
    [statement(), /a time-audit certificate/, false],
    [bytesOf('Dear court'), /not the time-stamp token of a TSA/, false],
    [bytesOf('\n'), /empty/, false],
    [concat([plain, new Uint8Array(MAX_TOKEN_BYTES)]), /larger than 10 MB/, false],
  ];
  for (const [bytes, named, isMeantAsToken] of files) {
    t.regex(faultOf(bytes), new RegExp(`^notAToken: .*${named.source}`));
    t.is(looksLikeToken(bytes), isMeantAsToken, named.source);
  }
});

test('serial numbers with leading zeros, long fractions and a future leap second are read', (t) => {
  t.is(token(makeToken(p256, { serial: Uint8Array.of(2, 4, 0, 0, 1, 2) })).serial, 258n);
  const at = (genTime: string): TimeStampToken => token(makeToken(p256, { genTime }));
  t.deepEqual(at('20261223000626.123456789999Z').made, at('20261223000626.123456789Z').made);
  const before = at('20301231235959.5Z');
  const leap = at('20301231235960.5Z');
  t.deepEqual([leap.made.earliest, leap.seconds], [before.made.earliest + NS_PER_S, before.seconds]);
  t.is(at('20161231235960Z').made.earliest + NS_PER_S, at('20170101000000Z').made.earliest);
  for (const genTime of ['20301230235960Z', '20300230120000Z', '20301231120000'])
    t.regex(faultOf(makeToken(p256, { genTime })), /genTime is not a valid/);
});

test('BER is refused beyond its limits of depth and of elements', (t) => {
  const nested = (depth: number, wrap: (inner: Uint8Array) => Uint8Array): Uint8Array =>
    Array.from({ length: depth }).reduce<Uint8Array>(wrap, octetString(Uint8Array.of(1)));
  const open = (inner: Uint8Array): Uint8Array => indefinite(0x30, inner);
  const segment = (inner: Uint8Array): Uint8Array => octetString(inner).with(0, 0x24);
  t.notThrows(() => berElementAt(nested(MAX_BER_DEPTH, open), 0));
  t.throws(() => berElementAt(nested(MAX_BER_DEPTH + 1, open), 0), { message: /nested more than 64/ });
  t.deepEqual(berReader(nested(MAX_BER_DEPTH, segment)).octets(), Uint8Array.of(1));
  t.throws(() => berReader(nested(MAX_BER_DEPTH + 1, segment)), { message: /nested more than 64/ });
  t.throws(() => berReader(Buffer.alloc(2 * MAX_BER_ELEMENTS + 2, '\x04\0')), { message: /more than 20000/ });
  for (const filling of ['\x30\x80', '30', '-----BEGIN A-----', ' ', 'A'])
    t.regex(faultOf(Buffer.alloc(1_000_000, filling, 'latin1')), /^notAToken/);
});
