// Original file: proto/taa/v1/audit.proto

import type { Entry as _taa_v1_Entry, Entry__Output as _taa_v1_Entry__Output } from '../../taa/v1/Entry.js';
import type { Long } from '@grpc/proto-loader';

export interface FindOwnTokenListsResponse {
  /**
   * At most 64 lists, ascending. A page may be empty although further ones follow.
   */
  'entries'?: (_taa_v1_Entry)[];
  /**
   * `start` of the next page; 0: there is none.
   */
  'next'?: (number | string | Long);
}

export interface FindOwnTokenListsResponse__Output {
  /**
   * At most 64 lists, ascending. A page may be empty although further ones follow.
   */
  'entries': (_taa_v1_Entry__Output)[];
  /**
   * `start` of the next page; 0: there is none.
   */
  'next': (string);
}
