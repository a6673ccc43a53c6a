/** The state machine judges ML-DSA signatures with a library. These tests must pass before another version of that library is sealed. */

import { createPublicKey, generateKeyPairSync, sign, verify } from 'node:crypto';
import test from 'ava';
import { isMlDsaSigned, type MlDsaName } from '#base/ml-dsa.js';
import { keyWithZeroT1, parameterSets, signByHand } from '../../support/evidence/ml-dsa-by-hand.js';
import { runs } from '../../support/runs.js';

const message = Buffer.from('an invoice');
const accepted = { library: true, openssl: true };
const refused = { library: false, openssl: false };

function verdicts(name: MlDsaName, key: Uint8Array, signed: Uint8Array, signature: Uint8Array) {
  const jwk = { kty: 'AKP', alg: name, pub: Buffer.from(key).toString('base64url') };
  return {
    library: isMlDsaSigned(name, key, signed, signature),
    openssl: verify(null, signed, createPublicKey({ key: jwk, format: 'jwk' }), signature),
  };
}

const generators = {
  'ML-DSA-44': () => generateKeyPairSync('ml-dsa-44'),
  'ML-DSA-65': () => generateKeyPairSync('ml-dsa-65'),
  'ML-DSA-87': () => generateKeyPairSync('ml-dsa-87'),
};

for (const name of ['ML-DSA-44', 'ML-DSA-65', 'ML-DSA-87'] as const) {
  const parameters = parameterSets[name];
  const { k, l, gamma1, beta, omega } = parameters;
  const judge = (signature: Uint8Array) => verdicts(name, keyWithZeroT1(parameters), message, signature);
  const withHints = (hints: readonly (readonly number[])[]) =>
    signByHand(parameters, message, { coefficient: { polynomial: 1, position: 9, value: 12_345 }, hints });

  test(`the library and OpenSSL accept OpenSSL's ${name} signatures, and refuse them with a flipped bit`, (t) => {
    const step = runs(97, 797);
    // The lengths lie around the block of SHAKE256, which has 136 bytes, of which 66 precede the message.
    for (const length of [0, 1, 69, 70, 71, 135, 136, 137, 205, 206, 207, 5_000]) {
      const { publicKey, privateKey } = generators[name]();
      const key = publicKey.export({ format: 'raw-public' });
      const signed = Buffer.alloc(length, length);
      const signature = sign(null, signed, privateKey);
      t.deepEqual(verdicts(name, key, signed, signature), accepted);
      for (let at = length % step; at < signature.length; at += step) {
        const flipped = signature.with(at, signature.readUInt8(at) ^ (1 << (at % 8)));
        t.deepEqual(verdicts(name, key, signed, flipped), refused, `byte ${at}`);
      }
    }
  });

  test(`the library and OpenSSL accept an ${name} coefficient below the bound, and refuse one at the bound`, (t) => {
    const bound = gamma1 - beta;
    const places = [
      { polynomial: 0, position: 0 },
      { polynomial: l - 1, position: 255 },
    ];
    for (const place of places)
      for (const value of [bound - 1, 1 - bound, bound, -bound, gamma1, 1 - gamma1]) {
        const signature = signByHand(parameters, message, { coefficient: { ...place, value }, hints: [] });
        t.deepEqual(judge(signature), Math.abs(value) < bound ? accepted : refused, `${value}`);
      }
  });

  test(`the library and OpenSSL accept ${name} hints only in their one encoding`, (t) => {
    const mostHints = Array.from({ length: omega }, (_, i) => 255 - omega + 1 + i);
    t.deepEqual(judge(withHints([mostHints])), accepted);
    t.deepEqual(judge(withHints([[0, 200], [0], [], [255]])), accepted);
    t.deepEqual(judge(withHints([[200, 3]])), refused, 'positions out of order');
    t.deepEqual(judge(withHints([[3, 3]])), refused, 'a position twice');
    t.deepEqual(judge(withHints([[], [0, 0]])), refused, 'position 0 twice');

    const sound = withHints([[3, 200]]);
    t.deepEqual(judge(sound), accepted);
    t.deepEqual(judge(sound.with(-k - omega + 2, 1)), refused, 'the first byte of the padding is not zero');
    t.deepEqual(judge(sound.with(-k - 1, 1)), refused, 'the last byte of the padding is not zero');
    t.deepEqual(judge(sound.with(-1, 1)), refused, 'an end before the previous end');
    t.deepEqual(judge(withHints([mostHints]).with(-1, omega + 1)), refused, 'an end beyond the limit');
  });
}
