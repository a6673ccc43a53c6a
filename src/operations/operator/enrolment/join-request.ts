/**
 * The request with which a node or a person joins (docs/internals/node-formats.md, "Requests of nodes and people"). It is a certificate
 * request for the TLS key, like a TSA's, with a signed attribute that holds all further data. So one fingerprint covers the whole request.
 */

import { bytesOf, concat, hexOf } from '#base/bytes.js';
import { decodeMap, type CborReader } from '#base/cbor-reader.js';
import { CborError, encode } from '#base/cbor.js';
import { encodeCertificateRequest } from '#base/certificate-request.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { octetString } from '#base/der.js';
import { taaOids } from '#base/oids.js';
import { encodePem } from '#platform/pki/pem.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import { isIdentityName } from '#evidence/identity.js';
import { isNodeName, type MemberRole } from '#evidence/members/membership.js';
import { personRoles } from '#evidence/members/person-orders.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import { usageError } from '../../cluster-client/errors.js';
import { certificateRequestIn } from './certificate-request.js';

export const memberKinds = ['full', 'witness', 'standby'] as const;
export const rolesOfPeople = [...personRoles, 'subscriber'] as const;

export interface PersonDetails {
  readonly role: (typeof rolesOfPeople)[number];
  readonly name: string;
}

export interface NodeDetails {
  readonly role: 'node';
  readonly name: string;
  readonly site: string;
  readonly kind: MemberRole;
  /** host:port of its listener for the other nodes. */
  readonly address: string;
  /** host:port of its listener for people. */
  readonly administration: string;
}

/** All keys are DER SubjectPublicKeyInfo. */
export type PersonRequest = PersonDetails & { readonly spki: Uint8Array };
export type NodeRequest = NodeDetails & Readonly<Record<'spki' | 'issuingKey' | 'logKey', Uint8Array>>;
export type JoinRequest = PersonRequest | NodeRequest;

export type NodeSigners = Readonly<Record<'tls' | 'issuing' | 'log', SynchronousSigner>>;

const VERSION = 1;

/** What a node's other keys sign, so that nobody can claim the keys of another node. */
const possessionMessage = (tlsKey: Uint8Array): Uint8Array =>
  concat([bytesOf('taa join request v1\0'), tlsKey]);

/** What the sender and the certificate authority compare by another channel. */
export const requestFingerprint = ({ spki }: Pick<JoinRequest, 'spki'>): string => hexOf(sha256(spki));

/** @returns PEM */
export const encodePersonRequest = ({ name, role }: PersonDetails, key: SynchronousSigner): string =>
  signedRequest(name, encode({ v: VERSION, role }), key);

/** @returns PEM */
export function encodeNodeRequest(
  { name, ...details }: NodeDetails,
  { tls, issuing, log }: NodeSigners,
): string {
  const message = possessionMessage(tls.spki);
  const keys = {
    issuingKey: issuing.spki,
    issuingProof: issuing.signNow(message),
    logKey: log.spki,
    logProof: log.signNow(message),
  };
  return signedRequest(name, encode({ v: VERSION, ...details, ...keys }), tls);
}

function signedRequest(commonName: string, details: Uint8Array, key: SynchronousSigner): string {
  const attribute = { type: taaOids.joinDetails, values: [octetString(details)] };
  const der = encodeCertificateRequest({ commonName, spki: key.spki, attribute }, (info) =>
    key.signNow(info),
  );
  return encodePem('CERTIFICATE REQUEST', der);
}

/**
 * @param file its path, for messages
 * @returns null if the file holds no certificate request at all
 * @throws CliError usage
 */
export function joinRequestIn(file: string, bytes: Uint8Array): JoinRequest | null {
  const request = certificateRequestIn(file, bytes);
  if (request === null) return null;
  const { spki, commonName, joinDetails } = request;
  if (joinDetails === null)
    throw usageError(
      `${file} was not made by taactl node request or taactl person request; a TSA's request is for taactl client enrol, and that of an issuing key for taactl ca renew-issuing`,
    );
  try {
    const found = decodeMap(joinDetails, 'request', (reader) => readDetails(reader, commonName ?? '', spki));
    if (isWellFormed(found)) return found;
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw usageError(`${file} cannot be read (${cause.message}); have it made again with this release`, {
      cause,
    });
  }
  throw usageError(`${file} holds a name or an address that is not valid; have it made again`);
}

function readDetails(reader: CborReader, name: string, spki: Uint8Array): JoinRequest {
  reader.uint('v', VERSION);
  const role = reader.oneOf('role', ['node', ...rolesOfPeople]);
  if (role !== 'node') return { role, name, spki };
  const provenKey = (key: 'issuing' | 'log', algorithm: 'ecdsa-p256-sha256' | 'ed25519'): Uint8Array => {
    const publicKey = reader.bytes(`${key}Key`);
    if (nodeVerifier.verify(algorithm, publicKey, possessionMessage(spki), reader.bytes(`${key}Proof`)))
      return publicKey;
    throw usageError(
      `the request of ${JSON.stringify(name)} is not signed by the ${key} key that it names; have it made again`,
    );
  };
  return {
    role,
    name,
    site: reader.text('site'),
    kind: reader.oneOf('kind', memberKinds),
    address: reader.text('address'),
    administration: reader.text('administration'),
    spki,
    issuingKey: provenKey('issuing', 'ecdsa-p256-sha256'),
    logKey: provenKey('log', 'ed25519'),
  };
}

/** Names become file names, and addresses go into configurations. */
const isWellFormed = (request: JoinRequest): boolean =>
  request.role === 'node'
    ? isNodeName(request.name) &&
      isIdentityName(request.site) &&
      [request.address, request.administration].every((address) => (parseHostPort(address)?.port ?? 0) > 0)
    : isIdentityName(request.name);
