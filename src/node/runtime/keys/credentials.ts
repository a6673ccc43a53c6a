/**
 * Opens the configured keys and TLS certificate, and checks them against each other, the host's clock and the genesis before anything
 * starts. With wrong credentials a node would run, but every peer would refuse it and nobody would accept its signatures.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ownChain } from '#platform/files/certificate-chain.js';
import { fileKinds, NamedFileError, readNamedFile } from '#platform/files/named-file.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { KeyProtectionError } from '#platform/pki/key-protection.js';
import { openKeyDirectory, readPassphrase, type KeyStore } from '#platform/pki/key-store.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { checkMemberChain } from '#rpc/peers/member-certificates.js';
import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { RENEWED_CERTIFICATE, withRenewal } from '#platform/files/renewed-certificate.js';
import type { Genesis, GenesisMember } from '#evidence/genesis.js';
import { formatIdentity } from '#evidence/identity.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { peerOf } from '#evidence/peer.js';
import { CertificateError, checkChain, parseCertificate } from '#base/x509.js';
import type { NodeConfig } from '../config/index.js';
import { operatorMessage } from '#platform/program/failure.js';
import { readKeySource, type KeySource, type SigningKeyName } from './signing-keys.js';

export type CredentialErrorCode = 'TLS_CERTIFICATE_UNUSABLE' | 'KEY_NOT_OF_MEMBER';

export class CredentialError extends Error {
  override readonly name = 'CredentialError';
  readonly code: CredentialErrorCode;

  constructor(code: CredentialErrorCode, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

export interface IssuingFiles {
  readonly present: KeySource;
  /** Null if there is no next key. */
  readonly next: KeySource | null;
  /** Why the next key's file cannot be used, or null. */
  readonly unusable: string | null;
}

/** @throws KeyFileError, KeyProtectionError if the present key cannot be opened */
export function readIssuingFiles(keys: NodeKeys): IssuingFiles {
  const present = keys.source('issuing');
  if (!keys.has('issuing.next')) return { present, next: null, unusable: null };
  try {
    return { present, next: keys.source('issuing.next'), unusable: null };
  } catch (error) {
    return { present, next: null, unusable: operatorMessage(error) };
  }
}

/** The key directory of a node, and the tokens that it or the configuration refers to. */
export interface NodeKeys extends KeyStore {
  /** @throws KeyFileError, KeyProtectionError, TokenError */
  source(name: SigningKeyName): KeySource;
}

export interface NodeCredentials {
  readonly keys: NodeKeys;
  readonly tls: TlsMaterial;
}

/** @throws CredentialError, KeyFileError, KeyProtectionError */
export function openCredentials(config: NodeConfig, genesis: Genesis): NodeCredentials {
  const { directory, tlsCertificate } = config.keys;
  const keys = openKeys(config);
  const hasRun = existsSync(join(config.dataDirectory, 'VERSION'));
  // A node that joins later has its keys checked when it finds itself in the log.
  const member = genesis.members.find(({ id }) => id === config.node);
  if (member !== undefined) requireKeysOf(member, keys, directory, hasRun);
  const found = readCertificates(tlsCertificate);
  const configured = ownChain(found, keys.signer('tls').spki) ?? found;
  const chain = withRenewal(
    configured,
    join(config.dataDirectory, RENEWED_CERTIFICATE),
    genesis.trustAnchors,
  );
  const identity = formatIdentity({ clusterId: genesis.clusterId, role: 'node', name: config.node });
  // Peers know the key of a node that has run before, so it may restart with an expired certificate, and raises an alarm
  // (./certificate-expiry.ts).
  requireUsable(tlsCertificate, chain, keys, genesis, identity, hasRun);
  return { keys, tls: { chain, key: keys.tlsKey('tls'), trustAnchors: genesis.trustAnchors } };
}

/** @throws KeyFileError */
export function openKeys({ keys }: Pick<NodeConfig, 'keys'>): NodeKeys {
  const passphrase = keys.passphraseFile === null ? null : readPassphrase(keys.passphraseFile);
  const files = openKeyDirectory({ directory: keys.directory, passphrase });
  return {
    ...files,
    signer: (name) => withRemedy(() => files.signer(name)),
    source: (name) => withRemedy(() => readKeySource(keys, files, name)),
  };
}

