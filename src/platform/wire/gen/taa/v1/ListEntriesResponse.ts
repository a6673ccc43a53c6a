// Original file: proto/taa/v1/register.proto

import type { RegisterEntry as _taa_v1_RegisterEntry, RegisterEntry__Output as _taa_v1_RegisterEntry__Output } from '../../taa/v1/RegisterEntry.js';
import type { Long } from '@grpc/proto-loader';

export interface ListEntriesResponse {
  /**
   * In the order of their numbers.
   */
  'entries'?: (_taa_v1_RegisterEntry)[];
  /**
   * If the answer could not hold all that were asked for: `start` of the rest. Otherwise 0.
   */
  'next'?: (number | string | Long);
}

export interface ListEntriesResponse__Output {
  /**
   * In the order of their numbers.
   */
  'entries': (_taa_v1_RegisterEntry__Output)[];
  /**
   * If the answer could not hold all that were asked for: `start` of the rest. Otherwise 0.
   */
  'next': (string);
}
