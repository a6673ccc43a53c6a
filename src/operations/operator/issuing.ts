/**
 * Manages the cluster's certificate authority, a directory with `ca.crt` and `ca.key`. It issues a key and certificate for a person or a
 * TSA, and a node's three keys with the public file for the genesis.
 *
 * Invariant: nothing that exists is overwritten, and a key is on disk, durable and protected, before its certificate.
 */

import { createPublicKey } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ownChain } from '#platform/files/certificate-chain.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { createRoot, openAuthority, type CertificateAuthority } from '#platform/pki/ca.js';
import { explainWrongFile } from '#platform/pki/foreign-files.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { rawEd25519, spkiOf } from '#platform/pki/signer.js';
import { isTokenUri, openSigner, tokenKeyAt } from '#platform/pki/signers/index.js';
import { formatIdentity, type Identity } from '#evidence/identity.js';
import type { MemberRole } from '#evidence/members/membership.js';
import { certificateRequestIn } from './enrolment/certificate-request.js';
import { certificatesIn, CredentialError } from '../cluster-client/credentials.js';
import { refuseExisting, writeTogether, type NewFile } from './new-files.js';
import { withNewKeys, type NewKey, type TokenChoice } from './keys/new-keys.js';
import { DAY_S } from '#base/time/types.js';

export interface AuthorityRequest {
  readonly directory: string;
  readonly commonName: string;
  readonly organization: string | null;
  readonly years: number;
  /** Null keeps the key in the clear: laboratories only. */
  readonly passphrase: Uint8Array | null;
  /** Absent: the key is a file. */
  readonly rootKey?: TokenChoice | undefined;
}

/** Makes a root with an ECDSA P-384 key. @throws FileExistsError */
export function initAuthority(request: AuthorityRequest): {
  readonly certificate: string;
  readonly key: string;
} {
  const files = authorityFiles(request.directory);
  refuseExisting(Object.values(files));
  const now = nowSeconds();
  withNewKeys(request.passphrase, (newKey) => {
    const key = newKey(files.key, 'ecdsa-p384', request.rootKey);
    const certificate = createRoot(
      {
        commonName: request.commonName,
        ...(request.organization === null ? {} : { organization: request.organization }),
        notBefore: now,
        notAfter: now + request.years * 365 * DAY_S,
      },
      key.signer,
    );
    writeTogether(
      [key.file, { file: files.certificate, contents: encodePem('CERTIFICATE', certificate) }],
      request.directory,
    );
  });
  return files;
}

const authorityFiles = (directory: string) => ({
  certificate: join(directory, 'ca.crt'),
  key: join(directory, 'ca.key'),
});

/** Whether the root's key is on a token, and so needs no passphrase. */
export const isAuthorityOnToken = (directory: string, key = authorityFiles(directory).key): boolean =>
  isTokenUri(key) || (existsSync(key) && tokenKeyAt(key) !== null);

/**
 * @param key file or PKCS#11 URI of the root's key
 * @throws KeyFileError, KeyProtectionError, TokenError, CredentialError
 */
export function openAuthorityDirectory(
  directory: string,
  passphrase: Uint8Array | null,
  key = authorityFiles(directory).key,
): CertificateAuthority {
  const files = authorityFiles(directory);
  const signer = openSigner(key, passphrase);
  const found = certificatesIn(files.certificate);
  const [certificate] = ownChain(found, signer.spki) ?? found;
  return openAuthority(certificate as Uint8Array, signer);
}

export interface HolderRequest {
  readonly authority: CertificateAuthority;
  readonly identity: Identity;
  readonly out: string;
  readonly days: number;
  readonly passphrase: Uint8Array | null;
  /** SubjectPublicKeyInfo of a key made elsewhere; null makes one here. */
  readonly spki: Uint8Array | null;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
}

interface Issued {
  readonly certificate: string;
  /** Path of the key file; null if the key was generated elsewhere. */
  readonly key: string | null;
}

/** A certificate for a person or a TSA, or a new one for the TLS key of a node. @throws FileExistsError, IssueRefusedError */
export const issueHolder = (request: HolderRequest): Issued => issueAs(request.identity.name, 'tls', request);

/** A new certificate for the issuing key of a node, or for a new key. @throws FileExistsError, IssueRefusedError */
export const issueIssuer = (
  request: Omit<HolderRequest, 'dnsNames' | 'ipAddresses'>,
  token?: TokenChoice,
): Issued =>
  issueAs(
    `${request.identity.name}-issuing`,
    'statement',
    { ...request, dnsNames: [], ipAddresses: [] },
    token,
  );

