/**
 * Loads the user's certificate, private key and trusted roots from files. The key that opens the connection also signs the orders, unless the
 * person signs with a card.
 */

import { createPrivateKey } from 'node:crypto';
import { holdersIn, ownChain } from '#platform/files/certificate-chain.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { certificatesOf, encryptCommand, explainWrongFile } from '#platform/pki/foreign-files.js';
import { readKeyFile, readPassphrase } from '#platform/pki/key-store.js';
import { encodePem } from '#platform/pki/pem.js';
import { softwareSigner, type SynchronousSigner } from '#platform/pki/signer.js';
import { openSigner } from '#platform/pki/signers/index.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { equalBytes } from '#base/bytes.js';
import { parseIdentity, type Identity } from '#evidence/identity.js';
import { parseCertificate, type Certificate } from '#base/x509.js';

export { readPassphrase };

/** Unencrypted keys are for laboratories only: anybody who can read the file can act as that person. */
export const notEncrypted = (file: string): string =>
  `${file} is not encrypted, which only a laboratory allows; give --passphrase-file after you have encrypted it: ${encryptCommand(file)}`;

export interface Person {
  /** Name under which the cluster knows the key. */
  readonly name: string;
  readonly signer: SynchronousSigner;
}

export interface CredentialFiles {
  /** PEM: the cluster's root certificate. */
  readonly ca: string;
  /** PEM: one's own certificate, then authorities below the root, if any. */
  readonly cert: string;
  /** PKCS#8 PEM, mode 0600. */
  readonly key: string;
  /** File with the key's passphrase; null for a key in the clear, which only a laboratory accepts. */
  readonly passphraseFile: string | null;
  /** The key that signs orders, if it is not `key`: a PKCS#11 URI, or a file. */
  readonly signingKey?: string | undefined;
}

export interface Credentials {
  readonly identity: Identity;
  readonly person: Person;
  readonly tls: TlsMaterial;
  /** False only for a key in the clear. */
  readonly isKeyEncrypted: boolean;
}

export class CredentialError extends Error {
  override readonly name = 'CredentialError';
  readonly code = 'CERTIFICATE_MALFORMED';
}

/** @throws CredentialError, KeyFileError, KeyProtectionError, each with its remedy */
export function readCredentials(files: CredentialFiles): Credentials {
  const found = certificatesIn(files.cert);
  const passphrase = files.passphraseFile === null ? null : readPassphrase(files.passphraseFile);
  const key = readKeyFile(files.key, passphrase);
  const pem = encodePem('PRIVATE KEY', key.export({ type: 'pkcs8', format: 'der' }));
  const signer = softwareSigner(createPrivateKey(pem));
  const chain = ownChain(found, signer.spki) ?? found;
  const certificate = parseCertificate(chain[0] as Uint8Array);
  if (!equalBytes(signer.spki, certificate.spki)) {
    throw new CredentialError(
      `${files.key} is not the key of ${files.cert}; name the two files of one person`,
    );
  }
  const identity = identityOf(files.cert, certificate);
  return {
    identity,
    person:
      files.signingKey === undefined
        ? { name: identity.name, signer }
        : cardHolder(identity.name, files.signingKey, passphrase),
    tls: { chain, key: pem, trustAnchors: certificatesIn(files.ca) },
    isKeyEncrypted: passphrase !== null,
  };
}

/** The key is opened when it is first needed, so that a command that only reads asks for neither card nor PIN. */
function cardHolder(name: string, location: string, passphrase: Uint8Array | null): Person {
  let opened: Person['signer'] | undefined;
  return {
    name,
    get signer() {
      return (opened ??= openSigner(location, passphrase));
    },
  };
}

/** The holder's certificate in a file, with the identity that it names. @throws CredentialError */
export function readCertificateFile(file: string): {
  readonly certificate: Certificate;
  readonly identity: Identity;
  /** The other certificates in the file. */
  readonly authorities: readonly Certificate[];
} {
  const all = certificatesIn(file).map(parseCertificate);
  const [holder = all[0] as Certificate, ...others] = holdersIn(all);
  if (others.some(({ spki }) => !equalBytes(spki, holder.spki)))
    throw new CredentialError(`${file} holds the certificates of several holders; leave one of them in it`);
  return {
    certificate: holder,
    identity: identityOf(file, holder),
    authorities: all.filter((each) => each !== holder),
  };
}

/** @param file where the certificate comes from @throws CredentialError */
export function identityOf(file: string, { uris }: Certificate): Identity {
  const [uri] = uris;
  if (uri === undefined || uris.length !== 1) {
    throw new CredentialError(
      `${file} names no identity taa://<cluster>/<role>/<name>; use a certificate of taactl ca issue`,
    );
  }
  return parseIdentity(uri);
}

/**
 * Reads the certificates in a file, which must hold at least one.
 * @throws CredentialError, NamedFileError
 */
export function certificatesIn(file: string): readonly Uint8Array[] {
  const bytes = readNamedFile(file, fileKinds.pem);
  const found = certificatesOf(bytes);
  if (found.length === 0)
    throw new CredentialError(`${file} ${explainWrongFile('certificate', file, bytes)}`);
  return found;
}
