/**
 * The manifest of a compliance export, which lists a hash and two checksums for each file. The hash detects a changed file. If a single byte
 * has changed by d, the checksums locate it: the sum of the bytes differs by d, and the weighted sum by d times the byte's position. The hash
 * confirms the result, so the checksums need not resist forgery.
 *
 * Each line is `SHA-256 length sum weighted-sum path`. The last line has no path and covers all the lines before it.
 */

import { bytesOf, concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';

/** More than twice 255 times the length of any file here. */
const MODULUS = 2 ** 40;
const LINE = /^([0-9a-f]{64}) ([0-9a-f]{10}) ([0-9a-f]{10}) ([0-9a-f]{10})$/;
const SUMMARY_LENGTH = 64 + 3 * 11;

function sumsOf(bytes: Uint8Array): readonly [sum: number, weighted: number] {
  let sum = 0;
  let weighted = 0;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    sum += byte;
    weighted += byte * (at + 1);
    if (weighted >= MODULUS) weighted -= MODULUS;
  }
  return [sum, weighted];
}

/** A file's manifest line, without the path. */
export const summaryOf = (bytes: Uint8Array): string =>
  [
    hexOf(sha256(bytes)),
    ...[bytes.length, ...sumsOf(bytes)].map((n) => n.toString(16).padStart(10, '0')),
  ].join(' ');

/** @param summaries keyed by path; no path may contain a line break */
export function encodeManifest(summaries: ReadonlyMap<string, string>): Uint8Array {
  const lines = bytesOf([...summaries].map(([path, summary]) => `${summary} ${path}\n`).join(''));
  return concat([lines, bytesOf(`${summaryOf(lines)}\n`)]);
}

export type FileChange =
  /** `at` counts from 0, `line` from 1. */
  | {
      readonly kind: 'byte';
      readonly at: number;
      readonly line: number;
      readonly was: number;
      readonly is: number;
    }
  | { readonly kind: 'length'; readonly was: number; readonly is: number }
  | { readonly kind: 'more' };

const byteAt = (bytes: Uint8Array, at: number, was: number): FileChange => ({
  kind: 'byte',
  at,
  line: bytes.subarray(0, at).reduce((lines, byte) => lines + Number(byte === 0x0a), 1),
  was,
  is: bytes[at] ?? 0,
});

export const lengthIn = (summary: string): number => parseInt(LINE.exec(summary)?.[2] ?? '', 16);

/** Returns null if the bytes match the summary. */
export function changeIn(bytes: Uint8Array, summary: string): FileChange | null {
  if (summaryOf(bytes) === summary) return null;
  const [, hash, ...numbers] = LINE.exec(summary) ?? [];
  const [length, sum = 0, weighted = 0] = numbers.map((digits) => parseInt(digits, 16));
  if (length === undefined) return { kind: 'more' };
  if (length !== bytes.length) return { kind: 'length', was: length, is: bytes.length };
  const now = sumsOf(bytes);
  const change = now[0] - sum;
  const moment = ((now[1] - weighted + 1.5 * MODULUS) % MODULUS) - MODULUS / 2;
  const at = moment / change - 1;
  const was = (bytes[at] ?? NaN) - change;
  const isRestored = was >= 0 && was <= 255 && hexOf(sha256(bytes.with(at, was))) === hash;
  return isRestored ? byteAt(bytes, at, was) : { kind: 'more' };
}

/** The summaries by path, or what has changed in the manifest itself. */
export function readManifest(bytes: Uint8Array): ReadonlyMap<string, string> | FileChange {
  const end = Math.max(0, bytes.length - SUMMARY_LENGTH - 1);
  const lines = bytes.subarray(0, end);
  const last = bytes.subarray(end);
  const expected = bytesOf(`${summaryOf(lines)}\n`);
  const [at, ...others] = [...expected.keys()].filter((place) => expected[place] !== last[place]);
  const decoder = new TextDecoder();
  if (at === undefined) {
    const listed = decoder.decode(lines).split('\n').slice(0, -1);
    return new Map(listed.map((line) => [line.slice(SUMMARY_LENGTH + 1), line.slice(0, SUMMARY_LENGTH)]));
  }
  if (others.length === 0) return byteAt(bytes, end + at, expected[at] ?? 0);
  return changeIn(lines, decoder.decode(last).slice(0, -1)) ?? { kind: 'more' };
}
