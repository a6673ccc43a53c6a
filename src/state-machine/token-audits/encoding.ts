/** Decodes what audits by token add to measurements and devices. */

import { asBytes, type CborReader } from '../../base/cbor-reader.js';
import { MAX_UNITS } from '../../verify/moment/units.js';
import { tsaFailures, type TokenFacts } from '../../verify/token/audit.js';
import type { Audit, TokenDevice } from '../model.js';
import { MAX_TOKENS } from './policy.js';

/** Without its certificates, a token has 0.5 to 2 kB. */
export const MAX_TOKEN_BYTES = 8_192;
/** The limit of all tokens of one audit. With the checkpoint and the rest, they fit into one leaf. */
export const MAX_EVIDENCE_BYTES = 45_000;
export const MAX_FAILURE_DETAIL = 64;
const MAX_CHECKPOINT_BYTES = 16_384;
const MAX_KEY_BYTES = 4_096;

/** @throws CborError */
export const readTokenFacts = (reader: CborReader): TokenFacts => ({
  checkpoint: reader.bytes('checkpoint', { max: MAX_CHECKPOINT_BYTES }),
  requests: reader.uint('requests', MAX_TOKENS),
  tokens: reader.array('tokens', (value, path) => asBytes(value, { max: MAX_TOKEN_BYTES }, path), MAX_TOKENS),
  unitKey: reader.optionalBytes('unitKey', { max: MAX_KEY_BYTES }),
  failure: reader.optionalOneOf('failure', tsaFailures),
  detail: reader.optionalText('detail', { max: MAX_FAILURE_DETAIL }),
  rejected: reader.optionalBytes('rejected', { max: MAX_TOKEN_BYTES }),
});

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
