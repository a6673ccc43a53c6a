/** The limits of audits by token: their tokens, the URL of a TSA, and the age of a checkpoint. */

import { MINUTE } from '#base/time/types.js';

/** The largest budget of one audit. More tokens would add nothing: ten narrow a second down to the round trip of a local network. */
export const MAX_TOKENS = 16;
/** Without its certificates, a token has 0.5 to 2 kB, or up to 5.5 kB with ML-DSA. */
export const MAX_TOKEN_BYTES = 8_192;
/** The limit of all tokens of one audit. With the checkpoint and the rest, they fit into one leaf. */
export const MAX_EVIDENCE_BYTES = 45_000;
export const MAX_FAILURE_DETAIL = 64;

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
