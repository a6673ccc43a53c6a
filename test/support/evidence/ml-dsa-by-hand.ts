/**
 * Makes ML-DSA signatures with a chosen response vector and chosen hints (the terms of FIPS 204), without a library, to test that a
 * verifier enforces the bounds on both. Ordinary signatures cannot test this: an honest signer almost never reaches a bound, and an edited
 * signature fails the hash check anyway. The public key here therefore has t1 = 0. The commitment then depends only on the response and the
 * hints, so a matching hash can be computed.
 */

import { createHash } from 'node:crypto';

const Q = 8_380_417;
const DEGREE = 256;
const ROOT_OF_UNITY = 1753;

/** Table 1 of FIPS 204. */
export const parameterSets = {
  'ML-DSA-44': { k: 4, l: 4, hashBytes: 32, gamma1: 2 ** 17, gamma2: (Q - 1) / 88, beta: 78, omega: 80 },
  'ML-DSA-65': { k: 6, l: 5, hashBytes: 48, gamma1: 2 ** 19, gamma2: (Q - 1) / 32, beta: 196, omega: 55 },
  'ML-DSA-87': { k: 8, l: 7, hashBytes: 64, gamma1: 2 ** 19, gamma2: (Q - 1) / 32, beta: 120, omega: 75 },
} as const;
export type Parameters = (typeof parameterSets)[keyof typeof parameterSets];

export interface Choices {
  /** The only coefficient of the response z that is not zero. */
  readonly coefficient: { readonly polynomial: number; readonly position: number; readonly value: number };
  /** For each polynomial, the positions of its hints, as they are to be encoded. */
  readonly hints: readonly (readonly number[])[];
}

const upTo = (length: number): number[] => Array.from({ length }, (_, i) => i);
const modulo = (value: number, modulus: number): number => ((value % modulus) + modulus) % modulus;

const shake = (name: 'shake128' | 'shake256', outputLength: number, ...parts: Uint8Array[]): Buffer =>
  createHash(name, { outputLength }).update(Buffer.concat(parts)).digest();

const powersOfRoot = [1];
while (powersOfRoot.length < 2 * DEGREE) powersOfRoot.push(((powersOfRoot.at(-1) ?? 0) * ROOT_OF_UNITY) % Q);

/** Entry i of a transformed polynomial is its value at the root of unity to this power. */
const exponents = upTo(DEGREE).map((i) => {
  const reversedBits = i.toString(2).padStart(8, '0').split('').toReversed().join('');
  return 2 * Number.parseInt(reversedBits, 2) + 1;
});

/** Algorithm 30: an entry of the matrix A, which is sampled in its transformed form. */
function sampleEntry(seed: Uint8Array, row: number, column: number): number[] {
  const stream = shake('shake128', 6 * DEGREE, seed, Uint8Array.of(column, row));
  const candidates = upTo(2 * DEGREE).map((i) => stream.readUIntLE(3 * i, 3) & 0x7f_ffff);
  return candidates.filter((candidate) => candidate < Q).slice(0, DEGREE);
}

/** The coefficients of `transformed` times value·X^position, by the definition of the inverse transform. */
function multiply(transformed: readonly number[], { position, value }: Choices['coefficient']): number[] {
  const inverseOfDegree = Q - (Q - 1) / DEGREE;
  const factor = modulo(value * inverseOfDegree, Q);
  return upTo(DEGREE).map((j) => {
    let sum = 0;
    for (const [i, exponent] of exponents.entries()) {
      const power = powersOfRoot[modulo(exponent * (position - j), 2 * DEGREE)] ?? 0;
      sum = (sum + (transformed[i] ?? 0) * power) % Q;
    }
    return (sum * factor) % Q;
  });
}

/** Algorithms 36 and 40. */
function useHint(value: number, hasHint: boolean, gamma2: number): number {
  const steps = (Q - 1) / (2 * gamma2);
  const high = Math.ceil((value - gamma2) / (2 * gamma2));
  const low = value - high * 2 * gamma2 - (high === steps ? 1 : 0);
  if (!hasHint) return modulo(high, steps);
  return modulo(low > 0 ? high + 1 : high - 1, steps);
}

/** Packs numbers from 0 to `largest`, with the lowest bit first. */
function pack(values: readonly number[], largest: number): Uint8Array {
  const width = largest.toString(2).length;
  const bits = values.flatMap((value) => upTo(width).map((bit) => (value >> bit) & 1));
  return Uint8Array.from(upTo(bits.length / 8), (byte) =>
    bits.slice(8 * byte, 8 * byte + 8).reduce((sum, bit, i) => sum + (bit << i), 0),
  );
}

/** Algorithm 20: all positions, padded to omega bytes, and then where the positions of each polynomial end. */
function packHints(hints: Choices['hints'], { k, omega }: Parameters): Uint8Array {
  const bytes = new Uint8Array(omega + k);
  bytes.set(hints.flat());
  for (const row of upTo(k)) bytes[omega + row] = hints.slice(0, row + 1).flat().length;
  return bytes;
}

const SEED_BYTES = 32;
const T1_BYTES = 320;

/** The seed of the matrix A, followed by t1 = 0. */
export const keyWithZeroT1 = ({ k }: Parameters): Uint8Array =>
  new Uint8Array(SEED_BYTES + k * T1_BYTES).fill(7, 0, SEED_BYTES);

/** A signature under `keyWithZeroT1` whose hash fits. Only a check of the bound or of the hints' encoding can refuse the signature. */
export function signByHand(parameters: Parameters, message: Uint8Array, choices: Choices): Uint8Array {
  const { k, l, hashBytes, gamma1, gamma2 } = parameters;
  const { coefficient, hints } = choices;
  const key = keyWithZeroT1(parameters);
  const commitment = upTo(k).flatMap((row) => {
    const entry = sampleEntry(key.subarray(0, SEED_BYTES), row, coefficient.polynomial);
    return multiply(entry, coefficient).map((value, i) =>
      useHint(value, hints[row]?.includes(i) ?? false, gamma2),
    );
  });
  const emptyContext = Uint8Array.of(0, 0);
  const mu = shake('shake256', 64, shake('shake256', 64, key), emptyContext, message);
  const hash = shake('shake256', hashBytes, mu, pack(commitment, (Q - 1) / (2 * gamma2) - 1));
  const place = coefficient.polynomial * DEGREE + coefficient.position;
  const response = upTo(l * DEGREE).map((i) => gamma1 - (i === place ? coefficient.value : 0));
  return Uint8Array.from([...hash, ...pack(response, 2 * gamma1 - 1), ...packHints(hints, parameters)]);
}