/** All of them, because the copies have a passphrase of their own. */
const RESTORE_KEYS =
  "If a key file is damaged, restore all the node's keys and their passphrase from the safe, and issue any NTP keys again; without a copy, replace the node";

function withRemedy<T>(open: () => T): T {
  try {
    return open();
  } catch (cause) {
    if (
      !(cause instanceof KeyProtectionError) ||
      !['KEY_UNREADABLE', 'PASSPHRASE_WRONG'].includes(cause.code)
    )
      throw cause;
    throw new KeyProtectionError(cause.code, `${cause.message}. ${RESTORE_KEYS}`, { cause });
  }
}

/** @param hasRun skips the check of the issuing key, which an order in the log may have replaced */
function requireKeysOf(member: GenesisMember, keys: NodeKeys, directory: string, hasRun: boolean): void {
  // The public key behind a URI is not known yet. The node compares it when the token signs.
  const matches = ({ spki }: KeySource, expected: Uint8Array): boolean =>
    spki === null || equalBytes(spki, expected);
  const wrong = [
    ...(hasRun || matches(keys.source('issuing'), member.issuingKey) ? [] : ['issuing.key']),
    ...(matches(keys.source('log'), ed25519Spki(member.logKey)) ? [] : ['log.key']),
  ];
  if (wrong.length === 0) return;
  throw new CredentialError(
    'KEY_NOT_OF_MEMBER',
    `${wrong.join(' and ')} in ${directory} are not the keys that the genesis names for ${member.id}; configure the genesis of this cluster, or the key directory of this node. ${RESTORE_KEYS}`,
  );
}

function readCertificates(file: string): readonly Uint8Array[] {
  try {
    const bytes = readNamedFile(file, fileKinds.pem);
    const found = certificatesOf(bytes);
    if (found.length === 0) throw unusable(file, explainWrongFile('certificate', file, bytes));
    return found;
  } catch (cause) {
    throw cause instanceof NamedFileError ? unusable(file, `${cause.problem} (${cause.code})`, cause) : cause;
  }
}

function requireUsable(
  file: string,
  chain: readonly Uint8Array[],
  keys: KeyStore,
  genesis: Genesis,
  identity: string,
  mayBeExpired: boolean,
): void {
  const at = Math.floor(Date.now() / 1000);
  let uri: string;
  let spki: Uint8Array;
  try {
    const peer = peerOf(chain[0] as Uint8Array, 'server');
    // A node also dials its peers.
    peerOf(chain[0] as Uint8Array, 'client');
    const leaf = peer.certificate;
    const intermediates = chain.slice(1).map(parseCertificate);
    const trustAnchors = genesis.trustAnchors.map(parseCertificate);
    const path = { leaf, intermediates, trustAnchors, keyUsage: 'digitalSignature' } as const;
    try {
      checkChain({ ...path, at }, nodeVerifier);
    } catch (error) {
      const hasEnded = error instanceof CertificateError && error.code === 'EXPIRED';
      if (!hasEnded || !mayBeExpired) throw error;
      checkMemberChain(path);
    }
    uri = peer.uri;
    spki = leaf.spki;
  } catch (cause) {
    throw unusable(file, (cause as Error).message, cause);
  }
  if (uri !== identity) throw unusable(file, `is the certificate of ${uri}, not of ${identity}`);
  if (!equalBytes(spki, keys.signer('tls').spki)) throw unusable(file, 'does not belong to the key tls.key');
}

/** A date error is more often due to the host's clock than to the certificate, and a new certificate would not help then. */
const hostClockHint = (cause: unknown): string =>
  cause instanceof CertificateError && ['NOT_YET_VALID', 'EXPIRED'].includes(cause.code)
    ? 'check the clock of this host first; if it is right, '
    : '';

const unusable = (file: string, problem: string, cause?: unknown): CredentialError =>
  new CredentialError(
    'TLS_CERTIFICATE_UNUSABLE',
    `${file} (key "keys.tlsCertificate"): ${problem}; ${hostClockHint(cause)}put a certificate there that the cluster's authority issues for tls.key (taactl ca issue)`,
    cause,
  );
