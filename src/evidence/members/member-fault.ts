/**
 * Checks the description of a member: names, keys and issuing certificate. This happens when a genesis is read and when an
 * administrator adds a member; from then on the member is identified by its keys.
 */

import { isAllowed } from '#base/allow-list.js';
import { equalBytes } from '#base/bytes.js';
import type { SignatureAlgorithm, SignatureVerifier } from '#base/crypto.js';
import { DerError } from '#base/der.js';
import type { GenesisMember } from '../genesis.js';
import { isIdentityName } from '../identity.js';
import { taaOids } from '#base/oids.js';
import {
  CertificateError,
  checkChain,
  keyAlgorithm,
  parseCertificate,
  type Certificate,
} from '#base/x509.js';

export type MemberFacts = Pick<
  GenesisMember,
  'id' | 'site' | 'issuingKey' | 'issuingCertificate' | 'logKey' | 'tlsIdentity'
>;

/** What is wrong with the description by itself, or null. Does not verify the certificate's chain: see `issuerFault`. */
export function memberFault(clusterId: string, member: MemberFacts): string | null {
  const { id, site } = member;
  if (!isIdentityName(id) || !isIdentityName(site)) {
    return `member ${JSON.stringify(id)} at site ${JSON.stringify(site)}: a name is not allowed`;
  }
  if (member.logKey.length !== 32) return `the log key of ${id} is not a raw Ed25519 key of 32 bytes`;
  const uri = `taa://${clusterId}/node/${id}`;
  if (member.tlsIdentity !== uri) return `the TLS identity of ${id} must be ${uri}`;
  return (
    keyFault(`the issuing key of ${id}`, member.issuingKey, (algorithm) =>
      isAllowed(algorithm, 'statement'),
    ) ?? certificateFault(member, uri)
  );
}

function certificateFault({ id, issuingKey, issuingCertificate }: MemberFacts, uri: string): string | null {
  const read = tryParseCertificate(issuingCertificate);
  if (typeof read === 'string') return `issuing certificate of ${id}: ${read}`;
  if (!equalBytes(read.spki, issuingKey)) return `the issuing certificate of ${id} holds another key`;
  if (read.uris.length !== 1 || read.uris[0] !== uri) {
    return `the issuing certificate of ${id} names ${read.uris.join(', ')}, not ${uri}`;
  }
  return null;
}

/**
 * Why the member's issuing certificate does not lead to one of these roots, or null.
 * @param at POSIX seconds at which the chain must be valid
 */
export function issuerFault(
  { id, issuingCertificate }: MemberFacts,
  trustAnchors: readonly Uint8Array[],
  at: number,
  verifier: SignatureVerifier,
): string | null {
  try {
    checkChain(
      {
        leaf: parseCertificate(issuingCertificate),
        intermediates: [],
        trustAnchors: trustAnchors.map(parseCertificate),
        at,
        keyUsage: 'digitalSignature',
        extendedKeyUsage: taaOids.statementSigning,
      },
      verifier,
    );
    return null;
  } catch (error) {
    if (!(error instanceof CertificateError)) throw error;
    return `issuing certificate of ${id}: ${error.message}`;
  }
}

/** Why a key cannot be used, or null. */
export function keyFault(
  what: string,
  spki: Uint8Array,
  allowed: (algorithm: SignatureAlgorithm) => boolean,
): string | null {
  try {
    return allowed(keyAlgorithm(spki)) ? null : `${what} is of a kind that is not allowed for it`;
  } catch (error) {
    if (!(error instanceof DerError) && !(error instanceof CertificateError)) throw error;
    return `${what} cannot be used: ${error.message}`;
  }
}

function tryParseCertificate(der: Uint8Array): Certificate | string {
  try {
    return parseCertificate(der);
  } catch (error) {
    if (error instanceof CertificateError) return error.message;
    throw error;
  }
}
