/**
 * Opens a running node's issuing key (for audit certificates) and log key (for node commands and checkpoints). Each is in a file, or on a
 * PKCS#11 token that is reached through a child process.
 */
import { createPrivateKey } from 'node:crypto';
import { join } from 'node:path';
import type { KeyInUse } from '#state-machine/members/node-report.js';
import type { SignatureAlgorithm } from '#base/crypto.js';
import { keyAlgorithm } from '#base/x509.js';
import { KeyFileError, type KeyStore } from '#platform/pki/key-store.js';
import { softwareSigner, type SignDone } from '#platform/pki/signer.js';
import { TokenConnection } from '#platform/pki/signers/pkcs11/connection.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import {
  fromBase64,
  toBase64,
  type Operation,
  type TokenRequest,
} from '#platform/pki/signers/pkcs11/protocol.js';
import { readKeyReference, type TokenKeyName } from '#platform/pki/signers/pkcs11/reference.js';
import { formatTokenUri, tokenName } from '#platform/pki/signers/pkcs11/uri.js';
import type { NodeConfig } from '../config/index.js';
import { operatorMessage } from '#platform/program/failure.js';

export type SigningKeyName = 'issuing' | 'issuing.next' | 'log';

/** Where a key is, in a form that can be passed between threads. */
export type KeySource = { readonly pem: string; readonly spki: Uint8Array } | TokenKeyName;

export const algorithmOf = (name: SigningKeyName): SignatureAlgorithm =>
  name === 'log' ? 'ed25519' : 'ecdsa-p256-sha256';

export const rejectedPinsFile = ({ dataDirectory }: Pick<NodeConfig, 'dataDirectory'>): string =>
  join(dataDirectory, 'rejected-pins');

/** It never touches a token, so a node starts while its token is away. @throws KeyFileError, KeyProtectionError, TokenError */
export function readKeySource(config: NodeConfig['keys'], files: KeyStore, name: SigningKeyName): KeySource {
  const file = join(config.directory, `${name}.key`);
  const configured = name === 'issuing.next' ? undefined : config[name];
  const onToken = configured === undefined ? readKeyReference(file) : { uri: configured, spki: null };
  const source = onToken ?? { pem: files.tlsKey(name), spki: files.signer(name).spki };
  if (source.spki !== null && keyAlgorithm(source.spki) !== algorithmOf(name))
    throw new KeyFileError(
      'KEY_TYPE',
      `${file} is a key for ${keyAlgorithm(source.spki)}, but one for ${algorithmOf(name)} is needed; put the right key there`,
    );
  if (onToken === null || config.pinFile === undefined) return source;
  return { ...onToken, uri: { ...onToken.uri, pinSource: { file: config.pinFile } } };
}

export type KeyPlace = Pick<KeyInUse, 'place' | 'imported' | 'extractable'>;

export interface SigningKey {
  /** Null for a URI without a public key, until the token has answered. */
  readonly spki: Uint8Array | null;
  /** Names the token; null for a key in a file. */
  readonly token: string | null;
  sign(message: Uint8Array, done: SignDone): void;
  /** Where this process has the key, and what the token says about it if it has the expected key. Never rejects. */
  place(expected: Uint8Array): Promise<KeyPlace>;
  /** Destroys the key on its token; does nothing for a key in a file. */
  destroyOnToken(): Promise<void>;
}

/** Opens signing keys. Keys on one token share a signer process, and without such a key there is none. */
export class SigningKeys {
  readonly #config: Pick<NodeConfig, 'dataDirectory'>;
  readonly #connections = new Map<string, TokenConnection>();
  /** By URI: the public keys that tokens have shown. */
  readonly #learned = new Map<string, Uint8Array>();

  constructor(config: Pick<NodeConfig, 'dataDirectory'>) {
    this.#config = config;
  }

  open(name: SigningKeyName, source: KeySource): SigningKey {
    if ('uri' in source) return this.#onToken(algorithmOf(name), source);
    return {
      ...softwareSigner(createPrivateKey(source.pem)),
      token: null,
      place: () => Promise.resolve({ place: 'file' }),
      destroyOnToken: () => Promise.resolve(),
    };
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  #onToken(algorithm: SignatureAlgorithm, { uri, spki: given }: TokenKeyName): SigningKey {
    const token = `${uri.module} ${tokenName(uri)}`;
    const connection = this.#connections.get(token) ?? new TokenConnection();
    this.#connections.set(token, connection);
    const name = formatTokenUri(uri);
    const spki = (): Uint8Array | null => given ?? this.#learned.get(name) ?? null;
    const request = (operation: Operation): TokenRequest => ({
      operation,
      uri,
      algorithm,
      spki: given === null ? undefined : toBase64(given),
      rejectedPinsFile: rejectedPinsFile(this.#config),
    });
    return {
      get spki() {
        return spki();
      },
      token,
      sign: (message, done) =>
        connection.request(request({ kind: 'sign', message: toBase64(message) }), (result) => {
          if (result instanceof TokenError) {
            done(new Error(operatorMessage(result)));
            return;
          }
          if (given === null) this.#learned.set(name, fromBase64(result.spki));
          done(null, fromBase64(result.signature));
        }),
      place: (expected) =>
        new Promise((resolve) => {
          connection.request({ ...request({ kind: 'describe' }), spki: toBase64(expected) }, (result) => {
            const custody = result instanceof TokenError ? undefined : result.custody;
            resolve({ place: 'token', imported: custody?.imported, extractable: custody?.extractable });
          });
        }),
      destroyOnToken: () => destroy(request({ kind: 'destroy' })),
    };
  }
}

/** In a signer process of its own, because the session that signs is read-only. A key that is gone already is no error. */
function destroy(request: TokenRequest): Promise<void> {
  const connection = new TokenConnection();
  return new Promise((resolve, reject) => {
    connection.request(request, (result) => {
      connection.close();
      if (result instanceof TokenError && result.code !== 'PKCS11_KEY_MISSING') reject(result);
      else resolve();
    });
  });
}
