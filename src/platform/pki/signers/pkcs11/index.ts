/**
 * Operations on the keys of a PKCS#11 token, for command-line programs. Each operation runs in a child process of its own while the caller
 * waits, and throws TokenError if it fails.
 */

import { spawnSync } from 'node:child_process';
import type { KeyObject } from 'node:crypto';
import { nodeVerifier } from '#base/crypto.js';
import { keyAlgorithm } from '#base/x509.js';
import { spkiOf, synchronousSigner, type KeyKind } from '../../signer.js';
import type { StoredKey, TokenCustody } from '../stored-key.js';
import { TokenError } from './errors.js';
import {
  ANSWER_DESCRIPTOR,
  decodeAnswer,
  fromBase64,
  PROBE,
  signerProcessFile,
  toBase64,
  type Operation,
  type TokenRequest,
  type TokenResult,
} from './protocol.js';
import type { TokenKeyName } from './reference.js';
import { askForPin } from './terminal-pin.js';
import { keyName, tokenName, type TokenUri } from './uri.js';

/** Long enough to type a PIN on a reader's keypad, or to touch a security key. */
const TIMEOUT_MS = 60_000;

/** What a caller adds to a request. */
export type TokenOptions = Pick<TokenRequest, 'algorithm' | 'rejectedPinsFile'>;

/** PINs that were typed and accepted, by token, so that one command asks once. */
const typedPins = new Map<string, string>();

function runSignerProcess(request: TokenRequest): TokenResult | TokenError {
  const { output, error, signal, status } = spawnSync(process.execPath, [signerProcessFile()], {
    input: `${JSON.stringify(request)}\n`,
    stdio: ['pipe', 'ignore', 'inherit', 'pipe'],
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  // Null if the process could not be started. An answer counts even if the library crashed afterwards, while it was unloaded.
  const line = (output as typeof output | null)?.[ANSWER_DESCRIPTOR] ?? '';
  if (line !== '') return decodeAnswer(line);
  const end =
    error === undefined ? `ended with ${signal ?? `status ${status}`}` : `failed (${error.message})`;
  return new TokenError(
    'PKCS11_FAILED',
    `the signer process for ${keyName(request.uri)} ${end} before it answered; check the token and its library ${request.uri.module}`,
  );
}

function perform(operation: Operation, { uri, spki }: TokenKeyName, options: TokenOptions = {}): TokenResult {
  const token = `${uri.module} ${tokenName(uri)}`;
  const request = { ...options, operation, uri, spki: spki === null ? undefined : toBase64(spki) };
  let pin = uri.pinSource === null ? typedPins.get(token) : undefined;
  let result = runSignerProcess({ ...request, pin });
  if (result instanceof TokenError && result.code === 'PKCS11_PIN_MISSING' && uri.pinSource === null) {
    const typed = askForPin(`PIN of ${tokenName(uri)}: `);
    if (typed === null) throw result;
    if (typed.length === 0)
      throw new TokenError('PKCS11_PIN_MISSING', 'no PIN was typed, and none was tried; repeat the command');
    pin = toBase64(typed);
    result = runSignerProcess({ ...request, pin });
  }
  if (result instanceof TokenError && result.code === 'PKCS11_PIN_WRONG') typedPins.delete(token);
  else if (pin !== undefined) typedPins.set(token, pin);
  if (result instanceof TokenError) throw result;
  return result;
}

function storedKey(uri: TokenUri, result: TokenResult, options?: TokenOptions): StoredKey<TokenCustody> {
  const spki = fromBase64(result.spki);
  const signNow = (message: Uint8Array): Uint8Array => {
    const answer = perform({ kind: 'sign', message: toBase64(message) }, { uri, spki }, options);
    const signature = fromBase64(answer.signature);
    if (nodeVerifier.verify(keyAlgorithm(spki), spki, message, signature)) return signature;
    throw new TokenError(
      'PKCS11_FAILED',
      `the signature of ${keyName(uri)} does not verify with the public key beside it; check the token`,
    );
  };
  return { ...synchronousSigner(spki, signNow), custody: result.custody };
}

export const openTokenKey = (name: TokenKeyName, options?: TokenOptions): StoredKey<TokenCustody> =>
  storedKey(name.uri, perform({ kind: 'describe' }, name, options), options);

/** Makes the key sign, because a token may list a key that it cannot use. */
export function proveKey<Key extends StoredKey>(key: Key): Key {
  key.signNow(PROBE);
  return key;
}

export const generateTokenKey = (uri: TokenUri, keyKind: KeyKind): StoredKey<TokenCustody> =>
  storedKey(uri, perform({ kind: 'generate', keyKind }, { uri, spki: null }));

export function importTokenKey(uri: TokenUri, key: KeyObject): StoredKey<TokenCustody> {
  const operation = { kind: 'import', key: key.export({ format: 'jwk' }) } as const;
  return proveKey(storedKey(uri, perform(operation, { uri, spki: spkiOf(key) })));
}

export function destroyTokenKey(name: TokenKeyName): void {
  perform({ kind: 'destroy' }, name);
}
