// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetEntriesResponse {
  /**
   * Index of the first leaf in `leaves`.
   */
  'start'?: (number | string | Long);
  /**
   * Records as stored, consecutive (docs/reference/formats.md, Records).
   */
  'leaves'?: (Buffer | Uint8Array | string)[];
  /**
   * Size of this node's tree. Unit: leaves.
   */
  'size'?: (number | string | Long);
}

export interface GetEntriesResponse__Output {
  /**
   * Index of the first leaf in `leaves`.
   */
  'start': (string);
  /**
   * Records as stored, consecutive (docs/reference/formats.md, Records).
   */
  'leaves': (Buffer)[];
  /**
   * Size of this node's tree. Unit: leaves.
   */
  'size': (string);
}
