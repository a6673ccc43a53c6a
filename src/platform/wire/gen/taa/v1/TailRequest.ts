// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface TailRequest {
  /**
   * Index of the first leaf wanted, from 0; at most the size of the node's log.
   */
  'start'?: (number | string | Long);
}

export interface TailRequest__Output {
  /**
   * Index of the first leaf wanted, from 0; at most the size of the node's log.
   */
  'start': (string);
}
