// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetInclusionProofRequest {
  /**
   * Index of the leaf, from 0.
   */
  'leafIndex'?: (number | string | Long);
  /**
   * Size of the tree for which the leaf is proven. Unit: leaves; 0: that of the newest published checkpoint.
   */
  'size'?: (number | string | Long);
}

export interface GetInclusionProofRequest__Output {
  /**
   * Index of the leaf, from 0.
   */
  'leafIndex': (string);
  /**
   * Size of the tree for which the leaf is proven. Unit: leaves; 0: that of the newest published checkpoint.
   */
  'size': (string);
}
