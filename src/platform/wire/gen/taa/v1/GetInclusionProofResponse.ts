// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetInclusionProofResponse {
  /**
   * The record as stored.
   */
  'leaf'?: (Buffer | Uint8Array | string);
  /**
   * Audit path, 32-byte hashes from the leaf's sibling upwards (RFC 6962 section 2.1.1).
   */
  'path'?: (Buffer | Uint8Array | string)[];
  /**
   * Size of the tree for which the proof is valid. Unit: leaves.
   */
  'size'?: (number | string | Long);
}

export interface GetInclusionProofResponse__Output {
  /**
   * The record as stored.
   */
  'leaf': (Buffer);
  /**
   * Audit path, 32-byte hashes from the leaf's sibling upwards (RFC 6962 section 2.1.1).
   */
  'path': (Buffer)[];
  /**
   * Size of the tree for which the proof is valid. Unit: leaves.
   */
  'size': (string);
}
