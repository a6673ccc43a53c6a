// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Records to be appended together.
 */
export interface LabAppendRequest {
  /**
   * Number of the first record, chosen by the client; the others follow consecutively.
   */
  'firstId'?: (number | string | Long);
  /**
   * 1–65,000 bytes each.
   */
  'records'?: (Buffer | Uint8Array | string)[];
}

/**
 * Records to be appended together.
 */
export interface LabAppendRequest__Output {
  /**
   * Number of the first record, chosen by the client; the others follow consecutively.
   */
  'firstId': (string);
  /**
   * 1–65,000 bytes each.
   */
  'records': (Buffer)[];
}
