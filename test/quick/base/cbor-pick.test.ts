import test from 'ava';
import { CborKeyPicker, RepetitionDetector } from '#base/cbor/pick.js';
import { CborError, decode, encode, type CborInput, type CborMap } from '#base/cbor.js';
import { Random } from '../../support/evidence/random.js';

/** Anything that a record may hold. */
function valueOf(random: Random, depth: number): CborInput {
  const kind = random.below(depth === 0 ? 6 : 8);
  switch (kind) {
    case 0:
      return random.below(1_000_000);
    case 1:
      return BigInt(random.below(1 << 30)) * (random.below(2) === 0 ? -(1n << 33n) : 1n << 33n);
    case 2:
      return 'é and more than twenty-three letters'.slice(0, random.below(40));
    case 3:
      return random.bytes(random.below(300));
    case 4:
      return null;
    case 5:
      return random.below(2) === 0;
    case 6:
      return Array.from({ length: random.below(4) }, () => valueOf(random, depth - 1));
    default:
      return mapOf(random, depth - 1);
  }
}

/** `type`, `time` and `tile` have the same length and the same ends. */
const keys = ['v', 'type', 'time', 'tile', 'node', 'device', 'judgement', 'clientStatement', 'ü'];

const mapOf = (random: Random, depth: number): CborInput =>
  Object.fromEntries(keys.filter(() => random.below(2) === 0).map((key) => [key, valueOf(random, depth)]));

test('picking keys of a map gives what decoding all of it gives for them', (t) => {
  const random = new Random(7);
  const wanted = ['type', 'time', 'device', 'judgement', 'absent'];
  const picker = new CborKeyPicker(wanted);
  for (let round = 0; round < 500; round++) {
    const bytes = encode(mapOf(random, 3));
    const all = [...(decode(bytes) as CborMap)].filter(([key]) => wanted.includes(key));
    t.deepEqual([...picker.pick(bytes)], all);
  }
});

test('a key that is expected to repeat gives the value of each map, also if only its end differs', (t) => {
  const picker = new CborKeyPicker(['policy', 'sequence'], ['policy']);
  const policies = [
    { a: 1, b: 2 },
    { a: 1, b: 2 },
    { a: 1, b: 3 },
    { a: 1 },
    Uint8Array.of(1),
    Uint8Array.of(1),
    7,
  ];
  for (const [sequence, policy] of policies.entries()) {
    const bytes = encode({ policy, sequence });
    t.deepEqual(picker.pick(bytes), decode(bytes) as CborMap);
    bytes.fill(0);
  }
});

test('picking keys from truncated CBOR is refused, whichever keys are wanted', (t) => {
  const bytes = encode({ type: 'voided', reason: 'a reason', samples: [1, [2, 3]] });
  const picker = new CborKeyPicker(['type']);
  for (let length = 0; length < bytes.length; length++)
    t.throws(() => picker.pick(bytes.subarray(0, length)), { instanceOf: CborError });
  t.throws(() => picker.pick(encode('text')), { instanceOf: CborError });
});

test('a map repeats the one before it only if nothing but the contents of byte strings differs', (t) => {
  const first = { data: Uint8Array.of(1, 2), list: [Uint8Array.of(3), 7], node: 'n1' };
  const follows = (changes: object): boolean => {
    const repetitions = new RepetitionDetector();
    t.false(repetitions.isRepeatedBy(encode(first)));
    return repetitions.isRepeatedBy(encode({ ...first, ...changes }));
  };
  t.true(follows({ data: Uint8Array.of(8, 9), list: [Uint8Array.of(0), 7] }));
  t.false(follows({ node: 'n2' }));
  t.false(follows({ list: [Uint8Array.of(3), 8] }));
  t.false(follows({ data: 'ab' }));
  t.false(follows({ data: Uint8Array.of(1), list: [Uint8Array.of(2, 3), 7] }));
});
