/**
 * Speeds up the PBKDF2 hashes of the off-site backup's credentials. These hashes are slow on purpose, so a table-driven test would spend
 * seconds on them.
 */

import crypto from 'node:crypto';
import type { ExecutionContext } from 'ava';
import { replaceFs } from '../../replaced-fs.js';

/** Makes them fast until the test ends. Use it in serial tests only. @returns the iterations that each hash has asked for */
export function withFastHashes(t: ExecutionContext): readonly number[] {
  const { pbkdf2 } = crypto;
  const asked: number[] = [];
  const fast: typeof pbkdf2 = (password, salt, iterations, length, digest, done) => {
    asked.push(iterations);
    pbkdf2(password, salt, 1, length, digest, done);
  };
  replaceFs(t, crypto, 'pbkdf2', fast);
  return asked;
}
