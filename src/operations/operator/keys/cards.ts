/** Builds the orders for people who sign orders with a smart card and connect to the cluster with a key file. */

import type { Order } from '#state-machine/orders/index.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { isTokenUri, openSigner } from '#platform/pki/signers/index.js';
import { proveKey } from '#platform/pki/signers/pkcs11/index.js';
import { requireVersion } from '../../cluster-client/answers.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { readCertificateFile } from '../../cluster-client/credentials.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import type { Answer } from '../../cluster-client/messages.js';
import { publicKeyIn } from '../issuing.js';
import { requireTrustedIssuer } from '../orders/root-checks.js';
import { signAndSubmit } from '../submit-order.js';

export interface TlsKeyRequest {
  /** The file with the certificate of the key that is to connect. */
  readonly certificate: string;
  readonly reason: string;
}

export interface CardRotation {
  /** Sets the certificate's key for TLS; null if that is done already. */
  readonly tls: Order | null;
  /** Registers the card's key. Given before `tls` is in force, it would lock the person out. */
  readonly rotation: Order;
}

/** A card must sign once, so that nobody registers a key that cannot be used. Any other location is a file with the public key. */
export const cardKeyAt = (location: string): Uint8Array =>
  isTokenUri(location) ? proveKey(openSigner(location, null)).spki : publicKeyIn(location);

/** The order that gives a person another TLS key beside their registered key. */
export async function tlsKeyOrder(access: ClusterAccess, request: TlsKeyRequest): Promise<Order> {
  const { person, spki } = await holderOf(access, request.certificate);
  const signingKey = sha256(person.spki);
  return { command: 'setPersonTlsKey', name: person.name, signingKey, spki, reason: request.reason };
}

/** @param card the card's public key */
export async function planCardRotation(
  access: ClusterAccess,
  { certificate, reason }: TlsKeyRequest,
  card: Uint8Array,
): Promise<CardRotation> {
  const { person, spki } = await holderOf(access, certificate);
  const { name, tlsKeys } = person;
  const signingKey = sha256(card);
  const tls: Order = { command: 'setPersonTlsKey', name, signingKey, spki, reason };
  await requireVersion(access.connection, tls);
  const isSet = tlsKeys.some((key) => equalBytes(key.signingKey, signingKey) && equalBytes(key.spki, spki));
  return { tls: isSet ? null : tls, rotation: { command: 'rotatePerson', name, spki: card, reason } };
}

/** Gives the first order of a rotation. @throws CliError if it has to wait for approval */
export async function setTlsKeyFirst({ connection, credentials }: ClusterAccess, tls: Order): Promise<void> {
  const { waiting } = await signAndSubmit(connection, credentials.person, tls);
  if (waiting === null) return;
  throw new CliError(
    exitCodes.waiting,
    'ORDER_WAITS',
    `the TLS key waits for approval (taactl approval show ${waiting.leafIndex}); repeat this command afterwards to register the signing key`,
  );
}

/** The registered person whom a certificate names, and the certificate's key. */
async function holderOf(
  { connection }: ClusterAccess,
  file: string,
): Promise<{ readonly person: Answer<'ListPeople'>['people'][number]; readonly spki: Uint8Array }> {
  const { certificate, identity } = readCertificateFile(file);
  await requireTrustedIssuer(connection, file);
  const { people } = (await connection.call('ListPeople', {})).value;
  const person = people.find(({ name, role }) => name === identity.name && role === identity.role);
  if (person === undefined || identity.clusterId !== connection.cluster)
    throw usageError(
      `${file}: nobody is registered as ${identity.role} ${identity.name} in this cluster (taactl person list)`,
    );
  return { person, spki: certificate.spki };
}
