/** Encodes a time-stamp request (RFC 3161 §2.4.1). */

import type { TokenHash } from '#base/crypto.js';
import { boolean, derNull, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';

export interface TimeStampRequest {
  /** The function that made `digest`; SHA-256 by default. */
  readonly hash?: TokenHash;
  readonly digest: Uint8Array;
  /** The OID of the policy under which the TSA shall issue the token; by default the TSA chooses. */
  readonly policy?: string | undefined;
  /** A positive number that the token must repeat. */
  readonly nonce: bigint;
  /** Asks the TSA to put its certificate into the token. */
  readonly wantsCertificate?: boolean;
}

export function encodeTimeStampRequest(request: TimeStampRequest): Uint8Array {
  const { hash = 'sha256', digest, policy, nonce, wantsCertificate } = request;
  // The NULL parameter is optional, but OpenSSL sends it, so every TSA accepts it.
  const imprint = sequence(sequence(oid(oids[hash]), derNull()), octetString(digest));
  return sequence(
    integer(1),
    imprint,
    ...(policy === undefined ? [] : [oid(policy)]),
    integer(nonce),
    ...(wantsCertificate === true ? [boolean(true)] : []),
  );
}
