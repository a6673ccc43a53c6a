// Original file: proto/taa/v1/audit.proto

import type { TokenSearch as _taa_v1_TokenSearch, TokenSearch__Output as _taa_v1_TokenSearch__Output } from '../../taa/v1/TokenSearch.js';
import type { Long } from '@grpc/proto-loader';

export interface FindEntriesRequest {
  /**
   * Type of the records, e.g. stopOrder; empty: any. At most 64 characters, like the following.
   */
  'type'?: (string);
  /**
   * The node that brought them into the log; empty: any.
   */
  'node'?: (string);
  /**
   * Opaque id of the device that they are about; empty: any or none.
   */
  'device'?: (string);
  /**
   * Who signed them, or who they are about; empty: anybody or nobody.
   */
  'person'?: (string);
  /**
   * Index of the first leaf looked at, from 0.
   */
  'start'?: (number | string | Long);
  /**
   * Index behind the last leaf looked at; 0: all up to the end of the log.
   */
  'end'?: (number | string | Long);
  /**
   * Length of a page, 1–256 leaves.
   */
  'count'?: (number);
  /**
   * The last leaves that match, instead of the first.
   */
  'newest'?: (boolean);
  /**
   * Answer after a bounded search, even with a short or empty page; `next` then says where to go on.
   */
  'partial'?: (boolean);
  /**
   * Only records of one of these types, at most 64; empty: any.
   */
  'types'?: (string)[];
  /**
   * Raises `start` to the first leaf with this cluster time or a later one. Unit: TAI ns; 0: no effect.
   */
  'fromTaiNs'?: (number | string | Long);
  /**
   * With the type tokenList and a device: only lists that count for tokens dated at this instant or later. Unit: TAI ns.
   */
  'tokensFromTaiNs'?: (number | string | Long);
  /**
   * The last instant of that period. Unit: TAI ns; 0: no period is given.
   */
  'tokensToTaiNs'?: (number | string | Long);
  /**
   * With such a period: only lists that hold this SHA-256 of a TSTInfo, so a page may be empty. 32 bytes, or empty.
   */
  'tokenHash'?: (Buffer | Uint8Array | string);
  /**
   * Prove each entry in the tree of `end` leaves, which must be given.
   */
  'withProofs'?: (boolean);
  /**
   * With the type tokenList and a device: searches for the lists of up to 256 tokens at once, and ignores the single period and hash above.
   * The answer says in `token_matches` which of the tokens it covers.
   */
  'tokens'?: (_taa_v1_TokenSearch)[];
  /**
   * Without `with_proofs` and `tokens`: also prove the entries that lie in the tree of this size. An entry may come without its path,
   * because the node does not have that tree yet. Unit: leaves; 0: no proofs.
   */
  'proofSize'?: (number | string | Long);
}

export interface FindEntriesRequest__Output {
  /**
   * Type of the records, e.g. stopOrder; empty: any. At most 64 characters, like the following.
   */
  'type': (string);
  /**
   * The node that brought them into the log; empty: any.
   */
  'node': (string);
  /**
   * Opaque id of the device that they are about; empty: any or none.
   */
  'device': (string);
  /**
   * Who signed them, or who they are about; empty: anybody or nobody.
   */
  'person': (string);
  /**
   * Index of the first leaf looked at, from 0.
   */
  'start': (string);
  /**
   * Index behind the last leaf looked at; 0: all up to the end of the log.
   */
  'end': (string);
  /**
   * Length of a page, 1–256 leaves.
   */
  'count': (number);
  /**
   * The last leaves that match, instead of the first.
   */
  'newest': (boolean);
  /**
   * Answer after a bounded search, even with a short or empty page; `next` then says where to go on.
   */
  'partial': (boolean);
  /**
   * Only records of one of these types, at most 64; empty: any.
   */
  'types': (string)[];
  /**
   * Raises `start` to the first leaf with this cluster time or a later one. Unit: TAI ns; 0: no effect.
   */
  'fromTaiNs': (string);
  /**
   * With the type tokenList and a device: only lists that count for tokens dated at this instant or later. Unit: TAI ns.
   */
  'tokensFromTaiNs': (string);
  /**
   * The last instant of that period. Unit: TAI ns; 0: no period is given.
   */
  'tokensToTaiNs': (string);
  /**
   * With such a period: only lists that hold this SHA-256 of a TSTInfo, so a page may be empty. 32 bytes, or empty.
   */
  'tokenHash': (Buffer);
  /**
   * Prove each entry in the tree of `end` leaves, which must be given.
   */
  'withProofs': (boolean);
  /**
   * With the type tokenList and a device: searches for the lists of up to 256 tokens at once, and ignores the single period and hash above.
   * The answer says in `token_matches` which of the tokens it covers.
   */
  'tokens': (_taa_v1_TokenSearch__Output)[];
  /**
   * Without `with_proofs` and `tokens`: also prove the entries that lie in the tree of this size. An entry may come without its path,
   * because the node does not have that tree yet. Unit: leaves; 0: no proofs.
   */
  'proofSize': (string);
}
