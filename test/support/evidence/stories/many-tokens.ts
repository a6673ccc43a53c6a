/** Generates tokens of one minute that are all on record, with the evidence that gives each of them a Yes. */

import { hexOf } from '#base/bytes.js';
import { readTimeStampToken, tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { RecordingScene } from './recording-stories.js';

function stampOf(bytes: Uint8Array) {
  const token = readTimeStampToken(bytes) as TimeStampToken;
  return { token, bytes, hash: hexOf(tokenHash(token)) };
}

/** The signature is the last field of a token. */
const withWrongSignature = (bytes: Uint8Array) => stampOf(bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1));

export async function manyRecordedTokens(count: number) {
  const scene = new RecordingScene().recording();
  const second = scene.read.genTime.slice(0, 14);
  // DER allows no trailing zero in the fraction.
  const tokens = Array.from({ length: count }, (_, i) => scene.claiming(`${second}.${100 + i}1Z`).token);
  scene.pass(-30).at(10).recordTokens(tokens);
  scene.pass(30).idle(3);
  const stamps = tokens.map((bytes) => ({
    ...stampOf(bytes),
    withWrongSignature: () => withWrongSignature(bytes),
  }));
  return { scene, stamps, files: await scene.files() };
}
