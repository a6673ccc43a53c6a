/**
 * Encodes, reads and verifies the *genesis*, the signed document from which a cluster is created. Nodes start
 * from the genesis, and verifiers check all other evidence against it. The document names the first members
 * with their keys and sites, the administrators, the root certificates (trust anchors), the first policy, and
 * how many nodes must sign a checkpoint.
 *
 * Signatures and the hash cover the stored bytes of the document. The hash identifies the cluster, even if
 * another cluster chose the same name. A valid genesis is complete: a node needs no other file to know its
 * cluster.
 */

import { taiNs, type TaiNs } from '#base/time/types.js';
import { isAllowed } from '#base/allow-list.js';
import { bytesOf, concat, equalBytes } from '#base/bytes.js';
import { posixSeconds } from '#base/calendar.js';
import { asBytes, decodeMap, isMap, type CborReader } from '#base/cbor-reader.js';
import { CborError, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { sha256, type SignatureAlgorithm, type SignatureVerifier } from '#base/crypto.js';
import { isClusterId, isIdentityName } from './identity.js';
import { issuerFault, keyFault, memberFault } from './members/member-fault.js';
import { personRoles, type PersonRole } from './members/person-orders.js';
import { keyAlgorithm, parseCertificate, CertificateError } from '#base/x509.js';
import { CodedError } from '#base/errors.js';

export type MemberKind = 'full' | 'witness';

export interface GenesisMember {
  readonly id: string;
  readonly site: string;
  /** A `witness` keeps the log, votes and cosigns, but serves no TSAs and has no reference clock. */
  readonly kind: MemberKind;
  /** DER SubjectPublicKeyInfo, ECDSA P-256: signs time-audit statements. */
  readonly issuingKey: Uint8Array;
  /** DER certificate of the issuing key, under one of the trust anchors. */
  readonly issuingCertificate: Uint8Array;
  /** Raw Ed25519 public key, 32 bytes: signs checkpoint lines. */
  readonly logKey: Uint8Array;
  /** Identity URI in the member's TLS certificate: `taa://<clusterId>/node/<id>`. */
  readonly tlsIdentity: string;
}

export interface GenesisAdministrator {
  readonly name: string;
  readonly role: PersonRole;
  /** DER SubjectPublicKeyInfo of the key with which this person signs commands. */
  readonly spki: Uint8Array;
}

/** The content of a cluster's founding document: its first members, administrators, root certificates and policy. */
export interface Genesis {
  readonly clusterId: string;
  /**
   * True for a laboratory cluster, whose keys may be unencrypted, and whose audit certificates carry the test
   * policy. This cannot be changed later.
   */
  readonly lab: boolean;
  readonly createdAt: TaiNs;
  /** TAI − UTC at `createdAt`, seconds. */
  readonly taiMinusUtc: number;
  readonly members: readonly GenesisMember[];
  readonly administrators: readonly GenesisAdministrator[];
  /** DER root certificates. */
  readonly trustAnchors: readonly Uint8Array[];
  /** First cluster policy; src/state-machine interprets it. */
  readonly policy: CborMap;
  /** How many nodes must sign a checkpoint to publish it, and from how many different sites. */
  readonly trust: { readonly quorum: number; readonly distinctSites: number };
  /**
   * The state machine version at which the cluster starts, so that a new cluster need not be raised to it
   * step by step. If absent, the version is 1.
   */
  readonly stateMachineVersion?: number;
}

export interface GenesisSignature {
  readonly name: string;
  readonly signature: Uint8Array;
}

/** The content of a genesis file: the bytes of the document, and the administrators' signatures over them. */
export interface SignedGenesis {
  readonly document: Uint8Array;
  readonly signatures: readonly GenesisSignature[];
}

export type GenesisErrorCode = 'GENESIS_MALFORMED' | 'GENESIS_INCONSISTENT' | 'GENESIS_NOT_SIGNED';

/** Thrown when a genesis is refused. Its `code` says why. */
export class GenesisError extends CodedError<GenesisErrorCode> {
  override readonly name = 'GenesisError';
}

const formatVersion = 1;
const signatureDomain = bytesOf('taa genesis v1\0');
const maxMembers = 16;

/**
 * Encodes a genesis as the bytes that are signed and hashed.
 * @throws GenesisError if the genesis contradicts itself
 */
export function encodeGenesis(genesis: Genesis): Uint8Array {
  requireConsistent(genesis);
  return genesisDocument(genesis);
}

/** Like `encodeGenesis`, without checks. A document has one encoding, so the result equals the bytes that it was decoded from. */
export function genesisDocument(genesis: Genesis): Uint8Array {
  return encode({
    v: formatVersion,
    clusterId: genesis.clusterId,
    lab: genesis.lab,
    createdAt: genesis.createdAt,
    taiMinusUtc: genesis.taiMinusUtc,
    members: genesis.members.map((member) => ({ ...member })),
    administrators: genesis.administrators.map((administrator) => ({ ...administrator })),
    trustAnchors: genesis.trustAnchors,
    policy: genesis.policy,
    trust: { ...genesis.trust },
    stateMachineVersion: genesis.stateMachineVersion,
  });
}

/** @throws GenesisError */
export function decodeGenesis(document: Uint8Array): Genesis {
  const genesis = asGenesisError(() => decodeMap(document, 'genesis', readGenesis));
  requireConsistent(genesis);
  return genesis;
}

/**
 * The message that administrators sign. Its prefix keeps the signature from being used for anything but a
 * genesis.
 */
export const genesisToBeSigned = (document: Uint8Array): Uint8Array => concat([signatureDomain, document]);

/** SHA-256 of the document: identifies the cluster. */
export const genesisHash = (document: Uint8Array): Uint8Array => sha256(document);

export function encodeSignedGenesis(file: SignedGenesis): Uint8Array {
  return encode({
    v: formatVersion,
    document: file.document,
    signatures: file.signatures.map(({ name, signature }) => ({ name, signature })),
  });
}

/** Reads the file without verifying it. @throws GenesisError */
export function decodeSignedGenesis(bytes: Uint8Array): SignedGenesis {
  return asGenesisError(() =>
    decodeMap(bytes, 'signed genesis', (reader) => {
      requireVersion(reader);
      return {
        document: reader.bytes('document'),
        signatures: reader.maps(
          'signatures',
          (item) => ({ name: item.text('name'), signature: item.bytes('signature', { max: 1024 }) }),
          64,
        ),
      };
    }),
  );
}

/** The result of `verifyGenesis`: the content, the document's bytes and its hash. */
export interface VerifiedGenesis {
  readonly genesis: Genesis;
  /** The stored document, and its SHA-256. */
  readonly document: Uint8Array;
  readonly hash: Uint8Array;
}

/**
 * Verifies a genesis file. At least one administrator with the role `admin` must have signed it, and every
 * signature must be a valid one of an administrator. Every member's issuing certificate must lead to a trust
 * anchor and name that member.
 * @param bytes the file
 * @param pinnedHash SHA-256 of the document, 32 bytes, as the operator published it. Without this hash,
 *   anybody's genesis is accepted, because a genesis itself names the administrators who may sign it
 * @throws GenesisError
 */
export function verifyGenesis(
  bytes: Uint8Array,
  verifier: SignatureVerifier,
  pinnedHash?: Uint8Array,
): VerifiedGenesis {
  const { document, signatures } = decodeSignedGenesis(bytes);
  const hash = genesisHash(document);
  if (pinnedHash && !equalBytes(hash, pinnedHash)) {
    throw inconsistent('this is the genesis of another cluster; give the file of the cluster that was named');
  }
  const genesis = decodeGenesis(document);
  requireSignatures(genesis, document, signatures, verifier);
  requireCertificates(genesis, verifier);
  return { genesis, document, hash };
}

function requireSignatures(
  genesis: Genesis,
  document: Uint8Array,
  signatures: readonly GenesisSignature[],
  verifier: SignatureVerifier,
): void {
  const message = genesisToBeSigned(document);
  const signers = new Set<string>();
  for (const { name, signature } of signatures) {
    const administrator = genesis.administrators.find((candidate) => candidate.name === name);
    if (!administrator)
      throw notSigned(`${JSON.stringify(name)}, who signed, is not an administrator named in it`);
    const algorithm = keyAlgorithm(administrator.spki);
    if (!verifier.verify(algorithm, administrator.spki, message, signature)) {
      throw notSigned(`the signature of ${name} is wrong; the file was changed after it was signed`);
    }
    if (administrator.role === 'admin') signers.add(name);
  }
  if (signers.size === 0) throw notSigned('no administrator with the role admin has signed it');
}

function requireCertificates(
  { createdAt, taiMinusUtc, trustAnchors, members }: Genesis,
  verifier: SignatureVerifier,
): void {
  const at = posixSeconds(createdAt, taiMinusUtc);
  trustAnchors.forEach((der, i) => readCertificate(`trust anchor ${i}`, der));
  for (const member of members) {
    const fault = issuerFault(member, trustAnchors, at, verifier);
    if (fault !== null) throw inconsistent(fault);
  }
}

// ---- reading -------------------------------------------------------------------------------------------------------

function readGenesis(reader: CborReader): Genesis {
  requireVersion(reader);
  return {
    clusterId: reader.text('clusterId'),
    lab: reader.bool('lab'),
    createdAt: taiNs(reader.int64('createdAt')),
    taiMinusUtc: reader.int('taiMinusUtc'),
    members: reader.maps('members', readMember, maxMembers),
    administrators: reader.maps('administrators', readAdministrator, 64),
    trustAnchors: reader.array(
      'trustAnchors',
      (value, path) => asBytes(value, { min: 1, max: 8192 }, path),
      8,
    ),
    policy: asPolicy(reader.value('policy')),
    trust: reader.map('trust', (inner) => ({
      quorum: inner.uint('quorum', maxMembers),
      distinctSites: inner.uint('distinctSites', maxMembers),
    })),
    ...(reader.has('stateMachineVersion')
      ? { stateMachineVersion: reader.uint('stateMachineVersion', 1_000_000) }
      : {}),
  };
}

function readMember(reader: CborReader): GenesisMember {
  return {
    id: reader.text('id'),
    site: reader.text('site'),
    kind: reader.oneOf('kind', ['full', 'witness']),
    issuingKey: reader.bytes('issuingKey', { max: 1024 }),
    issuingCertificate: reader.bytes('issuingCertificate', { max: 8192 }),
    logKey: reader.bytes('logKey', { length: 32 }),
    tlsIdentity: reader.text('tlsIdentity'),
  };
}

function readAdministrator(reader: CborReader): GenesisAdministrator {
  return {
    name: reader.text('name'),
    role: reader.oneOf('role', personRoles),
    spki: reader.bytes('spki', { max: 1024 }),
  };
}

/** Checks only that the policy is a map. src/state-machine interprets its keys. */
function asPolicy(value: CborValue): CborMap {
  if (!isMap(value)) throw new CborError('wrongType', 'genesis.policy', 'a map is expected');
  return value;
}

function requireVersion(reader: CborReader): void {
  const version = reader.uint('v');
  if (version === formatVersion) return;
  throw new GenesisError(
    'GENESIS_MALFORMED',
    `the genesis has format version ${version}, this program reads ${formatVersion}; use the program that made it`,
  );
}

function asGenesisError<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw new GenesisError('GENESIS_MALFORMED', `not a genesis file: ${cause.message}`, { cause });
  }
}

