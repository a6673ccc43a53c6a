// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetCheckpointRequest {
  /**
   * Smallest acceptable tree size. Unit: leaves; 0: any.
   */
  'minSize'?: (number | string | Long);
}

export interface GetCheckpointRequest__Output {
  /**
   * Smallest acceptable tree size. Unit: leaves; 0: any.
   */
  'minSize': (string);
}
