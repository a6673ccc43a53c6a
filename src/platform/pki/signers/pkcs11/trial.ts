/** Tests whether a PKCS#11 token supports every operation that the root CA and the nodes need. The test uses temporary keys, and removes them again. */

import { randomBytes } from 'node:crypto';
import { generateKey, type KeyKind } from '../../signer.js';
import type { StoredKey, TokenCustody } from '../stored-key.js';
import { TokenError, type TokenErrorCode } from './errors.js';
import { destroyTokenKey, generateTokenKey, importTokenKey, openTokenKey, proveKey } from './index.js';
import { keyName, type TokenUri } from './uri.js';

const keyKinds = { root: 'ecdsa-p384', issuing: 'ecdsa-p256', log: 'ed25519' } as const;

/** The log key signs whole webhooks, and before version 8 whole batches of commands. Ed25519 gives the token all of a message. */
const LONG_MESSAGE_BYTES = 1 << 20;

/** Any other error concerns the token or its PIN and ends the trial, so that a wrong PIN is tried only once. */
const KEY_ERRORS: readonly TokenErrorCode[] = [
  'PKCS11_FAILED',
  'PKCS11_KEY_TYPE',
  'PKCS11_KEY_MISSING',
  'PKCS11_KEY_DIFFERS',
];

export interface KeyTrial {
  readonly key: keyof typeof keyKinds;
  /** A key was generated or imported, signed, and is not extractable. */
  readonly canHold: boolean;
  readonly canGenerate: boolean;
  readonly canImport: boolean;
  /** Why a step failed, and the limits of a key that works. */
  readonly problems: readonly string[];
}

/** The message of an error that concerns only the key; null if the step succeeds. */
function problemOf(step: () => unknown): string | null {
  try {
    step();
    return null;
  } catch (error) {
    if (error instanceof TokenError && KEY_ERRORS.includes(error.code)) return error.message;
    throw error;
  }
}

/** What it means for a node that its log key signs only short messages; null if it signs long ones too. @throws TokenError */
export function longMessageProblem(logKey: StoredKey): string | null {
  return problemOf(() => logKey.signNow(randomBytes(LONG_MESSAGE_BYTES))) === null
    ? null
    : 'the token does not sign a message of 1 MiB, so use it for the log key only from state machine version 8; webhooks above its limit are not delivered';
}

function removeIfPresent(uri: TokenUri): void {
  try {
    destroyTokenKey({ uri, spki: null });
  } catch (error) {
    if (!(error instanceof TokenError && error.code === 'PKCS11_KEY_MISSING')) throw error;
  }
}

function tryKey(token: TokenUri, key: KeyTrial['key']): KeyTrial {
  const kind: KeyKind = keyKinds[key];
  const problems = new Set<string>();
  const works = (step: string, create: (uri: TokenUri) => StoredKey<TokenCustody>): boolean => {
    const uri = { ...token, object: `taa-trial-${randomBytes(6).toString('hex')}`, id: null };
    const failure = problemOf(() => {
      const stored = proveKey(openTokenKey({ uri, spki: create(uri).spki }));
      if (stored.custody.extractable)
        throw new TokenError('PKCS11_FAILED', 'the token does not state that the key cannot be extracted');
      const limit = key === 'log' ? longMessageProblem(stored) : null;
      if (limit !== null) problems.add(limit);
    });
    if (failure !== null) problems.add(`${step}: ${failure}`);
    const left = problemOf(() => removeIfPresent(uri));
    if (left !== null) problems.add(`destroy: ${keyName(uri)} may be left on the token: ${left}`);
    return failure === null;
  };
  const canGenerate = works('generate', (uri) => generateTokenKey(uri, kind));
  const canImport = works('import', (uri) => importTokenKey(uri, generateKey(kind)));
  return { key, canHold: canGenerate || canImport, canGenerate, canImport, problems: [...problems] };
}

/** @param token the key that it names, if any, is not touched @throws TokenError if the token cannot be reached, or refuses the PIN */
export const tryToken = (token: TokenUri): readonly KeyTrial[] =>
  (['root', 'issuing', 'log'] as const).map((key) => tryKey(token, key));
