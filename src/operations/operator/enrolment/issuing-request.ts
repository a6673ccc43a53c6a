/** Generates a node's next key for signing audit certificates (its *issuing key*), and the certificate request. The key stays at the node's site. */

import { accessSync, constants, existsSync } from 'node:fs';
import { join } from 'node:path';
import { encodeCertificateRequest } from '#base/certificate-request.js';
import { codeOf } from '#base/thrown.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { encodePem } from '#platform/pki/pem.js';
import { openSigner } from '#platform/pki/signers/index.js';
import { readCertificateFile } from '../../cluster-client/credentials.js';
import { usageError } from '../../cluster-client/errors.js';
import { publicKeyIn } from '../issuing.js';
import type { TokenChoice } from '../keys/new-keys.js';
import { certificateRequestIn } from './certificate-request.js';
import { requestFingerprint } from './join-request.js';
import {
  ensureKey,
  nodePassphraseFile,
  passphraseOf,
  REQUEST_SUFFIX,
  type KeyPlace,
  type MadeRequest,
} from './make-request.js';
import { requireOwnDirectory, updatePublicFile } from './own-files.js';

const NAME_SUFFIX = '-issuing';

/** A next key that exists is kept, because its certificate may be on its way. @throws CliError usage, and the errors of keys and tokens */
export async function requestIssuingKey(place: KeyPlace, token?: TokenChoice): Promise<MadeRequest> {
  const { directory } = place;
  requireOwnDirectory(directory);
  const certificate = join(directory, 'tls.crt');
  const tlsKey = join(directory, 'keys', 'tls.key');
  const nextKey = join(directory, 'keys', 'issuing.next.key');
  if (!existsSync(certificate) || !existsSync(tlsKey))
    throw usageError(
      `${directory} holds no node with tls.crt and keys/tls.key; run this at the site as "sudo -u taad taactl …", or give --directory`,
    );
  requireWritable(join(directory, 'keys'));
  const commonName = readCertificateFile(certificate).identity.name + NAME_SUFFIX;
  const passphrase = passphraseOf(tlsKey, nodePassphraseFile(place));
  // The node opens all its keys with one passphrase, so a wrong one must be refused before it protects the new key.
  openSigner(tlsKey, passphrase);
  const changed = !existsSync(nextKey);
  const key = ensureKey(nextKey, 'ecdsa-p256', passphrase, token);
  const request = join(directory, commonName + REQUEST_SUFFIX);
  const der = encodeCertificateRequest({ commonName, spki: key.spki }, (info) => key.signNow(info));
  await updatePublicFile(request, encodePem('CERTIFICATE REQUEST', der));
  return { request, fingerprint: requestFingerprint(key), changed };
}

function requireWritable(keys: string): void {
  try {
    accessSync(keys, constants.W_OK);
  } catch (cause) {
    if (codeOf(cause) !== 'EROFS') throw cause;
    throw usageError(
      `${keys} is mounted read-only, so the node can neither get a new key nor destroy the old one; in Kubernetes, move the files of the Secret to the machine, as docs/guides/containers.md has them`,
      { cause },
    );
  }
}

/**
 * The key to certify, from a request or a public key. An order for a key that the node does not issue with would stop its audits.
 * @throws CliError usage, CredentialError, NamedFileError
 */
export function issuingKeyIn(file: string, node: string): Uint8Array {
  const request = certificateRequestIn(file, readNamedFile(file, fileKinds.pem));
  if (request === null) return publicKeyIn(file);
  const { spki, commonName, joinDetails } = request;
  if (joinDetails !== null)
    throw usageError(
      `${file} is a request to join, and holds no new issuing key; make one at the site with taactl node request-issuing`,
    );
  if (commonName?.endsWith(NAME_SUFFIX) === true && commonName !== node + NAME_SUFFIX)
    throw usageError(
      `${file} is the request of ${JSON.stringify(commonName.slice(0, -NAME_SUFFIX.length))}, not of ${node}; correct --name`,
    );
  return spki;
}
