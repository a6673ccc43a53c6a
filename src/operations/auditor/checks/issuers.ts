/**
 * Tracks each node's issuing certificate through the log. Once the log gives a node a new issuing key, the old key may sign nothing more. Nor
 * may a key that was reported as compromised, or a certificate under a distrusted root.
 */

import { keyDigest } from '#state-machine/members/retired-keys.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Certificate } from '#base/x509.js';
import { memberOf, type Membership } from '#evidence/members/membership.js';
import { isIssuedUnder, trustedRoots } from '#evidence/roots.js';
import { fieldsOf } from '#state-machine/records/index.js';

export class IssuersInLog {
  /** The newest renewed certificate of each node. */
  private readonly renewed = new Map<string, Uint8Array>();
  /** By the hexadecimal SHA-256 of the key. */
  private readonly compromised = new Set<string>();
  /** Hashes of the keys of distrusted roots. */
  private readonly distrusted: Uint8Array[] = [];
  /** The issuing certificate of each node that was last found to rest on a trusted root. */
  private readonly checked = new Map<string, Uint8Array>();

  /** Records of other types are ignored. */
  inspect(type: string, record: CborMap): void {
    if (type === 'issuerRenewed') {
      const { renewed, certificate } = fieldsOf(type, record);
      if (renewed !== undefined && certificate !== undefined) this.renewed.set(renewed, certificate);
    }
    const root = type === 'rootDistrusted' ? fieldsOf(type, record).key : undefined;
    if (root !== undefined) {
      this.distrusted.push(root);
      this.checked.clear();
    }
    const spki = type === 'keyCompromised' ? fieldsOf(type, record).spki : undefined;
    if (spki !== undefined) this.compromised.add(keyDigest(spki));
  }

  /** @returns why the node may not sign with this certificate at this point of the log, or null */
  faultOf(
    node: string,
    signer: Certificate,
    membership: Membership,
    roots: readonly Uint8Array[],
  ): string | null {
    const own = this.renewed.get(node) ?? memberOf(membership, node)?.issuingCertificate;
    if (own === undefined) return `${node}, which signed the certificate, was not a member`;
    if (!equalBytes(own, signer.der))
      return `the certificate is signed with another issuing certificate than ${node} had at that time`;
    if (this.distrusted.length > 0 && this.checked.get(node) !== own) {
      if (!isIssuedUnder([own], trustedRoots(roots, this.distrusted), signer.notAfter, nodeVerifier))
        return `the issuing certificate of ${node} rests on a root that had been distrusted`;
      this.checked.set(node, own);
    }
    return this.compromised.size > 0 && this.compromised.has(keyDigest(signer.spki))
      ? `the certificate is signed with a key of ${node} that had been reported as compromised`
      : null;
  }
}
