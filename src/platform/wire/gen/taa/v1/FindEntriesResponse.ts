// Original file: proto/taa/v1/audit.proto

import type { Entry as _taa_v1_Entry, Entry__Output as _taa_v1_Entry__Output } from '../../taa/v1/Entry.js';
import type { TokenMatch as _taa_v1_TokenMatch, TokenMatch__Output as _taa_v1_TokenMatch__Output } from '../../taa/v1/TokenMatch.js';
import type { Long } from '@grpc/proto-loader';

export interface FindEntriesResponse {
  /**
   * Those that match, ascending; if they are too large for one message fewer, but at least one.
   */
  'entries'?: (_taa_v1_Entry)[];
  /**
   * `start` of the next page or, with `newest`, `end` of the page before; 0: there is none.
   */
  'next'?: (number | string | Long);
  /**
   * The size of the log from which this was answered. Unit: leaves.
   */
  'size'?: (number | string | Long);
  /**
   * One more than the index of the leaf that `from_tai_ns` led to; 0 if it was not given.
   */
  'timeIndexPlusOne'?: (number | string | Long);
  /**
   * One for each of the first `tokens`, in their order. Nothing is known of the remaining tokens: the answer was full, or the rate limit
   * was reached.
   */
  'tokenMatches'?: (_taa_v1_TokenMatch)[];
}

export interface FindEntriesResponse__Output {
  /**
   * Those that match, ascending; if they are too large for one message fewer, but at least one.
   */
  'entries': (_taa_v1_Entry__Output)[];
  /**
   * `start` of the next page or, with `newest`, `end` of the page before; 0: there is none.
   */
  'next': (string);
  /**
   * The size of the log from which this was answered. Unit: leaves.
   */
  'size': (string);
  /**
   * One more than the index of the leaf that `from_tai_ns` led to; 0 if it was not given.
   */
  'timeIndexPlusOne': (string);
  /**
   * One for each of the first `tokens`, in their order. Nothing is known of the remaining tokens: the answer was full, or the rate limit
   * was reached.
   */
  'tokenMatches': (_taa_v1_TokenMatch__Output)[];
}
