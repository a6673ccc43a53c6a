import { generateKeyPairSync } from 'node:crypto';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { integer, sequence } from '#base/der.js';
import { answerTimeStampRequest, rejection } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { spkiOf } from '#platform/pki/signer.js';
import { NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import {
  answersRequest,
  isStampSignedBy,
  readStamp,
  readTimeStampResponse,
  withoutCertificates,
} from '#evidence/token/response.js';
import { inBer, makeToken } from '../../support/evidence/token-maker.js';

const unit = createUnit('Test TSA');

/** The token of a response, as a node keeps it. */
function keptToken(response: Uint8Array): Uint8Array | null {
  const read = readTimeStampResponse(response);
  return read?.status === 'granted' ? withoutCertificates(read.token) : null;
}

const stampIn = (response: Uint8Array) => readStamp(keptToken(response) ?? new Uint8Array(0));
const granted = (token: Uint8Array): Uint8Array => sequence(sequence(integer(0)), token);

test('a stamp answers only the request with its hash, digest and nonce, whatever accuracy it states', (t) => {
  const request = { hash: 'sha384', digest: new Uint8Array(48).fill(1), nonce: 2n ** 64n - 1n } as const;
  const profile = { wholeSeconds: true, accuracyMs: 1_500 };
  const stamp = stampIn(
    answerTimeStampRequest(encodeTimeStampRequest(request), unit, 1_800_000_000_700_000_000n, profile),
  );
  if (stamp === null) return t.fail();
  t.like(stamp, { posixNs: 1_800_000_000n * NS_PER_S, resolution: NS_PER_S });
  t.true(answersRequest(stamp, request));
  for (const other of [{ nonce: 1n }, { digest: new Uint8Array(48) }, { hash: 'sha512' } as const])
    t.false(answersRequest(stamp, { ...request, ...other }));
});

test('tokens with RSA, RSASSA-PSS and P-384, in DER and BER, still verify without their certificates', (t) => {
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey;
  const p384 = generateKeyPairSync('ec', { namedCurve: 'secp384r1' }).privateKey;
  const cases = [
    [rsa, {}],
    [rsa, { pssSaltBytes: 32 }],
    [p384, { hash: 'sha384' }],
  ] as const;
  for (const [key, options] of cases) {
    const token = makeToken(key, options);
    for (const sent of [token, inBer(token, 'indefinite'), inBer(token, 'padded')]) {
      const stamp = stampIn(granted(sent));
      if (stamp === null) return t.fail();
      t.deepEqual(stamp.signer.certificates, []);
      t.true(isStampSignedBy(stamp, spkiOf(key), nodeVerifier));
      t.false(isStampSignedBy(stamp, spkiOf(unit.key), nodeVerifier));
    }
  }
});

test('the genTime of a stamp is read without a leap-second table', (t) => {
  const timeOf = (genTime: string) => {
    const stamp = readStamp(makeToken(unit.key, { genTime }));
    return stamp && [stamp.posixNs - 1_798_761_600n * NS_PER_S, stamp.resolution];
  };
  t.deepEqual(timeOf('20270101000000.25Z'), [250_000_000n, 10_000_000n]);
  t.deepEqual(timeOf('20270101000000.1234567891Z'), [123_456_789n, 1n]);
  t.deepEqual(timeOf('20261231235960Z'), [0n, NS_PER_S]);
  for (const wrong of ['20270101000000', '20270101000000+0900', '20271301000000Z', '202701010000Z'])
    t.is(timeOf(wrong), null);
});

test('a rejection names its reasons, and no damaged response throws or changes the signed time', (t) => {
  t.deepEqual(readTimeStampResponse(rejection('timeNotAvailable', 'later')), {
    status: 'rejected',
    reasons: ['timeNotAvailable', '"later"'],
  });
  const response = granted(makeToken(unit.key, { withoutCertificate: true }));
  const key = spkiOf(unit.key);
  const time = stampIn(response)?.posixNs;
  for (let at = 0; at < response.length; at++) {
    t.is(stampIn(response.subarray(0, at)), null);
    const stamp = stampIn(response.with(at, (response[at] ?? 0) ^ (1 << (at % 8))));
    if (stamp !== null && isStampSignedBy(stamp, key, nodeVerifier)) t.is(time, stamp.posixNs);
  }
});
