/** Imports a key and its certificate from a PKCS#12 file (.p12, .pfx) into the files that `taactl` uses. */

import { join } from 'node:path';
import { requireIssuer } from '#platform/pki/ca.js';
import { encodePem } from '#platform/pki/pem.js';
import { readPkcs12 } from '#platform/pki/pkcs12.js';
import { equalBytes } from '#base/bytes.js';
import { identityOf } from '../cluster-client/credentials.js';
import { requireFitPassphrase } from './keys/new-passphrase.js';
import { refuseExisting, writeTogether } from './new-files.js';

export interface Pkcs12Import {
  /** The file name, for messages. */
  readonly file: string;
  readonly bytes: Uint8Array;
  /** The passphrase of the PKCS#12 file. */
  readonly filePassphrase: Uint8Array;
  readonly out: string;
  /** Encrypts the new key file; null keeps the key in the clear: laboratories only. */
  readonly passphrase: Uint8Array | null;
  /** For messages. */
  readonly passphraseFile: string;
}

/**
 * Writes `<name>.crt` and `<name>.key`, after the name in the identity of the certificate. That of an authority becomes `ca.crt` and
 * `ca.key`, a directory for `taactl ca issue --authority`.
 * @throws Pkcs12Error, IssueRefusedError, CredentialError, CertificateError, FileExistsError, CliError
 */
export function importPkcs12({
  file,
  bytes,
  filePassphrase,
  out,
  passphrase,
  passphraseFile,
}: Pkcs12Import): {
  readonly certificate: string;
  readonly key: string;
} {
  const contents = readPkcs12(bytes, filePassphrase, file);
  const { key, certificate, authorities } = contents;
  // Check now: by the time the authority is first used, the exporting program may have deleted its copy.
  if (certificate.authority !== null) requireIssuer(certificate);
  const holder = certificate.authority === null ? identityOf(file, certificate) : null;
  // A node's key joins its other keys, and must take their passphrase.
  if (passphrase !== null && holder?.role !== 'node') requireFitPassphrase(passphraseFile, passphrase);
  const name = holder?.name ?? 'ca';
  const files = { certificate: join(out, `${name}.crt`), key: join(out, `${name}.key`) };
  refuseExisting(Object.values(files));
  // Leave out the root: whoever presents a certificate cannot also supply its trust anchor.
  const below = authorities.filter(({ issuer, subject }) => !equalBytes(issuer, subject));
  const chain = [certificate, ...below].map(({ der }) => encodePem('CERTIFICATE', der)).join('');
  writeTogether(
    [
      { file: files.key, key, passphrase },
      { file: files.certificate, contents: chain },
    ],
    out,
  );
  return files;
}
