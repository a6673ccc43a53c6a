/** What the state keeps of audits by token and of their devices. */

import { asBytes, type CborReader } from '#base/cbor-reader.js';
import { MAX_UNITS } from '#evidence/moment/units.js';
import type { Audit, TokenDevice } from '../model.js';

/** A finished audit as the state keeps it. The tokens stay in its record; in the state they would multiply the size of every snapshot. */
export function withoutEvidence(audit: Audit): Audit {
  const { tokenAudit } = audit.facts;
  if (tokenAudit === undefined) return audit;
  const rest = { ...tokenAudit, checkpoint: new Uint8Array(0), tokens: [], rejected: undefined };
  return { ...audit, facts: { ...audit.facts, tokenAudit: rest } };
}

/** @throws CborError */
export const readTokenDevice = (reader: CborReader): TokenDevice => ({
  url: reader.text('url'),
  session: reader.bytes('session', { length: 16 }),
  keys: reader.array('keys', (value, path) => asBytes(value, {}, path), MAX_UNITS),
  maxTokens: reader.optionalUint('maxTokens'),
  lastWrongSigner: reader.optionalUint('lastWrongSigner'),
});
