/**
 * Speeds up the encryption of private keys for tests about something else. The files still state 600,000 iterations of PBKDF2, but are
 * written and read with few, so only this process can open them.
 */

import crypto from 'node:crypto';
import type { ExecutionContext } from 'ava';
import { integer } from '#base/der.js';
import { minIterations } from '#platform/files/encrypted-key.js';
import { decodePem } from '#base/pem.js';
import { replaceFs } from '../../replaced-fs.js';

/** The least number whose DER is as long as that of the real one. */
const FEW_ITERATIONS = 0x8000;

/** Lasts until the test ends. Use it in serial tests only. */
export function withFastKeyProtection(t: ExecutionContext): void {
  const { createPrivateKey, pbkdf2Sync } = crypto;
  const derive: typeof pbkdf2Sync = (password, salt, _iterations, length, digest) =>
    pbkdf2Sync(password, salt, FEW_ITERATIONS, length, digest);
  const open: typeof createPrivateKey = (input) => {
    if (typeof input !== 'object' || !('passphrase' in input) || input.passphrase === undefined)
      return createPrivateKey(input);
    const given = Buffer.from(input.key as string | Buffer);
    const key = Buffer.from(decodePem(given.toString('latin1'))[0]?.der ?? given);
    const at = key.indexOf(integer(minIterations));
    if (at < 0) return createPrivateKey(input);
    key.set(integer(FEW_ITERATIONS), at);
    return createPrivateKey({ key, format: 'der', type: 'pkcs8', passphrase: input.passphrase });
  };
  replaceFs(t, crypto, 'pbkdf2Sync', derive);
  replaceFs(t, crypto, 'createPrivateKey', open);
}