function issueAs(
  name: string,
  purpose: 'tls' | 'statement',
  request: HolderRequest,
  token?: TokenChoice,
): Issued {
  const { authority, identity, out, days, passphrase, dnsNames, ipAddresses } = request;
  const certificateFile = join(out, `${name}.crt`);
  const keyFile = join(out, `${name}.key`);
  refuseExisting([certificateFile, ...(request.spki === null ? [keyFile] : [])]);
  const certify = (spki: Uint8Array): NewFile => ({
    file: certificateFile,
    contents: encodePem(
      'CERTIFICATE',
      authority.issue({ identity, purpose, spki, dnsNames, ipAddresses, ...validity(days) }),
    ),
  });
  if (request.spki !== null) {
    writeTogether([certify(request.spki)], out);
    return { certificate: certificateFile, key: null };
  }
  withNewKeys(passphrase, (newKey) => {
    const { signer, file } = newKey(keyFile, 'ecdsa-p256', token);
    writeTogether([file, certify(signer.spki)], out);
  });
  return { certificate: certificateFile, key: keyFile };
}

export interface NodeRequest {
  readonly authority: CertificateAuthority;
  readonly identity: Identity;
  readonly site: string;
  /** `standby` only for members that are ordered in later. */
  readonly kind: MemberRole;
  readonly out: string;
  readonly days: number;
  readonly passphrase: Uint8Array | null;
  readonly dnsNames: readonly string[];
  readonly ipAddresses: readonly string[];
  /** Absent: the key is a file, as the TLS key always is. */
  readonly issuingKey?: TokenChoice | undefined;
  readonly logKey?: TokenChoice | undefined;
}

export interface IssuedNode {
  readonly keys: string;
  readonly tlsCertificate: string;
  /** Path of `member.yaml`, the public input for the genesis. */
  readonly member: string;
}

/** A node's keys and certificates: `keys/`, `tls.crt`, `member.yaml`. @throws FileExistsError, IssueRefusedError */
export function issueNode(request: NodeRequest): IssuedNode {
  const { out } = request;
  const files = {
    keys: join(out, 'keys'),
    tlsCertificate: join(out, 'tls.crt'),
    member: join(out, 'member.yaml'),
  };
  refuseExisting(Object.values(files));
  withNewKeys(request.passphrase, (newKey) =>
    writeNode(request, files, {
      tls: newKey(join(files.keys, 'tls.key'), 'ecdsa-p256'),
      issuing: newKey(join(files.keys, 'issuing.key'), 'ecdsa-p256', request.issuingKey),
      log: newKey(join(files.keys, 'log.key'), 'ed25519', request.logKey),
    }),
  );
  return files;
}

function writeNode(
  request: NodeRequest,
  files: IssuedNode,
  made: Readonly<Record<'tls' | 'issuing' | 'log', NewKey>>,
): void {
  const { authority, identity } = request;
  const period = validity(request.days);
  // Issued before anything is written, so that a refusal leaves nothing behind.
  const tls = authority.issue({
    identity,
    purpose: 'tls',
    spki: made.tls.signer.spki,
    dnsNames: request.dnsNames,
    ipAddresses: request.ipAddresses,
    ...period,
  });
  const issuing = authority.issue({
    identity,
    purpose: 'statement',
    spki: made.issuing.signer.spki,
    ...period,
  });
  const member = memberFields({
    ...request,
    tlsKey: made.tls.signer.spki,
    logKey: made.log.signer.spki,
    issuingCertificate: issuing,
  });
  writeTogether(
    [
      ...Object.values(made).map(({ file }) => file),
      { file: files.tlsCertificate, contents: encodePem('CERTIFICATE', tls) },
      { file: files.member, contents: stringify(member) },
    ],
    files.keys,
  );
}

/** What `member.yaml` holds. The keys are given as DER SubjectPublicKeyInfo. */
export const memberFields = (
  node: Pick<NodeRequest, 'identity' | 'site' | 'kind'> &
    Readonly<Record<'tlsKey' | 'logKey' | 'issuingCertificate', Uint8Array>>,
): Readonly<Record<string, string>> => ({
  identity: formatIdentity(node.identity),
  site: node.site,
  kind: node.kind,
  tlsKey: Buffer.from(node.tlsKey).toString('base64'),
  logKey: Buffer.from(rawEd25519(node.logKey)).toString('base64'),
  issuingCertificate: encodePem('CERTIFICATE', node.issuingCertificate),
});

/** SubjectPublicKeyInfo in a PEM file. @throws CredentialError, NamedFileError */
export function publicKeyIn(file: string): Uint8Array {
  const bytes = readNamedFile(file, fileKinds.pem);
  const request = certificateRequestIn(file, bytes);
  if (request !== null) return request.spki;
  const [der, another] = pemContents(textOf(bytes), 'PUBLIC KEY');
  if (der === undefined) throw new CredentialError(`${file} ${explainWrongFile('publicKey', file, bytes)}`);
  if (another !== undefined)
    throw new CredentialError(`${file} holds several public keys; leave the right one in it`);
  try {
    return spkiOf(createPublicKey({ key: Buffer.from(der), format: 'der', type: 'spki' }));
  } catch (cause) {
    throw new CredentialError(`${file} holds no usable public key: ${(cause as Error).message}`, { cause });
  }
}

export function validity(days: number): { readonly notBefore: number; readonly notAfter: number } {
  const now = nowSeconds();
  return { notBefore: now, notAfter: now + days * DAY_S };
}

const nowSeconds = (): number => Math.floor(Date.now() / 1000);
