/**
 * The statement extension of an audit by token: a node requested time-stamps from a TSA that runs none of this software, and measured
 * their `genTime` (docs/reference/formats.md). Nothing stops such a TSA when an audit fails, so its statement has no lease.
 *
 * The extension is not critical. A verifier that ignores it sees a lease of zero, and never concludes that issuing was permitted.
 */

import { int64, octets, oneOf, record } from '#base/der-codec.js';
import { durNs, type DurNs } from '#base/time/types.js';

/** What a certificate adds if the audit measured the TSA by its RFC 3161 tokens. */
export interface TokenAudit {
  readonly method: 'rfc3161';
  /** The step of `genTime` in the tokens: one second if it has no fraction. */
  readonly resolution: DurNs;
  /** SHA-256 of the DER SubjectPublicKeyInfo of the time-stamping unit that signed the tokens. */
  readonly unit: Uint8Array;
}

export const tokenAuditCodec = record<TokenAudit>({
  method: oneOf(['rfc3161']),
  resolution: int64(durNs),
  unit: octets,
});
