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
   * Include everything that any node had acknowledged before the call: the node first asks the leader, and catches up. Otherwise the
   * newest leaves may be missing. A leaf never changes in either case.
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
   * Include everything that any node had acknowledged before the call: the node first asks the leader, and catches up. Otherwise the
   * newest leaves may be missing. A leaf never changes in either case.
   */
  'linearizable': (boolean);
}
