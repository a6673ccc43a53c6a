/** The policy of audits by token, and the rules for the URL of a TSA and for the age of a checkpoint. */

import { NS_PER_MS, durNs, MINUTE } from '../../time/types.js';
import { CborError } from '../../base/cbor.js';
import type { CborReader } from '../../base/cbor-reader.js';
import type { ClusterPolicy, Device, TokenPolicy } from '../model.js';

/** The largest budget of one audit. More tokens would add nothing: ten narrow a second down to the round trip of a local network. */
export const MAX_TOKENS = 16;

const DEFAULT_TOKEN_POLICY: TokenPolicy = { maxTokens: 10, maxDelay: durNs(400n * NS_PER_MS) };

export const tokenPolicyOf = ({ tokenAudit }: Pick<ClusterPolicy, 'tokenAudit'>): TokenPolicy => ({
  ...DEFAULT_TOKEN_POLICY,
  ...tokenAudit,
});

export const maxTokensFor = (policy: ClusterPolicy, { tokenAudit }: Device): number =>
  tokenAudit?.maxTokens ?? tokenPolicyOf(policy).maxTokens;

/** @throws CborError */
export function readMaxTokens(reader: CborReader, key: string): number {
  const count = reader.uint(key);
  if (count >= 1 && count <= MAX_TOKENS) return count;
  throw new CborError('outOfRange', key, `an audit takes 1 to ${MAX_TOKENS} tokens`);
}

/** @throws CborError */
export function readTokenPolicy(reader: CborReader): Partial<TokenPolicy> {
  const maxDelay = reader.optionalInt64('maxDelay');
  if (maxDelay !== undefined && (maxDelay < 1n || maxDelay > MINUTE))
    throw new CborError('outOfRange', 'tokenAudit.maxDelay', 'it must be positive and at most a minute');
  return {
    ...(reader.has('maxTokens') && { maxTokens: readMaxTokens(reader, 'maxTokens') }),
    ...(maxDelay !== undefined && { maxDelay: durNs(maxDelay) }),
  };
}

export const MAX_URL_LENGTH = 2_000;

/**
 * Whether this is an http or https URL in the form that URL parsers write, without a user name, a password or a fragment. It is a pattern,
 * because what the runtime's parser accepts differs between its versions, and apply must not.
 */
export const isTsaUrl = (text: string): boolean =>
  text.length <= MAX_URL_LENGTH &&
  /^https?:\/\/(?:[a-z0-9._-]+|\[[0-9a-f:]+\])(?::\d{1,5})?\/[!$-~]*$/.test(text);

/**
 * The sizes of the log when the previous and the present minute of cluster time began. A checkpoint is recent if it is at least as large
 * as the first: it then lacks no record that is two minutes old.
 */
export type MinuteSizes = readonly [previous: number, present: number];

/** @param last a time in the minute of `sizes` @param time in a later minute @param size of the log before any record of that minute */
export const nextMinuteSizes = (
  sizes: MinuteSizes,
  last: bigint,
  time: bigint,
  size: number,
): MinuteSizes => [time / MINUTE === last / MINUTE + 1n ? sizes[1] : size, size];
