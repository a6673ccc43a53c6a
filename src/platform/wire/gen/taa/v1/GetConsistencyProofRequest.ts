// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetConsistencyProofRequest {
  /**
   * The smaller tree. Unit: leaves; at most `second_size`.
   */
  'firstSize'?: (number | string | Long);
  /**
   * The larger tree. Unit: leaves; at most the size of the node's log.
   */
  'secondSize'?: (number | string | Long);
}

export interface GetConsistencyProofRequest__Output {
  /**
   * The smaller tree. Unit: leaves; at most `second_size`.
   */
  'firstSize': (string);
  /**
   * The larger tree. Unit: leaves; at most the size of the node's log.
   */
  'secondSize': (string);
}
