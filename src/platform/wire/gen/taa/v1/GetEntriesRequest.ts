// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetEntriesRequest {
  /**
   * Index of the first leaf wanted, from 0; less than the size of the node's log.
   */
  'start'?: (number | string | Long);
  /**
   * Number of leaves, 1–1024.
   */
  'count'?: (number);
  /**
   * Fail with NO_QUORUM unless the node is current. Without this, a range beyond the node's log is also a current read, but may be
   * answered as possibly old (docs/reference/access.md, Current reads). A leaf never changes in either case.
   */
  'linearizable'?: (boolean);
}

export interface GetEntriesRequest__Output {
  /**
   * Index of the first leaf wanted, from 0; less than the size of the node's log.
   */
  'start': (string);
  /**
   * Number of leaves, 1–1024.
   */
  'count': (number);
  /**
   * Fail with NO_QUORUM unless the node is current. Without this, a range beyond the node's log is also a current read, but may be
   * answered as possibly old (docs/reference/access.md, Current reads). A leaf never changes in either case.
   */
  'linearizable': (boolean);
}
