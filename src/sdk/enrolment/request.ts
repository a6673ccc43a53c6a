/** The first step of enrolment: the TSA makes its private key, and a certificate request (PKCS#10, RFC 2986) for the TAA's operator. */

import { generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { existsSync } from 'node:fs';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodeCertificateRequest } from '#base/certificate-request.js';
import { oids } from '#base/oids.js';
import { encryptPrivateKey, faultOfNewPassphrase } from '#platform/files/encrypted-key.js';
import { isIdentityName } from '#evidence/identity.js';
import type { Units } from '#evidence/moment/units.js';
import { SdkError } from '../errors.js';
import { pemOf, parsePrivateKey, spkiOf } from '../tls.js';
import { parseUnits, type UnitFiles } from '../units.js';
import { warnOfUnknown, type Names } from '../unknown-names.js';
import { createSecret, filesIn, readText, replaceFile } from './files.js';

/** The options of `requestEnrolment`. */
export interface RequestOptions {
  /** Where the TSA keeps its key and, later, its enrolment. Created if it is missing. */
  readonly directory: string;
  /** The name of this TSA in the cluster, for example `tsa-1`. It stays in the TAA's records for good. */
  readonly name: string;
  /** The certificates with which the TSA signs tokens. The operator registers them with the TSA; without one, no token gets a Yes. */
  readonly units?: UnitFiles;
  /**
   * Encrypts the new key, or opens the existing one. A new key takes no weak passphrase, such as one of fewer than 15 characters. Default: the
   * key is protected by its file mode alone.
   */
  readonly passphrase?: string;
}

const optionNames: Names<RequestOptions> = { directory: true, name: true, units: true, passphrase: true };

/** The result of `requestEnrolment`: the key, and the request to send to the TAA's operator. */
export interface EnrolmentRequest {
  /** Path of the private key, which never leaves this machine. */
  readonly key: string;
  /** Path of the certificate request: send this file to the operator of the TAA. */
  readonly request: string;
  /** SHA-256 of the public key, in hexadecimal. The operator sees the same: compare it by another channel. */
  readonly fingerprint: string;
  /** False if the directory had a key already, which was kept. */
  readonly created: boolean;
}

/**
 * Makes an ECDSA P-256 key and a certificate request for it. An existing key is never replaced, so the call can be repeated.
 * @throws SdkError OPTIONS_INVALID, CREDENTIAL_INVALID for an existing key that cannot be used, or STORE_UNUSABLE
 */
export function requestEnrolment(options: RequestOptions): EnrolmentRequest {
  warnOfUnknown('option', 'requestEnrolment()', Object.keys(options), optionNames);
  const { directory, name, passphrase, units = [] } = options;
  requireName(name);
  const certificates = parseUnits(units);
  if (passphrase === '') throw new SdkError('OPTIONS_INVALID', '`passphrase` is empty');
  const files = filesIn(directory);
  const created = !existsSync(files.key);
  const fault = created && passphrase !== undefined ? faultOfNewPassphrase(passphrase) : null;
  if (fault !== null)
    throw new SdkError(
      'OPTIONS_INVALID',
      `\`passphrase\` ${fault}. A random one will do: head -c 32 /dev/urandom | base64`,
    );
  const key = created ? createKey(files.key, passphrase) : existingKey(files.key, passphrase);
  replaceFile(files.request, pemOf(certificateRequest(name, key, certificates), 'CERTIFICATE REQUEST'));
  return { key: files.key, request: files.request, fingerprint: hexOf(sha256(spkiOf(key))), created };
}

/** A JavaScript program may leave it out. */
function requireName(name: unknown): void {
  if (typeof name === 'string' && isIdentityName(name)) return;
  const rule = "up to 64 lower-case letters, digits, '.', '_' and '-', with a letter or digit at each end";
  throw new SdkError('OPTIONS_INVALID', `the name ${JSON.stringify(name)} must consist of ${rule}`);
}

function createKey(file: string, passphrase: string | undefined): KeyObject {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const plain = privateKey.export({ type: 'pkcs8', format: 'der' });
  createSecret(
    file,
    passphrase === undefined
      ? pemOf(plain, 'PRIVATE KEY')
      : pemOf(encryptPrivateKey(plain, Buffer.from(passphrase)), 'ENCRYPTED PRIVATE KEY'),
  );
  return privateKey;
}

function existingKey(file: string, passphrase: string | undefined): KeyObject {
  const pem = readText(file, 'CREDENTIAL_INVALID');
  // Otherwise the caller would believe that the key is encrypted.
  if (passphrase !== undefined && !pem.includes('ENCRYPTED'))
    throw new SdkError('OPTIONS_INVALID', `a passphrase is given, but ${file} exists and is not encrypted`);
  const key = parsePrivateKey(pem, passphrase);
  if (key.asymmetricKeyDetails?.namedCurve === 'prime256v1') return key;
  throw new SdkError(
    'OPTIONS_INVALID',
    `${file} exists and is not an ECDSA P-256 key: name another directory`,
  );
}

/** The units are a signed attribute, so the fingerprint of the key vouches for them too. */
function certificateRequest(name: string, key: KeyObject, units: Units): Uint8Array {
  const attribute = { type: oids.userCertificate, values: units };
  return encodeCertificateRequest({ commonName: name, spki: spkiOf(key), attribute }, (info) =>
    sign('sha256', info, key),
  );
}