// ---- consistency ---------------------------------------------------------------------------------------------------

function requireConsistent(genesis: Genesis): void {
  const { clusterId, members, administrators, trust } = genesis;
  if (!isClusterId(clusterId)) throw inconsistent('the cluster id is not a DNS-like name in lower case');
  if (members.length === 0 || members.length > maxMembers)
    throw inconsistent(`members must be 1 to ${maxMembers}`);
  requireDistinct(
    'member id',
    members.map((member) => member.id),
  );
  requireDistinct(
    'administrator',
    administrators.map((administrator) => administrator.name),
  );
  // A key must belong to one name. Otherwise a person who has lost their rights could restore them under the
  // second name.
  requireDistinct(
    'key of an administrator',
    administrators.map((administrator) => administrator.spki.join(',')),
  );
  requireDistinct(
    'log key',
    members.map((member) => member.logKey.join(',')),
  );
  requireDistinct(
    'issuing key',
    members.map((member) => member.issuingKey.join(',')),
  );
  if (genesis.trustAnchors.length === 0) throw inconsistent('there is no trust anchor');
  for (const member of members) {
    const fault = memberFault(clusterId, member);
    if (fault !== null) throw inconsistent(fault);
  }
  for (const { name, spki } of administrators) {
    if (!isIdentityName(name))
      throw inconsistent(`administrator name ${JSON.stringify(name)} is not allowed`);
    const fault = keyFault(`the key of administrator ${name}`, spki, isCommandKey);
    if (fault !== null) throw inconsistent(fault);
  }
  const sites = new Set(members.map((member) => member.site)).size;
  const majority = Math.floor(members.length / 2) + 1;
  if (trust.quorum < majority || trust.quorum > members.length) {
    throw inconsistent(`the quorum must be a majority of the members, ${majority} to ${members.length}`);
  }
  if (trust.distinctSites < 1 || trust.distinctSites > Math.min(sites, trust.quorum)) {
    throw inconsistent(`distinctSites must be 1 to ${Math.min(sites, trust.quorum)}`);
  }
}

function readCertificate(what: string, der: Uint8Array): void {
  try {
    parseCertificate(der);
  } catch (cause) {
    if (!(cause instanceof CertificateError)) throw cause;
    throw new GenesisError('GENESIS_INCONSISTENT', `${what}: ${cause.message}`, { cause });
  }
}

const isCommandKey = (algorithm: SignatureAlgorithm): boolean => isAllowed(algorithm, 'command');

function requireDistinct(what: string, values: readonly string[]): void {
  const twice = values.find((value, i) => values.indexOf(value) !== i);
  if (twice !== undefined) throw inconsistent(`two entries have the same ${what}`);
}

const inconsistent = (detail: string): GenesisError =>
  new GenesisError('GENESIS_INCONSISTENT', `the genesis contradicts itself: ${detail}`);
const notSigned = (detail: string): GenesisError =>
  new GenesisError('GENESIS_NOT_SIGNED', `the genesis is not properly signed: ${detail}`);
