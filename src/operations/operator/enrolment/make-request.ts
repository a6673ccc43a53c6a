/** The first step when a node or a person joins: generates keys that stay on this machine, and writes a request for the certificate authority. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { KeyKind, SynchronousSigner } from '#platform/pki/signer.js';
import { openSigner, tokenKeyAt } from '#platform/pki/signers/index.js';
import { keyName, parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { readCertificateFile } from '../../cluster-client/credentials.js';
import { CliError, usageError } from '../../cluster-client/errors.js';
import { withNewKeys, type TokenChoice } from '../keys/new-keys.js';
import { requireFitPassphrase } from '../keys/new-passphrase.js';
import { writeTogether } from '../new-files.js';
import {
  encodeNodeRequest,
  encodePersonRequest,
  joinRequestIn,
  requestFingerprint,
  type JoinRequest,
  type NodeDetails,
  type PersonDetails,
} from './join-request.js';
import { ensurePassphrase, requireOwnDirectory, updatePublicFile } from './own-files.js';

export interface MadeRequest {
  /** Path of the public file that goes to the certificate authority. */
  readonly request: string;
  readonly fingerprint: string;
  /** False if keys and request were there already. */
  readonly changed: boolean;
}

export interface KeyPlace {
  readonly directory: string;
  /** Absent: a file in `directory`, which is made with a random passphrase. */
  readonly passphraseFile?: string | undefined;
}

export const REQUEST_SUFFIX = '.csr';

export const nodePassphraseFile = ({ directory, passphraseFile }: KeyPlace): string =>
  passphraseFile ?? join(directory, 'keys.pass');
export const personPassphraseFile = ({ directory, passphraseFile }: KeyPlace, name: string): string =>
  passphraseFile ?? join(directory, `${name}.pass`);

/** @throws CliError usage, and the errors of keys and tokens */
export function requestAsNode(
  details: NodeDetails,
  place: KeyPlace,
  tokens: Readonly<Record<'issuing' | 'log', TokenChoice | undefined>>,
): Promise<MadeRequest> {
  const { directory } = place;
  requireOwnDirectory(directory);
  const other = nodesIn(directory).find((name) => name !== details.name);
  if (other !== undefined)
    throw usageError(
      `${directory} holds the keys of the node ${other}, and keys are never reused; move that directory away, or give another --directory`,
    );
  const keyFile = (name: string): string => join(directory, 'keys', `${name}.key`);
  const passphrase = passphraseOf(keyFile('tls'), nodePassphraseFile(place));
  const isEncrypted = (name: string): boolean =>
    existsSync(keyFile(name)) && tokenKeyAt(keyFile(name)) === null;
  if (!['issuing', 'log', 'tls'].some(isEncrypted))
    requireFitPassphrase(nodePassphraseFile(place), passphrase);
  const pem = encodeNodeRequest(details, {
    issuing: ensureKey(keyFile('issuing'), 'ecdsa-p256', passphrase, tokens.issuing),
    log: ensureKey(keyFile('log'), 'ed25519', passphrase, tokens.log),
    tls: ensureKey(keyFile('tls'), 'ecdsa-p256', passphrase),
  });
  return saveRequest(join(directory, details.name + REQUEST_SUFFIX), pem);
}

/** @param out the folder for the request @throws CliError usage, and the errors of keys */
export function requestAsPerson(details: PersonDetails, place: KeyPlace, out: string): Promise<MadeRequest> {
  requireOwnDirectory(place.directory);
  const keyFile = join(place.directory, `${details.name}.key`);
  const passphraseFile = personPassphraseFile(place, details.name);
  const passphrase = passphraseOf(keyFile, passphraseFile);
  if (!existsSync(keyFile)) requireFitPassphrase(passphraseFile, passphrase);
  const key = ensureKey(keyFile, 'ecdsa-p256', passphrase);
  return saveRequest(join(out, details.name + REQUEST_SUFFIX), encodePersonRequest(details, key));
}

/** The names of the nodes that have left a request or a certificate in a directory. */
function nodesIn(directory: string): readonly string[] {
  const files = existsSync(directory) ? readdirSync(directory) : [];
  return files.flatMap((file) => {
    const path = join(directory, file);
    if (file === 'tls.crt') return readCertificateFile(path).identity.name;
    return file.endsWith(REQUEST_SUFFIX) ? (savedRequest(path)?.name ?? []) : [];
  });
}

/** A new passphrase could not open a key that exists. */
export function passphraseOf(keyFile: string, passphraseFile: string): Uint8Array {
  if (existsSync(keyFile) && !existsSync(passphraseFile))
    throw usageError(
      `${keyFile} exists, but ${passphraseFile} does not; name its passphrase with --passphrase-file`,
    );
  return ensurePassphrase(passphraseFile);
}

/** Opens the key in a file, or makes it if there is none. */
export function ensureKey(
  file: string,
  kind: KeyKind,
  passphrase: Uint8Array,
  token?: TokenChoice,
): SynchronousSigner {
  if (existsSync(file)) {
    if (token !== undefined) requireOnToken(file, token);
    return openSigner(file, passphrase);
  }
  return withNewKeys(passphrase, (newKey) => {
    const made = newKey(file, kind, token);
    writeTogether([made.file], dirname(file));
    return made.signer;
  });
}

/** Otherwise the operator would believe that an earlier key is on the token that they have named now. */
function requireOnToken(file: string, { uri }: TokenChoice): void {
  const present = tokenKeyAt(file);
  if (present === null)
    throw usageError(`${file} exists and is not on a token; move it there with taactl key import`);
  if (keyName(present.uri) !== keyName(parseTokenUri(uri)))
    throw usageError(
      `${file} exists and refers to ${keyName(present.uri)}; give that URI, or remove the file if its key was never certified`,
    );
}

/** Signatures differ each time, so a request that says the same is kept as it is. */
async function saveRequest(file: string, pem: string): Promise<MadeRequest> {
  const request = joinRequestIn(file, Buffer.from(pem)) as JoinRequest;
  const changed = !isDeepStrictEqual(savedRequest(file), request) && (await updatePublicFile(file, pem));
  return { request: file, fingerprint: requestFingerprint(request), changed };
}

/** Null if the file is missing or damaged. */
export function savedRequest(file: string): JoinRequest | null {
  try {
    return existsSync(file) ? joinRequestIn(file, readFileSync(file)) : null;
  } catch (error) {
    if (error instanceof CliError) return null;
    throw error;
  }
}
