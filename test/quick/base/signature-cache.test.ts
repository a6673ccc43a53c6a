/** Tests that the signature cache skips only signatures that have already verified, and never accepts any other. */

import test from 'ava';
import { cachingVerifier } from '#base/caches/signature-cache.js';

const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

test('a valid signature is verified only once, and a wrong one each time', (t) => {
  let checked = 0;
  const verifier = cachingVerifier({
    verify: (_algorithm, _key, _message, signature) => {
      checked += 1;
      return signature[0] === 1;
    },
  });
  const times = (signature: Uint8Array): boolean[] =>
    [1, 2].map(() => verifier.verify('ed25519', bytes(7), bytes(8, 9), signature));
  t.deepEqual([times(bytes(1)), checked], [[true, true], 1]);
  t.deepEqual([times(bytes(2)), checked], [[false, false], 3], 'a wrong one is checked each time');
  verifier.verify('ed25519', bytes(7, 8), bytes(9), bytes(1));
  verifier.verify('ecdsa-p256-sha256', bytes(7), bytes(8, 9), bytes(1));
  t.is(checked, 5, 'neither the same bytes divided otherwise nor another algorithm');
});

test('the signature cache evicts its oldest entries', (t) => {
  let checked = 0;
  const verifier = cachingVerifier({ verify: () => (checked += 1) > 0 });
  const verify = (n: number): boolean => verifier.verify('ed25519', bytes(), bytes(n >> 8, n), bytes());
  for (let n = 0; n < 1_025; n += 1) verify(n);
  verify(1_024);
  t.is(checked, 1_025);
  verify(0);
  t.is(checked, 1_026);
});
