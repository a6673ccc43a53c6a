/**
 * With which certificate each node signed according to the log, followed leaf by leaf: from the entry on that gives it a new issuing key, the
 * old one signs nothing more, and a compromised one signs nothing at all.
 */

import { keyDigest } from '../../authority/members/revoked-keys.js';
import { equalBytes } from '../../base/bytes.js';
import type { CborMap } from '../../base/cbor.js';
import type { Certificate } from '../../base/x509.js';
import { memberOf, type Membership } from '../../verify/members/membership.js';
import { fieldsOf } from '../../authority/records/index.js';

export class IssuersInLog {
  /** By node: the certificate that it got since it became a member. */
  readonly #renewed = new Map<string, Uint8Array>();
  /** By the hexadecimal SHA-256 of the key. */
  readonly #compromised = new Set<string>();

  /** Records of other types are ignored. */
  inspect(type: string, record: CborMap): void {
    if (type === 'issuerRenewed') {
      const { renewed, certificate } = fieldsOf(type, record);
      if (renewed !== undefined && certificate !== undefined) this.#renewed.set(renewed, certificate);
    }
    const spki = type === 'keyCompromised' ? fieldsOf(type, record).spki : undefined;
    if (spki !== undefined) this.#compromised.add(keyDigest(spki));
  }

  /** @returns why this node could not sign a certificate like this now, or null */
  faultOf(node: string, signer: Certificate, membership: Membership): string | null {
    const own = this.#renewed.get(node) ?? memberOf(membership, node)?.issuingCertificate;
    if (own === undefined) return `${node}, which signed the certificate, was no member`;
    if (!equalBytes(own, signer.der))
      return `the certificate is signed with another issuing certificate than ${node} had at that time`;
    return this.#compromised.has(keyDigest(signer.spki))
      ? `the certificate is signed with a key of ${node} that had been reported as compromised`
      : null;
  }
}
