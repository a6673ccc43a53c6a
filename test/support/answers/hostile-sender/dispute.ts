/**
 * Defines the type `Dispute`: one token, and the evidence that its sender and its recipient each hold. ./worlds.ts and ./histories.ts
 * generate disputes.
 */

import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { encodeProofFile } from '#verifier/index.js';
import type { Files } from '../evidence.js';
import type { Stock } from './stock.js';

export interface Dispute {
  /** Where it comes from, for the report of a violation. */
  readonly story: string;
  readonly genesis: Uint8Array;
  readonly document: Uint8Array;
  readonly token: Uint8Array;
  /** The reader asks then. */
  readonly now: Date;
  /** The token's own files of that day. */
  readonly current: Files;
  /** The evidence files that the TAA publishes on that day, with the token's lists. */
  readonly published: Files;
  /** The token's own files of a day on which its answer was settled, more than seven days earlier. Null after a closing. */
  readonly settled: { readonly files: Files; readonly now: Date } | null;
  /** The clock was right, and the TSA was allowed to issue. */
  readonly isGood: boolean;
  /** The genuine files that the sender has collected. */
  readonly stock: Stock;
}

export const proofFor = (token: Uint8Array, files: Files): Uint8Array =>
  encodeProofFile([{ token: readTimeStampToken(token) as TimeStampToken, files }]);
