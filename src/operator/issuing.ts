/**
 * Manages the cluster's certificate authority, a directory with `ca.crt` and `ca.key`. It issues a key and certificate for a person or a
 * TSA, and a node's three keys with the public file for the genesis.
 *
 * Invariant: nothing that exists is overwritten, and a key is on disk, durable and protected, before its certificate.
 */

import { createPublicKey } from 'node:crypto';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { ownChain } from '../files/certificate-chain.js';
import { fileKinds, readNamedFile, textOf } from '../files/named-file.js';
import { createRoot, openAuthority, type CertificateAuthority } from '../pki/ca.js';
import { explainWrongFile } from '../pki/foreign-files.js';
import { readKeyFile } from '../pki/key-store.js';
import { encodePem, pemContents } from '../pki/pem.js';
import { generateKey, rawEd25519, softwareSigner, spkiOf } from '../pki/signer.js';
import { formatIdentity, type Identity } from '../verify/identity.js';
import type { MemberRole } from '../verify/members/membership.js';
import { certificateRequestIn } from './enrolment/certificate-request.js';
import { certificatesIn, CredentialError } from './credentials.js';
import { refuseExisting, writeTogether } from './new-files.js';
import { DAY_S } from '../time/types.js';

export interface AuthorityRequest {
  readonly directory: string;
  readonly commonName: string;
  readonly organization: string | null;
  readonly years: number;
  /** Null keeps the key in the clear: laboratories only. */
  readonly passphrase: Uint8Array | null;
}

/** Makes a root with an ECDSA P-384 key. @throws FileExistsError */
export function initAuthority(request: AuthorityRequest): {
  readonly certificate: string;
  readonly key: string;
} {
  const files = authorityFiles(request.directory);
  refuseExisting(Object.values(files));
  const now = nowSeconds();
  const key = generateKey('ecdsa-p384');
  const certificate = createRoot(
    {
      commonName: request.commonName,
      ...(request.organization === null ? {} : { organization: request.organization }),
      notBefore: now,
      notAfter: now + request.years * 365 * DAY_S,
    },
    softwareSigner(key),
  );
  writeTogether(
    [
      { file: files.key, key, passphrase: request.passphrase },
      { file: files.certificate, contents: encodePem('CERTIFICATE', certificate) },
    ],
    request.directory,
  );
  return files;
}

const authorityFiles = (directory: string) => ({
  certificate: join(directory, 'ca.crt'),
  key: join(directory, 'ca.key'),
});

/** @throws KeyFileError, KeyProtectionError, CredentialError */
export function openAuthorityDirectory(
  directory: string,
  passphrase: Uint8Array | null,
): CertificateAuthority {
  const files = authorityFiles(directory);
  const signer = softwareSigner(readKeyFile(files.key, passphrase));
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
export const issueIssuer = (request: Omit<HolderRequest, 'dnsNames' | 'ipAddresses'>): Issued =>
  issueAs(`${request.identity.name}-issuing`, 'statement', { ...request, dnsNames: [], ipAddresses: [] });

function issueAs(name: string, purpose: 'tls' | 'statement', request: HolderRequest): Issued {
  const { authority, identity, out, days, passphrase, dnsNames, ipAddresses } = request;
  const certificateFile = join(out, `${name}.crt`);
  const keyFile = join(out, `${name}.key`);
  refuseExisting([certificateFile, ...(request.spki === null ? [keyFile] : [])]);
  const made = request.spki === null ? generateKey('ecdsa-p256') : null;
  const certificate = authority.issue({
    identity,
    purpose,
    spki: request.spki ?? spkiOf(made as NonNullable<typeof made>),
    dnsNames,
    ipAddresses,
    ...validity(days),
  });
  writeTogether(
    [
      ...(made === null ? [] : [{ file: keyFile, key: made, passphrase }]),
      { file: certificateFile, contents: encodePem('CERTIFICATE', certificate) },
    ],
    out,
  );
  return { certificate: certificateFile, key: made === null ? null : keyFile };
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
}

export interface IssuedNode {
  readonly keys: string;
  readonly tlsCertificate: string;
  /** Path of `member.yaml`, the public input for the genesis. */
  readonly member: string;
}

/** A node's keys and certificates: `keys/`, `tls.crt`, `member.yaml`. @throws FileExistsError, IssueRefusedError */
export function issueNode(request: NodeRequest): IssuedNode {
  const { authority, identity, out } = request;
  const files = {
    keys: join(out, 'keys'),
    tlsCertificate: join(out, 'tls.crt'),
    member: join(out, 'member.yaml'),
  };
  refuseExisting(Object.values(files));
  const made = {
    tls: generateKey('ecdsa-p256'),
    issuing: generateKey('ecdsa-p256'),
    log: generateKey('ed25519'),
  };
  const period = validity(request.days);
  // Issued before anything is written, so that a refusal leaves nothing behind.
  const tls = authority.issue({
    identity,
    purpose: 'tls',
    spki: spkiOf(made.tls),
    dnsNames: request.dnsNames,
    ipAddresses: request.ipAddresses,
    ...period,
  });
  const issuing = authority.issue({
    identity,
    purpose: 'statement',
    spki: spkiOf(made.issuing),
    ...period,
  });
  const logKey = rawEd25519(spkiOf(made.log));
  const member = {
    identity: formatIdentity(identity),
    site: request.site,
    kind: request.kind,
    tlsKey: Buffer.from(spkiOf(made.tls)).toString('base64'),
    logKey: Buffer.from(logKey).toString('base64'),
    issuingCertificate: encodePem('CERTIFICATE', issuing),
  };
  writeTogether(
    [
      ...Object.entries(made).map(([name, key]) => ({
        file: join(files.keys, `${name}.key`),
        key,
        passphrase: request.passphrase,
      })),
      { file: files.tlsCertificate, contents: encodePem('CERTIFICATE', tls) },
      { file: files.member, contents: stringify(member) },
    ],
    files.keys,
  );
  return files;
}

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

function validity(days: number): { readonly notBefore: number; readonly notAfter: number } {
  const now = nowSeconds();
  return { notBefore: now, notAfter: now + days * DAY_S };
}

const nowSeconds = (): number => Math.floor(Date.now() / 1000);
